#include "server/sockets/connection.h"

#include <utility>

namespace lynxdb::server::sockets {

Connection::Connection(EventLoop& loop, int descriptor, SSL_CTX* tls, Link link,
                       const MakeSession& make)
    : channel_(loop, descriptor, tls), link_(std::move(link)), session_(make(link_)) {}

Connection::Next Connection::pump(std::span<char> buffer) {
  if (std::exchange(waits_for_room_, false)) heard_ = std::chrono::steady_clock::now();
  if (feed({}) == Next::kEnd) return Next::kEnd;
  // A sender that reads no answers gets no more of them.
  if (!write_output()) return Next::kWait;
  if (is_winding_down_ && !session_->owes_answers() && !std::exchange(has_ended_writing_, true)) {
    channel_.end_writing();
    heard_ = std::chrono::steady_clock::now();
  }
  waits_for_room_ = link_.queue.is_full();
  if (waits_for_room_) return Next::kRoom;
  waits_for_room_ = session_->is_paused();
  if (waits_for_room_) return Next::kWait;
  if (is_ended_by_sender_) return session_->owes_answers() ? Next::kWait : Next::kEnd;
  return read_once(buffer);
}

// Whether nothing is left. What cannot be written is dropped: the sender's last bytes may still be
// there to read.
bool Connection::write_output() {
  while (!link_.output.empty()) {
    const Transfer written = channel_.write(link_.output);
    if (written.state == Transfer::State::kWantsWrite) {
      channel_.socket().when_writable(link_.wake);
      return false;
    }
    if (written.state == Transfer::State::kWantsRead) {
      channel_.socket().when_readable(link_.wake);
      return false;
    }
    link_.output.erase(0, written.bytes > 0 ? written.bytes : std::string::npos);
  }
  return true;
}

Connection::Next Connection::read_once(std::span<char> buffer) {
  const Transfer read = channel_.read(buffer);
  switch (read.state) {
    case Transfer::State::kMoved: {
      const Next next = feed({buffer.data(), read.bytes});
      if (!is_shaking_hands()) heard_ = std::chrono::steady_clock::now();
      return next;
    }
    case Transfer::State::kWantsRead:
      channel_.socket().when_readable(link_.wake);
      return Next::kWait;
    case Transfer::State::kWantsWrite:
      channel_.socket().when_writable(link_.wake);
      return Next::kWait;
    case Transfer::State::kEnded:
      is_ended_by_sender_ = true;
      return Next::kTurn;
    case Transfer::State::kBroken:
      fault_cause_ = shippers::Cause::kTls;
      if (!read.tls_failure.empty())
        fault_ = Error{ErrorCode::kForbidden, "TLS failed: " + read.tls_failure};
      break;
  }
  return Next::kEnd;
}

Connection::Next Connection::feed(std::string_view bytes) {
  const Result<> taken = session().take(bytes);
  if (taken) return Next::kTurn;
  fault_ = taken.error();
  if (session_->is_shaking_hands())
    fault_cause_ = shippers::Cause::kAuthentication;
  else if (taken.error().code == ErrorCode::kOverloaded)
    fault_cause_ = shippers::Cause::kTooLarge;
  else if (const auto reason = ingest::reason_of(taken.error()); !ingest::is_for_now(reason))
    fault_cause_ = shippers::cause_of(reason);
  write_output();  // It may say why.
  return Next::kEnd;
}

void Connection::wind_down() {
  is_winding_down_ = true;
  session_->wind_down();
  link_.wake();
}

bool Connection::is_shaking_hands() const {
  return channel_.is_shaking_hands() || session_->is_shaking_hands();
}

std::chrono::nanoseconds Connection::silence(Instant now) const {
  const bool is_our_turn =
      waits_for_room_ || session_->owes_answers() || (is_winding_down_ && !has_ended_writing_);
  return is_our_turn ? std::chrono::nanoseconds(0) : now - heard_;
}

}  // namespace lynxdb::server::sockets
