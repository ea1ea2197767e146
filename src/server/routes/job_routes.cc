// /query/jobs, /query/running, /query/slow and /cluster/rates: of all nodes, whichever is asked.
#include <algorithm>
#include <map>
#include <utility>
#include <variant>

#include "data/event/json_object.h"
#include "data/event/json_writer.h"
#include "platform/base/json.h"
#include "server/auth/gate.h"
#include "server/live/event_streams.h"
#include "server/routes/list_response.h"
#include "server/routes/route_queue.h"
#include "server/routes/routes.h"
#include "services/auth/caller.h"
#include "services/metering/rate_history.h"

namespace lynxdb::server {
namespace {

enum class JobRoute : std::uint8_t { kListRunning, kListJobs, kListSlow, kGet, kCancel, kRates };

// Their JSON by their names.
std::map<std::string, std::string> members_of(const std::string& activity) {
  std::map<std::string, std::string> members;
  if (auto read = event::read_json_object(activity, event::RepeatedMember::kLastWins))
    for (event::JsonMember& member : *read) members[member.name] = std::move(member.json);
  return members;
}

void count_job_rows(const Request& request, std::string_view job) {
  if (request.caller == nullptr) return;
  const base::Json json(job);
  const base::Json shown = json[json["results"].has_value() ? "results" : "partial_results"];
  request.caller->count_rows(shown["events"].items().size() + shown["rows"].items().size());
}

Result<std::string> wanted_status(const Request& request) {
  constexpr std::pair<std::string_view, std::string_view> kNames[] = {
      {"running", "running"}, {"complete", "done"}, {"failed", "error"}, {"cancelled", "canceled"}};
  const std::string_view given = request.query.get("status");
  if (given.empty()) return std::string();
  for (const auto& [name, alias] : kNames)
    if (given == name || given == alias) return '"' + std::string(name) + '"';
  return Error{ErrorCode::kInvalidArgument,
               "status must be running, complete, failed or cancelled"};
}

Result<Response> list_rates(Api& api) {
  const metering::RateHistory::Lines found = api.rates.collect();
  event::JsonObject out;
  out.name("silent_nodes").strings(found.silent_nodes);
  return data_response(metering::rates_json(found.lines, api.clock.wall_ns()), out.finish());
}

Result<Response> list_activities(Api& api, JobRoute route, const Request& request) {
  const ListPage page = TRY(read_list_page(request));
  const std::string status = TRY(wanted_status(request));
  const auth::Viewer viewer = auth::viewer_of(request.caller.get());
  queries::Activities::Findings found =
      TRY(route == JobRoute::kListRunning ? api.activities.ask(queries::ListRunning{viewer})
          : route == JobRoute::kListJobs  ? api.activities.ask(queries::ListJobs{viewer})
                                          : api.activities.ask(queries::ListSlowQueries{viewer}));
  std::multimap<std::string, std::string> by_age;
  std::size_t active = 0;
  for (std::string& item : found.items) {
    auto members = members_of(item);
    active += members["status"] == "\"running\"" ? 1 : 0;
    if (status.empty() || members["status"] == status)
      by_age.emplace(members["created_at"], std::move(item));
  }
  std::vector<std::string> items;
  for (auto& [created, item] : by_age) items.push_back(std::move(item));
  if (route == JobRoute::kListSlow) {
    std::ranges::reverse(items);
    items.resize(std::min(items.size(), queries::Activities::kSlowMax));
  }
  event::JsonObject out;
  out.member("max_concurrent", api.query.limits().running_max).member("active", active);
  out.name("silent_nodes").strings(found.silent);
  return list_response(page, route == JobRoute::kListJobs ? "jobs" : "queries", items, "",
                       out.finish());
}

std::variant<std::string, ApiError> find_activity(Api& api, JobRoute route,
                                                  const Request& request) {
  const auto page = read_list_page(request);
  if (!page) return api_error(page.error());
  const auth::Viewer viewer = auth::viewer_of(request.caller.get());
  const std::string id(request.path_parameters.get("id"));
  const std::uint64_t limit =
      request.query.find("limit") == nullptr ? api.query.limits().rows_default : page->limit;
  auto found = route == JobRoute::kGet
                   ? api.activities.ask(queries::GetActivity{viewer, id, page->offset, limit})
                   : api.activities.ask(queries::CancelActivity{viewer, id});
  if (!found) return api_error(found.error());
  if (found->items.empty() && !found->silent.empty())
    return api_error(
        {ErrorCode::kUnavailable,
         found->silent.front() + " does not answer, and may be the node that has " + id,
         "try again; if that node has stopped, the job is lost: start it again"});
  if (found->items.empty())
    return api_error({ErrorCode::kNotFound, "no query or job has the id " + id,
                      "a job is lost when the node running it stops: start it again"});
  if (found->items.front() == queries::kExpiredJob)
    return ApiError{.status = 410,
                    .code = "JOB_EXPIRED",
                    .message = "the result of this job is no longer kept",
                    .suggestion =
                        "start it again; query.job_ttl says how long results are kept, "
                        "a delete in their index discards them, and so do over 1,000 newer jobs or "
                        "256 MB of newer results"};
  Result<std::string> job = queries::job_for(request.caller.get(), found->items.front(),
                                             api.queries.parse_options("").level);
  if (!job) return api_error(job.error());
  return *std::move(job);
}

Result<Response> answer_inquiry(Api& api, JobRoute route, const Request& request) {
  if (route == JobRoute::kRates) return list_rates(api);
  if (route != JobRoute::kGet && route != JobRoute::kCancel)
    return list_activities(api, route, request);
  const auto found = find_activity(api, route, request);
  const auto* json = std::get_if<std::string>(&found);
  if (json != nullptr) count_job_rows(request, *json);
  return json != nullptr ? data_response(*json) : error_response(std::get<ApiError>(found));
}

// Errors: kCancelled.
Result<> follow_job(Api& api, EventStream& stream) {
  using std::chrono::milliseconds;
  std::string shown;
  // Most jobs are done within moments.
  for (milliseconds pause(10);; pause = std::min(milliseconds(500), pause * 3 / 2)) {
    const auto found = find_activity(api, JobRoute::kGet, stream.request());
    if (const auto* error = std::get_if<ApiError>(&found)) {
      stream.stop(*error);
      return {};
    }
    auto job = members_of(std::get<std::string>(found));
    TRY(stream.send("progress", job["progress"]));
    if (job["status"] == "\"complete\"" || job["partial_results"] != shown)
      count_job_rows(stream.request(), std::get<std::string>(found));
    if (job["status"] == "\"complete\"")
      return stream.send("complete", job.contains("results") ? job["results"] : "{}");
    if (job["status"] == "\"failed\"") return stream.send("failed", job["error"]);
    if (job["status"] != "\"running\"") return stream.send("cancelled", "{}");
    if (job["partial_results"] != shown)
      TRY(stream.send("partial", shown = job["partial_results"]));
    TRY(stream.pause(pause));
  }
}

}  // namespace

void add_job_routes(Router& router, Api& api) {
  const auto add = [&](Method method, const std::string& path, Handler handler,
                       std::vector<std::string_view> parameters) {
    router.add({.method = method,
                .pattern = "/api/v1/query" + path,
                .needs = auth::Permission::kQuery,
                .handler = std::move(handler),
                .parameters = std::move(parameters),
                .is_harmless = true});
  };
  // Not on the pool of queries: these are needed most when that is full.
  const auto inquire = [&api](JobRoute route) {
    return api.inquiries.answering([&api, route](Exchange& exchange) {
      return answer_inquiry(api, route, exchange.request());
    });
  };
  const auto stream = [&api](const ExchangePtr& exchange) {
    api.job_streams.start(exchange, api.gate.watch(exchange->request()),
                          [&api](const EventStreamPtr& events) { (void)follow_job(api, *events); });
  };
  add(Method::kGet, "/running", inquire(JobRoute::kListRunning), {"limit", "offset"});
  add(Method::kGet, "/slow", inquire(JobRoute::kListSlow), {"limit", "offset"});
  add(Method::kDelete, "/running/{id}", inquire(JobRoute::kCancel), {});
  add(Method::kGet, "/jobs", inquire(JobRoute::kListJobs), {"status", "limit", "offset"});
  add(Method::kGet, "/jobs/{id}", inquire(JobRoute::kGet), {"limit", "offset"});
  add(Method::kDelete, "/jobs/{id}", inquire(JobRoute::kCancel), {});
  add(Method::kGet, "/jobs/{id}/stream", stream, {"limit"});
  router.add({.method = Method::kGet,
              .pattern = "/api/v1/cluster/rates",
              .needs = auth::Permission::kMonitor,
              .handler = inquire(JobRoute::kRates),
              .parameters = std::vector<std::string_view>()});
}

}  // namespace lynxdb::server
