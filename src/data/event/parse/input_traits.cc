#include "data/event/parse/input_traits.h"

#include <cstdlib>
#include <set>
#include <string>

#include "data/event/parse/event_parser.h"
#include "data/event/time/clock_lines.h"
#include "data/event/time/date_order.h"
#include "data/event/time/repeated_hour.h"
#include "platform/base/text.h"

namespace lynxdb::event {
namespace {

ParserOptions only_times(ParserOptions options) {
  options.projection = {.all = false, .fields = {std::string(kTime)}};
  options.raw_contains.clear();
  options.attached = AttachedColumn::kNone;
  options.is_for_storage = false;
  options.cells_max = 0;
  options.keeps_long_lines = true;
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
    const std::string_view line = base::take_until(sample, '\n');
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

// The parser needs padding after the lines.
ParsedChunk parse_copy(EventParser& parser, std::string_view lines, const ChunkPlace& place) {
  const auto text = std::make_shared<std::string>(lines);
  text->append(EventParser::kPaddingBytes, '\0');
  return parser.parse(std::string_view(*text).substr(0, lines.size()), text, place);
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
  const InputTraits alone{.written_ns = traits.written_ns,
                          .date_order = traits.date_order,
                          .commas_end_times = traits.commas_end_times};
  return parse_copy(*parser_, line, {.is_rest = true, .traits = &alone}).last_time_ns;
}

InputTraits TimeProbe::traits_of(std::string_view sample, std::optional<std::int64_t> written_ns,
                                 std::string_view name) {
  const std::string_view lines = sample;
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
    const std::string_view line = base::take_until(sample, '\n');
    if (!traits.starts.joins() || traits.starts.begins(line))
      traits.first_time_ns = time_of(line, traits);
  }
  if (zone_.is_fixed() || traits.has_clocks || !traits.first_time_ns) return traits;
  traits.is_newest_first = is_newest_first(lines, traits);
  if (const auto first = RepeatedTime::at(*traits.first_time_ns, zone_);
      first && traits.is_newest_first)
    traits.first_time_ns = first->second_ns;
  return traits;
}

std::vector<std::int64_t> TimeProbe::times_of(std::string_view lines, const InputTraits& traits,
                                              std::optional<std::int64_t> before_ns) {
  const ParsedChunk chunk = parse_copy(
      *parser_, lines, {.is_rest = true, .traits = &traits, .time_before_ns = before_ns});
  std::vector<std::int64_t> times(chunk.batch.rows());
  const ColumnPtr* const column = chunk.batch.find(kTime);
  for (std::size_t row = 0; row < times.size(); ++row) times[row] = (*column)->view(row).as_int();
  return times;
}

// By the steps between lines, because one of them may be a change of the clock.
bool TimeProbe::is_newest_first(std::string_view lines, const InputTraits& traits) {
  const std::int64_t first_ns = *traits.first_time_ns;
  const std::int64_t last_ns = last_time(lines, traits).value_or(first_ns);
  if (last_ns >= first_ns && !RepeatedTime::at(first_ns, zone_)) return false;
  const auto local = [this](std::int64_t ns) { return ns + zone_.offset_at(ns) * kNsPerSecond; };
  const std::vector<std::int64_t> times = times_of(lines, traits);
  std::ptrdiff_t steps_back = 0;
  for (std::size_t i = 1; i < times.size(); ++i)
    if (local(times[i]) != local(times[i - 1]))
      steps_back += local(times[i]) < local(times[i - 1]) ? 1 : -1;
  return steps_back > 1;
}

void TimeProbe::set_clock_jump(InputTraits& traits, std::int64_t local_ns) const {
  if (!traits.first_time_ns || traits.has_clocks) return;
  const auto first = RepeatedTime::at(*traits.first_time_ns, zone_);
  const auto jump =
      RepeatedTime::at(zone_.utc_of_local(local_ns / kNsPerSecond) * kNsPerSecond, zone_);
  if (first && jump && std::abs(first->first_ns - jump->first_ns) < kNsPerDay)
    traits.first_time_ns = traits.is_newest_first ? first->first_ns : first->second_ns;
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
  const std::optional<std::int64_t> time = time_of(lines.substr(0, lines.find('\n')), traits);
  return time && !RepeatedTime::at(*time, zone_);
}

std::optional<std::int64_t> TimeProbe::last_time(std::string_view lines, const InputTraits& traits,
                                                 std::optional<std::int64_t> before_ns) {
  if (traits.has_clocks) {
    const auto clocks = clocks_from(lines, before_ns.value_or(*traits.first_time_ns));
    return clocks ? clocks->last_ns : before_ns;
  }
  const std::string_view all = lines;
  while (!lines.empty()) {
    const std::size_t at =
        lines.size() < 2 ? std::string_view::npos : lines.rfind('\n', lines.size() - 2);
    const std::size_t begin = at == std::string_view::npos ? 0 : at + 1;
    const std::string_view line = lines.substr(begin);
    lines.remove_suffix(line.size());
    if (traits.starts.joins() && !traits.starts.begins(line.substr(0, line.find('\n')))) continue;
    const std::optional<std::int64_t> time = time_of(line, traits);
    if (!time) continue;
    if (!RepeatedTime::at(*time, zone_)) return time;
    const std::vector<std::int64_t> times = times_of(all, traits, before_ns);
    return times.empty() ? *time : times.back();
  }
  return std::nullopt;
}

}  // namespace lynxdb::event
