// One run: a cluster under load and faults, and then the checks of what is left.
#pragma once

#include <deque>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "server/cluster/cluster_admin.h"
#include "storage/backup/repository.h"
#include "tests/simulation/machine.h"
#include "tests/simulation/plan.h"
#include "tests/simulation/view_model.h"

namespace lynxdb::simulation {

// Never destroyed. Its threads belong to the scheduler's first process, so nothing preempts them.
class World {
 public:
  World(const Plan& plan, Scheduler& scheduler, Journal& journal);

  // Leaves out the steps with these numbers. A failed check ends the real process.
  void run(const std::set<std::size_t>& skipped_steps);

 private:
  using Machines = std::vector<Machine*>;
  struct Batch {
    std::string id;  // Empty: it is sent only once.
    std::vector<EventId> events{};
    std::vector<std::string> hosts{};
  };
  struct TableWrite {
    Time sent_at{};
    Time acknowledged_at = kNever;
  };
  struct Backup {
    std::string id;
    Reading reading;
    std::vector<Event> events;  // As the model knew them then.
    std::vector<metadata::View> views;
  };

  // world.cc: the cluster, and what its metadata shows.
  Machine& add_machine();
  Machine& add_clone(Machine& original);
  Machine::Options machine_options(std::size_t number, Bucket& bucket, Switch& network);
  void observe(const metadata::StatePtr& state);
  void observe_segments(const metadata::State& state);
  void observe_partitions(const metadata::State& state);
  void observe_deletes(const metadata::State& state);
  void check_removal(const std::string& key);
  NodeSet set_of(const metadata::State& state, const std::vector<metadata::NodeId>& nodes) const;
  bool is_serving(const std::string& name) const;
  bool is_settled() const;
  Machine& any_member(base::Random& random) const;
  // False if the time ran out first.
  bool await(Time timeout, const std::function<bool()>& is_done);
  void perform(const Step& step);

  // clients.cc
  void run_writer(std::uint64_t seed);
  void send_burst(Machine& machine, std::uint64_t partition, Time gap_max, base::Random& random);
  void run_reader(std::uint64_t seed);
  // `host`: that of all its events, unless it is empty.
  Batch make_batch(base::Random& random, std::string host = "");
  std::string host_in(std::uint64_t partition) const;
  Result<> send(Machine& machine, const Batch& batch, Time timeout);
  void acknowledge(const Batch& batch, Time began_at);
  void check_replicated(EventId id, std::string_view what);
  NodeSet isr_of(const metadata::State& state, std::uint32_t partition) const;
  bool may_have_erased() const;
  Result<Reading> read(Machine& machine);
  Result<Verdict> read_and_judge(Machine& machine);
  Result<server::Health> health_of(Machine& machine);
  void check_reported(Machine& machine, Result<Verdict> first);

  // faults.cc
  void inject(Action action, base::Random& random);
  Machines choose_victims(base::Random& random, std::string_view fault);
  void crash(base::Random& random, bool cuts_power,
             const std::function<void(Machine&)>& while_down);
  void note_torn_write();
  bool may_lose_quorum() const;
  void take_down(Machine& machine, base::Random& random, bool cuts_power);
  void harm_disk(Machine& machine, const std::function<void()>& harm);
  // `harm` returns the file of the log that it has cut, or "".
  void lose_copies(Machine& machine, const std::function<std::string()>& harm);
  void damage_log(Machine& machine, base::Random& random);
  void damage_most_logs(base::Random& random);
  Machine* choose_for_metadata_loss(base::Random& random);
  void await_repair(Machine& machine);
  void lose_metadata(Action action, base::Random& random);
  void partition(base::Random& random);
  // `meanwhile` gets the nodes at fault.
  void break_link(base::Random& random, const std::function<void(NodeSet)>& meanwhile);
  Machine* leader_of(metadata::PartitionId partition) const;
  void depose_leaders(base::Random& random);
  void disturb_disk(Action action, base::Random& random);
  void jump_clocks(bool while_down, base::Random& random);
  void suspend_all(Time duration);
  // Ends early when the faults do.
  void last(base::Random& random, Time longest);
  void end_faults();

  // operations.cc
  void operate(Action action, base::Random& random);
  Result<server::ClusterPlan> administer(Machine& machine, const server::ClusterWish& wish);
  void remove_node(bool drains, base::Random& random);
  void update_seeds();
  void change_replication(base::Random& random);
  void set_everywhere(const std::string& key, const std::string& value, base::Random& random);
  void undo_delete(Machine& machine, std::size_t number, const std::string& id);
  void delete_events(bool undoes, base::Random& random);
  void take_backup(bool is_slow, base::Random& random);
  Time prolong_backup(const std::string& id, Time pinned_at, base::Random& random);
  void accept_loss(Machine& machine);

