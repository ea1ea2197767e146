// Which events a search shows, in which order.
//
// The order is total: behind its keys come the event's time, `_id`, index and source. The second
// value of `sort` holds what the millisecond in the first leaves open, so that `search_after`
// neither loses nor repeats an event, whichever node it asks and wherever events are stored by now.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "query/elastic/answers/hit.h"
#include "query/elastic/query/sort_keys.h"

namespace lynxdb::elastic {

class HitList {
 public:
  static constexpr std::uint64_t kHitsMax = 10'000;

  // From the body of a search, after its query was read. `rows_max`: the server's limit. Errors:
  // kInvalidArgument.
  static Result<HitList> read(const Json& body, Clauses& clauses, std::uint64_t rows_max);

  // A JSON array. Errors: kInvalidArgument beyond kAnswerBytesMax; those of `events`.
  Result<std::string> find(Selection selection, Events& events) const;

 private:
  struct Cursor {
    TimeRange time;                  // A nanosecond, or a millisecond without a tie.
    std::optional<std::string> tie;  // Of the last event that was seen.
  };

  Result<> read_sort(const Json& sort, const Clauses& clauses);
  Result<> read_cursor(const Json& after, std::int64_t now_ns);
  Result<TimeRange> range_of_hits(Selection selection, Events& events) const;
  std::string commands() const;
  void write_sort(event::JsonWriter& out, const event::EventBatch& batch, std::size_t row) const;

  HitShape shape_;
  std::uint64_t skipped_ = 0;
  std::uint64_t size_ = 10;
  std::vector<SortKey> keys_;  // Empty: by time alone.
  bool is_descending_ = true;  // Of the time.
  std::optional<Cursor> cursor_;
};

}  // namespace lynxdb::elastic
