// The parts of server_call.h that take JSON apart.

#include <algorithm>

#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "cli/terminal/result_output.h"
#include "data/event/json_writer.h"
#include "platform/base/json.h"

namespace lynxdb::cli {
namespace {

using base::Json;

// An answer that is nested more deeply is shown as JSON from there on.
constexpr int kDepthMax = 16;

std::string shown(const Json& value) { return value.is_string() ? value.text() : value.compact(); }

bool is_flat(const Json& value) {
  return !value.is_object() && std::ranges::none_of(value.items(), [](const Json& item) {
    return item.is_object() || item.is_array();
  });
}

// Control characters of the server must not reach a terminal.
void append_line(std::string& out, std::string_view line) {
  for (const char c : line) out += static_cast<unsigned char>(c) < 0x20 || c == 0x7f ? ' ' : c;
  out += '\n';
}

void outline(const Json& value, int depth, std::string& out);

void outline_member(std::string_view name, const Json& value, int depth, std::string& out) {
  const std::string indent(static_cast<std::size_t>(depth) * 2, ' ');
  if (depth >= kDepthMax || is_flat(value)) {
    append_line(out, indent + std::string(name) + ": " + shown(value));
    return;
  }
  append_line(out, indent + std::string(name) + ":");
  outline(value, depth + 1, out);
}

void outline(const Json& value, int depth, std::string& out) {
  for (const Json& member : value.members()) outline_member(member.name(), member, depth, out);
  std::size_t number = 0;
  for (const Json& item : value.items()) outline_member(std::to_string(++number), item, depth, out);
}

// {"a":{"b":1}} as {"a.b":1}.
void flatten(const Json& value, const std::string& name, int depth, event::JsonWriter& out) {
  if (depth < kDepthMax && value.is_object()) {
    const std::string prefix = name.empty() ? "" : name + ".";
    for (const Json& member : value.members())
      flatten(member, prefix + std::string(member.name()), depth + 1, out);
    return;
  }
  out.name(name).raw(value.compact());
}

}  // namespace

std::optional<std::string> json_member(std::string_view object, std::string_view name) {
  const Json member = Json(object)[name];
  return member.is_missing() ? std::nullopt : std::optional(member.compact());
}

std::string json_string_member(std::string_view object, std::string_view name) {
  return Json(object)[name].text();
}

std::vector<std::string> json_elements(std::string_view json) {
  std::vector<std::string> elements;
  for (const Json& item : Json(json).items()) elements.push_back(item.compact());
  return elements;
}

std::vector<std::string> json_items(std::string_view object, std::string_view name) {
  return json_elements(Json(object)[name].source());
}

std::string json_outline(std::string_view json) {
  const Json root(json);
  std::string out;
  if (root.is_object() || root.is_array())
    outline(root, 0, out);
  else if (!root.is_missing())
    append_line(out, shown(root));
  return out;
}

int print_object(const Session& session, const std::string& json) {
  const output::WriterOptions options = TRY(or_usage_error(session, writer_options(session)));
  const bool for_people = options.terminal && options.format == output::OutputFormat::kAuto;
  const bool as_json = options.format == output::OutputFormat::kAuto ||
                       options.format == output::OutputFormat::kJson ||
                       options.format == output::OutputFormat::kNdjson;
  if (for_people) return print_text(session, json_outline(json));
  if (as_json) return print_text(session, json + "\n");
  event::JsonObject row;
  if (const Json root(json); !root.is_missing()) flatten(root, "", 0, row);
  return print_rows(session, {row.finish()});
}

}  // namespace lynxdb::cli
