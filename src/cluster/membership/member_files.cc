#include "cluster/membership/member_files.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "cluster/membership/forming.h"
#include "consensus/metadata/command.h"
#include "consensus/raft/raft.h"

namespace lynxdb::cluster {
namespace {

// A core that is never run: it validates the files, and reconciles the log with the snapshot.
Result<raft::Raft> idle_core(const raft::Restored& restored) {
  raft::Options options;
  options.id = raft::NodeId(1);
  return raft::Raft::create(options, raft::Random(1), restored);
}

std::optional<Identity> identity_in_log(const MemberFiles& member) {
  const auto state = replay_member_log(member);
  if (!state) return std::nullopt;
  for (const auto& [id, node] : state->nodes)
    if (node.raft_id == member.id.value())
      return Identity{node.name, node.incarnation, state->cluster_id};
  return std::nullopt;
}

}  // namespace

Result<MemberFiles> open_member_files(io::FileSystem& files, const std::string& data_directory,
                                      MemberAccess access) {
  const std::string directory = member_directory(data_directory);
  MemberFiles member;
  member.id = TRY(read_member_id(files, directory));
  // The log is created before the id is saved, and the id before anything is logged.
  member.opened = TRY(RaftDisk::open(files, {.directory = directory,
                                             .must_exist = member.id != raft::kNobody,
                                             .read_only = access == MemberAccess::kReadOnly}));
  if (member.opened.is_empty) return member;
  if (member.id == raft::kNobody)
    return Error{ErrorCode::kCorruption, directory + ": the member file is missing"};
  const bool is_founder = member.id.value() <= kFounderIdMax;
  if (is_founder && member.opened.restored.snapshot.configuration.voters.empty())
    return Error{ErrorCode::kCorruption, directory + ": the snapshot is missing"};
  auto core = idle_core(member.opened.restored);
  if (!core) return std::move(core).error().in(directory);
  member.last = core->log().last();
  member.members = core->configuration();
  return member;
}

Result<metadata::State> replay_member_log(
    const MemberFiles& member, const std::function<void(const metadata::State&)>& visit) {
  metadata::State state;
  if (!member.opened.state.empty()) state = TRY(metadata::decode_state(member.opened.state));
  if (visit) visit(state);
  const raft::Raft core = TRY(idle_core(member.opened.restored));
  for (raft::Index i = core.snapshot().last.index + 1; i <= core.log().last_index(); ++i) {
    const raft::Entry& entry = core.log().at(i);
    if (entry.kind != raft::EntryKind::kCommand) continue;
    const auto command = TRY(metadata::decode_command(entry.payload ? *entry.payload : ""));
    auto next = metadata::apply_command(state, command);
    if (!next) continue;  // Every member refused it.
    state = *std::move(next);
    if (visit) visit(state);
  }
  return state;
}

Result<Identity> open_member_identity(io::FileSystem& files, const std::string& data_directory,
                                      const std::string& node_name, const MemberFiles* member,
                                      const base::Log& log) {
  const auto found = read_identity(files, data_directory);
  const bool is_lost = !found && (found.error().code == ErrorCode::kNotFound ||
                                  found.error().code == ErrorCode::kCorruption);
  if (is_lost && member != nullptr && !member->opened.is_empty) {
    if (const auto restored = identity_in_log(*member)) {
      TRY(save_identity(files, data_directory, *restored));
      log(base::Severity::kWarning,
          found.error().message + "; restored this node's identity from its metadata");
    }
  }
  return open_identity(files, data_directory, node_name, log);
}

Result<> set_member_files_aside(io::FileSystem& files, const std::string& data_directory) {
  const std::string from = member_directory(data_directory);
  const std::string to = old_member_directory(data_directory);
  TRY(files.create_directories(from));
  std::vector<std::string> names = TRY(files.list(from));
  TRY(remove_old_member_files(files, data_directory));
  TRY(files.create_directories(to));
  // The id goes first: without it, the rest can no longer be taken for a member's files.
  std::ranges::partition(names, [](const std::string& name) { return name == "member"; });
  for (const std::string& name : names) TRY(files.rename(from + "/" + name, to + "/" + name));
  return {};
}

Result<> remove_old_member_files(io::FileSystem& files, const std::string& data_directory) {
  const std::string directory = old_member_directory(data_directory);
  const auto names = files.list(directory);
  if (!names && names.error().code == ErrorCode::kNotFound) return {};
  if (!names) return names.error();
  for (const std::string& name : *names) TRY(files.remove(directory + "/" + name));
  return {};
}

}  // namespace lynxdb::cluster
