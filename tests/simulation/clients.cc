// The writers and the reader, which use any node at any time.
#include <algorithm>
#include <bit>
#include <utility>

#include "platform/base/hash.h"
#include "platform/base/thread.h"
#include "tests/simulation/reader.h"
#include "tests/simulation/world.h"

namespace lynxdb::simulation {
namespace {

using namespace std::chrono_literals;

constexpr std::uint32_t kKeyCount = 8;
constexpr std::uint64_t kHostCount = 12;

// Events of `brief` expire during the run, and some of `medium` if its retention is lowered.
Event make_event(base::Random& random, Time now) {
  const std::uint64_t draw = random.below(10);
  Event event{.index = draw < 6 ? "main" : draw < 8 ? "medium" : "brief"};
  Time age = random.chance(80) ? 0s : random_time(random, {}, 36h);
  if (event.index == "brief") age = 1h - random_time(random, {}, 2min);
  event.key = static_cast<std::uint32_t>(random.below(kKeyCount));
  event.time_ns = kStartWallNs + (now - age).count();
  event.sent_at = now;
  return event;
}

}  // namespace

std::string World::host_in(std::uint64_t partition) const {
  for (int number = 0;; ++number)
    if (std::string host = fmt::format("host-{}", number);
        base::fnv32a(host) % plan_.partitions == partition)
      return host;
}

World::Batch World::make_batch(base::Random& random, std::string host) {
  ++batches_;
  Batch batch{.id = random.chance(85) ? fmt::format("batch-{}", batches_) : ""};
  const std::uint64_t host_count = std::max(kHostCount, std::uint64_t{2} * plan_.partitions);
  const bool has_one_host = !host.empty() || random.chance(50);
  for (std::uint64_t left = random.between(1, 6); left > 0; --left) {
    if (host.empty() || !has_one_host) host = fmt::format("host-{}", random.below(host_count));
    Event event = make_event(random, scheduler_.time());
    event.partition = base::fnv32a(host) % plan_.partitions;
    batch.events.push_back(model_.add(std::move(event)));
    batch.hosts.push_back(host);
  }
  return batch;
}

Result<> World::send(Machine& machine, const Batch& batch, Time timeout) {
  enum Field : std::uint8_t { kTime, kRaw, kId, kIndex, kHost, kKey, kFieldCount };
  constexpr std::array<std::string_view, kFieldCount> kNames{
      event::kTime, event::kRaw, event::kId, event::kIndex, event::kHost, "key"};
  std::array<event::ColumnBuilder, kFieldCount> columns;
  for (std::size_t row = 0; row < batch.events.size(); ++row) {
    model_.note_attempt(batch.events[row]);
    const Event& event = model_.events()[batch.events[row]];
    columns[kTime].append_timestamp(event.time_ns);
    // Only a batch of some size is compressed.
    const std::string filler(batch.events[row] % 8 == 0 ? 400 : 0, '.');
    columns[kRaw].append_string(marker_of(batch.events[row]) + filler);
    columns[kId].append_string(std::to_string(batch.events[row]));
    columns[kIndex].append_string(event.index);
    columns[kHost].append_string(batch.hosts[row]);
    columns[kKey].append_string(fmt::format("k{}", event.key));
  }
  ingest::IngestBatch request;
  request.batch = event::EventBatch(batch.events.size());
  for (std::size_t field = 0; field < kFieldCount; ++field)
    request.batch.set(kNames[field], columns[field].finish());
  request.batch_id = batch.id;
  request.content_crc = batch.events.front();
  const auto handle = [this, batch, request](Node& node) -> Result<bool> {
    if (node.parts->metadata.state()->feature_level < base::kFloorFeatureLevel)
      journal_.fail("a node takes events before the cluster has its feature level");
    const base::Future<Result<bool>> answer;
    ingest::Linger::Task append = [=, this, &node] {
      const Time began_at = scheduler_.time();
      node.parts->sink.append(request, [=, this](const Result<ingest::Ingested>& stored) {
        if (stored) acknowledge(batch, began_at);
        answer.set_value(stored ? Result<bool>(true) : Result<bool>(stored.error()));
      });
    };
    // A third of the requests have no known sender, and so overtake those that wait.
    if (!node.linger->try_hold({.sender = batch.events.front() % 3}, append)) append();
    return answer.get();
  };
  TRY(machine.request<bool>(timeout, handle));
  for (const EventId id : batch.events) model_.events()[id].answered_at = scheduler_.time();
  return {};
}

void World::acknowledge(const Batch& batch, Time began_at) {
  has_acknowledged_ = true;
  journal_.count("events acknowledged", batch.events.size());
  for (const EventId id : batch.events) {
    const Event& event = model_.events()[id];
    model_.acknowledge(id, began_at, scheduler_.time(),
                       in_sync_[event.partition] & event.written_on);
    // An attempt that its client gave up on can end after a later one was answered.
    if (event.answered_at != kNever) model_.events()[id].answered_at = scheduler_.time();
    check_replicated(id, "acknowledged");
  }
}

void World::check_replicated(EventId id, std::string_view what) {
  const Event& event = model_.events()[id];
  if (std::cmp_less(std::popcount(event.written_on), lowest_min_isr_))
    journal_.fail(fmt::format("{} before min_isr replicas had it: {}", what, model_.describe(id)));
  const NodeSet lacking = isr_of(*state_, event.partition) & ~event.written_on;
  if (lacking == 0 || event.flushed_at != kNever) return;
  // The leader may know of a change that has not been observed yet.
  unreplicated_[id] |= lacking;
  scheduler_.spawn([this, id, what] {
    if (!await(5s, [&] { return unreplicated_[id] == 0; }))
      journal_.fail(
          fmt::format("{} before all in-sync replicas had it: {}", what, model_.describe(id)));
  });
}

void World::run_writer(std::uint64_t seed) {
  base::Random random(seed);
  ++running_writers_;
  while (await(kNever, [this] { return lulls_ == 0; }) && writers_go_on_) {
    const Batch batch = make_batch(random);
    while (true) {
      Machine& machine = any_member(random);
      const Result<> sent = send(machine, batch, random.chance(50) ? 2s : 35s);
      if (sent) break;
      if (sent.error().code == ErrorCode::kConflict ||
          sent.error().code == ErrorCode::kInvalidArgument)
        journal_.fail("a valid batch was rejected: " + sent.error().message);
      if (machine.is_serving())
        journal_.trace("writer", "events {} to {}, sent to {}: {}", batch.events.front(),
                       batch.events.back(), machine.name(), sent.error().message);
      if (batch.id.empty()) break;
      scheduler_.sleep(random_time(random, 50ms, 1s));
      await(kNever, [] { return true; });
    }
    scheduler_.sleep(random_time(random, {}, 2 * plan_.write_interval));
  }
  --running_writers_;
}

// Nothing is sent again, so a leader that is cut off ends up with a longer log than its successor.
void World::send_burst(Machine& machine, std::uint64_t partition, Time gap_max,
                       base::Random& random) {
  journal_.trace("writer", "sends a burst to {}", machine.name());
  const std::string host = random.chance(70) ? host_in(partition) : "";
  for (std::uint64_t left = random.between(5, 50); left > 0 && has_faults_; --left) {
    ++running_writers_;
    scheduler_.spawn([this, &machine, batch = make_batch(random, host)] {
      (void)send(machine, batch, 2s);
      --running_writers_;
    });
    scheduler_.sleep(random_time(random, {}, gap_max));
  }
}

bool World::may_have_erased() const {
  return std::ranges::any_of(model_.deletions(), [this](const Deletion& deletion) {
    return deletion.is_immediate || plan_.has_clock_jumps() ||
           scheduler_.time() > deletion.requested_at + 30min;
  });
}

Result<Reading> World::read(Machine& machine) {
  return machine.request<Reading>(1min, [this](Node& node) -> Result<Reading> {
    Reading reading{.began_at = scheduler_.time()};
    const auto events = read_events(node, std::bind_front(&World::is_serving, this));
    // Only an erasure may take an object from under a running query.
    if (!events && events.error().code == ErrorCode::kNotFound && !may_have_erased() &&
        !names_lost_object(events.error().message) && scheduler_.time() < reading.began_at + 9min)
      journal_.fail("an object was deleted during a read: " + events.error().message);
    if (!events) return events.error();
    reading.events = *events;
    reading.ended_at = reading.expiry_at = scheduler_.time();
    return reading;
  });
}

Result<Verdict> World::read_and_judge(Machine& machine) {
  const Result<Reading> reading = read(machine);
  if (!reading) {
    journal_.trace("reader", "{}: {}", machine.name(), reading.error().message);
    return reading.error();
  }
  const Verdict verdict = model_.judge(*reading);
  journal_.trace("reader", "{}: {} events, {} stranded", machine.name(), reading->events.size(),
                 verdict.stranded.size());
  if (!verdict.violation.empty()) journal_.fail(verdict.violation);
  for (const EventId id : reading->events) check_replicated(id, "read");
  model_.note_read(*reading, in_sync_);
  journal_.count("reads checked");
  return verdict;
}

Result<server::Health> World::health_of(Machine& machine) {
  return machine.request<server::Health>(
      5s, [](Node& node) { return Result<server::Health>(node.api->monitor.health()); });
}

// Problems take a few seconds to be noticed, so only one that lasts must be reported.
void World::check_reported(Machine& machine, Result<Verdict> first) {
  constexpr int kObservations = 4;
  Result<Verdict> verdict = std::move(first);
  for (int seen = 1;; ++seen) {
    // A store that fails only some requests is not reported.
    const bool may_last =
        verdict ? !verdict->stranded.empty()
                : verdict.error().code == ErrorCode::kUnavailable ||
                      (verdict.error().code == ErrorCode::kIo && bucket_.faults.is_down);
    if (!may_last) return;
    const auto health = health_of(machine);
    if (!health || health->state != server::HealthState::kHealthy) return;
    if (seen == kObservations)
      journal_.fail(fmt::format(
          "{} reports healthy, but cannot read: {}", machine.name(),
          verdict ? model_.describe(verdict->stranded.front()) : verdict.error().message));
    scheduler_.sleep(3s);
    verdict = read_and_judge(machine);
  }
}

void World::run_reader(std::uint64_t seed) {
  base::Random random(seed);
  while (await(kNever, [] { return true; }) && writers_go_on_) {
    Machine& machine = any_member(random);
    if (machine.is_serving()) check_reported(machine, read_and_judge(machine));
    scheduler_.sleep(random_time(random, {}, 3s));
  }
}

}  // namespace lynxdb::simulation
