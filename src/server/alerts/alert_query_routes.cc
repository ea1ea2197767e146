// The alert routes that run queries: history and rule tests.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

#include "data/event/json_object.h"
#include "platform/base/units.h"
#include "server/alerts/alert_routes.h"
#include "server/auth/named_audience.h"
#include "server/query/internal_query.h"
#include "server/routes/routes.h"
#include "services/alerts/former_names.h"
#include "services/alerts/test_report.h"
#include "services/auth/audience.h"
#include "services/catalog/kinds/alerts.h"

namespace lynxdb::server {
namespace {

constexpr std::chrono::seconds kRuleTestTime{20};
constexpr std::size_t kRuleTestListedMax = 1000;

void write_history_line(event::JsonWriter& out, std::string_view line) {
  const auto members = event::read_json_object(line, event::RepeatedMember::kLastWins);
  if (!members) return;
  out.begin_object();
  for (const event::JsonMember& member : *members) {
    if (member.name == "reads") continue;
    const std::string text = event::text(member.value);
    if (member.name != "labels")
      out.member(member.name == "_time" ? "time" : member.name, text);
    else if (event::read_json_object(text, event::RepeatedMember::kLastWins))
      out.name("labels").raw(text);
  }
  out.end_object();
}

// Matches nothing if there are no values.
std::string history_filter(std::string_view field, const std::vector<std::string>& values) {
  std::string list;
  for (const std::string& value : values)
    list += (list.empty() ? "" : ", ") + queries::spl2_string(value);
  return list.empty() ? "false" : fmt::format("`{}` IN ({})", field, list);
}

// The entries of a rule, also from before it was renamed.
std::string rule_history_filter(const metadata::Records& records, std::string_view rule) {
  constexpr std::int64_t kWritingSeconds = 5;  // An entry is written after its change is stored.
  std::string filter = "`rule` = " + queries::spl2_string(rule);
  for (const metadata::RecordPtr& record : records.list(alerts::kFormerNamesKind)) {
    const std::size_t slash = record->name.find('/');
    if (record->name.substr(slash + 1) != rule) continue;
    for (const alerts::FormerName& former : alerts::decode_former_names(record->body))
      filter += fmt::format(
          R"( OR (`rule` = {} AND `group` = {} AND coalesce(audience, "") = {} AND _time < {}))",
          queries::spl2_string(former.name), queries::spl2_string(record->name.substr(0, slash)),
          queries::spl2_string(record->audience),
          former.until_ns / alerts::kSecondNs + kWritingSeconds);
  }
  return filter;
}

// Entries are left out before the limit applies, which would otherwise count the hidden ones.
Result<std::string> readable_history(const alerts::Runner& runner, alerts::Scan scan,
                                     const auth::Access& access) {
  if (access.sees_all || std::ranges::none_of(access.audiences, auth::is_role_audience))
    return scan.text;
  const std::string entries = scan.text;
  scan.text += " | where isnotnull(reads) | stats count by reads | table reads";
  std::vector<std::string> readable;
  TRY(runner.run(scan, [&](const event::EventBatch& batch, std::size_t row) {
    std::string reads = event::text(batch.fields().front().column->view(row));
    if (access.sees_results(reads)) readable.push_back(std::move(reads));
  }));
  return entries + " | where isnull(reads) OR " + history_filter("reads", readable);
}

Result<alerts::Labels> read_test_request(std::string_view body) {
  constexpr auto kMembers = std::to_array<std::string_view>({"rules", "from", "to", "timeout"});
  const auto members = TRY(event::read_known_members(body, kMembers));
  alerts::Labels texts = {{"from", "-7d"}, {"to", "now"}};
  for (const event::JsonMember& member : members) {
    if (member.value.type() != event::Type::kString || member.value.as_string().empty())
      return member.must_be("a non-empty string");
    texts[member.name] = member.value.as_string();
  }
  if (!texts.contains("rules"))
    return Error{ErrorCode::kInvalidArgument, "rules is missing", "send the text of a rule group"};
  return texts;
}

}  // namespace

Result<Response> AlertRoutes::history(const Request& request, queries::QueryContext& context) {
  const std::string_view from = request.query.get("from");
  const queries::TimeBounds bounds =
      TRY(context.time_bounds(from.empty() ? "-7d" : from, request.query.get("to")));
  const auth::Access access(request.caller.get());
  const std::string named = TRY(named_audience(request)).value_or("");
  if (!named.empty() && !access.sees(named)) return foreign_audience(access, named);
  std::string query = fmt::format("FROM {}", auth::kAlertsIndex);
  if (!named.empty() || !access.sees_all)
    query += " | where " +
             history_filter("audience", named.empty() ? access.audiences : std::vector{named});
  if (const std::string_view rule = request.query.get("rule"); !rule.empty())
    query += " | where " + rule_history_filter(parts_.metadata.state()->records, rule);
  if (const std::string_view group = request.query.get("group"); !group.empty())
    query += " | where `group` = " + queries::spl2_string(group);
  const std::uint64_t limit = TRY(count_parameter(request, "limit", 100, 1000));
  // The caller's own view may not include the index; the audience takes its place.
  const std::shared_ptr<queries::QueryView> view = TRY(parts_.reader.view());
  const alerts::Runner runner = parts_.evaluator.reader().runner(*view, std::chrono::seconds(30));
  alerts::Scan scan{query, context.now_ns(), bounds.from_ns, bounds.to_ns};
  scan.text =
      TRY(readable_history(runner, scan, access)) + fmt::format(" | head {} | table _raw", limit);
  event::JsonObject out;
  out.name("history").begin_array();
  TRY(runner.run(scan, [&](const event::EventBatch& batch, std::size_t row) {
    write_history_line(out, event::text(batch.fields().front().column->view(row)));
  }));
  out.end_array();
  return data_response(out.finish());
}

Result<Response> AlertRoutes::test(const Request& request, queries::QueryContext& context) {
  alerts::Labels wanted = TRY(read_test_request(request.body_view()));
  const catalog::SourceFile file{"rules", wanted["rules"]};
  catch_up();  // Another node may just have stored a macro that the rules call.
  const std::vector<alerts::Rule> rules =
      TRY(catalog::read_rule_files({&file, 1}, context.parse_options().definitions));
  const queries::TimeBounds bounds = TRY(context.time_bounds(wanted["from"], wanted["to"]));
  alerts::TestLimits limits{kRuleTestTime, kRuleTestListedMax, [&] { return context.cancelled(); }};
  if (wanted.contains("timeout"))
    limits.time = TRY(base::parse_duration_setting(wanted["timeout"]));
  const std::chrono::nanoseconds longest = context.limits().runtime_max;
  limits.time = std::min<std::chrono::nanoseconds>(
      limits.time, longest.count() > 0 ? longest : std::chrono::hours(1));
  const auto timeout = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::max<std::chrono::nanoseconds>(limits.time, kRuleTestTime));
  alerts::Runner runner = parts_.evaluator.reader().runner(*TRY(context.view()), timeout);
  runner.options.threads = 1;
  const alerts::TimeRange times{bounds.from_ns.value_or(0),
                                std::min(bounds.to_ns.value_or(INT64_MAX), context.now_ns())};
  return data_response(TRY(test_rules(runner, rules, times, false, limits)));
}

}  // namespace lynxdb::server
