#include "query/engine/run/profile.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "query/engine/rows/from_function.h"

namespace lynxdb::query {
namespace {

class Stopwatch {
 public:
  explicit Stopwatch(StepCounters& counters) : counters_(counters) {}
  ~Stopwatch() {
    const auto elapsed = std::chrono::steady_clock::now() - start_;
    counters_.busy_ns += static_cast<std::uint64_t>(std::chrono::nanoseconds(elapsed).count());
  }
  Stopwatch(const Stopwatch&) = delete;
  Stopwatch& operator=(const Stopwatch&) = delete;

 private:
  StepCounters& counters_;
  const std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
};

class ProfiledSource final : public Source {
 public:
  ProfiledSource(SourcePtr source, StepCountersPtr counters)
      : source_(std::move(source)), counters_(std::move(counters)) {}

  Result<std::optional<EventBatch>> next() override {
    const Stopwatch watch(*counters_);
    Result<std::optional<EventBatch>> result = source_->next();
    if (result && *result) counters_->rows_out += (*result)->rows();
    return result;
  }
  void stop() override { source_->stop(); }
  Progress progress() const override { return source_->progress(); }

 private:
  SourcePtr source_;
  StepCountersPtr counters_;
};

StepProfile read_profile(const StepCounters& counters) {
  StepProfile profile{counters.text, counters.where, counters.rows_in, counters.rows_out,
                      counters.busy_ns};
  if (counters.input != nullptr) {
    profile.rows_in = counters.input->rows_out;
    const std::uint64_t below = counters.input->busy_ns;
    profile.busy_ns = profile.busy_ns > below ? profile.busy_ns - below : 0;
  }
  return profile;
}

}  // namespace

TransformPtr profiled(TransformPtr transform, StepCountersPtr counters) {
  const std::string_view command = transform->command();
  return make_transform(command, [transform = std::move(transform),
                                  counters = std::move(counters)](event::EventBatch batch) {
    const Stopwatch watch(*counters);
    counters->rows_in += batch.rows();
    Result<EventBatch> result = transform->apply(std::move(batch));
    if (result) counters->rows_out += result->rows();
    return result;
  });
}

OperatorPtr profiled(OperatorPtr op, StepCountersPtr counters) {
  return make_operator([op = std::move(op), counters = std::move(counters)] {
    const Stopwatch watch(*counters);
    Result<std::optional<EventBatch>> result = op->next();
    if (result && *result) counters->rows_out += (*result)->rows();
    return result;
  });
}

SourcePtr profiled(SourcePtr source, StepCountersPtr counters) {
  return std::make_shared<ProfiledSource>(std::move(source), std::move(counters));
}

void add_step_rows(const std::vector<StepCountersPtr>& steps, std::span<const StepRows> rows) {
  if (rows.empty()) return;
  steps.front()->rows_out += rows.front().out;
  steps.back()->rows_in += rows.back().in;
  for (std::size_t i = 1; rows.size() == steps.size() && i + 1 < rows.size(); ++i) {
    steps[i]->rows_in += rows[i].in;
    steps[i]->rows_out += rows[i].out;
  }
}

StepCountersPtr QueryProfile::add_step(std::string text, std::string where) {
  auto counters = std::make_shared<StepCounters>();
  counters->text = std::move(text);
  counters->where = std::move(where);
  return steps_.emplace_back(std::move(counters));
}

std::vector<StepProfile> QueryProfile::steps() const {
  std::vector<StepProfile> profiles;
  for (const StepCountersPtr& counters : steps_) profiles.push_back(read_profile(*counters));
  return profiles;
}

void QueryProfile::add_source(SourcePtr source) {
  const base::MutexLock lock(mutex_);
  opened_.push_back(std::move(source));
}

Source::Progress QueryProfile::progress() const {
  const base::MutexLock lock(mutex_);
  Source::Progress sum;
  for (const SourcePtr& source : opened_) {
    const Source::Progress one = source->progress();
    sum.events = reads_store_ ? sum.events + one.events : std::max(sum.events, one.events);
    sum.bytes += one.bytes;
    sum.bytes_total += one.bytes_total;
    sum.has_ended = sum.has_ended || one.has_ended;
  }
  return sum;
}

std::set<std::string> QueryProfile::known_fields() const {
  std::set<std::string> known;
  const base::MutexLock lock(mutex_);
  for (const SourcePtr& source : opened_)
    for (std::string& name : source->known_fields()) known.insert(std::move(name));
  return known;
}

std::optional<EventBatch> QueryProfile::first_events() const {
  const base::MutexLock lock(mutex_);
  if (opened_.empty()) return std::nullopt;
  return opened_.front()->first_events();
}

}  // namespace lynxdb::query
