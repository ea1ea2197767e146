// lynxdb jobs, top: what the nodes of a server are running, and an end to it.
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <thread>

#include "cli/command.h"
#include "cli/query/remote_range.h"
#include "cli/remote/server_call.h"
#include "cli/remote/server_failure.h"
#include "cli/remote/server_target.h"
#include "cli/terminal/screen.h"
#include "data/event/json_writer.h"
#include "platform/base/backoff.h"
#include "platform/base/json.h"
#include "platform/base/percent_encoding.h"
#include "platform/base/units.h"
#include "platform/client/address.h"
#include "query/output/number_text.h"

namespace lynxdb::cli {
namespace {

struct JobsFlags {
  std::optional<std::string> start;
  std::optional<std::string> status;
  bool cancel = false;
};

std::string member(std::string_view object, std::string_view name) {
  return json_member(object, name).value_or("null");
}
double number(std::string_view object, std::string_view name) {
  return std::strtod(member(object, name).c_str(), nullptr);
}

// What fits on a terminal; `first`: the member that tells them apart.
std::vector<std::string> short_rows(std::vector<std::string> activities, std::string_view first) {
  for (std::string& activity : activities) {
    const std::string progress = member(activity, "progress");
    const std::string key = json_string_member(activity, "key");
    event::JsonObject out;
    out.name("id").raw(member(activity, "id")).name(first).raw(member(activity, first));
    out.member("who", (key.empty() ? "" : key + "@") + json_string_member(activity, "client"))
        .name("node")
        .raw(member(activity, "node"));
    out.member("time", output::duration_text(std::chrono::milliseconds(
                           static_cast<std::int64_t>(number(progress, "elapsed_ms")))));
    out.member("done", json_string_member(activity, "type") == "tail" ? ""
                       : json_string_member(progress, "phase") == "queued"
                           ? "queued"
                           : fmt::format("{:.0f}%", number(progress, "percent")));
    out.member("MB", fmt::format("{:.1f}", number(progress, "bytes") / (1U << 20U)))
        .name("query")
        .raw(member(activity, "query"));
    activity = out.finish();
  }
  return activities;
}

bool is_for_people(const Session& session) {
  return session.streams.output_is_terminal && !session.arguments.format;
}

std::string silent_nodes(const ServerReply& list) {
  const std::string nodes = member(list.meta, "silent_nodes");
  return json_elements(nodes).empty() ? "" : "these nodes are not responding: " + nodes + "\n";
}

int cancel(const Session& session, const Command& command) {
  const std::vector<std::string>& words = session.arguments.positionals;
  if (words.size() != 1) return wrong_arguments(session, command, "--cancel takes one id");
  const ServerReply outcome = TRY(ask_server(
      session, "DELETE", "/api/v1/query/running/" + base::percent_encode(words.front())));
  session.console.note(words.front() + " is " + json_string_member(outcome.data, "status"));
  return kExitOk;
}

// --- jobs

int start_job(const Session& session) {
  const auto range = TRY(or_failure(session, remote_range(session)));
  event::JsonObject out;
  out.member("q", *session.arguments.own<JobsFlags>().start).member("wait", 0);
  for (const auto& [name, time] : range) out.member(name, time);
  const ServerReply job = TRY(ask_server(session, "POST", "/api/v1/query", out.finish()));
  return print_text(session, json_string_member(job.data, "job_id") + "\n");
}

std::vector<std::string> rows_of(const std::string& result) {
  if (const auto events = json_member(result, "events")) return json_elements(*events);
  if (const auto buckets = json_member(result, "buckets")) return json_elements(*buckets);
  const std::vector<std::string> columns = json_elements(member(result, "columns"));
  std::vector<std::string> rows = json_elements(member(result, "rows"));
  for (std::string& row : rows) {
    const std::vector<std::string> cells = json_elements(row);
    row = "{";
    for (std::size_t i = 0; i < std::min(cells.size(), columns.size()); ++i)
      row += (i == 0 ? "" : ",") + columns[i] + ":" + cells[i];
    row += "}";
  }
  return rows;
}

// The job with all its rows, once it has ended or --timeout has passed.
OrExit<ServerReply> await_job(const Session& session, const std::string& id) {
  using std::chrono::steady_clock;
  const auto patience = or_failure(session, time_limit(session.arguments, {}));
  if (!patience) return std::unexpected(patience.error());
  // --timeout is for the job: a short one must not end the requests about it.
  Session asking = session;
  asking.arguments.timeout.reset();
  const std::string path = "/api/v1/query/jobs/" + base::percent_encode(id);
  const auto start = steady_clock::now();
  base::Backoff backoff(std::chrono::milliseconds(10), std::chrono::milliseconds(500));
  while (true) {
    OrExit<ServerReply> job = get_from_server(asking, path + "?limit=1");
    if (!job) return job;
    if (json_string_member(job->data, "status") != "running" ||
        (patience->count() != 0 && steady_clock::now() - start >= *patience))
      return get_from_server(asking, fmt::format("{}?limit={}", path, UINT32_MAX));
    std::this_thread::sleep_for(backoff.next());
  }
}

void report_job_meta(const Session& session, const std::string& meta) {
  if (member(meta, "partial") == "true")
    session.console.print("warning: the result is missing events that are unreachable");
  for (const std::string& hint : json_elements(member(meta, "hints")))
    session.console.hint(base::Json(hint).text());
}

int show_job(const Session& session, const std::string& id) {
  const ServerReply job = TRY(await_job(session, id));
  if (const auto error = json_member(job.data, "error"))
    return report_refusal(session.console, client::read_error_object(*error, 0));
  const auto result = json_member(job.data, "results");
  const int printed =
      print_rows(session, rows_of(result.value_or(member(job.data, "partial_results"))));
  if (result && member(*result, "has_more") == "true")
    session.console.print("warning: the query has more rows than a job keeps");
  report_job_meta(session, member(job.data, "meta"));
  if (result) return printed;
  session.console.print(fmt::format("warning: the job is {} at {:.0f}%: the result is incomplete",
                                    json_string_member(job.data, "status"),
                                    number(member(job.data, "progress"), "percent")));
  return kExitFailure;
}

int run_jobs(const Session& session) {
  const Arguments& arguments = session.arguments;
  const auto& own = arguments.own<JobsFlags>();
  if (own.cancel) return cancel(session, kJobsCommand);
  if (arguments.positionals.size() > (own.start ? 0 : 1))
    return wrong_arguments(session, kJobsCommand,
                           "jobs takes one id, or --start with a query in quotes");
  if (own.start) return start_job(session);
  if (!arguments.positionals.empty()) return show_job(session, arguments.positionals.front());
  const ServerReply list =
      TRY(get_from_server(session, client::with_parameters("/api/v1/query/jobs",
                                                           {{"status", own.status.value_or("")}})));
  if (const std::string silent = silent_nodes(list); !silent.empty())
    session.console.print("warning: " + silent);
  const std::vector<std::string> jobs = json_elements(member(list.data, "jobs"));
  if (jobs.empty()) session.console.hint("no jobs; lynxdb jobs --start 'QUERY' starts one");
  return print_rows(session, is_for_people(session) ? short_rows(jobs, "status") : jobs);
}

void declare_jobs_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<JobsFlags>();
  flags.value("--start", "QUERY", own.start, "start a job and print its id");
  flags.value("--since,-s", "DURATION", arguments.since,
              "with --start: how far back to search (15m, 7d)");
  flags.value("--from", "TIME", arguments.from, "with --start: only events at or after this time");
  flags.value("--to", "TIME", arguments.to, "with --start: only events before this time");
  flags.value("--status", "STATUS", own.status,
              "filter by status: running, complete, failed or cancelled");
  flags.value("--timeout", "DURATION", arguments.timeout,
              "with ID: wait at most this long, then print partial results");
  flags.toggle("--cancel", own.cancel, "cancel the job ID");
}

// --- top

// Without the server's figures where the key may not see them.
std::string top_title(const Session& session, std::size_t running) {
  std::string title = fmt::format("{} running", running);
  const auto options = client_options(session);
  if (!options) return title;
  const auto answer = client::HttpClient(*options).send(
      {.path = "/api/v1/status", .total_max = std::chrono::seconds(5)});
  if (!answer || !answer->ok()) return title;
  const base::Json status = base::Json(answer->body)["data"];
  return fmt::format(
      "{} | {} | {} | this node: {:.0f} events/s, disk {:.0f}%", title, status["health"].text(),
      output::counted(status["events"]["total"].count().value_or(0), "event"),
      status["events"]["ingest_rate"].number(), status["storage"]["usage_percent"].number());
}

int run_top(const Session& given) {
  if (given.arguments.own<JobsFlags>().cancel) return cancel(given, kTopCommand);
  if (!given.arguments.positionals.empty())
    return wrong_arguments(
        given, kTopCommand,
        "top lists running queries; for the most common values: lynxdb '| top FIELD'");
  const auto every = TRY(or_failure(given, repeat_interval(given, std::chrono::seconds(2))));
  Session session = given;
  session.arguments.no_color = true;
  for (bool is_first = true;; is_first = false, std::this_thread::sleep_for(every)) {
    const OrExit<ServerReply> list = get_from_server(given, "/api/v1/query/running");
    if (!list && is_first) return list.error();
    if (!list) continue;
    const std::vector<std::string> queries = json_items(list->data, "queries");
    std::string lines = silent_nodes(*list);
    if (!is_for_people(given)) {
      if (!lines.empty()) given.console.print("warning: " + lines);
      return given.arguments.format ? print_rows(given, queries) : print_object(given, list->data);
    }
    session.captured = &lines;
    session.streams.output_width = terminal_size().width;
    print_rows(session, short_rows(queries, "type"));
    show_screen(top_title(given, queries.size()),
                lines + (queries.empty() ? "" : "\nto cancel one: lynxdb top --cancel ID\n"),
                is_first);
  }
}

void declare_top_flags(FlagSet& flags, Arguments& arguments) {
  flags.value("--every,--interval", "DURATION", arguments.declare<RepeatFlags>().every,
              "refresh interval (default 2s)");
  flags.toggle("--cancel", arguments.declare<JobsFlags>().cancel,
               "cancel the query, job or tail ID");
}

}  // namespace

const Command kJobsCommand = {.name = "jobs",
                              .arguments = "[ID]",
                              .summary = "run queries in the background and fetch their results",
                              .declare_flags = declare_jobs_flags,
                              .run = run_jobs};
const Command kTopCommand = {.name = "top",
                             .arguments = "[--cancel ID]",
                             .summary = "show or cancel running queries on all nodes",
                             .declare_flags = declare_top_flags,
                             .run = run_top};

}  // namespace lynxdb::cli
