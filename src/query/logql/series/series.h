// The values of a metric query.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace lynxdb::logql {

inline constexpr std::int64_t kStepsMax = 11'000;

// A query is evaluated at start, start + step, ... up to and including end. An instant query has
// start == end.
struct Steps {
  std::int64_t start_ns = 0;
  std::int64_t end_ns = 0;
  std::int64_t step_ns = 1;

  bool is_instant() const { return start_ns == end_ns; }
};

struct Point {
  std::int64_t time_ns = 0;
  double value = 0;

  friend bool operator==(const Point&, const Point&) = default;
};

struct Series {
  std::string labels{};         // As encode_labels() writes them, all of the class kStream.
  std::vector<Point> points{};  // Oldest first. A step without data has none.

  friend bool operator==(const Series&, const Series&) = default;
};

}  // namespace lynxdb::logql