  // views.cc
  std::vector<metadata::View> views_in(const metadata::State& state);
  void observe_views(const metadata::State& state);
  void run_view_owner(std::uint64_t seed);
  void edit_some_view(std::size_t position, base::Random& random);
  void drop_index(base::Random& random);
  void run_view_reader(std::uint64_t seed);
  // `backup`: the one that the machine was restored from, or null.
  Result<Verdict> read_and_judge_view(Machine& machine, const std::string& name, const Model& model,
                                      const Reading* backup);
  void check_view(Machine& machine, const std::string& name, const Model& model,
                  const Reading* backup);
  void check_views();

  // tables.cc
  void write_table(base::Random& random);
  // It must be a version that was current at some time from `since` on.
  void check_table(Machine& machine, Time since);

  // lost_objects.cc
  std::set<std::string> listed_objects() const;
  bool names_lost_object(std::string_view text) const;
  bool note_remainder(const metadata::SegmentEntry& segment);
  void lose_object(base::Random& random);
  // Ids by key.
  static Result<std::map<std::string, metadata::SegmentId>> find_bad_objects(Machine& machine);
  Result<> repair_object(const std::string& key, const Bucket::Object& copy, base::Random& random);

  // drills.cc
  void run_drill();
  void check_works_around_link(NodeSet faulty);
  void stop_voters();
  void roll_back_all();
  void recover_from(Machine& survivor);
  void run_clone();
  void write_and_flush();

  // final_checks.cc
  static Result<std::vector<server::ClusterProblem>> problems_of(Machine& machine);
  bool has_all_voters();
  static bool reports(Machine& machine, std::string_view cause);
  static bool reaches_leader(Machine& machine);
  bool has_lost_quorum();
  bool accept_clock(Machine& machine);
  void await_accepted_clock();
  void await_recovery();
  std::string why_unhealthy();
  std::string what_is_wrong();
  void follow_recovery_guide();
  void check_every_node();
  void check_voters();
  void check_expiry();
  bool is_erasing() const;
  void check_erasure();
  void check_no_trace_of(EventId id, std::size_t deletion);
  // False if there was no orphan.
  bool await_orphan_collection(const std::function<void()>& after_suspension);
  void check_garbage();
  void check_backup(const Backup& backup);
  void check_rebuild();

  const Plan& plan_;
  Scheduler& scheduler_;
  Journal& journal_;
  base::Random random_;
  Model model_;
  Switch network_;
  Switch clone_network_{scheduler_, plan_.seed};
  Bucket bucket_;
  Bucket backup_bucket_;
  std::deque<Bucket> restore_buckets_;
  std::map<std::string, std::string> settings_;  // For machines that are added.
  std::deque<Machine> machines_;
  Machines members_;  // The machines that are meant to run.

  metadata::StatePtr state_;      // The newest that any node has applied.
  std::vector<NodeSet> in_sync_;  // By partition, in that state.
  std::set<std::string> seen_segments_;
  // Events that were acknowledged or read without these in-sync replicas, which must be leaving.
  std::map<EventId, NodeSet> unreplicated_;

  // By name and time of creation.
  std::map<std::pair<std::string, std::int64_t>, ViewModel> view_models_;
  std::set<std::string> view_parts_;  // The keys that `state_` lists.
  // Also earlier ones, since replaced parts wait for garbage collection.
  std::multimap<std::string, ViewStatus> uncorrected_views_;

  Machines last_victims_;
  bool has_faults_ = true;
  bool writers_go_on_ = true;
  std::size_t lulls_ = 0;  // The writers pause while there is one.
  std::size_t running_writers_ = 0;
  std::size_t running_steps_ = 0;
  std::uint64_t batches_ = 0;
  std::uint32_t lowest_min_isr_;
  bool is_changing_members_ = false;  // Or a voter is being repaired.
  std::size_t failing_disks_ = 0;
  bool has_acknowledged_ = false;
  bool is_suspended_ = false;
  Time suspended_for_{0};
  NodeSet rolled_back_ = 0;
  bool is_rolled_back_ = false;  // All nodes, so their metadata does not count.
  Time accepts_loss_until_{0};
  std::set<std::uint32_t> harmed_partitions_;  // A fault has destroyed a copy of these.
  NodeSet changing_members_ = 0;               // Those that is_changing_members_ is about.
  NodeSet absent_at_tear_ = 0;                 // They may have had no metadata when a write tore.
  std::set<std::string> lost_objects_;         // Also those that were repaired since.
  // The key under which each segment that is being given up is listed, by its checksum.
  std::map<std::uint32_t, std::string> given_up_;
  std::vector<TableWrite> table_writes_;
  std::vector<Backup> backups_;
};

}  // namespace lynxdb::simulation
