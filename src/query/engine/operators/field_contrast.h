// Which values of one field differ between selected events and the others by more than chance.
//
// Shares are taken among the events that have the field. The others are weighted to the mix of
// strata (formats and services) of the selected events, so that a service that merely logs more
// does not make all of its values stand out.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "data/event/value.h"

namespace lynxdb::query {

struct SideCounts {
  double selected = 0;
  double others = 0;

  SideCounts& operator+=(const SideCounts& more) {
    selected += more.selected;
    others += more.others;
    return *this;
  }
};
using StratumCounts = std::map<std::int64_t, SideCounts>;

struct Contrast {
  std::string field;
  event::Value value;
  double selected = 0;  // Shares from 0 to 1.
  double others = 0;
  double events = 0;  // Selected ones with the value.
  double score = 0;
  bool is_lead = false;  // More frequent or, in a comparison of times, gone.
};

struct FieldCounts {
  std::string field;
  StratumCounts with_field{};
  std::vector<std::pair<event::Value, StratumCounts>> values{};
};

// A few of them, the best first. `all` counts every event.
std::vector<Contrast> contrasts_of(const FieldCounts& counts, const StratumCounts& all,
                                   bool is_of_time);

bool ranks_before(const Contrast& a, const Contrast& b);
SideCounts total_of(const StratumCounts& strata);

}  // namespace lynxdb::query
