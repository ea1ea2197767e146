// Ready-made finders. They run on every event, so they skip through text rather than use a regex.
#include "ingest/pipelines/masks/presets.h"

#include <algorithm>
#include <array>
#include <memory>

#include "ingest/pipelines/masks/escapes.h"
#include "platform/base/ascii.h"
#include "platform/base/byte_set.h"

namespace lynxdb::pipelines {
namespace {

using base::ByteSet, base::byte_set, base::is_in, base::run_end;

// Bytes of one set, read only as far as needed: finding the end of a long run anew for each match
// in it would be quadratic.
struct ByteRun {
  std::string_view text;
  const ByteSet& set;
  std::size_t end;

  bool reaches(std::size_t at) {
    end = run_end(text.substr(0, at), end, set);
    return end >= at;
  }
};

// Returns the first match of `check(begin, run)` on a run of at least `size` bytes of `set`. Such a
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
    ByteRun run{text, set, last + 1};
    if (const std::optional<Match> match = check(begin, run)) return match;
    last = run.end + size;
  }
  return std::nullopt;
}

constexpr ByteSet kDigits = byte_set("", base::is_digit);
constexpr ByteSet kCardBytes = byte_set(" -+", base::is_digit);  // Forms encode a space as `+`.
constexpr ByteSet kHexDigits = byte_set("abcdefABCDEF", base::is_digit);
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

  std::optional<Match> find(std::string_view text, std::size_t from,
                            Notes& /*notes*/) const override {
    return scan(text, from, true);
  }
  bool may_match(std::string_view text) const override { return scan(text, 0, false).has_value(); }

 private:
  static std::optional<Match> scan(std::string_view text, std::size_t from, bool checks_context) {
    const auto check = [=](std::size_t at, ByteRun& run) -> std::optional<Match> {
      for (; run.reaches(at + kCardDigitsMin); at = run_end(text, at, kDigits) + 1) {
        const std::size_t end = card_end(text, at);
        if (end != 0 && !(checks_context && is_part_of_other_number(text, at, end)))
          return Match{at, at, end};
      }
      return std::nullopt;
    };
    return find_in_runs(text, from, kCardBytes, kCardDigitsMin, check);
  }
};

constexpr ByteSet kTokenBytes = byte_set("_-.", base::is_alphanumeric);
constexpr ByteSet kTokenWordBytes = byte_set("_-", base::is_alphanumeric);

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

constexpr ByteSet kTokenInitials = [] {
  ByteSet initials{};
  initials['e'] = true;  // Of a JWT.
  for (const TokenForm& form : kTokenForms)
    initials[static_cast<unsigned char>(form.prefix[0])] = true;
  return initials;
}();

bool begins_like_jwt(std::string_view word) { return word.starts_with("eyJ") && word.size() >= 10; }

// A JSON Web Token has three parts, or five when it is encrypted. Gives 0 if there are fewer.
std::size_t jwt_end(std::string_view text, std::size_t header_end) {
  std::size_t end = header_end;
  std::size_t parts = 1;
  for (; parts < 5 && end < text.size() && text[end] == '.'; ++parts)
    end = run_end(text, end + 1, kTokenWordBytes);
  while (text[end - 1] == '.') --end;
  return parts >= 3 ? end : 0;
}

bool is_api_key(std::string_view word) {
  return std::ranges::any_of(kTokenForms, [word](const TokenForm& form) {
    return word[0] == form.prefix[0] && word.starts_with(form.prefix) &&
           word.size() >= form.prefix.size() + form.rest_min;
  });
}

class TokenFinder final : public Finder {
 public:
  TokenFinder() : Finder({}) {}

  std::optional<Match> find(std::string_view text, std::size_t from,
                            Notes& /*notes*/) const override {
    const auto check = [text](std::size_t begin, ByteRun& run) -> std::optional<Match> {
      std::size_t word_end = begin;
      std::size_t tried_header_end = 0;
      for (std::size_t at = begin; run.reaches(at + kTokenBytesMin); ++at) {
        if (!is_in(kTokenInitials, text[at])) continue;
        // Also after `%3D` and the like.
        const bool starts_word = at == begin || !base::is_alphanumeric(text[at - 1]) ||
                                 (at >= 3 && text[at - 3] == '%') || follows_colour_code(text, at);
        if (!starts_word) continue;
        if (word_end <= at) word_end = run_end(text, at, kTokenWordBytes);
        const std::string_view word = text.substr(at, word_end - at);
        if (is_api_key(word)) return Match{at, at, word_end};
        if (!begins_like_jwt(word) || tried_header_end == word_end) continue;
        if (const std::size_t end = jwt_end(text, word_end)) return Match{at, at, end};
        tried_header_end = word_end;
      }
      return std::nullopt;
    };
    return find_in_runs(text, from, kTokenBytes, kTokenBytesMin, check);
  }
};

Result<Finders> token_finders() {
  Finders finders = make_credentials_finders();
  finders.push_back(std::make_shared<TokenFinder>());
  finders.push_back(make_url_password_finder());
  finders.push_back(make_dsn_password_finder());
  finders.push_back(make_sql_password_finder());
  finders.push_back(TRY(make_regex_finder(
      R"(-----BEGIN[A-Z ]* PRIVATE KEY[A-Z ]*-----(?:[^"-]|-[^"-])*(?:-----END[A-Z ]*-----)?)",
      " PRIVATE KEY")));
  return finders;
}

}  // namespace

Result<Finders> preset_finders(std::string_view name) {
  if (name == "card") return Finders{std::make_shared<CardFinder>()};
  if (name == "email") return Finders{make_email_finder()};
  if (name == "token") return token_finders();
  return Error{ErrorCode::kInvalidArgument, "unknown mask '" + std::string(name) + "'",
               "use card, email or token, or {pattern: REGEX}, or {field: NAME}"};
}

}  // namespace lynxdb::pipelines
