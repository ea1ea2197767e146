#include "services/deletes/filter_literals.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <ranges>
#include <utility>
#include <variant>

#include "data/event/event_batch.h"
#include "platform/base/utf8_decoding.h"
#include "query/engine/run/shard_text.h"
#include "query/spl2/printer.h"

namespace lynxdb::deletes {
namespace {

// What a wildcard stands for in a query or in JSON: it stops at the end of the value.
constexpr std::string_view kRestOfValue = R"([^\s"'\\,=(){}\[\]|]*)";

// Such as "error", "pay-api" or 404, which unrelated data may well have too.
bool is_common_text(std::string_view text) {
  constexpr std::size_t kDigitsMax = 5;
  const auto is_letter = [](unsigned char c) {
    return std::isalpha(c) != 0 || c == ' ' || c == '-' || c == '_';
  };
  return std::ranges::all_of(text, is_letter) ||
         (text.size() <= kDigitsMax && text.find_first_not_of("0123456789.-") == std::string::npos);
}

// As JSON writes it, once or more deeply nested.
std::string unicode_escape_regex(std::uint32_t code) {
  constexpr std::uint32_t kPlaneSize = 0x10000;
  if (code < kPlaneSize) return fmt::format(R"(\\+u{:04x})", code);
  code -= kPlaneSize;
  return unicode_escape_regex(0xd800 + (code >> 10U)) +
         unicode_escape_regex(0xdc00 + (code & 0x3ffU));
}

// Where the text is quoted, any character but a letter or digit may be escaped: for a string, a
// regular expression or a URL. A very long text would then not fit, and gets only backslashes.
std::string literal_regex(std::string_view text) {
  constexpr std::size_t kShortBytesMax = 1024;
  const bool is_short = text.size() <= kShortBytesMax;
  std::string regex;
  while (!text.empty()) {
    const base::Utf8Character character = base::first_character(text);
    const std::string_view bytes = text.substr(0, std::max<std::size_t>(character.bytes, 1));
    text.remove_prefix(bytes.size());
    const auto first = static_cast<unsigned char>(bytes.front());
    const std::string plain = (std::ispunct(first) != 0 ? R"(\\*\)" : "") + std::string(bytes);
    if (std::isalnum(first) != 0 || !is_short) {
      regex += plain;
      continue;
    }
    regex += fmt::format("(?i:{}|{}|", plain,
                         unicode_escape_regex(static_cast<std::uint32_t>(character.code)));
    for (const char byte : bytes) regex += fmt::format("%{:02x}", static_cast<unsigned char>(byte));
    regex += ')';
  }
  return regex;
}

std::vector<std::string> like_pieces(std::string_view pattern) {
  std::vector<std::string> pieces(1);
  for (const char c : pattern) c == '%' ? pieces.emplace_back() : pieces.back() += c;
  return pieces;
}

// `is_alone`: the condition is enough to select an event.
struct LiteralReader {
  std::vector<ErasedValues::Value> values{};

  void add_pieces(std::string field, const std::vector<std::string>& pieces, bool is_alone) {
    constexpr std::size_t kPatternBytesMin = 3;
    const std::string letters = fmt::to_string(fmt::join(pieces, ""));
    if (letters.size() < (pieces.size() > 1 ? kPatternBytesMin : 1)) return;
    if (field == event::kRaw) field.clear();
    const auto regexes = std::views::transform(pieces, literal_regex);
    const std::string regex = fmt::to_string(fmt::join(regexes, kRestOfValue));
    const bool is_rare = !is_common_text(letters);
    spl2::SearchExpr search{.kind = spl2::SearchKind::kText};
    search.values.push_back(
        {.pieces = pieces, .text = fmt::to_string(fmt::join(pieces, "*")), .quoted = true});
    if (field.empty()) {
      // A search finds it within words too.
      values.push_back({"", is_rare ? fmt::format("{0}{1}{0}", kRestOfValue, regex) : regex,
                        to_text(search), is_alone || is_rare});
      return;
    }
    values.push_back({"", regex, to_text(search), is_rare});
    search.kind = spl2::SearchKind::kCompare;
    search.op = spl2::Op::kEq;
    search.field = field;
    values.push_back({field, regex, to_text(search), is_alone || is_rare});
  }

