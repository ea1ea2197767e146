#include "data/event/parse/input_traits.h"

#include <algorithm>
#include <set>
#include <string>

#include "data/event/parse/event_parser.h"
#include "data/event/time/clock_lines.h"
#include "data/event/time/date_order.h"

namespace lynxdb::event {
namespace {

ParserOptions only_times(ParserOptions options) {
  options.projection = {.all = false, .fields = {std::string(kTime)}};
  options.raw_contains.clear();
  options.attached = AttachedColumn::kNone;
  options.is_for_storage = false;
  options.cells_max = 0;
  options.cut_long_lines = true;
  return options;
}

bool may_be_text(const ParserOptions& options) {
  return options.format == Format::kAuto || options.format == Format::kRaw;
}

// `10:00:00,404,`: 404 is a cell, and no milliseconds, where lines have other numbers of digits
// there, the same numbers again and again, or only ones that are a status of HTTP.
bool has_cells_behind_times(std::string_view sample) {
  constexpr std::size_t kLinesMax = 50;
  const TimestampDefaults defaults{.receipt_ns = 1'700'000'000'000'000'000};
  std::set<std::string_view> values;
  std::size_t lines = 0;
  bool are_statuses = true;
  for (; !sample.empty() && lines < kLinesMax; ++lines) {
    const std::string_view line = sample.substr(0, sample.find('\n'));
    sample.remove_prefix(std::min(line.size() + 1, sample.size()));
    const std::optional<FoundTimestamp> found = find_timestamp(line, defaults);
    const std::size_t comma = found ? comma_of_fraction(line, *found) : 0;
    if (comma == 0) return false;
    const std::string_view value = line.substr(comma + 1, found->end - comma - 1);
    if (value.size() != 3 && value.size() != 6) return true;
    are_statuses = are_statuses && value.size() == 3 && value >= "100" && value <= "599";
    values.insert(value);
  }
  return lines > 0 && (are_statuses || 2 * values.size() <= lines);
}

}  // namespace

TimeProbe::TimeProbe(const ParserOptions& options)
    : now_ns_(options.receipt_ns),
      zone_(options.zone),
      is_text_(may_be_text(options)),
      joins_lines_(options.joins_lines && is_text_),
      parser_(std::make_unique<EventParser>(only_times(options))) {}
TimeProbe::~TimeProbe() = default;

std::optional<std::int64_t> TimeProbe::time_of(std::string_view line, const InputTraits& traits) {
  const auto text = std::make_shared<std::string>(line);
  text->append(EventParser::kPaddingBytes, '\0');
  const InputTraits alone{.written_ns = traits.written_ns,
                          .date_order = traits.date_order,
                          .commas_end_times = traits.commas_end_times};
  return parser_
      ->parse(std::string_view(*text).substr(0, line.size()), text,
              {.is_rest = true, .traits = &alone})
      .last_time_ns;
}

InputTraits TimeProbe::traits_of(std::string_view sample, std::optional<std::int64_t> written_ns,
                                 std::string_view name) {
  InputTraits traits{.written_ns = written_ns};
  traits.date_order = date_order_of(sample, written_ns.value_or(now_ns_));
  traits.has_clocks = is_text_ && has_clocks_alone(sample);
  traits.commas_end_times = is_text_ && has_cells_behind_times(sample);
  if (joins_lines_) traits.starts = EventStarts::learn(sample, traits.has_clocks);
  if (const auto clocks =
          traits.has_clocks ? clocks_from(sample, written_ns.value_or(now_ns_)) : std::nullopt) {
    traits.first_time_ns = clocks->first_ns;
    traits.said_day =
        day_in_head(sample, {.receipt_ns = written_ns.value_or(now_ns_),
                             .zone = zone_,
                             .date_order = traits.date_order.value_or(DateOrder::kUnknown)});
    if (!traits.said_day) traits.said_day = day_in_name(name);
    set_last_clock(traits, clocks->last_ns);
  }
  while (!traits.first_time_ns && !sample.empty()) {
    const std::string_view line = sample.substr(0, sample.find('\n'));
    if (!traits.starts.joins() || traits.starts.begins(line))
      traits.first_time_ns = time_of(line, traits);
    sample.remove_prefix(std::min(line.size() + 1, sample.size()));
  }
  return traits;
}

std::optional<ClockSpan> TimeProbe::clocks_from(std::string_view lines,
                                                std::int64_t before_ns) const {
  return clocks_of(lines, {.receipt_ns = before_ns, .zone = zone_, .clock_before_ns = before_ns});
}

void TimeProbe::set_last_clock(InputTraits& traits, std::int64_t last_ns) const {
  traits.first_time_ns = dated_start({.first_ns = *traits.first_time_ns, .last_ns = last_ns},
                                     traits.written_ns.value_or(now_ns_), zone_, traits.said_day);
}

bool TimeProbe::begins_with_time(std::string_view lines, const InputTraits& traits) {
  if (traits.has_clocks) return clocks_from(lines.substr(0, lines.find('\n')), now_ns_).has_value();
  return time_of(lines.substr(0, lines.find('\n')), traits).has_value();
}

std::optional<std::int64_t> TimeProbe::last_time(std::string_view lines, const InputTraits& traits,
                                                 std::optional<std::int64_t> before_ns) {
  if (traits.has_clocks) {
    const auto clocks = clocks_from(lines, before_ns.value_or(*traits.first_time_ns));
    return clocks ? clocks->last_ns : before_ns;
  }
  while (!lines.empty()) {
    const std::size_t at =
        lines.size() < 2 ? std::string_view::npos : lines.rfind('\n', lines.size() - 2);
    const std::size_t begin = at == std::string_view::npos ? 0 : at + 1;
    const std::string_view line = lines.substr(begin);
    lines.remove_suffix(line.size());
    if (traits.starts.joins() && !traits.starts.begins(line.substr(0, line.find('\n')))) continue;
    if (const std::optional<std::int64_t> time = time_of(line, traits)) return time;
  }
  return std::nullopt;
}

}  // namespace lynxdb::event
