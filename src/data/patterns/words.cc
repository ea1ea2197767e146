#include "data/patterns/words.h"

#include "data/patterns/characters.h"
#include "platform/base/byte_set.h"

namespace lynxdb::patterns {
namespace {

constexpr bool divides_list(char c) { return c == ',' || c == ';' || c == '|'; }

}  // namespace

Words words_of(std::string_view text) {
  static constexpr base::ByteSet kEndsWord = base::byte_set(" ", divides_list);
  Words words;
  words.reserve(static_cast<std::size_t>(std::ranges::count(text, ' ')) + 1);
  for (std::size_t begin = 0, end = 0; begin < text.size(); begin = end) {
    while (end < text.size() && !base::is_in(kEndsWord, text[end])) ++end;
    while (end < text.size() && divides_list(text[end])) ++end;
    if (is_at(text, end, ' ')) ++end;
    words.push_back(text.substr(begin, end - begin));
  }
  return words;
}

bool is_placeholder(std::string_view word) {
  return is_among(word, {"<*>", "<time>", "<host>", "<uuid>", "<email>", "<url>", "<path>",
                         "<size>", "<duration>"});
}

bool has_placeholder(std::string_view word) {
  for (std::size_t at = word.find('<'); at != kNowhere; at = word.find('<', at + 1))
    if (is_placeholder(word.substr(at, run_length(word, at + 1, ~kBorder) + 2))) return true;
  return false;
}

bool is_plain(std::string_view word) {
  const auto is_letter = [](char c) {
    return has_any(class_of(c), kLetter) || static_cast<unsigned char>(c) > '~';
  };
  return std::ranges::any_of(word, is_letter) && !has_placeholder(word);
}

bool is_name(std::string_view word) {
  const auto joins = [](char c) {
    return c == '$' ||
           has_any(class_of(c), kDot | kUnderscore | kSlash | kAt | kBackslash | kMinus);
  };
  bool has_begun = false;
  for (std::size_t at = 0; at < word.size(); ++at) {
    if (joins(word[at])) continue;
    if (has_begun && joins(word[at - 1]) && word[at] != ' ' && !divides_list(word[at])) return true;
    has_begun = word[at] != ' ';
  }
  return false;
}

Frame::Frame(const Words& words) : start(words.front()) {
  for (const std::string_view word : words)
    start = {start.begin(), std::ranges::mismatch(start, word).in1};
  start = start.substr(0, start.find_last_of("=:([{\"'/") + 1);
  end = words.front().substr(start.size());
  for (std::string_view word : words) {
    word.remove_prefix(start.size());
    end = {std::mismatch(end.rbegin(), end.rend(), word.rbegin(), word.rend()).first.base(),
           end.end()};
  }
  end.remove_prefix(std::min(end.size(), end.find_first_of(" )]}\"',;|:.!?%")));
}

}  // namespace lynxdb::patterns
