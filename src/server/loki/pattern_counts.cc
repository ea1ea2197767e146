// The endpoint patterns: the most frequent kinds of line, counted over time.
#include <algorithm>
#include <cmath>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include <ranges>
#include "platform/base/hash.h"
#include "server/loki/line_patterns.h"
#include "server/loki/loki_query.h"

namespace lynxdb::server {
namespace {

// Beyond these, patterns come from a random sample, and their counts are estimates.
constexpr std::int64_t kPatternLinesMax = 50'000;
constexpr std::size_t kPatternBytesMax = std::size_t{32} << 20U;
constexpr std::size_t kLokiPatternsMax = 300;

struct PatternLine {
  std::int64_t time_ns = 0;
  std::string text{};
  std::string level{};
  std::uint64_t lot = 0;  // A random number.
};

struct PatternSample {
  std::vector<PatternLine> lines{};
  double weight = 1;  // How many lines each stands for.
};

Result<std::int64_t> count_entries(const LokiQuery& query, const logql::LogQuery& logs,
                                   const LokiRange& range) {
  const std::string text = TRY(query::logql_events_text(logs, query.scope));
  std::int64_t count = 0;
  TRY(query.run(text + " | stats count", range,
                [&](const event::EventBatch& batch, std::size_t row) -> Result<bool> {
                  count = batch.cell("count", row).as_int();
                  return true;
                }));
  return count;
}

// Halves the sample whenever long lines make it too large.
Result<PatternSample> read_pattern_sample(query::RunningQuery& entries) {
  PatternSample sample;
  std::uint64_t seen = 0;
  std::uint64_t one_in = 1;
  std::size_t bytes = 0;
  while (const std::optional<event::EventBatch> batch = TRY(entries.next())) {
    for (std::size_t row = 0; row < batch->rows(); ++row) {
      const std::uint64_t lot = base::mix64(++seen);
      if (lot % one_in != 0) continue;
      const LokiEntry entry = TRY(loki_entry(*batch, row));
      sample.lines.push_back({entry.time_ns, std::string(entry.line),
                              std::string(logql::label_value(entry.labels, "detected_level")),
                              lot});
      bytes += entry.line.size();
      if (bytes <= kPatternBytesMax) continue;
      one_in *= 2;
      std::erase_if(sample.lines, [&](const PatternLine& line) { return line.lot % one_in != 0; });
      bytes = 0;
      for (const PatternLine& line : sample.lines) bytes += line.text.size();
    }
  }
  sample.weight = static_cast<double>(one_in);
  return sample;
}

Result<PatternSample> sample_for_patterns(const LokiQuery& query, const LokiRange& range) {
  const logql::LogQuery logs = TRY(query.log_query());
  const std::int64_t count = TRY(count_entries(query, logs, range));
  const double weight = std::max(static_cast<double>(count) / kPatternLinesMax, 1.0);
  const std::string text =
      TRY(weight > 1 ? query::logql_sampled_entries_text(logs, query.scope, 1 / weight)
                     : query::logql_entries_text(logs, query.scope));
  auto parsed = spl2::parse(text, query.context.parse_options());
  auto* const entries = std::get_if<spl2::Query>(&parsed);
  if (entries == nullptr) return Error{ErrorCode::kInvalidArgument, std::get<1>(parsed)[0].message};
  if (weight > 1 && logs.stages.empty()) TRY(query::allow_stand_ins(*entries));
  const auto running = TRY(query.context.start(std::make_shared<spl2::Query>(std::move(*entries)),
                                               {range.start_ns, range.end_ns}));
  PatternSample sample = TRY(read_pattern_sample(*running));
  query.context.finished(*running);
  sample.weight *= weight;
  return sample;
}

struct PatternCount {
  std::string_view pattern{};
  std::string_view level{};
  std::int64_t total = 0;
  std::map<std::int64_t, std::int64_t> by_second{};
};

// The most frequent first.
std::vector<PatternCount> count_patterns(const PatternSample& sample,
                                         const std::vector<std::string>& patterns,
                                         std::int64_t step_ns) {
  std::map<std::pair<std::string_view, std::string_view>, PatternCount> counts;
  for (std::size_t i = 0; i < patterns.size(); ++i) {
    if (patterns[i].empty()) continue;
    const PatternLine& line = sample.lines[i];
    PatternCount& count = counts[{patterns[i], line.level}];
    count.pattern = patterns[i];
    count.level = line.level;
    ++count.total;
    ++count.by_second[(line.time_ns - line.time_ns % step_ns) / 1'000'000'000];
  }
  auto ranked = std::ranges::to<std::vector>(counts | std::views::values | std::views::as_rvalue);
  std::sort(ranked.begin(), ranked.end(), [](const PatternCount& a, const PatternCount& b) {
    return std::tie(b.total, a.pattern, a.level) < std::tie(a.total, b.pattern, b.level);
  });
  ranked.resize(std::min(ranked.size(), kLokiPatternsMax));
  return ranked;
}

std::string pattern_counts_json(const std::vector<PatternCount>& counts, double weight) {
  event::JsonObject out;
  out.member("status", "success");
  if (weight > 1)
    out.name("warnings").begin_array().string("the counts are estimates from a sample").end_array();
  out.name("data").begin_array();
  for (const PatternCount& count : counts) {
    out.begin_object().member("pattern", count.pattern).member("level", count.level);
    out.name("samples").begin_array();
    for (const auto& [second, lines] : count.by_second) {
      out.begin_array().number(second);
      out.number(std::llround(static_cast<double>(lines) * weight)).end_array();
    }
    out.end_array().end_object();
  }
  out.end_array();
  return out.finish();
}

}  // namespace

Result<std::string> loki_patterns(const LokiQuery& query) {
  const LokiRange range = TRY(query.range());
  const logql::Steps steps = TRY(query.parameters.steps(range));
  const PatternSample sample = TRY(sample_for_patterns(query, range));
  const auto lines = sample.lines | std::views::transform(&PatternLine::text) |
                     std::ranges::to<std::vector<std::string_view>>();
  const auto check = [&context = query.context]() -> Result<> {
    if (context.cancelled()) return Error{ErrorCode::kCancelled, "query cancelled"};
    if (context.is_overdue()) return Error{ErrorCode::kTimeout, "query timed out"};
    return {};
  };
  const std::vector<std::string> patterns = TRY(line_filter_patterns(lines, check));
  return pattern_counts_json(count_patterns(sample, patterns, steps.step_ns), sample.weight);
}

}  // namespace lynxdb::server
