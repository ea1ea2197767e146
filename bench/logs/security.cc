#include <string>

#include "shapes.h"
#include "text.h"

namespace logs {
namespace {

constexpr const char* kGuesses[] = {"root", "admin",  "test", "ubuntu",   "oracle", "git",
                                    "pi",   "deploy", "ftp",  "postgres", "guest",  "support"};
constexpr const char* kStaff[] = {"ines", "karim", "jun", "backup", "ansible", "femi"};
constexpr const char* kCommands[] = {"/usr/bin/systemctl restart nginx", "/usr/bin/apt update",
                                     "/usr/bin/journalctl -u app", "/bin/cat /etc/shadow"};
constexpr int kPorts[] = {22, 23, 3389, 445, 80, 5900, 8080, 1433, 6379, 25};

}  // namespace

void security(Random& random, std::uint32_t ms_of_day, std::string& out) {
  const unsigned host = random.skewed(80);
  const unsigned pid = 300 + random.below(4'000'000);
  const unsigned port = 1024 + random.below(64'000);
  const std::string stranger = address(Random::of(10, random.skewed(300'000)));
  const unsigned kind = random.below(100);
  PUT(out, "{}{:03}+00:00 srv-{:02} ", iso_time(ms_of_day), random.below(1000), host);
  if (random.one_in(80'000))
    PUT(out, "sshd[{}]: reverse mapping for {} failed - POSSIBLE BREAK-IN ATTEMPT!", pid, stranger);
  else if (kind < 25)
    PUT(out, "sshd[{}]: Failed password for {}{} from {} port {} ssh2", pid,
        random.one_in(2) ? "invalid user " : "", random.popular(kGuesses), stranger, port);
  else if (kind < 42)
    PUT(out, "sshd[{}]: Connection closed by {} port {} [preauth]", pid, stranger, port);
  else if (kind < 48)
    PUT(out, "sshd[{}]: Accepted publickey for {} from 10.0.{}.{} port {} ssh2: ED25519 SHA256:{}",
        pid, random.any(kStaff), random.below(4), random.below(250), port,
        [key = Random::of(11, random.below(40))]() mutable { return hex(key, 43); }());
  else if (kind < 52)
    PUT(out, "sudo[{}]: {} : TTY=pts/{} ; PWD=/srv ; USER=root ; COMMAND={}", pid,
        random.any(kStaff), random.below(6), random.popular(kCommands));
  else if (kind < 68)
    PUT(out, "CRON[{}]: pam_unix(cron:session): session {} for user {}", pid,
        random.one_in(2) ? "opened" : "closed", random.any(kStaff));
  else
    PUT(out,
        "kernel: [UFW BLOCK] IN=eth0 OUT= SRC={} DST=10.1.0.{} LEN={} TTL={} ID={} PROTO=TCP "
        "SPT={} DPT={} WINDOW=1024 SYN",
        stranger, host, 40 + 4 * random.below(6), 40 + random.below(210), random.below(65'536),
        port, random.popular(kPorts));
}

}  // namespace logs