  void add_regex(const std::string& field, std::string_view regex, bool is_alone) {
    const auto compiled = query::BoundedRegex::compile(regex);
    const auto matches = [&](std::string_view text) { return (*compiled)->find(text); };
    // One that matches next to anything describes no value.
    if (!compiled || matches("") || matches("a") || matches("0")) return;
    spl2::SearchExpr search{.kind = spl2::SearchKind::kCondition, .field = field};
    search.values.push_back({.pieces = {}, .text = std::string(regex)});
    search.condition = std::make_shared<spl2::Expr>(spl2::Expr{.kind = spl2::ExprKind::kRegex});
    // The anchors are those of the value, wherever it is quoted.
    const bool has_start = regex.starts_with('^');
    const bool has_end = regex.ends_with('$') && !regex.ends_with("\\$");
    regex.remove_prefix(has_start ? 1 : 0);
    regex.remove_suffix(has_end ? 1 : 0);
    values.push_back({field == event::kRaw ? "" : field,
                      fmt::format("{}(?:{}){}", has_start ? "" : kRestOfValue, regex,
                                  has_end ? "" : kRestOfValue),
                      to_text(search), is_alone});
  }

  void read(const spl2::SearchExpr& search, bool is_alone) {
    using enum spl2::SearchKind;
    if (search.kind == kNot || search.negated ||
        (search.kind == kCompare && search.op != spl2::Op::kEq))
      return;
    if (search.kind == kCondition) return read(*search.condition, is_alone);
    for (const spl2::SearchPtr& arg : search.args) read(*arg, is_alone && search.kind == kOr);
    for (const spl2::SearchPattern& value : search.values)
      add_pieces(search.field, search.kind == kLike ? like_pieces(value.text) : value.pieces,
                 is_alone);
  }

  void read(const spl2::Expr& expr, bool is_alone) {
    using enum spl2::ExprKind;
    if (expr.kind == kAnd || expr.kind == kOr) {
      for (const spl2::ExprPtr& arg : expr.args) read(*arg, is_alone && expr.kind == kOr);
      return;
    }
    const std::string_view call = expr.kind == kCall ? std::string_view(expr.name) : "";
    const bool is_regex = expr.kind == kRegex || call == "match";
    const bool is_like = expr.kind == kLike || expr.kind == kILike || call.ends_with("like");
    const bool is_equal = expr.kind == kIn || call == "in" || expr.op == spl2::Op::kEq;
    const bool is_part = call == "contains" || call == "startswith" || call == "endswith";
    if (expr.negated || !(is_regex || is_like || is_equal || is_part)) return;
    const std::string field = first_field(expr);
    for (const spl2::ExprPtr& arg : expr.args) {
      std::string text;
      if (const auto* number = std::get_if<std::int64_t>(&arg->literal))
        text = std::to_string(*number);
      if (const auto* literal = std::get_if<std::string>(&arg->literal)) text = *literal;
      if (is_regex) {
        add_regex(field, text, is_alone);
        continue;
      }
      std::vector<std::string> pieces = is_like ? like_pieces(text) : std::vector{text};
      if (is_part && call != "startswith") pieces.insert(pieces.begin(), "");
      if (is_part && call != "endswith") pieces.emplace_back();
      add_pieces(field, pieces, is_alone);
    }
  }

  static std::string first_field(const spl2::Expr& expr) {
    if (expr.kind == spl2::ExprKind::kField) return expr.name;
    for (const spl2::ExprPtr& arg : expr.args)
      if (std::string field = first_field(*arg); !field.empty()) return field;
    return "";
  }
};

}  // namespace

Result<std::vector<ErasedValues::Value>> filter_literals(const metadata::DeleteFilter& filter) {
  const spl2::Query parsed = TRY(query::read_shard_text(filter.text, filter.level));
  std::vector<spl2::Command> commands = parsed.main->commands;
  std::erase_if(commands, [](const spl2::Command& command) {
    const auto* search = std::get_if<spl2::SearchCommand>(&command.node);
    return search != nullptr && search->expr->kind == spl2::SearchKind::kAll;
  });
  const bool is_alone = commands.size() == 1;
  LiteralReader reader;
  for (const spl2::Command& command : commands) {
    if (const auto* search = std::get_if<spl2::SearchCommand>(&command.node))
      reader.read(*search->expr, is_alone);
    if (const auto* where = std::get_if<spl2::WhereCommand>(&command.node))
      reader.read(*where->expr, is_alone);
    if (const auto* regex = std::get_if<spl2::RegexCommand>(&command.node);
        regex != nullptr && !regex->negated)
      reader.add_regex(regex->field, regex->regex, is_alone);
  }
  return std::move(reader.values);
}

std::vector<ErasedValues::Value> label_literals(const ErasedValues::Label& label) {
  LiteralReader reader;
  reader.add_pieces(label.name, {label.value}, false);
  // A search reads these two names as bounds of time, so it can only look for the text.
  if (!reader.values.empty() && (label.name == "earliest" || label.name == "latest"))
    reader.values.back().condition = reader.values.front().condition;
  // A rule's own labels, such as its name, are common words that an event may have by chance.
  std::erase_if(reader.values, [](const ErasedValues::Value& value) {
    return value.field.empty() && !value.is_distinctive;
  });
  return std::move(reader.values);
}

}  // namespace lynxdb::deletes
