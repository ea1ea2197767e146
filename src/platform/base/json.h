// Reads JSON whose shape is known: requests, responses, tokens and state files. Log lines have
// their own reader in data/event/parse.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::base {

struct JsonOptions {
  std::size_t depth_max = 1024;  // Of nested arrays and objects.
  // A tree takes about 100 bytes per value. With this limit, only the root's children are kept.
  // What they contain is validated, and can be parsed from their source().
  std::optional<std::size_t> children_max{};
  // An escape for half a surrogate pair normally reads as U+FFFD, so two names could become one.
  bool refuses_lone_surrogates = false;
};

// An immutable value. It shares ownership of its document, so it is cheap to copy, outlives the
// root and may be used from any thread. Access never fails: a value that is missing or has another
// type reads as empty, or as `otherwise`.
class Json {
 public:
  enum class Kind : std::uint8_t { kMissing, kNull, kBool, kNumber, kString, kArray, kObject };

  Json() = default;
  // Missing if parse() would fail.
  explicit Json(std::string_view text);
  // Takes any bytes, and accepts RFC 8259 in UTF-8, with numbers of any size. Errors: kParse, and
  // kOutOfBudget for children_max. Their messages complete the sentence "the text is ...".
  static Result<Json> parse(std::string_view text, const JsonOptions& options = {});

  Kind kind() const;
  bool is_missing() const { return kind() == Kind::kMissing; }
  bool has_value() const { return !is_missing() && kind() != Kind::kNull; }
  bool is_bool() const { return kind() == Kind::kBool; }
  bool is_number() const { return kind() == Kind::kNumber; }
  bool is_string() const { return kind() == Kind::kString; }
  bool is_array() const { return kind() == Kind::kArray; }
  bool is_object() const { return kind() == Kind::kObject; }
  bool is_true() const { return source() == "true"; }

  // The first member of that name.
  Json operator[](std::string_view name) const;
  // Of an object, in order and with duplicates.
  std::vector<Json> members() const;
  // Of an array.
  std::vector<Json> items() const;
  // The items that are strings.
  std::vector<std::string> texts() const;

  std::string text(std::string_view otherwise = "") const;
  // Also `otherwise` beyond the range of a double.
  double number(double otherwise = 0) const;
  // Of a number that is written as digits only, and fits.
  std::optional<std::uint64_t> count() const;
  // As source(), without the spaces between tokens.
  std::string compact(std::string_view otherwise = "") const;

  // These two are valid as long as any value of the document.
  std::string_view name() const;    // Of a member.
  std::string_view source() const;  // The JSON as it was written.

 private:
  struct Node;
  class Builder;

  explicit Json(std::shared_ptr<const Node> node) : node_(std::move(node)) {}
  std::vector<Json> children() const;

  std::shared_ptr<const Node> node_;
};

// Whether JSON would read it as the number that it is written as: not 007, .5 or 1.
bool is_json_number(std::string_view text);

}  // namespace lynxdb::base
