#include "ingest/follow/batch_reader.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "data/event/parse/container_lines.h"
#include "data/event/parse/event_starts.h"
#include "data/event/time/clock_lines.h"
#include "data/event/time/timestamp.h"
#include "data/input/container_pieces.h"
#include "data/input/encoding.h"
#include "data/input/flow_log.h"
#include "data/input/nul_runs.h"
#include "data/input/w3c_lines.h"
#include "platform/base/ascii.h"
#include "platform/base/check.h"
#include "platform/base/hash.h"
#include "platform/base/utf8.h"

namespace lynxdb::follow {
namespace {

using input::Encoding;
using input::Kind;
constexpr std::size_t kNowhere = std::string_view::npos;

// Just after the first line break at or after `from`.
std::size_t line_end(std::string_view bytes, std::size_t from, const Encoding& encoding) {
  const std::string_view newline = encoding.newline();
  std::size_t at = bytes.find(newline, from);
  while (at != kNowhere && at % newline.size() != 0) at = bytes.find(newline, at + 1);
  return at == kNowhere ? at : at + newline.size();
}

// Has as many line breaks as `bytes`, so that a cut in the text is one in the file.
std::string decoded(std::string_view bytes, const Encoding& encoding, bool* met_invalid = nullptr) {
  std::string text;
  if (encoding.is_utf8()) {
    text = bytes;
  } else {
    input::Decoder decoder(encoding);
    while (!bytes.empty()) {
      const std::size_t end = line_end(bytes, 0, encoding);
      const auto begin = static_cast<std::ptrdiff_t>(text.size());
      decoder.decode(bytes.substr(0, end == kNowhere ? end : end - encoding.newline().size()),
                     text);
      std::replace(text.begin() + begin, text.end(), '\n', ' ');  // UTF-7 can hide them.
      if (end != kNowhere) text += '\n';
      bytes.remove_prefix(std::min(end, bytes.size()));
    }
    if (met_invalid != nullptr) *met_invalid = decoder.met_invalid_bytes();
  }
  if (text.starts_with(base::kByteOrderMark)) text.erase(0, base::kByteOrderMark.size());
  return text;
}

bool has_header(Kind kind) {
  return kind == Kind::kTable || kind == Kind::kW3c || kind == Kind::kFlowLog;
}

bool can_rename_columns(Kind kind) { return kind == Kind::kW3c || kind == Kind::kFlowLog; }

std::size_t whole_lines_bytes(std::string_view bytes, const Encoding& encoding) {
  std::size_t size = 0;
  for (std::size_t end = 0; (end = line_end(bytes, end, encoding)) != kNowhere;) size = end;
  return size;
}

void take_rows(std::string_view text, input::TableLines& table, std::string& out) {
  const std::optional<std::string> repaired = input::repaired_lines(text);
  table.take(repaired ? *repaired : text, out);
}

// Updates `columns` from the whole lines in `bytes`.
void note_columns(std::string_view bytes, const input::Shape& shape, std::string& columns) {
  const std::string text =
      decoded(bytes.substr(0, whole_lines_bytes(bytes, shape.encoding)), shape.encoding);
  input::W3cLines w3c;
  std::string rows;
  if (shape.kind == Kind::kW3c) w3c.take(columns, rows);
  for (std::string_view rest = text; !rest.empty(); rows.clear()) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    const std::string_view with_end = rest.substr(0, line.size() + 1);
    rest.remove_prefix(with_end.size());
    if (shape.kind == Kind::kW3c) {
      if (line.starts_with('#') || w3c.counts_days()) w3c.take(with_end, rows);
    } else if (!line.empty() && base::is_alpha(line.front()) &&
               input::FlowLogLines::is_first_line(line)) {
      columns.assign(line) += '\n';
    }
  }
  if (shape.kind == Kind::kW3c) columns = w3c.directives();
}

std::int64_t first_container_time_ns(std::string_view text) {
  const auto line = event::read_container_line(text.substr(0, text.find_first_of("\r\n")));
  const auto time = line ? event::iso_timestamp_at(line->time, {}) : std::nullopt;
  return time ? time->ns : 0;
}

// Whether a table's line ends within a quoted cell. A quote in the middle of a cell opens nothing.
bool ends_in_quotes(std::string_view line, char delimiter, bool in_quotes) {
  bool may_open = !in_quotes;
  for (std::size_t at = 0; at < line.size(); ++at) {
    const char c = line[at];
    const std::string_view rest = line.substr(at + 1);
    if (in_quotes && line.substr(0, at).ends_with('\\') && !rest.starts_with(delimiter) &&
        !event::is_blank(rest.substr(0, 2)))
      continue;  // Escaped by the backslash.
    if (c == '"' && (in_quotes || may_open)) {
      may_open = in_quotes;  // For a doubled quote.
      in_quotes = !in_quotes;
    } else if (!in_quotes && (c != ' ' || c == delimiter)) {
      may_open = c == delimiter;
    }
  }
  return in_quotes;
}

// Tells, line by line, where events begin.
class EventBoundaries {
 public:
  EventBoundaries(std::string_view text, const input::Shape& shape, bool joins_lines)
      : is_table_(shape.kind == Kind::kTable),
        delimiter_(shape.table.delimiter),
        has_pieces_(shape.has_pieces),
        joins_(joins_lines && !has_header(shape.kind)) {
    const std::string_view sample = text.substr(0, input::kBeginningBytes);
    if (joins_) starts_ = event::EventStarts::learn(sample, event::has_clocks_alone(sample));
  }

