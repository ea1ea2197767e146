// bin. Without a span, the values decide on one, which takes a pass over all rows.
#include <fmt/format.h>

#include <cmath>

#include "data/event/event_batch.h"
#include "data/event/time/civil.h"
#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/expansion/generated.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/duration.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

// March 1973. A field with smaller numbers holds measurements, not epoch seconds.
constexpr std::int64_t kEarliestEpoch = 100'000'000;
constexpr std::uint64_t kDefaultBins = 100;

class BinParser {
 public:
  BinParser(Context& context, std::vector<Command>& commands)
      : context_(context), commands_(commands), start_(context.token_span()) {}

  bool parse() {
    while (!context_.at_command_end())
      if (!read_part()) return false;
    if (command_.field.empty()) return context_.fail_here("bin needs a field", "bin _time span=5m");
    if (command_.output.empty()) command_.output = command_.field;
    const bool is_time = command_.field == event::kTime && !context_.options.is_from_node;
    if (is_time && command_.number_span && !context_.made_fields.contains(command_.field))
      take_span_as_seconds();
    if (alignment_ && !is_aligned_already())
      return context_.fail(alignment_->span,
                           "aligntime supports only @d and @h, with a span that divides that unit",
                           kAlignTimeAlternative);
    if (!command_.number_span) complete_zone(context_, command_.zone);
    const bool has_span = command_.time_span || command_.number_span;
    const bool fits_time = bins_ || span_min_ || context_.splunk();
    if (!has_span && !context_.options.is_from_node && (!is_time || fits_time))
      return add_fitted(is_time, fits_time);
    Rewriter out(context_, commands_);
    out.add("bin", command_);
    if (!command_.number_span || !context_.splunk() || is_time) return true;
    const Literal span = command_.number_span_is_int
                             ? Literal(static_cast<std::int64_t>(*command_.number_span))
                             : Literal(*command_.number_span);
    const std::string low = expression_name(command_.output);
    return add_generated(
        context_, start_,
        fmt::format("eval {} = {}", list_name(command_.output), label(low, literal_text(span))),
        commands_);
  }

 private:
  bool read_part() {
    if (at_option(context_)) return read_option() && (context_.cursor.accept(','), true);
    if (command_.field.empty())
      return read_field(context_, command_.field) && (context_.cursor.accept(','), true);
    if (command_.output.empty() && context_.cursor.next_is("as"))
      return parse_alias(context_, command_.output);
    return context_.fail_here("unexpected text in bin", "bin field span=5m AS name");
  }

  bool read_option() {
    const auto name = read_option_name(
        context_, "bin", {"span", "tz", "bins", "minspan", "start", "end", "aligntime"});
    if (!name) return false;
    if (*name == "tz") return read_text(context_, command_.zone);
    if (*name == "span") return read_bin_span(context_, command_);
    if (*name == "aligntime") return (alignment_ = read_value(context_)).has_value();
    if (*name == "bins") return (bins_ = read_count(context_, 1, "bins")).has_value();
    if (*name == "minspan") {
      BinCommand smallest;
      if (!read_bin_span(context_, smallest)) return false;
      span_min_ = smallest.time_span ? seconds_of(*smallest.time_span) : smallest.number_span;
      return true;
    }
    const std::optional<OptionValue> value = read_value(context_);
    if (!value) return false;
    const std::optional<Literal> number = parse_number(value->text);
    if (!number) return context_.fail(value->span, fmt::format("{}= expects a number", *name));
    (*name == "start" ? low_ : high_) += ", " + literal_text(*number);
    return true;
  }

  static double seconds_of(const TimeSpan& span) {
    constexpr double kMonthSeconds = 30 * 86'400;
    return (span.months * kMonthSeconds) + (static_cast<double>(span.ns) / event::kNsPerSecond);
  }

