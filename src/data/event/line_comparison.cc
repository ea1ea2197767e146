// compare_lines_with_fields(). It reads only strict JSON and logfmt, on which all readers agree,
// and notes a doubt about any other line.
#include <simdjson.h>

#include <algorithm>
#include <array>
#include <bit>
#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "data/event/label_fields.h"
#include "data/event/line_envelope.h"
#include "data/event/line_fields.h"
#include "data/event/parse/json_reader.h"
#include "data/event/parse/label_column.h"
#include "data/event/stream_marks.h"
#include "platform/base/ascii.h"
#include "platform/base/byte_block.h"
#include "platform/base/text_words.h"

namespace lynxdb::event {
namespace {

// The parsers make a space of it, and of bytes that are not UTF-8.
bool has_replacement(std::string_view text) { return text.find("\xef\xbf\xbd") != text.npos; }

bool is_clean_line(std::string_view line) {
  return simdjson::validate_utf8(line.data(), line.size()) && !has_replacement(line);
}

bool begins_object(std::string_view line) {
  JsonReader in(line);
  in.skip_spaces();
  return in.peek() == '{';
}

// A NUL ends every scan, and whole blocks can be read up to it.
std::string_view padded_copy(std::string_view text, std::string& buffer) {
  const std::size_t size = text.size() + (2 * base::kBlockBytes);
  if (buffer.size() < size) buffer.resize(size);
  *std::ranges::copy(text, buffer.data()).out = '\0';
  return {buffer.data(), text.size()};
}

bool is_logfmt_space(char c) { return static_cast<unsigned char>(c) <= ' '; }

// The next three read a padded copy.
std::string_view logfmt_word_at(const char* begin) {
  const char* p = begin;
  while (!is_logfmt_space(*p) && *p != '=' && *p != '"') ++p;
  return {begin, p};
}

// The first quote, `other`, byte below `least`, or byte outside ASCII.
template <bool Avx2>
LYNXDB_INLINE const char* end_of_ascii(const char* p, unsigned char other, unsigned char least) {
  const auto ends = [=](const auto& block, std::size_t) LYNXDB_INLINE_LAMBDA {
    const auto is_outside = block - least > static_cast<unsigned char>(0x7f - least);
    return base::mask_of<Avx2>((block == '"') | (block == other) | is_outside);
  };
  for (;; p += base::kBlockBytes)
    if (const std::uint32_t mask = base::block_mask<Avx2>(p, ends); mask != 0)
      return p + std::countr_zero(mask);
}

// The end of a short decimal at `begin` that is the text of a number in `column`, or else null.
LYNXDB_INLINE const char* end_of_number(const char* begin, const Column& column, std::size_t row) {
  static constexpr std::array<double, 7> kScales = {1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6};
  constexpr std::ptrdiff_t kExactDigitsMax = 15;
  std::uint64_t digits = 0;
  const char* p = begin;
  while (base::is_digit(*p)) digits = (digits * 10) + static_cast<unsigned>(*p++ - '0');
  if (p == begin || p - begin > kExactDigitsMax || (*begin == '0' && p > begin + 1)) return nullptr;
  if (column.kind() == Kind::kInt)
    return std::cmp_equal(digits, column.int_values()[row]) ? p : nullptr;
  if (column.kind() != Kind::kFloat || *p != '.') return nullptr;
  const char* const fraction = ++p;
  while (base::is_digit(*p)) digits = (digits * 10) + static_cast<unsigned>(*p++ - '0');
  const auto places = static_cast<std::size_t>(p - fraction);
  if (places == 0 || places >= kScales.size() || p - begin > kExactDigitsMax) return nullptr;
  const std::size_t kept = column.fraction_digits().empty() ? 0 : column.fraction_digits()[row];
  const bool prints_so = kept == places || (kept == 0 && (places == 1 || p[-1] != '0'));
  const double number = static_cast<double>(static_cast<std::int64_t>(digits)) / kScales[places];
  return prints_so && number == column.float_values()[row] ? p : nullptr;
}

bool read_written(JsonReader& in, JsonString& value) {
  const char* const begin = in.position();
  if (in.peek() == '"') return in.read_string(value);
  if (!in.skip_value()) return false;
  value.raw = {begin, in.position()};
  return true;
}

// A text that was read in full, cut at its values. Another one is as valid, and has the same notes,
// if it differs only in these, and its row has the same fields.
struct ReadText {
  struct Slot {
    std::string_view before{};  // Since the previous value.
    const Column* column = nullptr;
    bool is_stored = false;  // There.
    bool is_array = false;
    // Of a column of strings that has the value: its texts, and the codes of a dictionary.
    const std::string_view* texts = nullptr;
    const std::uint32_t* codes = nullptr;
  };

