// A server over a store in memory, and the verbs to talk to it.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "consensus/metadata/local_metadata.h"
#include "platform/base/check.h"
#include "platform/base/clock.h"
#include "platform/config/server_config.h"
#include "platform/io/memory_file.h"
#include "server/server.h"
#include "server/testing/memory_store.h"
#include "server/testing/raw_client.h"
#include "services/host/services.h"

namespace lynxdb::server::testing {

using ingest::testing::kNow;

class ApiTest : public ::testing::Test {
 protected:
  ApiTest() {
    config_ = config::make_server_config(
                  config::Settings(),
                  {.cores = 2, .memory_bytes = 4ULL << 30U, .data_home = "", .aws_region = ""})
                  .value();
    config_.listen = {"127.0.0.1", 0};
    config_.http.shutdown_timeout = std::chrono::seconds(1);
  }

  Server& server() {
    if (server_ == nullptr) start();
    return *server_;
  }
  void start(std::unique_ptr<Listener> listener = nullptr) {
    services_ = std::make_unique<services::Services>(
        config_, services::ServiceParts{
                     .sink = store_,
                     .reader = store_,
                     .metadata = *metadata_,
                     .clock = clock_,
                     .node_name = "test",
                     .root_key = {.tell = [this](std::string_view token) { root_ = token; }},
                     .catch_up = catch_up_});
    services_->start(config_);
    server_ = Server::start(config_, *services_,
                            {.monitor = store_, .version = "1.2.3", .cluster_id = "c-1"},
                            std::move(listener))
                  .value();
    services_->start_duties();
  }
  Result<> reload_with(const config::ServerConfig& config) {
    TRY(server().reload(config));
    services_->reload(config);
    return {};
  }
  void stop(std::chrono::nanoseconds grace) {
    server().stop(grace);
    services_->stop(grace);
  }
  RawClient client() { return RawClient(server().port()); }

  RawResponse ask(std::string_view request, bool is_head = false) {
    RawClient client(server().port());
    return client.ask(request, is_head);
  }
  RawResponse ask_get(std::string_view target, std::string_view headers = "") {
    return ask(get(target, headers));
  }
  RawResponse ask_post(std::string_view target, std::string_view body,
                       std::string_view headers = "") {
    return ask(post(target, body, headers));
  }
  RawResponse ingest(std::string_view body, std::string_view headers = "") {
    return ask_post("/api/v1/ingest", body, headers);
  }
  // The rows of a query as NDJSON.
  std::string rows(std::string_view q) {
    return ask_post("/api/v1/query", "{\"q\":" + json(q) + "}", "Accept: application/x-ndjson\r\n")
        .body;
  }
  static std::string json(std::string_view text) {
    std::string out;
    event::append_json_string(text, out);
    return out;
  }
  // `count` events of one second each, the last one now.
  void fill(int count) {
    std::string lines;
    for (int i = 0; i < count; ++i) {
      std::string time;
      event::append_timestamp(kNow - (count - 1 - i) * 1'000'000'000LL, time);
      lines += R"({"_time":")" + time + R"(","n":)" + std::to_string(i) + R"(,"level":")" +
               (i % 3 == 0 ? "error" : "info") + "\"}\n";
    }
    LYNXDB_CHECK(ingest(lines, "X-Source: app\r\n").status == 200);
  }

  base::ManualClock clock_{kNow};
  config::ServerConfig config_;
  MemoryStore store_;
  io::MemoryFileSystem files_{clock_};
  std::unique_ptr<metadata::LocalMetadata> metadata_ =
      metadata::LocalMetadata::open(files_, {.directory = "metadata"}).value();
  std::function<bool()> catch_up_;  // Empty: a single server.
  std::atomic<bool> has_quorum_{true};
  std::string root_;  // The first key, once the server has made it.
  std::unique_ptr<services::Services> services_;
  std::unique_ptr<Server> server_;  // Last: it uses the store.
};

}  // namespace lynxdb::server::testing
