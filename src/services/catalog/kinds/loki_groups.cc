#include "services/catalog/kinds/loki_groups.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "services/catalog/kinds/alerts.h"
#include "services/catalog/list_items.h"

namespace lynxdb::catalog {
namespace {

std::string escaped_name_part(std::string_view part, std::string_view reserved) {
  std::string text;
  for (const char c : part)
    text +=
        reserved.find(c) == std::string_view::npos ? std::string(1, c) : fmt::format("%{:02X}", +c);
  return text;
}

Node text_member(std::string key, std::string text) {
  return {.type = Node::Type::kScalar, .key = std::move(key), .text = std::move(text)};
}

}  // namespace

std::string LokiPlace::definition_name() const {
  if (!tenant && space == kDefaultRuleNamespace) return escaped_name_part(group, "/");
  const auto part = [](std::string_view text) { return escaped_name_part(text, "/:%"); };
  return fmt::format("{}{}:{}", tenant ? part(*tenant) + ":" : "", part(space), part(group));
}

Result<std::optional<LokiPlace>> read_loki_place(const Node& group) {
  const Node* const tenant = group.find("tenant");
  const Node* const space = group.find("namespace");
  const Node* const dialect = group.find("dialect");
  if (dialect == nullptr || dialect->text != spl2::dialect_name(spl2::Dialect::kLogql)) {
    for (const Node* node : {tenant, space})
      if (node != nullptr)
        return node->error(fmt::format("'{}' applies only to a group of LogQL rules", node->key),
                           "add `dialect: logql` to the group, or pass --dialect logql");
    return std::optional<LokiPlace>();
  }
  LokiPlace place{.group = TRY(group.find("alerts")->scalar())};
  if (space != nullptr) {
    place.space = TRY(space->scalar());
    if (place.space.empty()) return space->error("the namespace is empty", "remove the line");
  }
  if (tenant != nullptr) {
    place.tenant = TRY(tenant->scalar());
    if (tenant->text.empty() || tenant->text.find('|') != std::string::npos)
      return tenant->error("invalid tenant", "name exactly one, or remove the line to read all");
  }
  return std::optional(std::move(place));
}

std::optional<LokiPlace> loki_place_of(const Node& document) {
  const Result<Node> group = group_of(document);
  if (!group) return std::nullopt;
  const Result<std::optional<LokiPlace>> place = read_loki_place(*group);
  return place ? *place : std::nullopt;
}

std::string qualified_group_name(const Node& document, const std::string& written) {
  const std::optional<LokiPlace> place = loki_place_of(document);
  return place ? place->definition_name() : written;
}

void set_default_dialect(const SourceFile& file, Node& document, std::string& text) {
  const Result<Node> group = group_of(document);
  if (!group || group->find("dialect") != nullptr) return;
  add_top_level_key(text_member("dialect", file.dialect), document, text);
  const std::string space = std::filesystem::path(file.path).stem();
  if (file.dialect == spl2::dialect_name(spl2::Dialect::kLogql) && !space.empty() &&
      group->find("namespace") == nullptr)
    add_top_level_key(text_member("namespace", space), document, text);
}

Result<Definition> read_ruler_group(std::string_view body, LokiPlace& place) {
  Node group = TRY(parse_document(body));
  const Node* const name = group.find("name");
  if (name == nullptr)
    return group.error("a rule group needs a `name`", "send one group, without `groups:`");
  place.group = TRY(name->scalar());
  for (const std::string_view key : kRuleFileKeys)
    if (const Node* const node = group.find(key))
      return node->error(fmt::format("'{}' comes from the request, not from its body", key),
                         "remove the line");
  Node document{.type = Node::Type::kMap, .children = {text_member("dialect", "logql")}};
  if (place.tenant) document.children.push_back(text_member("tenant", *place.tenant));
  document.children.push_back(text_member("namespace", place.space));
  document.children.push_back(
      {.type = Node::Type::kList, .key = "groups", .children = {std::move(group)}});
  // The tree still has the line numbers of the body, which the stored text does not.
  Warnings warnings;
  TRY(kAlertsKind.check(document, warnings));
  Definition definition = TRY(read_definition(builtin_kinds(), {ruler_yaml(document)}));
  definition.warnings.clear();
  for (const Warning& warning : warnings) definition.warnings.push_back(warning.message());
  return definition;
}

Node ruler_group(Node group) {
  std::erase_if(group.children, [](const Node& member) {
    return std::ranges::count(kRuleFileKeys, member.key) > 0;
  });
  std::ranges::find(group.children, "alerts", &Node::key)->key = "name";
  return group;
}

std::string ruler_yaml(const Node& tree) {
  constexpr std::array<std::string_view, 2> kNumberKeys = {"limit", "samples"};
  return to_yaml(tree, kNumberKeys);
}

}  // namespace lynxdb::catalog
