#include "services/catalog/kinds/role.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "data/event/common_fields.h"
#include "data/event/event_batch.h"
#include "platform/base/index_name.h"
#include "platform/base/utf8.h"
#include "query/engine/restricted_scan.h"
#include "services/auth/access.h"
#include "services/auth/audit_log.h"
#include "services/auth/rights.h"
#include "services/catalog/role_changes.h"

namespace lynxdb::catalog {
namespace {

constexpr std::size_t kRoleNameBytesMax = 64;
constexpr std::size_t kRoleListItemsMax = 64;
constexpr std::size_t kRoleItemBytesMax = 256;

Result<std::string> read_role_name(const Node& node, std::string_view punctuation) {
  std::string name = TRY(node.scalar());
  const auto is_allowed = [&](unsigned char c) {
    return c < 0x80 && (std::isalnum(c) != 0 ||
                        punctuation.find(static_cast<char>(c)) != std::string_view::npos);
  };
  if (name.empty() || name.size() > kRoleNameBytesMax || !std::ranges::all_of(name, is_allowed))
    return node.error(fmt::format("invalid {} name", node.key),
                      fmt::format("use 1 to 64 letters, digits and {}", punctuation));
  return name;
}

struct Lookalike {
  std::string_view bytes;
  std::string_view name;
};

constexpr auto kFalseSpaces = std::to_array<Lookalike>({{"\u00A0", "a no-break space (U+00A0)"},
                                                        {"\u202F", "a no-break space (U+202F)"},
                                                        {"\u2007", "a no-break space (U+2007)"},
                                                        {"\u2002", "an en space (U+2002)"},
                                                        {"\u2003", "an em space (U+2003)"},
                                                        {"\u2009", "a thin space (U+2009)"},
                                                        {"\u200B", "a zero-width space (U+200B)"},
                                                        {"\u200C", "a non-joiner (U+200C)"},
                                                        {"\u200D", "a zero-width joiner (U+200D)"},
                                                        {"\u200E", "a direction mark (U+200E)"},
                                                        {"\u200F", "a direction mark (U+200F)"},
                                                        {"\u2060", "a word joiner (U+2060)"},
                                                        {"\u00AD", "a soft hyphen (U+00AD)"},
                                                        {"\u3000", "a wide space (U+3000)"},
                                                        {"\uFEFF", "a byte order mark (U+FEFF)"}});

// Text copied from a document brings such characters. They would become part of a name or value,
// which then hides or excludes nothing.
std::string_view lookalike_name(std::string_view text) {
  for (const std::string_view quote : {"\u201C", "\u201D", "\u201E", "\u2018", "\u2019", "\u00AB"})
    if (text.starts_with(quote)) return "a typographic quote";
  for (const Lookalike& space : kFalseSpaces)
    if (text.starts_with(space.bytes)) return space.name;
  return {};
}

// Inside a name they can be meant, as in a spreadsheet's column. `name` is not empty.
std::string_view lookalike_at_either_end(std::string_view name) {
  std::size_t last = name.size() - 1;
  while (last > 0 && base::is_continuation(name[last])) --last;
  const std::string_view first = lookalike_name(name);
  return first.empty() ? lookalike_name(name.substr(last)) : first;
}

std::string_view unquoted_lookalike(std::string_view filter) {
  bool is_quoted = false;
  for (std::size_t at = 0; at < filter.size(); ++at) {
    if (filter[at] == '"') is_quoted = !is_quoted;
    if (is_quoted && filter[at] == '\\') ++at;
    if (is_quoted) continue;
    if (const std::string_view name = lookalike_name(filter.substr(at)); !name.empty()) return name;
  }
  return {};
}

// An empty list is refused: `indexes: []` from an unset variable must not mean all indexes.
Result<std::vector<std::string>> read_role_list(const Node& document, std::string_view key) {
  std::vector<std::string> items;
  const Node* const node = document.find(key);
  if (node == nullptr) return items;
  const std::span<const Node> listed = node->type == Node::Type::kList
                                           ? std::span<const Node>(node->children)
                                           : std::span<const Node>(node, 1);
  if (node->type == Node::Type::kNull || listed.empty() || listed.size() > kRoleListItemsMax)
    return node->error(fmt::format("'{}' must list 1 to {} names", key, kRoleListItemsMax),
                       fmt::format("write `{}: [a, b]`, or leave the line out", key));
  for (const Node& item : listed) {
    std::string text = TRY(item.scalar());
    if (text.empty() || text.size() > kRoleItemBytesMax ||
        std::ranges::any_of(text, [](unsigned char c) { return c < ' ' || c == 0x7f; }))
      return item.error(fmt::format("invalid name in '{}'", key),
                        "use 1 to 256 bytes without control characters");
    if (const std::string_view found = lookalike_at_either_end(text); !found.empty())
      return item.error(
          fmt::format("a name in '{}' begins or ends with {}", key, found),
          key == "hide" ? "remove it; if the field has it, write * in its place" : "remove it");
    // `hide: card, pin` would hide neither.
    if (node->type != Node::Type::kList && text.find_first_of(", ") != std::string::npos)
      return item.error(fmt::format("'{}' must be a list", key),
                        fmt::format("write `{}: [a, b]`", key));
    items.push_back(std::move(text));
  }
  return items;
}

Result<> read_role_abilities(const Node& document, auth::Role& role) {
  constexpr const char* kChoices = "use read, ingest, edit, alert, delete, admin, audit or backup";
  for (const std::string& name : TRY(read_role_list(document, "can"))) {
    const auto* const found = std::ranges::find(auth::kAbilityNames, name);
    if (found == auth::kAbilityNames.end())
      return document.find("can")->error(fmt::format("unknown ability '{}'", name), kChoices);
    role.abilities.insert(static_cast<auth::Ability>(found - auth::kAbilityNames.begin()));
  }
  if (role.abilities.empty()) return document.error("'can' is missing", kChoices);
  if (role.can(auth::Ability::kAdmin))
    for (std::size_t i = 0; i < static_cast<std::size_t>(auth::Ability::kAdmin); ++i)
      role.abilities.insert(static_cast<auth::Ability>(i));
  return {};
}

Result<> read_role_indexes(const Node& document, auth::Role& role) {
  role.indexes = TRY(read_role_list(document, "indexes"));
  for (const std::string& index : role.indexes) {
    std::string example = index;
    std::ranges::replace(example, '*', 'x');
    if (!base::is_index_name(example))
      return document.find("indexes")->error(fmt::format("'{}' is not the name of an index", index),
                                             "use letters, digits, '_', '.', '-' and '*'");
  }
  if (std::ranges::count(role.indexes, "*") > 0) role.indexes.clear();
  return {};
}

Result<> read_role_limits(const Node& document, auth::Role& role) {
  if (const Node* const where = document.find("where")) {
    const std::string text = TRY(where->scalar());
    if (const std::string_view found = unquoted_lookalike(text); !found.empty())
      return where->error(
          fmt::format("invalid where: it has {}", found),
          "retype it; if it is part of a value, put the value in \"double quotes\"");
    Result<std::string> filter = query::print_row_filter(text);
    if (!filter)
      return where->error("invalid where: " + filter.error().message, filter.error().suggestion);
    role.where = *std::move(filter);
  }
  role.hide = TRY(read_role_list(document, "hide"));
  for (const std::string& name : role.hide) {
    const std::string_view field = event::alias_target(name).value_or(name);
    if (field == event::kTime || field == event::kIndex || field == event::kRaw ||
        field == "_level")
      return document.find("hide")->error(
          fmt::format("'{}' cannot be hidden", name),
          "name stored fields; hiding any of them also replaces _raw");
  }
  return {};
}

bool audits_or_backs_up(const auth::Role& role) {
  return role.can(auth::Ability::kAudit) || role.can(auth::Ability::kBackup);
}

Result<auth::Role> read_role_document(const Node& document) {
  TRY(document.allow_keys(
      {"role", "team", "groups", "can", "indexes", "where", "hide", "description"}));
  const Node* const name = document.find("role");
  if (name == nullptr) return document.error("'role' is missing", "add `role: NAME`");
  auth::Role role{.name = TRY(read_role_name(*name, "_-."))};
  if (const Node* const team = document.find("team")) role.team = TRY(read_role_name(*team, "_-"));
  role.groups = TRY(read_role_list(document, "groups"));
  TRY(read_role_abilities(document, role));
  TRY(read_role_indexes(document, role));
  TRY(read_role_limits(document, role));
  if (audits_or_backs_up(role) && !role.is_unrestricted())
    return document.find("can")->error("audit and backup concern the whole server",
                                       "give them in a role without `indexes`, `where` or `hide`");
  const bool reads = role.can(auth::Ability::kRead);
  if (role.is_filtered() && !reads)
    return document.error("`where` and `hide` limit reading, and this role cannot read",
                          "add read to `can`; a role never limits what another one grants");
  // A delete's preview shows whole events, and its filter could probe any field.
  if (role.can(auth::Ability::kDelete) && (role.is_filtered() || !reads))
    return document.find("can")->error(
        "delete and admin need to read whole indexes",
        "give them in a role that can read and has no `where` or `hide`");
  return role;
}

Result<> check_role_definition(const Node& document, Warnings& warnings) {
  const auth::Role role = TRY(read_role_document(document));
  if (std::ranges::count(role.indexes, auth::kAuditIndex) > 0)
    warnings.push_back({"listing _audit grants nothing; use a role with `can: [audit]`",
                        document.find("indexes")->line});
  if (role.is_filtered() && role.can(auth::Ability::kIngest))
    warnings.push_back(
        {"`where` and `hide` limit reading only; this role can send any event", document.line});
  if (const std::string_view name = event::computed_field_in(role.where); !name.empty()) {
    const std::string text = fmt::format(
        "a computed {} never lets this role read an event; name the shipper's fields", name);
    warnings.push_back({text, document.find("where")->line});
  }
  for (const std::string& name : role.hide) {
    if (std::ranges::count(event::kComputedFields, name) > 0) {
      const std::string text =
          fmt::format("'{}' is still computed from other fields; hide those instead", name);
      warnings.push_back({text, document.find("hide")->line});
    }
    if (name.find(' ') == std::string::npos) continue;
    const std::string text = fmt::format(
        "'{}' hides one field with a space in its name; separate fields with commas", name);
    warnings.push_back({text, document.find("hide")->line});
  }
  return {};
}

// A member's new things go to its team, and it uses the team's macros and tables. So a team's
// administrator must not be able to make anyone a member.
Result<> check_no_new_members(const Proposal& proposal) {
  const auth::RoleSet before = auth::read_roles(proposal.state.records, read_role);
  std::set<std::pair<std::string, std::string>> members;  // Team and group.
  for (const auto& [name, stored] : before)
    if (stored.role != nullptr)
      for (const std::string& group : stored.role->groups)
        members.emplace(stored.role->team, group);
  for (const auto& [name, stored] : auth::read_roles(proposal.after, read_role, before)) {
    if (stored.role == nullptr) continue;
    const std::string& team = stored.role->team;
    for (const std::string& group : stored.role->groups)
      if (!members.contains({team, group}))
        return Error{ErrorCode::kForbidden,
                     fmt::format("the group '{}' is not in the team '{}'", group, team),
                     "ask an unrestricted administrator to list it in one of the team's roles"};
  }
  return {};
}

Result<Effects> preview_roles(const Proposal& proposal) {
  if (proposal.editor != nullptr && !proposal.editor->manages_all_roles())
    TRY(check_no_new_members(proposal));
  // An older node could not read the role, which would then grant nothing there.
  if (proposal.state.feature_level < base::FeatureLevel::kLevel11)
    for (const auto& [name, stored] : auth::read_roles(proposal.after, read_role))
      if (stored.role != nullptr && audits_or_backs_up(*stored.role))
        return Error{ErrorCode::kConflict, "the abilities audit and backup need feature level 11",
                     "upgrade all nodes first"};
  Effects effects;
  effects.notes = deleted_role_notes(proposal);
  return effects;
}

bool may_manage_role(const auth::Rights& rights, std::string_view text) {
  if (rights.may_manage(nullptr)) return true;
  const Result<auth::Role> role = read_role(text);
  return role && rights.may_manage(&*role);
}

}  // namespace

const Kind kRoleKind = {.name = auth::kRoleKindName,
                        .read = auth::Permission::kRoles,
                        .write = auth::Permission::kRoles,
                        .check = check_role_definition,
                        .preview = preview_roles,
                        .is_within = may_manage_role,
                        .limits =
                            "a role of that name exists, and you do not manage it; ask an "
                            "unrestricted administrator"};

Result<auth::Role> read_role(std::string_view text) {
  return read_role_document(TRY(parse_document(text)));
}

}  // namespace lynxdb::catalog
