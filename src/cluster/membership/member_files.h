// The raft directory of a node as a whole: its member id, log and snapshot, which are only usable
// together. For one thread, which must have the data directory to itself.
#pragma once

#include <functional>
#include <string>

#include "cluster/membership/identity.h"
#include "cluster/raft_disk/raft_disk.h"
#include "consensus/metadata/state.h"
#include "platform/base/log.h"
#include "platform/base/result.h"
#include "platform/io/file.h"

namespace lynxdb::cluster {

struct MemberFiles {
  raft::NodeId id;  // kNobody only if `opened.is_empty`.
  RaftDisk::Opened opened;
  raft::EntryId last;
  raft::Configuration members;  // The newest in the log.
};

enum class MemberAccess : std::uint8_t { kReadWrite, kReadOnly };

// Errors: kCorruption, a file is damaged or missing, so this member must never vote again; kIo.
// kReadOnly also gives kNotFound, if there is no raft directory.
Result<MemberFiles> open_member_files(io::FileSystem& files, const std::string& data_directory,
                                      MemberAccess access = MemberAccess::kReadWrite);

// The state after all entries, including those not known to be committed. `visit` sees every
// version from the snapshot's on. Errors: kCorruption, kTooNew.
Result<metadata::State> replay_member_log(
    const MemberFiles& member, const std::function<void(const metadata::State&)>& visit = {});

// Like open_identity, but first restores a damaged or missing identity from the member's log, so
// that the node stays the same incarnation. `member` is null if its files are unusable.
Result<Identity> open_member_identity(io::FileSystem& files, const std::string& data_directory,
                                      const std::string& node_name, const MemberFiles* member,
                                      const base::Log& log);

inline std::string old_member_directory(const std::string& data_directory) {
  return data_directory + "/raft.old";
}
// Moves the files to old_member_directory(), replacing what is there. If this is interrupted, those
// that remain count as damaged. Errors: kIo.
Result<> set_member_files_aside(io::FileSystem& files, const std::string& data_directory);
// Removes the files that were set aside. Errors: kIo.
Result<> remove_old_member_files(io::FileSystem& files, const std::string& data_directory);

}  // namespace lynxdb::cluster
