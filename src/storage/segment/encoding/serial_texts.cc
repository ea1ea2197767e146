#include "storage/segment/encoding/serial_texts.h"

#include <algorithm>
#include <array>
#include <memory>
#include <unordered_map>

#include "storage/segment/encoding/limits.h"
#include "storage/segment/encoding/text_room.h"

namespace lynxdb::segment {
namespace {

constexpr std::string_view kSerialDigits = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";  // Crockford's.
constexpr std::size_t kCounterDigits = 3;
constexpr std::int64_t kCounterEnd = 1 << (5 * kCounterDigits);
constexpr std::size_t kStemBytesMax = 64;
constexpr std::size_t kSerialSampleRows = 1024;

// A damaged position wraps around, and is then refused.
void add_row(std::uint64_t row, std::int64_t& position) {
  position = static_cast<std::int64_t>(static_cast<std::uint64_t>(position) + row);
}

// Stems are numbered as they first appear, so that positions rise with the rows.
struct SplitSerials {
  std::vector<std::string_view> stems;
  std::vector<std::int64_t> lowest;
  std::vector<std::int64_t> highest;
  std::vector<std::uint32_t> stem_of_row;
  std::vector<std::int64_t> counter_of_row;
};

std::optional<SplitSerials> split_serials(std::span<const std::string_view> values) {
  SplitSerials split;
  std::unordered_map<std::string_view, std::uint32_t> numbers;
  std::uint32_t number = 0;
  for (const std::string_view text : values) {
    const std::int64_t counter = serial_counter(text);
    if (counter < 0) return std::nullopt;
    const std::string_view stem = text.substr(0, text.size() - kCounterDigits);
    if (split.stems.empty() || stem != split.stems[number]) {
      const auto [entry, is_new] = numbers.try_emplace(stem, split.stems.size());
      number = entry->second;
      if (is_new) {
        // Random ids have a stem each.
        if (4 * split.stems.size() > 3 * std::max(split.stem_of_row.size(), kSerialSampleRows))
          return std::nullopt;
        split.stems.push_back(stem);
        split.lowest.push_back(counter);
        split.highest.push_back(counter);
      }
    }
    split.lowest[number] = std::min(split.lowest[number], counter);
    split.highest[number] = std::max(split.highest[number], counter);
    split.stem_of_row.push_back(number);
    split.counter_of_row.push_back(counter);
  }
  return split;
}

}  // namespace

std::int64_t serial_counter(std::string_view text) {
  static constexpr auto kValues = [] {
    std::array<std::int32_t, 256> values{};
    values.fill(-kCounterEnd);
    for (std::size_t i = 0; i < kSerialDigits.size(); ++i)
      values[static_cast<unsigned char>(kSerialDigits[i])] = static_cast<std::int32_t>(i);
    return values;
  }();
  if (text.size() < kCounterDigits || text.size() > kStemBytesMax + kCounterDigits) return -1;
  std::int64_t counter = 0;
  for (const char digit : text.substr(text.size() - kCounterDigits))
    counter = counter * 32 + kValues[static_cast<unsigned char>(digit)];
  return counter;
}

std::optional<std::string> encode_serial_texts(std::span<const std::string_view> values,
                                               Compression compression, VersionTracker& version) {
  if (values.empty() || values.size() > kChunkRowsMax) return std::nullopt;
  std::optional<SplitSerials> split = split_serials(values);
  if (!split) return std::nullopt;
  std::vector<std::int64_t> sizes;
  std::vector<std::int64_t> starts{0};
  for (std::size_t i = 0; i < split->stems.size(); ++i) {
    sizes.push_back(split->highest[i] - split->lowest[i] + 1);
    starts.push_back(starts.back() + sizes.back());
  }
  // Counters fall, because rows are stored newest first. Subtracting the row number turns
  // consecutive ids into a run of equal values.
  std::vector<std::int64_t> positions = std::move(split->counter_of_row);
  for (std::size_t row = 0; row < positions.size(); ++row) {
    const std::uint32_t stem = split->stem_of_row[row];
    positions[row] =
        starts[stem] + split->highest[stem] - positions[row] - static_cast<std::int64_t>(row);
  }
  std::string out;
  base::put_varint(sizes.size(), out);
  put_text_blocks(split->stems, compression, out);
  put_integers(split->highest, out);
  put_integers(sizes, out);
  VersionTracker taken = version;
  put_integers(positions, out, {&taken, NumberUse::kRendered});

  const auto sample = values.first(std::min(values.size(), kSerialSampleRows));
  std::string blocks;
  put_text_blocks(sample, compression, blocks);
  if (out.size() * sample.size() >= blocks.size() * values.size()) return std::nullopt;
  version = taken;
  version.require(ChunkVersion::kSerialIds);
  return out;
}

Result<SerialTexts> SerialTexts::parse(ChunkInput& in, std::size_t count) {
  const std::uint64_t stems = in.varint();
  if (in.failed() || stems > count || count > kChunkRowsMax)
    return corrupt("an impossible number of serial ids");
  TextBlocks texts = TRY(TextBlocks::parse(in, stems));
  std::vector<std::int64_t> highest = TRY(Integers::take(in, stems));
  std::vector<std::int64_t> sizes = TRY(Integers::take(in, stems));
  SerialTexts result(std::move(texts), TRY(Integers::parse(in, count)));
  result.highest_ = std::move(highest);
  result.starts_ = std::move(sizes);
  result.starts_.insert(result.starts_.begin(), 0);
  for (std::size_t i = 0; i < stems; ++i) {
    const std::int64_t size = result.starts_[i + 1];
    if (result.highest_[i] >= kCounterEnd || size < 1 || size > result.highest_[i] + 1)
      return corrupt("serial ids with impossible counters");
    result.starts_[i + 1] += result.starts_[i];
  }
  return result;
}

Alphabet SerialTexts::alphabet() const { return stems_.alphabet() | alphabet_of(kSerialDigits); }

Result<TextValues> SerialTexts::all() const {
  std::vector<std::int64_t> positions(positions_.size());
  TRY(positions_.decode(positions));
  for (std::size_t row = 0; row < positions.size(); ++row) add_row(row, positions[row]);
  return render(positions);
}

Result<TextValues> SerialTexts::at(std::span<const std::uint32_t> rows) const {
  std::vector<std::int64_t> positions = TRY(positions_.at(rows));
  for (std::size_t i = 0; i < rows.size(); ++i) add_row(rows[i], positions[i]);
  return render(positions);
}

Result<std::vector<std::uint32_t>> SerialTexts::candidates(const LiteralQuery& query,
                                                           Stretch stretch) const {
  const std::string_view needle = query.needle();
  const LiteralQuery of_stem(
      needle.substr(0, needle.size() - std::min(needle.size(), kCounterDigits)));
  const TextHits stems = of_stem.hits_of(TRY(stems_.all()).values);
  std::vector<std::uint32_t> rows;
  if (!stems.any()) return rows;
  const auto is_hit = [&](std::size_t stem) { return (stems.text[stem] | stems.json[stem]) != 0; };
  std::size_t first = 0;
  std::size_t end = highest_.size();
  while (!is_hit(first)) ++first;
  while (!is_hit(end - 1)) --end;
  std::vector<std::int64_t> positions(positions_.size());
  TRY(positions_.decode(positions));
  for (std::size_t row = stretch.begin; row < stretch.end; ++row) {
    add_row(row, positions[row]);
    if (positions[row] >= starts_[first] && positions[row] < starts_[end])
      rows.push_back(static_cast<std::uint32_t>(row));
  }
  return rows;
}

Result<TextValues> SerialTexts::render(std::span<const std::int64_t> positions) const {
  std::vector<std::uint32_t> stem_of_row;
  stem_of_row.reserve(positions.size());
  std::vector<std::uint32_t> places(highest_.size());  // At first, the rows of each stem.
  std::uint32_t stem = 0;
  for (const std::int64_t position : positions) {
    if (position < 0 || position >= starts_.back()) return corrupt("a serial id without a stem");
    if (position < starts_[stem] || position >= starts_[stem + 1])
      stem = static_cast<std::uint32_t>(std::ranges::upper_bound(starts_, position) -
                                        starts_.begin() - 1);
    stem_of_row.push_back(stem);
    ++places[stem];
  }
  std::vector<std::uint32_t> used;
  for (std::uint32_t i = 0; i < places.size(); ++i)
    if (places[i] > 0) used.push_back(i);
  const TextValues stems = TRY(stems_.at(used));
  std::size_t bytes = kRenderSlack;
  for (std::uint32_t i = 0; i < used.size(); ++i) {
    if (stems.values[i].size() > kStemBytesMax) return corrupt("a serial id that is too long");
    bytes += std::exchange(places[used[i]], i) * (stems.values[i].size() + kCounterDigits);
  }

  const auto room = std::make_shared_for_overwrite<char[]>(bytes);
  TextValues result{std::vector<std::string_view>(positions.size()), room};
  char* out = room.get();
  for (std::size_t row = 0; row < positions.size(); ++row) {
    stem = stem_of_row[row];
    const auto counter = static_cast<std::size_t>(highest_[stem] + starts_[stem] - positions[row]);
    const char* const begin = out;
    out = put_any_text(stems.values[places[stem]], out);
    for (std::size_t digit = kCounterDigits; digit-- > 0;)
      *out++ = kSerialDigits[(counter >> (5 * digit)) & 31U];
    result.values[row] = {begin, out};
  }
  return result;
}

}  // namespace lynxdb::segment
