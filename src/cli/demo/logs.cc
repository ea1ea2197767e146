#include "cli/demo/logs.h"

#include <fmt/format.h>

#include <utility>

#include "data/event/time/time_format.h"

namespace lynxdb::cli {
namespace {

constexpr std::array<std::string_view, 8> kPaths = {"/",
                                                    "/login",
                                                    "/api/v1/users",
                                                    "/api/v1/orders",
                                                    "/api/v1/cart",
                                                    "/api/v1/search",
                                                    "/static/app.js",
                                                    "/health"};
constexpr std::array<std::string_view, 5> kMethods = {"GET", "GET", "GET", "POST", "PUT"};
constexpr std::array<std::string_view, 4> kAgents = {
    "Mozilla/5.0 (X11; Linux x86_64) Gecko/20100101 Firefox/128.0",
    "Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) Safari/605.1.15", "curl/8.5.0",
    "okhttp/4.12.0"};
constexpr std::array<std::string_view, 4> kTables = {"users", "orders", "order_items", "sessions"};
constexpr std::size_t kNginx = 0;
constexpr std::size_t kPostgres = 2;
constexpr std::size_t kRedis = 3;

// One service's part in a request: what it logs when it starts (if anything), succeeds and fails.
struct DemoCall {
  std::string_view service, start, success, failure;
  std::uint64_t work_ms_max = 0;
};
// The gateway calls the first service, which calls the second and then runs the statement.
struct DemoRoute {
  std::string_view request;
  DemoCall first, second;
  std::string_view statement;
};
constexpr DemoRoute kOrderRoute = {
    "POST /api/v1/orders",
    {"orders", "creating order", "order created", "cannot price the order", 40},
    {"payments", "charging card", "payment captured", "card processor timed out", 400},
    "INSERT INTO orders VALUES ($1, $2, $3)"};
constexpr std::array<DemoRoute, 5> kRoutes = {
    {kOrderRoute,
     kOrderRoute,
     {"GET /api/v1/users",
      {"users", "", "profile loaded", "session store did not answer", 30},
      {},
      "SELECT * FROM users WHERE id = $1"},
     {"PUT /api/v1/cart",
      {"cart", "updating cart", "cart saved", "cart is locked by another request", 20},
      {"inventory", "", "stock checked", "warehouse lookup timed out", 90},
      ""},
     {"GET /api/v1/search",
      {"search", "", "results ranked", "shard did not answer", 250},
      {},
      ""}}};

std::int64_t milliseconds_of(std::int64_t time_ns) { return time_ns / 1'000'000 % 1000; }

// `fields` is empty or ends in a comma.
std::string service_line(std::int64_t time_ns, std::string_view level, std::string_view service,
                         std::string_view fields, std::string_view message) {
  return fmt::format(R"({{"timestamp":"{}.{:03}Z","level":"{}","service":"{}",{}"message":"{}"}})",
                     event::format_time(time_ns, "%Y-%m-%dT%H:%M:%S"), milliseconds_of(time_ns),
                     level, service, fields, message);
}

// A line of a request whose length is not known yet.
struct DemoStep {
  std::int64_t at_ms = 0;
  std::string_view service;  // Empty for the database.
  std::string message;
  int status = 0;  // 0 until the service answers.
  std::int64_t duration_ms = 0;
};

}  // namespace

std::uint64_t DemoLogs::below(std::uint64_t bound) { return random_() % bound; }

std::vector<DemoLine> DemoLogs::next(std::int64_t time_ns) {
  const std::uint64_t dice = below(100);
  if (dice < 62) return {{kNginx, nginx(time_ns)}};
  if (dice < 84) return request(time_ns);
  if (dice < 90) return {{kPostgres, postgres(time_ns)}};
  return {{kRedis, redis(time_ns)}};
}

std::string DemoLogs::host(std::size_t source) {
  constexpr std::array<std::string_view, kDemoSources.size()> kHosts = {"web", "", "db", "cache"};
  constexpr std::uint64_t kMachines = 4;
  if (source == kDemoGateway) return "";
  return fmt::format("{}-{}", kHosts[source], 1 + below(kMachines));
}

int DemoLogs::status() {
  const std::uint64_t dice = below(100);
  if (dice < 88) return 200;
  if (dice < 92) return 304;
  if (dice < 96) return 404;
  return dice < 98 ? 500 : 503;
}

bool DemoLogs::order_fails() { return is_faulty_ && below(10) < 9; }

std::string DemoLogs::deploy(bool is_faulty, std::int64_t time_ns) {
  is_faulty_ = is_faulty;
  return service_line(time_ns, "info", "orders", R"("host":"orders-1",)",
                      is_faulty
                          ? "deployed orders 2.14.0: connection pool size changed from 50 to 5"
                          : "rolled back orders to 2.13.2");
}

std::string DemoLogs::nginx(std::int64_t time_ns) {
  const std::uint64_t client = 1 + below(200);
  const std::string_view method = one_of(kMethods);
  const std::string_view path = one_of(kPaths);
  const int code = path == "/api/v1/orders" && order_fails() ? 504 : status();
  const std::uint64_t bytes = 100 + below(20'000);
  return fmt::format(R"(10.0.3.{} - - [{}] "{} {} HTTP/1.1" {} {} "-" "{}")", client,
                     event::format_time(time_ns, "%d/%b/%Y:%H:%M:%S +0000"), method, path, code,
                     bytes, one_of(kAgents));
}

std::vector<DemoLine> DemoLogs::request(std::int64_t end_ns) {
  const DemoRoute& route = kRoutes[below(kRoutes.size())];
  const bool is_starved = route.first.service == "orders" && order_fails();
  const int code = is_starved ? 504 : status();
  const bool fails = code >= 500;
  const bool goes_on = !route.second.service.empty() && !is_starved && (!fails || below(4) > 0);
  std::vector<DemoStep> steps = {{0, "gateway", fmt::format("received {}", route.request)}};
  std::int64_t now_ms = 0;
  const auto pass = [&](std::uint64_t most_ms) {
    return now_ms += static_cast<std::int64_t>(1 + below(most_ms));
  };
  const auto enter = [&](const DemoCall& call) {
    pass(4);
    if (!call.start.empty()) steps.push_back({now_ms, call.service, std::string(call.start)});
    return now_ms;
  };
  const auto leave = [&](std::string_view service, std::int64_t since_ms, std::string message) {
    steps.push_back({now_ms, service, std::move(message), code, now_ms - since_ms});
  };
  const auto outcome_of = [&](const DemoCall& call) {
    if (fails) now_ms += 900;
    pass(fails ? 4000 : call.work_ms_max);
    if (is_starved) return std::string("connection pool exhausted in orders");
    return std::string(fails ? call.failure : code >= 400 ? "no such record" : call.success);
  };

  const std::int64_t first_ms = enter(route.first);
  if (goes_on) {
    const std::int64_t second_ms = enter(route.second);
    leave(route.second.service, second_ms, outcome_of(route.second));
  }
  if (code < 400 && !route.statement.empty()) {
    const std::int64_t before_ms = now_ms;
    pass(30);
    leave("", before_ms, std::string(route.statement));
  }
  const bool passes_failure_on = fails && goes_on;
  if (passes_failure_on) pass(4);
  leave(route.first.service, first_ms,
        passes_failure_on ? fmt::format("upstream failed: {}", route.second.service)
                          : outcome_of(route.first));
  pass(4);
  leave("gateway", 0,
        fmt::format("{} {}", fails ? "upstream failed:" : "proxied to", route.first.service));

  const std::uint64_t user = 1000 + below(500);
  const std::uint64_t machine = 1 + below(3);
  const std::string trace = fmt::format("{:016x}", random_());
  std::vector<DemoLine> lines;
  for (const DemoStep& step : steps) {
    const std::int64_t time_ns = end_ns - (now_ms - step.at_ms) * 1'000'000;
    if (step.service.empty()) {
      lines.push_back(
          {kPostgres, fmt::format("{} LOG:  duration: {}.000 ms  statement: {} /* trace_id={} */",
                                  postgres_stamp(time_ns), step.duration_ms, step.message, trace)});
      continue;
    }
    std::string fields = fmt::format(R"("host":"{}-{}",)", step.service, machine);
    if (step.status != 0)
      fields += fmt::format(R"("status":{},"duration_ms":{},)", step.status, step.duration_ms);
    fields += fmt::format(R"("user_id":"u{}","trace_id":"{}",)", user, trace);
    const std::string_view level = step.status >= 500   ? "error"
                                   : step.status >= 400 ? "warn"
                                                        : "info";
    lines.push_back(
        {kDemoGateway, service_line(time_ns, level, step.service, fields, step.message)});
  }
  return lines;
}

std::string DemoLogs::postgres_stamp(std::int64_t time_ns) {
  return fmt::format("{}.{:03} UTC [{}]", event::format_time(time_ns, "%Y-%m-%d %H:%M:%S"),
                     milliseconds_of(time_ns), 4000 + below(40));
}

std::string DemoLogs::postgres(std::int64_t time_ns) {
  const std::string stamp = postgres_stamp(time_ns);
  const std::string_view table = one_of(kTables);
  if (below(4) == 0)
    return fmt::format(R"({} ERROR:  deadlock detected while updating "{}")", stamp, table);
  const auto ms = below(80);
  const auto us = below(1000);
  return fmt::format("{} LOG:  duration: {}.{:03} ms  statement: SELECT * FROM {} WHERE id = {}",
                     stamp, ms, us, table, below(100'000));
}

std::string DemoLogs::redis(std::int64_t time_ns) {
  const std::string stamp = fmt::format(
      "1:M {}.{:03}", event::format_time(time_ns, "%d %b %Y %H:%M:%S"), milliseconds_of(time_ns));
  if (below(10) == 0)
    return fmt::format("{} # WARNING: used memory {} MB is near maxmemory", stamp,
                       900 + below(120));
  return fmt::format("{} * {} changes in 60 seconds. Saving...", stamp, 10 + below(5000));
}

}  // namespace lynxdb::cli
