// The `lynxdb` program.
#include <openssl/crypto.h>

#include <string>
#include <vector>

#include "cli/app.h"
#include "cli/crash_report.h"
#include "platform/base/signal_stack.h"

int main(int argc, char** argv) {
  const lynxdb::base::SignalStack signal_stack;
  lynxdb::cli::report_crashes();
  // gRPC's threads outlive main(), and would crash if OpenSSL freed its locks under a handshake.
  OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr);
  return lynxdb::cli::run(std::vector<std::string>(argv + (argc > 0 ? 1 : 0), argv + argc));
}
