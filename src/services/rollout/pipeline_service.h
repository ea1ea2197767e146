// Keeps this node's pipelines current, runs them, and counts what their steps do.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "ingest/core/origin.h"
#include "ingest/core/refusal.h"
#include "ingest/pipelines/program.h"
#include "platform/base/clock.h"
#include "platform/base/log.h"
#include "platform/base/periodic_thread.h"
#include "platform/config/server_config.h"
#include "platform/metrics/metrics_text.h"
#include "services/messages/change_barrier.h"
#include "services/messages/messenger.h"
#include "services/rollout/pipeline_messages.h"
#include "services/tables/lookup_store.h"

namespace lynxdb::rollout {

// Thread-safe.
class PipelineService {
 public:
  // What it refers to must outlive the service.
  struct Parts {
    metadata::MetadataStore& metadata;
    tables::LookupStore& lookups;
    messages::Messenger& messenger;
    const base::Clock& clock;
    base::Log log;
    std::function<bool()> catch_up;  // Empty on a single server.
    ingest::IndexLimit* indexes = nullptr;
  };

  struct Status {
    pipelines::ProgramPtr program;  // Null: there are no pipelines.
    pipelines::Counts counts{};     // Of all nodes, since each loaded the pipeline's revision.
    std::vector<std::string> silent_nodes{};
  };

  PipelineService(Parts parts, const config::ServerConfig& config);
  // Loads the pipelines, and in a cluster calls follow_metadata() regularly. Before the first
  // event.
  void start();
  void follow_metadata();
  void stop() { watch_.stop(); }
  void reload(const config::ServerConfig& config) EXCLUDES(loading_);

  // False while events are refused because this node has not heard from its cluster yet.
  bool has_loaded() const { return !parts_.catch_up || has_caught_up_; }
  // See ingest::Control.
  std::optional<ingest::Refusal> process(ingest::IngestBatch& batch, const ingest::Origin& origin);
  bool may_wait() const;
  // Applies all masks to a diagnostic message. The function may outlive the service.
  std::function<std::string(std::string_view)> message_masker() const;
  // With no lookup tables loaded yet.
  pipelines::Environment environment() const EXCLUDES(settings_);

  // Waits at the barrier, and has each node load the pipelines. The warnings include their
  // problems.
  std::vector<std::string> await_nodes(const messages::ChangeBarrier& barrier);
  // Blocks. Errors: kInvalidArgument, if the stored pipelines cannot be read.
  Result<Status> status();
  void write_metrics(metrics::MetricsText& out);

 private:
  using Revision = std::pair<std::string, std::uint64_t>;  // With the pipeline's name.

  // Appends and shippers' records may outlive the service.
  struct Shared {
    base::Mutex mutex;
    pipelines::ProgramPtr program GUARDED_BY(mutex);
    std::map<Revision, pipelines::Counts> counts GUARDED_BY(mutex);
  };
  struct Loaded {
    Result<pipelines::ProgramPtr> program = pipelines::ProgramPtr();
    std::uint64_t revision = 0;
    base::Clock::Monotonic compiled{};
    std::shared_ptr<pipelines::LookupScope> lookups{};
    std::uint64_t lookups_revision = 0;
    std::vector<std::string> problems{};
  };

  Result<StepReport> answer(const LoadPipelines& message);
  bool is_up_to_date();
  void catch_up_if_stalled() EXCLUDES(catching_up_);
  Result<pipelines::ProgramPtr> current() EXCLUDES(loading_);
  void load(const metadata::Records& records, bool keeps_tables) REQUIRES(loading_);
  pipelines::Counts own_counts(const pipelines::Program& program) const;

  const Parts parts_;
  const std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
  mutable base::Mutex settings_;
  pipelines::Environment environment_ GUARDED_BY(settings_);
  base::Mutex loading_;
  Loaded loaded_ GUARDED_BY(loading_);
  std::atomic<bool> has_had_pipelines_{false};
  std::atomic<std::uint64_t> revision_without_tables_{0};  // Of `loaded_`; 0 if it reads any.
  base::Mutex catching_up_;
  std::atomic<bool> has_caught_up_{false};
  std::atomic<base::Clock::Monotonic> trusted_until_{};
  std::uint64_t followed_revision_ = 0;  // Of follow_metadata().
  base::PeriodicThread watch_;
};

}  // namespace lynxdb::rollout