  // `line` has its line break.
  bool begins(std::string_view line) {
    if (is_table_) return !std::exchange(in_quotes_, ends_in_quotes(line, delimiter_, in_quotes_));
    const bool is_start = !pieces_.is_holding() && begins_after_previous(line);
    if (!has_pieces_) {
      previous_ = line;
      return is_start;
    }
    // Stack traces are recognised after the pieces are joined.
    joined_.clear();
    pieces_.take(line, joined_);
    const std::string_view lines = joined_;
    previous_ = lines.substr(lines.substr(0, lines.size() - 1).rfind('\n') + 1);
    return is_start;
  }

  bool is_last_incomplete() const { return in_quotes_ || pieces_.is_holding(); }
  bool last_may_continue() const {
    return joins_ && (starts_.joins() || !previous_.starts_with('{'));
  }

 private:
  bool begins_after_previous(std::string_view line) const {
    if (!joins_) return true;
    line.remove_suffix(line.ends_with("\r\n") ? 2 : 1);
    return starts_.joins() ? starts_.begins_behind(previous_, line)
                           : !event::continues_message(line);
  }

  const bool is_table_;
  const char delimiter_;
  const bool has_pieces_;
  const bool joins_;
  event::EventStarts starts_;
  input::ContainerPieces pieces_;
  std::string joined_;
  std::string_view previous_;
  bool in_quotes_ = false;
};

// The lines of a text that precede its last event, or the first event that exceeds the limit.
struct WholeEvents {
  std::size_t lines = 0;  // Without those of the fragment.
  std::size_t text_bytes = 0;
  bool is_full = false;
};

WholeEvents find_whole_events(std::string_view text, std::size_t fragment_bytes,
                              std::size_t lines_max, EventBoundaries& boundaries) {
  WholeEvents whole;
  for (std::size_t line = 0, at = 0; at < text.size() && !whole.is_full;) {
    const std::size_t end = text.find('\n', at) + 1;
    if (boundaries.begins(text.substr(at, end - at)) && line > 0)
      whole = {.lines = line, .text_bytes = at, .is_full = line >= lines_max};
    if (at >= fragment_bytes) ++line;
    at = end;
  }
  return whole;
}

// The comments that begin a file may be the first part of a W3C header.
bool may_become_header(const Window& window, const Layout& layout) {
  const std::string_view bytes = window.bytes;
  if (!window.is_start || layout.is_final || layout.shape.kind != Kind::kLines) return false;
  for (std::size_t at = 0; at < bytes.size();) {
    if (bytes[at] != '#') return false;
    at = std::min(bytes.find('\n', at), bytes.size()) + 1;
  }
  return true;
}

// What the server cannot do with a part of a file: name columns and join container log pieces.
std::string as_events(std::string text, const Layout& layout, bool is_start) {
  input::Shape shape = layout.shape;
  if (!has_header(shape.kind) && !shape.has_pieces) return text;
  shape.encoding = {};
  const std::unique_ptr<input::Converter> converter = input::make_converter(shape);
  std::string lines;
  if (!is_start) converter->take(layout.columns ? *layout.columns : layout.header, lines);
  lines.clear();
  converter->take(text, lines);
  converter->end(lines);
  return lines;
}

// The events of `text`, whole lines that were `bytes` in the file. With `may_hold`, Cut::table
// keeps a last line that only the next row can tell from a header.
Cut convert(std::string text, std::size_t bytes, const Window& window, const Layout& layout,
            bool may_hold = false) {
  if (layout.shape.kind != Kind::kTable)
    return {.bytes = bytes, .text = as_events(std::move(text), layout, window.is_start)};
  Cut cut{.bytes = bytes};
  input::TableLines& table =
      cut.table.emplace(layout.table.value_or(input::TableLines(layout.shape.table)));
  take_rows(text, table, cut.text);
  if (!may_hold) table.end(cut.text);
  return cut;
}

// The lines of a window, as text and as their ends in its bytes.
struct WindowLines {
  std::string_view text;
  const std::vector<std::size_t>& ends;
};

// The first `count` lines of a table, but not a possible header at their end: the position must not
// pass a line before it is known whether that is an event.
Cut cut_table(const WindowLines& lines, std::size_t count, const Window& window,
              const Layout& layout, bool is_final) {
  const auto first = [&](std::size_t taken, bool may_hold) {
    std::size_t end = 0;
    for (std::size_t line = 0; line < taken; ++line) end = lines.text.find('\n', end) + 1;
    return convert(std::string(lines.text.substr(0, end)), lines.ends[taken - 1], window, layout,
                   may_hold);
  };
  Cut cut = first(count, true);
  const auto held = static_cast<std::size_t>(std::ranges::count(cut.table->held(), '\n'));
  if (held == 0) return cut;
  if (held < count) return first(count - held, false);
  if (count < lines.ends.size())
    return cut_table(lines, lines.ends.size(), window, layout, is_final);
  return is_final ? first(count, false) : Cut{};
}

Cut cut_without_line_end(const Window& window, const Layout& layout, Flush flush) {
  const bool is_last = window.is_end && flush == Flush::kEverything;
  if (!is_last && !window.is_largest) return {};
  if (!is_last)
    return {.bytes = window.bytes.size(),
            .in_long_line = true,
            .fragment = std::string(window.unfinished.fragment)};
  std::string text(window.unfinished.fragment);
  text += decoded(window.bytes, layout.shape.encoding) + '\n';
  return convert(std::move(text), window.bytes.size(), window, layout);
}

// Calls `take` with the whole lines before `position`, a block at a time.
template <typename Take>
Result<> read_before(LogFile& file, const Position& position, const Encoding& encoding,
                     const Take& take) {
  constexpr std::size_t kBlockBytes = std::size_t{1} << 20U;
  for (std::uint64_t at = 0; at < position.offset;) {
    const std::string bytes =
        TRY(file.read(at, std::min<std::uint64_t>(kBlockBytes, position.offset - at)));
    if (bytes.empty()) return Error{ErrorCode::kNotFound, "the file was truncated"};
    const std::size_t size = whole_lines_bytes(bytes, encoding);
    take(std::string_view(bytes).substr(0, size));
    at += size > 0 ? size : bytes.size();
  }
  return {};
}

}  // namespace

