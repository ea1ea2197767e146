#include "query/engine/logql/sampler.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>
#include <iterator>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "data/event/label_fields.h"
#include "data/event/row_weights.h"
#include "data/event/stream_marks.h"
#include "platform/base/hash.h"
#include "platform/base/mutex.h"
#include "query/engine/logql/replay_records.h"
#include "query/engine/logql/samples.h"
#include "query/engine/logql/translate.h"
#include "query/execution/expression_memory.h"
#include "query/execution/interrupted.h"
#include "query/execution/scan_request.h"
#include "query/logql/series/evaluate.h"
#include "query/logql/syntax/printer.h"

namespace lynxdb::query {
namespace {

constexpr double kSummableMax = 1e100;
constexpr std::size_t kHexDigits = 16;
constexpr std::size_t kErrorDetailsBytesMax = 200;

Error pipeline_error(const logql::Labels& labels) {
  const std::string_view details = logql::label_value(labels, logql::kErrorDetailsLabel);
  return {
      ErrorCode::kInvalidArgument,
      fmt::format(
          "pipeline error: a line with __error__={} reached the aggregation{}",
          logql::quoted(logql::label_value(labels, logql::kErrorLabel)),
          details.empty() ? "" : ": " + logql::quoted(details.substr(0, kErrorDetailsBytesMax))),
      R"(skip such lines with | __error__="", or keep them with | drop __error__)"};
}

// Sums up samples, which usually come newest first.
class RunCollector {
 public:
  explicit RunCollector(const Sampling& sampling) : periods_(sampling.periods()) {}

  void add(std::int64_t time_ns, std::uint64_t hash) {
    if (!period_.contains(time_ns)) {
      period_ = logql::slice_at(periods_, time_ns);
      runs_.push_back({period_.last_ns, INT64_MAX, time_ns});
    }
    SampleRun& run = runs_.back();
    if (time_ns < run.first_ns)
      run.first_ns = time_ns;
    else if (time_ns > run.last_ns)
      run.last_ns = time_ns;
    else
      ++run.ties;
    run.digest += base::mix64(hash + static_cast<std::uint64_t>(time_ns));
    ++run.samples;
  }

  // For times that were rounded down: any two samples of a period may have the same one. The
  // digest then no longer tells samples apart, so it includes their `origin`.
  void widen(std::uint64_t origin) {
    for (SampleRun& run : runs_) {
      run.last_ns = run.period;
      run.ties = 1;
      run.digest += origin * run.samples;
    }
  }

  // For samples from `time_ns` on within one period, whose end it returns.
  std::int64_t add_summarized(std::int64_t time_ns, std::uint64_t hash, std::int64_t samples) {
    const std::int64_t end_ns = logql::slice_at(periods_, time_ns).last_ns;
    const auto [place, is_new] = places_.try_emplace(end_ns, runs_.size());
    if (is_new) runs_.push_back({end_ns, time_ns, end_ns, 0, 0, SampleRun::kSummarized});
    SampleRun& run = runs_[place->second];
    run.first_ns = std::min(run.first_ns, time_ns);
    run.digest += base::mix64(hash + static_cast<std::uint64_t>(time_ns)) *
                  static_cast<std::uint64_t>(samples);
    run.samples += static_cast<std::uint32_t>(samples);
    return end_ns;
  }

  std::span<const SampleRun> runs() const { return runs_; }

 private:
  logql::WindowGrid periods_;
  logql::SliceBounds period_;
  std::vector<SampleRun> runs_;
  std::unordered_map<std::int64_t, std::size_t> places_;  // Of summarized runs, by period.
};

// The samples of one batch.
class BatchSampler {
 public:
  BatchSampler(const EntryReader& reader, const Sampling& sampling, const event::EventBatch& batch)
      : sampling_(sampling),
        is_counting_(sampling.summary == logql::Summary::kCount),
        batch_(batch),
        entries_(reader, batch),
        runs_(sampling) {
    const auto& grouping = sampling.grouping;
    allows_errors_ =
        sampling.of_streams || (grouping && !grouping->is_without &&
                                std::ranges::count(grouping->labels, logql::kErrorLabel) > 0);
    if (is_counting_) return;
    codes_.reserve(batch.rows());
    if (has_slices()) slices_.reserve(batch.rows());
  }

