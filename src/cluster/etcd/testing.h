// For tests: a real etcd of this machine's, and nodes whose metadata is in it.
#pragma once

#include <fcntl.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster/etcd/etcd_metadata.h"
#include "cluster/testing.h"

namespace lynxdb::cluster::testing {

// One member on loopback; its data outlives kill() and start(), and goes with it.
class EtcdServer {
 public:
  EtcdServer()
      : addresses_(free_addresses(2)),
        directory_(std::filesystem::temp_directory_path() /
                   ("lynxdb-etcd-" + std::to_string(::getpid()) + "-" + addresses_[0].substr(10))) {
    std::filesystem::create_directories(directory_);
  }
  ~EtcdServer() {
    kill();
    std::filesystem::remove_all(directory_);
  }
  EtcdServer(const EtcdServer&) = delete;
  EtcdServer& operator=(const EtcdServer&) = delete;

  static bool is_installed() { return std::system("command -v etcd >/dev/null") == 0; }

  std::string url() const { return "http://" + addresses_[0]; }

  void start() {
    const std::string client = url();
    const std::string peer = "http://" + addresses_[1];
    const std::string cluster = "one=" + peer;
    const std::string data = directory_ / "data";
    const std::string log = directory_ / "log";
    process_ = ::fork();
    if (process_ == 0) {
      const int out = ::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
      ::dup2(out, 1);
      ::dup2(out, 2);
      ::execlp("etcd", "etcd", "--name", "one", "--data-dir", data.c_str(), "--listen-client-urls",
               client.c_str(), "--advertise-client-urls", client.c_str(), "--listen-peer-urls",
               peer.c_str(), "--initial-advertise-peer-urls", peer.c_str(), "--initial-cluster",
               cluster.c_str(), "--logger", "zap", "--log-outputs", "stderr", nullptr);
      ::_exit(127);
    }
  }
  void pause() { ::kill(process_, SIGSTOP); }
  void go_on() { ::kill(process_, SIGCONT); }
  void kill() {
    if (process_ <= 0) return;
    ::kill(process_, SIGKILL);
    ::waitpid(process_, nullptr, 0);
    process_ = 0;
  }

 private:
  const std::vector<std::string> addresses_;
  const std::filesystem::path directory_;
  pid_t process_ = 0;
};

class EtcdTest : public EngineTest<EtcdMetadata, EtcdMetadataOptions> {
 protected:
  static constexpr std::size_t kNodes = 4;

  EtcdTest() : EngineTest(kNodes) {}
  ~EtcdTest() override { nodes_.clear(); }  // While etcd still runs.

  void SetUp() override {
    if (!EtcdServer::is_installed())
      GTEST_SKIP() << "etcd is not installed: scripts/install-deps --tests does that";
    etcd_.start();
  }

  EtcdMetadataOptions options(std::size_t i) const override {
    EtcdMetadataOptions options = EngineTest::options(i);
    options.etcd.endpoints = {etcd_.url()};
    return options;
  }

  void start_all() {
    for (const std::size_t i : {0, 1, 2}) start(i);
    for (const std::size_t i : {0, 1, 2}) formed(i);
  }

  // Of a node that may just have been started.
  Result<metadata::StatePtr> newest_state(EtcdMetadata& node) override {
    TRY(node.wait_formed(within(seconds(30))));
    return node.read_state(within(seconds(30)));
  }

  template <typename Condition>
  static bool await(const Condition& condition) {
    const Deadline deadline = within(seconds(30));
    while (!condition()) {
      if (std::chrono::steady_clock::now() > deadline) return false;
      std::this_thread::sleep_for(milliseconds(5));
    }
    return true;
  }

  // The one that leads, waiting for one.
  std::size_t leader() {
    std::size_t found = kNodes;
    EXPECT_TRUE(await([&] {
      for (std::size_t i = 0; i < kNodes && found == kNodes; ++i)
        if (nodes_[i] != nullptr && nodes_[i]->leads()) found = i;
      return found != kNodes;
    })) << "nobody leads";
    return found;
  }

  // As the newest state has it.
  metadata::NodeEntry entry_of(const std::string& name) {
    for (const auto& node : nodes_) {
      if (node == nullptr) continue;
      const auto state = newest_state(*node);
      const auto* entry = state ? metadata::find_node(**state, name) : nullptr;
      EXPECT_NE(entry, nullptr) << name;
      return entry != nullptr ? *entry : metadata::NodeEntry();
    }
    ADD_FAILURE() << "no node runs";
    return {};
  }

  EtcdServer etcd_;
};

}  // namespace lynxdb::cluster::testing
