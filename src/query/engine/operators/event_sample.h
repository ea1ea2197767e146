// A bounded sample of events that tells which field values occur together. Each slot keeps the
// event with the lowest hash, so samples merge with min() and do not depend on how work is divided.
#pragma once

#include <bitset>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/mutex.h"

namespace lynxdb::query {

inline constexpr std::size_t kSampleSlots = 4096;  // The first half is for selected events.

using NamedColumns = std::vector<std::pair<std::string, event::ColumnPtr>>;

// Thread-safe.
class EventSampler {
 public:
  // Rows with the columns `value` (the slot) and `sample`, for the events that are the best so far.
  event::EventBatch offer(const NamedColumns& fields, const event::Column& times,
                          const std::vector<std::uint8_t>& is_selected) EXCLUDES(mutex_);

 private:
  base::Mutex mutex_;
  std::vector<std::uint64_t> lowest_ GUARDED_BY(mutex_) = std::vector<std::uint64_t>(kSampleSlots,
                                                                                     UINT64_MAX);
};

// The merged rows of samplers.
class EventSample {
 public:
  using Slots = std::bitset<kSampleSlots>;
  struct Occurrences {
    Slots with_field;
    Slots with_value;
  };

  void add(std::size_t slot, std::string_view sample);
  Occurrences find(std::string_view field, std::string_view value) const;
  // How many events each side has, so that its slots can be weighted.
  void set_sizes(double selected, double others);
  // Whether two values describe nearly the same events.
  bool coincide(const Occurrences& a, const Occurrences& b) const;

 private:
  double events_in(const Slots& slots) const;

  std::vector<std::pair<std::size_t, std::string>> events_;
  Slots selected_;
  Slots others_;
  double selected_weight_ = 0;
  double others_weight_ = 0;
};

}  // namespace lynxdb::query
