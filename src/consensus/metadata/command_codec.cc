#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "consensus/metadata/cluster_codec.h"
#include "consensus/metadata/command.h"
#include "consensus/metadata/segment_codec.h"
#include "platform/base/check.h"
#include "platform/base/field_codec.h"

namespace lynxdb::metadata {

using base::MaybeConst;

void layout(std::same_as<base::FieldWriter> auto& io, const ApiKey& key) {
  put_api_key(key, io.out);
}
void layout(std::same_as<base::FieldReader> auto& io, ApiKey& key) { key = read_api_key(io.in); }
void layout(std::same_as<base::FieldWriter> auto& io, const SavedSearch& search) {
  put_saved_search(search, io.out);
}
void layout(std::same_as<base::FieldReader> auto& io, SavedSearch& search) {
  search = read_saved_search(io.in);
}

void layout(auto& io, MaybeConst<CreateCluster> auto& command) {
  io(command.cluster_id, command.partition_count);
}
void layout(auto& io, MaybeConst<RestoreCluster> auto& command) {
  io(command.cluster_id, command.replication_factor, command.min_isr, command.left);
}
void layout(auto& io, MaybeConst<CommitFlush::Advance> auto& advance) {
  io(advance.partition, advance.leader_epoch, advance.expected_offset, advance.flushed_offset);
}
void layout(auto& io, MaybeConst<CommitFlush> auto& command) {
  io(command.partitions, command.segments);
}
void layout(auto& io, MaybeConst<ReplaceSegments> auto& command) {
  io(command.removed, command.added);
}
void layout(auto& io, MaybeConst<EraseRows> auto& command) {
  io(command.segment, command.object_key, command.rest, command.changes);
}
void layout(auto& io, MaybeConst<DropSegments> auto& command) { io(command.removed); }

template <typename Io>
void layout(Io& io, MaybeConst<RegisterNode> auto& command) {
  io(command.name);
  io.fixed(command.incarnation, command.roles);
  io(command.raft_id, command.cluster_address, command.http_address, command.expected_epoch);
  // The two exclude each other in the bytes. The second is from feature level 9 on.
  bool is_verified = command.log_is_whole && !command.has_restarted;
  bool has_restarted = command.log_is_whole && command.has_restarted;
  io.flags(is_verified, has_restarted);
  io.require(!is_verified || !has_restarted);
  if constexpr (Io::kReads) {
    command.log_is_whole = is_verified || has_restarted;
    command.has_restarted = has_restarted;
  }
}
void layout(auto& io, MaybeConst<FenceNode> auto& command) { io(command.node, command.epoch); }
void layout(auto& io, MaybeConst<UnfenceNode> auto& command) { io(command.node, command.epoch); }
void layout(auto& io, MaybeConst<RemoveNode> auto& command) { io(command.node); }
void layout(auto& io, MaybeConst<DrainNode> auto& command) { io(command.node, command.draining); }
void layout(auto& io, MaybeConst<SetZone> auto& command) {
  io(command.node, command.epoch, command.zone);
}

void layout(auto& io, MaybeConst<ChangeIsr::Member> auto& member) { io(member.node, member.epoch); }
void layout(auto& io, MaybeConst<ChangeIsr> auto& command) {
  io(command.partition, command.leader_epoch, command.partition_epoch, command.isr);
}
void layout(auto& io, MaybeConst<AssignReplicas> auto& command) {
  io(command.partition, command.partition_epoch, command.replicas);
}
void layout(auto& io, MaybeConst<MoveLeader> auto& command) {
  io(command.partition, command.leader_epoch, command.to);
}
void layout(auto& io, MaybeConst<AcceptLoss> auto& command) {
  io(command.partition, command.partition_epoch, command.leader);
}
void layout(auto& io, MaybeConst<ElectLeaders::Election> auto& election) {
  io(election.partition, election.partition_epoch, election.leader, election.node_epoch,
     election.log_end, election.compared, election.accepts_loss);
  flag_and_epochs_layout(io, election.suspects_loss, election.epochs);
}
void layout(auto& io, MaybeConst<ElectLeaders> auto& command) { io(command.elections); }
void layout(auto& io, MaybeConst<WantRebalance> auto& command) { io(command.wanted); }
void layout(auto& io, MaybeConst<SetReplication> auto& command) {
  io(command.replication_factor, command.min_isr);
}

void layout(auto& io, MaybeConst<RaiseFeatureLevel> auto& command) {
  io(command.level);
  if (command.level >= base::FeatureLevel::kShipperEvents) io(command.upgraded_ns);
  if (command.level < base::FeatureLevel::kLevel11 || !io.has_more(command.enforces_keys)) return;
  io(command.enforces_keys);
  io.require(command.enforces_keys);
}
void layout(auto& io, MaybeConst<CreateKey> auto& command) {
  io(command.key, command.only_as_first);
}
void layout(auto& io, MaybeConst<RevokeKey> auto& command) {
  io(command.hash);
  io.fixed(command.time_ns);
}
void layout(auto& io, MaybeConst<NoteKeyUse> auto& command) {
  io(command.hashes);
  io.fixed(command.time_ns);
}
void layout(auto& io, MaybeConst<SaveSearch> auto& command) {
  io(command.search, command.replaces);
}
void layout(auto& io, MaybeConst<DeleteSearch> auto& command) { io(command.id); }
void layout(auto& io, MaybeConst<ChangeRecords> auto& command) { io(command.changes); }

namespace {

// The second tags of commands that were extended.
constexpr std::uint8_t kCreateReplicatedCluster = 5;
constexpr std::uint8_t kRestoreWithSearches = 23;
constexpr std::uint8_t kCommitFlushWithIds = 29;
constexpr std::uint8_t kDropBesideImmutable = 30;

struct CommandTag {
  std::uint8_t tag;
  Command blank;
};

// Never given another meaning: old logs hold them. The record log around a command carries the crc.
std::span<const CommandTag> command_tags() {
  static const auto* const tags = new std::vector<CommandTag>{
      {1, CreateCluster{}},
      {2, CommitFlush{}},
      {3, ReplaceSegments{}},
      {4, DropSegments{}},
      {kCreateReplicatedCluster, CreateCluster{}},
      {6, RegisterNode{}},
      {7, FenceNode{}},
      {8, UnfenceNode{}},
      {9, RemoveNode{}},
      {10, ChangeIsr{}},
      {11, AssignReplicas{}},
      {12, MoveLeader{}},
      {13, AcceptLoss{}},
      {14, DrainNode{}},
      {15, WantRebalance{}},
      {16, RestoreCluster{}},
      // From feature level 2 on.
      {17, RaiseFeatureLevel{}},
      // From feature level 4 on.
      {18, CreateKey{}},
      {19, RevokeKey{}},
      {20, NoteKeyUse{}},
      // From feature level 5 on.
      {21, SaveSearch{}},
      {22, DeleteSearch{}},
      {kRestoreWithSearches, RestoreCluster{.cluster_id = {}, .with_searches = true}},
      // From feature level 8 on.
      {24, ChangeRecords{}},
      {25, SetZone{}},
      {26, SetReplication{}},
      {27, EraseRows{}},
      // From feature level 9 on.
      {28, ElectLeaders{}},
      // From feature level 11 on.
      {kCommitFlushWithIds, CommitFlush{}},
      {kDropBesideImmutable, DropSegments{}},
  };
  return *tags;
}

// The oldest that has room for it.
std::uint8_t tag_of(const Command& command) {
  if (const auto* create = std::get_if<CreateCluster>(&command);
      create != nullptr && (create->replication_factor != 1 || create->min_isr != 1))
    return kCreateReplicatedCluster;
  if (const auto* restore = std::get_if<RestoreCluster>(&command);
      restore != nullptr && restore->with_searches)
    return kRestoreWithSearches;
  if (const auto* flush = std::get_if<CommitFlush>(&command);
      flush != nullptr && !flush->changes.empty())
    return kCommitFlushWithIds;
  if (const auto* drop = std::get_if<DropSegments>(&command);
      drop != nullptr && drop->immutable_revision != 0)
    return kDropBesideImmutable;
  const auto first = std::ranges::find(command_tags(), command.index(),
                                       [](const CommandTag& each) { return each.blank.index(); });
  LYNXDB_CHECK(first != command_tags().end());
  return first->tag;
}

void command_layout(auto& io, auto& command, std::uint8_t tag) {
  std::visit([&](auto& one) { io(one); }, command);
  if (tag == kCreateReplicatedCluster) {
    auto& create = std::get<CreateCluster>(command);
    io(create.replication_factor, create.min_isr);
  } else if (tag == kCommitFlushWithIds) {
    auto& changes = std::get<CommitFlush>(command).changes;
    io(changes);
    io.require(!changes.empty());
  } else if (tag == kDropBesideImmutable) {
    io(std::get<DropSegments>(command).immutable_revision);
  }
}

Error corrupt(std::string_view what) {
  return Error{ErrorCode::kCorruption, "metadata command: " + std::string(what)};
}

}  // namespace

std::string cluster_id_of(const Command& command) {
  if (const auto* create = std::get_if<CreateCluster>(&command)) return create->cluster_id;
  if (const auto* restore = std::get_if<RestoreCluster>(&command)) return restore->cluster_id;
  return "";
}

void encode(const Command& command, std::string& out) {
  const std::uint8_t tag = tag_of(command);
  base::FieldWriter write{out};
  write.fixed(tag);
  command_layout(write, command, tag);
}

Result<Command> decode_command(std::string_view bytes) {
  base::ByteReader in(bytes);
  const auto tag = in.fixed<std::uint8_t>();
  if (tag == 0) return corrupt("unknown command 0");
  const auto known = std::ranges::find(command_tags(), tag, &CommandTag::tag);
  if (known == command_tags().end())
    return base::too_new("metadata command " + std::to_string(tag));
  Command command = known->blank;
  base::FieldReader read{in};
  command_layout(read, command, tag);
  // Before the length is judged, since a newer level may bring more fields.
  if (const auto* raise = std::get_if<RaiseFeatureLevel>(&command)) TRY(check_known(raise->level));
  if (in.failed() || in.remaining() != 0) return corrupt("wrong length");
  return command;
}

}  // namespace lynxdb::metadata
