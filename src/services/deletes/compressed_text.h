// Searches the zstd frames that are embedded in other bytes, as alert states are in the metadata's
// logs, snapshots and manifests.
#pragma once

#include <cstddef>
#include <string_view>

namespace lynxdb::deletes {

// Frames that expand to more are skipped. No alert state does.
inline constexpr std::size_t kEmbeddedFrameBytesMax = std::size_t{64} << 20U;

// Takes any bytes. Incomplete and damaged frames are skipped. Memory: one expanded frame.
bool embedded_frames_have_text(std::string_view bytes, std::string_view text);

}  // namespace lynxdb::deletes