  std::string_view start(std::string_view text) {
    slots.clear();
    return rest = padded_copy(text, buffer);
  }
  void add(std::string_view written, Slot slot) {
    slot.before = {rest.data(), written.data()};
    rest.remove_prefix(slot.before.size() + written.size());
    if (slot.is_stored && slot.column->kind() == Kind::kString)
      slot.texts = slot.column->string_values().data();
    if (slot.is_stored && slot.column->kind() == Kind::kDictionary) {
      slot.texts = slot.column->dictionary()->string_values().data();
      slot.codes = slot.column->codes().data();
    }
    slots.push_back(slot);
  }

  std::string buffer;
  std::vector<Slot> slots;
  std::string_view rest;  // Behind the last value.
};

class LineComparer {
 public:
  explicit LineComparer(const EventBatch& batch) : batch_(batch) {
    for (const Field& field : batch.fields()) {
      if (field.name == kEnvelopeLine) log_ = field.column.get();
      const std::string label = spelling_of(field.name);
      if (!label.empty() && can_be_line_field(label) && field.column->kind() != Kind::kList)
        names_[label].columns.push_back(field.column.get());
    }
    for (auto& entry : names_)
      for (const Column* column : entry.second.columns)
        (column->has_nulls() ? optional_ : everywhere_).emplace_back(&entry, column);
    present_bytes_ = (optional_.size() + 7) / 8;
    present_.resize(present_bytes_ * batch.rows());
    for (std::size_t i = 0; i < optional_.size(); ++i)
      optional_[i].second->null_bitmap().for_each_present(batch.rows(), [&](std::size_t row) {
        char& bits = present_[(row * present_bytes_) + (i / 8)];
        if (!optional_[i].second->is_null(row)) bits = static_cast<char>(bits | 1 << (i % 8));
      });
  }

  std::string_view notes_of(std::string_view line, std::size_t row, bool may_be_envelope) {
    row_ = row;
    notes_.clear();
    if (arena_.memory_bytes() > kArenaBytesMax) arena_ = Arena();
    syntax_ = LineSyntax::kJson;
    if (begins_object(line)) {
      line = compare_object(line, may_be_envelope);
    } else {
      note(LineNote::kAbsent, "");
      // Paths find no error in these.
      doubts_texts_ = doubts_texts_ || line.empty() || line[0] == '[' || line[0] == '"';
      if (doubts_texts_) note(LineNote::kPathDoubt, "");
    }
    syntax_ = LineSyntax::kLogfmt;
    const bool is_object = begins_object(line);
    bool& doubts_pairs = is_object ? doubts_pairs_in_objects_ : doubts_pairs_in_texts_;
    if ((is_object && doubts_pairs) || (line.size() <= kWordsBytesMax && !line.contains('='))) {
      note(doubts_pairs ? LineNote::kDoubt : LineNote::kAbsent, "");
    } else {
      doubts_pairs = is_object || !compare_pairs(line);
      if (doubts_pairs) note(LineNote::kDoubt, "");
    }
    return notes_;
  }

 private:
  // These keep a line within the parsers' limits, and the notes small.
  static constexpr std::size_t kMembersMax = 4096;
  static constexpr std::size_t kWordsBytesMax = 8192;  // logfmt counts words without a value too.
  static constexpr std::size_t kPathBytesMax = 192;
  static constexpr std::size_t kNotesBytesMax = 2048;
  static constexpr std::size_t kPathDoubtListsMax = 16;
  static constexpr std::size_t kExamplesMax = 1024;
  static constexpr std::size_t kArenaBytesMax = std::size_t{1} << 20U;

  struct Name {
    std::vector<const Column*> columns{};  // That are spelled so.
    std::size_t seen_in = SIZE_MAX;        // The last text that has the name,
    std::size_t value_in = SIZE_MAX;       // and the last comparison in which it has a value.
  };
  using Names = std::map<std::string, Name>;
  // A key with those of the objects around it.
  struct Member {
    std::string_view path{};
    Names::value_type* name = nullptr;
    const Column* column = nullptr;  // Of exactly that name.
    Member* next = nullptr;          // Lines mostly repeat their order.
  };

