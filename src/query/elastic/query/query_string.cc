//   list   := group ([OR] group)*
//   group  := clause (AND clause)*
//   clause := (+ | - | NOT)* [name :] ( "(" list ")" | value ) [^boost]
//   value  := word[~N] | "phrase"[~N] | /regex/ | [a TO b] | {a TO b} | >a | >=a | <a | <=a
#include "query/elastic/query/query_string.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "platform/base/ascii.h"
#include "platform/base/numbers.h"
#include "platform/base/utf8.h"
#include "query/elastic/json.h"

namespace lynxdb::elastic {
namespace {

constexpr std::size_t kParenthesesMax = 32;

class QueryStringParser {
 public:
  QueryStringParser(std::string_view text, bool joins_with_and, Clauses& clauses)
      : text_(text), joins_with_and_(joins_with_and), clauses_(clauses) {}

  Result<Condition> parse(std::span<const Field> fields) {
    if (at_end()) return Condition();
    Result<Condition> condition = list(fields);
    if (condition && !at_end()) condition = invalid("this ) closes nothing");
    if (condition) return condition;
    return std::move(condition.error()).in(fmt::format("query string, at character {}", at_ + 1));
  }

 private:
  using Fields = std::span<const Field>;
  enum class Sign : std::uint8_t { kNone, kMust, kNot };
  struct Clause {
    Sign sign = Sign::kNone;  // Of a group: that of its first clause.
    Condition condition;
    Condition rest{};  // Of a group: what follows its first AND.
  };

  char peek() const { return at_ < text_.size() ? text_[at_] : '\0'; }
  bool at_end() {
    while (at_ < text_.size() && base::is_space(text_[at_])) ++at_;
    return at_ == text_.size();
  }
  bool at_list_end() { return at_end() || peek() == ')'; }
  bool accept(std::string_view symbol) {
    if (!text_.substr(at_).starts_with(symbol)) return false;
    at_ += symbol.size();
    return true;
  }
  bool ends_word(std::size_t place) const {
    return place >= text_.size() || base::is_space(text_[place]) ||
           std::string_view("()[]{}\"^~").find(text_[place]) != std::string_view::npos;
  }
  bool at_operator(std::string_view word) {
    return !at_end() && text_.substr(at_).starts_with(word) && ends_word(at_ + word.size());
  }
  bool accept_operator(std::string_view word, std::string_view symbol) {
    return at_operator(word) ? accept(word) : accept(symbol);
  }

  // What begins with NOT holds for the whole list, unless an OR stands beside it: Grafana adds
  // `NOT "text"` to any query to hide lines. So does what follows AND in `a b AND key:"value"`,
  // which is how it adds a filter.
  Result<Condition> list(Fields fields) {
    std::vector<Condition> required;
    std::vector<Condition> optional;
    bool has_must = false;
    for (bool is_first = true, follows_or = false;; is_first = false) {
      Clause next = TRY(group(fields));
      const bool precedes_or = accept_operator("OR", "||");
      const bool is_required =
          next.sign == Sign::kMust || (next.sign == Sign::kNot && !follows_or && !precedes_or);
      has_must |= next.sign == Sign::kMust;
      if (is_first || follows_or || precedes_or)
        next.condition = all_of({std::move(next.condition), std::move(next.rest)});
      else
        required.push_back(std::move(next.rest));
      (is_required ? required : optional).push_back(std::move(next.condition));
      follows_or = precedes_or;
      if (!follows_or && at_list_end()) break;
    }
    if (!optional.empty() && !has_must) required.push_back(any_of(std::move(optional)));
    return all_of(std::move(required));
  }

  Result<Clause> group(Fields fields) {
    Clause first = TRY(clause(fields));
    std::vector<Condition> parts;
    while (accept_operator("AND", "&&") || (joins_with_and_ && !at_list_end() &&
                                            !at_operator("OR") && text_.substr(at_, 2) != "||"))
      parts.push_back(TRY(clause(fields)).condition);
    first.rest = all_of(std::move(parts));
    return first;
  }

