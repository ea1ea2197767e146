#include <string>

#include "shapes.h"
#include "text.h"

namespace logs {
namespace {

constexpr unsigned kPrograms = 50;
constexpr unsigned kStatementsEach = 60;
constexpr const char* kSeverities[] = {"info", "info", "info", "debug", "warn", "error"};
constexpr const char* kUsualWords[] = {
    "to",      "for",     "the",   "request", "of",     "in",      "failed", "block",
    "user",    "with",    "from",  "not",     "found",  "session", "after",  "connection",
    "timeout", "refused", "saved", "started", "denied", "closed",  "update", "invalid"};

std::string program_value(unsigned kind, Random& random) {
  switch (kind) {
    case 0:
      return FORMAT("{}", random.below(1'000'000));
    case 1:
      return FORMAT("{} ms", static_cast<unsigned>(random.duration_ms()));
    case 2:
      return FORMAT("{}:{}", address(Random::of(41, random.skewed(2000))),
                    1024 + random.below(60'000));
    case 3:
      return FORMAT("task_{:04}", random.below(10'000));
    case 4:
      return FORMAT("0x{}", hex(random, 8));
    default:
      return FORMAT("{}", random.below(20));
  }
}

// Most words of a statement are from its program's own vocabulary.
std::string program_message(unsigned program, Random& statement, Random& random) {
  std::string text;
  for (unsigned parts = 4 + statement.below(9); parts > 0; --parts) {
    if (!text.empty()) text += ' ';
    const unsigned kind = statement.below(10);
    if (kind < 2)
      text += program_value(statement.below(6), random);
    else if (kind < 4)
      text += statement.any(kUsualWords);
    else
      text += word(program * 1000 + statement.skewed(150));
  }
  return text;
}

}  // namespace

void programs(Random& random, std::uint32_t ms_of_day, std::string& out) {
  const double share = random.unit();
  const auto program = static_cast<unsigned>(share * share * kPrograms);
  Random statement = Random::of(40, program * kStatementsEach + random.skewed(kStatementsEach));
  const char* level = statement.any(kSeverities);
  const unsigned host = random.below(12);
  const std::string message = program_message(program, statement, random);
  PUT(out, R"({{"time":"{0}Z","host":"{1}-{2}","app":"{1}","level":"{3}","message":"{4}"}})",
      iso_time(ms_of_day), word(900'000 + program), host, level, message);
}

// Wide events are rare, so that they take about as many bytes as each of the others.
void mixed(Random& random, std::uint32_t ms_of_day, std::string& out) {
  static constexpr Shape* kNarrow[] = {access, cdn, java, kubernetes, otel, security, shop, traces};
  (random.one_in(100) ? wide : random.any(kNarrow))(random, ms_of_day, out);
}

}  // namespace logs