  // The last comparison that was made in full, for one set of fields and one syntax.
  struct Example {
    bool is_valid = false;
    bool may_have_log = false;
    bool has_inner = false;
    bool has_stored_log = false;  // And it is an envelope.
    ReadText text;
    ReadText inner;  // The object in an envelope.
    std::string notes;
  };

  LYNXDB_INLINE void note(LineNote kind, std::string_view label) {
    if (!can_be_line_field(label)) return;
    const std::array head{static_cast<char>(syntax_), static_cast<char>(kind), ','};
    notes_.append(head.data(), label.empty() ? 3 : 2);
    if (!label.empty()) notes_.append(label) += ',';
  }

  std::string_view present() const { return {&present_[row_ * present_bytes_], present_bytes_}; }

  Example& example() {
    if (last_examples_ == nullptr || !base::same_text(last_examples_->first, present())) {
      if (examples_.size() == kExamplesMax) examples_.clear();
      last_examples_ = &*examples_.try_emplace(present()).first;
    }
    return last_examples_->second[syntax_ == LineSyntax::kJson ? 0 : 1];
  }

  // Gives the line, which is not all of an envelope. `json` reads both.
  std::string_view compare_object(std::string_view raw, bool may_be_envelope) {
    Example& known = example();
    const bool is_like = known.is_valid && fits(known.text, raw);
    const ValueView stored = log_ == nullptr ? ValueView() : log_->view(row_);
    const std::string_view log = stored.type() == Type::kString ? stored.as_string() : "";
    std::optional<std::string_view> inner;
    // No number or `true` has such a text, so the line has it as a string.
    if (may_be_envelope && is_like && known.has_stored_log &&
        (log.starts_with('{') || log.contains(' ')))
      inner = log.substr(0, log.find_last_not_of("\r\n") + 1);
    else if (may_be_envelope && (!is_like || known.may_have_log))
      inner = line_in_envelope(raw, arena_);
    const bool has_inner = inner && begins_object(*inner);
    if (is_like && has_inner == known.has_inner && (!has_inner || fits(known.inner, *inner))) {
      notes_ += known.notes;
    } else {
      known.may_have_log = raw.contains(R"("log")");
      known.has_inner = has_inner;
      const auto read = [&] {
        return read_json(raw, known.text) && (!has_inner || read_json(*inner, known.inner));
      };
      if (!compare(known, read)) note(LineNote::kDoubt, "");
      known.has_stored_log = inner && std::ranges::any_of(known.text.slots, [&](const auto& slot) {
                               return slot.column == log_ && slot.is_stored;
                             });
    }
    if (!inner) return raw;
    note(!log.empty() && log == *inner ? LineNote::kInField : LineNote::kInEnvelope, "");
    return *inner;
  }

  bool compare_pairs(std::string_view line) {
    Example& known = example();
    if (!known.is_valid || !fits<false>(known.text, line))
      return compare(known, [&] { return read_logfmt(line, known.text); });
    notes_ += known.notes;
    return true;
  }

  bool compare(Example& known, const auto& read) {
    const std::size_t before = notes_.size();
    ++comparisons_;
    known.is_valid = read();
    if (known.is_valid) note_absent_names();
    known.is_valid = known.is_valid && notes_.size() - before <= kNotesBytesMax;
    if (!known.is_valid) notes_.resize(before);
    known.notes.assign(notes_, before);
    return known.is_valid;
  }

  void note_absent_names() {
    const auto check = [this](Names::value_type& entry) {
      if (std::exchange(entry.second.value_in, comparisons_) != comparisons_)
        note(LineNote::kAbsent, entry.first);
    };
    for (const auto& [entry, column] : everywhere_) check(*entry);
    for (std::size_t i = 0; i < present_bytes_; ++i)
      for (unsigned bits = static_cast<unsigned char>(present()[i]); bits != 0; bits &= bits - 1)
        check(*optional_[(8 * i) + static_cast<std::size_t>(std::countr_zero(bits))].first);
  }

