#include "cluster/rpc/rpc_log.h"

#include <fmt/format.h>
#include <grpc/support/log.h>

#include <algorithm>
#include <array>
#include <utility>

#include "platform/base/mutex.h"

namespace lynxdb::cluster {
namespace {

struct Sink {
  base::Mutex mutex;
  std::function<void(std::string_view)> log GUARDED_BY(mutex);
};

Sink& sink() {
  static Sink* const one = new Sink;  // gRPC's threads may outlive what is static.
  return *one;
}

// Where gRPC shakes hands.
bool is_about_handshake(std::string_view file) {
  constexpr std::array<std::string_view, 4> kFiles{
      "ssl_transport_security.cc", "security_handshaker.cc", "handshaker.cc", "chttp2_server.cc"};
  return std::ranges::any_of(kFiles, [&](std::string_view name) { return file.ends_with(name); });
}

void take_line(gpr_log_func_args* line) {
  if (is_about_handshake(line->file)) return;
  const base::MutexLock lock(sink().mutex);
  if (sink().log) sink().log(fmt::format("gRPC: {}", line->message));
}

}  // namespace

void set_rpc_log(std::function<void(std::string_view)> log) {
  {
    const base::MutexLock lock(sink().mutex);
    sink().log = std::move(log);
  }
  gpr_set_log_function(&take_line);
}

}  // namespace lynxdb::cluster
