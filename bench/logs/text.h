// The pieces that made-up log lines are put together from.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "random.h"

// Like fmt::format, but with the arguments evaluated from left to right, as only braces guarantee.
// They draw random numbers, and the logs must not depend on the compiler.
#define FORMAT(pattern, ...)                                                                       \
  std::apply([](const auto&... values) -> std::string { return fmt::format(pattern, values...); }, \
             std::tuple{__VA_ARGS__})
#define PUT(out, ...) static_cast<void>((out) += FORMAT(__VA_ARGS__))

namespace logs {

// All logs are of 1 May 2024. Without a zone.
inline std::string iso_time(std::uint32_t ms_of_day) {
  return fmt::format("2024-05-01T{:02}:{:02}:{:02}.{:03}", ms_of_day / 3'600'000,
                     ms_of_day / 60'000 % 60, ms_of_day / 1000 % 60, ms_of_day % 1000);
}

inline std::string letters(Random& random, std::size_t length, std::string_view alphabet) {
  std::string text(length, ' ');
  for (char& letter : text)
    letter = alphabet[random.below(static_cast<std::uint32_t>(alphabet.size()))];
  return text;
}

inline constexpr std::string_view kBase62 =
    "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

// A made-up word, the same for the same number.
inline std::string word(std::uint32_t number) {
  Random random = Random::of(0, number);
  std::string text;
  for (unsigned syllables = 2 + random.below(3); syllables > 0; --syllables) {
    text += letters(random, 1, "bcdfghklmnprrssttvw");
    text += letters(random, 1, "aaeeeiou");
  }
  return text;
}

inline std::string hex(Random& random, std::size_t length) {
  return letters(random, length, "0123456789abcdef");
}

inline std::string uuid(Random& random) {
  std::string text = hex(random, 36);
  text[8] = text[13] = text[18] = text[23] = '-';
  text[14] = '4';
  return text;
}

inline std::string address(Random random) {
  const std::uint64_t bits = random.next();
  return fmt::format("{}.{}.{}.{}", 11 + bits % 200, bits >> 8U & 255U, bits >> 16U & 255U,
                     1 + (bits >> 24U) % 254);
}

inline std::string email(std::uint32_t person) {
  static constexpr const char* kFirst[] = {"anna", "ben",  "chloe", "dmitri", "elif",  "femi",
                                           "gita", "hugo", "ines",  "jun",    "karim", "lucia"};
  static constexpr const char* kLast[] = {"smith",    "garcia", "mueller", "rossi",
                                          "kowalski", "chen",   "okafor",  "sato",
                                          "dubois",   "silva",  "novak"};
  static constexpr const char* kDomains[] = {"example.com", "example.org", "mail.example.net",
                                             "post.example"};
  Random random = Random::of(1, person);
  const char* first = random.any(kFirst);
  const char* last = random.any(kLast);
  const std::uint32_t number = random.below(10'000);
  return fmt::format("{}.{}{}@{}", first, last, number, random.popular(kDomains));
}

}  // namespace logs
