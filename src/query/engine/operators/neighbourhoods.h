// For `context`: the stretches of time in which the neighbours of the matches lie, found from times
// and origins alone.
#pragma once

#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "query/execution/operator.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// from_ns <= time < to_ns
struct Stretch {
  std::int64_t from_ns = INT64_MIN;
  std::int64_t to_ns = INT64_MAX;
};

// Cut at the ends of time.
std::int64_t shifted_time(std::int64_t ns, std::int64_t by_ns);

// First add_matches(), then add_events(), then narrow(). As a transform it keeps the events that
// lie in a stretch of their origin.
class Neighbourhoods final : public Transform {
 public:
  explicit Neighbourhoods(spl2::ContextCommand command) : command_(std::move(command)) {}

  void add_matches(const event::EventBatch& batch);
  void add_events(const event::EventBatch& batch);
  void narrow();
  // At most `count` that cover all, newest first.
  std::vector<Stretch> stretches(std::size_t count) const;
  Result<event::EventBatch> apply(event::EventBatch batch) const override;

 private:
  struct Around {
    Stretch stretch;
    // Heaps: how far the nearest events are, up to the next match.
    std::vector<std::int64_t> before{};
    std::vector<std::int64_t> after{};
  };

  template <typename Visit>
  void for_each_event(const event::EventBatch& batch, Visit visit) const;

  const spl2::ContextCommand command_;
  std::unordered_map<std::string, std::map<std::int64_t, Around>>
      origins_;  // By the times of their matches.
};

}  // namespace lynxdb::query
