#include "data/event/parse/event_parser.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

#include "data/event/attached_fields.h"
#include "data/event/label_fields.h"
#include "data/event/parse/array_lines.h"
#include "data/event/parse/container_lines.h"
#include "data/event/parse/copied_names.h"
#include "data/event/parse/layout_path.h"
#include "data/event/parse/line_parser.h"
#include "data/event/parse/raw_filter.h"
#include "data/event/time/clock_lines.h"
#include "platform/base/text_search.h"
#include "platform/base/utf8.h"

namespace lynxdb::event {

std::optional<Format> format_named(std::string_view name) {
  if (name == "auto") return Format::kAuto;
  if (name == "json") return Format::kJson;
  if (name == "syslog") return Format::kSyslog;
  if (name == "clf") return Format::kClf;
  if (name == "raw") return Format::kRaw;
  return std::nullopt;
}

bool Projection::wants(std::string_view name) const {
  return all || std::find(fields.begin(), fields.end(), name) != fields.end();
}

namespace {

// `line.NAME` is found only where NAME is read, and all of its other spellings.
ParserOptions with_contested_fields(ParserOptions options) {
  std::vector<std::string>& fields = options.projection.fields;
  for (std::size_t i = fields.size(); i-- > 0;) {
    if (!fields[i].starts_with(kLinePrefix)) continue;
    std::string name = fields[i].substr(kLinePrefix.size());
    if (!options.projection.wants(name)) fields.push_back(std::move(name));
  }
  const auto is_wanted = [&](std::string_view name) { return options.projection.wants(name); };
  for (const auto& spellings : kKubernetesSpellings)
    if (std::ranges::any_of(spellings, is_wanted))
      for (const std::string_view name : spellings)
        if (!is_wanted(name)) fields.emplace_back(name);
  if (is_wanted("level") && !is_wanted(kEntryType)) fields.emplace_back(kEntryType);
  return options;
}

// PowerShell's Get-EventLog writes its level as a number. It is named here and not when `_level` is
// computed, which would change what pending deletes and views select of stored events.
bool add_levels_of_entry_types(EventBatch& batch) {
  constexpr std::array<std::string_view, 5> kLevels = {"info", "error", "warn", "", "info"};
  const ColumnPtr* const types = batch.find(kEntryType);
  if (types == nullptr) return false;
  const ColumnPtr* const own = batch.find("level");
  ColumnBuilder levels;
  bool has_added = false;
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    const ValueView level = own == nullptr ? ValueView() : (*own)->view(row);
    const ValueView type = to_number((*types)->view(row));
    const auto number = type.type() == Type::kInt ? static_cast<std::size_t>(type.as_int()) : 3;
    const bool adds = level.is_null() && number < kLevels.size() && !kLevels[number].empty();
    levels.append(adds ? ValueView::string(kLevels[number]) : level);
    has_added = has_added || adds;
  }
  if (has_added) batch.set("level", levels.finish());
  return has_added;
}

bool may_have_exported_level(const EventBatch& batch) {
  const auto has = [&batch](std::string_view name) { return batch.find(name) != nullptr; };
  return has("level") && std::ranges::any_of(kOtherMessages, has);
}

// With the columns that only these rows have.
void remove_rows(EventBatch& batch, const std::vector<UnfitRow>& unfit) {
  std::vector<std::uint32_t> kept;
  auto next = unfit.begin();
  for (std::uint32_t row = 0; row < batch.rows(); ++row) {
    if (next != unfit.end() && next->row == row)
      ++next;
    else
      kept.push_back(row);
  }
  std::vector<Field> fields;
  for (const Field& field : batch.fields()) {
    const auto has_value = [&field](std::uint32_t row) { return !field.column->is_null(row); };
    if (std::ranges::any_of(kept, has_value))
      fields.push_back({.name = field.name, .column = take(field.column, kept)});
  }
  batch = EventBatch(kept.size());
  batch.replace_fields(std::move(fields));
}

// Takes the rows out of the chunk, and makes errors of those that have a reason.
void refuse_unfit_rows(std::vector<UnfitRow> unfit, ParsedChunk& chunk) {
  remove_rows(chunk.batch, unfit);
  if (chunk.before_edits) remove_rows(*chunk.before_edits, unfit);
  std::vector<std::uint32_t> with_host;
  for (const std::uint32_t row : chunk.exports.with_host) {
    const auto next = std::ranges::lower_bound(unfit, row, {}, &UnfitRow::row);
    if (next == unfit.end() || next->row != row)
      with_host.push_back(row - static_cast<std::uint32_t>(next - unfit.begin()));
  }
  chunk.exports.with_host = std::move(with_host);
  chunk.counts.events -= unfit.size();
  const std::size_t unparsed = chunk.errors.size();
  for (UnfitRow& one : unfit) {
    if (one.why.empty()) continue;
    // Lines that were errors already have no row.
    std::uint64_t line = one.row;
    for (std::size_t i = 0; i < unparsed && chunk.errors[i].line <= line; ++i) ++line;
    chunk.errors.push_back({line, "EVENT_TOO_LARGE", std::move(one.why)});
    chunk.unfit_rows.push_back(one.row);
    ++chunk.counts.errors;
  }
  std::ranges::sort(chunk.errors, {}, &LineError::line);
  chunk.errors.resize(std::min(chunk.errors.size(), ChunkReport::kErrorsMax));
}

}  // namespace

