#include "cluster/membership/joiner.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "cluster/membership/raft_metadata.h"
#include "cluster/membership/waiting.h"
#include "platform/base/check.h"
#include "platform/base/rare_path.h"

namespace lynxdb::cluster {
namespace {

bool may_be_ahead(const SeedAnswer& answer, std::uint64_t own_process, raft::EntryId last) {
  if (!answer.introduction) return true;
  const Introduction& seed = *answer.introduction;
  if (seed.process_id == own_process || seed.is_joining) return false;
  return !seed.in_group ||
         std::pair(seed.last.term, seed.last.index) > std::pair(last.term, last.index);
}

}  // namespace

Generation newest_generation(const std::string& cluster_id,
                             const std::vector<SeedAnswer>& answers) {
  Generation newest = 0;
  for (const SeedAnswer& answer : answers)
    if (answer.introduction && answer.introduction->cluster_id == cluster_id)
      newest = std::max(newest, generation_of(answer.introduction->last));
  return newest;
}

Result<> Joiner::resume(Result<MemberFiles> member) {
  const Introduction own = host_.introduction();
  const std::string& cluster_id = own.cluster_id;
  if (!cluster_id.empty()) generation_min_ = options_.stored_generation(cluster_id);
  if (!member) {
    refuse_files("this node's metadata is damaged: " + member.error().message);
    return {};
  }
  opened_ = std::move(member->opened);
  // A node that was interrupted while founding or joining asks the others again.
  if (opened_->is_empty) return {};
  const std::vector<SeedAnswer> answers = host_.ask_seeds();
  TRY(check_no_twins(member->id, answers));
  generation_min_ =
      std::max(generation_min_, newest_generation(host_.introduction().cluster_id, answers));
  if (is_superseded(member->id, member->last, generation_min_)) {
    refuse_files(kSuperseded);
    return {};
  }
  if (!cluster_id.empty()) committed_version_ = options_.stored_version(cluster_id);
  if (opened_->was_cut) base::reached<"raft: end of the log cut off">();
  expects_peers_ = std::ranges::any_of(answers, [&](const SeedAnswer& answer) {
    return may_be_ahead(answer, own.process_id, member->last);
  });
  if (opened_->was_cut)
    options_.log(Severity::kWarning,
                 "metadata: the end of the Raft log was unreadable and has been cut; this node "
                 "votes again once it has heard from a leader or from all other voters");
  return start_group(member->id);
}

// Before this member says anything: a seed, or whoever lives where the others know this member; and
// whether it is new enough to go on with them.
Result<> Joiner::check_no_twins(raft::NodeId own_id, const std::vector<SeedAnswer>& answers) {
  const Introduction own = host_.introduction();
  std::set<std::string> others;
  for (const SeedAnswer& answer : answers) {
    TRY(check_no_twin(own, answer));
    if (!answer.introduction) continue;
    if (answer.introduction->cluster_id == own.cluster_id)
      TRY(base::check_known(answer.introduction->feature_level, own.knows_level));
    for (const Peer& peer : answer.introduction->members)
      if (peer.raft_id == own_id) others.insert(peer.address);
  }
  for (const SeedAnswer& answer : answers) others.erase(answer.address);
  for (const std::string& address : others) {
    const auto answer = links_.hello(address, own, in(kSeedTimeout));
    if (answer) TRY(check_no_twin(own, {.address = address, .introduction = *answer}));
  }
  return {};
}

void Joiner::form() {
  const std::vector<SeedAnswer> answers = host_.ask_seeds();
  auto decision = decide_forming(host_.introduction(), answers);
  if (!decision) return host_.give_up(decision.error());
  if (!unusable_.empty() && decision->kind != FormingDecision::Kind::kJoin)
    return host_.note(why_not_admitted(answers), ErrorCause::kNone);
  Result<> done;
  switch (decision->kind) {
    case FormingDecision::Kind::kWait:
      return host_.note(decision->why, decision->cause);
    case FormingDecision::Kind::kFound:
      for (const SeedAnswer& answer : answers)
        if (!answer.introduction && options_.may_be_member(answer.address))
          return host_.note("waiting for seeds: " + answer.address +
                                " is running, but there is no TLS connection to it yet",
                            ErrorCause::kNone);
      done = found_group(*decision);
      break;
    case FormingDecision::Kind::kJoin:
      done = unusable_.empty() ? join_group(*decision) : rejoin_group(*decision, answers);
      break;
  }
  if (done) return;
  const Error& error = done.error();
  if (is_not_leader(error)) return host_.note(why_not_admitted(answers), ErrorCause::kNone);
  host_.note(error.one_line(), error.cause);
}

Result<> Joiner::found_group(const FormingDecision& decision) {
  LYNXDB_CHECK(unusable_.empty() && decision.founders.is_voter(decision.founder));
  TRY(save_member_id(files_, member_directory(options_.directory), decision.founder));
  TRY(opened_->disk->found(decision.founders));
  opened_->restored.snapshot.configuration = decision.founders;
  opened_->is_empty = false;
  options_.log(Severity::kInfo,
               fmt::format("metadata: founding a group of {} as member {}",
                           decision.founders.voters.size(), decision.founder.value()));
  return start_group(decision.founder, /*is_new_group=*/true);
}

// The id, and that there is a cluster, are on the disk before anybody hears of it: however this
// ends, the node will not found a group, nor come with yet another id.
Result<> Joiner::join_group(const FormingDecision& decision) {
  TRY(host_.remember_cluster(decision.cluster_id));
  const std::string directory = member_directory(options_.directory);
  raft::NodeId id = TRY(read_member_id(files_, directory));
  const raft::NodeId before = decision.founder == raft::kNobody ? id : decision.founder;
  if (id.value() <= kFounderIdMax) {
    id = random_member_id();
    TRY(save_member_id(files_, directory, id));
  }
  LYNXDB_CHECK(id.value() > kFounderIdMax);
  TRY(ask_to_join(decision.contacts, id, before.value() <= kFounderIdMax ? before : raft::kNobody));
  options_.log(Severity::kInfo, fmt::format("metadata: joined cluster {} as member {}",
                                            decision.cluster_id, id.value()));
  return start_group(id);
}

Result<> Joiner::ask_to_join(const std::vector<std::string>& contacts, raft::NodeId own,
                             raft::NodeId replaces) {
  constexpr std::chrono::milliseconds kJoinTimeout{3000};
  const Introduction self = host_.introduction();
  const JoinRequest request{.node_name = options_.node_name,
                            .incarnation = self.incarnation,
                            .cluster_id = self.cluster_id,
                            .raft_id = own,
                            .replaces = replaces,
                            .address = host_.address(),
                            .meta = options_.may_vote,
                            .knows_level = options_.knows_level};
  Error last = not_leader();
  for (const std::string& contact : contacts) {
    auto joined = links_.join(contact, request, in(kJoinTimeout));
    if (!joined) {
      last = std::move(joined).error();
      // Removed, or in need of another id: nobody will say otherwise.
      if (last.code == ErrorCode::kNotFound || last.code == ErrorCode::kInvalidArgument)
        return last;
      continue;
    }
    for (const Peer& peer : joined->members)
      if (peer.raft_id != own) addresses_.meet(peer.raft_id, peer.address);
    return {};
  }
  return last;
}

Result<> Joiner::start_group(raft::NodeId raft_id, bool is_new_group) {
  RaftGroupOptions options = options_.group;
  options.raft.id = raft_id;
  if (!is_new_group)
    options.raft.restart_patience_ticks =
        static_cast<std::uint32_t>(options_.restart_patience / options.tick);
  options.raft.log_was_cut = was_cut_ = opened_->was_cut;
  options.raft.expects_peers = expects_peers_;
  options.committed_version = committed_version_;
  // The group outlives this object.
  options.send = [&links = links_](const raft::Message& message) { links.send(message); };
  options.failed = [&host = host_](const Error& error) { host.give_up(error); };
  std::shared_ptr<RaftGroup> group =
      TRY(RaftGroup::start(*std::exchange(opened_, std::nullopt), std::move(options)));
  host_.adopt(raft_id, std::move(group));
  return {};
}

void Joiner::refuse_files(std::string why) {
  base::reached<"raft: damaged files, rejoins as a new member">();
  opened_.reset();
  options_.log(Severity::kWarning,
               "metadata: " + why + "; the node keeps its events, and rejoins as a new member");
  unusable_ = std::move(why);
}

// The files stay in place until a leader has admitted this node: without one, they may be needed.
Result<> Joiner::rejoin_group(const FormingDecision& decision,
                              const std::vector<SeedAnswer>& answers) {
  std::vector<std::string> contacts;
  for (const SeedAnswer& answer : answers) {
    const bool is_contact = std::ranges::count(decision.contacts, answer.address) > 0;
    if (is_contact && generation_of(answer.introduction->last) >= generation_min_)
      contacts.push_back(answer.address);
  }
  if (contacts.empty()) return not_leader();
  TRY(host_.remember_cluster(decision.cluster_id));
  TRY(ask_to_join(contacts, rejoining_as_, decision.founder));
  const auto begin = [this]() -> Result<> {
    TRY(set_member_files_aside(files_, options_.directory));
    opened_ = TRY(open_member_files(files_, options_.directory)).opened;
    TRY(save_member_id(files_, member_directory(options_.directory), rejoining_as_));
    return start_group(rejoining_as_);
  };
  if (const auto begun = begin(); !begun) {
    host_.give_up(begun.error());
    return begun;
  }
  unusable_.clear();
  options_.log(Severity::kWarning,
               fmt::format("metadata: rejoined cluster {} as member {}; the old files are in {}",
                           decision.cluster_id, rejoining_as_.value(),
                           old_member_directory(options_.directory)));
  return {};
}

std::string Joiner::why_not_admitted(const std::vector<SeedAnswer>& answers) const {
  std::vector<std::string> holders;
  for (const SeedAnswer& answer : answers)
    if (answer.introduction && answer.introduction->in_group && !answer.introduction->is_joining)
      holders.push_back(answer.introduction->node_name);
  const std::string where =
      holders.empty()
          ? "a node that still has its data_dir; otherwise add a running node to cluster.seeds"
          : fmt::format("{}", fmt::join(holders, " or "));
  return fmt::format(
      "{}waiting for a metadata leader to admit this node; if most nodes have lost their "
      "metadata, run `lynxdb cluster recover` on {}",
      unusable_.empty() ? "" : unusable_ + "; ", where);
}

// Until the group's log says that this node belongs to it: the leader that took it in may have died
// before anybody knew. Members that hear of no leader ask as well: they may have been removed.
void Joiner::ask_again(const RaftView& view) {
  constexpr std::chrono::milliseconds kPatience{3000};
  const auto now = base::steady_now();
  if (view.leader != raft::kNobody) lonely_since_ = now;
  const bool is_member = view.members.is_member(host_.raft_id());
  if (view.leader != raft::kNobody || (is_member && now < lonely_since_ + kPatience)) return;
  lonely_since_ = now;
  std::vector<std::string> contacts = sorted_seeds(options_.seeds);
  std::erase(contacts, host_.address());
  const auto asked = ask_to_join(contacts, host_.raft_id(), raft::kNobody);
  if (asked) return;
  if (asked.error().code == ErrorCode::kNotFound) host_.give_up(asked.error());
  if (asked.error().code != ErrorCode::kInvalidArgument) return;
  if (const auto begun = begin_anew(); !begun) host_.give_up(begun.error());
}

// A founder that had to give way, because it was taken for gone: its id is nobody's any more. What
// it has of the log stays; under a new id it never voted.
Result<> Joiner::begin_anew() {
  const std::string directory = member_directory(options_.directory);
  const raft::NodeId id = random_member_id();
  options_.log(
      Severity::kWarning,
      fmt::format(
          "metadata: member {} was replaced by another node: this node rejoins as member {}",
          host_.raft_id().value(), id.value()));
  TRY(save_member_id(files_, directory, id));
  host_.group()->stop();
  opened_ = TRY(RaftDisk::open(files_, {.directory = directory}));
  return start_group(id);
}

void Joiner::forget_cut() {
  if (was_cut_) was_cut_ = !RaftDisk::forget_cut(files_, member_directory(options_.directory));
}

}  // namespace lynxdb::cluster
