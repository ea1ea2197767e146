// lynxdb demo: servers with lively logs, to try queries on, and to kill.
#include <chrono>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "cli/build_info.h"
#include "cli/command.h"
#include "cli/demo/history.h"
#include "cli/demo/live_view.h"
#include "cli/demo/local_cluster.h"
#include "cli/demo/question.h"
#include "cli/demo/sender.h"
#include "cli/exit_code.h"
#include "cli/query/query_watch.h"
#include "cli/remote/server_failure.h"
#include "cli/remote/server_target.h"
#include "node/instance.h"
#include "platform/base/thread.h"
#include "platform/client/http_client.h"
#include "platform/config/server_config.h"
#include "query/output/number_text.h"
#include "server/ui/page.h"

namespace lynxdb::cli {
namespace {

using std::chrono::milliseconds;
using Clock = std::chrono::steady_clock;

constexpr std::uint64_t kRateMax = 100'000;
constexpr std::uint64_t kNodesMax = 10;
constexpr auto kNever = std::numeric_limits<std::uint64_t>::max();

struct DemoFlags {
  std::optional<std::string> rate;
  std::optional<std::string> events;
  std::optional<std::string> nodes;
  std::optional<std::string> port;
  std::optional<std::string> directory;
};

void declare_demo_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<DemoFlags>();
  flags.value("--rate", "N", own.rate,
              "events per second (default 5, or 200 with --nodes or --events); 0 with --nodes only "
              "runs the cluster");
  flags.value("--events", "N", own.events, "stop after this many events (default: no limit)");
  flags.value("--nodes", "N", own.nodes,
              "run a local cluster of N nodes, without history; a killed node restarts after 15 s");
  flags.value("--port", "N", own.port,
              "with --nodes: the first of the nodes' consecutive ports (default 3100)");
  flags.value("--dir", "DIR", own.directory,
              "with --nodes: directory for settings, logs and data (default: temporary)");
}

struct Plan {
  std::uint64_t rate = 200;  // Events per second.
  std::uint64_t events = kNever;
  std::uint64_t nodes = 0;  // 0 = no cluster of its own.
  std::uint16_t port = 3100;
  bool owns_servers = false;  // Only then does it define alert rules.
  bool has_history = false;
};

Result<Plan> plan_of(const Arguments& arguments) {
  Plan plan;
  const auto& own = arguments.own<DemoFlags>();
  plan.nodes = TRY(number_flag(own.nodes, "--nodes", plan.nodes, 1, kNodesMax));
  plan.has_history = plan.nodes == 0 && !own.events;
  if (plan.has_history) plan.rate = kDemoHistoryRate;
  plan.rate = TRY(number_flag(own.rate, "--rate", plan.rate, plan.nodes == 0 ? 1 : 0, kRateMax));
  plan.events = TRY(number_flag(own.events, "--events", plan.events, 1, kNever));
  constexpr std::uint64_t kPortMax = 65'535;
  plan.port =
      static_cast<std::uint16_t>(TRY(number_flag(own.port, "--port", plan.port, 1, kPortMax)));
  plan.owns_servers = plan.nodes > 0;
  if (plan.nodes == 0 && (own.port || own.directory))
    return Error{ErrorCode::kInvalidArgument, "--port and --dir are for a demo with --nodes"};
  return plan;
}

// Errors: kUnavailable if nothing listens there.
Result<> reach_server(client::HttpClient& client) {
  const auto health = client.send({.path = "/health", .total_max = std::chrono::seconds(5)});
  if (health.has_value() || health.error().code != ErrorCode::kUnavailable) return {};
  return health.error();
}

// The demo against servers that are there.
class Demo {
 public:
  Demo(const Session& session, client::HttpClient::Options client, const Plan& plan,
       const LocalCluster* cluster)
      : session_(session),
        client_options_(std::move(client)),
        plan_(plan),
        cluster_(cluster),
        asking_(client_options_),
        sender_(client_options_, plan.rate, plan.events) {}

  // Gives the exit code. `view` tells where to show the live view while it lasts.
  int run();

  // Thread-safe. Above the live view, if there is one.
  void say(std::string_view line) EXCLUDES(mutex_);

 private:
  bool is_cancelled() const { return cancelled_.wait_until(Clock::now()); }
  void pause(milliseconds time) const { cancelled_.wait_until(Clock::now() + time); }
  bool every_node_is_ready();
  Result<> wait_for_server();
  Result<> wait_for_cluster();
  Result<> send_history();
  Result<> send_events();
  void explain() const;
  int check_count(std::uint64_t before);

