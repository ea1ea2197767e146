#include "server/http/compression.h"

#include <libdeflate.h>
#include <zlib.h>

#include <algorithm>

#include "platform/base/bytes.h"
#include "platform/base/c_ptr.h"
#include "platform/base/check.h"
#include "platform/base/string_capacity.h"
#include "platform/base/text.h"
#include "platform/io/stream_decoder.h"

namespace lynxdb::server {
namespace {

constexpr int kGzipWindow = 15 + 16;
// Fast: answers are made while somebody waits.
constexpr int kLevel = 1;

Bytef* bytes_of(std::string_view text) {
  // zlib's input is const in all but its type.
  return const_cast<Bytef*>(reinterpret_cast<const Bytef*>(text.data()));
}

Error malformed(const std::string& how) {
  return Error{ErrorCode::kInvalidArgument, "the compressed body is malformed: it " + how};
}

// How long `out`, which is full, is to be next: doubled, so that a bomb costs no more than it
// unpacks to.
std::size_t next_size(const std::string& out, std::size_t bytes_max) {
  constexpr std::size_t kFirst = 64U << 10U;
  return std::min(bytes_max + 1, std::max(kFirst, out.size() * 2));
}

Result<> make_room(std::string& out, std::size_t bytes_max, const HasRoom& has_room) {
  const std::size_t next = next_size(out, bytes_max);
  if (has_room && !has_room(next))
    return Error{ErrorCode::kOutOfBudget, "too many request bodies are being processed"};
  out.resize(next);
  return {};
}

Error too_large_unpacked(std::size_t bytes_max) {
  return Error{ErrorCode::kOverloaded,
               "the body is larger than " + std::to_string(bytes_max) + " bytes unpacked"};
}

// What the last four bytes of a gzip stream say that it comes to.
std::size_t said_bytes(std::string_view packed) {
  constexpr std::size_t kLeast = 18;
  if (packed.size() < kLeast) return 0;
  return base::ByteReader(packed.substr(packed.size() - 4)).fixed<std::uint32_t>();
}

// The usual gzip body, a single member, in one step and a third of zlib's time. Nullopt for all
// others: zlib reads these, or finds what is wrong.
std::optional<std::string> inflate_member(std::string_view packed, std::size_t bytes_max,
                                          std::size_t padding, const HasRoom& has_room) {
  constexpr std::size_t kRatioMax = 64;   // A false size must not cost much memory.
  constexpr unsigned kHeaderCrcFlag = 2;  // libdeflate does not check it.
  const std::size_t size = said_bytes(packed);
  if (size == 0 || (static_cast<unsigned char>(packed[3]) & kHeaderCrcFlag) != 0)
    return std::nullopt;
  if (size > std::min(bytes_max, packed.size() * kRatioMax) || (has_room && !has_room(size)))
    return std::nullopt;
  const base::CPtr<libdeflate_decompressor, ::libdeflate_free_decompressor> in(
      ::libdeflate_alloc_decompressor());
  LYNXDB_CHECK(in != nullptr);
  std::string out(size + padding, '\0');
  std::size_t read = 0;
  const libdeflate_result result = ::libdeflate_gzip_decompress_ex(
      in.get(), packed.data(), packed.size(), out.data(), size, &read, nullptr);
  if (result != LIBDEFLATE_SUCCESS || read != packed.size()) return std::nullopt;
  return out;
}

Result<std::string> unpack_streams(std::string_view packed, io::StreamFormat format,
                                   std::size_t bytes_max, const HasRoom& has_room) {
  // The window is memory beside the budget. 16 MB is twice what level 19 asks for.
  constexpr int kZstdWindowBitsMax = 24;
  const auto decoder = io::StreamDecoder::open(format, kZstdWindowBitsMax);
  const bool may_repeat = format == io::StreamFormat::kGzip || format == io::StreamFormat::kZstd;
  std::string out;
  std::size_t size = 0;
  do {
    if (decoder->is_between_streams() && !may_repeat) return malformed("goes on after its end");
    if (size == out.size()) TRY(make_room(out, bytes_max, has_room));
    const Result<std::size_t> bytes = decoder->decode(packed, std::span(out).subspan(size));
    if (!bytes) return malformed(bytes.error().message);
    size += *bytes;
    if (size > bytes_max) return too_large_unpacked(bytes_max);
  } while (!packed.empty() || (size == out.size() && !decoder->is_between_streams()));
  if (!decoder->is_between_streams()) return malformed("is truncated");
  out.resize(size);
  return out;
}

}  // namespace

Result<ContentCoding> content_coding(std::string_view header) {
  const std::string coding = base::lower_case(base::trim(header, " \t"));
  if (coding.empty() || coding == "identity") return ContentCoding::kIdentity;
  if (coding == "gzip" || coding == "x-gzip") return ContentCoding::kGzip;
  if (coding == "deflate") return ContentCoding::kDeflate;
  if (coding == "zstd") return ContentCoding::kZstd;
  return Error{ErrorCode::kInvalidArgument, "unsupported Content-Encoding '" + coding + "'",
               "send gzip, deflate, zstd, or no Content-Encoding"};
}

bool is_packed(std::string_view content_encoding) {
  const Result<ContentCoding> coding = content_coding(content_encoding);
  return !coding.has_value() || *coding != ContentCoding::kIdentity;
}

std::size_t unpacked_bytes(std::string_view packed, std::string_view content_encoding) {
  constexpr std::size_t kUsualRatio = 8;
  const Result<ContentCoding> coding = content_coding(content_encoding);
  if (!coding.has_value() || *coding == ContentCoding::kIdentity) return 0;
  return *coding == ContentCoding::kGzip ? said_bytes(packed) : packed.size() * kUsualRatio;
}

Result<std::string> unpack(std::string_view packed, ContentCoding coding, std::size_t bytes_max,
                           std::size_t padding, const HasRoom& has_room) {
  std::string out;
  if (coding == ContentCoding::kIdentity) {
    out = packed;
  } else if (coding == ContentCoding::kGzip) {
    if (auto member = inflate_member(packed, bytes_max, padding, has_room))
      return *std::move(member);
    out = TRY(unpack_streams(packed, io::StreamFormat::kGzip, bytes_max, has_room));
  } else if (coding == ContentCoding::kZstd) {
    out = TRY(unpack_streams(packed, io::StreamFormat::kZstd, bytes_max, has_room));
  } else {
    // "deflate" means zlib, but some send it without the frame.
    auto zlib = unpack_streams(packed, io::StreamFormat::kZlib, bytes_max, has_room);
    if (!zlib.has_value() && zlib.error().code == ErrorCode::kInvalidArgument)
      zlib = unpack_streams(packed, io::StreamFormat::kRawDeflate, bytes_max, has_room);
    out = TRY(std::move(zlib));
  }
  base::pad(out, padding);
  return out;
}

ApiError unpack_failure(const Error& error) {
  if (error.code == ErrorCode::kOverloaded)
    return {413, "PAYLOAD_TOO_LARGE", error.message, error.suggestion};
  if (error.code == ErrorCode::kOutOfBudget)
    return {429, "BACKPRESSURE", error.message, error.suggestion};
  return {400, "VALIDATION_ERROR", error.message, error.suggestion};
}

std::optional<ApiError> unpack_body(Request& request, std::size_t bytes_max,
                                    const HasRoom& has_room) {
  const std::string_view body = request.body_view();
  const std::string_view encoding = request.headers.get("Content-Encoding");
  if (body.empty() || !is_packed(encoding)) return std::nullopt;
  const Result<ContentCoding> coding = content_coding(encoding);
  Result<std::string> bytes =
      coding ? unpack(body, *coding, bytes_max, kBodyPaddingBytes, has_room) : coding.error();
  if (bytes) {
    request.body_bytes = bytes->size() - kBodyPaddingBytes;
    request.body = std::make_shared<std::string>(*std::move(bytes));
    return std::nullopt;
  }
  // Some clients label plain JSON with a header such as "Content-Encoding: UTF-8".
  if (body.starts_with('{')) return std::nullopt;
  if (coding) return unpack_failure(bytes.error());
  return ApiError{.status = 415,
                  .code = "UNSUPPORTED_MEDIA_TYPE",
                  .message = coding.error().message,
                  .suggestion = coding.error().suggestion};
}

bool accepts_gzip(std::string_view accept_encoding) {
  while (!accept_encoding.empty()) {
    const std::string_view item = base::take_until(accept_encoding, ',');
    const std::size_t semicolon = std::min(item.find(';'), item.size());
    const std::string name = base::lower_case(base::trim(item.substr(0, semicolon), " \t"));
    if (name != "gzip" && name != "*") continue;
    std::string quality(item.substr(semicolon));
    std::erase(quality, ' ');
    return !(quality.starts_with(";q=0") &&
             quality.find_first_not_of("0.", 3) == std::string::npos);
  }
  return false;
}

struct GzipStream::Impl {
  z_stream stream{};

