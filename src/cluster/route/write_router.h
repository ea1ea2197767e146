// Brings batches to the leaders of their partitions, and tries again, with the same batch id, until
// they are committed or the time is over (REPLICATION C1, C5).
//
// A request that waits for a leader holds no thread, and calls to one node hold up none to another:
// what cannot be written leaves room for what can.
//
//   the caller         the first attempt of a small request (Forwarder, LocalAppends)
//   threads of a lane  one call each, to the lane's node: another than this (LocalAppends)
//   clock thread       tries again what waits, and ends what is out of time
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster/liveness/cluster_metadata.h"
#include "cluster/route/forwarder.h"
#include "cluster/route/local_appends.h"
#include "cluster/rpc/data_calls.h"
#include "platform/base/mutex.h"
#include "platform/base/thread.h"
#include "platform/base/thread_pool.h"

namespace lynxdb::cluster {

struct WriteRouterOptions {
  std::string own_name;
  std::chrono::milliseconds timeout{30'000};
  // Calls to one other node at a time; writes to this one that have begun (LocalAppendsOptions).
  std::size_t calls_max = 32;
  // Requests that are under way. Beyond that they are refused (kOverloaded).
  std::size_t requests_max = 2048;
  // Of these: those that wait until their partitions can be written, and, apart from them, those
  // that wait for a call to one node to end. Beyond that they are answered at once (kUnavailable).
  std::size_t waiting_max = 512;
  std::size_t waiting_bytes_max = std::size_t{128} << 20U;
  // Why no attempt of this node can succeed for now, if so: its requests are refused at once.
  std::function<std::optional<Error>()> hopeless = [] { return std::optional<Error>(); };
};

// Thread-safe. All must outlive it.
class WriteRouter {
 public:
  using Done = std::function<void(AppendOutcomes)>;

  // `here`: see LocalAppends.
  WriteRouter(ClusterMetadata& metadata, DataCalls& calls, AppendHere here,
              WriteRouterOptions options);
  ~WriteRouter();

  // The parts of one request: they have a batch id. `done` gets an outcome for each, on another
  // thread or within this call. kUnavailable: unknown, a retry with the same batch id is safe.
  void append(std::vector<storage::AppendRequest> parts, Done done) EXCLUDES(mutex_);
  void receive(metadata::NodeId from, ForwardReply reply) {
    forwarder_.receive(from, std::move(reply));
  }
  // Answers what waits. Calls that have begun are not repeated. Idempotent.
  void stop() EXCLUDES(mutex_);

 private:
  struct Journey;
  struct Leg;
  using JourneyPtr = std::shared_ptr<Journey>;
  using LegPtr = std::shared_ptr<Leg>;
  // The way to one other node.
  struct Lane {
    RequestLoad queued;
    std::unique_ptr<base::ThreadPool> threads;
  };

  std::optional<Error> admit(const JourneyPtr& journey) EXCLUDES(mutex_);
  void set_out(const JourneyPtr& journey) EXCLUDES(mutex_);
  std::optional<Error> queue(const LegPtr& leg) EXCLUDES(mutex_);
  JourneyPtr begin(Leg& leg) EXCLUDES(mutex_);
  JourneyPtr take(Leg& leg) REQUIRES(mutex_);
  void land(const JourneyPtr& journey) EXCLUDES(mutex_);
  void come_back(const JourneyPtr& journey) EXCLUDES(mutex_);
  bool wait(Journey& journey) EXCLUDES(mutex_);
  void finish(const JourneyPtr& journey) EXCLUDES(mutex_);

  void run_clock() EXCLUDES(mutex_);
  bool has_company() EXCLUDES(mutex_);
  std::vector<JourneyPtr> take_due(const metadata::State& state) EXCLUDES(mutex_);
  void call_off_late() EXCLUDES(mutex_);

  ClusterMetadata& metadata_;
  DataCalls& calls_;
  const WriteRouterOptions options_;
  Forwarder forwarder_;

  base::Mutex mutex_;
  base::CondVar changed_;
  std::uint64_t admitted_ GUARDED_BY(mutex_) = 0;
  std::map<std::uint64_t, JourneyPtr> journeys_ GUARDED_BY(mutex_);  // By sequence.
  RequestLoad waiting_ GUARDED_BY(mutex_);
  bool stopping_ GUARDED_BY(mutex_) = false;
  std::map<metadata::NodeId, Lane> lanes_ GUARDED_BY(mutex_);  // Once made, they stay.
  LocalAppends here_;                                          // After what its answers use.
  base::Thread clock_;
};

}  // namespace lynxdb::cluster
