#include "ingest/protocols/syslog/frames.h"
#include "ingest/protocols/syslog/messages.h"
#include "server/sockets/protocols.h"

namespace lynxdb::server::sockets {
namespace {

void add_syslog(const protocols::syslog::Messages& messages, std::string_view text, bool is_cut,
                BatchQueue& queue) {
  ingest::Records& records = queue.shared();
  const std::int64_t now_ns = queue.now_ns();
  const std::int64_t kept_ns = queue.retention().count();
  messages.add(text, is_cut, records,
               {.times = {.receipt_ns = now_ns, .zone = queue.limits().zone},
                .oldest_ns = kept_ns > 0 ? queue.limits().expiry_ns(now_ns) - kept_ns : 0});
  queue.added();
}

class SyslogSession final : public Session {
 public:
  explicit SyslogSession(Link& link)
      : frames_(link.queue.limits().line_bytes_max),
        add_([&queue = link.queue, messages = protocols::syslog::Messages(link.peer)](
                 std::string_view text, bool is_cut) {
          add_syslog(messages, text, is_cut, queue);
        }) {}

  Result<> take(std::string_view bytes) override {
    frames_.feed(bytes, add_);
    return {};
  }
  void end(bool by_sender) override { frames_.finish(by_sender, add_); }
  std::size_t held_bytes() const override { return frames_.held_bytes(); }

 private:
  protocols::syslog::Frames frames_;
  const protocols::syslog::OnFrame add_;
};

class SyslogDatagrams final : public DatagramReader {
 public:
  void take(std::string_view datagram, const Peer& peer, BatchQueue& queue) override {
    add_syslog(protocols::syslog::Messages(peer.text), datagram, false, queue);
  }
};

}  // namespace

std::unique_ptr<Session> make_syslog_session(Link& link) {
  return std::make_unique<SyslogSession>(link);
}

std::unique_ptr<DatagramReader> make_syslog_reader() { return std::make_unique<SyslogDatagrams>(); }

}  // namespace lynxdb::server::sockets
