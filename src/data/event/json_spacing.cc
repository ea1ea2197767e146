#include "data/event/json_spacing.h"

#include <array>
#include <bit>
#include <charconv>
#include <cstdint>
#include <cstring>

namespace lynxdb::event {
namespace {

// One space wherever a token follows one of `after`, or comes before one of `before`.
struct SpacingStyle {
  std::string_view after;
  std::string_view before;
};

// Stored as `a`, `b` and so on, so styles can only be appended.
constexpr std::array<SpacingStyle, 8> kSpacingStyles = {{{",:", ""},
                                                         {":", ""},
                                                         {",", ""},
                                                         {"{,:", "}"},
                                                         {"{[,:", "}]"},
                                                         {",:", ":"},
                                                         {"{[,:", "}]:"},
                                                         {"{[,:", "}]:,"}}};

// For each byte, a bit for each style.
constexpr std::array<std::uint8_t, 256> styles_by_byte(std::string_view SpacingStyle::* side) {
  std::array<std::uint8_t, 256> styles{};
  for (std::size_t style = 0; style < kSpacingStyles.size(); ++style)
    for (const char c : kSpacingStyles[style].*side)
      styles[static_cast<unsigned char>(c)] |= static_cast<std::uint8_t>(1U << style);
  return styles;
}

unsigned styles_with_space(char left, char right) {
  static constexpr auto kAfter = styles_by_byte(&SpacingStyle::after);
  static constexpr auto kBefore = styles_by_byte(&SpacingStyle::before);
  return kAfter[static_cast<unsigned char>(left)] | kBefore[static_cast<unsigned char>(right)];
}

std::size_t end_of_quoted(std::string_view json, std::size_t at) {
  while ((at = json.find('"', at + 1)) != std::string_view::npos) {
    std::size_t slashes = 0;
    while (json[at - 1 - slashes] == '\\') ++slashes;
    if (slashes % 2 == 0) return at + 1;
  }
  return json.size();
}

// Visits each place between two tokens, one of which is punctuation, as the range of its spaces.
void for_each_gap(std::string_view json, const auto& visit) {
  for (std::size_t at = 0; at < json.size();) {
    at = json[at] == '"' ? end_of_quoted(json, at) : at + 1;
    const std::size_t begin = at;
    while (at < json.size() && is_token_space(json[at])) ++at;
    if (at < json.size() && (is_json_punctuation(json[begin - 1]) || is_json_punctuation(json[at])))
      visit(begin, at);
  }
}

// Much faster than telling strings from the rest.
bool may_have_spacing(std::string_view json) {
  for (const char c : {'\n', '\t', '\r'})
    if (json.find(c) != std::string_view::npos) return true;
  for (std::size_t at = json.find(' ', 1); at < json.size() - 1; at = json.find(' ', at + 1))
    if (is_json_punctuation(json[at - 1]) || is_json_punctuation(json[at + 1])) return true;
  return false;
}

// For each gap with spaces, the number of empty gaps before it and its spaces; then the number of
// those that remain.
std::string listed_spacing(std::string_view json) {
  std::string code;
  std::size_t empty = 0;
  for_each_gap(json, [&](std::size_t begin, std::size_t end) {
    if (begin == end) {
      ++empty;
    } else if (code.size() <= kSpacingBytesMax) {
      code.append(std::to_string(empty)).append(json.substr(begin, end - begin));
      empty = 0;
    }
  });
  code += std::to_string(empty);
  return code.size() <= kSpacingBytesMax ? code : std::string();
}

class ListedSpacing {
 public:
  explicit ListedSpacing(std::string_view code) : rest_(code) { read_count(); }

  std::string_view next_gap() {
    if (empty_ > 0) {
      --empty_;
      return {};
    }
    const std::string_view spaces = rest_.substr(0, rest_.find_first_not_of(" \t\r\n"));
    rest_.remove_prefix(spaces.size());
    fits_ = fits_ && !spaces.empty();
    read_count();
    return spaces;
  }
  bool has_fitted() const { return fits_ && empty_ == 0 && rest_.empty(); }

 private:
  void read_count() {
    const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), empty_);
    fits_ = fits_ && error == std::errc();
    rest_.remove_prefix(static_cast<std::size_t>(end - rest_.data()));
  }

  std::string_view rest_;
  std::size_t empty_ = 0;
  bool fits_ = true;
};

// `out` has room for the text and all that `spaces_at` gives.
std::string_view spaced_copy(std::string_view compact, char* out, const auto& spaces_at) {
  std::size_t size = 0;
  std::size_t copied = 0;
  const auto append = [&](std::string_view text) {
    std::memcpy(out + size, text.data(), text.size());
    size += text.size();
  };
  for_each_gap(compact, [&](std::size_t begin, std::size_t end) {
    const std::string_view spaces = spaces_at(begin);
    if (spaces.empty() || begin != end) return;
    append(compact.substr(copied, begin - copied));
    append(spaces);
    copied = begin;
  });
  append(compact.substr(copied));
  return {out, size};
}

}  // namespace

std::string spacing_of(std::string_view json) {
  if (!may_have_spacing(json)) return {};
  unsigned styles = 0xff;
  bool has_spaces = false;
  for_each_gap(json, [&](std::size_t begin, std::size_t end) {
    const unsigned spaced = styles_with_space(json[begin - 1], json[end]);
    has_spaces = has_spaces || begin != end;
    styles &= begin == end ? ~spaced : end == begin + 1 && json[begin] == ' ' ? spaced : 0;
  });
  if (!has_spaces) return {};
  if (styles == 0) return listed_spacing(json);
  return {static_cast<char>('a' + std::countr_zero(styles))};
}

std::string_view with_spacing(std::string_view compact, std::string_view spacing, Arena& arena) {
  if (spacing.empty() || !compact.starts_with('{') || !compact.ends_with('}')) return compact;
  const auto style = static_cast<std::size_t>(spacing.front() - 'a');
  if (style < kSpacingStyles.size()) {
    return spaced_copy(compact, arena.allocate(2 * compact.size()), [&](std::size_t at) {
      return std::string_view(" ", (styles_with_space(compact[at - 1], compact[at]) >> style) & 1U);
    });
  }
  ListedSpacing listed(spacing);
  const std::string_view spaced =
      spaced_copy(compact, arena.allocate(compact.size() + spacing.size()),
                  [&](std::size_t /*at*/) { return listed.next_gap(); });
  return listed.has_fitted() ? spaced : compact;
}

}  // namespace lynxdb::event