  Result<event::EventBatch> run() {
    const std::vector<std::uint32_t> classes = entries_.classes();
    std::vector<Outcome> known(classes.empty() ? 0 : std::ranges::max(classes) + 1);
    const event::Column* const numbers = entries_.unwrapped();
    const bool needs_time = has_slices() || sampling_.is_timed() || sampling_.period_ns > 0;
    for (std::size_t row = 0; row < batch_.rows(); ++row) {
      const std::optional<std::int64_t> time_ns = needs_time ? entries_.time_of(row) : 0;
      if (!time_ns || is_in_gap(*time_ns)) continue;
      Outcome own;
      Outcome& outcome = classes.empty() ? own : known[classes[row]];
      if (outcome.series == kUnknown) outcome = TRY(outcome_of(row));
      if (outcome.series == kDropped) continue;
      if (numbers != nullptr) {
        outcome.value = numbers->kind() == event::Kind::kFloat
                            ? numbers->float_values()[row]
                            : plain_number(numbers->view(row)).value_or(0);
        outcome.hash = hashes_[outcome.series] ^ std::bit_cast<std::uint64_t>(outcome.value);
      }
      if (outcome.is_pushed) runs_.add(*time_ns, outcome.hash);
      if (!is_counting_)
        add(row, *time_ns, outcome);
      else if (counts_[outcome.series]++ == 0)
        counted_.push_back(outcome.series);
    }
    add_counts();
    if (const event::ColumnPtr* origin = batch_.find(kRoundedField); origin && batch_.rows() > 0)
      runs_.widen(static_cast<std::uint64_t>((*origin)->view(0).as_int()));
    if (!runs_.runs().empty()) add_records(pack_records(runs_.runs()));
    return finish();
  }

  // For rows of a summary. Their bytes go to one sample, and the other samples have none.
  Result<event::EventBatch> run_weighted(std::span<const std::int64_t> events,
                                         std::span<const std::int64_t> bytes) {
    const std::vector<std::uint32_t> classes = entries_.classes();
    std::vector<Outcome> known(batch_.rows());
    std::vector<std::int64_t> weights;
    std::vector<MarkedCopies> marked;
    const event::ColumnPtr origins = event::find_weights(batch_, event::kRowOrigin);
    const event::ColumnPtr* const names = batch_.find(event::kLabelNames);
    for (std::size_t row = 0; row < batch_.rows(); ++row) {
      const std::int64_t time_ns = entries_.time_of(row).value_or(0);
      if (is_in_gap(time_ns)) continue;
      Outcome& outcome = known[classes.empty() ? row : classes[row]];
      if (outcome.series == kUnknown) outcome = TRY(outcome_of(row));
      if (outcome.series == kDropped) continue;
      if (outcome.is_pushed && origins != nullptr && names != nullptr) {
        const std::int64_t period = runs_.add_summarized(
            time_ns, outcome.hash + static_cast<std::uint64_t>(origins->int_values()[row]),
            events[row]);
        if ((*names)->view(row).as_string().ends_with(event::kCopyMark))
          marked.push_back({period, sample_group(hashes_[outcome.series], slice_of(time_ns), 0),
                            events[row], is_counting_ ? 0 : static_cast<double>(bytes[row])});
      }
      const auto add_samples = [&](std::int64_t value, std::int64_t weight) {
        codes_.push_back(outcome.series);
        if (has_slices()) slices_.push_back(slice_of(time_ns));
        values_.append_int(value);
        weights.push_back(weight);
      };
      add_samples(is_counting_ ? events[row] : bytes[row], 1);
      if (!is_counting_ && events[row] > 1) add_samples(0, events[row] - 1);
    }
    if (!runs_.runs().empty()) add_records(pack_records(runs_.runs()));
    if (!marked.empty()) add_records(pack_records<MarkedCopies>(marked));
    weights.resize(codes_.size(), 1);
    event::EventBatch samples = finish();
    samples.set(event::kRowEvents, event::Column::ints(std::move(weights)));
    return samples;
  }

  Result<event::EventBatch> identify() {
    std::vector<IdentifiedSample> samples;
    for (std::size_t row = 0; row < batch_.rows(); ++row) {
      const std::optional<std::int64_t> time_ns = entries_.time_of(row);
      if (!time_ns || is_in_gap(*time_ns) || !entries_.is_pushed(row)) continue;
      const Outcome outcome = TRY(outcome_of(row));
      if (outcome.series == kDropped) continue;
      const std::int64_t bits =
          keeps_bits(outcome.value) ? std::bit_cast<std::int64_t>(outcome.value) : 0;
      samples.push_back({*time_ns, entries_.identity(row),
                         sample_group(hashes_[outcome.series], slice_of(*time_ns), bits),
                         outcome.value});
    }
    for (const IdentifiedSample& sample : samples) add_records(pack_records(std::span(&sample, 1)));
    return finish();
  }

  const std::vector<std::uint64_t>& series_hashes() const { return hashes_; }

 private:
  static constexpr std::uint32_t kUnknown = UINT32_MAX;
  static constexpr std::uint32_t kDropped = UINT32_MAX - 1;
  // Comparing a label or two with these costs less than encoding them.
  static constexpr std::uint32_t kComparedSeries = 4;

