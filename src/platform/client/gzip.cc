#include "platform/client/gzip.h"

#include <libdeflate.h>

#include <memory>

#include "platform/base/check.h"

namespace lynxdb::client {

std::string gzip(std::string_view bytes) {
  constexpr int kFastest = 1;
  const std::unique_ptr<libdeflate_compressor, decltype(&libdeflate_free_compressor)> compressor(
      libdeflate_alloc_compressor(kFastest), libdeflate_free_compressor);
  LYNXDB_CHECK(compressor != nullptr);
  std::string out(libdeflate_gzip_compress_bound(compressor.get(), bytes.size()), '\0');
  out.resize(libdeflate_gzip_compress(compressor.get(), bytes.data(), bytes.size(), out.data(),
                                      out.size()));
  LYNXDB_CHECK(!out.empty());
  return out;
}

}  // namespace lynxdb::client
