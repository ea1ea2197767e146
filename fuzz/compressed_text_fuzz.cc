// `lynxdb verify --find` expands the zstd frames in any file without crashing.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "services/deletes/compressed_text.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  (void)lynxdb::deletes::embedded_frames_have_text(bytes, "hunter2");
  return 0;
}
