#include "services/catalog/kinds/macros.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "query/spl2/expansion/expansion.h"
#include "query/spl2/search/search_parser.h"
#include "services/auth/audience.h"
#include "services/auth/reads.h"
#include "services/catalog/kinds/alerts.h"
#include "services/catalog/kinds/role.h"
#include "services/catalog/sharing.h"

namespace lynxdb::catalog {
namespace {

constexpr std::array kQueryKinds = {&kMacroKind, &kEventTypeKind, &kTagKind};

// A list, or one text with commas.
Result<std::vector<std::string>> read_listed_names(const Node* node) {
  std::vector<std::string> names;
  if (node == nullptr || node->type == Node::Type::kNull) return names;
  for (const Node& item :
       node->type == Node::Type::kList ? std::span(node->children) : std::span(node, 1)) {
    const std::string text = TRY(item.scalar());
    for (std::size_t end = 0; text.find_first_not_of(", \t", end) != std::string::npos;) {
      const std::size_t start = text.find_first_not_of(", \t", end);
      end = text.find_first_of(", \t", start);
      names.push_back(text.substr(start, end - start));
    }
  }
  return names;
}

Result<std::string> read_required_text(const Node& document, std::string_view key) {
  const Node* const node = document.find(key);
  if (node == nullptr || node->type == Node::Type::kNull)
    return document.error(fmt::format("'{}' is missing", key),
                          fmt::format("add `{}: TEXT`; quote a text that begins with | or `", key));
  return node->scalar();
}

// The name may end in the number of parameters, so that one name can have several macros.
Result<> add_macro(const Node& document, spl2::Definitions& definitions) {
  TRY(document.allow_keys({"macro", "args", "definition", "description"}));
  spl2::Macro macro{TRY(read_listed_names(document.find("args"))),
                    TRY(read_required_text(document, "definition"))};
  std::string name = TRY(read_required_text(document, "macro"));
  if (const std::string count = fmt::format("({})", macro.parameters.size()); name.ends_with(count))
    name.resize(name.size() - count.size());
  if (!spl2::is_macro_name(name))
    return document.find("macro")->error(
        fmt::format("invalid macro name '{}'", name),
        "use letters, digits and _-.:, optionally followed by the number of args, as in slow(1)");
  for (const std::string& parameter : macro.parameters)
    if (!spl2::is_macro_name(parameter) || std::ranges::count(macro.parameters, parameter) > 1)
      return document.find("args")->error(fmt::format("invalid or repeated arg '{}'", parameter),
                                          "name each one once, without $");
  std::vector<spl2::Macro>& named = definitions.macros[name];
  std::erase_if(named, [&](const spl2::Macro& other) {
    return other.parameters.size() == macro.parameters.size();
  });
  named.push_back(std::move(macro));
  return {};
}

Result<> add_event_type(const Node& document, spl2::Definitions& definitions) {
  TRY(document.allow_keys({"eventtype", "search", "tags", "description"}));
  const std::string name = TRY(read_required_text(document, "eventtype"));
  definitions.event_types[name] = TRY(read_required_text(document, "search"));
  for (const std::string& tag : TRY(read_listed_names(document.find("tags"))))
    definitions.tags[tag].push_back({"eventtype", name});
  return {};
}

Result<> add_tag(const Node& document, spl2::Definitions& definitions) {
  TRY(document.allow_keys({"tag", "values", "description"}));
  const Node* const values = document.find("values");
  if (values == nullptr || values->type != Node::Type::kList)
    return document.error("a tag needs a list of `values`", "for example, values: [host=web-1]");
  std::vector<spl2::TaggedValue>& tagged =
      definitions.tags[TRY(read_required_text(document, "tag"))];
  for (const Node& item : values->children) {
    const std::string text = TRY(item.scalar());
    const std::size_t equals = text.find('=');
    if (equals == 0 || equals == std::string::npos)
      return item.error(fmt::format("invalid value '{}'", text), "write FIELD=VALUE");
    tagged.push_back({text.substr(0, equals), text.substr(equals + 1)});
  }
  return {};
}

Result<> add_query_definition(const Kind& kind, const Node& document,
                              spl2::Definitions& definitions) {
  if (kind.name == kMacroKind.name) return add_macro(document, definitions);
  if (kind.name == kTagKind.name) return add_tag(document, definitions);
  return add_event_type(document, definitions);
}

void add_if_readable(const Kind& kind, std::string_view text, spl2::Definitions& definitions) {
  if (const Result<Node> document = parse_document(text))
    static_cast<void>(add_query_definition(kind, *document, definitions));
}

Result<> check_macro(const Node& document, Warnings& warnings) {
  spl2::Definitions definitions;
  TRY(add_macro(document, definitions));
  const spl2::Macro& macro = definitions.macros.begin()->second.front();
  for (const std::string& name : macro.parameters)
    if (macro.text.find("$" + name + "$") == std::string::npos)
      warnings.push_back(
          {fmt::format("the definition has no ${}$", name), document.find("args")->line});
  return {};
}

Result<> check_event_type(const Node& document, Warnings& /*warnings*/) {
  spl2::Definitions definitions;
  TRY(add_event_type(document, definitions));
  const Node& search = *document.find("search");
  const spl2::ParseOptions options{.dialect = spl2::Dialect::kSplunk};
  const auto parsed = spl2::parse_search_text(search.text, options, {}, nullptr);
  const auto* error = std::get_if<spl2::ParseError>(&parsed);
  if (error == nullptr || spl2::calls_undefined(search.text, options)) return {};
  return search.error("invalid search: " + error->message,
                      "an event type is one search, without commands or subsearches");
}

Result<> check_tag(const Node& document, Warnings& /*warnings*/) {
  spl2::Definitions definitions;
  return add_tag(document, definitions);
}

// Whoever changes a rule's query through a macro must be able to see what that rule reads.
Result<> check_rules_stay_within_rights(const Proposal& proposal, const auth::RoleSet& roles,
                                        const metadata::Record& group,
                                        const std::vector<alerts::Rule>& before,
                                        const std::vector<alerts::Rule>& after) {
  const auto query_of = [](const alerts::Rule& rule) { return rule.query.text; };
  if (std::ranges::equal(before, after, {}, query_of, query_of)) return {};
  const Result<std::string> reads =
      auth::rule_reads(group.audience, auth::decode_ownership(group.ownership), roles);
  if (!reads || proposal.editor->sees_results(*reads)) return {};
  return Error{ErrorCode::kForbidden,
               fmt::format("this would change the alert rules '{}', which read more than your "
                           "roles show",
                           group.name),
               "ask their author to make the change"};
}

// A rule that stopped working would go unnoticed.
Result<Effects> preview_query_definitions(const Proposal& proposal) {
  TRY(check_expanded_rules(proposal));
  const std::set<std::string> audiences =
      audiences_with_new_macros(proposal.state.records, proposal.after);
  const bool may_see_less = proposal.editor != nullptr && !proposal.editor->sees_all &&
                            auth::is_role_audience(proposal.audience);
  const auth::RoleSet roles =
      may_see_less ? auth::read_roles(proposal.after, read_role) : auth::RoleSet();
  std::map<std::string, std::pair<QueryDefinitionsPtr, QueryDefinitionsPtr>> by_audience;
  for (const metadata::RecordPtr& group : proposal.after.list(kAlertsKind.name)) {
    if (!audiences.contains(group->audience)) continue;
    auto& [before, after] = by_audience[group->audience];
    if (after == nullptr) {
      before = query_definitions(proposal.state.records, group->audience);
      after = query_definitions(proposal.after, group->audience);
    }
    const auto rules = read_rules(group->body, after);
    if (rules && !may_see_less) continue;
    const auto earlier = read_rules(group->body, before);
    if (!rules && earlier)
      return Error{ErrorCode::kConflict,
                   fmt::format("this would break the alert rules '{}': {}", group->name,
                               rules.error().message),
                   "change those rules first, or in the same apply"};
    if (rules)
      TRY(check_rules_stay_within_rights(proposal, roles, *group,
                                         earlier ? *earlier : std::vector<alerts::Rule>(), *rules));
  }
  return Effects{};
}

constexpr Kind query_kind(std::string_view name, decltype(Kind::check) check) {
  // They change what alert rules mean, so they need the same permission.
  return {.name = name,
          .read = auth::Permission::kQuery,
          .write = auth::Permission::kAlerts,
          .check = check,
          .preview = preview_query_definitions,
          .is_shareable = name == "macro"};
}

}  // namespace

const Kind kMacroKind = query_kind("macro", check_macro);
const Kind kEventTypeKind = query_kind("eventtype", check_event_type);
const Kind kTagKind = query_kind("tag", check_tag);

bool is_query_definition(const Kind& kind) {
  return std::ranges::count(kQueryKinds, kind.name, &Kind::name) > 0;
}

QueryDefinitionsPtr query_definitions(const metadata::Records& records, std::string_view audience) {
  return visible_query_definitions(
      records, {.audiences = {std::string(audience)}, .takes_from_teams = false});
}

QueryDefinitionsPtr visible_query_definitions(
    const metadata::Records& records, const auth::Visibility& visibility,
    const std::function<bool(const metadata::Record&)>& is_wanted) {
  auto definitions = std::make_shared<spl2::Definitions>();
  for (const Kind* kind : kQueryKinds) {
    // The lowest rank comes last, and so replaces the others of its name.
    std::multimap<std::size_t, const metadata::Record*, std::greater<>> by_rank;
    for (const metadata::RecordPtr& record : records.list(kind->name))
      if (const std::optional<std::size_t> rank =
              visibility.rank(record->audience, is_shared(*record));
          rank && (!is_wanted || is_wanted(*record)))
        by_rank.emplace(*rank, record.get());
    for (const auto& [rank, record] : by_rank) add_if_readable(*kind, record->body, *definitions);
  }
  return definitions;
}

QueryDefinitionsPtr query_definitions(std::span<const Definition> definitions,
                                      const QueryDefinitionsPtr& base) {
  auto all = std::make_shared<spl2::Definitions>(base ? *base : spl2::Definitions());
  for (const Definition& definition : definitions)
    if (is_query_definition(*definition.kind))
      add_if_readable(*definition.kind, definition.text, *all);
  return all;
}

std::uint64_t query_definitions_revision(const metadata::Records& records) {
  std::uint64_t revision = 0;
  for (const Kind* kind : kQueryKinds) revision = std::max(revision, records.revision(kind->name));
  return revision;
}

std::set<std::string> audiences_with_new_macros(const metadata::Records& before,
                                                const metadata::Records& after) {
  std::set<std::string> audiences;
  bool concerns_all = false;
  const auto note = [&](const metadata::Record& record) {
    audiences.insert(record.audience);
    concerns_all = concerns_all || (record.audience.empty() && is_shared(record));
  };
  for (const Kind* kind : kQueryKinds) {
    for (const metadata::RecordPtr& record : after.list(kind->name))
      if (record->revision > before.revision()) note(*record);
    for (const metadata::RecordPtr& record : before.list(kind->name))
      if (const metadata::RecordPtr now = after.find(kind->name, record->name, record->audience);
          now == nullptr || now->revision != record->revision)
        note(*record);
  }
  if (concerns_all)
    for (const metadata::RecordPtr& group : after.list(kAlertsKind.name))
      audiences.insert(group->audience);
  return audiences;
}

Result<spl2::Dialect> read_dialect_key(const Node* node) {
  if (node == nullptr || node->type == Node::Type::kNull) return spl2::Dialect::kLynx;
  if (const auto dialect = spl2::dialect_named(TRY(node->scalar()))) return *dialect;
  return node->error(fmt::format("unknown dialect '{}'", node->text),
                     "write splunk, logql or lynxdb");
}

}  // namespace lynxdb::catalog
