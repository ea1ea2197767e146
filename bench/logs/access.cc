#include <cmath>
#include <string>

#include "shapes.h"
#include "text.h"

namespace logs {
namespace {

struct Request {
  int status = 0;
  const char* method = nullptr;
  std::string uri;
  double ms = 0;
  unsigned bytes = 0;
  unsigned user = 0;
  unsigned host = 0;
  const char* agent = nullptr;
  std::string message;
};

int status_of(double p) {
  constexpr struct {
    double up_to;
    int status;
  } kShares[] = {{.86, 200}, {.90, 304},  {.925, 404}, {.94, 401},   {.955, 302}, {.97, 201},
                 {.98, 400}, {.986, 429}, {.991, 500}, {.9955, 502}, {.9985, 503}};
  for (const auto& share : kShares)
    if (p < share.up_to) return share.status;
  return 504;
}

std::string message_of(Random& random, const Request& request) {
  std::string text;
  const unsigned shard = random.below(64);
  if (random.one_in(100'000))
    PUT(text, "connect() failed (111: connection refused) while connecting to upstream shard={}",
        shard);
  else if (request.status >= 500)
    PUT(text,
        "upstream timed out (110: Connection timed out) while reading response header, "
        R"(request: \"{} {} HTTP/1.1\" shard={})",
        request.method, request.uri, shard);
  else if (request.status >= 400)
    PUT(text, "request rejected: code={} reason=no such resource shard={}", request.status, shard);
  else
    PUT(text, "handled {} {} in {:.1f} ms, {} rows fetched from shard={} pool={}/50 cache={}",
        request.method, request.uri, request.ms, random.below(500), shard, random.below(50),
        random.one_in(4) ? "miss" : "hit");
  PUT(text, " trace={:016x}{:016x}", random.next(), random.next());
  return text;
}

Request next_request(Random& random) {
  static constexpr const char* kMethods[] = {"GET", "GET",  "GET",  "GET", "GET",
                                             "GET", "POST", "POST", "PUT", "DELETE"};
  static constexpr const char* kResources[] = {"users",    "orders",   "cart",  "products",
                                               "search",   "checkout", "login", "session",
                                               "invoices", "reports"};
  static constexpr const char* kAgents[] = {
      "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) "
      "Chrome/126.0.0.0 Safari/537.36",
      "Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) AppleWebKit/605.1.15 (KHTML, like Gecko) "
      "Version/17.1 Safari/605.1.15",
      "Mozilla/5.0 (X11; Linux x86_64; rv:127.0) Gecko/20100101 Firefox/127.0", "curl/8.5.0",
      "python-requests/2.31.0"};
  Request request;
  request.status = status_of(random.unit());
  request.method = random.any(kMethods);
  PUT(request.uri, "/api/v{}/{}", 1 + random.below(2), random.popular(kResources));
  if (random.one_in(4)) PUT(request.uri, "/{}", 1000 + random.skewed(20'000));
  if (random.below(100) < 15) PUT(request.uri, "?page={}", 1 + random.below(20));
  request.ms = random.duration_ms() * (request.status >= 500 ? 8 : 1);
  if (request.status != 304)
    request.bytes = static_cast<unsigned>(std::exp(7.5 + 1.3 * random.unit()));
  request.user = random.skewed(120'000);
  request.host = random.skewed(48);
  request.agent = random.popular(kAgents);
  request.message = message_of(random, request);
  return request;
}

std::string address_of(unsigned user) {
  return FORMAT("10.{}.{}.{}", user >> 16U, user >> 8U & 255U, user & 255U);
}

}  // namespace

void access(Random& random, std::uint32_t ms_of_day, std::string& out) {
  const Request r = next_request(random);
  const char* level = r.status >= 500 ? "ERROR" : (r.status >= 400 ? "WARN" : "INFO");
  PUT(out,
      R"({{"time":"{}Z","host":"web-{:02}","source":"/var/log/nginx/access.log","level":"{}",)"
      R"("status":{},"method":"{}","uri":"{}","duration_ms":{:.3f},"bytes":{},"user":"u{:06}",)"
      R"("client_ip":"{}","user_agent":"{}","message":"{}"}})",
      iso_time(ms_of_day), r.host, level, r.status, r.method, r.uri, r.ms, r.bytes, r.user,
      address_of(r.user), r.agent, r.message);
}

void combined(Random& random, std::uint32_t ms_of_day, std::string& out) {
  const Request r = next_request(random);
  PUT(out, R"({} - u{:06} [01/May/2024:{} +0000] "{} {} HTTP/1.1" {} {} "-" "{}")",
      address_of(r.user), r.user, iso_time(ms_of_day).substr(11, 8), r.method, r.uri, r.status,
      r.bytes, r.agent);
}

}  // namespace logs
