#include "server/definitions/definition_json.h"

#include "data/event/json_object.h"
#include "data/event/json_writer.h"
#include "services/auth/ownership.h"
#include "services/catalog/kinds/role.h"

namespace lynxdb::server {

std::string definition_json(const metadata::Record& record) {
  event::JsonObject out;
  out.member("kind", record.kind).member("name", record.name);
  out.member("revision", record.revision).member("from_apply", record.from_apply);
  if (!record.audience.empty()) out.member("audience", record.audience);
  // Roles have no audience: their text names the team.
  if (record.kind == auth::kRoleKindName)
    if (const Result<auth::Role> role = catalog::read_role(record.body);
        role && !role->team.empty())
      out.member("team", role->team);
  const auth::Ownership owner = auth::decode_ownership(record.ownership);
  write_owner(out, record.audience, owner);
  if (owner.is_shared) out.member("shared", true);
  if (owner.is_paused) out.member("paused", true);
  out.member("text", record.body);
  return out.finish();
}

std::string definition_plan_json(const catalog::Plan& plan, std::string_view audience,
                                 bool dry_run) {
  using Action = catalog::Change::Action;
  event::JsonObject out;
  out.member("dry_run", dry_run).member("destructive", plan.is_destructive);
  auth::write_owner(out, audience, {});
  out.member("plan", plan.fingerprint()).name("notes").strings(plan.notes);
  out.name("warnings").strings(plan.warnings).name("changes").begin_array();
  for (const catalog::Change& change : plan.changes) {
    out.begin_object().member("kind", change.kind->name).member("name", change.name);
    out.member("action", to_string(change.action)).member("revision", change.revision);
    if (change.action != Action::kUnchanged)
      out.member("before", change.before ? change.before->body : "").member("after", change.text);
    if (change.action == Action::kUpdate && !change.reason.empty())
      out.member("reason", change.reason);
    out.end_object();
  }
  out.end_array();
  return out.finish();
}

Result<std::vector<catalog::SourceFile>> read_definition_files(std::string_view body) {
  constexpr std::size_t kPathBytesMax = 1024;
  const Error malformed{ErrorCode::kInvalidArgument,
                        R"(the body must be {"files": {"PATH": "TEXT", ...}})"};
  const auto members = TRY(event::read_json_object(body, event::RepeatedMember::kRefused));
  if (members.size() != 1 || members[0].name != "files" || !members[0].json.starts_with('{'))
    return malformed;
  const auto named = TRY(event::read_json_object(members[0].json, event::RepeatedMember::kRefused));
  std::vector<catalog::SourceFile> files;
  for (const event::JsonMember& file : named) {
    if (file.value.type() != event::Type::kString) return malformed;
    files.push_back({file.name.substr(0, kPathBytesMax), std::string(file.value.as_string())});
  }
  return files;
}

}  // namespace lynxdb::server