  // Nearly every row ends here, so this decides what the notes add to the cost of ingest.
  template <bool Avx2, bool IsJson>
  LYNXDB_INLINE bool fits_inlined(const ReadText& known, std::string_view line) {
    const char* p = padded_copy(line, buffer_).data();
    const char* const end = p + line.size();
    const auto has_text = [row = row_, copy = p, line](const ReadText::Slot& slot, const char* from,
                                                       const char* to) LYNXDB_INLINE_LAMBDA {
      if (slot.texts == nullptr) return slot.column == nullptr && !slot.is_array;
      const std::string_view stored = slot.texts[slot.codes == nullptr ? row : slot.codes[row]];
      // Columns mostly borrow from the line itself.
      if (stored.data() == line.data() + (from - copy)) return from + stored.size() == to;
      return base::same_text(stored, {from, to});
    };
    for (const ReadText::Slot& slot : known.slots) {
      const std::size_t size = slot.before.size();
      const auto same = std::countr_zero(base::bytes_different<Avx2>(p, slot.before.data()));
      if ((std::cmp_less(same, size) || (!IsJson && std::cmp_greater(size, end - p))) &&
          !std::string_view(p, end).starts_with(slot.before))
        return false;
      p += size;
      const char* after = nullptr;
      if (*p == '"') {
        after = end_of_ascii<Avx2>(p + 1, '\\', ' ');
        const bool is_plain = *after == '"' && (IsJson || after > p + 1);
        after = is_plain && has_text(slot, p + 1, after) ? after + 1 : nullptr;
      } else if (!IsJson && (slot.texts != nullptr || !slot.is_stored)) {
        after = end_of_ascii<Avx2>(p, '=', ' ' + 1);
        if (after == p || !is_logfmt_space(*after) || !has_text(slot, p, after)) after = nullptr;
      } else if (slot.is_stored) {
        after = end_of_number(p, *slot.column, row_);
      }
      if (after == nullptr) after = end_of_any(slot, {p, end});
      if (after == nullptr) return false;
      p = after;
    }
    return base::same_text({p, end}, known.rest);
  }
  // Null unless `rest` begins with a value that gets the slot's notes.
  [[gnu::noinline]] const char* end_of_any(const ReadText::Slot& slot, std::string_view rest) {
    JsonReader in(rest);
    JsonString value;
    const char first = in.peek();
    if (syntax_ == LineSyntax::kLogfmt && first != '"') {
      value.raw = logfmt_word_at(rest.data());
      in.rewind(rest.data() + value.raw.size());
    } else if (first == '{' || first == 'n' || (first == '[') != slot.is_array ||
               !read_written(in, value)) {
      return nullptr;
    }
    const bool is_alike = (syntax_ == LineSyntax::kJson || !value.raw.empty()) &&
                          is_stored_as(slot.column, value) == slot.is_stored;
    const bool is_number = syntax_ == LineSyntax::kJson && base::is_digit(first);
    return is_alike && (is_number || is_clean_line(value.raw)) ? in.position() : nullptr;
  }
  template <bool IsJson>
  LYNXDB_TARGET_AVX2 bool fits_avx2(const ReadText& known, std::string_view line) {
    return fits_inlined<true, IsJson>(known, line);
  }
  template <bool IsJson>
  [[gnu::noinline]] bool fits_plain(const ReadText& known, std::string_view line) {
    return fits_inlined<false, IsJson>(known, line);
  }
  template <bool IsJson = true>
  bool fits(const ReadText& known, std::string_view line) {
    return has_avx2_ ? fits_avx2<IsJson>(known, line) : fits_plain<IsJson>(known, line);
  }

  std::string_view start_text(std::string_view line, ReadText& text) {
    ++texts_;
    last_ = &start_;
    text_ = &text;
    return text.start(line);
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
    return std::exchange(last_->name->second.seen_in, texts_) == texts_ ? nullptr : last_;
  }

  // `column` is null, or has a value in the row.
  bool is_stored_as(const Column* column, const JsonString& written) {
    if (column == nullptr) return false;
    const ValueView value = column->view(row_);
    if (value.type() == Type::kList) return false;
    const std::string_view text = unescaped(written, arena_);
    if (written.has_escapes && has_replacement(text)) return false;
    if (value.type() == Type::kString) return base::same_text(value.as_string(), text);
    stored_text_.clear();
    append_as_in_line(value, stored_text_);
    return base::same_text(stored_text_, text);
  }

  // `whole` includes the quotes.
  void add_value(const Member& member, const JsonString& written, std::string_view whole) {
    member.name->second.value_in = comparisons_;
    const bool is_alone = member.column != nullptr && !member.column->is_null(row_) &&
                          stored_values(member.name->second) == 1;
    const Column* const column = is_alone ? member.column : nullptr;
    const bool is_stored = is_stored_as(column, written);
    text_->add(whole, {.column = column, .is_stored = is_stored});
    if (!is_stored) note(LineNote::kDoubt, member.name->first);
  }

