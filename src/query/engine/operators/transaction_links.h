// How `transaction rules=splunk` assigns events, which it sees from the newest to the oldest.
//
// An event joins an open transaction that has the same value in at least one key and a different
// value in none. The transaction then also has the event's other keys, so that {a}, {a, b} and {b}
// are one. Two open transactions are never merged.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "query/engine/operators/transaction_rows.h"
#include "query/execution/execution.h"

namespace lynxdb::query {

// Whether `ns` is more than the limit before `from_ns`. False without a limit.
bool is_further_back(std::int64_t ns, std::int64_t from_ns, std::optional<std::int64_t> limit_ns);
// Whether the limits leave no room in the transaction for an earlier event at `ns`.
bool is_full_before(const spl2::TransactionCommand& command, const TransactionSummary& summary,
                    std::optional<std::int64_t> ns);
void add_earlier_event(TransactionSummary& summary, std::optional<std::int64_t> ns);

// Bit i is set if key i has a value. The work for an event grows with the number of different
// masks, hence the limit.
using KeyMask = std::uint32_t;
inline constexpr std::size_t kLinkedKeysMax = 10;
KeyMask key_mask(std::span<const event::ColumnPtr> keys, std::size_t row);

// Holds the open transactions in the query's memory. Belongs to one thread.
class TransactionLinks {
 public:
  struct Event {
    std::span<const event::ColumnPtr> keys;
    std::size_t row = 0;
    std::optional<std::int64_t> ns{};
    bool is_start = false;
    bool is_end = false;
  };

  // `event_masks`: those of all events to come. Keeps `command`, which must outlive it.
  TransactionLinks(const spl2::TransactionCommand& command, std::set<KeyMask> event_masks,
                   Execution& execution);

  // The number of the event's transaction; the newest one if several fit. Error: kOutOfBudget.
  Result<std::int64_t> assign(const Event& event);

 private:
  struct Keys {
    KeyMask mask = 0;
    std::vector<std::string> texts;
  };
  struct Open {
    Keys keys;
    TransactionSummary summary{};
  };
  using OpenByNumber = std::map<std::int64_t, Open>;

  static std::string index_key(KeyMask owner, KeyMask shared, const Keys& keys);
  OpenByNumber::iterator find_admitting(const Keys& keys, const Event& event);
  std::optional<std::int64_t> newest_match(const Keys& keys) const;
  void add_to_index(std::int64_t number, const Keys& keys);
  void remove_from_index(std::int64_t number, const Keys& keys);
  void close(OpenByNumber::iterator open);

  const spl2::TransactionCommand& command_;
  const std::set<KeyMask> event_masks_;
  Execution& execution_;
  OpenByNumber open_;
  std::map<KeyMask, std::size_t> open_masks_;  // With their counts.
  // Each open transaction, once for every set of keys that it can share with an event.
  std::set<std::pair<std::string, std::int64_t>> index_;
  std::int64_t next_number_ = 0;
  std::size_t bytes_ = 0;
  base::MemoryReservation memory_;
};

}  // namespace lynxdb::query
