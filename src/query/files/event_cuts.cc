#include "query/files/event_cuts.h"

#include <algorithm>
#include <span>
#include <utility>

#include "data/event/time/date_order.h"
#include "platform/base/utf8.h"
#include "query/files/clock_dates.h"

namespace lynxdb::query {
namespace {

constexpr std::size_t kStepBytes = std::size_t{4} << 10U;

}  // namespace

EventCuts::EventCuts(const event::ParserOptions& parser)
    : options_(parser), wants_time_(parser.projection.wants(event::kTime)), probe_(parser) {}

void EventCuts::begin(std::string_view sample, std::optional<std::int64_t> written_ns,
                      std::string_view name) {
  time_before_.reset();
  passed_ = {};
  if (sample.starts_with(base::kByteOrderMark)) sample.remove_prefix(base::kByteOrderMark.size());
  traits_ = std::make_shared<event::InputTraits>(probe_.traits_of(sample, written_ns, name));
  time_before_ = traits_->first_time_ns;
}

void EventCuts::begin_whole(std::string_view lines, std::optional<std::int64_t> written_ns,
                            std::string_view name) {
  // The dates in lines of JSON matter only for `_time`, and finding them costs more than parsing.
  if (wants_time_ || !lines.starts_with("{\"") || event::EventStarts::learn(lines).joins())
    return begin(lines, written_ns, name);
  time_before_.reset();
  traits_ = std::make_shared<event::InputTraits>(event::InputTraits{.written_ns = written_ns});
}

Result<> EventCuts::begin(const std::shared_ptr<InputFile>& input,
                          const Cancellation& cancellation) {
  const InputFile& file = *input;
  std::string_view sample = TRY(text_at(file, 0, kSampleBytes));
  const std::size_t end = sample.rfind('\n');
  if (sample.size() == kSampleBytes && end != std::string_view::npos)
    sample = sample.substr(0, end + 1);
  begin(sample, file.written_ns(), file.name());
  if (needs_dates() && file.size_bytes() > sample.size())
    return find_dates(*stored_bytes(input, cancellation));
  if (traits_->date_order != event::DateOrder::kUnknown || file.size_bytes() <= kSampleBytes)
    return {};
  // Its end may tell: days above 12 come late in some months.
  const std::string_view end_of_file =
      TRY(text_at(file, file.size_bytes() - kSampleBytes, kSampleBytes));
  event::InputTraits traits = *traits_;
  traits.date_order =
      event::date_order_of(end_of_file.substr(std::min(end_of_file.find('\n'), end_of_file.size())),
                           file.written_ns().value_or(options_.receipt_ns));
  traits_ = std::make_shared<event::InputTraits>(traits);
  return {};
}

Result<> EventCuts::find_dates(ByteStream& input) {
  event::InputTraits traits = *traits_;
  TRY(query::find_dates(input, probe_, traits));
  traits_ = std::make_shared<event::InputTraits>(traits);
  time_before_ = traits_->first_time_ns;
  return {};
}

void EventCuts::find_dates(std::string_view lines) {
  event::InputTraits traits = *traits_;
  probe_.set_last_clock(traits, *probe_.last_time(lines, traits, traits.first_time_ns));
  traits_ = std::make_shared<event::InputTraits>(traits);
  time_before_ = traits_->first_time_ns;
}

Result<std::string_view> EventCuts::text_at(const InputFile& file, std::uint64_t offset,
                                            std::size_t bytes) {
  text_.resize(bytes);
  text_.resize(TRY(file.read_at(offset, std::span(text_))));
  return std::string_view(text_);
}

// The lines of the file from the first that begins at `offset` or behind it, as many as it takes to
// find one that begins an event, within the limit of a line; empty when there is none.
Result<EventCuts::Lines> EventCuts::lines_from(const InputFile& file, std::uint64_t begin,
                                               std::uint64_t offset) {
  const event::EventStarts& starts = traits_->starts;
  const std::uint64_t from = offset - 1;  // A line may begin just behind it.
  for (std::size_t bytes = kStepBytes;; bytes *= 4) {
    const std::string_view text = TRY(text_at(file, from, bytes));
    const bool at_end = text.size() < bytes;
    const bool is_last_try = at_end || text.size() > options_.line_bytes_max;
    const std::size_t first = text.find('\n') + 1;
    std::size_t line = first;
    std::size_t end = first == 0 ? std::string_view::npos : text.find('\n', line);
    // Of the line before the first one only the end is there.
    bool is_known = !starts.has_pieces();
    std::string_view previous;
    while (starts.joins() && end != std::string_view::npos &&
           !(is_known && starts.begins_behind(previous, text.substr(line, end - line)))) {
      is_known = true;
      previous = text.substr(line, end - line);
      line = end + 1;
      end = text.find('\n', line);
    }
    if (end == std::string_view::npos && !is_last_try) continue;
    if (first == 0) return Lines{.at = at_end ? file.size_bytes() : offset};
    if (end != std::string_view::npos) return Lines{.at = from + line, .text = text.substr(line)};
    if (at_end && starts.joins()) return Lines{.at = file.size_bytes()};
    if (!starts.joins()) return Lines{.at = from + first, .text = text.substr(first)};
    return cut_event(file, begin, offset);
  }
}

// An event that is longer than a line may be: it ends where the parser ends it, which depends on
// where it begins, behind `begin`.
Result<EventCuts::Lines> EventCuts::cut_event(const InputFile& file, std::uint64_t begin,
                                              std::uint64_t wanted) {
  const std::size_t limit = options_.line_bytes_max;
  const std::string_view text = TRY(text_at(file, begin, wanted - begin + 2 * limit));
  std::string_view rest = text;
  while (!rest.empty() && static_cast<std::size_t>(rest.data() - text.data()) < wanted - begin)
    rest =
        rest.substr(static_cast<std::size_t>(traits_->starts.take(rest, limit).next - rest.data()));
  return Lines{.at = begin + static_cast<std::size_t>(rest.data() - text.data()), .text = rest};
}

Result<std::uint64_t> EventCuts::cut(const InputFile& file, std::uint64_t begin,
                                     std::uint64_t wanted) {
  if (wanted == file.size_bytes() || !(traits_->starts.joins() || shares_times())) return wanted;
  const Lines lines = TRY(lines_from(file, begin, wanted));
  if (lines.text.empty() || !shares_times()) return lines.at;
  if (!traits_->has_clocks && probe_.begins_with_time(lines.text, *traits_)) return lines.at;
  const std::string_view before = TRY(text_at(file, begin, lines.at - begin));
  if (const auto time = probe_.last_time(before, *traits_, time_before_)) time_before_ = time;
  return lines.at;
}

void EventCuts::pass(const TextChunk& lines) {
  if (!shares_times()) return;
  const TextChunk before = std::exchange(passed_, lines);
  if (before.lines.empty()) return;
  if (!traits_->has_clocks && probe_.begins_with_time(lines.lines, *traits_)) return;
  if (const auto time = probe_.last_time(before.lines, *traits_, time_before_)) time_before_ = time;
}

}  // namespace lynxdb::query
