#include "data/event/parse/key_value.h"

#include <algorithm>
#include <array>
#include <cstring>

#include "platform/base/ascii.h"
#include "platform/base/text.h"

namespace lynxdb::event {
namespace {

enum CharClass : unsigned char {
  kKeyStart = 1,   // [A-Za-z_]
  kKeyChar = 2,    // [A-Za-z0-9_.-]
  kBeforeKey = 4,  // May stand before a key.
  kEndsBare = 8,   // Ends a bare value.
  kTrimmed = 16,   // Does not belong to a bare value when it ends it.
  kOpens = 32,     // An opening bracket.
};

constexpr std::string_view kOpeningBrackets = "([{<";
constexpr std::string_view kClosing = ")]}>";

// auditd writes it before the fields that its ENRICHED format adds.
constexpr char kGroupSeparator = '\x1d';

constexpr std::array<unsigned char, 256> make_classes() {
  std::array<unsigned char, 256> table{};
  const auto mark = [&](std::string_view chars, unsigned char with) {
    for (const char c : chars) {
      unsigned char& cell = table[static_cast<unsigned char>(c)];
      cell = static_cast<unsigned char>(cell | with);
    }
  };
  mark("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_", kKeyStart | kKeyChar);
  mark("0123456789.-", kKeyChar);
  mark(" \t\n\v\f\r", kBeforeKey | kEndsBare);
  mark(",;|", kBeforeKey | kEndsBare);
  mark({&kGroupSeparator, 1}, kBeforeKey | kEndsBare);
  mark("&?([{<\"'`", kBeforeKey);
  mark(")]}>\"':,", kTrimmed);
  mark(kOpeningBrackets, kOpens);
  return table;
}
constexpr std::array<unsigned char, 256> kClasses = make_classes();

bool is(char c, CharClass what) { return (kClasses[static_cast<unsigned char>(c)] & what) != 0; }
using base::is_digit;

// "007" and "-01" are names of things, not numbers.
bool has_leading_zero(std::string_view text) {
  if (!text.empty() && (text[0] == '-' || text[0] == '+')) text.remove_prefix(1);
  return text.size() > 1 && text[0] == '0' && is_digit(text[1]);
}

// Nor is "1234e56", a commit, or an integer beyond 64 bits, whose last digits a float would lose.
// `text` reads as a float.
bool names_something(std::string_view text) {
  if (text.find('.') != std::string_view::npos) return false;
  const bool has_exponent = text.find_first_of("eE") != std::string_view::npos;
  return !has_exponent || text.find_first_of("+-") == std::string_view::npos;
}

// "+491701234567" is a telephone number: nobody writes a quantity that large with its plus.
bool is_telephone_number(std::string_view text) {
  constexpr std::size_t kDigitsMin = 8;
  return text[0] == '+' && text.size() > kDigitsMin &&
         std::all_of(text.begin() + 1, text.end(), is_digit);
}

bool may_be_number(std::string_view text) {
  return is_digit(text[0]) ||
         ((text[0] == '-' || text[0] == '+') && text.size() > 1 && is_digit(text[1]));
}

// Where the bracket closes that stands before the key: `[myid=1]/0:0`, `[a=1][b=2]`.
std::size_t end_within_brackets(char before_key, std::string_view value) {
  const std::size_t kind = kOpeningBrackets.find(before_key);
  if (kind == std::string_view::npos) return value.size();
  int depth = 0;
  for (std::size_t i = 0; i < value.size(); ++i) {
    if (value[i] == kOpeningBrackets[kind]) ++depth;
    if (value[i] == kClosing[kind] && depth-- == 0) return i;
  }
  return value.size();
}

// Without what ends it only in its text: the marks of a sentence, and brackets that were opened
// before the value. Those of `(null)` and `<amy@example.com>` are its own.
std::string_view without_trimmed(std::string_view value) {
  constexpr std::ptrdiff_t kNotCounted = -1;
  std::array<std::ptrdiff_t, kClosing.size()> unopened{};
  unopened.fill(kNotCounted);
  while (!value.empty() && is(value.back(), kTrimmed)) {
    const std::size_t kind = kClosing.find(value.back());
    if (kind != std::string_view::npos) {
      std::ptrdiff_t& left = unopened[kind];
      if (left == kNotCounted) {
        left = std::max<std::ptrdiff_t>(
            0, std::count(value.begin(), value.end(), kClosing[kind]) -
                   std::count(value.begin(), value.end(), kOpeningBrackets[kind]));
      }
      if (left-- == 0) break;
    }
    value.remove_suffix(1);
  }
  return value;
}

// `... ; USER=root ; COMMAND=/usr/bin/apt install x`: the rest of the line, spaces and all.
bool is_command_of_sudo(std::string_view before_value) {
  return before_value.ends_with(" ; COMMAND=");
}

// What `value` begins with and is written with commas or spaces: `[1, 2]`, `{"a":1,"b":2}`, `(3,
// 4)`. Pairs inside are pairs of the event. 0 when it is none of it.
std::size_t list_size(std::string_view value) {
  constexpr std::size_t kListMax = 1024;
  if (value.empty() || !is(value.front(), kOpens)) return 0;
  const std::size_t kind = kOpeningBrackets.find(value.front());
  int depth = 0;
  for (std::size_t i = 0; i < std::min(value.size(), kListMax); ++i) {
    if (value[i] == '=' || value[i] == '\n') return 0;
    if (value[i] == kOpeningBrackets[kind]) ++depth;
    if (value[i] != kClosing[kind] || --depth > 0) continue;
    const bool ends =
        i + 1 == value.size() || is(value[i + 1], kEndsBare) || is(value[i + 1], kTrimmed);
    return ends ? i + 1 : 0;
  }
  return 0;
}

// `1,234.50`, `0,5` and `3,4,5`, of which the first number is not the value.
std::size_t number_with_commas_size(std::string_view value, std::size_t first_comma) {
  if (first_comma == 0 || !is_digit(value[first_comma - 1])) return 0;
  std::size_t end = first_comma;
  while (end + 1 < value.size() && (value[end] == ',' || value[end] == '.') &&
         is_digit(value[end + 1]))
    end = std::min(value.find_first_not_of("0123456789", end + 1), value.size());
  const bool ends = end == value.size() || is(value[end], kEndsBare) || is(value[end], kTrimmed);
  const std::string_view number = value.substr(0, first_comma);
  return ends && end != first_comma &&
                 number.find_first_not_of("+-.0123456789") == std::string_view::npos
             ? end
             : 0;
}

}  // namespace

KeyValueScanner::KeyValueScanner(std::string_view text)
    : text_(text), whole_text_(text), security_(find_security_header(text)), urls_(text) {}

// The longest run of key characters that ends at `equals`, if it is a whole key.
std::string_view KeyValueScanner::key_before(std::size_t equals) const {
  std::size_t begin = equals;
  while (begin > at_ && is(text_[begin - 1], kKeyChar)) --begin;
  if (begin == equals || !is(text_[begin], kKeyStart)) return {};
  if (begin > 0 && text_[begin - 1] != ' ') {
    const char before = text_[begin - 1];
    if (!is(before, kBeforeKey)) return {};
  }
  return text_.substr(begin, equals - begin);
}

bool KeyValueScanner::read_quoted(std::size_t quote, KeyValue& out) {
  const char mark = text_[quote];
  // A quote in a URL must not swallow the line's own pairs.
  if (out.is_in_url && quote >= word_end_) word_end_ = text_.find(' ', quote);
  const std::size_t end = out.is_in_url ? std::min(word_end_, text_.size()) : text_.size();
  for (std::size_t i = quote + 1; i < end; ++i) {
    if (text_[i] == '\\') {
      out.has_escapes = true;
      ++i;
    } else if (text_[i] == mark) {
      out.text = text_.substr(quote + 1, i - quote - 1);
      out.quoted = true;
      at_ = i + 1;
      return true;
    }
  }
  out.has_escapes = false;
  return false;  // A quote that never ends is a character like others.
}

void KeyValueScanner::read_bare(std::size_t begin, KeyValue& out) {
  const std::string_view rest = text_.substr(begin);
  if (const std::size_t size = list_size(rest)) {
    at_ = begin + size;
    out.text = rest.substr(0, size);
    return;
  }
  std::size_t end = begin;
  while (end < text_.size() && !is(text_[end], kEndsBare)) ++end;
  if (end < text_.size() && text_[end] == ',')
    end = std::max(end, begin + number_with_commas_size(rest, end - begin));
  at_ = end;
  out.text = without_trimmed(text_.substr(begin, end - begin));
}

void KeyValueScanner::read_with_spaces(std::size_t begin, KeyValue& out) {
  at_ = begin;
  std::size_t end = text_.size();
  for (std::size_t i = text_.find('=', begin); i != std::string_view::npos;
       i = text_.find('=', i + 1)) {
    const std::string_view key = key_before(i);
    const std::size_t key_at = i - key.size();
    if (key.empty() || (key_at > begin && !base::is_space(text_[key_at - 1]))) continue;
    end = key_at;
    break;
  }
  at_ = end;
  while (end > begin && base::is_space(text_[end - 1])) --end;
  out.text = text_.substr(begin, end - begin);
  out.has_escapes = out.text.find('\\') != std::string_view::npos;
}

// One item of a LEEF event; false if it is no pair.
bool KeyValueScanner::read_separated(KeyValue& out) {
  const char separator = security_ ? security_->separator : '\0';
  std::string_view item = text_.substr(at_, text_.find(separator, at_) - at_);
  at_ += item.size() + 1;
  while (!item.empty() && !is(item.front(), kKeyStart)) item.remove_prefix(1);
  item = base::trim_end(item);
  out.key = item.substr(0, item.find('='));
  if (out.key.size() + 1 >= item.size()) return false;
  out.text = item.substr(out.key.size() + 1);
  out.quoted = out.text.size() > 1 && out.text.front() == out.text.back() &&
               (out.text.front() == '"' || out.text.front() == '\'');
  if (out.quoted) out.text = out.text.substr(1, out.text.size() - 2);
  out.has_escapes = out.text.find('\\') != std::string_view::npos;
  return std::ranges::all_of(out.key, [](char c) { return is(c, kKeyChar); });
}

[[gnu::always_inline]] inline void KeyValueScanner::read_unquoted(std::size_t begin,
                                                                  KeyValue& out) {
  if (security_) [[unlikely]]
    return read_with_spaces(begin, out);
  if (is_command_of_sudo(text_.substr(0, begin))) {
    at_ = std::min(text_.find('\n', begin), text_.size());
    out.text = text_.substr(begin, at_ - begin);
    return;
  }
  read_bare(begin, out);
  const std::size_t key_at = begin - 1 - out.key.size();
  if (key_at == 0 || !is(text_[key_at - 1], kOpens)) return;
  const std::size_t size = end_within_brackets(text_[key_at - 1], out.text);
  if (size < out.text.size()) at_ = begin + size;
  out.text = out.text.substr(0, size);
}

// A parameter of a URL also ends at the next one, or at the fragment. `?color=#fff` is common.
[[gnu::noinline]] void KeyValueScanner::read_parameter(std::size_t begin, KeyValue& out) {
  const auto size_of = [](std::string_view value) {
    return value.find_first_of("&#", value.starts_with('#') ? 1 : 0);
  };
  out.text = text_.substr(begin, std::max(begin, parameters_end_) - begin);
  std::size_t size = size_of(out.text);
  if (size == std::string_view::npos) {
    read_unquoted(begin, out);
    parameters_end_ = at_;
    size = size_of(out.text);
    if (size == std::string_view::npos) return;
  }
  out.text = out.text.substr(0, size);
  at_ = begin + size;
}

// auditd quotes the pairs that a program reported: `auid=7 ses=2 msg='op=login res=failed'`.
void KeyValueScanner::enter_audit_message(const KeyValue& pair) {
  constexpr std::size_t kHeaderBytesMax = 256;
  if (pair.key != "msg") return;
  const auto begin = static_cast<std::size_t>(pair.text.data() - text_.data());
  const std::string_view header = text_.substr(0, std::min(begin, kHeaderBytesMax));
  if (header.find("audit(") == std::string_view::npos &&
      header.find(" auid=") == std::string_view::npos)
    return;
  at_ = begin;
  text_ = text_.substr(0, begin + pair.text.size());
}

bool KeyValueScanner::leave_audit_message() {
  at_ = text_.size();
  text_ = whole_text_;
  return at_ < text_.size();
}

std::optional<KeyValue> KeyValueScanner::next() {
  while (true) {
    const std::size_t equals = text_.find('=', at_);
    if (equals == std::string_view::npos) {
      if (leave_audit_message()) continue;
      return std::nullopt;
    }
    KeyValue pair;
    if (security_ && equals >= security_->begin) [[unlikely]] {
      at_ = std::max(at_, security_->end);
      if (equals < at_) continue;
      if (security_->separator != '\0') {
        while (at_ <= equals) {
          if (read_separated(pair)) return pair;
        }
        continue;
      }
    }
    pair.key = key_before(equals);
    const std::size_t value = equals + 1;
    if (pair.key.empty()) {
      at_ = value;
      continue;
    }
    pair.is_in_url = equals < parameters_end_ || urls_.contains(equals - pair.key.size());
    const bool opens_quote = value < text_.size() && (text_[value] == '"' || text_[value] == '\'');
    if (opens_quote && read_quoted(value, pair)) {
      if (text_[value] == '\'') enter_audit_message(pair);
      return pair;
    }
    if (pair.is_in_url) [[unlikely]]
      read_parameter(value, pair);
    else
      read_unquoted(value, pair);
    if (!pair.text.empty()) return pair;
  }
}

ValueView typed_value(const KeyValue& pair, Arena& arena) {
  if (pair.has_escapes && !pair.quoted)
    return ValueView::string(unescape_some(pair.text, "=|\\nr", "=|\\\n\r", arena));
  if (pair.quoted) {
    return ValueView::string(pair.has_escapes ? unescape_quoted(pair.text, arena) : pair.text);
  }
  if (pair.text == "true") return ValueView::boolean(true);
  if (pair.text == "false") return ValueView::boolean(false);
  if (may_be_number(pair.text) && !has_leading_zero(pair.text) && !is_telephone_number(pair.text)) {
    const std::optional<ValueView> number = parse_number(pair.text);
    if (number && number->type() == Type::kInt) return *number;
    if (number && number->type() == Type::kFloat && !names_something(pair.text))
      return as_written(*number, pair.text);
  }
  return ValueView::string(pair.text);
}

std::string_view unescape_some(std::string_view text, std::string_view escaped,
                               std::string_view meant, Arena& arena) {
  char* const begin = arena.allocate(text.size());
  char* out = begin;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool may_be_escape = text[i] == '\\' && i + 1 < text.size();
    const auto* const known =
        may_be_escape ? std::ranges::find(escaped, text[i + 1]) : escaped.end();
    if (known != escaped.end()) ++i;
    *out++ =
        known == escaped.end() ? text[i] : meant[static_cast<std::size_t>(known - escaped.begin())];
  }
  return {begin, static_cast<std::size_t>(out - begin)};
}

}  // namespace lynxdb::event
