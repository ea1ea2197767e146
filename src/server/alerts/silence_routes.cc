// /api/v1/silences.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "data/event/json_object.h"
#include "data/event/time/time_expression.h"
#include "platform/base/random_id.h"
#include "platform/base/suggest.h"
#include "platform/base/units.h"
#include "server/alerts/alert_routes.h"
#include "server/auth/named_audience.h"
#include "server/query/internal_query.h"
#include "server/routes/routes.h"
#include "services/alerts/test_report.h"
#include "services/auth/audience.h"
#include "services/auth/reads.h"

namespace lynxdb::server {
namespace {

using alerts::Silence;

constexpr std::int64_t kSilenceMaxNs = alerts::kHourNs * 24 * 365;
constexpr std::size_t kSilenceBytesMax = 4096;
constexpr auth::Permission kSilencing = auth::Permission::kAlerts;

Result<std::string> silence_text(const event::JsonMember& member) {
  if (member.value.is_null()) return member.must_be("a string");
  return event::text(member.value);
}

Result<Silence> read_silence(std::string_view body, std::int64_t now_ns) {
  constexpr auto kMembers = std::to_array<std::string_view>(
      {"rule", "group", "labels", "from", "tz", "for", "comment", "audience"});
  const auto members = TRY(event::read_known_members(body, kMembers));
  Silence silence{.id = "sil_" + base::random_id().substr(0, 12), .starts_ns = now_ns};
  alerts::Labels texts;
  for (const event::JsonMember& member : members) {
    if (member.name != "labels") {
      texts[member.name] = TRY(silence_text(member));
      continue;
    }
    const auto labels = TRY(event::read_json_object(member.json, event::RepeatedMember::kRefused));
    for (const event::JsonMember& label : labels)
      silence.labels[label.name] = TRY(silence_text(label));
  }
  const std::int64_t duration_ns = base::parse_duration_ns(texts["for"]).value_or(0);
  if (texts["rule"].empty() || duration_ns <= 0 || duration_ns > kSilenceMaxNs)
    return Error{ErrorCode::kInvalidArgument, "a silence needs a rule and a duration of up to 365d",
                 R"(send {"rule": "NAME", "for": "2h"})"};
  silence.rule = texts["rule"];
  silence.group = texts["group"];
  silence.comment = texts["comment"];
  silence.audience = texts["audience"];
  const std::int64_t from_ns =
      texts["from"].empty() ? now_ns
                            : TRY(event::parse_time_expression(texts["from"], now_ns, texts["tz"]));
  if (from_ns > now_ns + kSilenceMaxNs || from_ns + duration_ns <= now_ns)
    return Error{ErrorCode::kInvalidArgument,
                 "a silence must begin within 365d, and end in the future",
                 "check `from`; +2h means in two hours"};
  silence.starts_ns = std::max(from_ns, now_ns);
  silence.ends_ns = from_ns + duration_ns;
  if (encode_silence(silence).size() > kSilenceBytesMax)
    return Error{ErrorCode::kInvalidArgument, "the silence exceeds 4 KB", "shorten its comment"};
  return silence;
}

// A mistyped name would mute nothing, and the user would find out at night.
Result<> check_silenced_rule(const alerting::RuleTable& table, const Silence& silence) {
  std::vector<std::string_view> names;
  for (const auto& [key, slot] : table.slots()) {
    if (slot->is_deleted) continue;
    if (silence.covers(slot->audience, *slot->rule)) return {};
    if (silence.audience.empty() || silence.audience == slot->audience)
      names.push_back(slot->rule->name);
  }
  const auto nearest = base::suggest(silence.rule, names);
  return Error{ErrorCode::kNotFound,
               fmt::format("no rule is named '{}'{}", silence.rule,
                           silence.group.empty() ? "" : " in group '" + silence.group + "'"),
               nearest && *nearest != silence.rule ? "did you mean " + *nearest + "?"
                                                   : "`lynxdb alerts` lists the rules"};
}

// Unless it names an audience, it goes to the first of the caller's that has such a rule.
Result<> place_silence(const alerting::RuleTable& table, const auth::Access& access,
                       Silence& silence) {
  if (!silence.audience.empty()) return {};
  silence.audience = TRY(access.place_for(kSilencing, [&](const std::string& audience) {
    Silence there = silence;
    there.audience = audience;
    return check_silenced_rule(table, there).has_value();
  }));
  return {};
}

// A silence outlives its rules, which a member who reads less can delete or take over.
std::string reads_of_silenced_rules(const alerting::RuleTable& table, const Silence& silence) {
  if (!auth::is_role_audience(silence.audience)) return "";
  std::vector<auth::Role> grants;
  for (const auto& [key, slot] : table.slots()) {
    if (slot->state_reads().empty() || !silence.covers(slot->audience, *slot->rule)) continue;
    // A grant without limits stands in for those that this version cannot read.
    const auto more = auth::decode_reads(slot->state_reads()).value_or(std::vector<auth::Role>(1));
    grants.insert(grants.end(), more.begin(), more.end());
  }
  return grants.empty() ? "" : auth::encode_reads(grants);
}

// The labels of a silence, and whether any alert has them, tell what its rules have found.
std::string silence_json(const alerting::RuleTable& table, const auth::Access& viewer,
                         const Silence& silence) {
  std::size_t matches = 0;
  bool is_hidden = !viewer.sees_results(silence.reads);
  for (const auto& [key, slot] : table.slots()) {
    if (!slot->state || !silence.covers(slot->audience, *slot->rule)) continue;
    if (!viewer.sees_results(slot->state_reads())) {
      is_hidden = true;
      continue;
    }
    for (const alerts::Alert& alert : slot->state->alerts)
      if (silence.matches(alert.labels)) ++matches;
  }
  event::JsonObject out;
  out.member("id", silence.id).member("rule", silence.rule);
  if (!silence.group.empty()) out.member("group", silence.group);
  if (!silence.audience.empty()) out.member("audience", silence.audience);
  alerts::write_labels(out.name("labels"), is_hidden ? alerts::Labels() : silence.labels);
  if (is_hidden) out.member("hidden", true);
  alerts::write_time(out, "starts_at", silence.starts_ns);
  alerts::write_time(out, "ends_at", silence.ends_ns);
  out.member("comment", is_hidden ? "" : silence.comment).member("created_by", silence.created_by);
  out.member("matches", is_hidden ? 0 : matches);
  return out.finish();
}

metadata::RecordChange silence_change(metadata::RecordChange::Action action,
                                      const Silence& silence) {
  const bool puts = action == metadata::RecordChange::Action::kPut;
  return {.action = action,
          .record = {.kind = std::string(alerts::kSilenceKind),
                     .name = silence.id,
                     .audience = silence.audience,
                     .body = puts ? encode_silence(silence) : "",
                     .ownership = puts && !silence.reads.empty()
                                      ? auth::encode_ownership({.reads = silence.reads})
                                      : ""}};
}

void audit_silence(const Request& request, const char* change, const std::string& json) {
  if (request.caller != nullptr)
    request.caller->audit_change("silence", {.fields = {{"change", change}, {"silence", json}}});
}

}  // namespace

Result<Response> AlertRoutes::list_silences(const Request& request) {
  const auth::Access access(request.caller.get());
  catch_up();
  event::JsonObject out;
  out.name("silences").begin_array();
  parts_.evaluator.inspect(true, [&](const alerting::EvaluatorStatus& now) {
    std::vector<Silence> silences = now.table.silences();
    std::ranges::sort(silences, {}, &Silence::ends_ns);
    for (const Silence& silence : silences)
      if (now.now_ns < silence.ends_ns && access.sees(silence.audience))
        out.raw(silence_json(now.table, access, silence));
  });
  out.end_array();
  return data_response(out.finish());
}

Result<Response> AlertRoutes::add_silence(const Request& request) {
  constexpr std::int64_t kMillisecondNs = 1'000'000;
  using Action = metadata::RecordChange::Action;
  const std::int64_t now_ns = parts_.clock.wall_ns() / kMillisecondNs * kMillisecondNs;
  Silence silence = TRY(read_silence(request.body_view(), now_ns));
  // An older node would mute the alerts at once.
  if (silence.starts_ns > now_ns &&
      parts_.metadata.state()->feature_level < base::FeatureLevel::kLevel11)
    return Error{ErrorCode::kConflict, "planned silences need feature level 11",
                 "finish the upgrade first"};
  const auth::Access access(request.caller.get());
  if (silence.audience.empty()) silence.audience = TRY(named_audience(request)).value_or("");
  if (!silence.audience.empty() && !access.sees(silence.audience))
    return foreign_audience(access, silence.audience);
  const metadata::ApiKey* key = request.caller == nullptr ? nullptr : request.caller->key();
  silence.created_by = key == nullptr ? request.client : key->name;
  catch_up();
  Result<> is_known;
  std::string json;
  std::string audited;
  std::vector<metadata::RecordChange> changes;
  parts_.evaluator.inspect(true, [&](const alerting::EvaluatorStatus& now) {
    is_known = place_silence(now.table, access, silence);
    if (is_known) is_known = require_change_in(request, access, silence.audience, kSilencing);
    if (is_known) is_known = check_silenced_rule(now.table, silence);
    silence.reads = reads_of_silenced_rules(now.table, silence);
    json = silence_json(now.table, access, silence);
    audited = silence_json(now.table, auth::Access(nullptr), silence);
    changes.push_back(silence_change(Action::kPut, silence));
    for (const Silence& old : now.table.silences())
      if (old.ends_ns <= now.now_ns) changes.push_back(silence_change(Action::kDelete, old));
  });
  TRY(is_known);
  Response response = data_response(json);
  if (TRY(flag_parameter(request, "dry_run"))) return response;
  TRY(metadata::change_records(parts_.metadata, std::move(changes)));
  audit_silence(request, "create", audited);
  response.status = 201;
  return response;
}

Result<Response> AlertRoutes::remove_silence(const Request& request) {
  const auth::Access access(request.caller.get());
  const std::string_view id = request.path_parameters.get("id");
  catch_up();
  std::string json;
  std::string audited;
  std::vector<metadata::RecordChange> changes;
  parts_.evaluator.inspect(true, [&](const alerting::EvaluatorStatus& now) {
    for (const Silence& silence : now.table.silences()) {
      if (silence.id != id || !access.sees(silence.audience)) continue;
      json = silence_json(now.table, access, silence);
      audited = silence_json(now.table, auth::Access(nullptr), silence);
      changes.push_back(silence_change(metadata::RecordChange::Action::kDelete, silence));
    }
  });
  if (changes.empty())
    return Error{ErrorCode::kNotFound, fmt::format("no silence has the id '{}'", id),
                 "`lynxdb alerts silences` lists them"};
  TRY(require_change_in(request, access, changes.front().record.audience, kSilencing));
  TRY(metadata::change_records(parts_.metadata, std::move(changes)));
  audit_silence(request, "delete", audited);
  return data_response(json);
}

}  // namespace lynxdb::server
