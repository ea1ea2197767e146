// What the tests of services share: a clock that stands still, metadata, events and a network.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "consensus/metadata/local_metadata.h"
#include "ingest/core/lines.h"
#include "platform/config/server_config.h"
#include "platform/io/fault_file.h"
#include "services/auth/caller.h"
#include "services/messages/testing.h"
#include "services/queries/query_result.h"
#include "services/queries/query_service.h"
#include "services/queries/testing/memory_events.h"

namespace lynxdb::queries::testing {

// The nodes of a test share the metadata and the events, as if replication took no time.
class ServiceTest : public ::testing::Test {
 protected:
  ServiceTest() {
    LYNXDB_CHECK(metadata_->propose(metadata::CreateCluster{"c-1", 1}).has_value());
    LYNXDB_CHECK(
        metadata_->propose(metadata::RaiseFeatureLevel{base::kNewestFeatureLevel}).has_value());
  }

  void define(const std::string& kind, const std::string& name, const std::string& body) {
    const metadata::Record record{.kind = kind, .name = name, .body = body};
    LYNXDB_CHECK(metadata::change_records(*metadata_, {{.record = record}}).has_value());
  }

  // Adds a live node with all roles to the metadata.
  metadata::NodeEntry register_node(const std::string& name) {
    const std::uint64_t number = metadata_->state()->nodes.size() + 1;
    const metadata::RegisterNode command{name, number, 7, number, name + ":1", name + ":2"};
    metadata::NodeEntry node = *find_node(*metadata_->propose(command).value(), name);
    if (node.fenced)
      LYNXDB_CHECK(metadata_->propose(metadata::UnfenceNode{node.id, node.epoch}).has_value());
    return node;
  }

  static ingest::LinesOutcome store(ingest::Ingester& ingester, const std::string& lines,
                                    ingest::Origin origin = {}) {
    std::promise<ingest::LinesOutcome> told;
    store_lines(ingester, {ingest::make_body(lines), {}, std::move(origin)},
                [&told](const ingest::LinesOutcome& outcome) { told.set_value(outcome); });
    return told.get_future().get();
  }
  void add_events(const std::string& lines, ingest::Origin origin = {}) {
    LYNXDB_CHECK(!store(ingester_, lines, std::move(origin)).refusal);
  }

  std::shared_ptr<const auth::Caller> caller_with(metadata::ApiKey key) const {
    auth::Caller::Request request;
    request.key = std::make_shared<const metadata::ApiKey>(std::move(key));
    request.needs = auth::Permission::kQuery;
    return std::make_shared<const auth::Caller>(std::move(request), audit_);
  }

  // The rows as NDJSON, or "error: " and the message, or "refused: " and the code.
  static std::string run(QueryService& service, Activities& activities, const std::string& text,
                         const std::shared_ptr<const auth::Caller>& caller = nullptr,
                         const std::shared_ptr<lookups::Writer>& writer = nullptr) {
    const auto told = std::make_shared<std::promise<std::string>>();
    const auto read = [text, writer](QueryContext& context) -> Result<std::string> {
      const auto query = std::make_shared<const spl2::Query>(
          std::get<spl2::Query>(spl2::parse(text, context.parse_options())));
      context.allow_writes(*query, writer);
      const auto running = TRY(context.start(query, {}));
      return rows_json(TRY(read_page(*running, 0, 1000)).batches);
    };
    const QueryJobPtr job =
        service.admit({.activity = activities.add({.kind = "query", .text = text}, {caller.get()}),
                       .caller = caller,
                       .refuse =
                           [told](const Refusal& refusal) {
                             told->set_value("refused: " + std::string(refusal.failure.code));
                           },
                       .work =
                           [told, read](QueryContext& context) {
                             const Result<std::string> rows = read(context);
                             told->set_value(rows ? *rows : "error: " + rows.error().message);
                           }});
    if (job != nullptr) service.enqueue(job);
    return told->get_future().get();
  }

  std::vector<std::string> logged() const {
    const base::MutexLock lock(log_mutex_);
    return logged_;
  }

  mutable base::Mutex log_mutex_;
  std::vector<std::string> logged_;
  base::Log log_ = [this](base::Severity, std::string_view line) {
    const base::MutexLock lock(log_mutex_);
    logged_.emplace_back(line);
  };
  base::ManualClock clock_{ingest::testing::kNow};
  config::ServerConfig config_ =
      config::make_server_config(
          config::Settings(),
          {.cores = 2, .memory_bytes = 4ULL << 30U, .data_home = "", .aws_region = ""})
          .value();
  io::FaultFileSystem disk_;
  std::unique_ptr<metadata::LocalMetadata> metadata_ =
      metadata::LocalMetadata::open(disk_, {.directory = "/metadata"}).value();
  MemoryEvents events_;
  ingest::Ingester ingester_{events_, clock_, {}, 1};
  std::shared_ptr<auth::AuditLog> audit_ =
      std::make_shared<auth::AuditLog>(events_, clock_, "test", log_);
  messages::testing::LocalNetwork network_;
  messages::Messenger alone_;
  Activities activities_{
      clock_, alone_, {"test", std::chrono::minutes(5), std::chrono::minutes(1)}};
};

}  // namespace lynxdb::queries::testing
