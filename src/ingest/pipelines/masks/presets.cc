// Ready-made finders. They run on every event, so they skip through text rather than use a regex.
#include <algorithm>
#include <array>
#include <cstdint>

#include "ingest/pipelines/masks/finders.h"
#include "platform/base/ascii.h"
#include "platform/base/text_search.h"

namespace lynxdb::pipelines {
namespace {

using ByteSet = std::array<bool, 256>;

constexpr ByteSet byte_set(std::string_view more, bool has_letters, bool has_non_ascii = false) {
  ByteSet set{};
  for (std::size_t i = 0; i < set.size(); ++i) {
    const auto c = static_cast<char>(i);
    set[i] = base::is_digit(c) || (has_letters && base::is_alpha(c)) ||
             (has_non_ascii && i >= 0x80) || more.find(c) != std::string_view::npos;
  }
  return set;
}

bool is_in(const ByteSet& set, char c) { return set[static_cast<unsigned char>(c)]; }

std::size_t run_end(std::string_view text, std::size_t at, const ByteSet& set) {
  while (at < text.size() && is_in(set, text[at])) ++at;
  return at;
}

// Returns the first match of `check(begin, end)` on a run of at least `size` bytes of `set`. Such a
// run includes one of every `size` bytes, so most of the text is never read.
template <typename Check>
std::optional<Match> find_in_runs(std::string_view text, std::size_t from, const ByteSet& set,
                                  std::size_t size, const Check& check) {
  for (std::size_t last = from + size - 1; last < text.size();) {
    const std::size_t first = last + 1 - size;
    std::size_t begin = last + 1;
    while (begin > first && is_in(set, text[begin - 1])) --begin;
    if (begin > first) {
      last = begin + size - 1;
      continue;
    }
    const std::size_t end = run_end(text, last, set);
    if (const std::optional<Match> match = check(begin, end)) return match;
    last = end + size;
  }
  return std::nullopt;
}

constexpr ByteSet kDigits = byte_set("", false);
constexpr ByteSet kCardBytes = byte_set(" -+", false);  // Forms encode a space as `+`.
constexpr ByteSet kHexDigits = byte_set("abcdefABCDEF", false);
constexpr std::size_t kCardDigitsMin = 13;
constexpr std::size_t kCardDigitsMax = 19;

// By the first digits and lengths that card networks use, and the Luhn check digit.
bool is_card_number(std::string_view digits) {
  const std::size_t size = digits.size();
  if (size < kCardDigitsMin) return false;
  const bool is_issued = digits[0] == '2'   ? size == 16 && digits[1] >= '2' && digits[1] <= '7'
                         : digits[0] == '3' ? size >= 14
                         : digits[0] == '4' ? size == 13 || size == 16 || size == 19
                                            : size >= 16;
  if (!is_issued) return false;
  int sum = 0;
  for (std::size_t i = 0; i < size; ++i) {
    const int digit = (digits[size - 1 - i] - '0') * (i % 2 == 0 ? 1 : 2);
    sum += digit > 9 ? digit - 9 : digit;
  }
  return sum % 10 == 0;
}

// The end of the longest card number at `begin`, written in one piece or in groups; else 0.
std::size_t card_end(std::string_view text, std::size_t begin) {
  if (text[begin] < '2' || text[begin] > '6') return 0;
  std::size_t end = run_end(text, begin, kDigits);
  if (end - begin != 4)
    return end - begin <= kCardDigitsMax && is_card_number(text.substr(begin, end - begin)) ? end
                                                                                            : 0;
  std::array<char, kCardDigitsMax> digits{};
  std::size_t count = text.copy(digits.data(), 4, begin);
  std::size_t found = 0;
  for (std::size_t group = 4; group >= 4 && end < text.size() && is_in(kCardBytes, text[end]);) {
    group = run_end(text, end + 1, kDigits) - end - 1;
    if (group == 0 || group > 6 || count + group > digits.size()) break;
    count += text.copy(digits.data() + count, group, end + 1);
    end += group + 1;
    if (is_card_number({digits.data(), count})) found = end;
  }
  return found;
}

// Digits after a decimal point, or within a longer hexadecimal id.
bool is_part_of_other_number(std::string_view text, std::size_t begin, std::size_t end) {
  constexpr std::size_t kIdBytesMin = 24;
  if (begin >= 2 && text[begin - 1] == '.' && base::is_digit(text[begin - 2])) return true;
  const std::string_view near = text.substr(0, end + kIdBytesMin);
  std::size_t first = begin;
  while (first > 0 && begin - first < kIdBytesMin && is_in(kHexDigits, text[first - 1])) --first;
  return run_end(near, first, kHexDigits) - first >= kIdBytesMin;
}

class CardFinder final : public Finder {
 public:
  CardFinder() : Finder({.number_digits_min = kCardDigitsMin}) {}

