// The alert routes that run queries: history and rule tests.
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "data/event/json_object.h"
#include "platform/base/units.h"
#include "server/alerts/alert_routes.h"
#include "server/query/internal_query.h"
#include "server/routes/routes.h"
#include "services/alerts/test_report.h"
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
    const std::string text = event::text(member.value);
    if (member.name != "labels")
      out.member(member.name == "_time" ? "time" : member.name, text);
    else if (event::read_json_object(text, event::RepeatedMember::kLastWins))
      out.name("labels").raw(text);
  }
  out.end_object();
}

Result<alerts::Labels> read_test_request(std::string_view body) {
  constexpr auto kMembers = std::to_array<std::string_view>({"rules", "from", "to", "timeout"});
  const auto members = TRY(event::read_json_object(body, event::RepeatedMember::kRefused));
  TRY(event::check_known(members, kMembers));
  alerts::Labels texts = {{"from", "-7d"}, {"to", "now"}};
  for (const event::JsonMember& member : members) {
    if (member.value.type() != event::Type::kString || member.value.as_string().empty())
      return Error{ErrorCode::kInvalidArgument, member.name + " must be a non-empty string"};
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
  const std::string audience = TRY(alert_audience(request, request.query.get("audience")));
  std::string query = fmt::format("FROM {}", auth::kAlertsIndex);
  if (!audience.empty()) query += " | where audience = " + queries::spl2_string(audience);
  for (const char* name : {"rule", "group"})
    if (const std::string_view wanted = request.query.get(name); !wanted.empty())
      query += fmt::format(" | where `{}` = {}", name, queries::spl2_string(wanted));
  query +=
      fmt::format(" | head {} | table _raw", TRY(count_parameter(request, "limit", 100, 1000)));
  // The caller's own view may not include the index; the audience takes its place.
  const std::shared_ptr<queries::QueryView> view = TRY(parts_.reader.view());
  std::string text;
  event::JsonWriter out(text);
  out.begin_object().name("history").begin_array();
  TRY(parts_.evaluator.reader()
          .runner(*view, std::chrono::seconds(30))
          .run({query, context.now_ns(), bounds.from_ns, bounds.to_ns},
               [&](const event::EventBatch& batch, std::size_t row) {
                 write_history_line(out, event::text(batch.fields().front().column->view(row)));
               }));
  out.end_array().end_object();
  return data_response(text);
}

Result<Response> AlertRoutes::test(const Request& request, queries::QueryContext& context) {
  alerts::Labels wanted = TRY(read_test_request(request.body_view()));
  const catalog::SourceFile file{"rules", wanted["rules"]};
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