  Result<Clause> clause(Fields fields) {
    bool is_must = false;
    bool is_negated = false;
    for (;;) {
      if (accept_operator("NOT", "!") || accept("-"))
        is_negated = !is_negated;
      else if (accept("+"))
        is_must = true;
      else
        break;
    }
    if (at_list_end() || at_operator("AND") || at_operator("OR"))
      return invalid("a word, a phrase or a field is missing");
    const std::size_t marks = clauses_.marks().size();
    Condition condition = TRY(with_field(fields));
    if (accept("^") && number().empty()) return invalid("^ needs a number", "write \\^");
    if (!is_negated) return Clause{is_must ? Sign::kMust : Sign::kNone, std::move(condition)};
    clauses_.marks().resize(marks);
    return Clause{Sign::kNot, negation(std::move(condition))};
  }

  Result<Condition> with_field(Fields fields) {
    const std::size_t start = at_;
    const std::string name = peek() == '/' ? "" : TRY(word(":"));
    at_end();
    if (name.empty() || !accept(":")) {
      at_ = start;
      return value(fields);
    }
    if (at_list_end()) return invalid(fmt::format("[{}] needs a value", as_typed(name)));
    if (name == std::string(1, kAnyRun)) return value(fields);
    if (name == "_exists_") return exists();
    const Field field = TRY(Field::named(as_typed(name)));
    return value({&field, 1});
  }

  Result<Condition> exists() {
    const std::string name = peek() == '"' ? TRY(quoted()) : as_typed(TRY(word()));
    return clauses_.exists(TRY(Field::named(name)));
  }

  Result<Condition> value(Fields fields) {
    if (accept("(")) return parentheses(fields);
    if (peek() == '"') return phrase(fields);
    if (accept("/")) return regex(fields);
    if (peek() == '[' || peek() == '{') return range(fields);
    if (peek() == '<' || peek() == '>') return comparison(fields);
    const std::string text = TRY(word());
    if (text.empty())
      return invalid(fmt::format("{} cannot be used here", peek()),
                     "put the text in quotes, or a backslash before the character");
    if (!accept("~")) return in_any(fields, [&](const Field& f) { return clauses_.term(f, text); });
    if (text != as_typed(text)) return invalid("a fuzzy word cannot have wildcards");
    const std::optional<std::size_t> edits = TRY(distance());
    return in_any(fields, [&](const Field& f) { return clauses_.fuzzy(f, text, edits); });
  }

  Result<Condition> parentheses(Fields fields) {
    if (++depth_ > kParenthesesMax)
      return invalid(fmt::format("more than {} parentheses are open", kParenthesesMax));
    Condition inner = TRY(list(fields));
    if (!accept(")")) return invalid("a ( is never closed");
    --depth_;
    return inner;
  }

  Result<Condition> phrase(Fields fields) {
    const std::string text = TRY(quoted());
    const std::size_t slop = accept("~") ? TRY(distance()).value_or(0) : 0;
    return in_any(fields, [&](const Field& f) { return clauses_.near(f, text, slop); });
  }

  Result<Condition> regex(Fields fields) {
    const std::size_t start = at_;
    while (at_ < text_.size() && peek() != '/') at_ += peek() == '\\' ? 2 : 1;
    at_ = std::min(at_, text_.size());
    const std::string_view pattern = text_.substr(start, at_ - start);
    if (!accept("/") || !ends_word(at_))
      return invalid("a / begins a regular expression, which must end with a / and a space",
                     "put a path in quotes: \"/api/users\"");
    return in_any(fields, [&](const Field& f) { return clauses_.regex(f, pattern); });
  }

