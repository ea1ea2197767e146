#include "storage/store/manifest/recovery_mark.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>
#include <vector>

namespace lynxdb::storage {
namespace {

constexpr std::size_t kRecoveryMarksMax = 10'000;
constexpr std::uint64_t kSurvivorNameBytesMax = 128;

std::string recovery_prefix(std::string_view cluster_id) {
  return fmt::format("recoveries/{}/", cluster_id);
}

}  // namespace

// The generation is in the key, where damage to the object cannot change it.
Result<RecoveryMark> read_recovery_mark(io::ObjectStore& objects, std::string_view cluster_id) {
  const std::string prefix = recovery_prefix(cluster_id);
  const std::vector<io::ObjectInfo> marks = TRY(io::list_all(objects, prefix, kRecoveryMarksMax));
  RecoveryMark newest;
  const io::ObjectInfo* object = nullptr;
  for (const io::ObjectInfo& mark : marks) {
    const char* const end = mark.key.data() + mark.key.size();
    std::uint64_t generation = 0;
    const auto parsed = std::from_chars(mark.key.data() + prefix.size(), end, generation);
    if (parsed.ptr != end || generation <= newest.generation) continue;
    newest.generation = generation;
    object = &mark;
  }
  if (object == nullptr || object->size_bytes == 0) return newest;
  // The name is only for messages.
  if (auto name =
          objects.get(object->key, {.size = std::min(object->size_bytes, kSurvivorNameBytesMax)}))
    newest.node = *std::move(name);
  return newest;
}

Result<> put_recovery_mark(io::ObjectStore& objects, std::string_view cluster_id,
                           const RecoveryMark& mark) {
  return objects.put(recovery_prefix(cluster_id) + std::to_string(mark.generation), mark.node);
}

}  // namespace lynxdb::storage
