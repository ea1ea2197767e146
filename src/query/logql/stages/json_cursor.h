// Reads JSON as leniently as Loki does, which event::JsonReader does not: numbers and the insides
// of skipped containers are not checked, strings may hold any bytes, and an object may end in a
// comma and be followed by anything.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/ascii.h"
#include "query/logql/stages/field_text.h"

namespace lynxdb::logql::stages {

inline constexpr std::string_view kNoJsonObject = "the line is not a JSON object";
inline constexpr std::string_view kBrokenJson = "the line is not valid JSON";

struct JsonValue {
  enum class Kind : std::uint8_t { kString, kNull, kNumberOrBoolean, kArray, kObject };
  Kind kind = Kind::kNull;
  RawText raw{};
};

// After a function has returned false, the position means nothing.
class JsonCursor {
 public:
  explicit JsonCursor(std::string_view text) : at_(text.data()), end_(text.data() + text.size()) {}

  // The next byte that is no space, or NUL.
  char peek() {
    while (at_ != end_ && is_blank(*at_)) ++at_;
    return at_ == end_ ? '\0' : *at_;
  }
  bool take(char c) {
    if (peek() != c) return false;
    ++at_;
    return true;
  }

  bool read_value(JsonValue& out) {
    const char first = peek();
    if (first == '{' || first == '[') return read_container(out);
    if (!take('"')) return read_word(out);
    out.kind = JsonValue::Kind::kString;
    return take_quoted(at_, end_, out.raw);
  }

  // Reads an object. `visit(key)` must read the member's value, or return false to stop.
  template <typename Visit>
  bool read_members(event::Arena& arena, Visit visit) {
    if (!take('{')) return false;
    while (!take('}')) {
      RawText key;
      if (!take('"') || !take_quoted(at_, end_, key) || !take(':')) return false;
      if (key.has_escapes && !has_valid_escapes(key.text)) return false;
      if (!visit(key.has_escapes ? field_value(key, arena) : key.text)) return false;
      if (!take(',')) return take('}');
    }
    return true;
  }

 private:
  static bool is_blank(char c) { return c == ' ' || c == '\n' || c == '\r' || c == '\t'; }

  bool read_container(JsonValue& out) {
    const char* const begin = at_;
    const char open = *at_;
    const char close = open == '{' ? '}' : ']';
    RawText string;
    for (std::size_t depth = 0; at_ != end_;) {
      const char c = *at_++;
      if (c == '"' && !take_quoted(at_, end_, string)) return false;
      if (c == open) ++depth;
      if (c != close || --depth > 0) continue;
      out = {open == '{' ? JsonValue::Kind::kObject : JsonValue::Kind::kArray, {{begin, at_}}};
      return true;
    }
    return false;
  }

  bool read_word(JsonValue& out) {
    const char* const begin = at_;
    while (at_ != end_ && *at_ != ',' && *at_ != '}' && *at_ != ']' && !is_blank(*at_)) ++at_;
    const std::string_view word(begin, at_);
    if (word.empty()) return false;
    out = {word == "null" ? JsonValue::Kind::kNull : JsonValue::Kind::kNumberOrBoolean, {word}};
    return base::is_digit(*begin) || *begin == '-' || word == "true" || word == "false" ||
           word == "null";
  }

  const char* at_;
  const char* end_;
};

// Calls `visit(name, raw value, keys)` for the strings, numbers and booleans of a JSON object and
// the objects in it, at least those that are `wanted`. `name` joins the `keys` with `_`; both are
// valid during the call.
template <typename Visit>
class JsonFlattener {
 public:
  // Beyond these it stops with a problem. The second bounds how much longer than a line the names
  // of its fields can be.
  static constexpr std::size_t kDepthMax = 100;
  static constexpr std::size_t kPrefixBytesMax = 1024;

  JsonFlattener(LineState& state, const WantedFields& wanted, Visit visit)
      : cursor_(state.entry.line),
        name_(state.scratch().text),
        keys_(state.scratch().views),
        arena_(state.arena),
        wanted_(wanted),
        visit_(visit) {}

  // What is wrong with the line, or empty. The fields before a problem have been visited.
  std::string_view run() {
    if (cursor_.peek() != '{') return kNoJsonObject;
    name_.clear();
    keys_.clear();
    return read_object(0) ? std::string_view() : problem_;
  }

 private:
  bool fail(std::string_view problem) {
    problem_ = problem;
    return false;
  }

  bool read_object(std::size_t prefix_bytes) {
    return cursor_.read_members(arena_, [&](std::string_view key) {
      if (++fields_ > kFieldsMax) return fail(kTooManyFields);
      keys_.push_back(key);
      const bool is_read =
          cursor_.peek() == '{' ? read_nested(prefix_bytes) : read_leaf(prefix_bytes);
      keys_.pop_back();
      return is_read;
    });
  }

  void extend_name(std::size_t prefix_bytes) {
    name_.resize(prefix_bytes);
    if (prefix_bytes > 0) name_ += '_';
    append_label_name(keys_.back(), name_);
  }

  bool read_nested(std::size_t prefix_bytes) {
    // In a line that was cut off, an unfinished member gives no fields.
    if (JsonValue whole; keys_.size() == 1 && !JsonCursor(cursor_).read_value(whole)) return false;
    if (keys_.size() == kDepthMax) return fail("the line has more than 100 levels of objects");
    extend_name(prefix_bytes);
    if (name_.size() > kPrefixBytesMax) return fail("an object's name is longer than 1024 bytes");
    return read_object(name_.size());
  }

  bool read_leaf(std::size_t prefix_bytes) {
    JsonValue value;
    if (!cursor_.read_value(value)) return false;
    if (value.kind == JsonValue::Kind::kNull || value.kind == JsonValue::Kind::kArray) return true;
    if (!wanted_.may_end_in(keys_.back())) return true;
    if (prefix_bytes > 0) extend_name(prefix_bytes);
    const std::string_view name = prefix_bytes > 0 ? name_ : label_name_in(keys_.back(), name_);
    if (!name.empty()) visit_(name, value.raw, keys_);
    return true;
  }

  JsonCursor cursor_;
  std::string& name_;
  std::vector<std::string_view>& keys_;
  event::Arena& arena_;
  const WantedFields& wanted_;
  Visit visit_;
  std::size_t fields_ = 0;
  std::string_view problem_ = kBrokenJson;
};

}  // namespace lynxdb::logql::stages
