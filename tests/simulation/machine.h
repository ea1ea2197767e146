// One simulated machine, and the node that runs on it: the product's ClusterNode with the services
// that touch stored data. A supervisor restarts the node like systemd, and follows the advice of
// its error messages like an operator.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "ingest/core/linger.h"
#include "node/cluster/cluster_node.h"
#include "services/deletes/delete_service.h"
#include "services/materializer/maintainer.h"
#include "tests/simulation/bucket.h"
#include "tests/simulation/disk.h"
#include "tests/simulation/journal.h"
#include "tests/simulation/model.h"
#include "tests/simulation/network.h"

namespace lynxdb::simulation {

// Among the settings, all rules of retention in the form of retention::rules_text().
inline constexpr const char* kRetentionRules = "retention rules";

// Whether the node of that name is serving.
using Serves = std::function<bool(const std::string&)>;

// One process. It is never destroyed, because its threads end without unwinding.
struct Node {
  Scheduler::Process& process;
  std::unique_ptr<io::ObjectStore> objects{};
  std::unique_ptr<node::ClusterNode> core{};
  std::optional<services::ServiceParts> parts{};
  std::optional<server::ServerParts> api{};
  std::optional<messages::Messenger> messenger{};
  std::optional<deletes::DeleteService> deletes{};
  std::optional<materializer::Maintainer> maintainer{};
  std::optional<ingest::Linger> linger{};
  std::shared_ptr<server::StartProgress> progress = std::make_shared<server::StartProgress>();
  bool is_serving = false;
  bool must_stop = false;
  bool must_reload = false;
  int requests = 0;
};

class Machine {
 public:
  struct Options {
    Scheduler& scheduler;
    Switch& network;
    Bucket& bucket;
    Journal& journal;
    std::string name;
    std::string address;
    NodeSet bit = 0;
    std::uint64_t seed = 0;
    std::map<std::string, std::string> settings{};
    std::uint64_t log_file_bytes = 0;  // Smaller than the setting allows.
    std::uint64_t l2_target_bytes = 0;
    bool maintains_views = false;
    std::string trace_prefix{};
    // None of these may block.
    Serves serves{};
    std::function<void(const metadata::StatePtr&)> on_state = [](const metadata::StatePtr&) {};
    std::function<void(std::string_view)> on_log_write = [](std::string_view) {};
  };

  explicit Machine(Options options);

  const std::string& name() const { return options_.name; }
  const std::string& address() const { return options_.address; }
  NodeSet bit() const { return options_.bit; }
  MachineClock& clock() { return clock_; }
  Disk& disk() { return disk_; }
  config::ServerConfig config() const;
  node::Environment environment(Scheduler::Process& process);

  bool is_running() const { return node_ != nullptr && !node_->process.is_dead; }
  bool is_serving() const { return is_running() && node_->is_serving; }
  const std::string& last_error() const { return last_error_; }
  // Of a node that is starting.
  std::string waits_for() const {
    return is_running() && !is_serving() ? node_->progress->stage().reason : "";
  }

  // The supervisor runs the node while there are no holds. A new machine has one.
  void hold() { ++holds_; }
  void release() { --holds_; }
  void kill();
  // Waits for the orderly stop, and kills the node if that takes too long. False then.
  bool stop();
  // The machine stays off until the node is started again.
  void cut_power();
  // Pauses nest. They end with the process.
  void pause_for(Time duration);
  // Also reloads a running node.
  void set(const std::string& key, const std::string& value);
  // Lets the supervisor pass --accept-log-damage until the node has started. Otherwise, a node that
  // asks for it fails the run.
  void expect_log_damage() { expects_log_damage_ = true; }

  // Runs `work` inside the node, like a request's handler. It may go on after the timeout, so it
  // must own what it captures.
  template <typename T>
  Result<T> request(Time timeout, std::function<Result<T>(Node&)> work) {
    const auto result = std::make_shared<std::optional<Result<T>>>();
    const Result<> answered = run_request(
        timeout, [result, work = std::move(work)](Node& node) { result->emplace(work(node)); });
    if (!answered) return answered.error();
    return **std::move(result);
  }

 private:
  void supervise();
  void start();
  void run(Node& node);
  Result<> start_services(Node& node);
  void watch_metadata(Node& node);
  Result<> run_request(Time timeout, std::function<void(Node&)> work);

  Options options_;
  Scheduler& scheduler_;
  MachineClock clock_;
  Disk disk_;
  base::Random random_;
  Node* node_ = nullptr;
  int holds_ = 1;
  int pauses_ = 0;
  bool has_power_ = true;
  bool expects_log_damage_ = false;
  std::string last_error_;
};

}  // namespace lynxdb::simulation
