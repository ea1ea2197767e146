#include "storage/segment/encoding/integers.h"

#include <algorithm>
#include <array>

#include "platform/base/byte_block.h"
#include "platform/base/check.h"
#include "storage/segment/encoding/bit_packing.h"
#include "storage/segment/encoding/codes.h"
#include "storage/segment/encoding/integers_format.h"
#include "storage/segment/encoding/limits.h"
#include "storage/segment/encoding/residuals.h"

namespace lynxdb::segment {
namespace {

constexpr unsigned kPatchRowBits = 10;
// Up to this many values of a block are fetched one by one; more are cheaper all at once.
constexpr std::size_t kSinglesMax = 16;

// values[i] = offset + scale * from[i], modulo 2^64.
template <typename T>
LYNXDB_INLINE void scale_plain(std::span<const T> from, std::uint64_t offset, std::uint64_t scale,
                               std::int64_t* values) {
  if (scale == 1) {
    for (std::size_t i = 0; i < from.size(); ++i) {
      values[i] = static_cast<std::int64_t>(offset + from[i]);
    }
  } else {
    for (std::size_t i = 0; i < from.size(); ++i) {
      values[i] = static_cast<std::int64_t>(offset + scale * from[i]);
    }
  }
}

template <typename T>
LYNXDB_TARGET_AVX2 void scale_avx2(std::span<const T> from, std::uint64_t offset,
                                   std::uint64_t scale, std::int64_t* values) {
  scale_plain(from, offset, scale, values);
}

template <typename T>
void scale_values(std::span<const T> from, std::uint64_t offset, std::uint64_t scale,
                  std::int64_t* values) {
  if (base::has_avx2()) return scale_avx2(from, offset, scale, values);
  scale_plain(from, offset, scale, values);
}

}  // namespace

// --- Parsing -------------------------------------------------------------------------------------

Result<Integers> Integers::parse(ChunkInput& in, std::size_t count) {
  return parse_form(in, count, false);
}

Result<std::vector<std::int64_t>> Integers::take(ChunkInput& in, std::size_t count, bool nested) {
  const std::size_t first = in.next_payload();
  const Integers integers = TRY(parse_form(in, count, nested));
  in.keep_in_head(first);
  std::vector<std::int64_t> values(count);
  TRY(integers.decode(values));
  return values;
}

Result<Integers> Integers::parse_form(ChunkInput& in, std::size_t count, bool nested) {
  const auto form = in.fixed<std::uint8_t>();
  if (in.failed()) return corrupt("integers end early");
  switch (form) {
    case kConstantForm: {
      Integers result;
      result.count_ = count;
      result.origin_ = in.fixed<std::uint64_t>();
      if (in.failed()) return corrupt("integers end early");
      if (count > kFreeValuesMax) return corrupt("one integer for too many rows");
      return result;
    }
    case kFramesForm:
      return parse_blocks(in, count, Form::kFrames);
    case kDeltasForm:
      return parse_blocks(in, count, Form::kDeltas);
    case kDictionaryForm:
      if (!nested) return parse_dictionary(in, count);
      break;
    case kRunsForm:
      if (!nested) return parse_runs(in, count);
      break;
    case kResidualsForm: {
      if (nested) break;
      Integers result;
      result.form_ = Form::kResiduals;
      result.count_ = count;
      result.residuals_ = std::make_shared<Residuals>(TRY(Residuals::parse(in, count)));
      return result;
    }
    default:
      break;
  }
  return corrupt("unknown form of integers");
}

Result<Integers> Integers::parse_blocks(ChunkInput& in, std::size_t count, Form form) {
  Integers result;
  result.form_ = form;
  result.count_ = count;
  result.origin_ = in.fixed<std::uint64_t>();
  result.scale_ = in.varint();
  const std::size_t blocks = (count + kIntegerBlock - 1) / kIntegerBlock;
  const std::size_t head_bytes = form == Form::kDeltas ? 20 : 12;
  base::ByteReader heads(in.take(blocks * head_bytes));
  if (in.failed()) return corrupt("integers end early");
  result.blocks_.resize(blocks);
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < blocks; ++i) {
    Block& block = result.blocks_[i];
    block.base = heads.fixed<std::uint64_t>();
    if (form == Form::kDeltas) block.step = heads.fixed<std::uint64_t>();
    block.width = heads.fixed<std::uint8_t>();
    block.patch_width = heads.fixed<std::uint8_t>();
    block.patches = heads.fixed<std::uint16_t>();
    const std::size_t rows = result.block_rows(i);
    if (block.width + block.patch_width > kPackedWidthMax || block.patches > rows) {
      return corrupt("a block of integers with impossible widths");
    }
    block.begin = bytes;
    block.size = packed_bytes(rows, block.width) + packed_bytes(block.patches, kPatchRowBits) +
                 packed_bytes(block.patches, block.patch_width);
    bytes += block.size;
  }
  result.data_ = in.payload(bytes);
  if (in.failed()) return corrupt("integers end early");
  return result;
}

