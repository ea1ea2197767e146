#include "storage/backup/manifest.h"

#include "consensus/metadata/id_runs.h"
#include "consensus/metadata/live_objects.h"
#include "platform/base/bytes.h"
#include "platform/base/hash.h"

namespace lynxdb::backup {
namespace {

constexpr std::string_view kManifestMagic = "LYNXBACK";
constexpr std::uint32_t kManifestVersion = 1;

}  // namespace

std::string encode_manifest(const Manifest& manifest) {
  std::string header(kManifestMagic);
  base::put_fixed(kManifestVersion, header);
  base::put_fixed(manifest.created_ns, header);
  base::put_fixed(base::crc32c(header), header);
  std::string bytes;
  metadata::encode(manifest.state, bytes);
  bytes.insert(0, header);
  return bytes;
}

Result<Manifest> decode_manifest(std::string_view bytes) {
  base::ByteReader in(bytes);
  const std::string_view magic = in.take(kManifestMagic.size());
  const auto version = in.fixed<std::uint32_t>();
  const auto created_ns = in.fixed<std::int64_t>();
  const std::uint32_t crc = base::crc32c(bytes.substr(0, bytes.size() - in.remaining()));
  if (in.fixed<std::uint32_t>() != crc || in.failed() || magic != kManifestMagic)
    return Error{ErrorCode::kCorruption, "invalid backup manifest"};
  if (version != kManifestVersion) return base::too_new("the backup");
  return Manifest{created_ns, TRY(metadata::decode_state(in.take(in.remaining())))};
}

std::vector<Object> objects_of(const metadata::State& state) {
  std::vector<Object> objects;
  for (const metadata::SegmentPtr& object : metadata::live_objects(state).objects)
    objects.push_back(object_of(*object));
  for (const std::string_view kind : {metadata::kIdRunKind, metadata::kLabelObjectKind})
    for (const metadata::IdRun& run : metadata::id_runs(state.records, kind))
      objects.push_back({run.object_key, run.size_bytes, run.crc32c, /*is_optional=*/true});
  return objects;
}

bool is_data_key(std::string_view key) {
  return key.starts_with(kSegmentPrefix) || key.starts_with(metadata::kLabelObjectsPrefix);
}

}  // namespace lynxdb::backup
