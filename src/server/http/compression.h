// Compressed bodies: requests are unpacked within a limit, responses packed when the client asks.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "platform/base/result.h"
#include "server/http/errors.h"

namespace lynxdb::server {

enum class ContentCoding : std::uint8_t { kIdentity, kGzip, kDeflate, kZstd };

// Of a Content-Encoding header. kInvalidArgument for codings we do not read.
Result<ContentCoding> content_coding(std::string_view header);
// Whether it names any, known or not.
bool is_packed(std::string_view content_encoding);

// What a body with this Content-Encoding says, or is likely, to come to; 0 when it is not packed.
std::size_t unpacked_bytes(std::string_view packed, std::string_view content_encoding);

// Asked before so many bytes are unpacked: false ends it.
using HasRoom = std::function<bool(std::size_t bytes)>;

// The whole body, `padding` zero bytes behind it. Errors: kOverloaded when it is longer than
// `bytes_max` (never more than that is unpacked), kOutOfBudget when there is no room, and
// kInvalidArgument when it is malformed or cut. Members and frames may follow each other.
Result<std::string> unpack(std::string_view packed, ContentCoding coding, std::size_t bytes_max,
                           std::size_t padding, const HasRoom& has_room = {});

// The HTTP answer to an error of unpack().
ApiError unpack_failure(const Error& error);
// Replaces a compressed body with its contents, or says why it cannot.
std::optional<ApiError> unpack_body(Request& request, std::size_t bytes_max,
                                    const HasRoom& has_room);

// Whether an Accept-Encoding header asks for gzip.
bool accepts_gzip(std::string_view accept_encoding);

std::string gzip(std::string_view bytes);

// A gzip stream piece by piece. Belongs to one thread.
class GzipStream {
 public:
  GzipStream();
  ~GzipStream();
  GzipStream(const GzipStream&) = delete;
  GzipStream& operator=(const GzipStream&) = delete;

  // Everything so far can be unpacked by who has the answers so far.
  std::string add(std::string_view bytes);
  std::string finish();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace lynxdb::server
