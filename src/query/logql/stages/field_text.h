// From the keys and values in a line to the names and values of labels.
#pragma once

#include <bit>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/column.h"
#include "platform/base/byte_block.h"
#include "query/logql/stages/compiled_stage.h"

namespace lynxdb::logql::stages {

// A value or a key as it stands in the line, without its quotes.
struct RawText {
  std::string_view text{};
  bool has_escapes = false;
};

// Reads from behind an opening quote to behind the closing one. False, and at `end`, without one.
inline bool take_quoted(const char*& at, const char* end, RawText& out) {
  constexpr auto kBlock = static_cast<std::ptrdiff_t>(base::kShortBlockBytes);
  out.has_escapes = false;
  for (const char* p = at; p != end;) {
    if (end - p >= kBlock) {
      const std::uint32_t special = base::short_special_in_json(p);
      p += special == 0 ? kBlock : std::countr_zero(special);
      if (special == 0) continue;
    }
    if (*p == '"') {
      out.text = {at, p};
      at = p + 1;
      return true;
    }
    if (*p++ == '\\' && p != end) {
      out.has_escapes = true;
      ++p;
    }
  }
  at = end;
  return false;
}

// Whether all escapes are those of JSON, or with `allows_apostrophe` also `\'`.
bool has_valid_escapes(std::string_view text, bool allows_apostrophe = false);

// Unescaped, with a space for each U+FFFD and for what is not UTF-8. Empty if an escape is invalid.
std::string_view field_value(const RawText& raw, event::Arena& arena);

// Letters, digits and `_`, and no digit first.
bool is_label_name(std::string_view text);

// Appends `key` without the spaces around it, by the rule of label_name_of().
void append_label_name(std::string_view key, std::string& name);

// The label name for `key`: itself if it is one, else in `buffer`.
inline std::string_view label_name_in(std::string_view key, std::string& buffer) {
  if (is_label_name(key)) return key;
  buffer.clear();
  append_label_name(key, buffer);
  return buffer;
}

// The fields that a parser must extract when the line decides their names.
class WantedFields {
 public:
  struct Field {
    std::string name;
    bool is_read = false;
    bool is_read_with_suffix = false;

    // False if the entry's other labels keep this field from becoming a label that is read.
    bool matters(LineState& state) const;
  };

  WantedFields() { last_bytes_.set(); }  // All of them.
  // Claims the fields in `needs`.
  explicit WantedFields(Needs& needs);

  bool is_all() const { return is_all_; }
  bool is_none() const { return !is_all_ && fields_.empty(); }
  std::span<const Field> fields() const { return fields_; }  // Unless is_all().
  std::vector<std::string> names() const;                    // Of those.
  bool any_matters(LineState& state) const;

  // Notes in `needs` that they are read from the line.
  void read_as(event::LineSyntax syntax, Needs& needs);
  // Sets them from Entry::line_fields. Returns whether the line has the syntax.
  bool set_stored(LineState& state) const;

  // False if no wanted name ends in this key. Much cheaper than making the name.
  bool may_end_in(std::string_view key) const {
    return key.empty() || last_bytes_[static_cast<unsigned char>(key.back())];
  }
  // A text equal to `name` that lives as long as the entry; empty if the field is not wanted.
  std::string_view keep(std::string_view name, const LineState& state) const;

 private:
  std::vector<Field> fields_;
  std::bitset<256> last_bytes_;
  bool is_all_ = true;
  std::size_t first_stored_ = 0;
};

}  // namespace lynxdb::logql::stages
