#include <string>

#include "shapes.h"
#include "text.h"

namespace logs {
namespace {

constexpr const char* kServices[] = {"edge",    "auth",   "profile", "feed",    "media",
                                     "ranking", "ledger", "geo",     "reviews", "quota"};
constexpr const char* kRoutes[] = {"/feed",          "/users/{id}",  "/login",   "/media/{id}",
                                   "/reviews",       "/places/near", "/logout",  "/payments",
                                   "/users/{id}/to", "/settings",    "/uploads", "/quota"};
constexpr const char* kTables[] = {"users", "posts", "follows", "media", "balances", "places"};

// About eight events in a row share a trace, and some traces overlap.
Random trace_of(Random& random) {
  static std::uint64_t events = 0;
  return Random::of(8, events++ / 8 + random.below(4));
}

std::string body(Random& random, const char* route, int status) {
  if (random.one_in(60'000))
    return FORMAT("certificate has expired for peer {}", address(Random(random.next())));
  if (status >= 500)
    return FORMAT(
        R"(java.util.concurrent.TimeoutException: no answer after {} ms\n\tat com.example.rpc.)"
        R"(Channel.await(Channel.java:{})\n\tat com.example.api.Handler.serve(Handler.java:{}))",
        500 * (1 + random.below(10)), 100 + random.below(4), 40 + random.skewed(200));
  switch (random.below(4)) {
    case 0:
      return FORMAT("Request to {} completed with status {}", route, status);
    case 1:
      return FORMAT("Cache lookup for key {}:{} was a {}", random.any(kTables),
                    random.below(50'000'000), random.one_in(5) ? "miss" : "hit");
    case 2:
      return FORMAT("Published event to topic {}.changed partition {} offset {}",
                    random.any(kTables), random.below(24), random.below(2'000'000'000));
    default:
      return FORMAT("Token of {} refreshed, valid for {}s", email(random.skewed(200'000)),
                    60 * (1 + random.below(60)));
  }
}

}  // namespace

void otel(Random& random, std::uint32_t ms_of_day, std::string& out) {
  Random trace = trace_of(random);
  const unsigned service = random.skewed(std::size(kServices));
  const char* route = random.popular(kRoutes);
  const int status = random.one_in(60) ? 504 : (random.one_in(25) ? 403 : 200);
  const bool failed = status >= 500;
  PUT(out,
      R"({{"timestamp":"{}Z","severity_text":"{}","severity_number":{},"body":"{}",)"
      R"("trace_id":"{}","span_id":"{}",)",
      iso_time(ms_of_day), failed ? "ERROR" : "INFO", failed ? 17 : 9, body(random, route, status),
      hex(trace, 32), hex(random, 16));
  PUT(out,
      R"("resource":{{"service":"{0}","version":"2.{1}.1","instance":"{0}-{2}","sdk":"java"}},)"
      R"("attributes":{{"route":"{3}","status_code":{4},"duration_ms":{5:.2f},"client":"{6}"}}}})",
      kServices[service], service * 3, random.below(8), route, status, random.duration_ms(),
      address(Random::of(9, random.skewed(250'000))));
}

void traces(Random& random, std::uint32_t ms_of_day, std::string& out) {
  Random trace = trace_of(random);
  const bool database = random.one_in(3);
  const char* table = random.any(kTables);
  PUT(out,
      R"({{"time":"{}Z","trace_id":"{}","span_id":"{}","parent_id":"{}","service":"{}",)"
      R"("name":"{} {}","kind":"{}","duration_us":{},"status":"{}")",
      iso_time(ms_of_day), hex(trace, 32), hex(random, 16), hex(trace, 16),
      random.popular(kServices), database ? "SELECT" : "GET",
      database ? table : random.popular(kRoutes), database ? "client" : "server",
      static_cast<unsigned>(random.duration_ms() * 1000), random.one_in(80) ? "error" : "ok");
  if (database)
    PUT(out, R"(,"statement":"SELECT * FROM {} WHERE owner_id = {} LIMIT {}")", table,
        random.skewed(3'000'000), 1 + random.skewed(100));
  out += '}';
}

}  // namespace logs