  // Splunk ignores aligntime for numbers, and for spans of days or more.
  bool is_aligned_already() const {
    constexpr std::int64_t kHourNs = 3600 * event::kNsPerSecond;
    constexpr std::int64_t kDayNs = 24 * kHourNs;
    if (command_.number_span) return true;
    // All the spans that bin chooses itself divide a day.
    if (!command_.time_span) return alignment_->text == "@d";
    const std::int64_t ns = command_.time_span->ns;
    if (ns == 0) return true;
    return (alignment_->text == "@d" && (kDayNs % ns == 0 || ns % kDayNs == 0)) ||
           (alignment_->text == "@h" && kHourNs % ns == 0);
  }

  void take_span_as_seconds() {
    command_.time_span = parse_time_span(fmt::format("{:.0f}ms", *command_.number_span * 1000));
    if (command_.time_span) command_.number_span.reset();
  }

  // Splunk names a numeric bin by its range.
  std::string label(const std::string& low, const std::string& span) const {
    if (!context_.splunk()) return low;
    return fmt::format("{0} . \"-\" . round({0} + {1}, 10)", low, span);
  }

  // The smallest usual span that covers the times in few enough bins.
  std::string fitted_time(const std::string& field, std::uint64_t bins) const {
    const std::string zone = command_.zone.empty() ? "" : ", " + in_quotes(command_.zone);
    std::string text = "case(";
    for (const char* span : {"1s", "5s", "10s", "30s", "1m", "5m", "10m", "30m", "1h", "1d"})
      if (const double seconds = seconds_of(parse_time_span(span).value_or(TimeSpan()));
          seconds >= span_min_.value_or(0))
        text += fmt::format("_bin_high - _bin_low < {}, time_bucket({}, \"{}\"{}), ",
                            seconds * static_cast<double>(bins), field, span, zone);
    return fmt::format("{}true, time_bucket({}, \"1mon\"{}))", text, field, zone);
  }

  // Numbers get a power of ten as their span.
  bool add_fitted(bool is_time, bool fits_time) {
    const std::string field = expression_name(command_.field);
    const std::uint64_t bins = bins_.value_or(kDefaultBins);
    std::string text = fmt::format(
        "eventstats min(tonumber({0})) AS _bin_low, max(tonumber({0})) AS _bin_high", field);
    if (!low_.empty()) text += fmt::format(" | eval _bin_low = min(_bin_low{})", low_);
    if (!high_.empty()) text += fmt::format(" | eval _bin_high = max(_bin_high{})", high_);
    text += fmt::format(" | bin {} span=1h{} AS _bin_time", list_name(command_.field),
                        command_.zone.empty() ? "" : " tz=" + in_quotes(command_.zone));
    if (fits_time)
      text += fmt::format(" | eval _bin_time = if(isnull(_bin_low), _bin_time, {})",
                          fitted_time(field, bins));
    std::string value = "_bin_time";
    if (!is_time) {
      text += fmt::format(
          " | eval _bin_span = pow(10, ceil(log(max(if(_bin_high > _bin_low, (_bin_high - _bin_low)"
          " / {}, 1), {})) - 1e-9)), _bin = round(floor(tonumber({}) / _bin_span + 1e-9) * "
          "_bin_span, 10)",
          bins, span_min_.value_or(bins_ ? 1e-9 : 1), field);
      value = fmt::format("if(_bin_low < {}, {}, _bin_time)", kEarliestEpoch,
                          label("_bin", "_bin_span"));
    }
    return add_generated(
        context_, start_,
        fmt::format("{} | eval {} = {} | fields - _bin_low, _bin_high, _bin_time, _bin_span, _bin",
                    text, list_name(command_.output), value),
        commands_);
  }

  Context& context_;
  std::vector<Command>& commands_;
  Span start_;
  BinCommand command_;
  std::optional<std::uint64_t> bins_;
  std::optional<double> span_min_;
  std::optional<OptionValue> alignment_;
  std::string low_;  // ", START" and ", END", which widen the range.
  std::string high_;
};

}  // namespace

bool parse_bin_command(Context& context, std::string_view, std::vector<Command>& commands) {
  return BinParser(context, commands).parse();
}

}  // namespace lynxdb::spl2
