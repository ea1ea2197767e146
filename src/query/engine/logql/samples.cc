#include "query/engine/logql/samples.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <span>
#include <utility>
#include <variant>

#include "query/engine/logql/arguments.h"
#include "query/engine/logql/sampler.h"
#include "query/engine/logql/scan_conditions.h"
#include "query/engine/logql/translate.h"
#include "query/engine/stages/timechart_span.h"
#include "query/logql/syntax/parser.h"

namespace lynxdb::query {
namespace {

constexpr std::int64_t kChartSteps = 1000;

Error invalid_sampling(std::string_view problem) {
  return {ErrorCode::kInvalidArgument, fmt::format("logql_samples: {}", problem)};
}

template <typename Enum>
Result<Enum> enum_named(std::span<const std::string_view> names, const std::string& name) {
  const auto found = std::ranges::find(names, name);
  if (found == names.end()) return invalid_sampling(fmt::format("'{}' is not known", name));
  return static_cast<Enum>(found - names.begin());
}

Result<std::optional<logql::Unwrap>> unwrap_of(const LogqlArguments& arguments) {
  const auto* const label = arguments.find<std::string>("unwrap");
  const auto value = arguments.value_or<std::string>("value", label != nullptr ? "number" : "line");
  if (label == nullptr && (value != "line" || arguments.options.contains("then")))
    return invalid_sampling("unwrap= is missing");
  if (label == nullptr) return std::optional<logql::Unwrap>();
  logql::Unwrap unwrap{*label, TRY(enum_named<logql::Unwrap::Conversion>(kConversionNames, value))};
  const std::vector<logql::Stage> stages =
      TRY(logql::parse_stages(arguments.value_or<std::string>("then", "")));
  for (const logql::Stage& stage : stages) {
    const auto* const filter = std::get_if<logql::LabelFilter>(&stage.node);
    if (filter == nullptr) return invalid_sampling("only label filters can follow unwrap");
    unwrap.filters.push_back(*filter);
  }
  return std::optional(std::move(unwrap));
}

Result<Sampling> sampling_of(const LogqlArguments& arguments) {
  Sampling sampling;
  for (const bool is_without : {false, true}) {
    const auto* const labels = arguments.find<LogqlArguments::List>(is_without ? "without" : "by");
    if (labels == nullptr) continue;
    if (sampling.grouping) return invalid_sampling("by= and without= exclude each other");
    sampling.grouping = logql::Grouping{is_without, *labels};
  }
  const std::int64_t step_ns = arguments.number("step");
  const std::int64_t range_ns = arguments.value_or("range", step_ns);
  if (step_ns != 0 && (step_ns < 0 || range_ns <= 0))
    return invalid_sampling("step= and range= must be positive");
  if (step_ns > 0) sampling.grid = logql::WindowGrid{step_ns, arguments.number("phase"), range_ns};
  if (arguments.number("series_max") < 0) return invalid_sampling("series_max= is negative");
  sampling.series_max = static_cast<std::size_t>(arguments.number("series_max"));
  sampling.summary = TRY(enum_named<logql::Summary>(
      kSummaryNames, arguments.value_or<std::string>("summary", "count")));
  sampling.counts_bytes =
      sampling.summary != logql::Summary::kCount && !arguments.options.contains("unwrap");
  sampling.of_streams = arguments.number("streams") != 0;
  sampling.period_ns = std::max<std::int64_t>(arguments.number("period"), 0);
  sampling.identifies = arguments.number("identify") != 0;
  sampling.skips_errors = arguments.number("skip_errors") != 0;
  return sampling;
}

class LogqlSamplesCommand final : public LogqlCommand {
 public:
  LogqlSamplesCommand(LogqlArguments given, EntryReader reader, Sampling sampling)
      : LogqlCommand(std::move(given)),
        reader_(std::move(reader)),
        sampling_(std::move(sampling)) {}

  static Result<LogqlCommandPtr> make(LogqlArguments given) {
    Sampling sampling = TRY(sampling_of(given));
    EntryReader::Options options{.only_stream_labels = sampling.of_streams};
    options.unwrap = TRY(unwrap_of(given));
    options.output.reads_line = sampling.counts_bytes;
    if (sampling.grouping && !sampling.grouping->is_without)
      options.output.labels.emplace(sampling.grouping->labels.begin(),
                                    sampling.grouping->labels.end());
    options.output.accepts_cut_json = options.output.labels &&
                                      !options.output.labels->contains(logql::kErrorLabel) &&
                                      !options.output.labels->contains(logql::kErrorDetailsLabel);
    // Stages set only the labels that are read.
    if (options.output.labels && (options.unwrap || !given.texts[1].empty()))
      options.output.labels->insert(
          {std::string(logql::kErrorLabel), std::string(logql::kErrorDetailsLabel)});
    EntryReader reader = TRY(EntryReader::make(given, std::move(options)));
    return LogqlCommandPtr(std::make_shared<LogqlSamplesCommand>(
        std::move(given), std::move(reader), std::move(sampling)));
  }

  spl2::Traits traits() const override {
    spl2::Traits traits = spl2::UsualTraits::kMultipliesRows;  // Not a filter: it changes its rows.
    traits.output = spl2::Traits::Output::kTable;
    return traits;
  }

