#include "server/views/view_settings.h"

#include <initializer_list>

#include "data/event/json_object.h"
#include "services/catalog/kinds/view.h"

namespace lynxdb::server {
namespace {

Result<> set_view_member(const event::JsonMember& member, ViewSettings& out) {
  if (member.json == "null") {
    if (member.name == "retention") out.retention = "";
  } else if (member.name == "partition_by") {
    out.has_partition_by = true;
  } else if (member.name == "paused" || member.name == "shared") {
    if (member.json != "true" && member.json != "false") return member.must_be("true or false");
    (member.name == "paused" ? out.is_paused : out.is_shared) = member.json == "true";
  } else if (member.name == "max_groups") {
    if (member.value.type() != event::Type::kInt || member.value.as_int() < 1)
      return member.must_be("a positive whole number");
    out.groups_max = static_cast<std::uint64_t>(member.value.as_int());
  } else if (member.value.type() != event::Type::kString) {
    return member.must_be("a string");
  } else if (member.name == "name") {
    out.name = member.value.as_string();
  } else if (member.name == "retention") {
    out.retention = member.value.as_string();
  } else {
    if (out.query) return Error{ErrorCode::kInvalidArgument, "give either q or query, not both"};
    out.query = member.value.as_string();
  }
  return {};
}

Result<ViewSettings> read_view_settings(std::string_view body,
                                        std::initializer_list<std::string_view> known) {
  const auto members = TRY(event::read_known_members(body, {known.begin(), known.size()}));
  ViewSettings settings;
  for (const event::JsonMember& member : members) TRY(set_view_member(member, settings));
  return settings;
}

std::string view_yaml(const catalog::ViewDefinition& view) {
  std::string text;
  const auto add_string = [&](std::string_view key, const std::string& value) {
    event::append_json_string(value, text.append(key).append(": "));
    text += '\n';
  };
  add_string("view", view.name);
  add_string("query", view.query);
  if (!view.retention.empty()) add_string("retention", view.retention);
  if (view.groups_max != catalog::ViewDefinition::kDefaultGroupsMax)
    text += "max_groups: " + std::to_string(view.groups_max) + "\n";
  if (view.is_paused) text += "paused: true\n";
  if (view.is_shared) text += "shared: true\n";
  if (view.may_drop_history) text += "drop_history: true\n";
  return text;
}

}  // namespace

Result<ViewSettings> read_new_view(std::string_view body) {
  ViewSettings settings = TRY(read_view_settings(
      body, {"name", "q", "query", "retention", "max_groups", "shared", "partition_by"}));
  if (!settings.name.empty() && settings.query) return settings;
  return Error{ErrorCode::kInvalidArgument, "a view needs a name and a query",
               R"(send {"name": "mv_levels", "q": "| stats count by level"})"};
}

Result<ViewSettings> read_view_patch(std::string_view name, std::string_view body) {
  ViewSettings settings =
      TRY(read_view_settings(body, {"retention", "paused", "shared", "max_groups"}));
  settings.name = name;
  return settings;
}

Result<catalog::Definition> define_view(const ViewSettings& settings, const std::string& stored) {
  catalog::ViewDefinition before;
  if (!stored.empty()) {
    const catalog::Node document = TRY(catalog::parse_document(stored));
    before = TRY(catalog::read_view_definition(document));
  }
  const std::string query = settings.query.value_or(before.query);
  const std::string text =
      view_yaml({.name = settings.name,
                 .query = query,
                 .retention = settings.retention.value_or(before.retention),
                 .groups_max = settings.groups_max.value_or(before.groups_max),
                 .is_paused = settings.is_paused.value_or(before.is_paused),
                 .is_shared = settings.is_shared.value_or(before.is_shared),
                 // The consent covers one query, whose backfill may still need it.
                 .may_drop_history = (settings.is_forced && !stored.empty()) ||
                                     (before.may_drop_history && query == before.query)});
  Result<catalog::Definition> definition = catalog::read_definition(
      {&catalog::kViewKind, 1}, {text == view_yaml(before) ? stored : text});
  if (!definition) return catalog::without_line(definition.error());  // The client wrote none.
  if (settings.has_partition_by)
    definition->warnings.emplace_back("partition_by has no effect: views are stored by time");
  return definition;
}

}  // namespace lynxdb::server
