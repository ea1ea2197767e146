// Records in the object store that a cluster was recovered from one node, so that other nodes that
// return with their old metadata do not run beside it. See docs/formats/bucket.md.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "platform/base/result.h"
#include "platform/io/object_store.h"

namespace lynxdb::storage {

struct RecoveryMark {
  std::uint64_t generation = 0;  // 0: the cluster was never recovered.
  std::string node{};            // The survivor's name.
};

// The mark with the highest generation. Both return the object store's errors.
Result<RecoveryMark> read_recovery_mark(io::ObjectStore& objects, std::string_view cluster_id);
Result<> put_recovery_mark(io::ObjectStore& objects, std::string_view cluster_id,
                           const RecoveryMark& mark);

}  // namespace lynxdb::storage
