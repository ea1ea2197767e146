// A node's copy of the alert rules, their states and the silences.
//
// The evaluating node changes states here first and commits them afterwards. Each commit is
// conditional on the record that the state descends from, so if two nodes evaluate at once, one of
// them loses its uncommitted work, none of which has been sent.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "consensus/metadata/records.h"
#include "consensus/metadata/state.h"
#include "platform/base/clock.h"
#include "services/alerts/evaluate.h"
#include "services/alerts/redact.h"
#include "services/auth/person.h"
#include "services/auth/role.h"

namespace lynxdb::alerting {

using RulePtr = std::shared_ptr<const alerts::Rule>;

// While a redaction is due, the rule is not evaluated, and its state is neither committed nor sent.
enum class RedactionStep : std::uint8_t { kNone, kDue, kUncommitted };

struct RuleSlot {
  std::string audience{};
  RulePtr rule{};  // Has only its names once it is deleted.
  bool is_deleted = false;
  bool from_apply = false;
  std::string author{};
  bool is_by_person = false;
  bool is_paused = false;         // Its author may no longer run it.
  Result<std::string> reads{""};  // See auth::rule_reads().

  std::optional<alerts::State> state{};  // Empty until the rule has a cursor.
  std::uint64_t revision = 0;            // Of the stored state; 0 if there is none.
  // Changes when the rule or the state is replaced, which voids the results of running queries.
  std::uint64_t generation = 0;

  std::vector<alerts::HistoryEntry> history{};  // Not yet committed.
  bool must_commit = false;
  bool is_committing = false;
  std::int64_t committed_tick_ns = 0;
  std::string commit_error{};
  std::set<std::string> sendable{};  // Notices that were committed as their receiver's oldest.
  std::set<std::string> offered{};   // Those of them that were handed over for delivery.
  bool has_new_firing_set = false;
  std::map<alerts::Labels, std::vector<std::string>> samples{};  // Of firing alerts, as last sent.

  // Of a recording rule's last request (notify/remote_write.h), unless this node does not know
  // them.
  std::optional<std::vector<std::string>> written_series{};
  std::uint32_t write_retries = 0;
  bool skips_samples = false;  // Its last written tick did.

  RedactionStep redaction = RedactionStep::kNone;
  // Changes when the state is reloaded or redacted, which voids messages that were made from it.
  std::uint64_t offer_epoch = 0;

  bool is_evaluating = false;
  bool is_redacting = false;
  bool is_replaying = false;
  bool is_slow = false;
  bool is_behind = false;              // An event rule has more of the log to read.
  query::LogPosition costly_before{};  // As in TickResult.
  std::int64_t failed_tick_ns = 0;
  std::int64_t queued_ns = 0;  // Since when its evaluation has waited for a thread, or 0.
  base::Clock::Monotonic retry_at{};
  base::Clock::Monotonic replay_at{};
  base::Clock::Monotonic redact_at{};
  base::Clock::Monotonic offer_at{};  // After a receiver's queue was full.

  // A state without changes is still committed this often, to bound the work after a failover.
  std::int64_t checkpoint_ns() const;
  // Whether it has waited for a thread for longer than its interval, and not just for a moment.
  bool is_backlogged(std::int64_t now_ns) const;
  // What a viewer must be able to read to see its state.
  std::string_view state_reads() const { return state ? state->reads : std::string_view(); }
};

using RuleSlotPtr = std::shared_ptr<RuleSlot>;

// Not thread-safe.
class RuleTable {
 public:
  using Key = std::pair<std::string, std::string>;  // State name and audience.

  struct Commit {
    std::vector<metadata::RecordChange> changes{};
    struct Part {
      RuleSlotPtr slot;
      std::size_t history_entries = 0;
      std::set<std::string> sendable{};
      std::int64_t tick_ns = 0;
    };
    std::vector<Part> parts{};  // One for each change.
  };

  // Takes over new definitions and silences, and the states that others have written.
  void sync(const metadata::Records& records);
  // Pauses the rules of revoked keys, whether or not their records say so yet, and those of
  // people who have lost their rights. `group_rules` is null unless keys are enforced.
  void follow_keys(const metadata::State& state, const auth::GroupRulesPtr& group_rules);
  // True if sync() would not have to parse any rule.
  bool has_rules_of(const metadata::Records& records) const;
  // True if other nodes cannot yet see the latest transition of some rule.
  bool has_uncommitted_changes() const;
  // Forgets all uncommitted work. The next sync() reloads the states.
  void reset();
  // True if another node has replaced a state whose notices were on offer here. They may be
  // outdated, so all offers are withdrawn, and the caller must empty the dispatcher.
  bool withdraw_superseded_offers();

  // Makes every slot due for redaction, and withdraws all offers: the caller must empty the
  // dispatcher. kEverything stays in force until end_redaction(), also for states loaded meanwhile.
  void begin_redaction(alerts::Redaction redaction);
  void end_redaction() { redaction_ = alerts::Redaction::kAnnotations; }
  alerts::Redaction redaction() const { return redaction_; }
  // One whose redacted state is not committed yet, or null.
  const RuleSlot* unredacted_slot() const;

  // What is due, up to about `bytes_max`. A state that exceeds the quota gets a `commit_error`.
  Commit begin_commit(std::size_t bytes_max);
  // `stored`: the records afterwards, or null if the commit failed. Returns the committed history.
  std::vector<std::pair<RuleSlotPtr, alerts::HistoryEntry>> end_commit(
      Commit commit, const metadata::Records* stored);

  // Keeps the state in step with the rule's roles. Alerts that the new ones would not have shown
  // are ended, and their recoveries go to the old receivers.
  void follow_roles(RuleSlot& slot, std::int64_t now_ns) const;
  // For a transition of a slot that has a state.
  alerts::Step step(RuleSlot& slot, std::int64_t now_ns) const;
  std::vector<alerts::Silence> silences_of(const RuleSlot& slot, std::int64_t now_ns) const;

  const std::map<Key, RuleSlotPtr>& slots() const { return slots_; }
  const std::vector<alerts::Silence>& silences() const { return silences_; }
  // Stored groups that this version cannot read, and why. Their states are left alone.
  const std::map<Key, std::string>& unreadable_groups() const { return unreadable_groups_; }

 private:
  void forget_groups_with_other_queries(const metadata::Records& before);
  const std::shared_ptr<const spl2::Definitions>& definitions_of(const std::string& audience);
  void sync_rules();
  void sync_group(const metadata::Record& group);
  void sync_states();
  void sync_owners();
  RuleSlot& slot_for(const Key& key);

  metadata::Records records_;
  auth::RoleSet roles_;
  auth::GroupRulesPtr group_rules_;
  std::set<std::string> revoked_;  // Identities.
  std::optional<metadata::Version> keys_version_;
  bool must_reload_ = false;
  bool has_superseded_offers_ = false;
  alerts::Redaction redaction_ = alerts::Redaction::kAnnotations;
  std::map<std::string, std::shared_ptr<const spl2::Definitions>> definitions_;  // By audience.
  std::map<Key, std::uint64_t> group_revisions_;
  std::map<Key, std::string> unreadable_groups_;
  std::map<Key, RuleSlotPtr> slots_;
  std::vector<alerts::Silence> silences_;
};

// The slot of a state whose rule is not defined.
RuleSlot undefined_slot(const RuleTable::Key& key);

}  // namespace lynxdb::alerting
