#include "query/elastic/query/fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "query/elastic/json.h"
#include "query/spl2/printing/name_printer.h"

namespace lynxdb::elastic {
namespace {

constexpr std::size_t kFieldNameBytesMax = 256;
constexpr auto kTextFields = std::to_array<std::string_view>(
    {"_raw", "msg", "log", "MESSAGE", "Message", "body", "Body", "short_message", "full_message",
     "error.message", "error.stack_trace", "exception.message", "exception.stacktrace"});

// In a line of text, `log=` and `body=` are details and not the message.
constexpr std::string_view kMessageExpression =
    R"(coalesce(message, if(startswith(_raw, "{"), )"
    R"(coalesce(msg, log, MESSAGE, Message, body, Body, short_message), null), _raw))";
// Grafana knows no numbers for levels, and one of them hides the names in all other rows.
constexpr std::string_view kLevelExpression =
    "if(isnum(level), coalesce(_level, level), coalesce(level, _level))";
// With `_id` it tells an event from all others. No source can pass for the audit log.
constexpr std::string_view kIndexExpression =
    R"(if(isnull(_source), _index, if(_index = "main" AND NOT startswith(_source, "_"), _source, )"
    R"(_index . ":" . _source)))";

}  // namespace

Result<Field> Field::named(std::string_view name) {
  constexpr std::string_view kWhole = ".keyword";
  const bool is_whole = name.size() > kWhole.size() && name.ends_with(kWhole);
  if (is_whole) name.remove_suffix(kWhole.size());
  if (name.empty() || name.size() > kFieldNameBytesMax || name.starts_with(kOwnColumns))
    return invalid(fmt::format("[{}] is not a valid field name", name));
  if (name.find('*') != std::string_view::npos)
    return invalid(fmt::format("the field name [{}] has a wildcard", name),
                   "name one field, or none to search the whole event");
  for (const std::string_view column : kPanelColumns)
    if (name.starts_with(kOriginalPrefix) && name.substr(kOriginalPrefix.size()) == column)
      return Field{Kind::kKeyword, std::string(column), spl2::expression_name(column)};
  const std::string own(name);
  const Kind words = is_whole ? Kind::kKeyword : Kind::kText;
  if (name == kTimestampField || name == "_time" || name == "_timestamp")
    return Field{Kind::kTime, own, "_time"};
  if (name == kMessageField) return Field{words, own, std::string(kMessageExpression), false};
  if (name == kShownLevelField)
    return Field{Kind::kLevel, own, std::string(kLevelExpression), false};
  if (name == "_index") return Field{Kind::kIndex, own, std::string(kIndexExpression), false};
  const bool is_text = std::ranges::find(kTextFields, name) != kTextFields.end();
  return Field{is_text ? words : Kind::kKeyword, own, spl2::expression_name(name), true,
               !is_text && !is_whole && !name.starts_with('_')};
}

// The half keeps a millisecond from being rounded into the one before it.
std::string Field::as_time() const {
  if (kind == Kind::kTime || is_name_of_event_time(name)) return "_time";
  return fmt::format(
      R"(time_bucket(if(isnum({0}) AND {0} >= 100000000000, ({0} + 0.5) / 1000, {0}), "1ms"))",
      expression);
}

bool is_name_of_event_time(std::string_view name) {
  return name == "timestamp" || name == "time" || name == "ts" || name == "datetime" ||
         name == "@t";
}

std::string own_column(std::string_view name) { return std::string(kOwnColumns).append(name); }

std::string own_name(std::string_view name) { return "`" + own_column(name) + "`"; }

}  // namespace lynxdb::elastic
