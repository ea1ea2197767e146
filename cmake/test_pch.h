// Precompiled for every test program.
#pragma once
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include "pch.h"  // IWYU pragma: export

#if defined(__clang__)
namespace lynxdb::pch {

// Never called; see pch/platform.h.
template <typename... T>
void instantiate_assertions(const T&... values) {
  const auto compare = [](const auto& value) {
    EXPECT_EQ(value, value);
    EXPECT_LT(value, value);
    EXPECT_THAT(std::vector{value}, ::testing::ElementsAre(value));
  };
  (compare(values), ...);
}

inline void instantiate_tests(const std::string& text) {
  instantiate_assertions(text, 1, 1U, 1L, 1UL, 1.0);
  EXPECT_THAT(text, ::testing::HasSubstr(""));
  EXPECT_THAT(text, ::testing::Not(::testing::HasSubstr("")));
}

}  // namespace lynxdb::pch
#endif
