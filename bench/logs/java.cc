#include <string>

#include "shapes.h"
#include "text.h"

namespace logs {
namespace {

constexpr unsigned kStatements = 1500;
constexpr const char* kLevels[] = {"INFO", "INFO", "DEBUG", "DEBUG", "WARN", "WARN", "ERROR"};
constexpr const char* kCommonWords[] = {
    "to",      "for",      "the",   "request", "of",    "in",      "failed", "cache",
    "user",    "with",     "retry", "not",     "found", "session", "after",  "connection",
    "timeout", "received", "from",  "started", "queue", "closed",  "update", "invalid"};
constexpr const char* kExceptions[] = {
    "java.net.SocketTimeoutException", "java.lang.IllegalStateException",
    "java.lang.NullPointerException", "java.sql.SQLTransientConnectionException"};

std::string class_name(Random random) {
  std::string name = word(random.below(300)) + "Service";
  name[0] = static_cast<char>(name[0] - 'a' + 'A');
  return FORMAT("com.example.{}.{}", word(random.below(25)), name);
}

std::string argument(unsigned kind, Random& random) {
  switch (kind) {
    case 0:
      return FORMAT("id={}", random.below(10'000'000));
    case 1:
      return FORMAT("{} ms", static_cast<unsigned>(random.duration_ms()));
    case 2:
      return uuid(random);
    case 3:
      return FORMAT("'{} {}'", word(random.skewed(9000)), word(random.skewed(9000)));
    case 4:
      return FORMAT("{}:{}", address(Random::of(30, random.skewed(400))), 8080);
    case 5:
      return email(random.skewed(100'000));
    case 6:
      return FORMAT("/data/{}/{}.bin", word(random.below(50)), hex(random, 6));
    default:
      return FORMAT("[{}]", word(random.skewed(200)));
  }
}

// A statement of the program has the same words every time, and new arguments.
std::string message(Random statement, Random& random) {
  std::string text;
  for (unsigned parts = 3 + statement.below(12); parts > 0; --parts) {
    if (!text.empty()) text += ' ';
    const unsigned kind = statement.below(10);
    text += kind < 2   ? argument(statement.below(8), random)
            : kind < 6 ? std::string(statement.any(kCommonWords))
                       : word(statement.skewed(2000));
  }
  return text;
}

std::string stack_trace(Random& random) {
  Random place = Random::of(31, random.skewed(300));
  std::string text = FORMAT("\\n{}: {}", place.popular(kExceptions), argument(0, random));
  for (unsigned frames = 4 + place.below(14); frames > 0; --frames) {
    const std::string name = class_name(Random::of(32, place.below(kStatements)));
    PUT(text, "\\n\\tat {}.{}({}.java:{})", name, word(place.below(500)),
        name.substr(name.rfind('.') + 1), 20 + place.below(700));
  }
  return text;
}

}  // namespace

void java(Random& random, std::uint32_t ms_of_day, std::string& out) {
  const unsigned number = random.skewed(kStatements);
  Random statement = Random::of(33, number);
  const std::string_view level = statement.popular(kLevels);
  std::string text = message(statement, random);
  if (level == "ERROR" && random.one_in(2)) text += stack_trace(random);
  // Some hundred requests are under way at a time.
  Random request = Random::of(34, ms_of_day / 40 + random.below(300));
  PUT(out,
      R"({{"time":"{}Z","host":"app-{:02}","level":"{}","thread":"http-nio-8080-exec-{}",)"
      R"("logger":"{}","trace":"{}","message":"{}"}})",
      iso_time(ms_of_day), request.below(20), level, 1 + request.below(200),
      class_name(Random::of(32, number)), hex(request, 32), text);
}

}  // namespace logs
