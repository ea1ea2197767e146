#include "query/spl2/syntax/option_parser.h"

#include <fmt/format.h>

#include <algorithm>

#include "platform/base/numbers.h"
#include "platform/base/suggest.h"
#include "platform/base/units.h"
#include "query/spl2/expansion/variables.h"
#include "query/spl2/expressions/expression_parser.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/duration.h"

namespace lynxdb::spl2 {

namespace {

struct ReadOptionValue {
  Context& context;

  bool operator()(std::monostate /*ignored*/) const { return read_value(context).has_value(); }
  bool operator()(bool* value) const { return read_bool(context, *value); }
  bool operator()(std::string* value) const { return read_text(context, *value); }
  bool operator()(std::uint64_t* value) const { return read_count_into(context, *value); }
  bool operator()(std::optional<OptionValue>* value) const {
    return (*value = read_value(context)).has_value();
  }
  bool operator()(std::optional<TimeSpan>* value) const {
    return (*value = read_time_span(context)).has_value();
  }
  template <typename T>
  bool operator()(std::optional<T>* value) const {
    return (*this)(&value->emplace());
  }
  bool operator()(const OptionReader& read) const { return read(context); }
};

}  // namespace

bool at_option(Context& context) {
  Cursor& cursor = context.cursor;
  const std::string_view word = cursor.peek_word();
  if (word.empty() || is_digit(word.front())) return false;
  const std::size_t next = cursor.after_space(cursor.position() + word.size());
  return cursor.at(next) == '=' && cursor.at(next + 1) != '=' && cursor.at(next + 1) != '~';
}

std::optional<std::string> read_option_name(Context& context, std::string_view command,
                                            const std::vector<std::string_view>& known) {
  Cursor& cursor = context.cursor;
  std::string name = to_lower(cursor.peek_word());
  const std::size_t start = cursor.position();
  cursor.seek(start + name.size());
  const Span span = cursor.span_from(start);
  if (!std::ranges::contains(known, name)) {
    std::string suggestion = base::suggest(name, known).value_or("");
    if (name == "aligntime") suggestion = kAlignTimeAlternative;
    if (name == "offset_field")
      suggestion = R"re(rex "^(?<before>.*?)(?<name>...)" | eval offset = len(before))re";
    return context.fail(span, fmt::format("{} has no option '{}'", command, name), suggestion);
  }
  std::vector<std::string>& seen = context.seen_options;
  if (std::find(seen.begin(), seen.end(), name) != seen.end())
    return context.fail(span, fmt::format("option '{}' is given twice", name));
  seen.push_back(name);
  cursor.accept('=');
  return name;
}

std::optional<OptionValue> read_value(Context& context) {
  Cursor& cursor = context.cursor;
  if (context.at_command_end()) return context.fail_here("expected a value");
  const std::size_t start = cursor.position();
  if (cursor.at(start) == '"' || cursor.at(start) == '\'') {
    std::optional<std::string> text = parse_string(context);
    if (!text) return std::nullopt;
    return OptionValue{.text = *std::move(text), .quoted = true, .span = cursor.span_from(start)};
  }
  constexpr std::string_view kEnds = "|,()[]\"";
  std::size_t end = start;
  while (end < cursor.text().size() && !is_space(cursor.at(end)) &&
         kEnds.find(cursor.at(end)) == std::string_view::npos &&
         !(cursor.at(end) == ';' && context.at_statement_end(end)))
    ++end;
  if (end == start) return context.fail_here("expected a value");
  cursor.seek(end);
  if (const Literal* value = variable_at(context, start, end))
    return OptionValue{.text = variable_text(*value),
                       .quoted = std::holds_alternative<std::string>(*value),
                       .span = cursor.span_from(start)};
  return OptionValue{.text = std::string(cursor.text().substr(start, end - start)),
                     .quoted = false,
                     .span = cursor.span_from(start)};
}

std::optional<std::uint64_t> read_count(Context& context, std::uint64_t min,
                                        std::string_view what) {
  const std::optional<OptionValue> value = read_value(context);
  if (!value) return std::nullopt;
  std::uint64_t count = 0;
  if (!base::read_number(value->text, count) || !std::in_range<std::int64_t>(count))
    return context.fail(value->span, fmt::format("expected a whole number, not '{}'", value->text));
  if (count < min)
    return context.fail(value->span, fmt::format("{} must be at least {}", what, min));
  return count;
}

bool read_count_into(Context& context, std::uint64_t& count, std::uint64_t min,
                     std::string_view what) {
  const std::optional<std::uint64_t> read = read_count(context, min, what);
  if (read) count = *read;
  return read.has_value();
}

bool read_series_limit(Context& context, std::uint64_t& limit) {
  Cursor& cursor = context.cursor;
  if (cursor.peek_word().starts_with("top")) cursor.seek(cursor.position() + 3);
  return read_count_into(context, limit);
}

bool read_bin_span(Context& context, BinCommand& command) {
  const std::optional<OptionValue> value = read_value(context);
  if (!value) return false;
  command.time_span = parse_written_span(value->text);
  if (command.time_span) return true;
  const std::optional<Literal> number = parse_number(value->text);
  const auto* whole = number ? std::get_if<std::int64_t>(&*number) : nullptr;
  const auto* real = number ? std::get_if<double>(&*number) : nullptr;
  if (whole != nullptr)
    command.number_span = static_cast<double>(*whole);
  else if (real != nullptr)
    command.number_span = *real;
  command.number_span_is_int = whole != nullptr;
  if (command.number_span && *command.number_span > 0) return true;
  return context.fail(value->span, fmt::format("invalid span '{}'", value->text), "5m, 1h or 100");
}

bool read_text(Context& context, std::string& text) {
  std::optional<OptionValue> value = read_value(context);
  if (value) text = std::move(value->text);
  return value.has_value();
}

bool read_bool(Context& context, bool& value) {
  const std::optional<OptionValue> text = read_value(context);
  if (!text) return false;
  const std::string word = to_lower(text->text);
  if (word == "true" || word == "t" || word == "1")
    value = true;
  else if (word == "false" || word == "f" || word == "0")
    value = false;
  else
    return context.fail(text->span, fmt::format("expected true or false, not '{}'", text->text));
  return true;
}

std::optional<std::int64_t> read_duration(Context& context) {
  const std::optional<OptionValue> value = read_value(context);
  if (!value) return std::nullopt;
  const std::optional<std::int64_t> ns = base::parse_duration_ns(value->text);
  if (!ns)
    return context.fail(value->span, fmt::format("invalid duration '{}'", value->text),
                        "5m, 1h30m or 7d");
  return ns;
}

void complete_zone(Context& context, std::string& zone) {
  if (zone.empty()) zone = context.options.zone;
}

std::optional<TimeSpan> read_time_span(Context& context) {
  const std::optional<OptionValue> value = read_value(context);
  if (!value) return std::nullopt;
  std::optional<TimeSpan> span =
      parse_written_span(parse_number(value->text) ? value->text + "s" : value->text);
  if (!span)
    return context.fail(value->span, fmt::format("invalid time span '{}'", value->text),
                        "5m, 1h or 1d");
  return span;
}

bool parse_option(Context& context, std::string_view command, std::initializer_list<Option> known) {
  std::vector<std::string_view> names;
  for (const Option& option : known) names.push_back(option.name);
  const std::optional<std::string> name = read_option_name(context, command, names);
  return name && std::visit(ReadOptionValue{context},
                            std::ranges::find(known, *name, &Option::name)->target);
}

bool parse_all_options(Context& context, std::string_view command,
                       std::initializer_list<Option> known) {
  while (!context.at_command_end() && at_option(context))
    if (!parse_option(context, command, known)) return false;
  return true;
}

bool read_named_options(Context& context, std::string_view command,
                        std::initializer_list<std::string_view> known,
                        const std::function<bool(const std::string&)>& read_option) {
  while (!context.at_command_end() && at_option(context)) {
    const std::optional<std::string> name = read_option_name(context, command, known);
    if (!name || !read_option(*name)) return false;
  }
  return true;
}

}  // namespace lynxdb::spl2
