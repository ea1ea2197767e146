// Faults with a promise of their own, which holds if nothing else is wrong.
#include <algorithm>

#include "node/cluster/survivor_recovery.h"
#include "services/indexes/changes.h"
#include "storage/store/manifest/lineage.h"
#include "tests/simulation/world.h"

namespace lynxdb::simulation {
namespace {

using namespace std::chrono_literals;

std::map<std::string, std::string> manifests_in(const Bucket& bucket) {
  std::map<std::string, std::string> manifests;
  for (const auto& [key, object] : bucket.objects())
    if (key.starts_with("manifests/")) manifests[key] = object.bytes;
  return manifests;
}

Result<> recover_cluster_from(Machine& machine, Bucket& bucket) {
  const auto objects = bucket.connect();
  machine.disk().close_files();
  auto recovery = TRY(node::SurvivorRecovery::inspect(machine.config(), machine.disk(), *objects));
  TRY(recovery.check_no_copy_runs());
  TRY(node::check_recovery(recovery.findings(), {}));
  return recovery.carry_out();
}

}  // namespace

void World::write_and_flush() {
  Machine& machine = any_member(random_);
  if (const Result<> sent = send(machine, make_batch(random_), 35s); !sent)
    journal_.fail("a healthy node takes no events: " + sent.error().message);
  const auto flushed =
      machine.request<metadata::StatePtr>(1min, [](Node& node) { return node.parts->flush(30s); });
  if (!flushed) journal_.fail("a healthy node cannot flush: " + flushed.error().message);
}

// One faulty node may give up, and must say so. All others serve, and name the cause.
void World::check_works_around_link(NodeSet faulty) {
  scheduler_.sleep(30s);
  std::size_t withdrawn = 0;
  for (Machine* machine : members_) {
    const auto health = health_of(*machine);
    if (health && health->state == server::HealthState::kUnhealthy) {
      if ((faulty & machine->bit()) == 0 || ++withdrawn > 1 || !reports(*machine, "withdrawn"))
        journal_.fail("a broken link stops the wrong node: " + machine->name() + ": " +
                      health->reason);
      continue;
    }
    if (const Result<> sent = send(*machine, make_batch(random_), 5s); !sent)
      journal_.fail("a broken link stops writes: " + machine->name() + ": " + sent.error().message);
    if (const Result<Verdict> read = read_and_judge(*machine); !read)
      journal_.fail("a broken link stops reads: " + machine->name() + ": " + read.error().message);
    if (!reports(*machine, "broken_link") && !reports(*machine, "withdrawn"))
      journal_.fail("a broken link is not reported: " + machine->name());
  }
  journal_.count("drills with a broken link");
}

// The metadata outlives all but two nodes, if they stop 45 seconds apart.
void World::stop_voters() {
  Machines running = members_;
  Machines stopped;
  while (running.size() > 2) {
    if (!stopped.empty()) scheduler_.sleep(45s);
    Machine* const victim = stopped.emplace_back(running[random_.below(running.size())]);
    std::erase(running, victim);
    journal_.trace(victim->name(), "FAULT: stopped");
    take_down(*victim, random_, false);
  }
  if (!await(20s, [&] { return reaches_leader(*running.front()); }))
    journal_.fail("a stopped node keeps its vote");
  for (Machine* machine : stopped) machine->release();
  journal_.count("drills with stopped voters");
}

void World::roll_back_all() {
  std::vector<Disk::Image> images;
  images.reserve(members_.size());
  for (Machine* machine : members_) images.push_back(machine->disk().image());
  write_and_flush();
  scheduler_.sleep(15s);  // For the manifest.
  journal_.trace("world", "FAULT: all disks are rolled back");
  for (Machine* machine : members_) take_down(*machine, random_, false);
  scheduler_.sleep(1s);
  const auto manifests = manifests_in(bucket_);
  is_rolled_back_ = true;
  for (std::size_t i = 0; i < members_.size(); ++i) {
    members_[i]->cut_power();
    members_[i]->disk().restore(images[i]);
    members_[i]->release();
  }
  scheduler_.sleep(20s);
  if (manifests.empty() || manifests_in(bucket_) != manifests)
    journal_.fail("a rolled-back cluster replaced its manifest");
  const auto names_cure = [](const Machine* machine) {
    return (machine->last_error() + machine->waits_for()).find("cluster recover") !=
           std::string::npos;
  };
  if (!await(20s, [&] { return std::ranges::any_of(members_, names_cure); }))
    journal_.fail("a rollback of all disks is not reported");
  recover_from(any_member(random_));
  journal_.count("drills with a rollback");
}

void World::recover_from(Machine& survivor) {
  for (Machine* machine : members_) take_down(*machine, random_, false);
  suspend_all(61s);  // The command does not probe ports here, so it goes by the leases.
  update_seeds();
  journal_.trace("operator", "recovers the cluster from {}", survivor.name());
  if (const Result<> done = recover_cluster_from(survivor, bucket_); !done)
    journal_.fail("cannot recover from a rollback: " + done.error().message);
  is_rolled_back_ = false;
  for (Machine* machine : members_) machine->release();
}

// The clone has a network of its own, and drops an index that the original still needs.
void World::run_clone() {
  write_and_flush();
  if (random_.chance(70)) scheduler_.sleep(15s);  // Or the next manifest shows that it is stale.
  journal_.trace("world", "FAULT: the cluster is cloned");
  Machines clones;
  for (Machine* original : members_) clones.push_back(&add_clone(*original));
  const auto drop = [](Node& node) {
    return indexes::drop(*node.parts->retention, {.pattern = "main", .skips_grace = true});
  };
  await(15s, [&] { return clones.front()->request<indexes::Outcome>(5s, drop).has_value(); });
  scheduler_.sleep(15s);
  write_and_flush();
  suspend_all(11min);
  scheduler_.sleep(Time(members_.front()->config().storage.compaction_interval) + 10s);
  check_every_node();
  if (std::ranges::all_of(clones, &Machine::is_serving) &&
      !reports(any_member(random_), "history_conflict"))
    journal_.fail("a running clone is not reported");
  for (Machine* clone : clones) take_down(*clone, random_, false);
  scheduler_.sleep(5s);
  if (storage::history_conflict(*state_)) {
    const auto claimed =
        storage::claim_history(*bucket_.connect(), storage::lineage_of(*state_)->link.token);
    if (!claimed) journal_.fail("cannot claim the history: " + claimed.error().message);
    journal_.count("histories claimed");
  }
  journal_.count("drills with a clone");
}

void World::run_drill() {
  if (plan_.drill == Drill::kNone) return;
  scheduler_.sleep(5s);
  await_recovery();
  const bool can_spare_a_node =
      members_.size() >= 3 && state_->replication_factor > state_->min_isr;
  if (plan_.drill == Drill::kBreakLink && can_spare_a_node)
    break_link(random_, [this](NodeSet faulty) { check_works_around_link(faulty); });
  if (plan_.drill == Drill::kStopVoters) stop_voters();
  if (plan_.drill == Drill::kRollBackAll) roll_back_all();
  if (plan_.drill == Drill::kClone) run_clone();
  await_recovery();
  check_every_node();
}

}  // namespace lynxdb::simulation
