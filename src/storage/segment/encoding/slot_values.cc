#include "storage/segment/encoding/slot_values.h"

#include <utility>

#include "storage/segment/encoding/limits.h"

namespace lynxdb::segment {

bool is_possible(const SlotSpec& spec, std::size_t siblings) {
  if (spec.is_relative && (!is_time(spec.kind) || spec.sibling >= siblings)) return false;
  switch (spec.kind) {
    case SlotKind::kInteger:
    case SlotKind::kAddress:
    case SlotKind::kText:
      return true;
    case SlotKind::kPadded:
    case SlotKind::kDecimal:
      return spec.size >= 1 && spec.size <= kNumberDigitsMax;
    case SlotKind::kHex:
    case SlotKind::kUpperHex:
      return spec.size >= 1 && spec.size <= kHexBytesMax;
    case SlotKind::kTime:
    case SlotKind::kClock:
    case SlotKind::kCommaClock:
      return spec.size <= kTimeDigitsMax;
    case SlotKind::kSameText:
    case SlotKind::kSameJson:
    case SlotKind::kIfPresent:
      return spec.sibling < siblings;
    case SlotKind::kSameDecimal:
      return spec.sibling < siblings && spec.size >= 1 && spec.size <= kNumberDigitsMax;
    case SlotKind::kSameTime:
      return spec.sibling < siblings && spec.size <= kTimeDigitsMax;
  }
  return false;
}

std::size_t SlotData::count(const SlotSpec& spec) const {
  if (spec.kind == SlotKind::kText) return codes.empty() ? texts.values.size() : codes.size();
  return is_hex(spec.kind) ? hex().size() / spec.size : numbers.size();
}

// count:varint, then the values as their kind has them.
void put_slot(const SlotSpec& spec, const SlotData& data, bool inner_dictionary,
              Compression compression, VersionTracker* version, std::string& out) {
  base::put_varint(data.count(spec), out);
  if (spec.kind == SlotKind::kText) {
    put_inner_texts(data.texts.values, {.dictionary = inner_dictionary, .templates = false},
                    compression, version, out);
  } else if (is_hex(spec.kind)) {
    put_compressed(data.bytes, compression, out);
  } else {
    put_integers(data.numbers, out, {version, NumberUse::kRendered});
  }
}

Result<SlotValues> SlotValues::parse(ChunkInput& in, const SlotSpec& spec, bool inner_dictionary) {
  SlotValues result;
  const std::uint64_t count = in.varint();
  // Hexadecimal values are compressed as a whole, and their bytes counted.
  const bool may_be =
      is_hex(spec.kind) || plausible_count(static_cast<std::size_t>(count), in.remaining());
  if (in.failed() || count > kTextBytesMax || !may_be)
    return corrupt("an impossible number of slot values");
  result.count_ = static_cast<std::size_t>(count);
  if (spec.kind == SlotKind::kText) {
    result.texts_ = TRY(
        Texts::parse(in, result.count_, {.dictionary = inner_dictionary, .templates = false}, 0));
  } else if (is_hex(spec.kind)) {
    result.hex_bytes_ = spec.size;
    result.bytes_ = TRY(take_movable_block(in, kTextBytesMax));
    if (result.bytes_.size != result.count_ * spec.size) {
      return corrupt("hexadecimal values of another number");
    }
  } else {
    result.numbers_ = TRY(Integers::parse(in, result.count_));
  }
  return result;
}

Result<SlotData> SlotValues::all() const {
  SlotData data;
  if (texts_ && texts_->has_dictionary()) {
    data.texts = TRY(texts_->dictionary());
    data.codes = TRY(texts_->codes().all());
  } else if (texts_) {
    data.texts = TRY(texts_->all({}));
  } else if (hex_bytes_ != 0 && bytes_.method == Compression::kNone) {
    data.stored_bytes = TRY(bytes_.stored.read());
  } else if (hex_bytes_ != 0) {
    data.bytes.resize(bytes_.size);
    TRY(decompress(bytes_, data.bytes.data()));
  } else {
    data.numbers.resize(count_);
    TRY(numbers_->decode(data.numbers));
  }
  return data;
}

Result<std::string_view> SlotValues::hex_values(std::string& room) const {
  if (bytes_.method == Compression::kNone) return bytes_.stored.read();
  room.resize(bytes_.size);
  TRY(decompress(bytes_, room.data()));
  return std::string_view(room);
}

Result<TextHits> SlotValues::hits(const LiteralQuery& query, Stretch stretch,
                                  Crossings crossings) const {
  if (texts_) return texts_->hits(query, stretch, {}, {}, crossings);
  if (numbers_) {
    const SlotData data = TRY(all());
    return query.hits_of_addresses(std::span(data.numbers).subspan(stretch.begin, stretch.size()));
  }
  std::string room;
  const std::string_view all = TRY(hex_values(room));
  return query.hits_of_hex(all.substr(stretch.begin * hex_bytes_, stretch.size() * hex_bytes_),
                           2 * hex_bytes_, crossings.entering);
}

Result<SlotData> SlotValues::at(std::span<const std::uint32_t> positions) const {
  SlotData data;
  if (texts_) {
    data.texts = TRY(texts_->at(positions, {}));
  } else if (hex_bytes_ != 0) {
    std::string room;
    const Payload from =
        bytes_.method == Compression::kNone ? bytes_.stored : Payload(TRY(hex_values(room)));
    for (const std::size_t position : positions)
      from.part(position * hex_bytes_, hex_bytes_).want();
    for (const std::size_t position : positions)
      data.bytes += TRY(from.part(position * hex_bytes_, hex_bytes_).read());
  } else {
    data.numbers = TRY(numbers_->at(positions));
  }
  return data;
}

}  // namespace lynxdb::segment
