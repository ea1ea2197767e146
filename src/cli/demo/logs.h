// Made-up log lines of four programs, as real ones look.
#pragma once

#include <array>
#include <cstdint>
#include <random>
#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::cli {

inline constexpr std::array<std::string_view, 4> kDemoSources = {"nginx", "api-gateway", "postgres",
                                                                 "redis"};
inline constexpr std::size_t kDemoGateway = 1;  // Also the source of the services behind it.

struct DemoLine {
  std::size_t source = 0;  // An index into kDemoSources.
  std::string text;        // Without line end.
};

// Belongs to one thread. The same seed and times give the same lines.
class DemoLogs {
 public:
  explicit DemoLogs(std::uint64_t seed) : random_(seed) {}

  // One line, or the lines of one request, oldest first. A request crosses the gateway and some
  // services under one trace id, and ends at `time_ns`.
  std::vector<DemoLine> next(std::int64_t time_ns);
  // One of a source's machines. Empty if its lines name their own.
  std::string host(std::size_t source);
  // Begins or ends the incident, in which most orders fail. Gives the gateway's line about it.
  std::string deploy(bool is_faulty, std::int64_t time_ns);

 private:
  std::uint64_t below(std::uint64_t bound);
  template <std::size_t N>
  std::string_view one_of(const std::array<std::string_view, N>& words) {
    return words[below(N)];
  }
  int status();
  bool order_fails();
  std::string nginx(std::int64_t time_ns);
  std::vector<DemoLine> request(std::int64_t end_ns);
  std::string postgres_stamp(std::int64_t time_ns);
  std::string postgres(std::int64_t time_ns);
  std::string redis(std::int64_t time_ns);

  std::mt19937_64 random_;
  bool is_faulty_ = false;
};

}  // namespace lynxdb::cli