  Result<Condition> range(Fields fields) {
    const Error shape = invalid("a range is written [1 TO 5], {1 TO 5} or [1 TO *]",
                                "put text with brackets in quotes");
    const bool has_lower = text_[at_++] == '[';
    std::optional<Bound> lower = TRY(bound(has_lower));
    if (!at_operator("TO")) return shape;
    accept("TO");
    std::optional<Bound> upper = TRY(bound(true));
    if (at_end() || (peek() != ']' && peek() != '}')) return shape;
    if (text_[at_++] == '}' && upper) upper->is_inclusive = false;
    return in_any(fields, [&](const Field& f) { return between(f, lower, upper); });
  }

  Result<Condition> comparison(Fields fields) {
    const bool is_lower = text_[at_++] == '>';
    const std::optional<Bound> limit = TRY(bound(accept("=")));
    return in_any(fields, [&](const Field& f) {
      return is_lower ? between(f, limit, std::nullopt) : between(f, std::nullopt, limit);
    });
  }

  Result<Condition> between(const Field& field, const std::optional<Bound>& lower,
                            const std::optional<Bound>& upper) {
    if (field.name == event::kRaw)
      return invalid("a range needs a field", "write status:>=500 or status:[400 TO 499]");
    return clauses_.range(field, lower, upper);
  }

  // Nullopt: `*`
  Result<std::optional<Bound>> bound(bool is_inclusive) {
    if (!at_end() && peek() == '"') return std::optional(Bound{TRY(quoted()), is_inclusive});
    const std::string text = as_typed(TRY(word()));
    if (text.empty()) return invalid("the bound of a range is missing");
    return text == "*" ? std::nullopt : std::optional(Bound{text, is_inclusive});
  }

  // With wildcards. A colon within a value needs no backslash: times and addresses have some.
  Result<std::string> word(std::string_view more_ends = "") {
    std::string text;
    while (!ends_word(at_) && more_ends.find(peek()) == std::string_view::npos) {
      const char c = text_[at_++];
      if (c == '\\' && at_ == text_.size()) return invalid("it ends with a backslash");
      text += c == '\\' ? text_[at_++] : c == '*' ? kAnyRun : c == '?' ? kAnyCharacter : c;
    }
    return text;
  }

  Result<std::string> quoted() {
    const std::size_t start = at_++;
    std::string text;
    while (!accept("\"")) {
      accept("\\");
      if (at_ == text_.size()) {
        at_ = start;
        return invalid("this \" is never closed");
      }
      text += text_[at_++];
    }
    return text;
  }

  std::string_view number() {
    const std::size_t start = at_;
    while (base::is_digit(peek()) || peek() == '.') ++at_;
    return text_.substr(start, at_ - start);
  }

  Result<std::optional<std::size_t>> distance() {
    const std::string_view digits = number();
    if (digits.empty() && ends_word(at_)) return std::optional<std::size_t>();
    std::size_t count = 0;
    if (!base::read_number(digits, count))
      return invalid("~ takes a whole number", "write \\~ for the character");
    return std::optional(count);
  }

  static std::string as_typed(std::string text) {
    std::ranges::replace(text, kAnyRun, '*');
    std::ranges::replace(text, kAnyCharacter, '?');
    return text;
  }

  static Result<Condition> in_any(Fields fields,
                                  const std::function<Result<Condition>(const Field&)>& make) {
    std::vector<Condition> ways;
    for (const Field& field : fields) ways.push_back(TRY(make(field)));
    return any_of(std::move(ways));
  }

  const std::string_view text_;
  const bool joins_with_and_;
  Clauses& clauses_;
  std::size_t at_ = 0;
  std::size_t depth_ = 0;
};

}  // namespace

Result<Condition> read_query_string(std::string_view text, const QueryStringOptions& options,
                                    Clauses& clauses) {
  if (!base::is_utf8(text)) return invalid("the query string is not valid UTF-8");
  const Field whole_event = TRY(Field::named(event::kRaw));
  return QueryStringParser(text, options.joins_with_and, clauses)
      .parse(options.fields.empty() ? std::span(&whole_event, 1) : std::span(options.fields));
}

}  // namespace lynxdb::elastic
