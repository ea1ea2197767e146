#include "node/single/standalone.h"

#include <utility>

#include "cluster/rpc/rpc_log.h"
#include "ingest/sink/store_sink.h"
#include "node/cache_sweeper.h"
#include "node/damage_watch.h"
#include "node/feature_levels.h"
#include "node/flush_worker.h"
#include "node/foreign_data.h"
#include "node/frontend.h"
#include "node/lifecycle_watch.h"
#include "node/node_context.h"
#include "node/object_access.h"
#include "node/object_place.h"
#include "node/object_store_check.h"
#include "node/single/store_reader.h"
#include "node/start_stages.h"
#include "node/storage_options.h"
#include "node/store_monitor.h"
#include "node/store_retention.h"
#include "platform/base/periodic_thread.h"
#include "platform/base/problems.h"
#include "platform/config/memory_shares.h"
#include "services/deletes/eraser.h"
#include "storage/store/data_directory.h"
#include "storage/store/last_run.h"
#include "storage/store/manifest/rollback_check.h"

namespace lynxdb::node {
namespace {

// Members stand in the order in which they are made; they go in the reverse order.
class Standalone final : public Instance {
 public:
  explicit Standalone(Log log) : log_(std::move(log)) {}
  ~Standalone() override {
    (void)stop();
    cluster::set_rpc_log({});
  }

  Result<> open(config::ServerConfig config, StartOptions start);

  const server::Server& http() const override { return frontend_->server(); }
  Result<> reload(const config::ServerConfig& config) override;
  Result<> stop() override;

 private:
  Result<> check_history();
  Result<> settle_level(const config::ServerConfig& config);

