#include "ingest/core/body_format.h"

#include <simdjson.h>

#include <array>
#include <optional>

#include "data/event/parse/json_containers.h"
#include "platform/base/suggest.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"

namespace lynxdb::ingest {
namespace {

using event::Format;

bool is_valid_utf8(std::string_view text) {
  return simdjson::validate_utf8(text.data(), text.size());
}

std::string_view trimmed(std::string_view text) {
  if (text.starts_with(base::kByteOrderMark)) text.remove_prefix(base::kByteOrderMark.size());
  return base::trim_start(text, base::kBlanksAndNewlines);
}

Error invalid_json(std::string message) {
  return Error{ErrorCode::kParse, std::move(message),
               "send a JSON object, an array of objects, or one object per line"};
}

Result<BodyPlan> plan_json(std::string_view body, bool declared) {
  BodyPlan plan{.format = Format::kJson, .declared_json = declared, .is_one_document = false};
  const std::string_view text = trimmed(body);
  if (text.empty()) return plan;
  if (text.front() == '[') {
    // Text that is not UTF-8 is checked by the parser, element by element.
    const bool is_valid = !is_valid_utf8(text) || event::is_one_value(text);
    if (!is_valid && declared) return invalid_json("the body is not a valid JSON array");
    if (!is_valid) plan.format = Format::kAuto;
    return plan;
  }
  // `{main} started` is text.
  const std::size_t next = text.find_first_not_of(" \t\r\n", 1);
  const bool may_be_object =
      next == std::string_view::npos || text[next] == '"' || text[next] == '}';
  if (text.front() == '{' && (may_be_object || declared)) {
    plan.is_one_document = text.find('\n') != std::string_view::npos && is_valid_utf8(text) &&
                           event::is_one_value(text);
    // Nobody said that all lines are objects.
    if (!declared && !plan.is_one_document) plan.format = Format::kAuto;
    return plan;
  }
  if (declared) return invalid_json("the body is neither a JSON object nor an array");
  plan.format = Format::kAuto;
  return plan;
}

Result<Format> named_format(std::string_view name) {
  if (const std::optional<Format> format = event::format_named(name)) return *format;
  Error error{ErrorCode::kInvalidArgument, "unknown format '" + std::string(name) + "'",
              "formats: auto, json, syslog, clf, raw"};
  constexpr std::array<std::string_view, 5> kFormats = {"auto", "json", "syslog", "clf", "raw"};
  if (const auto nearest = base::suggest(name, kFormats))
    error.suggestion = "did you mean " + *nearest + "?";
  return error;
}

}  // namespace

Result<BodyPlan> plan_body(const BodyHints& hints, std::string_view body) {
  std::optional<Format> format = event::format_named(hints.sourcetype);
  if (!hints.format.empty()) format = TRY(named_format(hints.format));
  BodyPlan lines{.format = format.value_or(Format::kAuto)};
  if (format == Format::kJson && !hints.lines_only) return plan_json(body, true);
  if (hints.lines_only || (format && *format != Format::kAuto)) return lines;

  switch (hints.type) {
    case BodyType::kJson:
      return plan_json(body, true);
    case BodyType::kJsonLines:
      lines.format = Format::kJson;
      lines.declared_json = true;
      return lines;
    case BodyType::kText:
      return lines;
    case BodyType::kUnknown:
      break;
  }
  return plan_json(body, false);
}

std::string compact_document(std::string_view document) {
  event::Arena arena;
  return std::string(event::compacted(trimmed(document), arena));
}

}  // namespace lynxdb::ingest
