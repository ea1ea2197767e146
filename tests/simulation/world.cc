#include "tests/simulation/world.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <bit>
#include <utility>

#include "tests/simulation/reader.h"

namespace lynxdb::simulation {
namespace {

using namespace std::chrono_literals;

// Nothing connects to it; these addresses exist only in the simulated network.
std::string address_of(std::size_t number) { return fmt::format("127.0.0.{}:9", number); }

// Trusted time may run 15 minutes ahead, and clocks within 5 minutes of each other agree.
Time clock_slack(const Plan& plan) { return plan.has_clock_jumps() ? Time(21min) : Time(1min); }

}  // namespace

World::World(const Plan& plan, Scheduler& scheduler, Journal& journal)
    : plan_(plan),
      scheduler_(scheduler),
      journal_(journal),
      random_(~plan.seed),
      model_(clock_slack(plan), plan.drift_max),
      network_(scheduler, random_.next()),
      bucket_(scheduler, random_.next()),
      backup_bucket_(scheduler, random_.next()),
      settings_(plan.settings),
      state_(std::make_shared<const metadata::State>()),
      in_sync_(plan.partitions),
      lowest_min_isr_(plan.min_isr) {
  std::vector<std::string> seeds;
  for (std::size_t number = 1; number <= plan.nodes; ++number) seeds.push_back(address_of(number));
  settings_["cluster.seeds"] = fmt::format("{}", fmt::join(seeds, ","));
  settings_["cluster.partition_count"] = std::to_string(plan.partitions);
  settings_["cluster.replication_factor"] = std::to_string(plan.replication_factor);
  settings_["cluster.min_isr"] = std::to_string(plan.min_isr);
  settings_["cluster.feature_level_max"] =
      plan.starts_at_floor ? std::to_string(number_of(base::kFloorFeatureLevel)) : "0";
  settings_[kRetentionRules] = "7d, of brief 1h, of medium 2d";
  model_.set_retention("main", std::chrono::days(7));
  model_.set_retention("medium", std::chrono::days(2));
  model_.set_retention("brief", 1h);
  if (!plan.starts_at_floor && !plan.has(Action::kLoseObject)) model_.rely_on_ids_in_bucket();
  bucket_.on_removal = [this](const std::string& key) { check_removal(key); };
  for (const char* name :
       {"backups restored", "erasures checked", "garbage checks", "losses accepted",
        "rebuilds checked", "tables checked", "objects repaired", "objects given up",
        "runs that ended without a quorum", "view reads checked", "views restored"})
    journal_.count(name, 0);
  for (std::size_t action = 0; action < kActionCount; ++action)
    journal_.count(fmt::format("step {}", name_of(static_cast<Action>(action))), 0);
}

void World::run(const std::set<std::size_t>& skipped_steps) {
  scheduler_.set_options(plan_.scheduling);
  for (std::size_t i = 0; i < plan_.nodes; ++i) add_machine();
  for (std::size_t i = 0; i < plan_.writers; ++i)
    scheduler_.spawn([this, seed = random_.next()] { run_writer(seed); });
  scheduler_.spawn([this, seed = random_.next()] { run_reader(seed); });
  if (plan_.has_views) {
    scheduler_.spawn([this, seed = random_.next()] { run_view_owner(seed); });
    scheduler_.spawn([this, seed = random_.next()] { run_view_reader(seed); });
  }
  const auto has_run_out = [this] { return scheduler_.time() - suspended_for_ >= plan_.duration; };
  for (std::size_t number = 0; number < plan_.steps.size(); ++number) {
    if (skipped_steps.contains(number)) continue;
    const Step& step = plan_.steps[number];
    await(kNever, [&] { return scheduler_.time() - suspended_for_ + 100ms >= step.at; });
    scheduler_.sleep(step.at + suspended_for_ - scheduler_.time());
    // Faults that strike a cluster that is already down reach little.
    const bool needs_calm = step.action == Action::kDeposeLeaders && members_.size() >= 3;
    await(needs_calm ? 30s : plan_.patience,
          [this] { return running_steps_ == 0 && is_settled(); });
    if (has_run_out()) break;
    journal_.trace("world", "step {}: {}", number, name_of(step.action));
    ++running_steps_;
    scheduler_.spawn([this, &step] { perform(step); });
    if (needs_calm) await(kNever, [&] { return running_steps_ == 0 || has_run_out(); });
  }
  await(kNever, has_run_out);
  end_faults();
  await_recovery();
  // What has not taken effect by now never will.
  for (Deletion& deletion : model_.deletions()) {
    if (deletion.recorded_at == kNever) deletion.index.clear();
    if (deletion.undone_at == kNever) deletion.undo_requested_at = kNever;
  }
  check_every_node();
  check_expiry();
  check_erasure();
  check_voters();
  run_drill();
  if (plan_.checks_garbage) check_garbage();
  if (plan_.rebuilds) check_rebuild();
  for (Machine* machine : members_) {
    machine->hold();
    machine->kill();
  }
  journal_.count("cluster seconds",
                 static_cast<std::uint64_t>(in_seconds(scheduler_.time() - suspended_for_)));
  for (const Backup& backup : backups_) check_backup(backup);
}

void World::perform(const Step& step) {
  base::Random random(step.seed);
  journal_.count(fmt::format("step {}", name_of(step.action)));
  if (step.action < Action::kAddNode)
    inject(step.action, random);
  else
    operate(step.action, random);
  --running_steps_;
}

// Time during which all machines are suspended does not count.
bool World::await(Time timeout, const std::function<bool()>& is_done) {
  const auto running_time = [this] { return scheduler_.time() - suspended_for_; };
  const Time began_at = running_time();
  while (is_suspended_ || !is_done()) {
    if (running_time() - began_at >= timeout) return false;
    scheduler_.wait_until(&is_suspended_, is_suspended_ ? kNever : scheduler_.time() + 100ms);
  }
  return true;
}

Machine::Options World::machine_options(std::size_t number, Bucket& bucket, Switch& network) {
  return {.scheduler = scheduler_,
          .network = network,
          .bucket = bucket,
          .journal = journal_,
          .name = fmt::format("n{}", number),
          .address = address_of(number),
          .bit = NodeSet{1} << (number - 1),
          .seed = base::Random(plan_.seed + (number << 32U)).next(),
          .settings = settings_,
          .log_file_bytes = plan_.log_file_bytes,
          .l2_target_bytes = plan_.l2_target_bytes,
          .maintains_views = plan_.has_views,
          .serves = std::bind_front(&World::is_serving, this)};
}

Machine& World::add_machine() {
  Machine::Options options = machine_options(machines_.size() + 1, bucket_, network_);
  options.on_state = [this](const metadata::StatePtr& state) { observe(state); };
  options.on_log_write = [this, bit = options.bit](std::string_view bytes) {
    for (const EventId id : events_in_log_write(bytes)) {
      model_.events().at(id).written_on |= bit;
      model_.events().at(id).held_on |= bit;
    }
  };
  const double draw = static_cast<double>(options.seed % 2001) / 1000 - 1;
  Machine& machine = machines_.emplace_back(std::move(options));
  machine.clock().drift = plan_.drift_max * draw;
  machine.clock().wall_drifts = has_faults_;
  members_.push_back(&machine);
  machine.release();
  return machine;
}

Machine& World::add_clone(Machine& original) {
  const auto number = static_cast<std::size_t>(std::countr_zero(original.bit())) + 1;
  Machine::Options options = machine_options(number, bucket_, clone_network_);
  options.maintains_views = false;
  options.trace_prefix = "clone: ";
  Machine& clone = machines_.emplace_back(std::move(options));
  clone.disk().restore(original.disk().image());
  clone.release();
  return clone;
}

void World::observe(const metadata::StatePtr& state) {
  if (state->version <= state_->version || is_rolled_back_) return;
  if (state->feature_level != state_->feature_level)
    journal_.trace("metadata", "feature level {}", number_of(state->feature_level));
  observe_segments(*state);
  observe_partitions(*state);
  observe_deletes(*state);
  observe_views(*state);
  state_ = state;
}

void World::observe_segments(const metadata::State& state) {
  for (const auto& [id, segment] : state.segments) {
    if (!seen_segments_.insert(segment->object_key).second) continue;
    const auto object = bucket_.objects().find(segment->object_key);
    if (object == bucket_.objects().end() && note_remainder(*segment)) continue;
    if (object == bucket_.objects().end())
      journal_.fail("the metadata lists an object that does not exist: " + segment->object_key);
    const auto events = events_in_segment(object->second.bytes);
    if (!events) journal_.fail("unreadable segment: " + events.error().message);
    for (const EventId event : *events) {
      Time& flushed_at = model_.events().at(event).flushed_at;
      flushed_at = std::min(flushed_at, scheduler_.time());
    }
  }
}

void World::observe_partitions(const metadata::State& state) {
  const auto names = [&](const std::vector<metadata::NodeId>& nodes) {
    std::vector<std::string> list;
    for (const metadata::NodeId node : nodes) list.push_back(state.nodes.at(node).name);
    return fmt::format("[{}]", fmt::join(list, " "));
  };
  for (const auto& [id, partition] : state.partitions) {
    const metadata::Replication& copies = partition.copies;
    const auto before = state_->partitions.find(id);
    if (before != state_->partitions.end() && before->second.copies == copies) continue;
    journal_.trace("metadata",
                   "partition {}: leader {} in epoch {}, replicas {}, in sync {}, eligible {}, "
                   "restarted {}, flushed to {}",
                   id.value(), copies.leader ? state.nodes.at(*copies.leader).name : "none",
                   partition.leader_epoch, names(copies.replicas), names(copies.isr),
                   names(copies.elr), names(copies.restarted), partition.flushed_offset);
    // An acknowledgement may still be on its way from a leader that has just been fenced.
    if (copies.isr.size() >= state.min_isr) in_sync_.at(id.value()) = set_of(state, copies.isr);
    if (!copies.leader && scheduler_.time() < accepts_loss_until_) model_.accept_loss(id.value());
    for (auto& [event, lacking] : unreplicated_)
      if (model_.events()[event].partition == id.value()) lacking &= set_of(state, copies.isr);
    if (before == state_->partitions.end()) continue;
    const NodeSet left =
        set_of(*state_, before->second.copies.replicas) & ~set_of(state, copies.replicas);
    for (Event& event : model_.events()) {
      if (event.partition != id.value()) continue;
      event.lost_on |= left & event.written_on;
      event.held_on &= ~left;
    }
    model_.note_in_sync(id.value(), set_of(state, copies.isr));
  }
}

// Settles the requests whose outcome the operator never learned.
void World::observe_deletes(const metadata::State& state) {
  const Time known_at = scheduler_.time() + 10s;  // A node that does not know by then has no lease.
  for (const metadata::Delete& entry : metadata::pending_deletes(state)) {
    Deletion& deletion = model_.deletions().at(std::stoul(entry.requested_by));
    deletion.recorded_at = std::min(deletion.recorded_at, known_at);
    if (entry.is_undone) deletion.undone_at = std::min(deletion.undone_at, known_at);
  }
}

void World::check_removal(const std::string& key) {
  if (listed_objects().contains(key)) journal_.fail("deleted an object that is listed: " + key);
}

NodeSet World::set_of(const metadata::State& state,
                      const std::vector<metadata::NodeId>& nodes) const {
  NodeSet set = 0;
  for (const Machine& machine : machines_)
    if (const auto* node = metadata::find_node(state, machine.name()))
      if (std::ranges::count(nodes, node->id) > 0) set |= machine.bit();
  return set;
}

NodeSet World::isr_of(const metadata::State& state, std::uint32_t partition) const {
  const auto row = state.partitions.find(metadata::PartitionId(partition));
  return row == state.partitions.end() ? 0 : set_of(state, row->second.copies.isr);
}

bool World::is_serving(const std::string& name) const {
  return std::ranges::any_of(machines_, [&](const Machine& machine) {
    return machine.name() == name && machine.is_serving();
  });
}

bool World::is_settled() const {
  const auto is_complete = [](const auto& entry) {
    const metadata::Replication& copies = entry.second.copies;
    return copies.leader && copies.isr.size() == copies.replicas.size();
  };
  const auto is_live = [this](const Machine* machine) {
    const metadata::NodeEntry* node = metadata::find_node(*state_, machine->name());
    return machine->is_serving() && node != nullptr && !node->fenced;
  };
  return state_->nodes.size() == members_.size() && std::ranges::all_of(members_, is_live) &&
         std::all_of(state_->partitions.begin(), state_->partitions.end(), is_complete);
}

Machine& World::any_member(base::Random& random) const {
  return *members_[random.below(members_.size())];
}

}  // namespace lynxdb::simulation
