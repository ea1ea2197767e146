// The faults. Each runs on a thread of its own, and ends by itself or when all faults do.
#include <fmt/ranges.h>

#include <algorithm>

#include "platform/io/record_log_format.h"
#include "tests/simulation/reader.h"
#include "tests/simulation/world.h"

namespace lynxdb::simulation {
namespace {

using namespace std::chrono_literals;

// Long enough for garbage collection to delete objects, and for backup pins to expire.
constexpr Time kSuspension = 11min;

// Returns what it did.
std::string damage_file(Disk& disk, const std::string& directory, base::Random& random) {
  std::vector<std::string> paths = disk.paths(directory);
  std::erase_if(paths, [&](const std::string& path) {
    return disk.files().contents(path).empty() || path.ends_with(".damaged");
  });
  if (paths.empty()) return "nothing to damage";
  const std::string& path = random.chance(50) ? paths.back() : paths[random.below(paths.size())];
  const std::string bytes = disk.files().contents(path);
  const std::uint64_t at = random.below(bytes.size());
  if (random.chance(30)) {
    disk.files().set_contents(path, bytes.substr(0, at));
    return fmt::format("cut {} from {} to {} bytes", path, bytes.size(), at);
  }
  disk.files().flip_bit(path, 8 * at + random.below(8));
  return fmt::format("flipped a bit in byte {} of {} in {}", at, bytes.size(), path);
}

// Empty if no file has lost records from its end.
std::string first_cut_file(const Disk::Image& before, const Disk::Image& after) {
  for (const auto& [path, bytes] : before)
    if (const auto now = after.find(path);
        now != after.end() && path.find("/wal-") != std::string::npos &&
        now->second.size() < bytes.size() && bytes.size() > io::kLogHeaderBytes)
      return path;
  return "";
}

// The mark outlasts the repair by a moment, and a restart meanwhile renews the suspicion.
bool has_torn_log(Machine* member) {
  return member->disk().image().contains(std::string(kDataDirectory) + "/raft/cut");
}

}  // namespace

void World::last(base::Random& random, Time longest) {
  const Time duration = random_time(random, {}, random.chance(40) ? longest / 10 : longest);
  if (has_faults_) scheduler_.wait_until(&has_faults_, scheduler_.time() + duration);
  await(kNever, [] { return true; });
}

World::Machines World::choose_victims(base::Random& random, std::string_view fault) {
  Machines victims = members_;
  const std::uint64_t draw = random.below(100);
  const std::size_t count = draw < 55   ? 1
                            : draw < 80 ? victims.size()
                                        : random.between(1, victims.size());
  while (victims.size() > count)
    victims.erase(victims.begin() + static_cast<std::ptrdiff_t>(random.below(victims.size())));
  // Many bugs need a node to be struck again while it recovers.
  std::erase_if(last_victims_,
                [&](Machine* one) { return std::ranges::count(members_, one) == 0; });
  if (random.chance(25) && !last_victims_.empty()) victims = last_victims_;
  for (const Machine* victim : victims) journal_.trace(victim->name(), "FAULT: {}", fault);
  return last_victims_ = victims;
}

void World::harm_disk(Machine& machine, const std::function<void()>& harm) {
  const auto log_files = [&] {
    Disk::Image image = machine.disk().image();
    std::erase_if(image, [](const auto& file) { return !file.first.starts_with(kLogDirectory); });
    return image;
  };
  const Disk::Image before = log_files();
  lose_copies(machine, [&] {
    harm();
    return first_cut_file(before, log_files());
  });
  machine.expect_log_damage();
  // Nobody can tell what a bad disk held, even if that was nothing.
  for (const auto& [id, partition] : state_->partitions)
    if ((set_of(*state_, partition.copies.replicas) & machine.bit()) != 0)
      harmed_partitions_.insert(id.value());
  if (log_files() != before) model_.note_bad_disk(machine.bit(), in_sync_);
}

void World::lose_copies(Machine& machine, const std::function<std::string()>& harm) {
  const std::set<EventId> before = events_in_log(machine.disk());
  const std::set<EventId> after = events_in_log(machine.disk(), harm());
  std::size_t destroyed = 0;
  for (const EventId id : before) {
    if (after.contains(id)) continue;
    model_.destroy_copy(id, machine.bit(), scheduler_.time());
    harmed_partitions_.insert(model_.events()[id].partition);
    ++destroyed;
  }
  journal_.trace(machine.name(), "its log lost {} of {} events", destroyed, before.size());
}

// A founder has no metadata before its first start. See choose_for_metadata_loss().
void World::note_torn_write() {
  absent_at_tear_ |= changing_members_;
  for (const Machine* member : members_)
    if (metadata::find_node(*state_, member->name()) == nullptr) absent_at_tear_ |= member->bit();
}

// It takes two voters: one whose Raft log really tore, and another that had no metadata.
bool World::may_lose_quorum() const {
  return std::ranges::any_of(members_, [this](Machine* member) {
    return (absent_at_tear_ & ~member->bit()) != 0 && has_torn_log(member);
  });
}

void World::take_down(Machine& machine, base::Random& random, bool cuts_power) {
  machine.hold();
  if (!cuts_power) return machine.kill();
  machine.cut_power();
  const auto lose_cache = [&] {
    const std::uint64_t draw = random.below(100);
    if (draw < 50) {
      note_torn_write();
      machine.disk().files().crash_torn(random.next());
    } else if (draw < 85) {
      machine.disk().crash_with_holes();
    } else {
      machine.disk().files().crash();
    }
    return std::string();
  };
  if (!plan_.syncs_every_write) return lose_copies(machine, lose_cache);
  const std::set<EventId> before = events_in_log(machine.disk());
  const std::set<EventId> after = events_in_log(machine.disk(), lose_cache());
  for (const EventId id : before)
    if (!after.contains(id)) model_.drop_unsynced_copy(id, machine.bit());
}

// The victims go down together, and come back one by one.
void World::crash(base::Random& random, bool cuts_power,
                  const std::function<void(Machine&)>& while_down) {
  // The cluster then acknowledges events that this disk has not synced.
  Machine* const stalled = cuts_power && random.chance(50) ? &any_member(random) : nullptr;
  if (stalled != nullptr) {
    journal_.trace(stalled->name(), "FAULT: the syncs of its log stall");
    stalled->disk().stall_log_syncs(true);
    last(random, 3s);
  }
  const Machines victims = choose_victims(random, cuts_power ? "power cut" : "killed");
  const bool is_mixed = random.chance(25);
  for (Machine* victim : victims)
    take_down(*victim, random, cuts_power && (!is_mixed || random.chance(60)));
  if (stalled != nullptr) stalled->disk().stall_log_syncs(false);
  for (Machine* victim : victims) while_down(*victim);
  for (Machine* victim : victims) {
    last(random, random.chance(15) ? 40s : 8s);
    victim->release();
  }
}

void World::damage_log(Machine& machine, base::Random& random) {
  harm_disk(machine, [&] {
    Disk& disk = machine.disk();
    if (random.chance(80)) {
      journal_.trace(machine.name(), "FAULT: {}", damage_file(disk, kLogDirectory, random));
      return;
    }
    journal_.trace(machine.name(), "FAULT: its log is gone");
    for (const std::string& path : disk.paths(kLogDirectory)) (void)disk.files().remove(path);
    (void)disk.files().sync_directory(kLogDirectory);
  });
}

// The one intact log comes back last, perhaps after an impatient operator has given up on it.
void World::damage_most_logs(base::Random& random) {
  const Machines all = members_;
  Machine& intact = any_member(random);
  journal_.trace(intact.name(), "FAULT: all are killed, and only its log stays intact");
  for (Machine* machine : all) take_down(*machine, random, false);
  for (Machine* machine : all) {
    if (machine == &intact) continue;
    damage_log(*machine, random);
    machine->release();
  }
  last(random, 40s);
  if (has_faults_ && random.chance(70)) accept_loss(any_member(random));
  last(random, 10s);
  intact.release();
}

// Raft tolerates a minority of voters that forget, and a voter with a torn log suspects that it
// has. More than that needs `lynxdb cluster recover`, so disks are lost one at a time. If
// another tears meanwhile, the cluster may stop, but must stay correct.
Machine* World::choose_for_metadata_loss(base::Random& random) {
  const auto is_calm = [this] { return !is_changing_members_ && is_settled(); };
  // Repeated elections can put off the promotion of a repaired member, and one of two voters is no
  // minority.
  await(kNever, [&] {
    return !has_faults_ || (is_calm() && why_unhealthy().empty() && has_all_voters() && is_calm());
  });
  if (!has_faults_ || members_.size() < 3) return nullptr;
  is_changing_members_ = true;
  update_seeds();
  Machine& chosen = any_member(random);
  changing_members_ = chosen.bit();
  if (failing_disks_ > 0 || std::ranges::any_of(members_, has_torn_log)) note_torn_write();
  return &chosen;
}

bool World::has_all_voters() {
  if (members_.size() < 3) return true;
  const auto voters = members_.front()->request<std::ptrdiff_t>(5s, [](Node& node) {
    const auto status = node.api->monitor.cluster();
    return Result<std::ptrdiff_t>(
        status ? std::ranges::count(status->nodes, true, &server::ClusterNodeStatus::is_voter) : 0);
  });
  return voters && *voters >= 3;
}

void World::await_repair(Machine& machine) {
  changing_members_ |= machine.bit();
  // The repaired member is a voter again a moment after it has caught up, if there is a leader
  // then.
  for (bool was_led = false; has_faults_ && !was_led;) {
    await(kNever, [&] { return !has_faults_ || (machine.is_serving() && is_settled()); });
    was_led = true;
    await(5s, [&] {
      const auto serving = std::ranges::count_if(members_, &Machine::is_serving);
      was_led = was_led && 2 * serving > std::ssize(members_);
      return !has_faults_;
    });
  }
  is_changing_members_ = false;
  changing_members_ = 0;
}

void World::lose_metadata(Action action, base::Random& random) {
  Machine* const machine = choose_for_metadata_loss(random);
  if (machine == nullptr) return;
  Disk& disk = machine->disk();
  Disk::Image image;
  if (action == Action::kRollBackDisk) {
    image = disk.image();
    rolled_back_ |= machine->bit();
    last(random, 20s);
  }
  Machines down{machine};
  if (random.chance(35)) down = members_;
  journal_.trace(machine->name(), "FAULT: {}, with {} nodes down", name_of(action), down.size());
  for (Machine* one : down) take_down(*one, random, false);
  machine->cut_power();
  harm_disk(*machine, [&] {
    if (action != Action::kDamageMetadata) return disk.restore(image);
    journal_.trace(machine->name(), "FAULT: {}",
                   damage_file(disk, std::string(kDataDirectory) + "/raft", random));
  });
  for (Machine* one : down) {
    last(random, 5s);
    one->release();
  }
  await_repair(*machine);
}

void World::partition(base::Random& random) {
  struct Cut {
    std::string from;
    std::string to;
    Loss loss;
  };
  const Machines side = choose_victims(random, "on one side of a partition");
  const std::uint64_t shape = random.below(10);
  std::vector<Cut> cuts;
  for (const Machine* from : members_) {
    for (const Machine* to : members_) {
      const bool leaves = std::ranges::count(side, from) > std::ranges::count(side, to);
      const bool enters = std::ranges::count(side, from) < std::ranges::count(side, to);
      const bool is_cut = side.size() == members_.size() || shape == 0
                              ? from != to && random.chance(35)
                          : shape <= 2 ? leaves
                          : shape <= 4 ? enters
                                       : leaves || enters;
      if (!is_cut) continue;
      const Loss loss = random.chance(70) ? Loss::kRequests : Loss::kReplies;
      journal_.trace("network", "{} to {} loses {}", from->name(), to->name(),
                     loss == Loss::kRequests ? "requests" : "replies");
      cuts.push_back({from->address(), to->address(), loss});
    }
  }
  for (const Cut& cut : cuts) network_.cut(cut.from, cut.to, cut.loss);
  if (random.chance(50)) send_burst(*side.front(), random.below(plan_.partitions), 20ms, random);
  last(random, 25s);
  journal_.trace("network", "the partition ends");
  for (const Cut& cut : cuts) network_.mend(cut.from, cut.to, cut.loss);
}

void World::break_link(base::Random& random, const std::function<void(NodeSet)>& meanwhile) {
  if (members_.size() < 2) return;
  const std::size_t first = random.below(members_.size());
  const Machine& one = *members_[first];
  const Machine& other =
      *members_[(first + random.between(1, members_.size() - 1)) % members_.size()];
  if (random.chance(50)) {
    journal_.trace(one.name(), "FAULT: drops large packets");
    network_.set_drops_large_packets(one.address(), true);
    meanwhile(one.bit());
    network_.set_drops_large_packets(one.address(), false);
  } else {
    journal_.trace(one.name(), "FAULT: its link to {} is cut", other.name());
    network_.cut(one.address(), other.address(), Loss::kRequests);
    network_.cut(other.address(), one.address(), Loss::kRequests);
    meanwhile(one.bit() | other.bit());
    network_.mend(one.address(), other.address(), Loss::kRequests);
    network_.mend(other.address(), one.address(), Loss::kRequests);
  }
  journal_.trace(one.name(), "its network works again");
}

Machine* World::leader_of(metadata::PartitionId partition) const {
  const auto row = state_->partitions.find(partition);
  if (row == state_->partitions.end() || !row->second.copies.leader) return nullptr;
  const std::string& name = state_->nodes.at(*row->second.copies.leader).name;
  const auto leader = std::ranges::find(members_, name, &Machine::name);
  return leader == members_.end() ? nullptr : *leader;
}

// Cuts off one leader of a partition after the other, each with records that nobody else has.
void World::depose_leaders(base::Random& random) {
  if (members_.size() < 3) return;
  const metadata::PartitionId partition(static_cast<std::uint32_t>(random.below(plan_.partitions)));
  const auto settle = [this] { await(15s, [this] { return !has_faults_ || is_settled(); }); };
  const auto kill = [this](Machine& machine) {
    journal_.trace(machine.name(), "FAULT: killed");
    machine.kill();
  };
  // New records soon cover up the traces of old ones.
  const std::size_t lull = random.chance(70) ? 1 : 0;
  lulls_ += lull;
  for (std::uint64_t left = random.between(1, 3); left > 0 && has_faults_; --left) {
    Machine* const leader = leader_of(partition);
    if (leader == nullptr) break;
    journal_.trace(leader->name(), "FAULT: cut off as leader of partition {}", partition.value());
    Machines others = members_;
    std::erase(others, leader);
    for (const Machine* other : others)
      network_.cut(leader->address(), other->address(), Loss::kRequests);
    for (const Machine* other : others)
      network_.cut(other->address(), leader->address(), Loss::kRequests);
    send_burst(*leader, partition.value(), 20ms, random);
    await(15s, [&] { return !has_faults_ || leader_of(partition) != leader; });
    // Otherwise it passes the waiting requests on to its successor.
    if (random.chance(75)) kill(*leader);
    journal_.trace(leader->name(), "is connected again");
    for (const Machine* other : others) {
      network_.mend(leader->address(), other->address(), Loss::kRequests);
      network_.mend(other->address(), leader->address(), Loss::kRequests);
    }
    settle();
    if (random.chance(70)) operate(Action::kFlush, random);
    last(random, 5s);
    if (!has_faults_ || random.chance(20)) continue;
    kill(*leader);
    settle();
    // It gets the lead back, with whatever it has made of its log.
    for (int kills = 0; kills < 3 && has_faults_; ++kills) {
      Machine* const successor = leader_of(partition);
      if (successor == nullptr || successor == leader) break;
      kill(*successor);
      await(10s, [&] { return !has_faults_ || leader_of(partition) != successor; });
      settle();
    }
    Machine& entry = any_member(random);
    send_burst(entry, partition.value(), 1ms, random);
    last(random, 1s);
  }
  lulls_ -= lull;
}

void World::disturb_disk(Action action, base::Random& random) {
  if (action != Action::kSlowDisk) note_torn_write();
  const std::size_t tears = action == Action::kSlowDisk ? 0 : 1;
  failing_disks_ += tears;
  const Machines victims = choose_victims(random, name_of(action));
  for (Machine* victim : victims) {
    Disk& disk = victim->disk();
    if (action == Action::kSlowDisk)
      disk.set_slowness(random.chance(30) ? kNever : random_time(random, 20ms, 3s));
    if (action == Action::kFullDisk) {
      const auto room = random.below(20'000);
      disk.fill(room, random.chance(50));
    }
    if (action == Action::kFailWrite) {
      const auto after = random.below(20);
      disk.files().fail_append(after, random.below(200));
    }
    if (action == Action::kFailSync) disk.files().fail_sync(random.below(10));
  }
  last(random, 25s);
  for (Machine* victim : victims) {
    journal_.trace(victim->name(), "its disk works again");
    victim->disk().repair();
  }
  failing_disks_ -= tears;
}

void World::jump_clocks(bool while_down, base::Random& random) {
  // A new cluster has to believe the first time that it sees.
  await(kNever, [this] { return has_acknowledged_ || !has_faults_; });
  if (!has_faults_) return;
  constexpr std::array<Time, 5> kJumps{2s, 10min, 3h, std::chrono::days(30),
                                       std::chrono::days(400)};
  const Time distance = kJumps[random.below(kJumps.size())];
  const Time jump = distance * (random.chance(70) ? 1 : -1);
  Machines victims;
  const auto set = [&](Machine& machine) {
    journal_.trace(machine.name(), "FAULT: its clock is off by {} s", in_seconds(jump));
    machine.clock().wall_error = jump;
    victims.push_back(&machine);
  };
  if (while_down)
    crash(random, false, set);
  else
    for (Machine* victim : choose_victims(random, "its clock jumps")) set(*victim);
  last(random, 60s);
  for (Machine* victim : victims) {
    journal_.trace(victim->name(), "its clock is corrected");
    victim->clock().wall_error = {};
  }
}

void World::suspend_all(Time duration) {
  if (std::exchange(is_suspended_, true)) return;
  journal_.trace("world", "all machines are suspended for {} s", in_seconds(duration));
  const std::size_t machines = machines_.size();
  for (Machine& machine : machines_) {
    machine.hold();
    machine.pause_for(duration);
  }
  suspended_for_ += duration;
  scheduler_.sleep(duration);
  for (std::size_t i = 0; i < machines; ++i) machines_[i].release();
  is_suspended_ = false;
  scheduler_.wake_all(&is_suspended_);
}

void World::inject(Action action, base::Random& random) {
  switch (action) {
    case Action::kKill:
    case Action::kPowerCut:
      return crash(random, action == Action::kPowerCut, [](Machine&) {});
    case Action::kRestart:
      for (Machine* victim : choose_victims(random, "restarted"))
        scheduler_.spawn([victim] { victim->stop(); });
      return;
    case Action::kPause:
      for (Machine* victim : choose_victims(random, "paused"))
        victim->pause_for(random_time(random, 100ms, random.chance(50) ? 3s : 20s));
      return;
    case Action::kSuspendAll:
      return suspend_all(kSuspension);
    case Action::kPartition:
      return partition(random);
    case Action::kBreakLink:
      return break_link(random, [&](NodeSet /*faulty*/) { last(random, 60s); });
    case Action::kLoseObject:
      return lose_object(random);
    case Action::kDeposeLeaders:
      return depose_leaders(random);
    case Action::kSlowNetwork:
      network_.set_latency_max(random_time(random, 5ms, 400ms));
      last(random, 20s);
      return network_.set_latency_max(1ms);
    case Action::kResetConnections:
      return network_.reset_connections(any_member(random).address());
    case Action::kDamageLog:
      return crash(random, random.chance(30), [&, is_first = true](Machine& victim) mutable {
        if (std::exchange(is_first, false) || random.chance(20)) damage_log(victim, random);
      });
    case Action::kDamageMostLogs:
      return damage_most_logs(random);
    case Action::kDamageMetadata:
    case Action::kLoseDisk:
    case Action::kRollBackDisk:
      return lose_metadata(action, random);
    case Action::kJumpClock:
    case Action::kJumpClockWhileDown:
      return jump_clocks(action == Action::kJumpClockWhileDown, random);
    case Action::kBucketOutage:
    case Action::kBadBucket:
      bucket_.faults = {.is_down = action == Action::kBucketOutage,
                        .latency_max = random_time(random, 30ms, 2s),
                        .failure_percent = static_cast<unsigned>(random.below(30)),
                        .has_short_pages = true};
      last(random, 40s);
      journal_.trace("bucket", "works again");
      bucket_.faults = {.has_short_pages = true};
      return;
    default:
      return disturb_disk(action, random);
  }
}

void World::end_faults() {
  journal_.trace("world", "the faults end");
  has_faults_ = false;
  scheduler_.wake_all(&has_faults_);
  scheduler_.set_options({.preemption_period = plan_.scheduling.preemption_period});
  for (Machine& machine : machines_) machine.clock().wall_drifts = false;
}

}  // namespace lynxdb::simulation
