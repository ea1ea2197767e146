// The index of one column chunk of ids: which rows may have a value, without reading them.
//
// The rows are cut into 32 blocks, each with a Bloom filter. The filters lie across each other, bit
// b of every word belonging to block b, so one look answers for all blocks. The words of one value
// are on one page. docs/formats/segment.md gives the bytes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "data/event/column.h"
#include "platform/base/result.h"
#include "storage/segment/byte_source.h"
#include "storage/segment/footer.h"

namespace lynxdb::segment {

inline constexpr std::size_t kValueBlocks = 32;

constexpr std::size_t value_block_rows(std::size_t rows) {
  return (rows + kValueBlocks - 1) / kValueBlocks;
}

// A part of the format. Texts that differ in ASCII case alone have the same hash.
std::uint64_t value_hash(std::string_view text);
std::uint64_t value_hash(std::int64_t number);

// Empty unless the values look like ids: many different words, or large random ints.
// `chunk_bytes`: of the encoded column.
std::string build_value_index(const event::Column& column, std::size_t chunk_bytes);

// Bit b: a row of block b may have a value with one of these hashes. Reads at most a page of 4 KB
// for each. Errors: kCorruption, those of the source.
Result<std::uint32_t> find_in_value_index(ByteSource& source, ByteRange index,
                                          std::span<const std::uint64_t> hashes);

// Compares all checksums. Errors: kCorruption.
Result<> check_value_index(std::string_view bytes);

}  // namespace lynxdb::segment
