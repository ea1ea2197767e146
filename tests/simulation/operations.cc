// What an operator does while the faults go on. Any request may fail or have an unknown outcome.
#include <algorithm>

#include "platform/base/periodic_thread.h"
#include "platform/base/thread.h"
#include "services/host/backup_source.h"
#include "storage/backup/snapshots.h"
#include "tests/simulation/world.h"

namespace lynxdb::simulation {
namespace {

using namespace std::chrono_literals;
using WishKind = server::ClusterWish::Kind;

constexpr std::size_t kMembersMax = 5;
constexpr std::size_t kMachinesMax = 8;
constexpr std::size_t kBackupsMax = 2;

bool has_replicas(const metadata::State& state, const std::string& name) {
  const metadata::NodeEntry* node = metadata::find_node(state, name);
  return node != nullptr &&
         std::any_of(state.partitions.begin(), state.partitions.end(), [&](const auto& entry) {
           return std::ranges::count(entry.second.copies.replicas, node->id) > 0;
         });
}

}  // namespace

Result<server::ClusterPlan> World::administer(Machine& machine, const server::ClusterWish& wish) {
  const auto plan = machine.request<server::ClusterPlan>(30s, [wish](Node& node) {
    const base::Future<Result<server::ClusterPlan>> answer;
    node.api->cluster->carry_out(
        wish, [answer](Result<server::ClusterPlan> done) { answer.set_value(std::move(done)); });
    return answer.get();
  });
  journal_.trace("operator", "{}", plan ? plan->note : plan.error().message);
  return plan;
}

// A drained node hands over its replicas first. The other kind fails, and is replaced.
void World::remove_node(bool drains, base::Random& random) {
  if (machines_.size() >= kMachinesMax || state_->min_isr < 2) return;
  Machine* const machine = choose_for_metadata_loss(random);
  if (machine == nullptr) return;
  // Another step may have lowered it while this one waited for its turn.
  if (state_->min_isr < 2) return await_repair(*machine);
  journal_.trace("operator", "{} {}", drains ? "drains" : "replaces", machine->name());
  const auto retry = [&](const server::ClusterWish& wish, const std::function<bool()>& is_done) {
    for (int left = 200; left > 0 && !is_done(); --left) {
      (void)administer(any_member(random), wish);
      await(2s, is_done);
    }
    if (!is_done()) journal_.fail("the operator cannot remove " + machine->name());
  };
  if (!drains || members_.size() < 4) add_machine();
  if (drains) {
    retry({.kind = WishKind::kDrain, .node = machine->name()}, [&] {
      const metadata::NodeEntry* node = metadata::find_node(*state_, machine->name());
      return node == nullptr || (node->draining && !has_replicas(*state_, machine->name()));
    });
    machine->hold();
    machine->stop();
  } else {
    machine->hold();
    machine->cut_power();
    harm_disk(*machine, [&] { machine->disk().restore({}); });
  }
  std::erase(members_, machine);
  retry({.kind = WishKind::kRemove, .node = machine->name(), .force = !drains},
        [&] { return metadata::find_node(*state_, machine->name()) == nullptr; });
  await_repair(*members_.back());
}

void World::update_seeds() {
  std::string seeds;
  for (const Machine* machine : members_) seeds += (seeds.empty() ? "" : ",") + machine->address();
  settings_["cluster.seeds"] = seeds;
  for (Machine* machine : members_) machine->set("cluster.seeds", seeds);
}

void World::change_replication(base::Random& random) {
  const auto factor =
      static_cast<std::uint32_t>(random.between(1, std::min<std::size_t>(members_.size(), 3)));
  const auto min_isr = static_cast<std::uint32_t>(random.between(1, std::min(factor, 2U)));
  lowest_min_isr_ = std::min(lowest_min_isr_, min_isr);
  (void)administer(any_member(random), {.kind = WishKind::kReplication,
                                        .node = "",
                                        .replication_factor = factor,
                                        .min_isr = min_isr});
}

void World::set_everywhere(const std::string& key, const std::string& value, base::Random& random) {
  settings_[key] = value;
  for (Machine* machine : Machines(members_)) {
    journal_.trace("operator", "sets {} to {} on {}", key, value, machine->name());
    machine->set(key, value);
    last(random, 3s);
  }
}

void World::delete_events(bool undoes, base::Random& random) {
  const std::size_t number = model_.deletions().size();
  const Deletion deletion{.index = random.chance(75) ? "main" : "medium",
                          .key = static_cast<std::uint32_t>(random.below(8)),
                          .requested_at = scheduler_.time(),
                          .is_immediate = !undoes};
  Machine& machine = any_member(random);
  if (!machine.is_serving()) return;
  model_.deletions().push_back(deletion);
  const auto id = machine.request<std::string>(1min, [=, this](Node& node) -> Result<std::string> {
    TRY(node.deletes->check_allowed());
    const metadata::DeleteFilter filter{.index = deletion.index,
                                        .text = fmt::format("| where key=\"k{}\"", deletion.key),
                                        .now_ns = node.parts->clock.wall_ns()};
    const metadata::Delete entry = TRY(node.deletes->add(
        {.filter = filter, .requested_by = std::to_string(number), .is_immediate = !undoes}));
    node.deletes->announce();
    Time& recorded_at = model_.deletions()[number].recorded_at;
    recorded_at = std::min(recorded_at, scheduler_.time());
    return entry.id;
  });
  journal_.trace("operator", "delete {} of key {} in {}: {}", number, deletion.key, deletion.index,
                 id ? *id : id.error().message);
  if (!id || !undoes) return;
  last(random, 30s);
  undo_delete(any_member(random), number, *id);
}

void World::undo_delete(Machine& machine, std::size_t number, const std::string& id) {
  const Deletion deletion = model_.deletions()[number];
  model_.deletions()[number].undo_requested_at =
      std::min(deletion.undo_requested_at, scheduler_.time());
  const auto undone = machine.request<bool>(1min, [=, this](Node& node) -> Result<bool> {
    const auto change = node.deletes->undo(id);
    const bool is_too_late =
        !change && change.error().message.find("erasure has begun") != std::string::npos;
    if (is_too_late && scheduler_.time() < deletion.requested_at + 30min)
      journal_.fail("the undo period ended early: " + change.error().message);
    if (!change) return change.error();
    node.deletes->announce();
    model_.deletions()[number].undone_at = scheduler_.time();
    return true;
  });
  journal_.trace("operator", "undo of delete {}: {}", number,
                 undone ? "done" : undone.error().message);
}

void World::accept_loss(Machine& machine) {
  bool waits = false;
  for (const auto& [id, partition] : state_->partitions) {
    if (partition.copies.leader) continue;
    model_.accept_loss(id.value());
    waits = true;
  }
  if (!waits) return;
  accepts_loss_until_ = kNever;
  const bool is_done = administer(machine, {.kind = WishKind::kRecover, .node = ""}).has_value();
  accepts_loss_until_ = scheduler_.time() + (is_done ? 0s : 30s);
  if (is_done) journal_.count("losses accepted");
}

// Outlasts the delay of garbage collection, so that only the pin protects the backup's objects.
// Returns when that was last renewed.
Time World::prolong_backup(const std::string& id, Time pinned_at, base::Random& random) {
  const auto renew = [id](Node& node) -> Result<bool> {
    TRY(services::extend_snapshot(*node.parts, id));
    return true;
  };
  for (int left = 2; left > 0; --left) {
    last(random, 15s);
    if (!has_faults_) break;
    suspend_all(6min);
    const Time asked_at = scheduler_.time();
    if (await(10s, [&] { return any_member(random).request<bool>(2s, renew).has_value(); }))
      pinned_at = asked_at;
  }
  return pinned_at;
}

// Like `lynxdb backup create` behind a load balancer.
void World::take_backup(bool is_slow, base::Random& random) {
  const std::string id = fmt::format("backup-{}", random.below(1'000'000));
  const auto copy = [&]() -> Result<Backup> {
    Reading reading{.began_at = scheduler_.time()};
    const auto manifest = TRY(any_member(random).request<backup::Manifest>(
        1min, [id](Node& node) { return services::begin_snapshot(*node.parts, id); }));
    reading.ended_at = scheduler_.time();
    const std::vector<Event> events = model_.events();
    const Time pinned_at =
        is_slow ? prolong_backup(id, reading.began_at, random) : reading.began_at;
    const auto source = [&](const backup::Object& object) -> backup::ReadChunk {
      return [&, key = object.key](io::ByteRange range) {
        const auto fetch = [id, key, range](Node& node) {
          return services::read_snapshot_object(*node.parts, id, key, range);
        };
        last(random, 8s);
        Result<std::string> bytes = any_member(random).request<std::string>(30s, fetch);
        for (int left = 20; left > 0 && !bytes && bytes.error().code != ErrorCode::kConflict;
             --left) {
          if (bytes.error().code == ErrorCode::kNotFound && scheduler_.time() < pinned_at + 9min &&
              !names_lost_object(key))
            journal_.fail("an object was deleted during a backup: " + key);
          scheduler_.sleep(1s);
          bytes = any_member(random).request<std::string>(30s, fetch);
        }
        return bytes;
      };
    };
    const auto location = backup_bucket_.connect();
    auto repository = TRY(backup::Repository::open_or_create(*location, base::real_clock()));
    backup::Progress progress;
    return Backup{TRY(repository.add(manifest, source, progress)).id, reading, events,
                  views_in(manifest.state)};
  };
  const Result<Backup> backup = copy();
  journal_.trace("operator", "{}: {}", id, backup ? backup->id : backup.error().message);
  if (backup && backups_.size() < kBackupsMax) backups_.push_back(*backup);
  (void)any_member(random).request<bool>(30s, [id](Node& node) -> Result<bool> {
    TRY(backup::release_pin(node.parts->metadata, id, 0));
    return true;
  });
}

void World::operate(Action action, base::Random& random) {
  switch (action) {
    case Action::kAddNode:
      if (members_.size() >= kMembersMax || machines_.size() >= kMachinesMax ||
          is_changing_members_)
        return;
      is_changing_members_ = true;
      return await_repair(add_machine());
    case Action::kDrainNode:
    case Action::kReplaceNode:
      return remove_node(action == Action::kDrainNode, random);
    case Action::kChangeReplication:
      return change_replication(random);
    case Action::kChangeRetention:
      model_.set_retention("medium", std::chrono::days(1));
      return set_everywhere(kRetentionRules, "7d, of brief 1h, of medium 1d", random);
    case Action::kRaiseLevel:
      return set_everywhere("cluster.feature_level_max", "0", random);
    case Action::kDelete:
    case Action::kDeleteAndUndo:
      return delete_events(action == Action::kDeleteAndUndo, random);
    case Action::kBackup:
    case Action::kSlowBackup:
      return take_backup(action == Action::kSlowBackup, random);
    case Action::kWriteTable:
      return write_table(random);
    case Action::kBurst: {
      Machine& machine = any_member(random);
      return send_burst(machine, random.below(plan_.partitions), 1ms, random);
    }
    default:
      (void)any_member(random).request<metadata::StatePtr>(
          1min, [](Node& node) { return node.parts->flush(30s); });
  }
}

}  // namespace lynxdb::simulation