  const Log log_;
  base::Problems problems_;
  std::atomic<base::FeatureLevel> wants_level_{base::kNewestFeatureLevel};
  config::Duration shutdown_timeout_{};
  std::unique_ptr<storage::DataDirectory> data_;
  std::unique_ptr<ObjectStoreCheck> objects_check_;  // Null: they are in the data directory.
  std::unique_ptr<ForeignData> foreign_data_;
  std::unique_ptr<ObjectAccess> access_;
  std::optional<indexes::RetentionManager> retention_;
  std::unique_ptr<storage::Store> store_;
  std::unique_ptr<scan::SegmentOpener> segments_;
  std::optional<CacheSweeper> sweeper_;
  std::optional<DamageWatch> damage_watch_;
  std::optional<LifecycleWatch> lifecycle_watch_;
  std::unique_ptr<ingest::StoreSink> sink_;
  std::unique_ptr<FlushWorker> flush_;
  std::unique_ptr<StoreReader> reader_;
  std::unique_ptr<StoreMonitor> monitor_;
  std::unique_ptr<deletes::Eraser> eraser_;
  std::unique_ptr<Frontend> frontend_;
  base::PeriodicThread problem_clock_;  // Dates problems while nobody asks for them.
  bool stopped_ = false;
};

Result<> Standalone::open(config::ServerConfig config, StartOptions start) {
  shutdown_timeout_ = config.http.shutdown_timeout;
  std::unique_ptr<io::ObjectStore> objects = TRY(open_objects(config));
  data_ =
      TRY(storage::DataDirectory::open(config.data_dir, base::real_clock(), std::move(objects)));
  const auto progress = std::make_shared<server::StartProgress>();
  if (config.otlp.grpc_listen)
    cluster::set_rpc_log([this](std::string_view line) { log_(Severity::kWarning, line); });
  auto listener = TRY(server::Listener::start(config, progress));
  if (!data_->mended().empty())
    log_(Severity::kWarning, "the metadata was damaged: " + data_->mended());
  if (config.query.spill_dir.empty()) config.query.spill_dir = "/tmp";
  TRY(io::posix().create_directories(config.query.spill_dir));
  access_ = TRY(ObjectAccess::open(config, data_->files(), data_->objects(), io::disk_space));
  storage::StoreOptions options = storage_options(config);
  options.log = log_;
  options.accept_log_damage = start.accept_log_damage;
  TRY(drop_segments(data_->metadata(), data_->objects(), start.dropped_segments, log_));
  if (!data_->in_memory())
    TRY(check_object_place(data_->files(), data_->objects(), config, *data_->metadata().state()));
  if (const std::string name = objects_name(config.storage); !name.empty()) {
    objects_check_ = std::make_unique<ObjectStoreCheck>(data_->objects(), name, log_);
    TRY(check_history());
  }
  options.log_read = log_stage(progress);
  retention_.emplace(indexes::RetentionManager::Options{
      .metadata = data_->metadata(),
      .clock = base::real_clock(),
      .rules = config.retention,
      .has_period = config.retention_is_set,
      .grace = config.storage.deletion_grace,
      .log = log_,
      .last_run_ns = storage::last_run_ns(data_->files(), config.data_dir)});
  use_retention(options, *retention_);
  store_ = TRY(data_->open_store(std::move(options)));
  // Not before all has been found in order: an older version may have to look at it.
  TRY(settle_level(config));
  detect_new_store(*store_, *retention_);
  retention_->start();
  segments_ = std::make_unique<scan::SegmentOpener>(
      [this](const metadata::SegmentEntry& entry) { return access_->open_bytes(entry); },
      [this](std::string_view object_key) { return access_->forget(object_key); },
      base::real_clock(), access_->remote(),
      config::memory_shares(config).segment_descriptions_bytes);
  sweeper_.emplace(data_->metadata(), *segments_, config.storage.cache_ttl);
  damage_watch_.emplace(data_->metadata(), data_->objects(), *segments_).start();
  lifecycle_watch_.emplace(data_->objects(), problems_, log_);
  sink_ = std::make_unique<ingest::StoreSink>(*store_, ingest::append_to(*store_));
  flush_ = std::make_unique<FlushWorker>(*store_, data_->metadata(), [] { return true; });
  const auto flush = std::bind_front(&FlushWorker::flush_alone, flush_.get());
  reader_ = std::make_unique<StoreReader>(*store_, *segments_);
  if (objects_check_ != nullptr) {
    objects_check_->serve();
    access_->set_check(*objects_check_);
  }
  StoreMonitor::Sources sources{
      .disk = {},
      .objects = config.storage.s3_bucket.empty() ? nullptr : &data_->objects(),
      .objects_check = objects_check_.get(),
      .cache = access_->cache(),
      .segments = segments_.get(),
      .retention = &*retention_,
      .problems = &problems_,
      .metadata = &data_->metadata(),
      .node_name = host_name()};
  if (!data_->in_memory())
    sources.disk = [directory = config.data_dir] { return io::disk_space(directory); };
  monitor_ = std::make_unique<StoreMonitor>(*store_, std::move(sources));

  eraser_ = std::make_unique<deletes::Eraser>(deletes::EraserParts{.store = *store_,
                                                                   .metadata = data_->metadata(),
                                                                   .segments = *segments_,
                                                                   .clock = *start.clock,
                                                                   .log = log_});
  foreign_data_ = std::make_unique<ForeignData>(
      data_->objects(), data_->metadata().state()->cluster_id, problems_, log_);
  foreign_data_->start();
  const auto share_store = std::bind_front(&ForeignData::accept, foreign_data_.get());
  frontend_ = TRY(Frontend::start(config,
                                  {.sink = *sink_,
                                   .reader = *reader_,
                                   .metadata = data_->metadata(),
                                   .clock = *start.clock,
                                   .node_name = host_name(),
                                   .log = log_,
                                   .root_key = std::move(start.root_key),
                                   .objects = &data_->objects(),
                                   .segments = segments_.get(),
                                   .flush = std::bind_front(flush, false),
                                   .retention = &*retention_,
                                   .eraser = eraser_.get(),
                                   .problems = &problems_,
                                   .index_limit = &sink_->index_limit()},
                                  {.monitor = *monitor_,
                                   .version = std::move(start.version),
                                   .cluster_id = data_->metadata().state()->cluster_id,
                                   .flush_and_mirror = std::bind_front(flush, true),
                                   .share_store = share_store},
                                  std::move(listener)));
  problems_.add([this](std::vector<base::Problem>& out) {
    check_hold(*data_->metadata().state(), wants_level_, out);
  });
  problem_clock_.start([this] {
    problems_.current();
    return std::chrono::seconds(5);
  });
  return {};
}

Result<> Standalone::check_history() {
  const std::string cluster_id = data_->metadata().state()->cluster_id;
  if (cluster_id.empty()) return {};
  std::optional<storage::BucketHistory> history;
  // ObjectStoreCheck reports an outage, and the store compares the histories after it.
  if (!objects_check_->await_answer())
    if (auto read = storage::read_history(data_->objects(), cluster_id)) history = *std::move(read);
  return storage::admit_metadata(data_->objects(), history, data_->metadata());
}

// Up to what the configuration allows.
Result<> Standalone::settle_level(const config::ServerConfig& config) {
  wants_level_ = wanted_level(config.cluster.feature_level_max);
  return raise_level_alone(data_->metadata(), wants_level_);
}

Result<> Standalone::reload(const config::ServerConfig& config) {
  TRY(frontend_->reload(config));
  TRY(settle_level(config));
  store_->set_takeover_grace(storage_options(config).bucket.takeover_grace);
  retention_->configure(config.retention, config.storage.deletion_grace, config.retention_is_set);
  store_->set_compaction_rate_limit(config.storage.compaction_rate_limit_mb << 20U);
  return {};
}

Result<> Standalone::stop() {
  if (store_ == nullptr && objects_check_ != nullptr) data_->objects().cancel();
  if (stopped_ || store_ == nullptr) return {};
  stopped_ = true;
  problem_clock_.stop();
  retention_->stop();
  if (eraser_ != nullptr) eraser_->begin_stop();
  if (flush_ != nullptr) flush_->begin_stop();
  if (frontend_ != nullptr) frontend_->stop(shutdown_timeout_);
  const Result<> flushed = !data_->in_memory()
                               ? flush_in_time(*store_, data_->objects(), shutdown_timeout_)
                               : Result<>();
  release_lease(*store_, data_->objects(), log_);
  data_->objects().cancel();
  if (eraser_ != nullptr) eraser_->stop();
  if (flush_ != nullptr) flush_->stop();
  if (objects_check_ != nullptr) objects_check_->stop();
  if (foreign_data_ != nullptr) foreign_data_->stop();
  store_->stop();
  return flushed;
}

}  // namespace

Result<std::unique_ptr<Instance>> start_standalone(const config::ServerConfig& config,
                                                   StartOptions options, Log log) {
  auto instance = std::make_unique<Standalone>(std::move(log));
  TRY(instance->open(config, std::move(options)));
  return std::unique_ptr<Instance>(std::move(instance));
}

}  // namespace lynxdb::node