struct EventParser::Impl {
  explicit Impl(ParserOptions given)
      : wanted(given.projection),
        options(with_contested_fields(std::move(given))),
        line_filter(options.raw_contains),
        journal_filter(or_journal_bytes(options.raw_contains)),
        knows_layouts(options.format == Format::kAuto || options.format == Format::kJson),
        line_parser(options),
        layout_path(options, line_parser) {}

  ParsedChunk parse(std::string_view lines, const Column::Owner& owner, const ChunkPlace& place);
  void remove_unwanted(EventBatch& batch) const;
  bool may_only_count(std::string_view lines) const;
  std::size_t count_events(std::string_view lines) const;
  bool may_search_first(std::string_view lines) const;
  bool may_match(std::string_view text) const { return !filters || filter->may_match(text); }
  bool shares_times() const {
    return place.traits != nullptr && place.traits->first_time_ns.has_value();
  }
  bool joins() const { return place.traits != nullptr && place.traits->starts.joins(); }
  std::size_t expected_lines(std::string_view lines, bool may_end_early) const;
  void begin_chunk(std::size_t lines, bool may_end_early = true);
  void follow_clocks(const char* line);
  // These give what they left: it begins a batch of its own.
  std::string_view parse_text(std::string_view lines, ChunkReport& report);
  std::string_view parse_lines(std::string_view lines, bool may_end_early, ChunkReport& report);
  std::string_view parse_events(std::string_view lines, ChunkReport& report);
  std::string_view parse_events_found(std::string_view lines, ChunkReport& report);
  void parse_event(const EventStarts::Event& event, const char* end, std::uint64_t& number,
                   ChunkReport& report);
  std::string_view parse_candidates(std::string_view lines, ChunkReport& report);
  const char* parse_next(const char* p, const char* end, bool try_layouts, std::uint64_t& number,
                         ChunkReport& report);
  std::string_view lines_of_array(std::string_view text);
  std::string_view without_carriage_returns(const EventStarts::Event& event);
  bool parse_one(std::string_view line, std::uint64_t number, ChunkReport& report);
  void follow_time_of_refused(std::string_view line);
  void note_if_too_wide(std::string_view text, ChunkReport& report) {
    if (options.returns_oversized && line_parser.assembler().take_too_wide())
      report.oversized.emplace_back(text.substr(0, text.find_last_not_of("\r\n") + 1));
  }

  const Projection wanted;  // `options` may read more.
  ParserOptions options;
  const RawFilter line_filter;
  const RawFilter journal_filter;
  const RawFilter* filter = &line_filter;  // For the chunk being parsed.
  bool reports_times = options.projection.wants(kTime);
  const bool knows_layouts;
  LineParser line_parser;
  LayoutPath layout_path;
  std::optional<TimeProbe> probe;    // Made for the first line that is too long.
  Candidates candidates;             // Kept for its memory.
  ChunkPlace place;                  // Of the chunk being parsed.
  Column::Owner array_lines;         // Kept while ParsedChunk::rest lies in them.
  const char* last_event = nullptr;  // Where the one that was parsed last begins.
  bool filters = false;              // Lines that cannot match may be skipped.
  // Of times of day without a date: the last one before `clocks_end`.
  bool has_clocks = false;
  std::int64_t clock_ns = 0;
  const char* clocks_end = nullptr;
};

