// The contents of one backup (docs/formats/backup.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/state.h"
#include "platform/base/result.h"
#include "storage/backup/transfer.h"

namespace lynxdb::backup {

inline constexpr std::uint64_t kManifestBytesMax = std::uint64_t{2} << 30U;
inline constexpr std::string_view kSegmentPrefix = "segments/";

struct Manifest {
  std::int64_t created_ns = 0;  // It holds every event acknowledged before this time.
  metadata::State state;
};

std::string encode_manifest(const Manifest& manifest);
// Accepts any bytes. Errors: kCorruption, kTooNew.
Result<Manifest> decode_manifest(std::string_view bytes);

// metadata::live_objects(), the retry ids and the labels of erasures, as they are transferred. The
// caller checks the completeness of the first.
std::vector<Object> objects_of(const metadata::State& state);
bool is_data_key(std::string_view key);

}  // namespace lynxdb::backup
