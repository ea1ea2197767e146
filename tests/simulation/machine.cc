#include "tests/simulation/machine.h"

#include "platform/base/check.h"
#include "platform/config/settings.h"
#include "tests/simulation/reader.h"
#include "tests/simulation/view_access.h"

namespace lynxdb::simulation {
namespace {

using namespace std::chrono_literals;

constexpr Time kStopTimeout = 90s;  // As systemd's.

// There are only a few writers, so they must count as a crowd.
ingest::LingerOptions small_crowd_linger() {
  ingest::LingerOptions options;
  options.sender_pause_min = {};
  options.crowd_size = 2;
  options.group_requests_max = 8;
  return options;
}

std::string_view severity_prefix(base::Severity severity) {
  if (severity == base::Severity::kInfo) return "";
  return severity == base::Severity::kWarning ? "warning: " : "error: ";
}

}  // namespace

Machine::Machine(Options options)
    : options_(std::move(options)),
      scheduler_(options_.scheduler),
      disk_(scheduler_, clock_, options_.seed, options_.on_log_write),
      random_(~options_.seed) {
  scheduler_.spawn([this] { supervise(); });
}

config::ServerConfig Machine::config() const {
  config::Settings settings;
  const auto must = [&](const auto& result) {
    if (!result) options_.journal.fail("bad setting: " + result.error().message);
  };
  for (const auto& [key, value] : options_.settings)
    if (key != kRetentionRules) must(settings.set_flag(key, value));
  for (const auto& [key, value] : {std::pair<const char*, std::string>("data-dir", kDataDirectory),
                                   {"cluster.enabled", "true"},
                                   {"cluster.node_id", name()},
                                   {"cluster.listen", address()},
                                   {"storage.s3_bucket", "simulated"}})
    must(settings.set_flag(key, value));
  auto config = config::make_server_config(
      settings,
      {.cores = 2, .memory_bytes = std::uint64_t{4} << 30U, .data_home = "", .aws_region = ""});
  must(config);
  const auto rules = retention::parse_rules(options_.settings.at(kRetentionRules));
  must(rules);
  config->retention = *rules;
  config->storage.wal_max_segment_bytes = options_.log_file_bytes;
  config->storage.l2_target_bytes = options_.l2_target_bytes;
  return *config;
}

node::Environment Machine::environment(Scheduler::Process& process) {
  return {
      .files = disk_,
      .network = options_.network.attach(address(), process),
      .disk_space = [this](const std::string&) { return Result<io::DiskSpace>(disk_.space()); }};
}

void Machine::supervise() {
  while (true) {
    scheduler_.sleep(random_time(random_, 50ms, last_error_.empty() ? 600ms : 4s));
    if (holds_ == 0 && !is_running()) start();
    if (is_running()) scheduler_.wait_until(node_, kNever);
  }
}

void Machine::start() {
  if (!std::exchange(has_power_, true)) {
    clock_.booted_at = scheduler_.time() - 20s;
    options_.network.set_powered(address(), true);
  }
  options_.journal.trace(name(), "starts");
  pauses_ = 0;
  disk_.close_files();
  Node& node = *(node_ = new Node{.process = scheduler_.add_process(clock_)});
  node.process.on_death = [this, &node] {
    options_.journal.trace(name(), "is down");
    options_.network.detach(node.process);
    scheduler_.wake_all(&node);
  };
  scheduler_.spawn_in(node.process, [this, &node] { run(node); });
}

Result<> Machine::start_services(Node& node) {
  node::StartOptions start{.version = "simulated"};
  start.accept_log_damage = last_error_.find("--accept-log-damage") != std::string::npos;
  if (start.accept_log_damage && !expects_log_damage_)
    options_.journal.fail("a node with a good disk needs an operator: " + last_error_);
  if (start.accept_log_damage)
    options_.journal.trace("operator", "starts {} with --accept-log-damage", name());
  start.must_stop = [&node] { return node.must_stop; };
  TRY(disk_.create_directories(kDataDirectory));
  TRY(node.core->start(nullptr, start, node.progress));
  // Both at once: if it is killed before it serves, the next start must succeed without the flag.
  expects_log_damage_ = false;
  last_error_.clear();
  const services::ServiceParts& parts = node.parts.emplace(node.core->api().service_parts({}));
  node.api.emplace(node.core->api().server_parts(start.version));
  node.linger.emplace(base::real_clock(), small_crowd_linger(),
                      std::bind_front(&ingest::EventSink::append_together, &parts.sink));
  node.deletes.emplace(
      deletes::DeleteService::Parts{.metadata = parts.metadata,
                                    .messenger = node.messenger.emplace(parts.transport),
                                    .log = parts.log,
                                    .now = [&parts] { return parts.now(); },
                                    .flush = parts.flush,
                                    .withdraw_results = [](const std::string& /*index*/) {},
                                    .check_alerts = [] { return Result<>(); },
                                    .audit_erasure = [](const metadata::Delete& /*entry*/) {},
                                    .catch_up = parts.catch_up,
                                    .eraser = parts.eraser,
                                    .problems = parts.problems});
  node.deletes->start();
  serve_tails(node);
  node.core->serve([&node](std::string_view message) { return node.messenger->receive(message); });
  if (options_.maintains_views) start_maintainer(node, options_.serves, random_);
  return {};
}

void Machine::run(Node& node) {
  const auto log = [this](base::Severity severity, std::string_view text) {
    options_.journal.trace(name(), "{}{}{}", options_.trace_prefix, severity_prefix(severity),
                           text);
    if (text.starts_with("this node is exiting")) last_error_ = text;
  };
  node.objects = options_.bucket.connect();
  node.core =
      std::make_unique<node::ClusterNode>(config(), environment(node.process), *node.objects, log);
  scheduler_.spawn([this, &node] { watch_metadata(node); });
  const Result<> started = start_services(node);
  last_error_ = started ? "" : started.error().message + "; " + started.error().suggestion;
  options_.journal.trace(name(), "{}", started ? "serves" : "cannot start: " + last_error_);
  node.is_serving = started.has_value();
  while (node.is_serving && !node.must_stop) {
    if (std::exchange(node.must_reload, false))
      node.core->reload(config());
    else
      scheduler_.wait_until(&node.must_stop, kNever);
  }
  const Result<> stopped = node.core->stop([&] {
    node.is_serving = false;
    for (const Time end = scheduler_.time() + 30s; node.requests > 0 && scheduler_.time() < end;)
      scheduler_.sleep(50ms);
    node.linger->stop();
    node.deletes->stop();
    if (node.maintainer) node.maintainer->stop();
  });
  if (!stopped) log(base::Severity::kWarning, stopped.error().message);
  scheduler_.exit(0);
}

void Machine::watch_metadata(Node& node) {
  scheduler_.never_preempt();
  for (metadata::Version version = 0;;) {
    const metadata::StatePtr state =
        node.is_serving ? node.parts->metadata.wait_beyond(version, 10s) : node.core->state();
    if (state != nullptr && state->version > version) {
      version = state->version;
      options_.on_state(state);
    } else {
      scheduler_.sleep(node.is_serving ? 0ms : 20ms);
    }
  }
}

Result<> Machine::run_request(Time timeout, std::function<void(Node&)> work) {
  if (!is_serving()) return Error{ErrorCode::kUnavailable, name() + " is not serving"};
  Node& node = *node_;
  const auto is_done = std::make_shared<bool>(false);
  ++node.requests;
  scheduler_.spawn_in(node.process, [this, &node, is_done, work = std::move(work)] {
    work(node);
    --node.requests;
    *is_done = true;
    scheduler_.wake_all(&node);
  });
  const Time deadline = scheduler_.time() + timeout;
  while (!*is_done && !node.process.is_dead && scheduler_.wait_until(&node, deadline)) {
  }
  if (*is_done) return {};
  return Error{ErrorCode::kTimeout, name() + " did not answer"};
}

void Machine::kill() {
  if (!is_running()) return;
  scheduler_.kill(node_->process);
}

bool Machine::stop() {
  if (!is_running()) return true;
  Node& node = *node_;
  node.must_stop = true;
  scheduler_.wake_all(&node.must_stop);
  const Time deadline = scheduler_.time() + kStopTimeout;
  while (!node.process.is_dead && scheduler_.wait_until(&node, deadline)) {
  }
  const bool has_stopped = node.process.is_dead;
  scheduler_.kill(node.process);
  return has_stopped;
}

void Machine::cut_power() {
  has_power_ = false;
  options_.network.set_powered(address(), false);
  kill();
}

void Machine::pause_for(Time duration) {
  if (!is_running()) return;
  ++pauses_;
  scheduler_.set_paused(node_->process, true);
  options_.network.review_connections();
  scheduler_.at(scheduler_.time() + duration, [this, &process = node_->process] {
    if (process.is_dead || --pauses_ > 0) return;
    scheduler_.set_paused(process, false);
    options_.network.review_connections();
  });
}

void Machine::set(const std::string& key, const std::string& value) {
  options_.settings[key] = value;
  if (!is_running()) return;
  node_->must_reload = true;
  scheduler_.wake_all(&node_->must_stop);
}

}  // namespace lynxdb::simulation
