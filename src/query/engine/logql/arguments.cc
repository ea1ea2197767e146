#include "query/engine/logql/arguments.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "platform/base/numbers.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::query {
namespace {

// All other options are numbers.
constexpr std::array<std::string_view, 4> kListOptions{"labels", "by", "without", "tenants"};
constexpr std::array<std::string_view, 4> kTextOptions{"summary", "value", "unwrap", "then"};

struct OptionText {
  std::string operator()(std::int64_t number) const { return std::to_string(number); }
  std::string operator()(const std::string& text) const { return spl2::in_quotes(text); }
  std::string operator()(const LogqlArguments::List& list) const {
    std::string text;
    for (const std::string& each : list) text += (text.empty() ? "" : ", ") + spl2::in_quotes(each);
    return "(" + text + ")";
  }
};

bool read_quoted_list(spl2::Context& context, LogqlArguments::List& list) {
  if (!context.cursor.accept('(')) return context.fail_here("expected '('", R"(("a", "b"))");
  if (context.cursor.accept(')')) return true;
  do {
    if (!spl2::read_text(context, list.emplace_back())) return false;
  } while (context.cursor.accept(','));
  if (!context.cursor.accept(')')) return context.fail_here("expected ')'");
  return true;
}

bool read_signed_number(spl2::Context& context, std::int64_t& number) {
  const std::optional<spl2::OptionValue> value = spl2::read_value(context);
  if (!value) return false;
  if (base::read_number(value->text, number)) return true;
  return context.fail(value->span, fmt::format("expected a whole number, not '{}'", value->text));
}

bool read_logql_option(spl2::Context& context, const std::string& name, LogqlArguments& arguments) {
  auto& value = arguments.options[name];
  if (std::ranges::count(kListOptions, name) > 0)
    return read_quoted_list(context, value.emplace<LogqlArguments::List>());
  if (std::ranges::count(kTextOptions, name) > 0)
    return spl2::read_text(context, value.emplace<std::string>());
  return read_signed_number(context, value.emplace<std::int64_t>());
}

}  // namespace

std::string LogqlArguments::text() const {
  std::string all = word;
  for (const std::string& each : texts) all += " " + spl2::in_quotes(each);
  for (const auto& [name, value] : options)
    all += fmt::format(" {}={}", name, std::visit(OptionText(), value));
  return all;
}

bool parse_logql_command(spl2::Context& context, std::string_view word, std::size_t texts,
                         std::initializer_list<std::string_view> known,
                         Result<LogqlCommandPtr> (*make)(LogqlArguments),
                         std::vector<spl2::Command>& commands) {
  context.cursor.skip_space();
  const std::size_t start = context.cursor.position();
  LogqlArguments arguments{.word = std::string(word)};
  while (arguments.texts.size() < texts)
    if (!spl2::read_text(context, arguments.texts.emplace_back())) return false;
  if (!spl2::read_named_options(context, word, known, [&](const std::string& name) {
        return read_logql_option(context, name, arguments);
      }))
    return false;
  if (std::ranges::count(known, "level") > 0) arguments.options["level"] = kLogqlLevelOption;
  const Result<LogqlCommandPtr> made = make(std::move(arguments));
  if (!made)
    return context.fail(context.cursor.span_from(start), made.error().message,
                        made.error().suggestion);
  append_descriptor(context, commands, std::string(word), *made);
  return true;
}

}  // namespace lynxdb::query
