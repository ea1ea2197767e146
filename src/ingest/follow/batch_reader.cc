#include "ingest/follow/batch_reader.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "data/event/parse/container_lines.h"
#include "data/event/parse/event_starts.h"
#include "data/event/time/clock_lines.h"
#include "data/input/encoding.h"
#include "platform/base/hash.h"
#include "platform/base/utf8.h"

namespace lynxdb::follow {
namespace {

using input::Encoding;
using input::Kind;
constexpr std::size_t kNowhere = std::string_view::npos;

std::string_view newline_of(Encoding encoding) {
  if (encoding == Encoding::kUtf8) return "\n";
  return {encoding == Encoding::kUtf16Le ? "\n\0" : "\0\n", 2};
}

// Just after the first line break at or after `from`.
std::size_t line_end(std::string_view bytes, std::size_t from, Encoding encoding) {
  const std::string_view newline = newline_of(encoding);
  std::size_t at = bytes.find(newline, from);
  while (at != kNowhere && at % newline.size() != 0) at = bytes.find(newline, at + 1);
  return at == kNowhere ? at : at + newline.size();
}

std::string decoded(std::string_view bytes, Encoding encoding) {
  std::string text;
  if (encoding == Encoding::kUtf8) {
    text = bytes;
  } else {
    input::Utf16Converter converter(encoding == Encoding::kUtf16Be);
    converter.take(bytes, text);
    converter.end(text);
  }
  if (text.starts_with(base::kByteOrderMark)) text.erase(0, base::kByteOrderMark.size());
  return text;
}

bool has_header(Kind kind) {
  return kind == Kind::kTable || kind == Kind::kW3c || kind == Kind::kFlowLog;
}

// Tells, line by line, where events begin.
class EventBoundaries {
 public:
  EventBoundaries(std::string_view text, Kind kind, bool joins_lines)
      : is_table_(kind == Kind::kTable), joins_(joins_lines && !has_header(kind)) {
    const std::string_view sample = text.substr(0, input::kBeginningBytes);
    if (joins_) starts_ = event::EventStarts::learn(sample, event::has_clocks_alone(sample, false));
  }

  // `line` has its line break.
  bool begins(std::string_view line) {
    const std::string_view previous = std::exchange(previous_, line);
    if (is_table_)
      return !std::exchange(in_quotes_, in_quotes_ != (std::ranges::count(line, '"') % 2 == 1));
    if (!joins_) return true;
    line.remove_suffix(line.ends_with("\r\n") ? 2 : 1);
    return starts_.joins() ? starts_.begins_behind(previous, line)
                           : !event::continues_message(line);
  }

  bool last_may_continue() const {
    return in_quotes_ || (joins_ && (starts_.joins() || !previous_.starts_with('{')));
  }

