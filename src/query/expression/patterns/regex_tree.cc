#include "query/expression/patterns/regex_tree.h"

#include <algorithm>
#include <utility>

#include "platform/base/ascii.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"

namespace lynxdb::query {
namespace {

class RegexParser {
 public:
  RegexParser(std::string_view pattern, bool ascii_words)
      : rest_(pattern), ascii_words_(ascii_words) {}

  std::optional<RegexTree> parse() {
    std::optional<RegexTree> tree = choice(0);
    return rest_.empty() ? tree : std::nullopt;
  }

 private:
  using Assertion = RegexTree::Assertion;
  using Kind = RegexTree::Kind;
  using Parsed = std::optional<RegexTree>;

  static constexpr std::size_t kDepthMax = 32;

  struct Flags {
    bool ignore_case = false;
    bool multiline = false;
    bool dot_takes_all = false;
    bool lazy = false;
  };

  static bool is_seven_bit(char c) { return static_cast<unsigned char>(c) < 0x80; }

  bool take(std::string_view expected) { return base::take_prefix(rest_, expected); }
  char take_byte() {
    const char c = rest_.front();
    rest_.remove_prefix(1);
    return c;
  }

  Parsed choice(std::size_t depth) {
    if (depth > kDepthMax) return std::nullopt;
    RegexTree all{.kind = Kind::kChoice};
    do {
      RegexTree& sequence = all.parts.emplace_back();
      while (!rest_.empty() && rest_.front() != '|' && rest_.front() != ')') {
        if (take_flags(')')) continue;
        Parsed part = atom(depth);
        if (!part || !repeat(*part)) return std::nullopt;
        sequence.parts.push_back(*std::move(part));
      }
    } while (take("|"));
    if (all.parts.size() == 1) return std::move(all.parts.front());
    return all;
  }

  // "(?i-s" and `end`.
  bool take_flags(char end) {
    if (!rest_.starts_with("(?")) return false;
    const std::size_t size = rest_.find_first_not_of("imsU-", 2);
    if (size == std::string_view::npos || rest_[size] != end) return false;
    bool on = true;
    for (const char flag : rest_.substr(2, size - 2)) {
      if (flag == '-') on = false;
      if (flag == 'i') flags_.ignore_case = on;
      if (flag == 'm') flags_.multiline = on;
      if (flag == 's') flags_.dot_takes_all = on;
      if (flag == 'U') flags_.lazy = on;
    }
    rest_.remove_prefix(size + 1);
    return true;
  }

  bool at_count() const {
    return rest_.size() > 1 && rest_.front() == '{' && base::is_digit(rest_[1]);
  }

  std::optional<std::size_t> count() {
    const std::size_t digits = std::min(rest_.find_first_not_of("0123456789"), rest_.size());
    if (digits == 0 || digits > 4 || (digits > 1 && rest_.front() == '0')) return std::nullopt;
    std::size_t number = 0;
    for (std::size_t i = 0; i < digits; ++i) number = number * 10 + (take_byte() - '0');
    return number;
  }

  // Applies the repetition behind `part`, if there is one.
  bool repeat(RegexTree& part) {
    std::optional<std::size_t> min = 0;
    std::optional<std::size_t> max = RegexTree::kNoLimit;
    if (take("+")) {
      min = 1;
    } else if (take("?")) {
      max = 1;
    } else if (at_count()) {
      take("{");
      min = count();
      if (!take(","))
        max = min;
      else if (!rest_.starts_with('}'))
        max = count();
      if (!min || !max || !take("}")) return false;
    } else if (!take("*")) {
      return true;
    }
    part = RegexTree::repeated(std::move(part), *min, *max, take("?") != flags_.lazy);
    return true;
  }

  Parsed atom(std::size_t depth) {
    if (rest_.front() == '(') return group(depth);
    if (take("[")) return bracketed();
    if (take("^"))
      return RegexTree::of(flags_.multiline ? Assertion::kLineBegin : Assertion::kTextBegin);
    if (take("$"))
      return RegexTree::of(flags_.multiline ? Assertion::kLineEnd : Assertion::kTextEnd);
    if (take("\\A")) return RegexTree::of(Assertion::kTextBegin);
    if (take("\\z")) return RegexTree::of(Assertion::kTextEnd);
    if (take("\\b")) return RegexTree::of(Assertion::kWordEdge);
    if (take("\\B")) return RegexTree::of(Assertion::kNoWordEdge);
    if (take(".")) {
      RegexTree any = RegexTree::any_character();
      any.bytes['\n'] = flags_.dot_takes_all;
      return any;
    }
    if (at_count() || rest_.find_first_of("*+?") == 0) return std::nullopt;
    if (!is_seven_bit(rest_.front())) return wide_character();
    RegexTree set{.kind = Kind::kBytes};
    if (!named_class(set)) {
      const std::optional<char> c = character();
      if (!c) return std::nullopt;
      add(set, *c, *c);
    }
    fold(set);
    return set;
  }

  Parsed wide_character() {
    if (flags_.ignore_case) return std::nullopt;
    RegexTree bytes;
    do {
      bytes.parts.push_back(RegexTree::of_byte(take_byte()));
    } while (!rest_.empty() && base::is_continuation(rest_.front()));
    return bytes;
  }

