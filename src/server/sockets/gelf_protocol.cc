#include "ingest/protocols/gelf/chunks.h"
#include "ingest/protocols/gelf/frames.h"
#include "ingest/protocols/gelf/messages.h"
#include "server/http/compression.h"
#include "server/sockets/protocols.h"

namespace lynxdb::server::sockets {
namespace {

constexpr std::size_t kGelfMessageBytesMax = 8U << 20U;  // What 128 chunks can carry.
constexpr std::size_t kGelfChunkBytesMax = 64U << 20U;

class GelfSession final : public Session {
 public:
  explicit GelfSession(Link& link)
      : add_([&link](std::string_view text, bool is_too_long) {
          if (is_too_long)
            link.queue.shared().refuse("a message from " + link.peer + " is longer than 8 MB");
          else
            protocols::gelf::add_message(text, link.peer, link.queue.shared());
          link.queue.added();
        }) {}

  Result<> take(std::string_view bytes) override {
    frames_.feed(bytes, add_);
    return {};
  }
  void end(bool /*by_sender*/) override { frames_.finish(add_); }
  std::size_t held_bytes() const override { return frames_.held_bytes(); }

 private:
  protocols::gelf::Frames frames_{kGelfMessageBytesMax};
  const protocols::gelf::OnFrame add_;
};

class GelfDatagrams final : public DatagramReader {
 public:
  void take(std::string_view datagram, const Peer& peer, BatchQueue& queue) override {
    if (const Result<> added = add(datagram, peer, queue.shared()); !added)
      queue.shared().refuse("a message from " + peer.text + ": " + added.error().message);
    queue.added();
  }

  void tick(Instant now, PortReport& report) override {
    chunks_.expire(now);
    report.drop(chunks_.take_lost(),
                {ErrorCode::kUnavailable, "some of their chunks did not arrive", "send over TCP"});
  }

 private:
  Result<> add(std::string_view message, const Peer& peer, ingest::Records& records) {
    std::optional<std::string> bytes;
    if (protocols::gelf::is_chunk(message)) {
      // Not the port: some libraries open a socket for each datagram.
      bytes = TRY(chunks_.add(peer.text, message, std::chrono::steady_clock::now()));
      if (!bytes) return {};
      message = *bytes;
    }
    if (const std::string_view coding = protocols::gelf::compression_of(message); !coding.empty()) {
      bytes = TRY(unpack(message, TRY(content_coding(coding)), kGelfMessageBytesMax, 0));
      message = *bytes;
    }
    protocols::gelf::add_message(message, peer.text, records);
    return {};
  }

  protocols::gelf::Chunks chunks_{kGelfChunkBytesMax};
};

}  // namespace

std::unique_ptr<Session> make_gelf_session(Link& link) {
  return std::make_unique<GelfSession>(link);
}

std::unique_ptr<DatagramReader> make_gelf_reader() { return std::make_unique<GelfDatagrams>(); }

}  // namespace lynxdb::server::sockets