 private:
  const bool is_table_;
  const bool joins_;
  event::EventStarts starts_;
  std::string_view previous_;
  bool in_quotes_ = false;
};

// What the server cannot do with a part of a file: name columns and join container log pieces.
std::string as_events(std::string text, const Layout& layout, bool is_start) {
  input::Shape shape = layout.shape;
  if (!has_header(shape.kind) && !shape.has_pieces) return text;
  shape.encoding = Encoding::kUtf8;
  const std::unique_ptr<input::Converter> converter = input::make_converter(shape);
  std::string lines;
  if (!is_start) converter->take(layout.header, lines);
  lines.clear();
  converter->take(text, lines);
  converter->end(lines);
  return lines;
}

Cut cut_without_line_end(const Window& window, const Layout& layout, Flush flush) {
  const bool is_last = window.is_end && flush == Flush::kEverything;
  if (!is_last && !window.is_largest) return {};
  return {.bytes = window.bytes.size(),
          .text = as_events(decoded(window.bytes, layout.shape.encoding) + '\n', layout,
                            window.is_start),
          .in_long_line = !is_last};
}

}  // namespace

Layout layout_of(std::string_view start, std::string_view path, input::Kinds kinds) {
  Layout layout{.is_final = start.size() >= input::kBeginningBytes};
  // A writer without O_APPEND leaves a hole when its file is truncated.
  if (start.starts_with(std::string_view("\0\0", 2))) return layout;
  Result<input::Shape> shape = input::look_at({.text = start,
                                               .is_all = !layout.is_final,
                                               .is_named_table = input::names_table(path),
                                               .kinds = kinds});
  if (!shape.has_value()) return layout;
  // A new table may have only its header so far.
  if (shape->kind == Kind::kLines && kinds == input::Kinds::kAll && input::names_table(path) &&
      !start.starts_with('{'))
    shape = input::table_shape(start, std::nullopt);
  layout.shape = *shape;
  layout.shape.has_cr_lines = false;
  if (!has_header(shape->kind)) return layout;
  const std::string text = decoded(start, shape->encoding);
  const std::size_t lines = shape->kind == Kind::kTable ? shape->table.lines_above + 1 : 1;
  std::size_t end = 0;
  for (std::size_t line = 0; end < text.size(); ++line) {
    if (shape->kind == Kind::kW3c ? text[end] != '#' : line == lines) break;
    end = std::min(text.find('\n', end), text.size() - 1) + 1;
  }
  layout.header = text.substr(0, end);
  return layout;
}

Cut cut_events(const Window& window, const Layout& layout, Flush flush,
               const ReadOptions& options) {
  const std::string_view bytes = window.bytes;
  const Encoding encoding = layout.shape.encoding;
  if (bytes.empty()) return {.in_long_line = window.in_long_line};
  if (encoding == Encoding::kUtf8 && bytes.front() == '\0')
    return {.bytes = std::min(bytes.find_first_not_of('\0'), bytes.size())};
  std::vector<std::size_t> ends;
  for (std::size_t end = 0; (end = line_end(bytes, end, encoding)) != kNowhere;)
    ends.push_back(end);
  if (window.in_long_line) {
    if (!ends.empty()) return {.bytes = ends.front()};
    return {.bytes = bytes.size() - bytes.size() % newline_of(encoding).size(),
            .in_long_line = true};
  }
  if (ends.empty()) return cut_without_line_end(window, layout, flush);
  const bool has_rest = ends.back() < bytes.size();
  const bool takes_rest = has_rest && window.is_end && flush == Flush::kEverything;
  if (takes_rest) ends.push_back(bytes.size());
  std::string text = decoded(bytes.substr(0, ends.back()), encoding);
  if (takes_rest) text += '\n';

  EventBoundaries boundaries(text, layout.shape.kind, options.joins_lines);
  std::size_t lines = 0;  // Before the last event seen so far.
  std::size_t text_bytes = 0;
  bool is_full = false;
  for (std::size_t line = 0, at = 0; at < text.size() && !is_full; ++line) {
    const std::size_t end = text.find('\n', at) + 1;
    if (boundaries.begins(std::string_view(text).substr(at, end - at)) && line > 0) {
      lines = line;
      text_bytes = at;
      is_full = lines >= options.lines_max;
    }
    at = end;
  }
  const bool is_quiet =
      window.is_end && flush >= (has_rest ? Flush::kWholeLines : Flush::kLastEvent);
  if (!is_full &&
      (is_quiet || !boundaries.last_may_continue() || (lines == 0 && window.is_largest))) {
    lines = ends.size();
    text_bytes = text.size();
  }
  if (lines == 0) return {};
  text.resize(text_bytes);
  return {.bytes = ends[lines - 1], .text = as_events(std::move(text), layout, window.is_start)};
}

Result<Chunk> read_chunk(LogFile& file, const Position& position, Layout& layout, Flush flush,
                         const ReadOptions& options) {
  if (!layout.is_final) {
    layout = layout_of(TRY(file.read(0, input::kBeginningBytes)), position.family, options.kinds);
    layout.is_final = layout.is_final || file.is_compressed();
  }
  // One read covers the old tail and the new lines, so that both are from the same content.
  const std::size_t before = std::min<std::uint64_t>(position.offset, kTailBytes);
  std::string bytes;
  Cut cut;
  for (std::size_t size = options.bytes_max;; size = std::min(2 * size, kEventBytesMax)) {
    bytes = TRY(file.read(position.offset - before, before + size));
    if (bytes.size() < before) break;
    const Window window{.bytes = std::string_view(bytes).substr(before),
                        .is_start = position.offset == 0,
                        .is_end = bytes.size() < before + size,
                        .is_largest = bytes.size() - before >= kEventBytesMax,
                        .in_long_line = position.in_long_line};
    cut = cut_events(window, layout, flush, options);
    if (cut.bytes > 0 || window.is_end || window.is_largest) break;
  }
  const std::string head = TRY(file.head());
  if (bytes.size() < before || !head.starts_with(position.head) ||
      base::crc32c(std::string_view(bytes).substr(0, before)) != position.tail_crc)
    return Error{ErrorCode::kNotFound, "the file was truncated"};
  Chunk chunk{.next = position};
  if (cut.bytes == 0) return chunk;
  if (!event::is_blank(cut.text)) chunk.text = std::move(cut.text);
  chunk.has_cut_line = cut.in_long_line && !position.in_long_line;
  const std::string_view taken = std::string_view(bytes).substr(0, before + cut.bytes);
  chunk.next.tail_crc =
      base::crc32c(taken.substr(taken.size() - std::min(taken.size(), kTailBytes)));
  chunk.next.offset += cut.bytes;
  chunk.next.head = head;
  chunk.next.in_long_line = cut.in_long_line;
  chunk.next.modified_ns = TRY(file.info()).modified_ns;
  return chunk;
}

}  // namespace lynxdb::follow
