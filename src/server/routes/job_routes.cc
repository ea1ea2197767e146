// /query/jobs, /query/running, /query/slow and /cluster/rates: of all nodes, whichever is asked.
#include <algorithm>
#include <map>
#include <utility>
#include <variant>

#include "data/event/json_object.h"
#include "data/event/json_writer.h"
#include "server/auth/gate.h"
#include "server/live/event_streams.h"
#include "server/metrics/rate_history.h"
#include "server/routes/list_response.h"
#include "server/routes/routes.h"
#include "services/auth/caller.h"

namespace lynxdb::server {
namespace {

using Verb = Inquiry::Verb;

// A key sees its own; one that may read the audit log sees all.
Inquiry inquiry_of(Verb verb, const Request& request) {
  const metadata::ApiKey* key = request.caller == nullptr ? nullptr : request.caller->key();
  return {.verb = verb,
          .sees_all = request.caller == nullptr ||
                      (key != nullptr && auth::check_permission(*key, auth::Permission::kAudit)),
          .owner = key == nullptr ? "" : key->id,
          .id = std::string(request.path_parameters.get("id"))};
}

// Their JSON by their names.
std::map<std::string, std::string> members_of(const std::string& activity) {
  std::map<std::string, std::string> members;
  if (auto read = event::read_json_object(activity, event::RepeatedMember::kLastWins))
    for (event::JsonMember& member : *read) members[member.name] = std::move(member.json);
  return members;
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

void write_silent(event::JsonWriter& out, const Activities::Findings& found) {
  out.name("silent_nodes").begin_array();
  for (const std::string& node : found.silent) out.string(node);
  out.end_array();
}

Result<Response> list_rates(Api& api) {
  const Activities::Findings found = TRY(api.activities.ask({.verb = Verb::kRates}));
  std::string meta;
  event::JsonWriter out(meta);
  write_silent(out.begin_object(), found);
  out.end_object();
  return data_response(rates_json(found.items, api.clock.wall_ns()), meta);
}

Result<Response> list_activities(Api& api, Verb verb, const Request& request) {
  const ListPage page = TRY(read_list_page(request));
  const std::string status = TRY(wanted_status(request));
  Activities::Findings found = TRY(api.activities.ask(inquiry_of(verb, request)));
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
  if (verb == Verb::kListSlow) {
    std::ranges::reverse(items);
    items.resize(std::min(items.size(), Activities::kSlowMax));
  }
  std::string meta;
  event::JsonWriter out(meta);
  out.begin_object()
      .member("max_concurrent", api.query.limits().running_max)
      .member("active", active);
  write_silent(out, found);
  out.end_object();
  return list_response(page, verb == Verb::kListJobs ? "jobs" : "queries", items, "", meta);
}

std::variant<std::string, ApiError> find_activity(Api& api, Verb verb, const Request& request) {
  const auto page = read_list_page(request);
  if (!page) return api_error(page.error());
  Inquiry inquiry = inquiry_of(verb, request);
  inquiry.offset = page->offset;
  if (verb == Verb::kGet)
    inquiry.limit =
        request.query.find("limit") == nullptr ? api.query.limits().rows_default : page->limit;
  auto found = api.activities.ask(inquiry);
  if (!found) return api_error(found.error());
  if (found->items.empty() && !found->silent.empty())
    return api_error(
        {ErrorCode::kUnavailable,
         found->silent.front() + " does not answer, and may be the node that has " + inquiry.id,
         "try again; if that node has stopped, the job is lost: start it again"});
  if (found->items.empty())
    return api_error({ErrorCode::kNotFound, "no query or job has the id " + inquiry.id,
                      "a job is lost when the node running it stops: start it again"});
  if (found->items.front() == kExpiredJob)
    return ApiError{.status = 410,
                    .code = "JOB_EXPIRED",
                    .message = "the result of this job is no longer kept",
                    .suggestion =
                        "start it again; query.job_ttl says how long results are kept, "
                        "and a delete in their index discards them"};
  return std::move(found->items.front());
}

Response answer_inquiry(Api& api, Verb verb, const Request& request) {
  if (verb != Verb::kGet && verb != Verb::kCancel) {
    Result<Response> list =
        verb == Verb::kRates ? list_rates(api) : list_activities(api, verb, request);
    return list ? *std::move(list) : error_response(list.error());
  }
  const auto found = find_activity(api, verb, request);
  const auto* json = std::get_if<std::string>(&found);
  return json != nullptr ? data_response(*json) : error_response(std::get<ApiError>(found));
}

// Errors: kCancelled.
Result<> follow_job(Api& api, EventStream& stream) {
  using std::chrono::milliseconds;
  std::string shown;
  // Most jobs are done within moments.
  for (milliseconds pause(10);; pause = std::min(milliseconds(500), pause * 3 / 2)) {
    const auto found = find_activity(api, Verb::kGet, stream.request());
    if (const auto* error = std::get_if<ApiError>(&found)) {
      stream.stop(*error);
      return {};
    }
    auto job = members_of(std::get<std::string>(found));
    TRY(stream.send("progress", job["progress"]));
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
                .parameters = std::move(parameters)});
  };
  // Not on the pool of queries: these are needed most when that is full.
  const auto inquire = [&api](Verb verb) {
    return [&api, verb](const ExchangePtr& exchange) {
      const bool is_taken = api.inquiries.try_submit([&api, verb, exchange] {
        if (!exchange->cancelled())
          exchange->respond(answer_inquiry(api, verb, exchange->request()));
      });
      if (!is_taken)
        exchange->respond(error_response(
            Error{ErrorCode::kOverloaded, "too many requests about queries are waiting"}));
    };
  };
  const auto stream = [&api](const ExchangePtr& exchange) {
    api.job_streams.start(exchange, api.gate.watch(exchange->request()),
                          [&api](const EventStreamPtr& events) { (void)follow_job(api, *events); });
  };
  add(Method::kGet, "/running", inquire(Verb::kListRunning), {"limit", "offset"});
  add(Method::kGet, "/slow", inquire(Verb::kListSlow), {"limit", "offset"});
  add(Method::kDelete, "/running/{id}", inquire(Verb::kCancel), {});
  add(Method::kGet, "/jobs", inquire(Verb::kListJobs), {"status", "limit", "offset"});
  add(Method::kGet, "/jobs/{id}", inquire(Verb::kGet), {"limit", "offset"});
  add(Method::kDelete, "/jobs/{id}", inquire(Verb::kCancel), {});
  add(Method::kGet, "/jobs/{id}/stream", stream, {"limit"});
  router.add({.method = Method::kGet,
              .pattern = "/api/v1/cluster/rates",
              .needs = auth::Permission::kMonitor,
              .handler = inquire(Verb::kRates),
              .parameters = std::vector<std::string_view>()});
}

}  // namespace lynxdb::server
