// How decoders get at the bulk data of a chunk, which may lie in its body (chunk_body.h). Parsing
// reads the head alone. Any later read may wait for the source, and fail with its errors.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "platform/base/bytes.h"
#include "platform/base/result.h"
#include "storage/segment/chunk_body.h"
#include "storage/segment/encoding/alphabet.h"

namespace lynxdb::segment {

// Bytes in a head or a body, borrowed.
class Payload {
 public:
  Payload() = default;
  explicit Payload(std::string_view bytes) : data_(bytes.data()), range_{0, bytes.size()} {}
  Payload(ChunkBody& body, ByteRange range) : body_(&body), range_(range) {}

  std::size_t size() const { return range_.size; }
  bool is_in_body() const { return body_ != nullptr; }
  // Which lies within it.
  Payload part(std::size_t begin, std::size_t size) const {
    Payload part = *this;
    part.range_ = {range_.offset + begin, size};
    return part;
  }
  // Has it fetched together with the next read of its chunk.
  void want() const {
    if (body_ != nullptr) body_->want(range_);
  }
  Result<std::string_view> read() const {
    if (body_ != nullptr) return body_->read(range_);
    return std::string_view(data_ + range_.offset, range_.size);
  }

 private:
  const char* data_ = nullptr;
  ChunkBody* body_ = nullptr;
  ByteRange range_;
};

// What parsing a whole chunk tells about how to split it.
struct SplitPlan {
  struct Entry {
    std::string_view bytes;  // Empty: it stays in the head.
    bool is_halved = false;  // hex_halves.h
  };
  std::vector<Entry> payloads;  // All, in their order.
  std::vector<Alphabet> alphabets;
};

// The bytes of a column, front to back.
class ChunkInput : public base::ByteReader {
 public:
  // Of a whole chunk.
  explicit ChunkInput(std::string_view bytes, SplitPlan* plan = nullptr)
      : ByteReader(bytes), plan_(plan) {}
  // Takes what a split chunk says about its body, which the column follows.
  void attach(ChunkBody& body) {
    body_ = &body;
    moved_ = string();
    alphabets_ = base::ByteReader(string());
  }

  // Of head and body.
  // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method)
  std::size_t remaining() const {
    return ByteReader::remaining() + (body_ == nullptr || failed() ? 0 : body_->size() - taken_);
  }
  // As take().
  Payload payload(std::uint64_t size);

  // The payloads from `first` on stay in the head, unless they have more than `bytes_max`.
  std::size_t next_payload() const { return payloads_; }
  void keep_in_head(std::size_t first, std::size_t bytes_max = SIZE_MAX);

  // If the last payload goes into the body, it does so as hexadecimal halves.
  void halve_last() {
    if (plan_ != nullptr) plan_->payloads.back().is_halved = true;
  }

  // Of the texts just parsed, as a split chunk records it. Only a writer calls `find`.
  template <typename Find>
  Result<Alphabet> alphabet(const Find& find) {
    if (plan_ != nullptr) return plan_->alphabets.emplace_back(TRY(find()));
    if (body_ == nullptr) return kAnyAlphabet;
    const auto alphabet = alphabets_.fixed<Alphabet>();
    if (alphabets_.failed()) fail();
    return alphabet;
  }

 private:
  SplitPlan* plan_ = nullptr;
  ChunkBody* body_ = nullptr;
  std::string_view moved_;  // A bit for each payload.
  base::ByteReader alphabets_{{}};
  std::size_t payloads_ = 0;
  std::uint64_t taken_ = 0;  // Of the body.
};

}  // namespace lynxdb::segment