  const Session& session_;
  const client::HttpClient::Options client_options_;
  const Plan plan_;
  const LocalCluster* const cluster_;
  client::HttpClient asking_;
  DemoSender sender_;
  std::optional<std::uint64_t> events_before_;
  base::Future<bool> cancelled_;
  base::Mutex mutex_;
  LiveView* view_ GUARDED_BY(mutex_) = nullptr;
};

void Demo::say(std::string_view line) {
  const base::MutexLock lock(mutex_);
  if (view_ != nullptr) {
    view_->say(line);
  } else {
    session_.console.note(line);
  }
}

// A script may start the server and the demo together.
Result<> Demo::wait_for_server() {
  const auto deadline = Clock::now() + std::chrono::minutes(1);
  Result<> reached = reach_server(asking_);
  if (!reached) session_.console.note(reached.error().message + "; waiting for up to a minute");
  while (!reached && !is_cancelled() && Clock::now() < deadline) {
    pause(milliseconds(200));
    reached = reach_server(asking_);
  }
  return reached;
}

// A node joins the cluster before it serves requests, so each one has to be asked.
bool Demo::every_node_is_ready() {
  for (std::size_t node = 0; node < asking_.server_count(); ++node) {
    asking_.pass_on();
    const std::string server = asking_.server();
    const auto health =
        asking_.send({.path = "/health/ready", .total_max = std::chrono::seconds(2)});
    // The client skips a server that it cannot reach.
    if (!health.has_value() || !health->ok() || asking_.server() != server) return false;
  }
  return true;
}

// Until each partition has all its replicas and every node serves requests.
Result<> Demo::wait_for_cluster() {
  constexpr std::chrono::seconds kFormMax{60};
  const auto deadline = Clock::now() + kFormMax;
  client::Request request{.path = "/api/v1/cluster/status", .total_max = std::chrono::seconds(2)};
  while (!is_cancelled()) {
    if (const auto end = cluster_->first_end()) return Error{ErrorCode::kUnavailable, *end};
    const auto response = asking_.send(request);
    const auto picture = response.has_value() ? read_cluster_picture(response->body) : std::nullopt;
    if (picture && (*picture)["status"].text() == "healthy" &&
        (*picture)["nodes"].items().size() == plan_.nodes && every_node_is_ready())
      return {};
    if (Clock::now() > deadline)
      return Error{ErrorCode::kTimeout, "the cluster did not form within a minute",
                   "see the nodes' logs in " + cluster_->directory()};
    pause(milliseconds(100));
  }
  return {};
}

void Demo::explain() const {
  std::string text;
  const std::string& server = client_options_.servers.back();
  if (plan_.rate > 0)
    text += "sending " + output::counted(plan_.rate, "event") + " per second to " +
            client_options_.servers.front() + "; ";
  text += "Press Ctrl-C to stop. Try:\n  lynxdb query --server " + server +
          " 'source=nginx | stats count by status'";
  if (plan_.owns_servers && plan_.rate > 0) text += "\n  lynxdb alerts --server " + server;
  if (!server::page_files().empty())
    text += "\nOr open in a browser:\n  " + server::page_url(client_options_.servers.front());
  if (cluster_ != nullptr)
    text += "\nAnd kill a node, to see the others take over its partitions:\n  kill -9 $(cat " +
            cluster_->pid_file(plan_.nodes > 1 ? 1 : 0) +
            ")\nThe nodes' settings, logs and data: " + cluster_->directory();
  session_.console.note(text);
}

// Only once for each server.
Result<> Demo::send_history() {
  if (!plan_.has_history || events_before_ != std::uint64_t{0}) return {};
  const std::uint64_t stored = TRY(sender_.send_history());
  events_before_ = stored;
  session_.console.note("loaded a day of history (" + output::counted(stored, "event") +
                        "). Something went wrong in its last hour: open \"What changed?\"");
  return {};
}

Result<> Demo::send_events() {
  const bool shows = session_.streams.error_is_terminal && !session_.arguments.quiet;
  std::unique_ptr<LiveView> view;
  if (shows)
    view = std::make_unique<LiveView>(LiveView::Options{.client = client_options_,
                                                        .servers = client_options_.servers,
                                                        .width = session_.streams.output_width,
                                                        .events_before = events_before_},
                                      sender_);
  const auto show = [this](LiveView* shown) {
    const base::MutexLock lock(mutex_);
    view_ = shown;
  };
  show(view.get());
  Result<> sent;
  if (plan_.rate > 0) {
    sent = sender_.run();
  } else {
    while (!is_cancelled()) pause(std::chrono::hours(1));
  }
  show(nullptr);
  return sent;
}

// What was acknowledged is there, once.
int Demo::check_count(std::uint64_t before) {
  const auto count = TRY(or_failure(session_, count_demo_events(asking_)));
  const std::uint64_t found = count - before;
  session_.console.note("found " + output::counted(found, "event") + " of " +
                        output::with_thousands_separators(sender_.acknowledged()) +
                        " acknowledged");
  if (found == sender_.acknowledged()) return kExitOk;
  return command_error(session_, "the cluster does not hold what it acknowledged");
}

constexpr std::string_view kDemoAlerts = R"(alerts: demo
interval: 5s
query_offset: 1s
rules:
  - alert: Deadlock
    expr: source=postgres "deadlock detected"
    by: [host]
    repeat: 1m
  - alert: GatewayErrors
    expr: source=api-gateway status>=500 | stats count by service | where count >= 2
    window: 30s
    labels: {severity: critical}
    annotations:
      summary: "{{ $labels.service }} failed {{ $value }} requests in 30 seconds"
)";