  spl2::FieldUse fields() const override {
    std::vector<std::string> reads = reader_.fields_read();
    reads.emplace_back(event::kTime);
    if (sampling_.is_timed()) reads.emplace_back(event::kId);
    return {reads,
            std::move(reads),
            spl2::FieldUse::Output::kFixed,
            {std::string(kLogqlLabels), std::string(sampling_.slice_column()),
             std::string(kSampleValue), std::string(kSampleBits)}};
  }

  LogqlCommandPtr for_time_range(std::int64_t from_ns, std::int64_t to_ns) const override {
    if (arguments().number("fit") == 0 || !sampling_.grid) return nullptr;
    logql::WindowGrid grid = *sampling_.grid;
    grid.step_ns = fitted_logql_step(grid.step_ns, from_ns, to_ns);
    Sampling sampling = sampling_;
    sampling.grid = grid;
    LogqlArguments fitted = arguments();
    fitted.options.erase("fit");
    fitted.options["step"] = grid.step_ns;
    fitted.options["range"] = grid.range_ns;
    return std::make_shared<LogqlSamplesCommand>(std::move(fitted), reader_, std::move(sampling));
  }

  // A group for each entry is not worth caching.
  bool is_repeatable(bool /*has_stored_time*/) const override {
    return !reader_.reads_clock() && !sampling_.identifies;
  }
  bool is_costly() const override { return true; }
  void revise_filters(std::vector<ScanFilter>& filters) const override {
    for (ScanFilter& implied : filters_implied_by_labels(reader_))
      filters.push_back(std::move(implied));
  }
  std::vector<std::string> instead_of_raw() const override {
    if (reader_.line_fields().empty() || sampling_.identifies) return {};
    return {reader_.known_lines_request()};
  }
  Result<TransformPtr> build_transform(const CompileContext& context) const override {
    return make_sampler(TRY(reader_.at(context.now_ns)), sampling_);
  }

  std::optional<WeightedSampling> weighted() const {
    if (!reader_.stages_read_only_labels() || sampling_.identifies ||
        sampling_.summary > logql::Summary::kSum)
      return std::nullopt;
    WeightedSampling needs{.reads_line_bytes = sampling_.counts_bytes,
                           .finds_replays = sampling_.period_ns > 0};
    for (const std::string& field : reader_.label_fields()) needs.reads.add(field);
    if (!reader_.line_fields().empty()) {
      needs.reads.add(reader_.known_lines_request());
      needs.parsed = requests_for(reader_.line_fields());
      needs.answers = [reader = reader_](const event::EventBatch& label_sets) {
        return !BatchEntries(reader, label_sets).needs_lines();
      };
    }
    needs.grids = grids();
    return needs;
  }

  std::vector<logql::WindowGrid> grids() const {
    std::vector<logql::WindowGrid> grids;
    if (sampling_.grid) grids.push_back(*sampling_.grid);
    if (sampling_.period_ns > 0) grids.push_back(sampling_.periods());
    return grids;
  }
  // A template may print the time.
  bool needs_exact_times() const {
    return sampling_.identifies || sampling_.is_timed() ||
           sampling_.summary == logql::Summary::kSamples ||
           arguments().texts[1].find("_format") != std::string::npos;
  }

 private:
  const EntryReader reader_;
  const Sampling sampling_;
};

bool parse_logql_samples(spl2::Context& context, std::string_view word,
                         std::vector<spl2::Command>& commands) {
  return parse_logql_command(
      context, word, 2,
      {"labels", "by", "without", "streams", "step", "phase", "range", "fit", "value", "unwrap",
       "then", "summary", "series_max", "level", "period", "identify", "skip_errors"},
      LogqlSamplesCommand::make, commands);
}

}  // namespace

std::optional<std::vector<logql::WindowGrid>> sampling_grids(const spl2::Command& command) {
  const auto* const samples = dynamic_cast<const LogqlSamplesCommand*>(find_descriptor(command));
  if (samples == nullptr || samples->needs_exact_times()) return std::nullopt;
  return samples->grids();
}

std::optional<WeightedSampling> weighted_sampling(const spl2::Command& command) {
  const auto* const samples = dynamic_cast<const LogqlSamplesCommand*>(find_descriptor(command));
  return samples == nullptr ? std::nullopt : samples->weighted();
}

std::int64_t fitted_logql_step(std::int64_t step_ns, std::int64_t from_ns, std::int64_t to_ns) {
  // The margin keeps a range of exactly 1,000 steps, with its lookback, at that step.
  const std::int64_t least_ns =
      logql::saturated((logql::WideNs{to_ns} - from_ns) / (kChartSteps + kChartSteps / 20));
  if (step_ns >= least_ns) return step_ns;
  for (const spl2::TimeSpan& span : timechart_spans())
    if (span.ns >= least_ns && span.ns % step_ns == 0) return span.ns;
  return (least_ns + step_ns - 1) / step_ns * step_ns;
}

extern constexpr CommandWords kLogqlSampleWords = {
    {"logql_samples", parse_logql_samples, false, "SELECTOR STAGES [by=(...)] [step=NS] ...",
     R"("{}" "| logfmt" by=("k") unwrap="m" summary="sum")",
     "returns the samples of a LogQL range aggregation"},
};

}  // namespace lynxdb::query
