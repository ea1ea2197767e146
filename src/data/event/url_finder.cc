#include "data/event/url_finder.h"

#include <algorithm>
#include <array>

#include "platform/base/ascii.h"
#include "platform/base/byte_set.h"

namespace lynxdb::event {
namespace {

// How much of the line before a URL is searched for its quotes and separators.
constexpr std::size_t kUrlContextBytes = 128;
// How far ahead the end of a URL is looked for.
constexpr std::size_t kTargetBytesMax = 2048;

bool is_among(char c, std::string_view chars) { return chars.find(c) != std::string_view::npos; }

bool is_url_name_char(char c) {
  static constexpr base::ByteSet kNameChars = base::byte_set(
      "._-%~+@$", [](char byte) { return (byte & 0x80) != 0 || base::is_alphanumeric(byte); });
  return base::is_in(kNameChars, c);
}

// `?key=`, `?flag&`, `?ids[]=`
bool begins_url_query(std::string_view text) {
  const std::string_view::iterator end =
      std::find_if_not(text.begin() + 1, text.end(), is_url_name_char);
  return end != text.end() && (*end == '&' || (end != text.begin() + 1 && is_among(*end, "=[")));
}

// Whether the last word is a plain `key=`.
bool ends_with_plain_key(std::string_view before) {
  if (!before.ends_with('=')) return false;
  before.remove_suffix(1);
  while (!before.empty() && is_url_name_char(before.back())) before.remove_suffix(1);
  return before.empty() || before.back() == ' ';
}

// `GET ` or `GET "`
bool ends_with_http_method(std::string_view before) {
  constexpr std::array<std::string_view, 7> kMethods = {"GET",   "POST", "PUT",    "DELETE",
                                                        "PATCH", "HEAD", "OPTIONS"};
  if (before.ends_with('"')) before.remove_suffix(1);
  if (!before.ends_with(' ')) return false;
  while (before.ends_with(' ')) before.remove_suffix(1);
  return std::ranges::any_of(kMethods, [before](auto method) { return before.ends_with(method); });
}

// `GET api` or `example.com` before a slash. Not `[main`, as in `[main/INFO]`.
bool ends_with_relative_url(std::string_view before) {
  const std::string_view word = before.substr(before.rfind(' ') + 1);
  if (word.empty() || !base::is_alpha(word.front()) || !std::ranges::all_of(word, is_url_name_char))
    return false;
  before.remove_suffix(word.size());
  return word.find('.') != std::string_view::npos || ends_with_http_method(before);
}

// Whether the line separates its own items with `c`. The comma of `10:00:00,123` does not count.
bool separates_items(std::string_view before, char c) {
  for (std::size_t at = before.find(c); at != std::string_view::npos; at = before.find(c, at + 1)) {
    if (at + 1 == before.size()) return true;
    const bool is_in_number =
        c == ',' && at > 0 && base::is_digit(before[at - 1]) && base::is_digit(before[at + 1]);
    if (before[at + 1] != ' ' && !is_in_number) return true;
  }
  return false;
}

// Whether `c` closes a quote or bracket that is open before the URL, or ends the URL's item.
bool closes_url(std::string_view before, char c) {
  const auto is_open = [&](char opener) { return before.rfind(opener) + 1 > before.rfind(c) + 1; };
  switch (c) {
    case ',':
    case ';':
    case '|':
      return !before.ends_with('"') && separates_items(before, c);
    case '"':
    case '\'':
      return before.ends_with(c) || std::ranges::count(before, c) % 2 == 1;
    case ']':
      return is_open('[');
    case ')':
      return is_open('(');
    case '>':
      return is_open('<');
    default:
      return false;
  }
}

// Until it `is_certain` to be a URL, a path ends at the first unusual character.
std::size_t skip_url_text(std::string_view text, std::size_t at, std::string_view before,
                          bool is_certain) {
  int depth = 0;  // Of the URL's own brackets.
  for (; at < text.size() && !base::is_space(text[at]); ++at) {
    const char c = text[at];
    if (is_url_name_char(c) || c == '/' || c == '=') continue;
    is_certain = is_certain || c == '?' || c == '#' || c == '&';
    if (!is_certain) break;
    if (is_among(c, "[({")) {
      ++depth;
    } else if (depth > 0) {
      depth -= is_among(c, "])}") ? 1 : 0;
    } else if (closes_url(before, c) && text[at - 1] != '\\') {
      break;
    }
  }
  return at;
}

// Whether a value belongs to a line that separates its pairs with spaces, like logfmt.
bool is_among_spaced_pairs(std::string_view before, std::string_view after) {
  if (!before.ends_with('=')) return false;
  const std::size_t key = before.rfind(' ');
  if (key != std::string_view::npos && before.find('=') < key) return true;
  after = after.substr(0, kTargetBytesMax);
  const std::size_t space = after.find(' ');
  return space != std::string_view::npos && after.find('=', space) < after.find(' ', space + 1);
}

// The end of the URL that has the `/` or `?` at `mark`; 0 if there is none.
std::size_t end_of_url(std::string_view text, std::size_t mark) {
  const std::size_t context = std::min(mark, kUrlContextBytes);
  std::string_view before = text.substr(mark - context, context);
  // A plain path may be a file's name before other text, as in `/var/log/app.log:ERROR`.
  bool is_certain = false;
  if (text[mark] == '?') {
    if (!begins_url_query(text.substr(mark))) return 0;
  } else if (before.ends_with(':') && text.substr(mark).starts_with("//")) {
    before.remove_suffix(1);
    while (!before.empty() && base::is_alphanumeric(before.back())) before.remove_suffix(1);
    is_certain = before.find(' ') != std::string_view::npos ||
                 is_among_spaced_pairs(before, text.substr(mark));
    mark = std::min(text.find_first_of("/? \t\r\n\"',;|])>", mark + 2), text.size());
  } else if (before.empty() || is_among(before.back(), " \t\n\"'=([<,;|:")) {
    is_certain = before.ends_with('"') || ends_with_http_method(before) ||
                 is_among_spaced_pairs(before, text.substr(mark));
  } else if (ends_with_relative_url(before)) {
    is_certain = ends_with_http_method(before.substr(0, before.rfind(' ') + 1));
  } else {
    return 0;
  }
  mark = skip_url_text(text, mark, before, is_certain);
  // In a request line the target ends only at the protocol, whatever marks it contains.
  const std::size_t space = text.substr(0, mark + kTargetBytesMax).find(' ', mark);
  const bool is_request_line =
      space != std::string_view::npos && text.substr(space).starts_with(" HTTP/");
  return is_request_line && ends_with_http_method(before) ? space : mark;
}

}  // namespace

bool UrlFinder::search(std::size_t at) {
  // The first parameter of a query string needs no search.
  if (text_[at - 1] == '?' && begins_url_query(text_.substr(at - 1))) return true;
  // Nor does the start of a pair's value.
  if (ends_with_plain_key(text_.substr(0, at))) return false;
  if (!has_marks_) {
    has_marks_ = true;
    next_slash_ = text_.find('/');
    next_question_ = text_.find('?');
  }
  while (at >= url_end_) {
    const std::size_t mark = std::min(next_slash_, next_question_);
    if (mark >= at) return false;
    url_end_ = end_of_url(text_, mark);
    const std::size_t from = std::max(url_end_, mark + 1);
    if (next_slash_ < from) next_slash_ = text_.find('/', from);
    if (next_question_ < from) next_question_ = text_.find('?', from);
  }
  return true;
}

}  // namespace lynxdb::event
