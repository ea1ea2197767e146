#include <list>
#include <optional>
#include <utility>

#include "ingest/protocols/fluent/entries.h"
#include "ingest/protocols/fluent/handshake.h"
#include "ingest/protocols/fluent/msgpack.h"
#include "platform/base/random_id.h"
#include "server/http/compression.h"
#include "server/sockets/protocols.h"

namespace lynxdb::server::sockets {
namespace {

namespace fluent = protocols::fluent;

constexpr std::size_t kPingBytesMax = 4096;
// The entries of a larger message make a batch of their own.
constexpr std::size_t kSharedEntriesBytes = 64U << 10U;
constexpr std::chrono::seconds kPiecePatience{5};

class FluentSession final : public Session {
 public:
  FluentSession(Link& link, const FluentAccess& access)
      : link_(link), access_(access), partial_lines_(link.queue.limits().line_bytes_max) {
    if (access.shared_key.empty()) return;
    handshake_.emplace(access.shared_key, base::random_id());
    link.output = handshake_->helo(access.asks_for_key());
  }

  Result<> take(std::string_view bytes) override {
    acks_.remove_if([](const std::shared_ptr<Ack>& ack) { return ack->is_settled; });
    if (failure_) return *failure_;
    values_.feed(bytes);
    const bool needs_check = !bytes.empty() || is_paused_;
    is_paused_ = needs_check && admission_.is_in_doubt && admission_.is_in_doubt();
    if (is_paused_) return {};
    if (needs_check && admission_.still_holds && !admission_.still_holds())
      return Error{ErrorCode::kForbidden, "its API key, or auth.mode, has changed"};
    if (handshake_) TRY(shake_hands());
    is_paused_ = takes_chunks_ && link_.key != nullptr && link_.queue.must_pause(*link_.key);
    while (!handshake_ && !link_.queue.is_full()) {
      const auto value = values_.next(link_.queue.limits().body_bytes_max);
      if (!value) return with_remedy(value.error());
      if (!*value) break;
      TRY(take_message(TRY(fluent::read_message(**value))));
    }
    return {};
  }

  void end(bool /*by_sender*/) override { flush_pieces(); }
  std::size_t held_bytes() const override {
    return values_.held_bytes() + partial_lines_.held_bytes();
  }
  bool is_shaking_hands() const override { return handshake_.has_value(); }
  bool owes_answers() const override { return !acks_.empty(); }
  bool is_paused() const override { return is_paused_; }
  void wind_down() override { takes_chunks_ = false; }
  void tick(Instant now) override {
    if (is_paused_) link_.wake();
    if (now - last_piece_ > kPiecePatience && !link_.queue.is_full()) flush_pieces();
  }

 private:
  struct Ack final : Waiter {
    Ack(FluentSession& its_session, std::string_view chunk)
        : session(its_session), answer(fluent::ack_of(chunk)) {}

    void hear(const Result<>& stored) override {
      is_settled = true;
      if (stored)
        session.link_.output += answer;
      else
        session.failure_ = stored.error();
      session.link_.wake();
    }

    FluentSession& session;
    const std::string answer;
    bool is_settled = false;
  };

  static Error with_remedy(Error error) {
    if (error.code == ErrorCode::kOverloaded)
      error.suggestion = "send smaller chunks, or raise ingest.max_body_size";
    return error;
  }

  Result<> shake_hands() {
    const std::optional<std::string_view> ping = TRY(values_.next(kPingBytesMax));
    if (!ping) return {};
    const Result<std::string> user = handshake_->read_ping(*ping);
    Result<Admission> admitted = user ? access_.admit(*user, link_.peer) : user.error();
    if (!admitted) {
      link_.output += fluent::Handshake::refusal(admitted.error().message);
      return admitted.error();
    }
    admission_ = std::move(*admitted);
    link_.key = admission_.key;
    link_.queue.set_sender(link_.peer, link_.key);
    link_.output += handshake_->pong();
    handshake_.reset();
    return {};
  }

  Result<> take_message(fluent::Message message) {
    // Its sender gets no ack, and sends it again.
    if (!message.chunk.empty() && !takes_chunks_) return {};
    if (!message.is_logs) {
      if (!message.chunk.empty()) link_.output += fluent::ack_of(message.chunk);
      return {};
    }
    std::string unpacked;
    if (!message.compression.empty()) {
      Result<std::string> entries =
          unpack(message.entries, TRY(content_coding(message.compression)),
                 link_.queue.limits().body_bytes_max, 0);
      if (!entries) return with_remedy(entries.error());
      unpacked = std::move(*entries);
      message.entries = unpacked;
    }
    return message.chunk.empty() ? add_unanswered(message) : add_chunk(message);
  }

  // Its events must not depend on the connection, as it may come again by another one; and no
  // piece of a line may wait for the next, as the ack says that all is stored.
  Result<> add_chunk(const fluent::Message& message) {
    protocols::BatchTimes times;
    ingest::Records records(link_.queue.limits(), link_.queue.source_names());
    TRY(fluent::add_entries(message, {.check_source = admission_.check_source, .times = &times},
                            records));
    const std::string name = std::string(message.chunk).append("\n").append(message.tag);
    std::string id = ingest::batch_id_of(name, message.entries);
    if (!times.identify_batch() && fluent::has_content_hash_as_id(message)) id.clear();
    link_.queue.push_awaited(std::move(records), std::move(id),
                             acks_.emplace_back(std::make_shared<Ack>(*this, message.chunk)));
    return {};
  }

  Result<> add_unanswered(const fluent::Message& message) {
    const fluent::Sender sender{.fallback_host = link_.peer,
                                .partial_lines = &partial_lines_,
                                .check_source = admission_.check_source};
    last_piece_ = std::chrono::steady_clock::now();
    if (message.entries.size() <= kSharedEntriesBytes) {
      const Result<> added = fluent::add_entries(message, sender, link_.queue.shared());
      link_.queue.added();
      return added;
    }
    ingest::Records records(link_.queue.limits(), link_.queue.source_names());
    TRY(fluent::add_entries(message, sender, records));
    link_.queue.push(std::move(records));
    return {};
  }

  void flush_pieces() {
    if (partial_lines_.empty()) return;
    partial_lines_.flush(link_.queue.shared());
    link_.queue.added();
  }

  Link& link_;
  const FluentAccess& access_;
  std::optional<fluent::Handshake> handshake_;  // Until it is done.
  Admission admission_;
  fluent::ValueStream values_;
  fluent::PartialLines partial_lines_;
  Instant last_piece_{};
  std::list<std::shared_ptr<Ack>> acks_;
  std::optional<Error> failure_;
  bool takes_chunks_ = true;
  bool is_paused_ = false;  // Its key is in doubt, or over a quota.
};

}  // namespace

std::unique_ptr<Session> make_fluent_session(Link& link, const FluentAccess& access) {
  return std::make_unique<FluentSession>(link, access);
}

}  // namespace lynxdb::server::sockets