  std::string run(std::string_view bytes, int flush) {
    constexpr std::size_t kPiece = 64U << 10U;
    stream.next_in = bytes_of(bytes);
    stream.avail_in = static_cast<uInt>(bytes.size());
    std::string out;
    int status = Z_OK;
    do {
      const std::size_t size = out.size();
      out.resize(size + kPiece);
      stream.next_out = reinterpret_cast<Bytef*>(out.data() + size);
      stream.avail_out = kPiece;
      status = ::deflate(&stream, flush);
      LYNXDB_CHECK(status != Z_STREAM_ERROR);
      out.resize(out.size() - stream.avail_out);
    } while (stream.avail_out == 0 || (flush == Z_FINISH && status != Z_STREAM_END));
    return out;
  }
};

GzipStream::GzipStream() : impl_(std::make_unique<Impl>()) {
  constexpr int kMemoryLevel = 8;
  LYNXDB_CHECK(::deflateInit2(&impl_->stream, kLevel, Z_DEFLATED, kGzipWindow, kMemoryLevel,
                              Z_DEFAULT_STRATEGY) == Z_OK);
}
GzipStream::~GzipStream() { ::deflateEnd(&impl_->stream); }

std::string GzipStream::add(std::string_view bytes) { return impl_->run(bytes, Z_SYNC_FLUSH); }
std::string GzipStream::finish() { return impl_->run({}, Z_FINISH); }

std::string gzip(std::string_view bytes) {
  GzipStream stream;
  // zlib counts in 32 bits.
  constexpr std::size_t kPiece = 256U << 20U;
  std::string out;
  for (; bytes.size() > kPiece; bytes.remove_prefix(kPiece))
    out += stream.add(bytes.substr(0, kPiece));
  out += stream.add(bytes);
  return out + stream.finish();
}

}  // namespace lynxdb::server