// NAME and `line.NAME` come together, although only one may be wanted.
void EventParser::Impl::remove_unwanted(EventBatch& batch) const {
  for (std::size_t i = batch.field_count(); i-- > 0;) {
    const std::string name = batch.fields()[i].name;
    if (name != kAttachedNames && !wanted.wants(name)) batch.remove(name);
  }
}

// Whether the number of lines that are not blank is all that `lines` can give: nobody reads a
// field, and no line can be an error (as an envelope for an index that cannot exist is).
bool EventParser::Impl::may_only_count(std::string_view lines) const {
  const Projection& projection = options.projection;
  if (projection.all || !projection.fields.empty() || !filter->is_empty()) return false;
  if (lines.size() > options.line_bytes_max) return false;
  if (options.format == Format::kRaw) return true;
  static const base::SubstringFinder index_name("\"index\"");
  static const base::SubstringFinder escaped_name("\\u");
  return options.format == Format::kAuto &&
         (options.index || !(index_name.contains(lines) || escaped_name.contains(lines)));
}

// Whether lines can be told to be of no use by searching the whole chunk.
bool EventParser::Impl::may_search_first(std::string_view lines) const {
  return filters && lines.size() <= options.line_bytes_max;
}

std::size_t EventParser::Impl::count_events(std::string_view lines) const {
  if (!joins()) return base::count_lines_not_blank(lines);
  std::size_t events = 0;
  while (!lines.empty()) {
    events += place.traits->starts.skip_plain(lines);
    const EventStarts::Event event = place.traits->starts.take(lines, options.line_bytes_max);
    if (event.lines > 0) ++events;
    lines.remove_prefix(static_cast<std::size_t>(event.next - lines.data()));
  }
  return events;
}

// How many lines to make room for. Exact where it decides how many names fit into memory.
std::size_t EventParser::Impl::expected_lines(std::string_view lines, bool may_end_early) const {
  constexpr std::size_t kSampleBytes = std::size_t{32} << 10U;
  if (!may_end_early || options.cells_max == 0 || lines.size() < 2 * kSampleBytes)
    return base::count_byte(lines, '\n') + 1;
  const std::size_t sampled = base::count_byte(lines.substr(0, kSampleBytes), '\n') + 1;
  return sampled * (lines.size() / kSampleBytes + 1);
}

void EventParser::Impl::begin_chunk(std::size_t lines, bool may_end_early) {
  const InputTraits* traits = place.traits;
  const std::int64_t written_ns =
      traits == nullptr ? options.receipt_ns : traits->written_ns.value_or(options.receipt_ns);
  const InputTraits unknown;
  line_parser.begin_chunk(written_ns, traits == nullptr ? unknown : *traits);
  line_parser.assembler().times().begin(
      {.otherwise_ns = written_ns,
       .from_neighbours = shares_times(),
       .helps_documents = traits == nullptr || !traits->is_request,
       .before_ns = place.time_before_ns.value_or(kNoTime),
       .oldest_ns = options.oldest_guess_ns,
       .receipt_ns = options.receipt_ns});
  line_parser.assembler().begin_chunk(lines, may_end_early);
  layout_path.begin_chunk();
  has_clocks = traits != nullptr && traits->has_clocks;
  if (!has_clocks) return;
  clock_ns = place.time_before_ns.value_or(*traits->first_time_ns);
  line_parser.follow_clock(clock_ns);
}

// Whether a line is wanted or not, the next one may be of another day.
void EventParser::Impl::follow_clocks(const char* line) {
  if (!has_clocks || !line_parser.assembler().wants_time()) return;
  const std::string_view passed(clocks_end, static_cast<std::size_t>(line - clocks_end));
  clocks_end = line;
  if (const auto clocks = clocks_of(passed, line_parser.time_defaults()))
    clock_ns = clocks->last_ns;
  line_parser.follow_clock(clock_ns);
  line_parser.assembler().times().follow(clock_ns);
}

