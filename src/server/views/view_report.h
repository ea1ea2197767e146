// Materialised views as the API shows them to one caller. A null caller means that keys are off.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/views.h"
#include "query/views/layout.h"

namespace lynxdb::auth {
class Caller;
}  // namespace lynxdb::auth

namespace lynxdb::server {

// In the stored events of the view's indexes, taken to be spread evenly over each segment's time.
struct BackfillProgress {
  std::uint64_t total = 0;
  std::uint64_t processed = 0;

  void add(const metadata::SegmentEntry& segment, std::int64_t cursor_ns);
};

struct ViewReport {
  metadata::View view;      // Without a next version that the caller may not read, and its error.
  views::LayoutPtr layout;  // Of the serving version.
  std::string retention{};  // As written. Empty: forever.
  std::string_view status{};
  BackfillProgress progress{};
  bool shows_input = false;  // Sharing a view does not reveal the size of its indexes.

  std::string json(std::int64_t now_ns) const;
  std::string backfill_json(std::int64_t now_ns) const;
};

// Those that the caller may read, by name. Errors: kCorruption.
Result<std::vector<ViewReport>> report_views(const metadata::State& state,
                                             const auth::Caller* caller);
// Errors: kNotFound, also if the caller may not read it; kCorruption.
Result<ViewReport> report_view(const metadata::State& state, const auth::Caller* caller,
                               std::string_view name);

Error missing_view(std::string_view name);

}  // namespace lynxdb::server