  struct Outcome {
    std::uint32_t series = kUnknown;
    bool is_pushed = false;  // And runs are wanted.
    double value = 0;
    std::uint64_t hash = 0;  // Of the series and the value.
  };

  std::int64_t slice_of(std::int64_t time_ns) const {
    if (sampling_.summary == logql::Summary::kSamples) return time_ns;
    return sampling_.grid ? slice_.last_ns : 0;
  }

  bool keeps_bits(double value) const {
    return sampling_.summary >= logql::Summary::kValues || !(std::abs(value) <= kSummableMax);
  }

  // After the last series.
  void add_records(std::string_view packed) {
    codes_.push_back(static_cast<std::uint32_t>(series_.size()));
    series_.push_back(arena_->copy(packed));
    if (has_slices()) slices_.push_back(0);
    if (is_counting_) values_.append_int(1);
  }

  bool has_slices() const {
    return sampling_.grid || sampling_.summary == logql::Summary::kSamples;
  }

  bool is_in_gap(std::int64_t time_ns) {
    if (!sampling_.grid) return false;
    if (!slice_.contains(time_ns)) {
      add_counts();
      slice_ = logql::slice_at(*sampling_.grid, time_ns);
    }
    return slice_.is_gap;
  }

  // Neighbouring rows mostly share their slice, so the group-by gets far fewer.
  void add_counts() {
    for (const std::uint32_t series : counted_) {
      codes_.push_back(series);
      if (sampling_.grid) slices_.push_back(slice_.last_ns);
      values_.append_int(std::exchange(counts_[series], 0));
    }
    counted_.clear();
  }

  Result<Outcome> outcome_of(std::size_t row) {
    logql::Entry* const entry = interrupted() ? nullptr : entries_.run(row);
    if (entry == nullptr) return Outcome{kDropped};
    if (!allows_errors_ && !logql::label_value(entry->labels, logql::kErrorLabel).empty()) {
      if (sampling_.skips_errors) return Outcome{kDropped};
      return pipeline_error(entry->labels);
    }
    const std::uint32_t series = series_of(entry->labels);
    if (series == kDropped) return Outcome{kDropped};
    const double value =
        sampling_.counts_bytes ? static_cast<double>(entry->line.size()) : entry->value;
    return Outcome{series, sampling_.period_ns > 0 && entries_.is_pushed(row), value,
                   hashes_[series] ^ std::bit_cast<std::uint64_t>(value)};
  }

  std::uint32_t series_of(logql::Labels& labels) {
    const auto& grouping = sampling_.grouping;
    std::erase_if(labels, [&](const logql::Label& label) {
      if (sampling_.of_streams && label.kind != logql::LabelClass::kStream) return true;
      return grouping &&
             (std::ranges::count(grouping->labels, label.name) > 0) == grouping->is_without;
    });
    for (logql::Label& label : labels) label = {label.name, label.value};
    for (std::uint32_t series = 0; series < first_series_.size(); ++series)
      if (labels.size() <= 2 && std::ranges::is_permutation(labels, first_series_[series]))
        return series;
    text_.clear();
    logql::encode_labels(labels, text_);
    if (const auto found = numbers_.find(text_); found != numbers_.end()) return found->second;
    if (!take_expression_memory(text_.size())) return kDropped;
    const auto number = static_cast<std::uint32_t>(series_.size());
    series_.push_back(arena_->copy(text_));
    numbers_.emplace(series_.back(), number);
    hashes_.push_back(base::xxh3(text_));
    counts_.push_back(0);
    if (number < kComparedSeries)
      first_series_.push_back(logql::decode_labels(series_.back()).value_or(logql::Labels()));
    return number;
  }

  void add(std::size_t row, std::int64_t time_ns, const Outcome& outcome) {
    codes_.push_back(outcome.series);
    if (has_slices()) slices_.push_back(slice_of(time_ns));
    if (sampling_.is_timed())
      add_timed_value(row, time_ns, outcome.value);
    else
      add_value(outcome.value);
  }

  // Ids count upwards, and so order the events of one moment.
  void add_timed_value(std::size_t row, std::int64_t time_ns, double value) {
    text_.clear();
    const auto out = std::back_inserter(text_);
    fmt::format_to(out, "t{:016x}", static_cast<std::uint64_t>(time_ns) ^ (1ULL << 63U));
    if (const event::ColumnPtr* ids = batch_.find(event::kId))
      event::append_text((*ids)->view(row), text_);
    fmt::format_to(out, " {:016x}", std::bit_cast<std::uint64_t>(value));
    append_made(text_, values_);
  }