ParsedChunk EventParser::Impl::parse(std::string_view lines, const Column::Owner& owner,
                                     const ChunkPlace& of_chunk) {
  place = of_chunk;
  filters = !filter->is_empty();
  filter = filters && has_journal_entries(lines) ? &journal_filter : &line_filter;
  if (!place.is_rest && lines.starts_with(base::kByteOrderMark))
    lines.remove_prefix(base::kByteOrderMark.size());
  ParsedChunk chunk;
  if (may_only_count(lines)) {
    chunk.counts.events = count_events(lines);
    chunk.batch = EventBatch(chunk.counts.events);
    return chunk;
  }
  ChunkReport report;
  if (!place.is_rest) array_lines = nullptr;
  if (!place.is_rest && options.format == Format::kJson && ArrayLines::may_begin_with(lines)) {
    lines = lines_of_array(lines);
    parse_lines(lines, false, report);
  } else {
    chunk.rest = parse_text(lines, report);
  }
  std::vector<UnfitRow> unfit = line_parser.assembler().take_unfit_rows();
  if (!unfit.empty() && unfit.back().why.empty())
    chunk.rest = lines.substr(static_cast<std::size_t>(last_event - lines.data()));
  if (!chunk.rest.empty()) follow_clocks(chunk.rest.data());
  const EventTimes& times = line_parser.assembler().times();
  chunk.last_time_ns = times.last_ns();
  report.counts.untimed = times.filled();
  chunk.batch = line_parser.assembler().finish(array_lines != nullptr ? array_lines : owner);
  if (chunk.rest.empty()) array_lines = nullptr;
  chunk.counts = report.counts;
  chunk.exports = line_parser.assembler().take_exports();
  if (options.is_for_storage && may_have_exported_level(chunk.batch)) chunk.exports.has_any = true;
  if (FieldEdits edits = line_parser.assembler().take_edits(); !edits.empty()) {
    if (options.is_for_storage) chunk.before_edits = chunk.batch;
    std::move(edits).apply(chunk.batch);
  }
  if (add_levels_of_entry_types(chunk.batch)) chunk.exports.has_any |= options.is_for_storage;
  if (!wanted.all) remove_unwanted(chunk.batch);
  chunk.counts.undecided_dates = line_parser.take_undecided_dates();
  chunk.counts.unknown_zones = line_parser.take_unknown_zones();
  chunk.counts.dateless_times = line_parser.take_dateless_times();
  chunk.errors = std::move(report.errors);
  chunk.oversized = std::move(report.oversized);
  if (!unfit.empty()) refuse_unfit_rows(std::move(unfit), chunk);
  return chunk;
}

std::string_view EventParser::Impl::parse_text(std::string_view lines, ChunkReport& report) {
  const auto parse = [&] {
    clocks_end = lines.data();
    if (may_search_first(lines))
      return joins() ? parse_events_found(lines, report) : parse_candidates(lines, report);
    return joins() ? parse_events(lines, report) : parse_lines(lines, true, report);
  };
  const std::string_view rest = parse();
  BatchAssembler& assembler = line_parser.assembler();
  const bool needs_neighbours =
      shares_times() && (assembler.times().filled() > 0 || line_parser.needed_order());
  if (!filters || !needs_neighbours) return rest;
  // An event without a time has that of one which was skipped, perhaps.
  filters = false;
  (void)assembler.finish(nullptr);
  report = {};
  return parse();
}

// Line ends of Windows within an event. Mostly there are none, and nothing is copied.
std::string_view EventParser::Impl::without_carriage_returns(const EventStarts::Event& event) {
  if (event.lines < 2 || event.text.find("\r\n") == std::string_view::npos) return event.text;
  std::string text;
  text.reserve(event.text.size());
  for (std::size_t i = 0; i < event.text.size(); ++i) {
    const bool is_line_end = event.text[i] == '\r' && event.text.substr(i + 1).starts_with('\n');
    if (!is_line_end) text.push_back(event.text[i]);
  }
  return line_parser.assembler().arena().copy(text);
}

