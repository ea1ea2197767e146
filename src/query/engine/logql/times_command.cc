// RANGES lists the high and low end of each range, as hexadecimal distances below the previous end.
#include "query/engine/logql/times_command.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <functional>
#include <iterator>
#include <memory>
#include <utility>
#include <vector>

#include "query/engine/logql/arguments.h"
#include "query/engine/logql/row_filter.h"

namespace lynxdb::query {
namespace {

// `ends` descend.
std::vector<std::uint32_t> rows_between_ends(const std::vector<std::int64_t>& ends,
                                             const event::EventBatch& batch) {
  const event::ColumnPtr* const times = batch.find(event::kTime);
  std::vector<std::uint32_t> kept;
  auto below = ends.begin();  // The first end that is not after the time.
  for (std::uint32_t row = 0; times != nullptr && row < batch.rows(); ++row) {
    const event::ValueView time = (*times)->view(row);
    if (time.type() != event::Type::kTimestamp) continue;
    const std::int64_t ns = time.as_int();
    if ((below != ends.end() && *below > ns) || (below != ends.begin() && below[-1] <= ns))
      below = std::ranges::lower_bound(ends, ns, std::greater<>());
    if (below != ends.end() && (*below == ns || (below - ends.begin()) % 2 == 1))
      kept.push_back(row);
  }
  return kept;
}

class LogqlTimesCommand final : public LogqlCommand {
 public:
  LogqlTimesCommand(LogqlArguments given, std::vector<std::int64_t> ends)
      : LogqlCommand(std::move(given)),
        filter_(logql_row_filter(std::bind_front(rows_between_ends, std::move(ends)))) {}

  static Result<LogqlCommandPtr> make(LogqlArguments given) {
    std::vector<std::int64_t> ends;
    std::int64_t end_ns = INT64_MAX;
    const std::string& text = given.texts.front();
    const char* const stop = text.data() + text.size();
    for (const char* at = text.data(); at != stop;) {
      std::uint64_t distance = 0;
      const auto [next, error] = std::from_chars(at, stop, distance, 16);
      if (error != std::errc() || __builtin_sub_overflow(end_ns, distance, &end_ns))
        return Error{ErrorCode::kInvalidArgument,
                     "logql_times needs a list of hexadecimal distances"};
      ends.push_back(end_ns);
      at = next == stop ? stop : next + 1;
    }
    return LogqlCommandPtr(std::make_shared<LogqlTimesCommand>(std::move(given), std::move(ends)));
  }

  spl2::Traits traits() const override { return spl2::UsualTraits::kFilter; }
  spl2::FieldUse fields() const override {
    const std::vector<std::string> reads{std::string(event::kTime)};
    return {reads, reads, spl2::FieldUse::Output::kAdds};
  }
  bool is_repeatable(bool /*has_stored_time*/) const override { return true; }
  Result<TransformPtr> build_transform(const CompileContext& /*context*/) const override {
    return filter_;
  }

 private:
  const TransformPtr filter_;
};

bool parse_logql_times(spl2::Context& context, std::string_view word,
                       std::vector<spl2::Command>& commands) {
  return parse_logql_command(context, word, 1, {}, LogqlTimesCommand::make, commands);
}

}  // namespace

std::string logql_times_text(std::span<const IntRange> ranges) {
  std::string text;
  std::uint64_t previous = INT64_MAX;
  for (const IntRange& range : ranges) {
    const auto high = static_cast<std::uint64_t>(range.high);
    const auto low = static_cast<std::uint64_t>(range.low);
    fmt::format_to(std::back_inserter(text), "{:x} {:x} ", previous - high, high - low);
    previous = low;
  }
  return LogqlArguments{"logql_times", {std::move(text)}}.text();
}

extern constexpr CommandWords kLogqlTimesWords = {
    {"logql_times", parse_logql_times, false, "RANGES", R"("0 7fffffffffffffff")",
     "keeps the events in a list of time ranges"},
};

}  // namespace lynxdb::query
