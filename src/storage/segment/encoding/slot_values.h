// The values of one template slot, and how they are written as text.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/bytes.h"
#include "platform/base/result.h"
#include "storage/segment/chunk_codec.h"
#include "storage/segment/encoding/compression.h"
#include "storage/segment/encoding/integers.h"
#include "storage/segment/encoding/payload.h"
#include "storage/segment/encoding/template_format.h"
#include "storage/segment/encoding/texts.h"

namespace lynxdb::segment {

// Whether a slot may look like this: a known kind, a size that fits it.
bool is_possible(const SlotSpec& spec, std::size_t siblings);

// Values of a slot, decoded: only what its kind needs. For references: none.
struct SlotData {
  std::vector<std::int64_t> numbers;
  std::string bytes;              // Of hexadecimal slots,
  std::string_view stored_bytes;  // or these, where all are read as they lie in the chunk.
  TextValues texts;               // Behind each that was decoded, kRenderSlack bytes can be read.
  std::vector<std::uint32_t> codes;  // Unless empty: which of `texts` each value is.

  std::string_view hex() const { return stored_bytes.empty() ? bytes : stored_bytes; }
  std::size_t count(const SlotSpec& spec) const;
};

void put_slot(const SlotSpec& spec, const SlotData& data, bool inner_dictionary,
              Compression compression, VersionTracker* version, std::string& out);

// Encoded values. Borrows its bytes. Belongs to one thread. Errors: kCorruption.
class SlotValues {
 public:
  static Result<SlotValues> parse(ChunkInput& in, const SlotSpec& spec, bool inner_dictionary);

  std::size_t size() const { return count_; }
  // Only of kText.
  const Texts& texts() const { return *texts_; }
  Result<SlotData> all() const;
  // By position: ascending, each below size().
  Result<SlotData> at(std::span<const std::uint32_t> positions) const;
  // Which values of `stretch` may hold the literal; only of texts, hex and addresses.
  Result<TextHits> hits(const LiteralQuery& query, Stretch stretch, Crossings crossings) const;

 private:
  SlotValues() = default;

  // The bytes of all hexadecimal values, decompressed in `room` where they need be.
  Result<std::string_view> hex_values(std::string& room) const;
  Result<std::string> hex_at(std::span<const std::uint32_t> positions) const;
  // Nullopt unless the values are halved, and the literal is long enough for one half to rule out
  // most.
  Result<std::optional<TextHits>> hits_by_half(const LiteralQuery& query, Stretch stretch,
                                               std::uint64_t entering) const;

  std::size_t count_ = 0;
  std::size_t hex_bytes_ = 0;  // Of each value.
  std::optional<Integers> numbers_;
  std::optional<Texts> texts_;
  CompressedBlock bytes_;
  bool is_halved_ = false;  // hex_halves.h
};

}  // namespace lynxdb::segment
