// lynxdb keys: makes, lists, rotates and revokes the API keys and personal tokens of a server.
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>

#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/keys/saved_logins.h"
#include "cli/query/remote_range.h"
#include "cli/remote/server_call.h"
#include "cli/remote/server_failure.h"
#include "cli/remote/server_target.h"
#include "data/event/json_writer.h"
#include "platform/base/json.h"
#include "platform/base/percent_encoding.h"
#include "platform/client/address.h"
#include "platform/client/server_error.h"
#include "platform/config/values.h"
#include "services/auth/person.h"
#include "services/auth/token.h"

namespace lynxdb::cli {
namespace {

struct KeysFlags {
  std::optional<std::string> scope;
  std::vector<std::string> key_roles;
  std::vector<std::string> sign_in_groups;
  std::vector<std::string> indexes;
  std::vector<std::string> sources;
  std::optional<std::string> expires;
  std::optional<std::string> description;
  std::optional<std::string> name;
  bool root = false;
  std::optional<std::string> reassign;
  std::optional<std::string> overlap;
  bool all = false;
};

void declare_keys_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<KeysFlags>();
  flags.value("--scope", "SCOPE", own.scope,
              "create: ingest, query, alerts, admin or full; required without --role");
  flags.list("--role", "NAME", own.key_roles,
             "create: give the key these roles instead of a scope");
  flags.list("--group", "NAME", own.sign_in_groups,
             "explain: assume that the person is in these sign-in groups");
  flags.list("--index", "NAME", own.indexes,
             "create: restrict the key to these indexes; * is a wildcard");
  flags.list("--source", "NAME", own.sources, "create: restrict the key to these sources");
  flags.value("--expires", "WHEN", own.expires,
              "create: 12h, 90d, 3mon, 1y or a date (default: never; for a token, 7d)");
  flags.value("--description", "TEXT", own.description, "create: a note on the key's purpose");
  flags.value("--name", "NAME", own.name, "create: alternative to the NAME argument");
  flags.toggle("--root", own.root, "create: allow the key to manage other keys");
  flags.value("--reassign", "KEY", own.reassign,
              "revoke: give its alert rules to this key instead of pausing them");
  flags.toggle("--dry-run", arguments.dry_run, "revoke: only list its alert rules");
  flags.value("--overlap", "DURATION", own.overlap,
              "rotate: how long the old secret still works, or 0 (default 24h)");
  flags.toggle("--all", own.all, "list: include revoked keys");
  flags.value("--since,-s", "DURATION", arguments.since,
              "refused: how far back to look (default 24h)");
  flags.value("--timeout", "DURATION", arguments.timeout, "request timeout (default 30s)");
}

std::string request_body(const Arguments& arguments, std::string_view label,
                         const std::string& name) {
  event::JsonObject out;
  const auto& own = arguments.own<KeysFlags>();
  out.member(label, name).member("root", own.root);
  if (own.scope) out.member("scope", *own.scope);
  if (own.description) out.member("description", *own.description);
  if (own.expires && own.expires != "never")
    out.member(own.expires->find_first_of("-/.") == std::string::npos ? "expires_in" : "expires_at",
               *own.expires);
  for (const auto& [member, lists] :
       {std::pair("indexes", &own.indexes), {"sources", &own.sources}, {"roles", &own.key_roles}}) {
    if (lists == &own.key_roles && lists->empty()) continue;
    out.name(member).begin_array();
    for (const std::string& list : *lists) {
      const std::vector<std::string> patterns = config::split_list(list);
      // The server refuses it: `--index "$UNSET"` must not make a key for all indexes.
      if (patterns.empty()) out.string("");
      for (const std::string& pattern : patterns) out.string(pattern);
    }
    out.end_array();
  }
  return out.finish();
}

// The token alone, for `KEY=$(lynxdb keys create ...)`; all of the key with --format.
int print_secret(const Session& session, const std::string& key) {
  if (session.arguments.format) return print_object(session, key);
  return print_text(session, json_string_member(key, "token") + "\n");
}

int print_new_key(const Session& session, const std::string& key) {
  const std::optional<std::string> roles = json_member(key, "roles");
  session.console.note("created " + json_string_member(key, "id") + " with the " +
                       (roles ? "roles " + *roles : "scope " + json_string_member(key, "scope")) +
                       "; the key is shown only once");
  const auto& own = session.arguments.own<KeysFlags>();
  if (own.expires && own.expires->ends_with('M'))
    session.console.hint("M means minutes, so the key expires at " +
                         json_string_member(key, "expires_at") + "; months are written as 3mon");
  return print_secret(session, key);
}

int create(const Session& session, const std::string& name) {
  const auto& own = session.arguments.own<KeysFlags>();
  if (!own.scope && own.key_roles.empty() && !own.root)
    return wrong_arguments(session, kKeysCommand,
                           "keys create needs --role, or --scope: ingest for a shipper, query for "
                           "a reader, or full");
  const std::string body = request_body(session.arguments, "name", name);
  return print_new_key(session, TRY(ask_server(session, "POST", "/api/v1/auth/keys", body)).data);
}

// What fits on a terminal.
std::string short_row(const std::string& key) {
  event::JsonObject out;
  for (const char* name : {"id", "name", "description", "scope", "roles", "groups", "state",
                           "indexes", "sources", "expires_at", "last_used_at", "old_secrets"}) {
    const std::string value = json_member(key, name).value_or("null");
    if (value == "null" || value == "[]" || value == R"("")") continue;
    out.name(name).raw(name == std::string_view("scope") && json_member(key, "root") == "true"
                           ? "\"root\""
                           : value);
  }
  return out.finish();
}

int print_listed(const Session& session, const std::string& member, std::string_view if_none,
                 std::string_view query = "") {
  const ServerReply outcome =
      TRY(get_from_server(session, "/api/v1/auth/" + member + std::string(query)));
  std::vector<std::string> rows = json_items(outcome.data, member);
  if (rows.empty()) session.console.hint(if_none);
  if (session.streams.output_is_terminal && !session.arguments.format)
    std::ranges::transform(rows, rows.begin(), short_row);
  return print_rows(session, rows);
}

int list(const Session& session, const std::string& /*operand*/) {
  return print_listed(session, "keys", "there is no key",
                      session.arguments.own<KeysFlags>().all ? "?all=true" : "");
}

// Without a name, the caller's own rights.
int explain_key(const Session& session, const std::string& name) {
  std::string path = "/api/v1/auth/explain?name=" + base::percent_encode(name);
  const std::string groups =
      fmt::format("{}", fmt::join(session.arguments.own<KeysFlags>().sign_in_groups, ","));
  if (!groups.empty()) path += "&groups=" + base::percent_encode(groups);
  if (auth::holds_token(name))
    return wrong_arguments(session, kKeysCommand, "keys explain takes a name or an id, not a key");
  const ServerReply outcome = TRY(get_from_server(session, path));
  const std::vector<std::string> rows = json_items(outcome.data, "grants");
  return print_list(session, rows, "no role or scope applies, so nothing is allowed");
}

// Its current secret, or an old one that still works.
bool has_secret(const std::string& key, std::string_view token) {
  return key.contains(R"("prefix":")" + std::string(auth::token_prefix(token)) + '"');
}

// By id, name, or the key itself, of which only the id is sent.
OrExit<std::string> find_active_key(const Session& session, const std::string& which) {
  const OrExit<ServerReply> all = get_from_server(session, "/api/v1/auth/keys");
  if (!all) return std::unexpected(all.error());
  std::vector<std::string> keys = json_items(all->data, "keys");
  std::erase_if(keys, [&](const std::string& key) {
    return json_string_member(key, "id") != which && json_string_member(key, "name") != which &&
           !has_secret(key, which);
  });
  if (keys.size() == 1) return keys.front();
  return std::unexpected(command_error(
      session, (keys.empty() ? "no active key matches '" : "several keys match '") + which + "'",
      "lynxdb keys list --all shows their ids"));
}

std::string path_of_key(const std::string& key) {
  return "/api/v1/auth/keys/" + base::percent_encode(json_string_member(key, "id"));
}

// Gives the number of groups.
Result<std::size_t> preview_key_rules(const Session& session, const std::string& key_path) {
  client::HttpClient client(TRY(client_options(session)));
  const client::Response response =
      TRY(client.send({.path = key_path + "/rules", .total_max = std::chrono::seconds(30)}));
  if (!response.ok())
    return Error{ErrorCode::kUnavailable, client::read_server_error(response).message};
  const std::vector<std::string> groups = json_elements(
      json_member(json_member(response.body, "data").value_or("{}"), "groups").value_or("[]"));
  for (const std::string& group : groups) {
    const std::string team = json_string_member(group, "team");
    const bool is_search = json_string_member(group, "kind") == "savedsearch";
    session.console.print(
        (is_search ? "it wrote the scheduled search '" : "it wrote the rule group '") +
        json_string_member(group, "group") + (team.empty() ? "'" : "' of the team " + team));
  }
  return groups.size();
}

int revoke(const Session& session, const std::string& which) {
  const Arguments& arguments = session.arguments;
  const auto& own = arguments.own<KeysFlags>();
  const std::string key = TRY(find_active_key(session, which));
  std::optional<std::string> successor;
  if (own.reassign) {
    const OrExit<std::string> found = find_active_key(session, *own.reassign);
    if (!found) return kExitFailure;
    successor = *found;
  }
  const std::string id = json_string_member(key, "id");
  std::string path = path_of_key(key);
  // A failed preview must not keep a leaked key alive.
  const Result<std::size_t> groups = preview_key_rules(session, path);
  if (!groups && arguments.dry_run) return report_failure(session.console, groups.error());
  if (!groups) session.console.note("its alert rules cannot be listed: " + groups.error().message);
  if (arguments.dry_run) {
    session.console.note(*groups == 0 ? "dry run: it wrote no alert rules"
                                      : "dry run: nothing was changed");
    return kExitOk;
  }
  if (successor) path += "?reassign=" + base::percent_encode(json_string_member(*successor, "id"));
  TRY(ask_server(session, "DELETE", path));
  session.console.note("revoked " + id + " '" + json_string_member(key, "name") + "'");
  if (!groups || *groups == 0) return kExitOk;
  session.console.note(
      successor ? "its rules now belong to '" + json_string_member(*successor, "name") + "'"
                : "its rules are paused; resume them with lynxdb definitions adopt alerts GROUP");
  return kExitOk;
}

int sessions(const Session& session, const std::string& /*operand*/) {
  return print_listed(session, "sessions", "nobody is signed in");
}

int list_own_tokens(const Session& session, const std::string& /*operand*/) {
  return print_listed(session, "tokens", "you have no token: lynxdb keys create-token makes one");
}

int create_own_token(const Session& session, const std::string& description) {
  const auto& own = session.arguments.own<KeysFlags>();
  if (own.expires == "never") return wrong_arguments(session, kKeysCommand, "a token must expire");
  const ServerReply made =
      TRY(ask_server(session, "POST", "/api/v1/auth/tokens",
                     request_body(session.arguments, "description", description)));
  session.console.note("created " + json_string_member(made.data, "id") + ", which expires at " +
                       json_string_member(made.data, "expires_at") +
                       "; the token is shown only once");
  return print_secret(session, made.data);
}

int revoke_own_token(const Session& session, const std::string& id) {
  if (auth::holds_token(id))
    return wrong_arguments(session, kKeysCommand, "keys revoke-token takes an id, not a token");
  TRY(ask_server(session, "DELETE", "/api/v1/auth/tokens/" + base::percent_encode(id)));
  session.console.note("revoked " + id);
  return kExitOk;
}

// One session or token by its id, or everything of a person.
int sign_out(const Session& session, const std::string& whom) {
  const bool is_id = whom.starts_with(auth::kSessionMark) || whom.starts_with(auth::kTokenMark);
  const ServerReply ended = TRY(ask_server(
      session, "DELETE",
      (is_id ? "/api/v1/auth/sessions/" : "/api/v1/auth/people/") + base::percent_encode(whom)));
  if (is_id) session.console.note("ended " + whom);
  for (const std::string& change : base::Json(ended.data)["changes"].texts())
    session.console.note(change);
  return kExitOk;
}

// If it is a secret of `only_key`, where that is given.
Result<> replace_saved_key(const Session& session, const std::string& made,
                           const std::string& only_key = "") {
  const std::string old = TRY(server_target(session)).token;
  if (!only_key.empty() && !has_secret(only_key, old)) return {};
  SavedLogins logins = TRY(SavedLogins::load());
  if (std::ranges::count(logins.all, old, &Login::token) == 0) return {};
  for (Login& login : logins.all)
    if (login.token == old) login.token = json_string_member(made, "token");
  return logins.save();
}

int rotate_root(const Session& session, const std::string& /*operand*/) {
  const ServerReply made = TRY(ask_server(session, "POST", "/api/v1/auth/rotate-root"));
  const int printed = print_new_key(session, made.data);
  TRY(or_failure(session, replace_saved_key(session, made.data)));
  const std::string old = json_string_member(made.meta, "not_revoked");
  if (old.empty()) return printed;
  return command_error(session, "the old key may still be valid", "run lynxdb keys revoke " + old);
}

int rotate_secret(const Session& session, const std::string& which) {
  const std::string key = TRY(find_active_key(session, which));
  const std::optional<std::string>& overlap = session.arguments.own<KeysFlags>().overlap;
  std::string body;
  if (overlap) event::JsonWriter(body).begin_object().member("overlap", *overlap).end_object();
  const ServerReply made = TRY(ask_server(session, "POST", path_of_key(key) + "/rotate", body));
  session.console.note("the new secret is shown only once");
  const std::vector<std::string> old_secrets = json_items(made.data, "old_secrets");
  for (const std::string& old : old_secrets)
    session.console.note("the old secret " + json_string_member(old, "prefix") + " works until " +
                         json_string_member(old, "expires_at") + ", or lynxdb keys end-overlap");
  const int printed = print_secret(session, made.data);
  TRY(or_failure(session, replace_saved_key(session, made.data, key)));
  return overlap == "0" && !old_secrets.empty() ? kExitFailure : printed;
}

int end_overlap(const Session& session, const std::string& which) {
  const std::string key = TRY(find_active_key(session, which));
  TRY(ask_server(session, "DELETE", path_of_key(key) + "/old-secrets"));
  session.console.note("only the newest secret works now");
  return kExitOk;
}

int refused(const Session& session, const std::string& /*operand*/) {
  const auto range = TRY(or_failure(session, remote_range(session)));
  const ServerReply outcome =
      TRY(get_from_server(session, client::with_parameters("/api/v1/auth/refused", range)));
  const std::vector<std::string> rows = json_items(outcome.data, "refused");
  return print_list(session, rows, "nobody was refused in that time");
}

int status(const Session& session, const std::string& /*operand*/) {
  return print_object(session, TRY(get_from_server(session, "/api/v1/auth/status")).data);
}

int set_key_mode(const Session& session, const std::string& mode) {
  std::string body;
  event::JsonWriter(body).begin_object().member("mode", mode).end_object();
  TRY(ask_server(session, "PUT", "/api/v1/auth/mode", body));
  if (mode == "enforce")
    session.console.note("keys are enforced on every node");
  else
    session.console.note(std::string("no node needs a key now to send events or to read them") +
                         (mode == "off" ? ", including those of the audit log" : ""));
  return kExitOk;
}

struct Action {
  std::string_view name;
  std::string_view alias;
  std::string_view operand;
  int (*run)(const Session&, const std::string& operand);
};

constexpr auto kActions = std::to_array<Action>({
    {"create", "create-key", "a name", create},
    {"list", "list-keys", "", list},
    {"explain", "explain", "the name of a key or person", explain_key},
    {"revoke", "revoke-key", "the id or name of a key", revoke},
    {"rotate", "rotate", "the id or name of a key", rotate_secret},
    {"end-overlap", "end-overlap", "the id or name of a key", end_overlap},
    {"rotate-root", "rotate-root", "", rotate_root},
    {"mode", "mode", "enforce, observe or off", set_key_mode},
    {"refused", "refused", "", refused},
    {"status", "status", "", status},
    {"sessions", "sessions", "", sessions},
    {"sign-out", "sign-out", "the name of a person or the id of a session", sign_out},
    {"tokens", "tokens", "", list_own_tokens},
    {"create-token", "create-token", "a description", create_own_token},
    {"revoke-token", "revoke-token", "the id of a token", revoke_own_token},
});

int run_keys_command(const Session& session) {
  std::vector<std::string> words = session.arguments.positionals;
  if (words.empty()) return wrong_arguments(session, kKeysCommand, "keys needs an action");
  const auto& own = session.arguments.own<KeysFlags>();
  if ((session.arguments.dry_run || own.reassign) && words.front() != "revoke" &&
      words.front() != "revoke-key")
    return wrong_arguments(session, kKeysCommand, "--dry-run and --reassign apply only to revoke");
  if (own.overlap && words.front() != "rotate")
    return wrong_arguments(session, kKeysCommand, "--overlap applies only to rotate");
  if (own.name) words.push_back(*own.name);
  if (words.size() == 1 && words.front() == "explain") return explain_key(session, "");
  std::vector<std::string_view> names;
  for (const Action& action : kActions) {
    names.push_back(action.name);
    if (words.front() != action.name && words.front() != action.alias) continue;
    if (words.size() == (action.operand.empty() ? 1 : 2)) return action.run(session, words.back());
    return wrong_arguments(
        session, kKeysCommand,
        "keys " + words.front() + " takes " +
            std::string(action.operand.empty() ? "nothing more" : action.operand));
  }
  return unknown_action(session, kKeysCommand, "keys has no action", words.front(), names);
}

}  // namespace

const Command kKeysCommand = {
    .name = "keys",
    .alias = "auth",
    .arguments =
        "create NAME|list|explain [NAME]|revoke "
        "KEY|rotate KEY|end-overlap KEY|rotate-root|mode MODE|refused|status|sessions|sign-out "
        "WHO|tokens|create-token TEXT|revoke-token ID",
    .summary = "manage API keys, sessions and personal tokens",
    .declare_flags = declare_keys_flags,
    .run = run_keys_command};

}  // namespace lynxdb::cli
