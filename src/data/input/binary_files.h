// Files that hold no text: what they are, and how their content becomes text.
#pragma once

#include <optional>
#include <string_view>

namespace lynxdb::input {

struct BinaryFile {
  std::string_view what;    // "a workbook of Excel"
  std::string_view advice;  // What to do instead.
};

// By the first bytes (512 or more, unless there are fewer).
std::optional<BinaryFile> binary_file(std::string_view start);

}  // namespace lynxdb::input
