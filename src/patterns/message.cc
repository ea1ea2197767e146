#include "patterns/message.h"

#include <algorithm>
#include <string>

#include "base/ascii.h"
#include "patterns/template.h"
#include "patterns/words.h"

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
  while (!text.empty() && base::is_space(text.front())) text.remove_prefix(1);
  text = text.substr(0, text.find('\n'));
  // Half a word would make a pattern of its own.
  for (std::size_t at = 0, characters = 0; text.size() > kCharactersMax && at < text.size(); ++at)
    if ((static_cast<unsigned char>(text[at]) & 0xc0U) != 0x80U && characters++ == kCharactersMax)
      text = text.substr(0, std::min(at, text.rfind(' ', at)));
  while (!text.empty() && base::is_space(text.back())) text.remove_suffix(1);
  return text;
}

bool has_pattern(std::string_view message, std::string_view pattern) {
  const std::string own = template_of(head_of_message(message));
  return std::ranges::equal(words_of(own), words_of(pattern), word_fits);
}

}  // namespace lynxdb::patterns
