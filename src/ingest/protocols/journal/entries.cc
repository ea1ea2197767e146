#include "ingest/protocols/journal/entries.h"

#include <algorithm>

#include "data/event/value.h"
#include "ingest/protocols/json_values.h"
#include "platform/base/ascii.h"
#include "platform/base/utf8.h"

namespace lynxdb::protocols::journal {
namespace {

// Real ones have about 130.
constexpr std::size_t kCursorBytesMax = 512;

std::string_view next_line(std::string_view& lines) {
  const std::string_view line = lines.substr(0, lines.find('\n'));
  lines.remove_prefix(std::min(line.size() + 1, lines.size()));
  return line;
}

std::string_view cursor_of(std::string_view entry) {
  constexpr std::string_view kName = R"("__CURSOR":)";
  const std::size_t at = entry.find(kName);
  if (at == std::string_view::npos) return {};
  event::JsonReader reader(entry.substr(at + kName.size()));
  event::JsonString cursor;
  if (!reader.read_string(cursor) || cursor.raw.size() > kCursorBytesMax) return {};
  return cursor.raw;
}

// The size to which the values of `entry` must be cut for all of it to have `bytes_max`.
std::size_t value_bytes_max(std::string_view entry, std::size_t bytes_max) {
  std::vector<std::size_t> sizes;
  std::size_t others = entry.size();
  input::for_each_member(entry, [&](std::string_view, std::string_view value) {
    sizes.push_back(value.size());
    others -= value.size();
  });
  std::ranges::sort(sizes);
  std::size_t room = bytes_max - std::min(others, bytes_max);
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    const std::size_t share = room / (sizes.size() - i);
    if (sizes[i] > share) return share;
    room -= sizes[i];
  }
  return bytes_max;
}

// The beginning of a text as a JSON string of at most `bytes_max`, or "".
std::string cut_string(std::string_view text, std::size_t bytes_max) {
  std::string json;
  for (std::size_t bytes = std::min(text.size(), bytes_max);;) {
    while (bytes > 0 && bytes < text.size() && base::is_continuation(text[bytes])) --bytes;
    json.clear();
    event::append_json_string(text.substr(0, bytes), json);
    if (json.size() <= bytes_max || bytes == 0) return json;
    bytes = bytes * bytes_max / json.size() * 15 / 16;
  }
}

// Time, host and cursor are short, and stay.
void append_cut(std::string_view entry, std::size_t bytes_max, std::string& out) {
  constexpr std::string_view kEnd = R"(,"_truncated":true})";
  const std::size_t value_max =
      value_bytes_max(entry, bytes_max - std::min(kEnd.size(), bytes_max));
  std::string members;
  event::Arena arena;
  input::for_each_member(entry, [&](std::string_view name, std::string_view value) {
    if (value.size() <= value_max) return append_member(name, value, members);
    append_member(name, cut_string(json_text(value, arena), value_max), members);
  });
  out.append("{").append(members).append(kEnd);
}

}  // namespace

Result<> Entries::check_beginning(std::string_view piece) {
  for (std::size_t i = 0; i < piece.size() && !has_begun_; ++i) {
    const char c = piece[i];
    if ((c >= 'A' && c <= 'Z') || base::is_digit(c) || c == '_') {
      ++name_bytes_;
    } else if (c == '\n' || (c == '=' && name_bytes_ > 0)) {
      has_begun_ = name_bytes_ > 0;
    } else {
      return Error{ErrorCode::kParse, "the body does not begin with a field of the journal",
                   "send what `journalctl -o export` writes"};
    }
  }
  return {};
}

Result<std::vector<ingest::Document>> Entries::take(std::string_view piece, bool is_last) {
  TRY(check_beginning(piece));
  lines_.clear();
  export_.take(piece, lines_);
  if (is_last) export_.end(lines_);
  if (is_last && is_cut()) lines_.resize(lines_.size() - export_.last_entry_bytes());
  given_bytes_ += piece.size();
  return documents();
}

std::size_t Entries::held_bytes() const {
  const std::size_t waiting = given_bytes_ - export_.taken_bytes();
  return std::min(waiting + export_.entry_bytes(), 2 * input::kRecordBytesMax);
}

std::vector<ingest::Document> Entries::documents() {
  if (lines_.size() > line_bytes_max_) {
    std::string fitting;
    for (std::string_view rest = lines_; !rest.empty(); fitting += '\n') {
      const std::string_view line = next_line(rest);
      if (line.size() > line_bytes_max_ && line.starts_with('{'))
        append_cut(line, line_bytes_max_, fitting);
      else
        fitting += line;
    }
    lines_ = std::move(fitting);
  }
  std::vector<ingest::Document> documents;
  for (std::string_view rest = lines_; !rest.empty();) {
    const std::string_view line = next_line(rest);
    documents.push_back({.json = line, .id = cursor_of(line)});
  }
  return documents;
}

}  // namespace lynxdb::protocols::journal