Result<Integers> Integers::parse_dictionary(ChunkInput& in, std::size_t count) {
  const std::uint64_t size = in.varint();
  if (in.failed() || size > count) return corrupt("a dictionary of integers of impossible size");
  Integers result;
  result.form_ = Form::kDictionary;
  result.count_ = count;
  result.values_ = TRY(take(in, size, true));
  result.code_width_ = in.fixed<std::uint8_t>();
  if (in.failed() || result.code_width_ > 32) return corrupt("codes of impossible width");
  result.data_ = in.payload(packed_bytes(count, result.code_width_));
  if (in.failed()) return corrupt("codes of integers end early");
  return result;
}

Result<Integers> Integers::parse_runs(ChunkInput& in, std::size_t count) {
  const std::uint64_t runs = in.varint();
  if (in.failed() || runs > count || count > kFreeValuesMax) {
    return corrupt("an impossible number of runs");
  }
  Integers result;
  result.form_ = Form::kRuns;
  result.count_ = count;
  result.values_ = TRY(take(in, runs, true));
  result.ends_ = TRY(take_run_ends(in, runs, count, true));
  return result;
}

Result<std::vector<std::int64_t>> Integers::take_run_ends(ChunkInput& in, std::size_t runs,
                                                          std::size_t count, bool nested) {
  std::vector<std::int64_t> ends = TRY(take(in, runs, nested));
  std::uint64_t end = 0;
  for (std::int64_t& length : ends) {
    if (length <= 0 || static_cast<std::uint64_t>(length) > count - end) {
      return corrupt("a run of impossible length");
    }
    end += static_cast<std::uint64_t>(length);
    length = static_cast<std::int64_t>(end);
  }
  if (end != count) return corrupt("runs that do not cover all rows");
  return ends;
}

// --- Blocks --------------------------------------------------------------------------------------

std::size_t Integers::block_rows(std::size_t block) const {
  return std::min(kIntegerBlock, count_ - block * kIntegerBlock);
}

template <typename T>
Result<void> Integers::unpack_block(const Block& block, std::span<T> out) const {
  base::ByteReader in(TRY(data_.part(block.begin, block.size).read()));
  unpack(in.take(packed_bytes(out.size(), block.width)), block.width, out);
  if (block.patches == 0) return {};
  std::array<std::uint32_t, kIntegerBlock> rows;
  std::array<T, kIntegerBlock> bits;
  unpack(in.take(packed_bytes(block.patches, kPatchRowBits)), kPatchRowBits,
         std::span(rows).first(block.patches));
  unpack(in.take(in.remaining()), block.patch_width, std::span(bits).first(block.patches));
  for (std::size_t i = 0; i < block.patches; ++i) {
    if (rows[i] >= out.size()) return corrupt("a patch outside of its block");
    if (block.patch_width > 0) out[rows[i]] |= bits[i] << block.width;
  }
  return {};
}

template <typename T>
Result<void> Integers::decode_block_as(const Block& block, std::span<std::int64_t> out) const {
  std::array<T, kIntegerBlock> room;
  const std::span<T> unpacked = std::span(room).first(out.size());
  TRY(unpack_block(block, unpacked));
  if (form_ != Form::kDeltas) {
    scale_values<T>(unpacked, origin_ + scale_ * block.base, scale_, out.data());
    return {};
  }
  const std::uint64_t scale = scale_;
  const std::uint64_t step = block.step;
  std::uint64_t value = origin_ + scale * (block.base - step);
  for (std::size_t i = 0; i < out.size(); ++i)
    out[i] = static_cast<std::int64_t>(value += scale * (unpacked[i] + step));
  return {};
}

Result<void> Integers::decode_block(std::size_t index, std::span<std::int64_t> out) const {
  const Block& block = blocks_[index];
  return block.width + block.patch_width <= 32 ? decode_block_as<std::uint32_t>(block, out)
                                               : decode_block_as<std::uint64_t>(block, out);
}

