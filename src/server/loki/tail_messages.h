// The messages of Loki's live tail, made of the rows of a tail session.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "data/event/event_batch.h"
#include "platform/base/result.h"

namespace lynxdb::server {

// A line for each row of query::logql_entries_text(), for TailMessages::add().
Result<std::string> loki_tail_rows(const event::EventBatch& batch, bool categorizes);

// Holds each entry until `delay_ns` after its time, so that late ones can be sorted in. Without a
// delay, entries keep the order in which they were added. Beyond kHeldBytesMax, the earliest are
// due at once. All are if the clock is set back, as they would wait for it to catch up.
class TailMessages {
 public:
  static constexpr std::size_t kHeldBytesMax = std::size_t{8} << 20U;
  static constexpr std::size_t kMessageBytes = std::size_t{64} << 10U;

  TailMessages(bool categorizes, std::int64_t delay_ns)
      : categorizes_(categorizes), delay_ns_(delay_ns) {}

  // `row`: one line of loki_tail_rows(), without its end.
  void add(std::string_view row, std::int64_t now_ns);
  // The skipped lines were never read, so one dropped entry stands for all of them.
  void add_dropped(std::uint64_t count) { dropped_ += count; }

  // The next message, or "" if nothing is due. It ends with the entry that reaches kMessageBytes.
  std::string take(std::int64_t now_ns);

 private:
  bool has_due(std::int64_t now_ns) const;

  const bool categorizes_;
  const std::int64_t delay_ns_;
  std::multimap<std::int64_t, std::string> held_;  // Stream objects, by the time they are due.
  std::size_t held_bytes_ = 0;
  std::uint64_t dropped_ = 0;
};

}  // namespace lynxdb::server
