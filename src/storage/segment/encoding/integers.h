// Runs of signed integers (numbers, times, lengths): docs/formats/segment-chunks.md, "Integers".
//
// Values are kept as distances from a base, or from their predecessors, with just the bits that
// each block of 1024 needs; a few large ones are kept aside as patches, so that they do not widen
// the others. One value, few distinct values and long runs have forms of their own, and so have
// values of very different sizes (residuals.h). The encoder takes the smallest.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "platform/base/bytes.h"
#include "platform/base/result.h"
#include "storage/segment/encoding/number_options.h"
#include "storage/segment/encoding/payload.h"

namespace lynxdb::segment {

inline constexpr std::size_t kIntegerBlock = 1024;

class Residuals;

void put_integers(std::span<const std::int64_t> values, std::string& out,
                  const NumberOptions& options = {});

// How many runs of equal values there are.
template <typename T>
std::size_t count_runs(std::span<const T> values) {
  std::size_t runs = values.empty() ? 0 : 1;
  for (std::size_t i = 1; i < values.size(); ++i) runs += values[i] != values[i - 1] ? 1 : 0;
  return runs;
}

// `form`, the number of runs, and then their values and their lengths as `put` writes them.
template <typename T>
std::string runs_form(std::uint8_t form, std::span<const T> values, const auto& put) {
  std::vector<std::int64_t> run_values;
  std::vector<std::int64_t> lengths;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (i == 0 || values[i] != values[i - 1]) {
      run_values.push_back(values[i]);
      lengths.push_back(0);
    }
    ++lengths.back();
  }
  std::string out(1, static_cast<char>(form));
  base::put_varint(run_values.size(), out);
  put(run_values, out);
  put(lengths, out);
  return out;
}

// An encoded run, checked as far as its layout goes. Borrows its bytes. Belongs to one thread.
class Integers {
 public:
  // Takes the encoding of `count` values from `in`. Errors: kCorruption.
  static Result<Integers> parse(ChunkInput& in, std::size_t count);

  // The values of a short run that parsing itself needs, which stays in the head.
  static Result<std::vector<std::int64_t>> take(ChunkInput& in, std::size_t count,
                                                bool nested = false);

  // Takes the lengths of `runs` runs of `count` values in all, and gives where each run ends.
  static Result<std::vector<std::int64_t>> take_run_ends(ChunkInput& in, std::size_t runs,
                                                         std::size_t count, bool nested = false);

  std::size_t size() const { return count_; }
  // All values; `out` has room for size().
  Result<void> decode(std::span<std::int64_t> out) const;
  // Values by position: ascending, each below size(). Reads only the blocks they are in, and none
  // for the first value of a block that is stored as steps.
  Result<std::vector<std::int64_t>> at(std::span<const std::uint32_t> rows) const;

 private:
  enum class Form : std::uint8_t { kConstant, kFrames, kDeltas, kDictionary, kRuns, kResiduals };
  struct Block {
    std::uint64_t base = 0;  // The smallest value, or the first one of deltas.
    std::uint64_t step = 0;  // The smallest delta.
    std::uint8_t width = 0;
    std::uint8_t patch_width = 0;
    std::uint16_t patches = 0;
    std::size_t begin = 0;  // Within `data_`: its packed values, and the rows and bits of patches.
    std::size_t size = 0;
  };

  Integers() = default;
  static Result<Integers> parse_form(ChunkInput& in, std::size_t count, bool nested);
  static Result<Integers> parse_blocks(ChunkInput& in, std::size_t count, Form form);
  static Result<Integers> parse_dictionary(ChunkInput& in, std::size_t count);
  static Result<Integers> parse_runs(ChunkInput& in, std::size_t count);

  std::size_t block_rows(std::size_t block) const;
  // T has room for the block's distances.
  template <typename T>
  Result<void> unpack_block(const Block& block, std::span<T> out) const;
  template <typename T>
  Result<void> decode_block_as(const Block& block, std::span<std::int64_t> out) const;
  Result<void> decode_block(std::size_t block, std::span<std::int64_t> out) const;
  Result<void> decode_codes(std::span<std::int64_t> out) const;
  Result<std::vector<std::int64_t>> at_blocks(std::span<const std::uint32_t> rows) const;

  Form form_ = Form::kConstant;
  std::size_t count_ = 0;
  std::uint64_t origin_ = 0;  // The constant, or what every value is counted from.
  std::uint64_t scale_ = 1;
  std::vector<Block> blocks_;
  std::vector<std::int64_t> values_;  // Of the dictionary, or of the runs.
  std::vector<std::int64_t> ends_;    // Of the runs: one past the last row of each.
  Payload data_;                      // Of all blocks, or the packed codes of the dictionary.
  std::uint8_t code_width_ = 0;
  std::shared_ptr<const Residuals> residuals_;
};

}  // namespace lynxdb::segment
