// The values that a template computes with, and the memory and work of rendering one line.
#pragma once

#include <cstddef>
#include <cstdint>
#include <forward_list>
#include <map>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::logql::templates {

inline constexpr std::size_t kTextBytesMax = std::size_t{1} << 20U;
// Work is counted in bytes read or written. One step of evaluation counts as this many.
inline constexpr std::size_t kStepWork = 64;

using Nil = std::monostate;

struct Integer {
  enum class Type : std::uint8_t { kInt, kInt64, kByte };  // Go's printf shows the difference.
  std::int64_t value = 0;
  Type type = Type::kInt;
};

struct Time {
  std::int64_t seconds = 0;
  std::int32_t nanos = 0;
  std::int32_t offset_s = 0;
  std::string_view zone = "UTC";  // Empty if only the offset is known.
};

struct List;
struct Map;

// Borrows from the input, the template or the Scratch.
using Value =
    std::variant<Nil, bool, Integer, double, std::string_view, Time, const List*, const Map*>;

struct List {
  std::vector<Value> items;
};

struct Map {
  std::map<std::string_view, Value> members;
  bool is_labels = false;

  // A missing label is the empty string, a missing member of JSON is nil.
  Value at(std::string_view key) const;
};

std::string_view type_name(const Value& value);  // As in Go.
bool is_true(const Value& value);

Error render_error(std::string message);

// Owns the values of one rendering, and ends it when its work is used up.
class Scratch {
 public:
  explicit Scratch(std::size_t work_max) : work_left_(work_max) {}

  Result<> spend(std::size_t work);
  std::size_t work_left() const { return work_left_; }
  // For a text that is about to be made, or has just grown.
  static Result<> check_size(std::size_t bytes);

  Result<std::string_view> keep(std::string text);
  List& new_list() { return lists_.emplace_front(); }
  Map& new_map() { return maps_.emplace_front(); }

 private:
  std::size_t work_left_;
  std::forward_list<std::string> texts_;
  std::forward_list<List> lists_;
  std::forward_list<Map> maps_;
};

struct Rune {
  std::int32_t code = 0xfffd;
  std::size_t bytes = 1;

  bool is_malformed() const { return code == 0xfffd && bytes == 1; }
};

// As in Go, a malformed byte is U+FFFD. `text` is not empty.
Rune first_rune(std::string_view text);
std::size_t count_runes(std::string_view text);
std::string_view first_runes(std::string_view text, std::size_t count);

}  // namespace lynxdb::logql::templates