  Parsed group(std::size_t depth) {
    const Flags outer = flags_;
    std::size_t number = 0;
    if (!take_flags(':')) {
      take("(");
      if (take("?<") || take("?P<"))
        rest_.remove_prefix(std::min(rest_.find('>'), rest_.size() - 1) + 1);
      number = ++groups_;
    }
    Parsed inner = choice(depth + 1);
    flags_ = outer;
    if (!inner || !take(")")) return std::nullopt;
    if (number == 0) return inner;
    RegexTree tree{.kind = Kind::kGroup, .group = number};
    tree.parts.push_back(*std::move(inner));
    return tree;
  }

  Parsed bracketed() {
    const bool negated = take("^");
    RegexTree set{.kind = Kind::kBytes};
    do {  // A first `]` is a member.
      if (rest_.empty() || rest_.starts_with("[:") || !member(set)) return std::nullopt;
    } while (!take("]"));
    fold(set);
    if (negated) negate(set);
    return set;
  }

  bool member(RegexTree& set) {
    if (named_class(set)) return true;
    const std::optional<char> low = character();
    std::optional<char> high = low;
    if (!rest_.starts_with("-]") && take("-")) high = character();
    if (!low || !high) return false;
    add(set, *low, *high);
    return true;
  }

  // One of ASCII, as it is or escaped.
  std::optional<char> character() {
    if (rest_.empty() || !is_seven_bit(rest_.front())) return std::nullopt;
    if (!take("\\")) return take_byte();
    if (rest_.empty() || !is_seven_bit(rest_.front())) return std::nullopt;
    const char c = take_byte();
    if (!base::is_alphanumeric(c)) return c;
    const std::size_t control = std::string_view("afnrtv").find(c);
    if (control == std::string_view::npos) return std::nullopt;
    return "\a\f\n\r\t\v"[control];
  }

  // \d and the like.
  bool named_class(RegexTree& set) {
    if (rest_.size() < 2 || rest_[0] != '\\') return false;
    const char name = rest_[1];
    RegexTree named;
    if (name == 'd' || name == 'D') {
      add(named, '0', '9');
    } else if (name == 'w' || name == 'W') {
      for (const char* range : {"09", "az", "AZ", "__"}) add(named, range[0], range[1]);
      named.wide = !ascii_words_;
    } else if (name == 's' || name == 'S') {
      for (const char c : {'\t', '\n', '\f', '\r', ' '}) add(named, c, c);
    } else {
      return false;
    }
    if (name < 'a') negate(named);
    set.bytes |= named.bytes;
    set.wide = set.wide || named.wide;
    rest_.remove_prefix(2);
    return true;
  }

  static void add(RegexTree& set, unsigned char low, unsigned char high) {
    for (std::size_t c = low; c <= high; ++c) set.bytes.set(c);
  }

  static void negate(RegexTree& set) {
    for (std::size_t c = 0; c < 0x80; ++c) set.bytes.flip(c);
    set.wide = true;
  }

  void fold(RegexTree& set) const {
    if (!flags_.ignore_case) return;
    for (std::size_t c = 'a'; c <= 'z'; ++c)
      if (set.bytes[c] || set.bytes[c ^ 0x20U]) set.bytes.set(c).set(c ^ 0x20U);
    // The Kelvin sign and the long s.
    set.wide = set.wide || set.bytes['k'] || set.bytes['s'];
  }

  std::string_view rest_;
  bool ascii_words_;
  Flags flags_;
  std::size_t groups_ = 0;
};

}  // namespace

RegexTree RegexTree::of_byte(char byte, bool ignore_ascii_case) {
  RegexTree tree{.kind = Kind::kBytes};
  const auto value = static_cast<unsigned char>(byte);
  tree.bytes.set(value);
  if (ignore_ascii_case && (value | 0x20U) >= 'a' && (value | 0x20U) <= 'z')
    tree.bytes.set(value ^ 0x20U);
  return tree;
}

RegexTree RegexTree::any_character() {
  return {.kind = Kind::kBytes, .bytes = Bytes().set() >> 0x80, .wide = true};
}

RegexTree RegexTree::of(Assertion assertion) {
  return {.kind = Kind::kAssertion, .assertion = assertion};
}

RegexTree RegexTree::repeated(RegexTree part, std::size_t min, std::size_t max, bool lazy) {
  RegexTree tree{.kind = Kind::kRepeat, .min = min, .max = max, .lazy = lazy};
  tree.parts.push_back(std::move(part));
  return tree;
}

RegexTree::Bytes RegexTree::possible_bytes() const {
  return wide ? bytes | Bytes().set() << 0x80 : bytes;
}

bool RegexTree::may_be_empty() const {
  if (kind == Kind::kBytes) return false;
  if (kind == Kind::kChoice) return std::ranges::any_of(parts, &RegexTree::may_be_empty);
  return (kind == Kind::kRepeat && min == 0) ||
         std::ranges::all_of(parts, &RegexTree::may_be_empty);
}

std::optional<char> RegexTree::only_byte(bool any_case) const {
  if (kind != Kind::kBytes || wide || bytes.none()) return std::nullopt;
  std::size_t last = bytes.size() - 1;
  while (!bytes[last]) --last;
  const auto byte = static_cast<char>(last);
  if (bytes == of_byte(byte).bytes || (any_case && bytes == of_byte(byte, true).bytes)) return byte;
  return std::nullopt;
}

std::optional<RegexTree> parse_regex(std::string_view pattern, bool ascii_words) {
  constexpr std::size_t kPatternBytesMax = 2048;
  if (pattern.size() > kPatternBytesMax) return std::nullopt;
  return RegexParser(pattern, ascii_words).parse();
}

}  // namespace lynxdb::query
