#include "services/materializer/view_service.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <utility>

#include "services/materializer/event_scans.h"
#include "services/materializer/expiry_warning.h"
#include "services/materializer/maintainer.h"

namespace lynxdb::materializer {
namespace {

constexpr std::uint64_t kSampledEvents = 1'000'000;
constexpr std::chrono::seconds kSampleTimeout{5};

}  // namespace

ViewService::ViewService(Parts parts) : parts_(std::move(parts)) {}

ViewService::~ViewService() = default;

query::QueryOptions ViewService::scan_options() const {
  const queries::QueryLimits limits = parts_.queries.limits();
  query::QueryOptions options = queries::limited_options(limits);
  options.threads = 1;
  options.memory_pool = &parts_.queries.pools().queries;
  options.now_ns = parts_.clock.wall_ns();
  options.cancellation = &stopping_;
  // Other nodes keep replaced segments only for as long as a query may run.
  if (limits.runtime_max.count() > 0)
    options.timeout = std::chrono::duration_cast<std::chrono::milliseconds>(limits.runtime_max);
  return options;
}

void ViewService::start() {
  if (parts_.objects == nullptr || parts_.segments == nullptr) return;
  if (parts_.problems != nullptr)
    problem_check_ =
        parts_.problems->add_scoped(std::bind_front(&ViewService::report_problems, this));
  const auto events = [this](const auto&... arguments) {
    return event_scans(parts_.queries.reader(), scan_options())(arguments...);
  };
  const std::size_t memory_bytes = parts_.queries.limits().memory_bytes_max;
  base::MemoryPool* const pool = &parts_.queries.pools().queries;
  // A part that is too large to read back would fail every later step.
  views::PartSizes sizes;
  sizes.bytes_max = std::min(sizes.bytes_max, std::min(memory_bytes, pool->limit_bytes()) / 4);
  maintainer_ = std::make_unique<Maintainer>(Maintainer::Parts{.metadata = parts_.metadata,
                                                               .objects = *parts_.objects,
                                                               .segments = *parts_.segments,
                                                               .clock = parts_.clock,
                                                               .now = parts_.now,
                                                               .events = events,
                                                               .log = parts_.log,
                                                               .is_in_charge = parts_.is_in_charge,
                                                               .policy = parts_.policy,
                                                               .memory_bytes = memory_bytes,
                                                               .memory_pool = pool,
                                                               .sizes = sizes});
  maintainer_->start();
}

void ViewService::stop() {
  problem_check_.reset();
  if (maintainer_ != nullptr) maintainer_->stop();
  stopping_.cancel();
}

Result<ViewSample> ViewService::sample(std::span<const std::string> queries,
                                       std::uint64_t groups_max) const {
  const views::LayoutPtr layout = TRY(views::make_layout(queries));
  const metadata::StatePtr state = parts_.metadata.state();
  const query::LogPosition end = TRY(parts_.queries.reader().view())->log_end();
  const std::uint64_t divisor = (std::reduce(end.begin(), end.end()) / kSampledEvents) + 1;
  views::EventScan scan{.window = {{}, end}, .hidden = metadata::hiding_filters(*state)};
  ViewSample sample;
  for (const std::uint64_t offset : end) {
    scan.window.from.push_back(offset - (offset / divisor));
    sample.scanned_events += offset / divisor;
  }
  query::QueryOptions options = scan_options();
  options.timeout = kSampleTimeout;
  base::MemoryBudget memory(options.memory_limit_bytes, options.memory_pool);
  const auto began = parts_.clock.monotonic();
  const views::Rows rows = TRY(views::aggregate_events(
      {*layout, groups_max, memory}, event_scans(parts_.queries.reader(), options), scan));
  sample.took_ns = std::chrono::nanoseconds(parts_.clock.monotonic() - began).count();
  sample.matched_events = views::total_events(rows);
  sample.overflow_events = views::total_events(views::overflow_rows(rows));
  const std::span<const std::int64_t> times = views::bucket_times(rows);
  for (std::size_t row = groups_max; row < times.size(); ++row)
    sample.has_full_bucket |= times[row] == times[row - groups_max];
  sample.buckets = views::events_by_bucket(rows).size();
  sample.rows = rows.rows();
  sample.bytes = TRY(views::encode_part(rows)).size();
  const std::int64_t start_ns = layout->buckets.floor(options.now_ns);
  sample.bucket_ns = layout->buckets.next(start_ns) - start_ns;
  for (const auto& [name, index] : state->segments.indexes())
    if (layout->reads(name)) sample.backfill_events += index.rows;
  return sample;
}

Result<> ViewService::rebuild(const std::string& name) {
  constexpr int kAttemptsMax = 16;
  for (int attempt = 1;; ++attempt) {
    catch_up();  // Compare-and-set keeps the change safe even if this fails.
    const auto record = parts_.metadata.state()->records.find(metadata::kViewStateKind, name);
    if (record == nullptr)
      return Error{ErrorCode::kNotFound, fmt::format("view '{}' is not defined", name),
                   "list the views with `lynxdb mv list`"};
    metadata::View view = TRY(metadata::decode_view(*record));
    if (view.newest().phase <= metadata::ViewPhase::kBackfilling) return {};
    view.rebuild(view.newest().queries, parts_.clock.wall_ns());
    const auto stored = metadata::change_records(parts_.metadata, {put_view(view)});
    if (stored) return {};
    if (stored.error().code != ErrorCode::kConflict || attempt == kAttemptsMax)
      return stored.error();
  }
}

void ViewService::report_problems(std::vector<base::Problem>& out) const {
  const auto all = metadata::stored_views(parts_.metadata.state()->records);
  if (!all) return;  // Reported among the unreadable records.
  if (std::ranges::none_of(*all, &metadata::View::is_stalled)) return;
  if (const retention::PolicyPtr policy = parts_.policy())
    warn_of_expiry(*parts_.metadata.state(), policy->enforced, parts_.now().earliest_ns(), out);
  const auto failing =
      std::ranges::count_if(*all, [](const auto& v) { return !v.error.empty() && !v.retired; });
  if (failing == 0) return;
  out.push_back({.cause = "view_failing",
                 .message = failing == 1
                                ? "a materialised view cannot be updated"
                                : fmt::format("{} materialised views cannot be updated", failing),
                 .advice = "see `lynxdb mv list`",
                 .is_cluster_wide = true,
                 .is_from_metadata = true});
}

}  // namespace lynxdb::materializer
