// Where searches get their rows: whoever runs LynxDB's queries for the caller.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "data/event/event_batch.h"
#include "platform/base/result.h"

namespace lynxdb::elastic {

// from <= time < to
struct TimeRange {
  static constexpr std::int64_t kNoEnd = std::numeric_limits<std::int64_t>::max();

  std::int64_t from_ns = 0;
  std::int64_t to_ns = kNoEnd;

  bool is_empty() const { return from_ns >= to_ns; }
  TimeRange within(const TimeRange& other) const {
    return {std::max(from_ns, other.from_ns), std::min(to_ns, other.to_ns)};
  }
};

// All queries must see the same events.
class Events {
 public:
  using Take = std::function<Result<>(const event::EventBatch&)>;

  virtual ~Events() = default;
  // Gives the rows of the SPL2 text to `take`, whose error ends the query. Events come newest
  // first. `range` is not empty.
  virtual Result<> run(const std::string& text, const TimeRange& range, const Take& take) = 0;
  struct Fields {
    std::map<std::string, event::Value> examples{};
    bool is_complete = false;
  };
  // Up to `count_max` stored fields that the events of `text` have, which begin with `prefix` and
  // are not `known`. It costs far less than reading the events.
  virtual Result<Fields> other_fields(const std::string& /*text*/, const TimeRange& /*range*/,
                                      const std::string& /*prefix*/,
                                      const std::set<std::string>& /*known*/,
                                      std::size_t /*count_max*/) {
    return Fields();
  }
  // Tells the client that the answer is not exact.
  virtual void warn(const std::string& /*text*/) {}
  // Tells the audit log how many hits an answer has.
  virtual void count_hits(std::uint64_t /*hits*/) {}
};

// Of the hits of one search, of the keys of its buckets, and of all answers to one request.
inline constexpr std::size_t kAnswerBytesMax = std::size_t{64} << 20U;

}  // namespace lynxdb::elastic