void EventParser::Impl::parse_event(const EventStarts::Event& event, const char* end,
                                    std::uint64_t& number, ChunkReport& report) {
  if (event.lines == 0) return;
  last_event = event.text.data();
  follow_clocks(last_event);
  if (event.lines == 1 && event.text.front() == '{') {
    parse_next(event.text.data(), end, knows_layouts, number, report);
  } else {
    std::string_view text = without_carriage_returns(event);
    if (text.front() == '{') text = docker_lines_as_one(text, line_parser.assembler().arena());
    parse_one(text, number++, report);
  }
}

// Events of one line or several.
std::string_view EventParser::Impl::parse_events(std::string_view lines, ChunkReport& report) {
  begin_chunk(expected_lines(lines, true));
  const char* const end = lines.data() + lines.size();
  std::uint64_t number = 0;
  while (!lines.empty() && !line_parser.assembler().is_full()) {
    const EventStarts::Event event = place.traits->starts.take(lines, options.line_bytes_max);
    parse_event(event, end, number, report);
    lines = {event.next, end};
  }
  return lines;
}

// Searches all lines at once, then parses the events around those where something was found.
std::string_view EventParser::Impl::parse_events_found(std::string_view lines,
                                                       ChunkReport& report) {
  const EventStarts& starts = place.traits->starts;
  candidates = filter->find_candidates(lines, std::move(candidates));
  begin_chunk(candidates.lines.size());
  const char* const begin = lines.data();
  const char* const end = begin + lines.size();
  std::uint64_t number = 0;
  for (const Candidates::Line& line : candidates.lines) {
    const char* const found = begin + line.begin;
    while (lines.data() <= found) {
      std::string_view before(lines.data(), found);
      const std::size_t skipped = starts.skip_plain(before);
      const EventStarts::Event event = starts.take({before.data(), end}, options.line_bytes_max);
      const bool is_refused = event.next <= found && event.lines > 0;
      number += skipped + (is_refused ? 1 : 0);
      report.counts.events += skipped + (is_refused ? 1 : 0);
      if (!is_refused) parse_event(event, end, number, report);
      lines = {event.next, end};
    }
    if (line_parser.assembler().is_full()) return lines;
  }
  report.counts.events += count_events(lines);
  return {};
}

std::string_view EventParser::Impl::parse_lines(std::string_view lines, bool may_end_early,
                                                ChunkReport& report) {
  begin_chunk(expected_lines(lines, may_end_early), may_end_early);
  const char* p = lines.data();
  const char* const end = p + lines.size();
  // Layouts are matched before it is known where the line ends; there must be an end.
  const std::size_t last = lines.rfind('\n');
  const bool try_first = knows_layouts && !filters && !has_clocks && last != std::string_view::npos;
  const char* const layouts_end = try_first ? p + last : p;
  std::uint64_t number = 0;
  while (p != end && !line_parser.assembler().is_full()) {
    const char* next = p < layouts_end ? layout_path.append_line(p) : nullptr;
    if (next == nullptr) {
      p = parse_next(p, end, !try_first, number, report);
      continue;
    }
    note_if_too_wide({p, next}, report);
    last_event = std::exchange(p, next);
    ++number;
    ++report.counts.events;
  }
  return {p, static_cast<std::size_t>(end - p)};
}

// Searches all lines at once, then parses those where something was found.
std::string_view EventParser::Impl::parse_candidates(std::string_view lines, ChunkReport& report) {
  candidates = filter->find_candidates(lines, std::move(candidates));
  begin_chunk(candidates.lines.size());
  std::uint64_t number = 0;
  for (const Candidates::Line& line : candidates.lines) {
    number += line.refused_before;
    report.counts.events += line.refused_before;
    const char* next = parse_next(lines.data() + line.begin, lines.data() + lines.size(),
                                  knows_layouts, number, report);
    if (line_parser.assembler().is_full())
      return lines.substr(static_cast<std::size_t>(next - lines.data()));
  }
  report.counts.events += candidates.refused_behind;
  return {};
}