Layout layout_of(std::string_view start, std::string_view path, const ReadOptions& options) {
  const input::Kinds kinds = options.kinds;
  Layout layout{.sample_bytes = start.size(), .is_final = start.size() >= input::kBeginningBytes};
  if (!options.encoding.is_utf8())
    layout.shape.encoding = input::guess_encoding(start, options.encoding);
  // A writer without O_APPEND leaves a hole when its file is truncated.
  if (options.encoding.newline().size() < 4 && start.starts_with(std::string_view("\0\0", 2)))
    return layout;
  // A first line that fills the sample is a long line, not the start of a document of several.
  Result<input::Shape> shape = input::look_at({.text = start,
                                               .is_all = !layout.is_final || !start.contains('\n'),
                                               .is_named_table = input::names_table(path),
                                               .kinds = kinds,
                                               .encoding = options.encoding});
  if (!shape.has_value()) return layout;
  // A new table may have only its header so far.
  if (shape->kind == Kind::kLines && kinds == input::Kinds::kAll && input::names_table(path) &&
      !start.starts_with('{'))
    shape = input::table_shape(start, std::nullopt, options.encoding);
  layout.shape = *shape;
  layout.shape.has_cr_lines = false;
  if (shape->has_pieces) layout.first_time_ns = first_container_time_ns(start);
  if (!can_rename_columns(shape->kind)) return layout;
  const std::string text = decoded(start, shape->encoding);
  std::size_t end = 0;
  for (std::size_t line = 0; end < text.size(); ++line) {
    if (shape->kind == Kind::kW3c ? text[end] != '#' : line == 1) break;
    end = std::min(text.find('\n', end), text.size() - 1) + 1;
  }
  layout.header = text.substr(0, end);
  return layout;
}

