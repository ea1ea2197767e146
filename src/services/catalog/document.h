// YAML or JSON text as a tree that remembers its line numbers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::catalog {

inline constexpr std::size_t kDocumentBytesMax = std::size_t{64} << 10U;

// Something about a valid document that its author should know.
struct Warning {
  std::string text;
  std::size_t line = 0;  // 0: it is about the whole document.

  std::string message() const;  // "line 3: TEXT", or TEXT.
};
using Warnings = std::vector<Warning>;

// All errors are kInvalidArgument, and have a line (Error::at_line).
struct Node {
  enum class Type : std::uint8_t { kNull, kScalar, kList, kMap };

  Type type = Type::kNull;
  std::size_t line = 1;
  std::string key{};   // Of a member of a map.
  std::string text{};  // Of a scalar, as written: nothing is converted.
  std::vector<Node> children{};

  // The member of a map, or null.
  const Node* find(std::string_view name) const;
  Result<std::string> scalar() const;
  // Checks that this is a map without other keys, and suggests the nearest one.
  Result<> allow_keys(std::initializer_list<std::string_view> names) const;
  Error error(std::string_view message, std::string remedy = {}) const;
  // The same result, with its error at this node's line.
  template <typename T>
  Result<T> located(Result<T> result) const {
    if (result) return result;
    return error(result.error().message, result.error().suggestion);
  }
};

// The same error without its line, for a document that the user did not write.
Error without_line(const Error& error);

// Parses one document from any bytes, with bounded size, depth and alias expansion.
Result<Node> parse_document(std::string_view text, std::size_t first_line = 1,
                            std::size_t bytes_max = kDocumentBytesMax);

struct DocumentText {
  std::string_view text;
  std::size_t first_line = 1;
};

// Splits a file at its `---` lines. Parts that have only comments join a neighbour.
std::vector<DocumentText> split_documents(std::string_view file);

}  // namespace lynxdb::catalog
