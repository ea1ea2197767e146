#include "services/notify/body_template.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "platform/base/json.h"
#include "platform/base/percent_encoding.h"
#include "platform/base/suggest.h"
#include "query/logql/templates/format.h"
#include "query/logql/templates/json_template.h"
#include "services/notify/encoders/encoder.h"

namespace lynxdb::notify {
namespace {

namespace go = logql::templates;

// Go would print a count of a million as 1e+06, and nil as <no value>.
Result<std::string> body_text_of(go::Value value, go::Scratch& scratch) {
  const auto* const number = std::get_if<double>(&value);
  if (number != nullptr && std::abs(*number) < 1e15 && *number == std::trunc(*number))
    value = go::Integer{static_cast<std::int64_t>(*number)};
  std::string text;
  if (!std::holds_alternative<go::Nil>(value)) TRY(go::append_value(value, scratch, text));
  return text;
}

Result<> write_body_value(const go::Value& value, go::Scratch& scratch, event::JsonWriter& out) {
  if (const auto* const list = std::get_if<const go::List*>(&value)) {
    out.begin_array();
    for (const go::Value& item : (*list)->items) TRY(write_body_value(item, scratch, out));
    out.end_array();
  } else if (const auto* const map = std::get_if<const go::Map*>(&value)) {
    out.begin_object();
    for (const auto& [name, member] : (*map)->members)
      TRY(write_body_value(member, scratch, out.name(name)));
    out.end_object();
  } else if (std::holds_alternative<std::string_view>(value) ||
             std::holds_alternative<go::Time>(value)) {
    out.string(TRY(body_text_of(value, scratch)));
  } else {
    out.raw(std::holds_alternative<go::Nil>(value) ? "null" : TRY(body_text_of(value, scratch)));
  }
  return {};
}

// Between quotes, a value becomes part of that string. Elsewhere, it becomes one JSON value.
struct JsonBodyPrinter {
  std::size_t scanned = 0;
  bool is_in_string = false;

  Result<> operator()(const go::Value& value, go::Scratch& scratch, std::string& out) {
    for (; scanned < out.size(); scanned += out[scanned] == '\\' ? 2U : 1U)
      if (out[scanned] == '"') is_in_string = !is_in_string;
    if (scanned > out.size()) return Error{ErrorCode::kParse, "a value follows a backslash"};
    std::string json;
    event::JsonWriter writer(json);
    if (!is_in_string)
      TRY(write_body_value(value, scratch, writer));
    else
      writer.string(TRY(body_text_of(value, scratch)));
    out += is_in_string ? json.substr(1, json.size() - 2) : json;
    return {};
  }
};

// Go would print nothing for a member that no body has, such as Alertmanager's `.Status`.
Result<> check_body_members(const go::Node& node, std::span<const std::string_view> known) {
  for (const go::Node& argument : node.arguments) TRY(check_body_members(argument, known));
  if (node.kind != go::Node::Kind::kLabel || std::ranges::contains(known, node.text)) return {};
  const std::optional<std::string> nearest = base::suggest(node.text, known);
  return Error{ErrorCode::kInvalidArgument, "body is invalid: a message has no ." + node.text,
               nearest ? "did you mean ." + *nearest + "?"
                       : fmt::format("use .{}", fmt::join(known, ", ."))};
}

Result<> check_body_members(std::span<const go::Statement> statements,
                            std::span<const std::string_view> known) {
  for (const go::Statement& statement : statements) {
    TRY(check_body_members(statement.value, known));
    TRY(check_body_members(statement.body, known));
    TRY(check_body_members(statement.otherwise, known));
  }
  return {};
}

}  // namespace

Result<std::string> render_body(const config::ReceiverConfig& receiver, std::string_view standard) {
  const go::Tree tree = TRY(go::parse_tree(receiver.body));
  const bool is_json = receiver.content_type.ends_with("json");
  const auto print_text = [&](const go::Value& value, go::Scratch& scratch,
                              std::string& out) -> Result<> {
    const std::string text = TRY(body_text_of(value, scratch));
    out += receiver.content_type == "text/plain" ? text : base::percent_encode(text);
    return {};
  };
  std::string body = TRY(
      go::render_over_json(tree, standard, is_json ? go::Printer(JsonBodyPrinter()) : print_text));
  if (body.empty()) return Error{ErrorCode::kInvalidArgument, "the result is empty"};
  if (is_json && !base::Json::parse(body))
    return Error{ErrorCode::kParse, "the result is not JSON"};
  return body;
}

// Other errors depend on the message: a template for reports may fail on an alert.
Result<> check_body(const config::ReceiverConfig& receiver) {
  if (receiver.body.empty()) return {};
  const Message test{.kind = Kind::kTest, .alerts = {{.samples = {"a line"}}}};
  const std::string standard = encode_webhook({receiver, test, ""}).front();
  const std::vector<base::Json> members = base::Json(standard).members();
  std::vector<std::string_view> known{"report"};
  for (const base::Json& member : members) known.push_back(member.name());
  if (const Result<go::Tree> tree = go::parse_tree(receiver.body))
    TRY(check_body_members(tree->statements, known));
  const auto body = render_body(receiver, standard);
  if (body || body.error().code != ErrorCode::kParse) return {};
  return Error{ErrorCode::kInvalidArgument, "body is invalid: " + body.error().message,
               R"(write it like {"text": "{{ .rule }} is {{ .status }}"}, or set content_type)"};
}

}  // namespace lynxdb::notify
