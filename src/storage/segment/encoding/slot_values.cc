#include "storage/segment/encoding/slot_values.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "storage/segment/encoding/hex_halves.h"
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
    // Compressed values can only be read all together, so they must save a tenth.
    const std::size_t begin = out.size();
    put_compressed(data.bytes, compression, out);
    if (out.size() - begin < data.bytes.size() - (data.bytes.size() / 10)) return;
    out.resize(begin);
    put_compressed(data.bytes, Compression::kNone, out);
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
    if (result.bytes_.method == Compression::kNone && has_hex_halves(spec.size)) {
      in.halve_last();
      result.is_halved_ = result.bytes_.stored.is_in_body();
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
  } else if (hex_bytes_ != 0) {
    const std::string_view values = TRY(hex_values(data.bytes));
    if (data.bytes.empty()) data.stored_bytes = values;
  } else {
    data.numbers.resize(count_);
    TRY(numbers_->decode(data.numbers));
  }
  return data;
}

Result<std::string_view> SlotValues::hex_values(std::string& room) const {
  if (is_halved_) {
    const std::string_view halves = TRY(bytes_.stored.read());
    append_joined_hex(halves.substr(0, halves.size() / 2), halves.substr(halves.size() / 2), room);
    return std::string_view(room);
  }
  if (bytes_.method == Compression::kNone) return bytes_.stored.read();
  room.resize(bytes_.size);
  TRY(decompress(bytes_, room.data()));
  return std::string_view(room);
}

Result<std::string> SlotValues::hex_at(std::span<const std::uint32_t> positions) const {
  std::string room;
  if (positions.empty()) return room;
  const Payload from =
      bytes_.method == Compression::kNone ? bytes_.stored : Payload(TRY(hex_values(room)));
  const std::size_t size = is_halved_ ? hex_bytes_ / 2 : hex_bytes_;
  const std::size_t first = positions.front();
  const std::size_t bytes = (positions.back() - first + 1) * size;
  // Values that lie this close are on every page between them.
  const bool is_dense = bytes <= positions.size() * (kBodyPageBytes / 4);
  std::vector<Payload> runs{from.part(first * size, bytes)};
  if (is_halved_) runs.push_back(from.part((count_ + first) * size, bytes));
  for (const Payload& run : runs) {
    if (is_dense) run.want();
    for (std::size_t i = 0; !is_dense && i < positions.size(); ++i)
      run.part((positions[i] - first) * size, size).want();
  }
  std::string picked;
  picked.reserve(positions.size() * hex_bytes_);
  for (Payload& run : runs) {
    if (is_dense) run = Payload(TRY(run.read()));
    for (const std::size_t position : positions)
      picked += TRY(run.part((position - first) * size, size).read());
  }
  if (!is_halved_) return picked;
  const std::string_view halves = picked;
  append_joined_hex(halves.substr(0, halves.size() / 2), halves.substr(halves.size() / 2), room);
  return room;
}

Result<std::optional<TextHits>> SlotValues::hits_by_half(const LiteralQuery& query, Stretch stretch,
                                                         std::uint64_t entering) const {
  // Four digits leave about one value in 2,500.
  constexpr std::size_t kDigitsMin = 8;
  // Every match has this much of the literal within the value.
  const std::size_t begin = std::bit_width(entering | 1U) - 1;
  if (!is_halved_ || query.needle().size() < begin + kDigitsMin) return std::optional<TextHits>();
  const std::size_t size = hex_bytes_ / 2;
  const std::string_view half =
      TRY(bytes_.stored.part(stretch.begin * size, stretch.size() * size).read());
  std::vector<std::uint32_t> candidates;
  for (const std::size_t first : {begin, begin + 1}) {
    std::string digits;
    for (std::size_t i = first; i < query.needle().size(); i += 2) digits += query.needle()[i];
    const std::vector<std::uint8_t> found =
        LiteralQuery(digits).hits_of_hex(half, hex_bytes_, 0).text;
    for (std::size_t i = 0; i < found.size(); ++i)
      if (found[i] != 0) candidates.push_back(static_cast<std::uint32_t>(stretch.begin + i));
  }
  std::ranges::sort(candidates);
  const TextHits few = query.hits_of_hex(TRY(hex_at(candidates)), 2 * hex_bytes_, entering);
  if (few.text.empty()) return std::optional(TextHits::none());
  TextHits hits = TextHits::zeros(stretch.size());
  for (std::size_t i = 0; i < candidates.size(); ++i)
    hits.text[candidates[i] - stretch.begin] = few.text[i];
  hits.json = hits.text;
  return std::optional(std::move(hits));
}

Result<TextHits> SlotValues::hits(const LiteralQuery& query, Stretch stretch,
                                  Crossings crossings) const {
  if (texts_) return texts_->hits(query, stretch, {}, {}, crossings);
  if (numbers_) {
    const SlotData data = TRY(all());
    return query.hits_of_addresses(std::span(data.numbers).subspan(stretch.begin, stretch.size()));
  }
  if (auto hits = TRY(hits_by_half(query, stretch, crossings.entering))) return *std::move(hits);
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
    data.bytes = TRY(hex_at(positions));
  } else {
    data.numbers = TRY(numbers_->at(positions));
  }
  return data;
}

}  // namespace lynxdb::segment