  std::optional<Match> find(std::string_view text, std::size_t from) const override {
    return scan(text, from, true);
  }
  bool may_match(std::string_view text) const override { return scan(text, 0, false).has_value(); }

 private:
  static std::optional<Match> scan(std::string_view text, std::size_t from, bool checks_context) {
    const auto check = [=](std::size_t at, std::size_t run) -> std::optional<Match> {
      for (; at + kCardDigitsMin <= run; at = run_end(text, at, kDigits) + 1) {
        const std::size_t end = card_end(text, at);
        if (end != 0 && !(checks_context && is_part_of_other_number(text, at, end)))
          return Match{at, at, end};
      }
      return std::nullopt;
    };
    return find_in_runs(text, from, kCardBytes, kCardDigitsMin, check);
  }
};

constexpr ByteSet kMailboxBytes = byte_set("._%+-", true, true);
constexpr ByteSet kDomainBytes = byte_set(".-", true, true);

// The size of the longest start of `text` that ends with a top-level domain, or 0.
std::size_t domain_size(std::string_view text) {
  // `user@1000.service` is a systemd unit, and `logo@2x.png` an image.
  constexpr std::string_view kNoDomains[] = {"service", "slice", "scope", "socket", "timer",
                                             "mount",   "png",   "jpg",   "svg",    "webp"};
  text = text.substr(0, run_end(text.substr(0, 255), 0, kDomainBytes));
  for (std::size_t dot = 0; (dot = text.rfind('.')) != std::string_view::npos && dot > 0;) {
    std::size_t end = dot + 1;
    while (end < text.size() && (base::is_alpha(text[end]) || (text[end] & 0x80) != 0)) ++end;
    const std::string_view label = text.substr(dot + 1, end - dot - 1);
    if (std::ranges::count(kNoDomains, label) > 0) return 0;
    if (label.size() >= 2) return end;
    text = text.substr(0, dot);
  }
  return 0;
}

class EmailFinder final : public Finder {
 public:
  EmailFinder() : Finder({}) {}

