// The simulated views, and the requests that change them.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "tests/simulation/machine.h"

namespace lynxdb::simulation {

struct SimulatedView {
  const char* name;
  // Each change moves on to the next. The last has longer buckets, and needs `drop_history`.
  std::array<std::string_view, 3> queries;
  bool has_delete_keys = true;
  Time retention = kNever;
};

inline constexpr std::array<SimulatedView, 3> kSimulatedViews{{
    {"mv_all",
     {R"(FROM * | stats count by _raw, _index, key, time_bucket(_time, "10s") AS t)",
      R"(FROM * | stats count, dc(key) by _raw, _index, key, time_bucket(_time, "10s") AS t)",
      R"(FROM * | stats count by _raw, _index, key, time_bucket(_time, "1m") AS t)"}},
    {"mv_on_all",
     {R"(FROM mv_all | stats sum(count) AS count by _raw, _index, key, time_bucket(t, "1m") AS u)",
      R"(FROM mv_all | stats sum(count) AS count by key, _index, _raw, time_bucket(t, "1m") AS u)",
      R"(FROM mv_all | stats sum(count) AS count by key, _index, _raw, time_bucket(t, "1h") AS u)"}},
    {"mv_markers",
     {"FROM * | stats count by _raw", "FROM * | stats count, dc(key) by _raw",
      R"(FROM * | stats count by _raw, time_bucket(_time, "2h") AS t)"},
     false,
     std::chrono::hours(30)},
}};

enum class ViewEdit : std::uint8_t { kCreate, kPause, kResume, kChange, kRebuild, kDrop, kUndrop };
std::string_view name_of(ViewEdit edit);

// Only of a view that needs no rebuild afterwards, which might wait for consent to lose history.
Result<std::string> definition_to_undrop(const metadata::State& state, const SimulatedView& view);

// On a thread of the node. A drop includes the views on top. `now` is true time, which lets the
// model find its requests in the view's record.
Result<> edit_view(Node& node, const config::ServerConfig& config, const SimulatedView& view,
                   ViewEdit edit, Time now);

}  // namespace lynxdb::simulation
