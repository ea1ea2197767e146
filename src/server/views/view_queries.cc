#include "server/views/view_queries.h"

#include <utility>

#include "data/event/json_object.h"
#include "data/event/json_writer.h"
#include "query/engine/commands/view_commands.h"
#include "server/views/view_changes.h"

namespace lynxdb::server {
namespace {

using query::ViewCommand;
using ViewObjects = std::vector<std::string>;  // JSON, each with all columns of the command.

Result<event::EventBatch> view_rows(const ViewObjects& objects,
                                    const std::vector<std::string>& names) {
  std::vector<event::ColumnBuilder> columns(names.size());
  for (const std::string& object : objects) {
    const auto members = TRY(event::read_json_object(object, event::RepeatedMember::kRefused));
    for (const event::JsonMember& member : members)
      for (std::size_t i = 0; i < names.size(); ++i)
        if (member.name == names[i]) columns[i].append(member.value);
  }
  event::EventBatch rows(objects.size());
  rows.set_ordered(true);
  for (std::size_t i = 0; i < names.size(); ++i)
    rows.set(names[i], columns[i].finish(), /*named=*/true);
  return rows;
}

Result<ViewObjects> listed_views(const Api& api, const Request& request, const std::string& name) {
  const metadata::StatePtr state = current_views(api);
  std::vector<ViewReport> reports;
  if (name.empty())
    reports = TRY(report_views(*state, request.caller.get()));
  else
    reports.push_back(TRY(report_view(*state, request.caller.get(), name)));
  ViewObjects objects;
  for (const ViewReport& report : reports) objects.push_back(report.json(api.clock.wall_ns()));
  return objects;
}

// The plan's warnings and notes become hints of the query.
Result<ViewObjects> changed_view(Api& api, const Request& request, const ViewCommand& command,
                                 spl2::Query& query) {
  ViewSettings settings{.name = command.name, .retention = command.retention};
  if (command.verb == ViewCommand::Verb::kMaterialize)
    settings.query = query::text_before_view_command(query);
  const bool drops = command.verb == ViewCommand::Verb::kDrop;
  const catalog::Plan plan =
      TRY(drops ? drop_views(api, request, {command.name}) : change_view(api, request, settings));
  for (const auto* texts : {&plan.warnings, &plan.notes})
    for (const std::string& text : *texts) query.hints.push_back({text, {}});
  std::string json;
  if (drops)
    event::JsonWriter(json)
        .begin_object()
        .member("name", command.name)
        .member("status", "dropped")
        .end_object();
  else
    json = TRY(report_changed_view(api, request, plan)).json(api.clock.wall_ns());
  return ViewObjects{json};
}

}  // namespace

Result<> run_view_command(Api& api, const Request& request, const QueryRequest& asked,
                          queries::QueryContext& context, lookups::Writer* writer,
                          std::shared_ptr<const spl2::Query>& query) {
  const spl2::Command* const found = query::find_view_command(*query);
  if (found == nullptr) return {};
  const ViewCommand& command = *query::as_view_command(*found);
  spl2::Query answered = *query;
  if (command.verb == ViewCommand::Verb::kMaterialize && asked.dialect == spl2::Dialect::kSplunk)
    return Error{ErrorCode::kInvalidArgument, "a view's query cannot be in Splunk's dialect",
                 "run it in the default dialect"};
  if (command.writes()) {
    if (writer == nullptr) return query::misplaced_view_command(command);
    TRY(writer->check(*found));
    // What could fail the query must do so before the change.
    TRY(context.time_bounds(asked.from, asked.to, asked.zone));
    TRY(context.view());
  }
  if (command.verb == ViewCommand::Verb::kMaterialize && !(asked.from.empty() && asked.to.empty()))
    answered.hints.push_back({"the time range does not apply: a view counts all its events", {}});
  const ViewObjects objects = TRY(command.writes() ? changed_view(api, request, command, answered)
                                                   : listed_views(api, request, command.name));
  event::EventBatch rows = TRY(view_rows(objects, command.columns()));
  query = std::make_shared<const spl2::Query>(
      query::with_view_answer(std::move(answered), std::move(rows)));
  return {};
}

void set_view_result_type(const spl2::Query& query, std::string& json) {
  const spl2::Command* const found = query::find_view_command(query);
  if (found != nullptr && query::as_view_command(*found)->verb == ViewCommand::Verb::kMaterialize)
    json.replace(0, json.find(','), R"({"type":"view_created")");
}

}  // namespace lynxdb::server