  void add_value(double value) {
    if (keeps_bits(value)) {
      bits_.append_nulls(values_.size() - bits_.size());
      bits_.append_int(std::bit_cast<std::int64_t>(value));
      values_.append_null();
    } else if (sampling_.counts_bytes) {
      values_.append_int(static_cast<std::int64_t>(value));
    } else {
      values_.append_float(value);
    }
  }

  event::ColumnPtr finish_slices(std::size_t rows) {
    if (!has_slices()) return event::Column::nulls(rows);
    if (!sampling_.of_streams) return event::Column::ints(std::move(slices_));
    for (std::int64_t& ns : slices_) ns = logql::saturated(logql::WideNs{ns} + 1);
    return event::Column::timestamps(std::move(slices_));
  }

  event::EventBatch finish() {
    const std::size_t rows = codes_.size();
    values_.append_nulls(rows - values_.size());
    bits_.append_nulls(rows - bits_.size());
    event::EventBatch out(rows);
    out.set(kLogqlLabels,
            event::Column::dictionary(std::move(codes_), event::Column::strings(series_, {arena_})),
            true);
    out.set(sampling_.slice_column(), finish_slices(rows), true);
    out.set(kSampleValue, values_.finish(), true);
    out.set(kSampleBits, bits_.finish(), true);
    out.set_ordered(true);
    out.set_sequence(batch_.sequence(), batch_.next_sequence());
    return out;
  }

  const Sampling& sampling_;
  const bool is_counting_;
  const event::EventBatch& batch_;
  BatchEntries entries_;
  RunCollector runs_;
  bool allows_errors_ = false;
  logql::SliceBounds slice_;  // Of the last row.
  std::string text_;
  const std::shared_ptr<event::Arena> arena_ = std::make_shared<event::Arena>();
  std::vector<std::string_view> series_;
  std::vector<std::uint64_t> hashes_;  // Of each series.
  std::unordered_map<std::string_view, std::uint32_t> numbers_;
  std::vector<logql::Labels> first_series_;
  std::vector<std::uint32_t> counts_;   // By series, within slice_.
  std::vector<std::uint32_t> counted_;  // The series that have one.
  std::vector<std::uint32_t> codes_;
  std::vector<std::int64_t> slices_;
  event::ColumnBuilder values_;
  event::ColumnBuilder bits_;
};

class SamplerTransform final : public Transform {
 public:
  SamplerTransform(EntryReader reader, Sampling sampling)
      : reader_(std::move(reader)), sampling_(std::move(sampling)) {}

  Result<event::EventBatch> apply(event::EventBatch batch) const override {
    BatchSampler sampler(reader_, sampling_, batch);
    if (sampling_.identifies) return sampler.identify();
    const event::ColumnPtr events = event::find_weights(batch);
    const event::ColumnPtr bytes = event::find_weights(batch, event::kRowLineBytes);
    event::EventBatch samples =
        TRY(events && bytes ? sampler.run_weighted(events->int_values(), bytes->int_values())
                            : sampler.run());
    if (sampling_.series_max > 0) TRY(count_series(sampler.series_hashes()));
    return samples;
  }
  std::string_view command() const override { return "LogQL"; }

 private:
  // Each node counts its own, which ends a hopeless query early. The exact check comes at the end.
  Result<> count_series(const std::vector<std::uint64_t>& series) const EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    for (const std::uint64_t hash : series) {
      if (seen_.size() <= std::min(sampling_.series_max, kCountedSeriesMax)) seen_.insert(hash);
      if (seen_.size() > sampling_.series_max) return logql::too_many_series(sampling_.series_max);
    }
    return {};
  }

  static constexpr std::size_t kCountedSeriesMax = 1'000'000;

  const EntryReader reader_;
  const Sampling sampling_;
  mutable base::Mutex mutex_;
  mutable std::unordered_set<std::uint64_t> seen_ GUARDED_BY(mutex_);
};

}  // namespace

std::string_view Sampling::slice_column() const { return of_streams ? event::kTime : kSampleSlice; }

logql::WindowGrid Sampling::periods() const {
  // Shorter periods would make the runs larger than the groups.
  constexpr logql::WideNs kStepsPerPeriod = 8;
  const std::int64_t length_ns =
      std::max(period_ns, grid ? logql::saturated(kStepsPerPeriod * grid->step_ns) : 1);
  return {length_ns, 0, length_ns};
}

TransformPtr make_sampler(EntryReader reader, Sampling sampling) {
  return std::make_shared<SamplerTransform>(std::move(reader), std::move(sampling));
}

std::optional<double> timed_sample_value(std::string_view text) {
  if (text.size() < kHexDigits) return std::nullopt;
  std::uint64_t bits = 0;
  const char* const end = text.data() + text.size();
  if (std::from_chars(end - kHexDigits, end, bits, 16).ptr != end) return std::nullopt;
  return std::bit_cast<double>(bits);
}

}  // namespace lynxdb::query
