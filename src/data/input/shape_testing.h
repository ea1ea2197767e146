// For tests: what an input becomes, however it is cut.
#pragma once

#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "data/input/shape.h"

namespace lynxdb::input {

inline std::string converted(Converter& converter, std::string_view text, std::size_t piece_bytes) {
  std::string out;
  for (std::size_t at = 0; at < text.size(); at += piece_bytes)
    converter.take(text.substr(at, piece_bytes), out);
  converter.end(out);
  return out;
}

// As its beginning says, in pieces of several sizes.
inline std::string lines_of(std::string_view text) {
  const auto shape = look_at({.text = text.substr(0, kBeginningBytes), .is_all = true});
  if (!shape.has_value()) return shape.error().message;
  const std::string lines = converted(*make_converter(*shape), text, text.size() + 1);
  for (const std::size_t piece_bytes : {1U, 7U, 1000U})
    EXPECT_EQ(converted(*make_converter(*shape), text, piece_bytes), lines);
  return lines;
}

inline Kind kind_of(std::string_view text) { return look_at({.text = text, .is_all = true})->kind; }

}  // namespace lynxdb::input