Cut cut_events(const Window& window, const Layout& layout, Flush flush,
               const ReadOptions& options) {
  const std::string_view bytes = window.bytes;
  const Encoding& encoding = layout.shape.encoding;
  const Unfinished& unfinished = window.unfinished;
  if (bytes.empty()) return {.in_long_line = window.in_long_line};
  if (flush == Flush::kNothing && may_become_header(window, layout)) return {};
  if (encoding.newline().size() == 1 && bytes.front() == '\0')
    return {.bytes = std::min(bytes.find_first_not_of('\0'), bytes.size()),
            .fragment = std::string(unfinished.fragment)};
  std::vector<std::size_t> ends;
  for (std::size_t end = 0; (end = line_end(bytes, end, encoding)) != kNowhere;)
    ends.push_back(end);
  if (window.in_long_line) {
    if (!ends.empty()) return {.bytes = ends.front()};
    return {.bytes = bytes.size() - bytes.size() % encoding.newline().size(), .in_long_line = true};
  }
  if (ends.empty()) return cut_without_line_end(window, layout, flush);
  const bool has_rest = ends.back() < bytes.size();
  const bool takes_rest = has_rest && window.is_end && flush == Flush::kEverything;
  if (takes_rest) ends.push_back(bytes.size());
  std::string text(unfinished.fragment);
  text += decoded(bytes.substr(0, ends.back()), encoding);
  if (takes_rest) text += '\n';

  EventBoundaries boundaries(text, layout.shape, options.joins_lines);
  const WholeEvents whole =
      find_whole_events(text, unfinished.fragment.size(), options.lines_max, boundaries);
  const auto take_all = [&] { return convert(text, ends.back(), window, layout); };
  const auto cut_at = [&](std::size_t lines, std::size_t text_bytes) {
    if (layout.shape.kind != Kind::kTable)
      return convert(text.substr(0, text_bytes), ends[lines - 1], window, layout);
    return cut_table({text, ends}, lines, window, layout,
                     window.is_largest || (window.is_end && flush == Flush::kEverything));
  };
  const bool is_too_long = whole.lines == 0 && (window.is_largest || text.size() > kEventBytesMax);
  if (is_too_long) return take_all();
  if (!whole.is_full && !boundaries.is_last_incomplete()) {
    const bool is_quiet =
        window.is_end && flush >= (has_rest ? Flush::kWholeLines : Flush::kLastEvent);
    if (is_quiet || !boundaries.last_may_continue()) return cut_at(ends.size(), text.size());
  }
  if (whole.lines > 0) return cut_at(whole.lines, whole.text_bytes);
  if (!window.is_end || !boundaries.is_last_incomplete()) return {};

  if (layout.shape.has_pieces && unfinished.may_carry && has_rest == takes_rest)
    return {.bytes = ends.back(), .fragment = std::move(text)};
  if (!unfinished.is_overdue && (layout.shape.has_pieces || flush != Flush::kEverything))
    return {.is_held = true};
  Cut cut = take_all();
  cut.is_forced = true;
  return cut;
}

std::string events_of_fragment(std::string text) {
  return as_events(std::move(text), {.shape = {.has_pieces = true}}, true);
}