// Parses the line at `p`; the answer is the place behind it.
const char* EventParser::Impl::parse_next(const char* p, const char* end, bool try_layouts,
                                          std::uint64_t& number, ChunkReport& report) {
  const auto* line_end =
      static_cast<const char*>(std::memchr(p, '\n', static_cast<std::size_t>(end - p)));
  const char* next = line_end == nullptr ? end : line_end + 1;
  std::string_view line(p, static_cast<std::size_t>((line_end == nullptr ? end : line_end) - p));
  if (line.ends_with('\r')) line.remove_suffix(1);
  if (is_blank(line)) return next;
  last_event = p;
  follow_clocks(p);
  if (try_layouts && knows_layouts && line_end != nullptr && may_match(line) &&
      layout_path.append_line(p) != nullptr) {
    note_if_too_wide(line, report);
    ++number;
    ++report.counts.events;
    return next;
  }
  const bool was_document = parse_one(line, number++, report);
  if (knows_layouts && line_end != nullptr && was_document) {
    layout_path.learn({p, static_cast<std::size_t>(next - p)});
  }
  return next;
}

// The lines that continue a refused line take its time, although it has no row.
void EventParser::Impl::follow_time_of_refused(std::string_view line) {
  constexpr std::size_t kHeadBytes = 4096;
  if (!probe) probe.emplace(options);
  EventTimes& times = line_parser.assembler().times();
  if (const auto ns = probe->last_time(line.substr(0, kHeadBytes), *place.traits, times.last_ns()))
    times.follow(*ns);
}

// Whether the line was a JSON document.
bool EventParser::Impl::parse_one(std::string_view line, std::uint64_t number,
                                  ChunkReport& report) {
  if (const std::size_t bytes_max = options.longest_line_bytes(); line.size() > bytes_max) {
    report.add_error(number, "EVENT_TOO_LARGE",
                     "the event is longer than " + std::to_string(bytes_max) +
                         " bytes; raise ingest.max_line_bytes");
    if (options.returns_oversized) report.oversized.emplace_back(line);
    if (shares_times()) follow_time_of_refused(line);
    return false;
  }
  if (!may_match(line)) {
    ++report.counts.events;
    return false;
  }
  line_parser.parse_line(line, number, report);
  note_if_too_wide(line, report);
  return line_parser.was_document();
}

// Text that begins like an array, whose elements then count as lines. They end a batch early only
// if their names do not fit into memory.
std::string_view EventParser::Impl::lines_of_array(std::string_view text) {
  auto bytes = std::make_shared<std::string>();
  bytes->reserve(text.size() + EventParser::kPaddingBytes);
  ArrayLines array;
  array.take(text, *bytes);
  array.end(*bytes);
  const std::size_t size = bytes->size();
  bytes->append(EventParser::kPaddingBytes, '\0');
  array_lines = bytes;
  return std::string_view(*bytes).substr(0, size);
}

EventParser::EventParser(ParserOptions options)
    : impl_(std::make_unique<Impl>(std::move(options))) {}
EventParser::~EventParser() = default;
EventParser::EventParser(EventParser&&) noexcept = default;
EventParser& EventParser::operator=(EventParser&&) noexcept = default;

ParsedChunk EventParser::parse(std::string_view lines, const Column::Owner& owner,
                               const ChunkPlace& place) {
  ParsedChunk chunk = impl_->parse(lines, owner, place);
  const bool wants_values = impl_->options.attached == AttachedColumn::kValues;
  const bool wants_labels = std::ranges::count(impl_->options.projection.fields, kLabelNames) > 0;
  if (!wants_values && !wants_labels) return chunk;
  if (!impl_->options.projection.all && chunk.batch.find(kAttachedNames) != nullptr) {
    // No projection can name the attached fields in advance: from here on all fields are read.
    ParserOptions options = impl_->options;
    options.projection = {};
    if (wants_labels) options.projection.fields.emplace_back(kLabelNames);
    auto wider = std::make_unique<Impl>(std::move(options));
    wider->reports_times = impl_->reports_times;
    impl_ = std::move(wider);
    chunk = impl_->parse(lines, owner, place);
  }
  if (!impl_->reports_times) chunk.counts.untimed = 0;
  if (wants_labels) chunk.batch.remove(kLabelNames);
  if (const ColumnPtr* found = chunk.batch.find(kAttachedNames)) {
    const ColumnPtr names = *found;
    if (wants_values)
      chunk.batch.set(kAttachedValues, attached_values(AttachedFields(*names), chunk.batch));
    if (wants_labels) chunk.batch.set(kLabelNames, names);
    chunk.batch.remove(kAttachedNames);
  }
  return chunk;
}

}  // namespace lynxdb::event
