#include "storage/store/checkpoint_file.h"

#include <algorithm>
#include <cstdint>
#include <span>
#include <utility>

#include "platform/base/bytes.h"
#include "platform/base/hash.h"
#include "platform/io/whole_file.h"

namespace lynxdb::storage {
namespace {

constexpr std::string_view kCheckpointHeader = "LXHW\x01";  // The last byte is the version.
constexpr std::uint64_t kCheckpointFileBytesMax = std::uint64_t{2} << 20U;  // 65,536 partitions.
constexpr std::size_t kEarlierEntriesMax = 32'768;

std::string checkpoint_path(const std::string& data_directory) {
  return data_directory + "/high-watermarks";
}

}  // namespace

std::string encode_checkpoints(const replication::Checkpoints& checkpoints) {
  std::string bytes(kCheckpointHeader);
  for (const auto& [partition, checkpoint] : checkpoints) {
    const auto put = [&](metadata::Offset end, metadata::LeaderEpoch epoch) {
      base::put_fixed(partition.value(), bytes);
      base::put_fixed(end, bytes);
      base::put_fixed(epoch, bytes);
      base::put_fixed(checkpoint.losses_accepted, bytes);
    };
    // 0.10.0 keeps a partition's last entry. All partitions' own entries must still fit the file.
    const std::size_t room = kEarlierEntriesMax / checkpoints.size();
    for (const replication::EpochEnd& earlier :
         std::span(checkpoint.earlier).last(std::min(checkpoint.earlier.size(), room)))
      put(earlier.end, earlier.epoch);
    put(checkpoint.committed, checkpoint.epoch);
  }
  base::put_fixed(base::crc32c(bytes), bytes);
  return bytes;
}

Result<replication::Checkpoints> decode_checkpoints(std::string_view bytes) {
  constexpr std::size_t kCrcBytes = sizeof(std::uint32_t);
  if (bytes.size() < kCheckpointHeader.size() + kCrcBytes || !bytes.starts_with(kCheckpointHeader))
    return Error{ErrorCode::kCorruption, "invalid header"};
  if (!base::take_crc32c(bytes)) return Error{ErrorCode::kCorruption, "bad checksum"};
  replication::Checkpoints checkpoints;
  base::ByteReader in(bytes.substr(kCheckpointHeader.size()));
  while (in.remaining() > 0 && !in.failed()) {
    const metadata::PartitionId partition(in.fixed<std::uint32_t>());
    const auto [found, is_first] = checkpoints.try_emplace(partition);
    replication::Checkpoint& checkpoint = found->second;
    if (!is_first) checkpoint.earlier.push_back({checkpoint.epoch, checkpoint.committed});
    checkpoint.committed = in.fixed<metadata::Offset>();
    checkpoint.epoch = in.fixed<metadata::LeaderEpoch>();
    checkpoint.losses_accepted = in.fixed<std::uint32_t>();
  }
  if (in.failed()) return Error{ErrorCode::kCorruption, "truncated entry"};
  return checkpoints;
}

Result<> write_checkpoints(io::FileSystem& files, const std::string& data_directory,
                           const replication::Checkpoints& checkpoints) {
  return io::replace_file(files, checkpoint_path(data_directory), encode_checkpoints(checkpoints));
}

Result<replication::Checkpoints> read_checkpoints(io::FileSystem& files,
                                                  const std::string& data_directory) {
  const std::string path = checkpoint_path(data_directory);
  auto bytes = io::read_file(files, path, kCheckpointFileBytesMax);
  if (!bytes && bytes.error().code == ErrorCode::kNotFound) return replication::Checkpoints();
  auto checkpoints = decode_checkpoints(TRY(std::move(bytes)));
  if (!checkpoints) return std::move(checkpoints).error().in(path);
  return checkpoints;
}

}  // namespace lynxdb::storage
