// The file in which a cluster node saves how far its logs are committed (docs/formats/wal.md). It
// lies outside the log's directory, so that it reveals the loss of that directory.
#pragma once

#include <string>
#include <string_view>

#include "consensus/replication/checkpoint.h"
#include "platform/base/result.h"
#include "platform/io/file.h"

namespace lynxdb::storage {

std::string encode_checkpoints(const replication::Checkpoints& checkpoints);
// Takes any bytes. Errors: kCorruption.
Result<replication::Checkpoints> decode_checkpoints(std::string_view bytes);

// Atomic and durable. Errors: kIo.
Result<> write_checkpoints(io::FileSystem& files, const std::string& data_directory,
                           const replication::Checkpoints& checkpoints);
// Empty if the file does not exist. Errors: kCorruption, kOutOfBudget, kIo.
Result<replication::Checkpoints> read_checkpoints(io::FileSystem& files,
                                                  const std::string& data_directory);

}  // namespace lynxdb::storage
