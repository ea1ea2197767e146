#include "services/queries/testing/memory_events.h"

#include <algorithm>
#include <chrono>
#include <numeric>
#include <thread>

#include "platform/base/wildcard.h"

namespace lynxdb::queries::testing {
namespace {

using event::EventBatch;
using ingest::testing::index_of;

std::int64_t time_of(const EventBatch& batch, std::size_t row) {
  return (*batch.find(event::kTime))->view(row).as_int();
}

// Batches newest first.
class MemorySource final : public query::Source {
 public:
  MemorySource(std::vector<EventBatch> batches, std::chrono::milliseconds delay,
               const query::Execution& execution, std::shared_ptr<std::atomic<int>> open)
      : batches_(std::move(batches)), delay_(delay), execution_(execution), open_(std::move(open)) {
    ++*open_;
  }
  ~MemorySource() override { --*open_; }

  Result<std::optional<EventBatch>> next() override {
    const auto until = std::chrono::steady_clock::now() + delay_;
    while (std::chrono::steady_clock::now() < until) {
      TRY(execution_.cancellation.check());
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    TRY(execution_.cancellation.check());
    const std::size_t place = next_++;
    std::optional<EventBatch> batch;
    if (stopped_ || place >= batches_.size()) return batch;
    batch = batches_[place];
    batch->set_sequence(place);
    events_ += batch->rows();
    return batch;
  }
  void stop() override { stopped_ = true; }
  Progress progress() const override { return {.events = events_, .bytes = 0, .bytes_total = 0}; }

 private:
  const std::vector<EventBatch> batches_;
  const std::chrono::milliseconds delay_;
  const query::Execution& execution_;
  const std::shared_ptr<std::atomic<int>> open_;
  std::atomic<std::size_t> next_{0};
  std::atomic<bool> stopped_{false};
  std::atomic<std::uint64_t> events_{0};
};

class MemoryView final : public QueryView {
 public:
  MemoryView(std::vector<EventBatch> batches, std::chrono::milliseconds delay, bool stalls,
             bool has_segments, std::shared_ptr<std::atomic<int>> open)
      : batches_(std::move(batches)),
        delay_(delay),
        stalls_(stalls),
        has_segments_(has_segments),
        open_(std::move(open)) {}

  Result<query::SourcePtr> open(const std::vector<spl2::SourceName>& names,
                                const query::ScanRequest& request,
                                query::Execution& execution) override {
    std::vector<EventBatch> wanted;
    for (std::size_t i = 0; i < batches_.size(); ++i) {
      const bool is_wanted =
          has_segments_ ? request.wants_segment(i) : !request.segments || request.segments->empty();
      if (!is_wanted || (request.window && !request.window->has(0, i))) continue;
      const EventBatch& batch = batches_[i];
      const std::string index = index_of(batch, 0);
      const bool matches = std::ranges::any_of(names, [&](const spl2::SourceName& name) {
        return name.glob ? base::matches_wildcards(name.name, index) : name.name == index;
      });
      std::vector<std::uint32_t> rows;
      for (std::uint32_t row = 0; matches && row < batch.rows(); ++row)
        if (time_of(batch, row) >= request.from_ns) rows.push_back(row);
      if (!rows.empty()) wanted.push_back(batch.take(rows));
    }
    const auto delay = stalls_ && request.from_ns == INT64_MIN ? std::chrono::hours(1) : delay_;
    return query::SourcePtr(
        std::make_shared<MemorySource>(sorted(wanted), delay, execution, open_));
  }
  const event::ScanCounters& counters() const override { return counters_; }
  query::LogPosition log_end() const override { return {batches_.size()}; }
  std::vector<query::SegmentSize> segments(const std::vector<spl2::SourceName>& /*names*/,
                                           const query::ScanRequest& /*request*/) const override {
    std::vector<query::SegmentSize> sizes;
    for (std::size_t i = has_segments_ ? batches_.size() : 0; i-- > 0;) {
      const std::int64_t ns = (*batches_[i].find(event::kTime))->view(0).as_int();
      sizes.push_back({i, batches_[i].rows(), ns, ns});
    }
    return sizes;
  }
  std::vector<std::string> indexes() const override {
    std::set<std::string> names;
    for (const EventBatch& batch : batches_) names.insert(index_of(batch, 0));
    return {names.begin(), names.end()};
  }

 private:
  // All rows newest first, later ones before earlier ones of the same time; in batches.
  static std::vector<EventBatch> sorted(const std::vector<EventBatch>& batches) {
    if (batches.empty()) return {};
    const EventBatch all = event::concat(batches);
    std::vector<std::uint32_t> rows(all.rows());
    std::iota(rows.begin(), rows.end(), 0U);
    std::ranges::sort(rows, [&](std::uint32_t a, std::uint32_t b) {
      const std::int64_t time_a = time_of(all, a);
      const std::int64_t time_b = time_of(all, b);
      return time_a != time_b ? time_a > time_b : a > b;
    });
    std::vector<EventBatch> out;
    for (std::size_t at = 0; at < rows.size(); at += query::kBatchRows)
      out.push_back(
          all.take(std::span(rows).subspan(at, std::min(query::kBatchRows, rows.size() - at))));
    return out;
  }

  const event::ScanCounters counters_;
  const std::vector<EventBatch> batches_;
  const std::chrono::milliseconds delay_;
  const bool stalls_;
  const bool has_segments_;
  const std::shared_ptr<std::atomic<int>> open_;
};

}  // namespace

Result<std::shared_ptr<QueryView>> MemoryEvents::view() {
  return std::shared_ptr<QueryView>(
      std::make_shared<MemoryView>(batches(), delay_, stalls_, has_segments_, open_sources_));
}

}  // namespace lynxdb::queries::testing