  std::optional<Match> find(std::string_view text, std::size_t from) const override {
    constexpr std::size_t kMailboxBytesMax = 256;
    const auto continues_character = [text](std::size_t at) {
      return at < text.size() && (text[at] & 0xc0) == 0x80;
    };
    for (std::size_t at = from; (at = text.find('@', at)) != std::string_view::npos; ++at) {
      std::size_t begin = at;
      while (begin > from && at - begin < kMailboxBytesMax && is_in(kMailboxBytes, text[begin - 1]))
        --begin;
      const std::size_t domain = begin == at ? 0 : domain_size(text.substr(at + 1));
      if (domain == 0) continue;
      std::size_t end = at + 1 + domain;
      while (begin > from && continues_character(begin)) --begin;
      while (continues_character(end)) ++end;
      return Match{begin, begin, end};
    }
    return std::nullopt;
  }
};

constexpr ByteSet kTokenBytes = byte_set("_-.", true);
constexpr ByteSet kTokenWordBytes = byte_set("_-", true);

struct TokenForm {
  std::string_view prefix;
  std::size_t rest_min;
};

constexpr TokenForm kTokenForms[] = {
    {"AKIA", 16},  {"ASIA", 16},     {"AIza", 35},     {"ghp_", 30},        {"gho_", 30},
    {"ghu_", 30},  {"ghs_", 30},     {"ghr_", 30},     {"github_pat_", 22}, {"glpat-", 20},
    {"xoxb-", 15}, {"xoxp-", 15},    {"xoxa-", 15},    {"xoxr-", 15},       {"xoxs-", 15},
    {"xapp-", 15}, {"sk_live_", 16}, {"sk_test_", 16}, {"rk_live_", 16},    {"rk_test_", 16},
    {"sk-", 32},   {"npm_", 36},     {"pypi-", 50},    {"lxk_", 32}};
constexpr std::size_t kTokenBytesMin = 20;

// The end of the token that begins the word [at, word_end); else 0.
std::size_t token_end(std::string_view text, std::size_t at, std::size_t word_end) {
  const std::string_view word = text.substr(at, word_end - at);
  // A JSON Web Token has three parts, or five when it is encrypted.
  if (word.starts_with("eyJ") && word.size() >= 10) {
    std::size_t end = word_end;
    std::size_t parts = 1;
    for (; parts < 5 && end < text.size() && text[end] == '.'; ++parts)
      end = run_end(text, end + 1, kTokenWordBytes);
    while (text[end - 1] == '.') --end;
    return parts >= 3 ? end : 0;
  }
  for (const TokenForm& form : kTokenForms)
    if (word[0] == form.prefix[0] && word.starts_with(form.prefix) &&
        word.size() >= form.prefix.size() + form.rest_min)
      return word_end;
  return 0;
}

class TokenFinder final : public Finder {
 public:
  TokenFinder() : Finder({}) {}

  std::optional<Match> find(std::string_view text, std::size_t from) const override {
    const auto check = [text](std::size_t begin, std::size_t run) -> std::optional<Match> {
      std::size_t word_end = begin;
      for (std::size_t at = begin; at + kTokenBytesMin <= run; ++at) {
        // Also after `%3D` and the like.
        const bool starts_word =
            at == begin || !base::is_alphanumeric(text[at - 1]) || (at >= 3 && text[at - 3] == '%');
        if (!starts_word || !base::is_alpha(text[at])) continue;
        if (word_end <= at) word_end = run_end(text, at, kTokenWordBytes);
        if (const std::size_t end = token_end(text, at, word_end)) return Match{at, at, end};
      }
      return std::nullopt;
    };
    return find_in_runs(text, from, kTokenBytes, kTokenBytesMin, check);
  }
};

Result<Finders> token_finders() {
  return Finders{
      std::make_shared<TokenFinder>(),
      // Long enough, or with a digit, so that "bearer token" is left alone.
      TRY(make_regex_finder(
          R"((?i:bearer) +(?<secret>[A-Za-z0-9._~+/-]{16,}=*|[A-Za-z._~+/-]*[0-9][A-Za-z0-9._~+/-]{5,}=*))",
          "bearer ")),
      TRY(make_regex_finder(R"((?i:authorization\W{1,6}basic) +(?<secret>[A-Za-z0-9+/]{4,}=*))",
                            "basic ")),
      TRY(make_regex_finder(R"(://[^\s/:@"]*:(?<secret>[^\s/@"]+)@)", "@")),
      TRY(make_regex_finder(
          R"(-----BEGIN[A-Z ]* PRIVATE KEY[A-Z ]*-----(?:[^"-]|-[^"-])*(?:-----END[A-Z ]*-----)?)",
          " PRIVATE KEY"))};
}

}  // namespace

Result<Finders> preset_finders(std::string_view name) {
  if (name == "card") return Finders{std::make_shared<CardFinder>()};
  if (name == "email") return Finders{std::make_shared<EmailFinder>()};
  if (name == "token") return token_finders();
  return Error{ErrorCode::kInvalidArgument, "unknown mask '" + std::string(name) + "'",
               "use card, email or token, or {pattern: REGEX}, or {field: NAME}"};
}

}  // namespace lynxdb::pipelines
