// Strings that count in base 32 behind a few stems, as the ids of one request's events do. Each
// stem owns a range of positions, and a row stores only its position:
// docs/formats/segment-chunks.md, "Serial ids".
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/result.h"
#include "storage/segment/encoding/integers.h"
#include "storage/segment/encoding/payload.h"
#include "storage/segment/encoding/text_blocks.h"
#include "storage/segment/encoding/text_hits.h"

namespace lynxdb::segment {

// The counter that the text ends in. Negative if it has none.
std::int64_t serial_counter(std::string_view text);

// Nullopt unless the strings have this form and it is smaller than text blocks.
std::optional<std::string> encode_serial_texts(std::span<const std::string_view> values,
                                               Compression compression, VersionTracker& version);

// Encoded strings. Borrows its bytes. Belongs to one thread. Errors: kCorruption.
class SerialTexts {
 public:
  static Result<SerialTexts> parse(ChunkInput& in, std::size_t count);

  Alphabet alphabet() const;
  Result<TextValues> all() const;
  // By position: ascending, each below the count.
  Result<TextValues> at(std::span<const std::uint32_t> rows) const;
  // The positions in `stretch` whose stems allow that they hold the literal.
  Result<std::vector<std::uint32_t>> candidates(const LiteralQuery& query, Stretch stretch) const;

 private:
  SerialTexts(TextBlocks stems, Integers positions)
      : stems_(std::move(stems)), positions_(std::move(positions)) {}
  Result<TextValues> render(std::span<const std::int64_t> positions) const;

  TextBlocks stems_;
  Integers positions_;
  std::vector<std::int64_t> highest_;  // The counter at each stem's first position.
  std::vector<std::int64_t> starts_;   // Each stem's first position, then the end of the last.
};

}  // namespace lynxdb::segment
