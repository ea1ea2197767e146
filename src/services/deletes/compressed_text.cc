#include "services/deletes/compressed_text.h"

#include <zstd.h>

#include <string>

namespace lynxdb::deletes {

bool embedded_frames_have_text(std::string_view bytes, std::string_view text) {
  constexpr std::string_view kFrameMagic = "\x28\xB5\x2F\xFD";
  std::string plain;
  for (std::size_t at = bytes.find(kFrameMagic); at != std::string_view::npos;
       at = bytes.find(kFrameMagic, at + 1)) {
    const std::string_view rest = bytes.substr(at);
    const auto plain_size = ZSTD_getFrameContentSize(rest.data(), rest.size());
    if (plain_size > kEmbeddedFrameBytesMax) continue;  // Also if it is unknown or an error.
    const std::size_t size = ZSTD_findFrameCompressedSize(rest.data(), rest.size());
    if (ZSTD_isError(size) != 0) continue;
    plain.resize(plain_size);
    if (ZSTD_decompress(plain.data(), plain.size(), rest.data(), size) == plain_size &&
        plain.find(text) != std::string::npos)
      return true;
  }
  return false;
}

}  // namespace lynxdb::deletes
