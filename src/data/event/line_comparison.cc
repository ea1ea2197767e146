// compare_lines_with_fields(). It reads only strict JSON and logfmt, on which all readers agree,
// and notes a doubt about any other line.
#include <simdjson.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "data/event/label_fields.h"
#include "data/event/line_fields.h"
#include "data/event/parse/json_reader.h"
#include "data/event/parse/label_column.h"
#include "data/event/stream_marks.h"
#include "platform/base/text_words.h"

namespace lynxdb::event {
namespace {

// The parsers make a space of it, and of bytes that are not UTF-8.
bool has_replacement(std::string_view text) { return text.find("\xef\xbf\xbd") != text.npos; }

bool is_logfmt_space(char c) { return static_cast<unsigned char>(c) <= ' '; }

std::string_view take_logfmt_word(std::string_view& rest) {
  std::size_t size = 0;
  while (size < rest.size() && !is_logfmt_space(rest[size]) && rest[size] != '=' &&
         rest[size] != '"')
    ++size;
  return std::exchange(rest, rest.substr(size)).substr(0, size);
}

class LineComparer {
 public:
  explicit LineComparer(const EventBatch& batch) : batch_(batch) {
    for (const Field& field : batch.fields()) {
      const std::string label = spelling_of(field.name);
      if (!label.empty() && can_be_line_field(label) && field.column->kind() != Kind::kList)
        names_[label].columns.push_back(field.column.get());
    }
    for (auto& entry : names_) stored_names_.push_back(&entry);
  }

  std::string_view notes_of(std::string_view line, std::size_t row) {
    row_ = row;
    notes_.clear();
    const std::size_t start = line.find_first_not_of(" \t\r\n");
    const bool is_object = start != line.npos && line[start] == '{';
    syntax_ = LineSyntax::kJson;
    if (is_object) {
      compare(line, [&] { return read_json(line); });
    } else {
      note(LineNote::kAbsent, "");
      // Paths find no error in these.
      doubts_texts_ = doubts_texts_ || line.empty() || line[0] == '[' || line[0] == '"';
      if (doubts_texts_) note(LineNote::kPathDoubt, "");
    }
    syntax_ = LineSyntax::kLogfmt;
    bool& doubts_pairs = is_object ? doubts_pairs_in_objects_ : doubts_pairs_in_texts_;
    if (line.size() <= kWordsBytesMax && line.find('=') == line.npos)
      note(doubts_pairs ? LineNote::kDoubt : LineNote::kAbsent, "");
    else
      doubts_pairs = !compare(line, [&] { return !is_object && read_logfmt(line); });
    return notes_;
  }

 private:
  // These keep a line within the parsers' limits, and the notes small.
  static constexpr std::size_t kMembersMax = 4096;
  static constexpr std::size_t kWordsBytesMax = 8192;  // logfmt counts words without a value too.
  static constexpr std::size_t kPathBytesMax = 192;
  static constexpr std::size_t kNotesBytesMax = 2048;
  static constexpr std::size_t kPathDoubtListsMax = 16;

  struct Name {
    std::vector<const Column*> columns{};  // That are spelled so.
    std::size_t seen_in = SIZE_MAX;        // The last row that has the name,
    std::size_t value_in = SIZE_MAX;       // and the last in which it has a value.
  };
  using Names = std::map<std::string, Name>;
  // A key with those of the objects around it.
  struct Member {
    std::string_view path{};
    Names::value_type* name = nullptr;
    const Column* column = nullptr;  // Of exactly that name.
    Member* next = nullptr;          // Lines mostly repeat their order.
  };

  void note(LineNote kind, std::string_view label) {
    if (!can_be_line_field(label)) return;
    notes_ += static_cast<char>(syntax_);
    notes_ += static_cast<char>(kind);
    notes_.append(label) += ',';
  }

  bool compare(std::string_view line, const auto& read) {
    const std::size_t before = notes_.size();
    last_ = &start_;
    if (read() && simdjson::validate_utf8(line.data(), line.size()) && !has_replacement(line)) {
      for (const auto* entry : stored_names_)
        if (entry->second.value_in != row_ && stored_values(entry->second) > 0)
          note(LineNote::kAbsent, entry->first);
      if (notes_.size() <= kNotesBytesMax) return true;
    }
    notes_.resize(before);
    note(LineNote::kDoubt, "");
    return false;
  }

  std::ptrdiff_t stored_values(const Name& name) const {
    return std::ranges::count_if(name.columns,
                                 [&](auto* column) { return !column->is_null(row_); });
  }

  // Null if the line has had its name before, or there are too many.
  const Member* enter(std::string_view path) {
    if (last_->next == nullptr || !base::same_text(last_->next->path, path)) {
      auto found = members_.find(path);
      if (found == members_.end()) {
        if (members_.size() == kMembersMax || path.size() > kPathBytesMax) return nullptr;
        const ColumnPtr* const column = batch_.find(path);
        found = members_.try_emplace(std::string(path)).first;
        found->second = {found->first, &*names_.try_emplace(spelling_of(path)).first,
                         column == nullptr ? nullptr : column->get()};
      }
      last_->next = &found->second;
    }
    last_ = last_->next;
    return std::exchange(last_->name->second.seen_in, row_) == row_ ? nullptr : last_;
  }

  bool is_stored_as(const Member& member, const JsonString& written) {
    if (member.column == nullptr || stored_values(member.name->second) != 1) return false;
    const ValueView value = member.column->view(row_);
    if (value.is_null() || value.type() == Type::kList) return false;
    if (written.has_escapes) arena_ = Arena();
    const std::string_view text = unescaped(written, arena_);
    if (written.has_escapes && has_replacement(text)) return false;
    if (value.type() == Type::kString) return base::same_text(value.as_string(), text);
    stored_text_.clear();
    append_as_in_line(value, stored_text_);
    return stored_text_ == text;
  }