Result<std::vector<std::int64_t>> Integers::at_blocks(std::span<const std::uint32_t> rows) const {
  std::vector<std::int64_t> result(rows.size());
  std::size_t wanted_end = 0;
  for (const std::uint32_t row : rows) {
    if (row < wanted_end || (form_ == Form::kDeltas && row % kIntegerBlock == 0)) continue;
    const Block& block = blocks_[row / kIntegerBlock];
    data_.part(block.begin, block.size).want();
    wanted_end = (row / kIntegerBlock + 1) * kIntegerBlock;
  }
  std::array<std::int64_t, kIntegerBlock> values;
  for (std::size_t begin = 0; begin < rows.size();) {
    const std::size_t index = rows[begin] / kIntegerBlock;
    std::size_t end = begin;
    while (end < rows.size() && rows[end] / kIntegerBlock == index) ++end;
    const Block& block = blocks_[index];
    const std::size_t size = block_rows(index);
    if (form_ == Form::kFrames && block.patches == 0 && end - begin <= kSinglesMax) {
      const std::string_view packed = TRY(data_.part(block.begin, block.size).read());
      for (; begin < end; ++begin) {
        const std::uint64_t distance =
            packed_at(packed, block.width, size, rows[begin] % kIntegerBlock);
        result[begin] = static_cast<std::int64_t>(origin_ + scale_ * (block.base + distance));
      }
      continue;
    }
    if (form_ == Form::kDeltas && end - begin == 1 && rows[begin] % kIntegerBlock == 0) {
      result[begin++] = static_cast<std::int64_t>(origin_ + scale_ * block.base);
      continue;
    }
    TRY(decode_block(index, std::span(values).first(size)));
    for (; begin < end; ++begin) result[begin] = values[rows[begin] % kIntegerBlock];
  }
  return result;
}

// Block by block, so that codes stay in the nearest cache.
Result<void> Integers::decode_codes(std::span<std::int64_t> out) const {
  static_assert(kIntegerBlock % kPackedGroup == 0);
  std::array<std::uint32_t, kIntegerBlock> room;
  std::string_view packed = TRY(data_.read());
  while (!out.empty()) {
    const std::span<std::uint32_t> codes = std::span(room).first(std::min(out.size(), room.size()));
    const std::size_t bytes = packed_bytes(codes.size(), code_width_);
    unpack(packed.substr(0, bytes), code_width_, codes);
    packed.remove_prefix(bytes);
    std::uint32_t most = 0;
    for (const std::uint32_t code : codes) most = std::max(most, code);
    if (most >= values_.size()) return corrupt("a code outside of its dictionary");
    for (std::size_t i = 0; i < codes.size(); ++i) out[i] = values_[codes[i]];
    out = out.subspan(codes.size());
  }
  return {};
}

// --- Reading -------------------------------------------------------------------------------------

Result<void> Integers::decode(std::span<std::int64_t> out) const {
  LYNXDB_CHECK(out.size() == count_);
  switch (form_) {
    case Form::kConstant:
      std::fill(out.begin(), out.end(), static_cast<std::int64_t>(origin_));
      break;
    case Form::kFrames:
    case Form::kDeltas:
      data_.want();
      for (std::size_t i = 0; i < blocks_.size(); ++i) {
        TRY(decode_block(i, out.subspan(i * kIntegerBlock, block_rows(i))));
      }
      break;
    case Form::kDictionary:
      return decode_codes(out);
    case Form::kResiduals:
      return residuals_->decode(out);
    case Form::kRuns: {
      std::size_t row = 0;
      for (std::size_t run = 0; run < ends_.size(); ++run) {
        while (row < static_cast<std::size_t>(ends_[run])) out[row++] = values_[run];
      }
      break;
    }
  }
  return {};
}

Result<std::vector<std::int64_t>> Integers::at(std::span<const std::uint32_t> rows) const {
  if (form_ == Form::kFrames || form_ == Form::kDeltas) return at_blocks(rows);
  if (form_ == Form::kResiduals) return residuals_->at(rows);
  std::vector<std::int64_t> result(rows.size(), static_cast<std::int64_t>(origin_));
  if (form_ == Form::kConstant) return result;
  if (form_ == Form::kRuns) {
    std::size_t run = 0;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      while (rows[i] >= static_cast<std::uint64_t>(ends_[run])) ++run;
      result[i] = values_[run];
    }
    return result;
  }
  std::vector<std::uint32_t> codes(rows.size());
  TRY(unpack_at(data_, code_width_, count_, rows, codes));
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (codes[i] >= values_.size()) return corrupt("a code outside of its dictionary");
    result[i] = values_[codes[i]];
  }
  return result;
}

}  // namespace lynxdb::segment
