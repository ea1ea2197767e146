#include "storage/segment/encoding/template_slots.h"

#include <algorithm>
#include <cstring>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>

#include "platform/base/text_words.h"
#include "storage/segment/encoding/bit_packing.h"
#include "storage/segment/encoding/prefetch.h"
#include "storage/segment/encoding/slot_text.h"

namespace lynxdb::segment {
namespace {

// Four or eight hexadecimal digits as half as many bytes.
template <typename Digits>
void put_hex_pairs(std::string_view token, std::size_t at, char* out) {
  std::uint64_t word = base::word_at<Digits>(token, at);
  word = (word & 0x0f0f'0f0f'0f0f'0f0fU) + 9 * (word >> 6U & 0x0101'0101'0101'0101U);
  word = (word << 4U | word >> 8U) & 0x00ff'00ff'00ff'00ffU;
  word |= word >> 8U;
  word = (word & 0xffffU) | (word >> 16U & 0xffff'0000U);
  std::memcpy(out + at / 2, &word, sizeof(Digits) / 2);
}

// The last digits may overlap those before them; no token has fewer than four.
template <typename Digits>
void put_hex(std::string_view token, char* out) {
  const std::size_t last = token.size() - sizeof(Digits);
  for (std::size_t at = 0; at < last; at += sizeof(Digits)) put_hex_pairs<Digits>(token, at, out);
  put_hex_pairs<Digits>(token, last, out);
}

// Values behind the same words are alike, whatever their templates.
struct SlotKey {
  SlotSpec spec;
  std::string_view context{};
  bool is_first_time = false;  // Of its template: mostly the event's own.

  friend bool operator==(const SlotKey&, const SlotKey&) = default;
};

struct SlotKeyHash {
  std::size_t operator()(const SlotKey& key) const {
    return base::text_hash(key.context) + std::size_t{key.spec.sibling} * 65'537 +
           std::size_t{key.spec.size} * 257 + static_cast<std::size_t>(key.spec.kind);
  }
};

// Numbers the keys in the order in which they come.
class SlotKeys {
 public:
  std::uint32_t add(const SlotKey& key, std::size_t values) {
    const auto [entry, is_new] = numbers_.try_emplace(key, static_cast<std::uint32_t>(keys.size()));
    if (is_new) keys.emplace_back(key, 0);
    keys[entry->second].second += values;
    return entry->second;
  }

  std::vector<std::pair<SlotKey, std::size_t>> keys;  // Each with its number of values.

 private:
  std::unordered_map<SlotKey, std::uint32_t, SlotKeyHash> numbers_;
};

// Whether times are closer to those of the sibling than to each other.
bool gains_by_origins(std::span<const std::int64_t> times, std::span<const std::int64_t> distances,
                      const SlotSpec& spec) {
  constexpr std::size_t kSampleSize = 128;
  const std::uint64_t unit = slot_text::kPowersOfTen[kTimeDigitsMax - spec.size];
  const auto bits_of_steps = [&](std::span<const std::int64_t> numbers) {
    std::size_t bits = 0;
    for (std::size_t i = 1; i < numbers.size(); i += numbers.size() / kSampleSize | 1U) {
      const auto [low, high] = std::minmax(numbers[i - 1], numbers[i]);
      bits +=
          bit_width((static_cast<std::uint64_t>(high) - static_cast<std::uint64_t>(low)) / unit);
    }
    return bits;
  };
  const std::size_t plain = bits_of_steps(times);
  return bits_of_steps(distances) + plain / 8 < plain;
}

void relate_times(FilledSlot& slot, std::vector<std::int64_t> of_sibling, std::uint32_t sibling) {
  std::vector<std::int64_t>& distances = of_sibling;
  for (std::size_t i = 0; i < distances.size(); ++i) {
    auto distance = static_cast<std::int64_t>(static_cast<std::uint64_t>(slot.data.numbers[i]) -
                                              slot_text::origin_of(slot.spec, distances[i]));
    // Around midnight, the two may be of different days.
    if (is_clock(slot.spec.kind) && distance >= kDayNs / 2) distance -= kDayNs;
    if (is_clock(slot.spec.kind) && distance < -kDayNs / 2) distance += kDayNs;
    distances[i] = distance;
  }
  if (!gains_by_origins(slot.data.numbers, distances, slot.spec)) return;
  slot.data.numbers = std::move(distances);
  slot.spec.is_relative = true;
  slot.spec.sibling = sibling;
}

class SlotFiller {
 public:
  explicit SlotFiller(const TemplateDraft& draft) : draft_(draft) {}

  void make_table();
  void make_slots();
  // `times`: the sibling's, by its rows; empty if no time is to be relative.
  void deal_values(std::span<const std::string_view> texts, const Siblings& siblings,
                   std::span<const std::int64_t> times);
  void relate_times_to(std::uint32_t sibling);
  FilledTemplates take() { return std::move(result_); }

 private:
  // A value that is stored: its place among those of its row, and its key, later its slot.
  struct Stored {
    std::uint16_t cell = 0;
    SlotKind kind = SlotKind::kText;
    std::uint32_t slot = 0;
  };
  struct Kept {
    std::uint32_t first_stored = 0;
    std::uint16_t stored = 0;
    std::uint16_t cells = 0;
  };

  void add_template(const TemplateDraft::Template& from);
  // The slot of each key, if those with fewer values share one with others of their kind.
  std::vector<std::uint32_t> slots_of_keys(std::size_t values_min, SlotKeys& slots) const;

  const TemplateDraft& draft_;
  FilledTemplates result_;
  SlotKeys keys_;
  std::vector<Kept> kept_;  // By code.
  std::vector<Stored> stored_;
  std::vector<std::vector<std::int64_t>> sibling_times_;  // By slot, for each value.
};

void SlotFiller::add_template(const TemplateDraft::Template& from) {
  // In fewer rows, a time or an id takes less room in a slot than as text.
  constexpr std::uint32_t kFoldedRowsMin = 8;
  TableDraft& table = result_.table;
  const std::size_t first_part = table.parts.size();
  Kept kept{.first_stored = static_cast<std::uint32_t>(stored_.size())};
  std::size_t end = 0;
  const auto add_part = [&](std::size_t literal_end, std::uint32_t slot) {
    table.literals += from.example.substr(end, literal_end - end);
    table.parts.push_back({static_cast<std::uint32_t>(literal_end - end), slot});
  };
  bool has_time = false;
  for (const auto& [spec, token, context] : draft_.pieces_of(from)) {
    std::uint32_t slot = 0;
    if (!is_reference(spec.kind)) {
      const bool is_first_time = is_time(spec.kind) && !std::exchange(has_time, true);
      const bool stays = (is_first_time || is_hex(spec.kind)) && from.rows < kFoldedRowsMin;
      const std::uint16_t cell = kept.cells++;
      if (!draft_.cells_of(from)[cell].varies && !stays) continue;
      stored_.push_back({cell, spec.kind, keys_.add({spec, context, is_first_time}, from.rows)});
      ++kept.stored;
      slot = stored_.back().slot + 1;
    } else if (spec.kind != SlotKind::kIfPresent || spec.size != 0) {
      slot = keys_.add({spec}, 0) + 1;
    }
    add_part(token.begin, slot);
    end = token.end;
  }
  add_part(from.example.size(), 0);
  table.sizes.push_back(static_cast<std::uint32_t>(table.parts.size() - first_part));
  kept_.push_back(kept);
}

void SlotFiller::make_table() {
  constexpr std::uint32_t kUnused = UINT32_MAX;
  std::vector<std::uint32_t> code_of(draft_.templates().size(), kUnused);
  result_.codes.assign(draft_.codes().begin(), draft_.codes().end());
  for (std::uint32_t& code : result_.codes) {
    if (code_of[code] == kUnused) {
      code_of[code] = static_cast<std::uint32_t>(kept_.size());
      add_template(draft_.templates()[code]);
    }
    code = code_of[code];
  }
}

std::vector<std::uint32_t> SlotFiller::slots_of_keys(std::size_t values_min,
                                                     SlotKeys& slots) const {
  std::vector<std::uint32_t> slot_of;
  for (const auto& [key, values] : keys_.keys) {
    const SlotKey shared{key.spec, "a slot for rare values", key.is_first_time};
    slot_of.push_back(slots.add(values < values_min ? shared : key, values));
  }
  return slot_of;
}

void SlotFiller::make_slots() {
  // A slot has a header of some 20 bytes, which every query parses.
  constexpr std::size_t kSlotValuesMin = 64;
  SlotKeys slots;
  std::vector<std::uint32_t> slot_of;
  std::size_t values_min = kSlotValuesMin;
  do {
    slots = {};
    slot_of = slots_of_keys(values_min, slots);
    values_min *= 2;
  } while (slots.keys.size() > kSlotsMax);
  for (TableDraft::Part& part : result_.table.parts)
    if (part.slot != 0) part.slot = slot_of[part.slot - 1] + 1;
  for (Stored& value : stored_) value.slot = slot_of[value.slot];
  for (const auto& [key, values] : slots.keys) {
    SlotData& data = result_.slots.emplace_back(FilledSlot{key.spec, {}}).data;
    if (key.spec.kind == SlotKind::kText)
      data.texts.values.resize(values);
    else if (is_hex(key.spec.kind))
      data.bytes.resize(values * key.spec.size);
    else
      data.numbers.resize(values);
  }
}

void SlotFiller::deal_values(std::span<const std::string_view> texts, const Siblings& siblings,
                             std::span<const std::int64_t> times) {
  if (stored_.empty()) return;
  const bool reads_texts =
      std::ranges::any_of(result_.slots, [](const auto& slot) { return is_hex(slot.spec.kind); });
  sibling_times_.resize(result_.slots.size());
  std::vector<std::size_t> counts(result_.slots.size());
  const DraftValue* values = draft_.values().data();
  for (std::size_t row = 0; row < texts.size(); ++row) {
    if (reads_texts) prefetch_text(texts, row);
    const Kept kept = kept_[result_.codes[row]];
    for (const Stored& stored : std::span(stored_).subspan(kept.first_stored, kept.stored)) {
      const DraftValue value = values[stored.cell];
      SlotData& data = result_.slots[stored.slot].data;
      const std::size_t at = counts[stored.slot]++;
      if (is_number_slot(stored.kind)) {
        data.numbers[at] = value;
        if (is_time(stored.kind) && !times.empty())
          sibling_times_[stored.slot].push_back(times[siblings.row(row)]);
        continue;
      }
      const std::string_view token = token_of(value, texts[row]);
      if (stored.kind == SlotKind::kText)
        data.texts.values[at] = token;
      else if (token.size() < 8)
        put_hex<std::uint32_t>(token, &data.bytes[at * token.size() / 2]);
      else
        put_hex<std::uint64_t>(token, &data.bytes[at * token.size() / 2]);
    }
    values += kept.cells;
  }
}

void SlotFiller::relate_times_to(std::uint32_t sibling) {
  for (std::size_t slot = 0; slot < sibling_times_.size(); ++slot)
    if (!sibling_times_[slot].empty())
      relate_times(result_.slots[slot], std::move(sibling_times_[slot]), sibling);
}

}  // namespace

FilledTemplates fill_slots(const TemplateDraft& draft, std::span<const std::string_view> texts,
                           const Siblings& siblings) {
  const auto times = std::ranges::find_if(siblings.columns, [](const event::ColumnPtr& column) {
    return column->kind() == event::Kind::kTimestamp && !column->has_nulls();
  });
  const bool has_times = times != siblings.columns.end();
  SlotFiller filler(draft);
  filler.make_table();
  filler.make_slots();
  filler.deal_values(texts, siblings,
                     has_times ? (*times)->int_values() : std::span<const std::int64_t>());
  filler.relate_times_to(static_cast<std::uint32_t>(times - siblings.columns.begin()));
  return filler.take();
}

void store_repeated_ids_as_text(FilledSlot& slot, Compression compression) {
  // Codes take up to two bytes themselves.
  constexpr std::size_t kIdBytesMin = 4;
  const std::size_t size = slot.spec.size;
  if (!is_hex(slot.spec.kind) || size < kIdBytesMin) return;
  std::vector<std::string_view> ids(slot.data.count(slot.spec));
  for (std::size_t i = 0; i < ids.size(); ++i) ids[i] = {&slot.data.bytes[i * size], size};
  const std::optional<DistinctTexts> distinct = distinct_texts(ids);
  if (!distinct || 2 * distinct->entries.size() >= ids.size())
    return;  // Digits take twice the room.

  const auto text = std::make_shared<std::string>(2 * size * distinct->entries.size(), '0');
  char* at = text->data();
  for (const std::string_view entry : distinct->entries)
    at = slot_text::put_hex(entry.data(), size, hex_ten(slot.spec.kind), at);
  for (std::size_t i = 0; i < ids.size(); ++i)
    ids[i] = std::string_view(*text).substr(2 * size * distinct->codes[i], 2 * size);
  FilledSlot as_text{{.kind = SlotKind::kText}, {}};
  as_text.data.texts = {std::move(ids), text};
  const auto bytes_of = [&](const FilledSlot& form) {
    std::string out;
    VersionTracker version;
    put_slot(form.spec, form.data, true, compression, &version, out);
    return out.size();
  };
  if (bytes_of(as_text) < bytes_of(slot)) slot = std::move(as_text);
}

}  // namespace lynxdb::segment
