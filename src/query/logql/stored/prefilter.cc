// Each condition may pass more than its matcher or filter does, and is left out when in doubt.
#include <fmt/ranges.h>
#include <algorithm>
#include <utility>
#include <variant>

#include "data/event/json_spacing.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"
#include "query/logql/stored/event_labels.h"
#include "query/logql/stored/label_sources.h"
#include "query/logql/stored/required_texts.h"
#include "query/logql/syntax/regex.h"

namespace lynxdb::logql {
namespace {

// These keep the text far below the limits of a query, and its cost below what it saves.
constexpr std::size_t kPrefilterBytesMax = 16U << 10U;
constexpr std::size_t kConditionsMax = 16;
constexpr std::size_t kPartsMax = 3;
constexpr std::size_t kLineTextsMax = 32;
constexpr std::size_t kLineTextBytesMin = 2;

bool is_control_byte(char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; }

bool is_quotable(std::string_view text) {
  return base::is_utf8(text) && std::ranges::none_of(text, is_control_byte);
}

// A value of `search` that matches `text`, with `around` on both sides.
std::string search_value(std::string_view text, std::string_view around) {
  return fmt::format("\"{0}{1}{0}\"", around, base::backslashed(text, "\"\\*"));
}

std::string any_of_text(const std::vector<std::string>& conditions) {
  return conditions.size() == 1 ? conditions.front()
                                : fmt::format("({})", fmt::join(conditions, " OR "));
}

// The most telling first.
std::vector<TextChoice> best_parts(std::vector<TextChoice> parts) {
  std::ranges::sort(parts, [](const TextChoice& a, const TextChoice& b) {
    return shortest_bytes(a) != shortest_bytes(b) ? shortest_bytes(a) > shortest_bytes(b) : a < b;
  });
  parts.resize(std::min(parts.size(), kPartsMax));
  return parts;
}

// --- Selectors

bool accepts_value(const Matcher& matcher, std::string_view value) {
  if (matcher.op == MatchOp::kEqual || matcher.op == MatchOp::kNotEqual)
    return (value == matcher.value) == (matcher.op == MatchOp::kEqual);
  const auto regex = syntax::compile_regex(matcher.value, syntax::kMatcherRegex);
  return !regex || (*regex)->find(value) == (matcher.op == MatchOp::kRegex);
}

// What follows the field in a condition, for a matcher that does not accept the empty string.
std::string value_test(const Matcher& matcher) {
  RequiredTexts texts;
  if (matcher.op == MatchOp::kEqual) texts.whole = TextChoice{matcher.value};
  if (matcher.op == MatchOp::kRegex) texts = required_texts(matcher.value);
  if (!texts.whole && texts.parts.empty()) return "=*";
  const TextChoice choice = texts.whole ? *texts.whole : best_parts(texts.parts).front();
  if (!std::ranges::all_of(choice, is_quotable)) return "=*";
  std::vector<std::string> values;
  for (const std::string& text : choice)
    values.push_back(search_value(text, texts.whole ? "" : "*"));
  return values.size() == 1 ? "=" + values.front()
                            : fmt::format(" IN ({})", fmt::join(values, ", "));
}

void add_matcher(const Matcher& matcher, std::span<const std::string> stream_labels,
                 std::vector<std::string>& conditions) {
  // No stored field has the value that an event gets by default.
  const bool is_service = matcher.name == kServiceName;
  if (accepts_value(matcher, is_service ? kUnknownService : "")) return;
  if (matcher.name != label_name_of(matcher.name)) return;
  const std::string test = value_test(matcher);
  std::vector<std::string> any;
  for (const std::string& request : spelling_requests(matcher.name, stream_labels))
    any.push_back(fmt::format("`{}`{}", request, test));
  conditions.push_back(any_of_text(any));
}

// --- Line filters

// The parts of a text in a line that are also in its `_raw`, which may lack the spaces beside
// JSON's punctuation and the line breaks at the end. Control characters end a part too.
TextChoice stored_pieces(std::string_view text) {
  TextChoice pieces{""};
  for (std::size_t at = 0, end = 0; at < text.size(); at = end) {
    end = at + 1;
    bool is_stored = !is_control_byte(text[at]);
    if (event::is_token_space(text[at])) {
      while (end < text.size() && event::is_token_space(text[end])) ++end;
      is_stored = at > 0 && end < text.size() && !event::is_json_punctuation(text[at - 1]) &&
                  !event::is_json_punctuation(text[end]) && is_quotable(text.substr(at, end - at));
    }
    if (is_stored)
      pieces.back() += text.substr(at, end - at);
    else
      pieces.emplace_back();
  }
  std::erase_if(pieces, [](const std::string& piece) {
    return piece.size() < kLineTextBytesMin || !base::is_utf8(piece);
  });
  return pieces;
}

// What a line contains if it matches the term.
std::vector<TextChoice> parts_of_term(LineFilter::Kind kind, const LineFilter::Term& term) {
  constexpr std::string_view kWildcard = "<_>";
  if (term.is_ip) return {};
  if (kind == LineFilter::Kind::kContains) return {TextChoice{term.text}};
  if (kind == LineFilter::Kind::kRegex) {
    RequiredTexts texts = required_texts(term.text);
    if (texts.whole) texts.parts.push_back(*std::move(texts.whole));
    return std::move(texts.parts);
  }
  std::vector<TextChoice> parts;
  for (std::string_view rest = term.text; !rest.empty();) {
    const std::string_view piece = rest.substr(0, rest.find(kWildcard));
    parts.push_back({std::string(piece)});
    rest.remove_prefix(std::min(rest.size(), piece.size() + kWildcard.size()));
  }
  return parts;
}

// The same for its `_raw`.
std::vector<TextChoice> stored_parts(const std::vector<TextChoice>& parts) {
  std::vector<TextChoice> stored;
  for (const TextChoice& part : parts) {
    TextChoice longest;
    for (const std::string& text : part) {
      const TextChoice pieces = stored_pieces(text);
      if (part.size() == 1)
        for (const std::string& piece : pieces) stored.push_back({piece});
      else if (!pieces.empty())
        longest.push_back(*std::ranges::max_element(pieces, {}, &std::string::size));
    }
    if (longest.size() == part.size()) stored.push_back(std::move(longest));
  }
  return best_parts(std::move(stored));
}

// A line in an envelope (line_envelope.h) is stored as a JSON string.
void add_escaped_forms(const std::string& text, std::vector<std::string>& any) {
  const std::string escaped = base::backslashed(text, "\"\\");
  if (escaped != text) any.push_back("_raw=" + search_value(escaped, "*"));
  // Only some writers escape these.
  const auto may_be_escaped = [](char c) {
    return static_cast<unsigned char>(c) >= 0x80 ||
           std::string_view("/<>&='+").find(c) != std::string_view::npos;
  };
  if (std::ranges::none_of(text, may_be_escaped)) return;
  any.push_back("`_attached#as:log`=" + search_value(text, "*"));
  // That field lacks the line's colours, and a line may replace it. A phrase finds what the known
  // writers make of the text.
  any.push_back(search_value(text, "*"));
}

void add_line_texts(const TextChoice& choice, std::vector<std::string>& conditions) {
  if (choice.empty() || choice.size() > kLineTextsMax) return;
  std::vector<std::string> any;
  for (const std::string& text : choice) {
    any.push_back("_raw=" + search_value(text, "*"));
    add_escaped_forms(text, any);
  }
  conditions.push_back(any_of_text(any));
}

void add_line_filter(const LineFilter& filter, std::vector<std::string>& conditions) {
  if (filter.is_negated) return;
  TextChoice of_all_terms;
  for (const LineFilter::Term& term : filter.terms) {
    const std::vector<TextChoice> parts = stored_parts(parts_of_term(filter.kind, term));
    if (parts.empty()) return;
    if (filter.terms.size() == 1)
      for (const TextChoice& part : parts) add_line_texts(part, conditions);
    else
      of_all_terms.insert(of_all_terms.end(), parts.front().begin(), parts.front().end());
  }
  add_line_texts(of_all_terms, conditions);
}

}  // namespace

std::string prefilter_text(const LogQuery& query, std::span<const std::string> stream_labels) {
  std::vector<std::string> conditions;
  for (const Matcher& matcher : query.selector) add_matcher(matcher, stream_labels, conditions);
  for (const Stage& stage : query.stages) {
    if (may_change_line(stage)) break;
    if (const auto* filter = std::get_if<LineFilter>(&stage.node))
      add_line_filter(*filter, conditions);
  }
  std::string text;
  std::size_t count = 0;
  for (const std::string& condition : conditions)
    if (text.size() + condition.size() <= kPrefilterBytesMax && count++ < kConditionsMax)
      text.append(text.empty() ? "| search " : " ").append(condition);
  return text;
}

}  // namespace lynxdb::logql
