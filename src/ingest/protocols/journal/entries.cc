#include "ingest/protocols/journal/entries.h"

#include <algorithm>

#include "data/event/parse/json_reader.h"
#include "platform/base/ascii.h"
#include "platform/base/text.h"

namespace lynxdb::protocols::journal {
namespace {

// Real ones have about 130.
constexpr std::size_t kCursorBytesMax = 512;

std::string_view cursor_of(std::string_view entry) {
  constexpr std::string_view kName = R"("__CURSOR":)";
  const std::size_t at = entry.find(kName);
  if (at == std::string_view::npos) return {};
  event::JsonReader reader(entry.substr(at + kName.size()));
  event::JsonString cursor;
  if (!reader.read_string(cursor) || cursor.raw.size() > kCursorBytesMax) return {};
  return cursor.raw;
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
  std::vector<ingest::Document> documents;
  for (std::string_view rest = lines_; !rest.empty();) {
    const std::string_view line = base::take_until(rest, '\n');
    documents.push_back({.json = line, .id = cursor_of(line)});
  }
  return documents;
}

}  // namespace lynxdb::protocols::journal
