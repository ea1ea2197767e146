// How many indexes there may be: each has segments of its own, so a client that makes up a name for
// every request must not fill the manifest with them.
//
// Tenants share the limit (base/fair_share.h). Owners are not stored: an index counts for whoever
// created it through this node, and for every sender that is bound to its name.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "data/event/event_batch.h"
#include "ingest/core/index_owner.h"
#include "platform/base/clock.h"
#include "platform/base/fair_share.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"

namespace lynxdb::ingest {

// Thread-safe.
class IndexLimit {
 public:
  static constexpr std::size_t kIndexesMax = ingest::kIndexesMax;
  // Names that come from the values of fields leave a tenth of the limit to all others.
  static constexpr std::size_t kRoutedIndexesMax = kIndexesMax / 10 * 9;

  // `stored`: names of the indexes that hold events; asked for when the limit seems to be reached,
  // at most once a second. It may lack a new index for up to `stored_within`.
  IndexLimit(std::function<std::vector<std::string>()> stored, const base::Clock& clock,
             std::chrono::seconds stored_within = {})
      : stored_(std::move(stored)), clock_(clock), stored_within_(stored_within) {}

  using Names = std::set<std::string, std::less<>>;

  // Counts the indexes of `batch` as used, in their order, as long as there is room. The others are
  // returned: their events must not be stored. The server's own indexes always have room.
  Names admit(const event::EventBatch& batch, const IndexOwner& owner = {}) EXCLUDES(mutex_);
  // For a route that names indexes from fields: whether an index has room. If so, admit() accepts
  // it for the next minute. The fallbacks, where such a route leaves the events that it cannot
  // place, have the share of a tenant.
  enum class Use : std::uint8_t { kRouted, kFallback };
  bool reserve(const std::string& index, Use use) EXCLUDES(mutex_);
  // Why an event of that index is not stored: kOutOfBudget.
  static Error refusal(const std::string& index);

 private:
  // Whether it was time to read them.
  bool read_stored(bool is_full) REQUIRES(mutex_);
  base::FairShare share_of(const IndexOwner& owner) REQUIRES(mutex_);

  const std::function<std::vector<std::string>()> stored_;
  const base::Clock& clock_;
  const std::chrono::seconds stored_within_;
  base::Mutex mutex_;
  Names names_ GUARDED_BY(mutex_);                                 // Perhaps more than are stored.
  std::map<std::string, std::string> tenants_ GUARDED_BY(mutex_);  // By index, where known.
  // When each index was admitted, until it is found among the stored ones.
  std::map<std::string, base::Clock::Monotonic> unstored_ GUARDED_BY(mutex_);
  std::optional<base::Clock::Monotonic> read_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::ingest