  void doubt_path(std::string_view label) {
    if (can_be_line_field(label))
      path_doubts_.append(line_note(syntax_, LineNote::kPathDoubt, label)) += ',';
  }

  bool read_json(std::string_view line, ReadText& text) {
    JsonReader in(start_text(line, text));
    path_.clear();
    path_doubts_.clear();
    if (!read_object(in)) return false;
    if (known_path_doubts_.size() <= kPathDoubtListsMax) known_path_doubts_.insert(path_doubts_);
    if (known_path_doubts_.size() <= kPathDoubtListsMax)
      notes_ += path_doubts_;
    else
      note(LineNote::kPathDoubt, "");
    in.skip_spaces();
    return in.at_end() && is_clean_line(line);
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
    if (!read_written(in, value)) return false;
    if (first == '[') text_->add(value.raw, {.is_array = true});
    if (first != '[' && first != 'n') add_value(member, value, {begin, in.position()});
    return true;
  }

  bool read_logfmt(std::string_view line, ReadText& text) {
    for (std::string_view rest = start_text(line, text); !rest.empty();) {
      const std::string_view key = logfmt_word_at(rest.data());
      rest.remove_prefix(key.size());
      if (key.empty() || !rest.starts_with('=')) return false;
      rest.remove_prefix(1);
      const char* const begin = rest.data();
      JsonString value{logfmt_word_at(begin)};
      rest.remove_prefix(value.raw.size());
      if (JsonReader in(rest); *begin == '"' && in.read_string(value))
        rest.remove_prefix(value.raw.size() + 2);
      const Member* const member = enter(key);
      if (member == nullptr || (!rest.empty() && !is_logfmt_space(rest.front()))) return false;
      if (!value.raw.empty()) add_value(*member, value, {begin, rest.data()});
      while (!rest.empty() && is_logfmt_space(rest.front())) rest.remove_prefix(1);
    }
    return is_clean_line(line);
  }

  using Columns = std::vector<std::pair<Names::value_type*, const Column*>>;
  using Examples = std::unordered_map<std::string_view, std::array<Example, 2>, base::TextHash>;

  const EventBatch& batch_;
  const Column* log_ = nullptr;
  const bool has_avx2_ = base::has_avx2();
  Names names_;
  Columns everywhere_;
  Columns optional_;
  std::string present_;  // For each row, a bit for each of optional_.
  std::size_t present_bytes_ = 0;
  Examples examples_;  // By those bits.
  Examples::value_type* last_examples_ = nullptr;
  ReadText* text_ = nullptr;  // That is being read.
  std::size_t texts_ = 0;
  std::size_t comparisons_ = 0;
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
  std::string buffer_;
  std::string stored_text_;
  Arena arena_;
};

}  // namespace

ColumnPtr compare_lines_with_fields(const EventBatch& batch) {
  const ColumnPtr* const known = batch.find(kLineFields);
  if (known != nullptr && !(*known)->has_nulls()) return *known;
  const ColumnPtr* const names = batch.find(kAttachedNames);
  const ColumnPtr* const lines = batch.find(kRaw);
  if (lines == nullptr) return nullptr;
  const NameLists lists(names == nullptr ? nullptr : names->get(), batch.rows());
  const std::vector<LineMarks> marks(lists.lists.begin(), lists.lists.end());
  LineComparer comparer(batch);
  LabelColumn notes;
  const std::span<const std::string_view> texts = (*lines)->string_values();
  const bool has_plain_lines = (*lines)->kind() == Kind::kString && !(*lines)->has_nulls();
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    // The lines lie far apart, and nothing has read them since they came.
    const std::string_view next = row + 8 < texts.size() ? texts[row + 8].substr(0, 512) : "";
    for (std::size_t at = 0; at < next.size(); at += 64) __builtin_prefetch(&next[at]);
    const ValueView line = has_plain_lines ? ValueView::string(texts[row]) : (*lines)->view(row);
    const auto& [spacing, line_end, may_be_envelope] = marks[lists.list_of_row[row]];
    // Lost white space can decide whether a line is an envelope.
    const bool is_unclear = may_be_envelope && (!spacing.empty() || !line_end.empty());
    if (known != nullptr && (*known)->view(row).type() == Type::kString)
      notes.append((*known)->view(row).as_string());
    else if (is_unclear || line.type() != Type::kString)
      notes.append_null();
    else
      notes.append(comparer.notes_of(line.as_string(), row, may_be_envelope));
  }
  return notes.finish();
}

}  // namespace lynxdb::event