Result<> update_layout(LogFile& file, const Position& position, const ReadOptions& options,
                       Layout& layout) {
  if (!layout.is_final) {
    Layout fresh = layout_of(TRY(file.read(0, input::kBeginningBytes)), position.family, options);
    fresh.is_final = fresh.is_final || file.is_compressed();
    if (fresh.shape.kind == layout.shape.kind) fresh.columns = std::move(layout.columns);
    layout = std::move(fresh);
  }
  const input::Shape& shape = layout.shape;
  if (can_rename_columns(shape.kind) && !layout.columns) {
    std::string columns;
    TRY(read_before(file, position, shape.encoding,
                    [&](std::string_view lines) { note_columns(lines, shape, columns); }));
    layout.columns = std::move(columns);
  } else if (shape.kind == Kind::kTable && !layout.table) {
    input::TableLines table(shape.table);
    TRY(read_before(file, position, shape.encoding, [&](std::string_view lines) {
      std::string sent_before;
      take_rows(decoded(lines, shape.encoding), table, sent_before);
    }));
    table.skip_held();
    layout.table = std::move(table);
  }
  return {};
}

Result<Chunk> read_chunk(LogFile& file, const Position& position, const Layout& layout, Flush flush,
                         const Unfinished& unfinished, const ReadOptions& options) {
  // One read covers the old tail and the new lines, so that both are from the same content.
  const std::size_t before = std::min<std::uint64_t>(position.offset, kTailBytes);
  std::string bytes;
  Cut cut;
  for (std::size_t size = options.bytes_max;; size = std::min(2 * size, kLineBytesMax)) {
    bytes = TRY(file.read(position.offset - before, before + size));
    // Lines written since the layout was found could change it.
    if (!layout.is_final && layout.sample_bytes >= position.offset)
      bytes.resize(std::min(bytes.size(), before + (layout.sample_bytes - position.offset)));
    if (bytes.size() < before) break;
    const std::string_view fresh = std::string_view(bytes).substr(before);
    const bool is_largest =
        fresh.size() >= kLineBytesMax ||
        (fresh.size() >= kEventBytesMax && line_end(fresh, 0, layout.shape.encoding) != kNowhere);
    const Window window{.bytes = fresh,
                        .is_start = position.offset == 0,
                        .is_end = bytes.size() < before + size,
                        .is_largest = is_largest,
                        .in_long_line = position.in_long_line,
                        .unfinished = unfinished};
    cut = cut_events(window, layout, flush, options);
    if (cut.bytes > 0 || window.is_end || window.is_largest) break;
  }
  const std::string head = TRY(file.head());
  if (bytes.size() < before || !head.starts_with(position.head) ||
      base::crc32c(std::string_view(bytes).substr(0, before)) != position.tail_crc)
    return Error{ErrorCode::kNotFound, "the file was truncated"};
  if (!cut.table) cut.table = layout.table;
  Chunk chunk{.next = position,
              .columns = layout.columns,
              .table = std::move(cut.table),
              .fragment = std::move(cut.fragment),
              .is_held = cut.is_held,
              .is_forced = cut.is_forced};
  if (cut.bytes == 0) return chunk;
  if (!event::is_blank(cut.text)) chunk.text = std::move(cut.text);
  const std::string_view taken = std::string_view(bytes).substr(0, before + cut.bytes);
  if (chunk.columns) note_columns(taken.substr(before), layout.shape, *chunk.columns);
  if (layout.shape.encoding.is_utf8())
    input::lines_in_utf8(taken.substr(before), &chunk.has_invalid_bytes);
  else if (chunk.text.find("\uFFFD") != kNowhere)
    decoded(taken.substr(before), layout.shape.encoding, &chunk.has_invalid_bytes);
  if (cut.in_long_line || position.in_long_line) chunk.has_invalid_bytes = false;  // Cut anywhere.
  chunk.next.packed_bytes = 0;
  chunk.next.tail_crc =
      base::crc32c(taken.substr(taken.size() - std::min(taken.size(), kTailBytes)));
  LYNXDB_CHECK(cut.bytes == 0 || taken.size() == before + cut.bytes);  // No unread byte is skipped.
  chunk.next.offset += cut.bytes;
  chunk.next.head = head;
  chunk.next.in_long_line = cut.in_long_line;
  chunk.next.modified_ns = TRY(file.info()).modified_ns;
  return chunk;
}

}  // namespace lynxdb::follow