  void add_value(const Member& member, const JsonString& written) {
    member.name->second.value_in = row_;
    if (!is_stored_as(member, written)) note(LineNote::kDoubt, member.name->first);
  }

  void doubt_path(std::string_view label) {
    if (can_be_line_field(label))
      path_doubts_.append(line_note(syntax_, LineNote::kPathDoubt, label)) += ',';
  }

  bool read_json(std::string_view line) {
    JsonReader in(line);
    path_.clear();
    path_doubts_.clear();
    if (!read_object(in)) return false;
    if (known_path_doubts_.size() <= kPathDoubtListsMax) known_path_doubts_.insert(path_doubts_);
    if (known_path_doubts_.size() <= kPathDoubtListsMax)
      notes_ += path_doubts_;
    else
      note(LineNote::kPathDoubt, "");
    in.skip_spaces();
    return in.at_end();
  }

  // The length of paths bounds the depth.
  bool read_object(JsonReader& in) {
    const std::size_t prefix_bytes = path_.size();
    if (!in.take('{')) return false;
    in.skip_spaces();
    if (in.take('}')) return true;
    do {
      in.skip_spaces();
      JsonString key;
      if (in.peek() != '"' || !in.read_name(key) || key.has_escapes || key.raw.empty() ||
          key.raw.front() == ' ' || key.raw.back() == ' ')
        return false;
      path_.resize(prefix_bytes);
      const Member* const member = enter(prefix_bytes == 0 ? key.raw : path_.append(key.raw));
      if (member == nullptr || !read_member(in, *member, key.raw)) return false;
      in.skip_spaces();
    } while (in.take(','));
    return in.take('}');
  }

  bool read_member(JsonReader& in, const Member& member, std::string_view key) {
    const char first = in.peek();
    const char* const begin = in.position();
    const bool has_dot = std::ranges::find(key, '.') != key.end();
    // A path also finds containers and null, and does not lead through a key with a dot.
    if (first == '{' || first == '[' || first == 'n' || has_dot) doubt_path(member.name->first);
    if (first == '{') {
      if (has_dot) doubt_path("");
      path_.assign(member.path) += '.';
      return read_object(in);
    }
    JsonString value;
    if (!(first == '"' ? in.read_string(value) : in.skip_value())) return false;
    if (first != '"') value.raw = {begin, in.position()};
    if (first != '[' && first != 'n') add_value(member, value);
    return true;
  }

  bool read_logfmt(std::string_view rest) {
    while (!rest.empty()) {
      const std::string_view key = take_logfmt_word(rest);
      if (key.empty() || !rest.starts_with('=')) return false;
      rest.remove_prefix(1);
      JsonString value;
      if (JsonReader in(rest); in.peek() != '"')
        value.raw = take_logfmt_word(rest);
      else if (in.read_string(value))
        rest.remove_prefix(value.raw.size() + 2);
      const Member* const member = enter(key);
      if (member == nullptr || (!rest.empty() && !is_logfmt_space(rest.front()))) return false;
      if (!value.raw.empty()) add_value(*member, value);
      while (!rest.empty() && is_logfmt_space(rest.front())) rest.remove_prefix(1);
    }
    return true;
  }

  const EventBatch& batch_;
  Names names_;
  std::vector<const Names::value_type*> stored_names_;
  std::map<std::string, Member, std::less<>> members_;
  Member start_;
  Member* last_ = nullptr;
  std::size_t row_ = 0;
  LineSyntax syntax_ = LineSyntax::kJson;
  std::string notes_;
  std::string path_doubts_;
  // Doubts that come and go would make the column large, so later rows get a lasting one. It names
  // no field, which would outlive the erasure of its event.
  std::set<std::string> known_path_doubts_;
  bool doubts_texts_ = false;
  bool doubts_pairs_in_objects_ = false;
  bool doubts_pairs_in_texts_ = false;
  std::string path_;
  std::string stored_text_;
  Arena arena_;
};

}  // namespace

ColumnPtr compare_lines_with_fields(const EventBatch& batch) {
  const ColumnPtr* const known = batch.find(kLineFields);
  if (known != nullptr && !(*known)->has_nulls()) return *known;
  const ColumnPtr* const names = batch.find(kAttachedNames);
  const ColumnPtr* const lines = batch.find(kRaw);
  if (names == nullptr || lines == nullptr) return nullptr;
  const NameLists lists(names->get(), batch.rows());
  const std::vector<LineMarks> marks(lists.lists.begin(), lists.lists.end());
  LineComparer comparer(batch);
  LabelColumn notes;
  const std::span<const std::string_view> texts = (*lines)->string_values();
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    // The lines lie far apart, and nothing has read them since they came.
    const std::string_view next = row + 8 < texts.size() ? texts[row + 8].substr(0, 512) : "";
    for (std::size_t at = 0; at < next.size(); at += 64) __builtin_prefetch(&next[at]);
    const ValueView line = (*lines)->view(row);
    if (known != nullptr && (*known)->view(row).type() == Type::kString)
      notes.append((*known)->view(row).as_string());
    else if (marks[lists.list_of_row[row]].may_be_envelope || line.type() != Type::kString)
      notes.append_null();
    else
      notes.append(comparer.notes_of(line.as_string(), row));
  }
  return notes.finish();
}

}  // namespace lynxdb::event
