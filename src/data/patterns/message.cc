#include "data/patterns/message.h"

#include <algorithm>
#include <string>

#include "data/patterns/characters.h"
#include "data/patterns/exceptions.h"
#include "data/patterns/template.h"
#include "data/patterns/words.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"

namespace lynxdb::patterns {
namespace {

bool word_fits(std::string_view word, std::string_view pattern) {
  constexpr std::string_view kAnyPart = "<*>";
  std::size_t blank = pattern.find(kAnyPart);
  if (blank == std::string_view::npos) return word == pattern;
  if (!word.starts_with(pattern.substr(0, blank))) return false;
  for (std::size_t at = 0;; at = word.find(pattern.substr(0, blank))) {
    if (at == std::string_view::npos) return false;
    word.remove_prefix(at + blank);
    pattern.remove_prefix(blank + kAnyPart.size());
    blank = pattern.find(kAnyPart);
    if (blank == std::string_view::npos) return word.ends_with(pattern);
  }
}

}  // namespace

std::string_view head_of_message(std::string_view text) {
  constexpr std::size_t kCharactersMax = 1024;
  text = base::trim_start(text);
  text = text.substr(0, text.find('\n'));
  // Half a word would make a pattern of its own.
  for (std::size_t at = 0, characters = 0; text.size() > kCharactersMax && at < text.size(); ++at)
    if (!base::is_continuation(text[at]) && characters++ == kCharactersMax)
      text = text.substr(0, std::min(at, text.rfind(' ', at)));
  return base::trim_end(text);
}

bool has_pattern(std::string_view message, std::string_view pattern) {
  const std::string own = template_of(head_of_message(message));
  const Words words = words_of(own);
  if (std::ranges::equal(words, words_of(pattern), word_fits)) return true;
  if (pattern.find(">=") != kNowhere) {
    const std::string joined = with_keys_as_units(own);
    if (std::ranges::equal(words_of(joined), words_of(pattern), word_fits)) return true;
  }
  const auto [head, exception] = split_exception(pattern);
  return !exception.empty() && std::ranges::equal(words, words_of(head), word_fits) &&
         hidden_root_exception(message) == exception;
}

std::vector<std::string> required_words(std::string_view pattern) {
  constexpr std::size_t kWordsMax = 8;
  constexpr std::size_t kBytesMin = 3;
  constexpr std::string_view kPlaceholders = "time host uuid email url path size duration";
  std::vector<std::string> words;
  for (std::size_t at = 0; at < pattern.size(); ++at) {
    std::size_t end = at;
    while (end < pattern.size() && (has_any(class_of(pattern[end]), kWord | kMinus))) ++end;
    const std::string_view word = pattern.substr(at, end - at);
    if (word.size() >= kBytesMin && kPlaceholders.find(word) == kNowhere) words.emplace_back(word);
    at = end;
  }
  std::ranges::sort(words, [](const std::string& a, const std::string& b) {
    return a.size() != b.size() ? a.size() > b.size() : a < b;
  });
  words.resize(std::min(words.size(), kWordsMax));
  return words;
}

}  // namespace lynxdb::patterns