// Keeps a group named `demo` that is already there. Errors: those of the client; kUnavailable.
Result<> define_demo_alerts(client::HttpClient& client) {
  const client::Response response = TRY(client.send({.method = "PUT",
                                                     .path = "/api/v1/definitions/alerts/demo",
                                                     .headers = {{"If-None-Match", "*"}},
                                                     .body = kDemoAlerts,
                                                     .total_max = std::chrono::seconds(20)}));
  if (response.status == 200 || response.status == 412) return {};
  return Error{ErrorCode::kUnavailable, "the server answered " + std::to_string(response.status)};
}

int Demo::run() {
  QueryWatch::Options options;
  options.grace = std::chrono::seconds(3);
  QueryWatch watch(options);
  watch.attach([this] {
    sender_.stop();
    asking_.cancel();
    cancelled_.set_value(true);
  });
  Result<> sent = cluster_ != nullptr ? wait_for_cluster() : wait_for_server();
  if (sent.has_value() && !is_cancelled()) {
    const auto before = count_demo_events(asking_);
    if (before.has_value())
      events_before_ = *before;
    else
      session_.console.note("events are not counted: " + before.error().message);
    sent = send_history();
  }
  if (sent.has_value() && !is_cancelled()) {
    if (plan_.owns_servers && plan_.rate > 0)
      if (const Result<> defined = define_demo_alerts(asking_); !defined)
        session_.console.note("the demo has no alert rules: " + defined.error().message);
    explain();
    sent = send_events();
  }
  watch.detach();
  if (plan_.rate > 0)
    session_.console.note(
        "sent " + output::counted(sender_.acknowledged(), "event") +
        (sender_.retries() > 0 ? ", " + std::to_string(sender_.retries()) + " batches again" : ""));
  if (watch.interrupted()) return kExitInterrupted;
  if (sender_.refusal()) return report_refusal(session_.console, *sender_.refusal());
  if (!sent.has_value()) return report_failure(session_.console, sent.error());
  return cluster_ != nullptr && events_before_ ? check_count(*events_before_)
                                               : static_cast<int>(kExitOk);
}

Result<int> run_with_cluster(const Session& session, const Plan& plan,
                             client::HttpClient::Options options) {
  LocalClusterOptions cluster_options;
  cluster_options.nodes = plan.nodes;
  cluster_options.port = plan.port;
  cluster_options.directory = session.arguments.own<DemoFlags>().directory.value_or("");
  // The cluster speaks before there is a demo, and after.
  struct Voice {
    base::Mutex mutex;
    Demo* demo GUARDED_BY(mutex) = nullptr;
  } voice;
  cluster_options.log = [&](std::string_view line) {
    const base::MutexLock lock(voice.mutex);
    if (voice.demo != nullptr) voice.demo->say(line);
  };
  const auto cluster = TRY(LocalCluster::start(std::move(cluster_options)));
  options.servers = cluster->urls();
  Demo demo(session, std::move(options), plan, cluster.get());
  const auto speak_to = [&](Demo* listener) {
    const base::MutexLock lock(voice.mutex);
    voice.demo = listener;
  };
  speak_to(&demo);
  const int code = demo.run();
  speak_to(nullptr);
  return code;
}

// Within this process, on the configured address.
Result<std::unique_ptr<node::Instance>> start_memory_server(const Session& session) {
  config::Settings settings = session.settings;
  TRY(settings.set_flag("data-dir", ""));
  TRY(settings.set_flag("auth.enabled_for_new_store", "false"));
  const auto config = TRY(config::make_server_config(settings, config::this_machine()));
  const auto log = [console = session.console](node::Severity severity, std::string_view text) {
    if (severity != node::Severity::kInfo) console.note(text);
  };
  return node::Instance::start(config, {.version = std::string(build_info().version)}, log);
}

Result<int> start(const Session& session) {
  Plan plan = TRY(plan_of(session.arguments));
  client::HttpClient::Options options = TRY(client_options(session));
  const bool is_named = !TRY(server_target(session)).is_default();
  if (plan.nodes > 0) {
    if (session.arguments.server || session.arguments.profile)
      return Error{
          ErrorCode::kInvalidArgument,
          "--nodes starts its own cluster and cannot be combined with --server or --profile"};
    return run_with_cluster(session, plan, std::move(options));
  }
  std::unique_ptr<node::Instance> own;
  if (client::HttpClient probe(options); !is_named && !reach_server(probe)) {
    own = TRY(start_memory_server(session));
    options.servers = {own->http().urls().front()};
    plan.owns_servers = true;
    session.console.note("no server is running, so the demo started one at " +
                         options.servers.front() +
                         "; its data is in memory and is gone when the demo ends");
  }
  return Demo(session, std::move(options), plan, nullptr).run();
}

int run_demo_command(const Session& session) { return TRY(or_failure(session, start(session))); }

}  // namespace

const Command kDemoCommand = {.name = "demo",
                              .summary = "send generated logs to a server or a local demo cluster",
                              .declare_flags = declare_demo_flags,
                              .run = run_demo_command};

}  // namespace lynxdb::cli
