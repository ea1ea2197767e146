#include "storage/store/dedup_window.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <limits>

#include "platform/base/bytes.h"
#include "platform/base/hash.h"

namespace lynxdb::storage {
namespace {

// Seeds are part of the snapshot's format. Two hashes of one text with unrelated seeds are as good
// as one of twice the width.
constexpr std::uint64_t kBatchSeed = 0x1b873593cc9e2d51ULL;
constexpr std::uint64_t kEventSeed = 0x38495ab5a1e4d9c7ULL;
constexpr std::uint64_t kSecondHalf = 0x9e3779b97f4a7c15ULL;

// Of each of two windows in one record, which travels in one message of at most 64 MB.
constexpr std::size_t kWindowBytesMax = std::size_t{24'000'000};

// An abandoned attempt may still be in transit after its generator has finished. Attempts time out
// after 5 s, and silent connections are closed after 4 s.
constexpr std::chrono::nanoseconds kGeneratedIdAge = std::chrono::minutes(2);

DedupKey key_of(std::string_view id, std::uint64_t seed) {
  return {base::xxh3(id, seed), base::xxh3(id, base::mix64(seed ^ kSecondHalf))};
}

constexpr std::string_view kDigestMark = "\nd";
constexpr std::size_t kDigestDigits = 16;

std::uint64_t bits_of(PartDigest digest) {
  return std::uint64_t{digest.wire_crc} << 32U | digest.rows;
}

PartDigest digest_of(std::uint64_t bits) {
  return {static_cast<std::uint32_t>(bits >> 32U), static_cast<std::uint32_t>(bits)};
}

}  // namespace

std::string with_digest(std::string batch_id, PartDigest digest) {
  if (digest.rows != 0) batch_id += fmt::format("{}{:016x}", kDigestMark, bits_of(digest));
  return batch_id;
}

std::pair<std::string_view, PartDigest> split_digest(std::string_view batch_id) {
  if (batch_id.size() <= kDigestDigits) return {batch_id, {}};
  std::string_view id = batch_id.substr(0, batch_id.size() - kDigestDigits);
  const char* const end = batch_id.data() + batch_id.size();
  std::uint64_t bits = 0;
  if (!id.ends_with(kDigestMark) || std::from_chars(end - kDigestDigits, end, bits, 16).ptr != end)
    return {batch_id, {}};
  id.remove_suffix(kDigestMark.size());
  return {id, digest_of(bits)};
}

DedupKey batch_key(std::string_view batch_id, std::uint32_t part) {
  const auto [id, digest] = split_digest(batch_id);
  DedupKey key = key_of(id, kBatchSeed + part);
  key.high ^= bits_of(digest);
  return key;
}

DedupKey event_key(std::string_view event_id) { return key_of(event_id, kEventSeed); }

void put_known_id(const KnownId& id, std::string& out) {
  base::put_fixed(id.key.high, out);
  base::put_fixed(id.key.low, out);
  base::put_fixed(id.entry.base_offset, out);
  base::put_fixed(id.entry.count, out);
  base::put_fixed(id.entry.content_crc, out);
  base::put_fixed(id.entry.appended_ns, out);
}

KnownId take_known_id(base::ByteReader& in) {
  return {{.high = in.fixed<std::uint64_t>(), .low = in.fixed<std::uint64_t>()},
          {.base_offset = in.fixed<std::uint64_t>(),
           .count = in.fixed<std::uint32_t>(),
           .content_crc = in.fixed<std::uint32_t>(),
           .appended_ns = in.fixed<std::int64_t>()}};
}

// --- Places --------------------------------------------------------------------------------------

// Numbers would come around to 0 after four billion ids: then all are numbered anew.
void DedupWindow::resize(std::size_t places) {
  oldest_ = 1;
  places_.assign(places, 0);
  for (std::size_t i = 0; i < slots_.size(); ++i)
    places_[place_of(slots_[i].key)] = static_cast<Number>(i + 1);
}

std::size_t DedupWindow::place_of(const DedupKey& key) const {
  const std::size_t mask = places_.size() - 1;
  std::size_t place = key.low & mask;
  while (places_[place] != 0 && slot(places_[place]).key != key) place = (place + 1) & mask;
  return place;
}

template <typename Visit>
void DedupWindow::for_each_with(std::uint64_t low, const Visit& visit) const {
  if (slots_.empty()) return;
  const std::size_t mask = places_.size() - 1;
  for (std::size_t place = low & mask; places_[place] != 0; place = (place + 1) & mask)
    if (const Slot& found = slot(places_[place]); found.key.low == low) visit(found);
}

// Moves up what would not be found across the gap (Knuth, volume 3, algorithm 6.4 R).
void DedupWindow::free_place(std::size_t gap) {
  const std::size_t mask = places_.size() - 1;
  for (std::size_t next = (gap + 1) & mask; places_[next] != 0; next = (next + 1) & mask) {
    const std::size_t home = slot(places_[next]).key.low & mask;
    if (((next - home) & mask) < ((next - gap) & mask)) continue;
    places_[gap] = places_[next];
    gap = next;
  }
  places_[gap] = 0;
}

void DedupWindow::forget_oldest() {
  free_place(place_of(slots_.front().key));
  slots_.pop_front();
  ++oldest_;
}

void DedupWindow::forget_newest() {
  free_place(place_of(slots_.back().key));
  slots_.pop_back();
}

// --- Entries -------------------------------------------------------------------------------------

const DedupEntry* DedupWindow::find(const DedupKey& key) const {
  if (slots_.empty()) return nullptr;
  const Number number = places_[place_of(key)];
  return number == 0 ? nullptr : &slot(number).entry;
}

void DedupWindow::insert(const DedupKey& key, const DedupEntry& entry) {
  constexpr std::size_t kPlacesMin = 16;
  if (find(key) != nullptr) return;
  const bool is_full = 2 * (slots_.size() + 1) > places_.size();
  const bool comes_around = oldest_ + slots_.size() >= std::numeric_limits<Number>::max();
  if (is_full || comes_around)
    resize(std::max(kPlacesMin, is_full ? 2 * places_.size() : places_.size()));
  const std::size_t place = place_of(key);
  places_[place] = static_cast<Number>(oldest_ + slots_.size());
  slots_.push_back({key, entry});
}

void DedupWindow::shed(metadata::Offset end) {
  while (slots_.size() > options_.batches_max && slots_.front().entry.base_offset < end)
    forget_oldest();
}

void DedupWindow::collect(metadata::OffsetRange offsets, std::vector<KnownId>& out) const {
  for (const Slot& slot : slots_)
    if (slot.entry.base_offset >= offsets.begin && slot.entry.base_offset < offsets.end)
      out.push_back(slot);
}

void DedupWindow::date_undated(std::int64_t now_ns) {
  if (now_ns == 0) return;
  for (auto slot = slots_.rbegin(); slot != slots_.rend() && slot->entry.appended_ns == 0; ++slot)
    slot->entry.appended_ns = now_ns;
}

// A wall clock that was set back makes entries stay longer, never shorter.
void DedupWindow::expire(std::int64_t now_ns) {
  forget_before(now_ns - std::chrono::nanoseconds(options_.window).count());
}

std::optional<std::int64_t> DedupWindow::oldest_ns() const {
  if (slots_.empty()) return std::nullopt;
  return slots_.front().entry.appended_ns;
}

void DedupWindow::forget_before(std::int64_t time_ns, metadata::Offset end) {
  while (!slots_.empty() && slots_.front().entry.appended_ns < time_ns &&
         slots_.front().entry.base_offset < end)
    forget_oldest();
  if (slots_.empty() && !places_.empty()) *this = DedupWindow(options_);  // Its memory goes, too.
}

void DedupWindow::truncate(metadata::Offset end) {
  // Mostly that is all, and the others keep their places.
  while (!slots_.empty() && slots_.back().entry.base_offset >= end) forget_newest();
  const auto is_cut = [end](const Slot& slot) { return slot.entry.base_offset >= end; };
  if (std::erase_if(slots_, is_cut) > 0) resize(places_.size());
}

void DedupWindow::encode_below(metadata::Offset end, std::string& out,
                               std::size_t bytes_max) const {
  const auto is_below = [end](const Slot& slot) { return slot.entry.base_offset < end; };
  const auto count = static_cast<std::size_t>(std::ranges::count_if(slots_, is_below));
  std::size_t left_out = count - std::min(count, bytes_max / kKnownIdBytes);
  for (const Slot& slot : slots_) {
    if (!is_below(slot)) continue;
    if (left_out > 0) {
      --left_out;
      continue;
    }
    put_known_id(slot, out);
  }
}

Result<> DedupWindow::decode(std::string_view bytes) {
  base::ByteReader in(bytes);
  while (in.remaining() > 0) {
    const auto [key, entry] = take_known_id(in);
    if (in.failed()) return Error{ErrorCode::kCorruption, "dedup entries end early"};
    insert(key, entry);
  }
  return {};
}

// --- Generated ids -------------------------------------------------------------------------------

void GeneratedWindow::insert(const DedupKey& key, const DedupEntry& entry,
                             const base::GeneratedId& id, DedupWindow& unfinished) {
  if (ids_.options_.batches_max == 0 || ids_.find(key) != nullptr) return;
  Generator& generator = generators_[id.generator];
  generator.finished_below = std::max(generator.finished_below, id.finished_below);
  ++generator.ids;
  if (ids_.size() == ids_.options_.batches_max) retire_oldest(unfinished);
  ids_.insert(key, entry);
  origins_.push_back({id.generator, id.sequence});
}

void GeneratedWindow::expire(std::int64_t now_ns, DedupWindow& unfinished) {
  while (!origins_.empty() && ids_.oldest_ns() < now_ns - kGeneratedIdAge.count())
    retire_oldest(unfinished);
}

void GeneratedWindow::retire_oldest(DedupWindow& unfinished) {
  const Origin origin = origins_.front();
  if (origin.sequence >= generators_.at(origin.generator).finished_below) {
    auto [key, entry] = ids_.slots_.front();
    entry.appended_ns = std::max(entry.appended_ns, unfinished.newest_ns());
    unfinished.insert(key, entry);
  }
  ids_.forget_oldest();
  origins_.pop_front();
  release(origin);
}

// What the removed ids said about finished ones remains true.
void GeneratedWindow::truncate(metadata::Offset end) {
  while (!origins_.empty() && ids_.slots_.back().entry.base_offset >= end) {
    ids_.forget_newest();
    release(origins_.back());
    origins_.pop_back();
  }
}

void GeneratedWindow::release(const Origin& origin) {
  if (--generators_.at(origin.generator).ids == 0) generators_.erase(origin.generator);
}

// --- All windows of a partition ------------------------------------------------------------------

DedupWindows::Earlier DedupWindows::look_up(std::string_view batch_id, std::uint32_t part,
                                            std::uint32_t content_crc) const {
  if (base::parse_generated_id(batch_id)) {
    const DedupEntry* entry = find_batch(batch_key(batch_id, part));
    return {entry, entry != nullptr && entry->content_crc != content_crc};
  }
  const auto [id, digest] = split_digest(batch_id);
  const DedupEntry* same = nullptr;
  const DedupEntry* foreign = nullptr;
  // The other reading's part is never this one, but it does show that the id is taken.
  for (const std::uint32_t number : {part, part ^ kOtherReadingBit}) {
    const DedupKey plain = key_of(id, kBatchSeed + number);
    batches.for_each_with(plain.low, [&, own = digest](const DedupWindow::Slot& slot) {
      const PartDigest stored = digest_of(slot.key.high ^ plain.high);
      if (slot.entry.content_crc != content_crc &&
          (own.wire_crc == 0 || own.wire_crc != stored.wire_crc))
        foreign = &slot.entry;
      else if (number == part && (own.rows == 0 || stored.rows == 0 || own.rows == stored.rows))
        same = &slot.entry;
    });
  }
  return same != nullptr ? Earlier{same, false} : Earlier{foreign, foreign != nullptr};
}

const DedupEntry* DedupWindows::find_batch(const DedupKey& key) const {
  const DedupEntry* entry = batches.find(key);
  return entry != nullptr ? entry : generated.ids().find(key);
}

void DedupWindows::insert_batch(const DedupKey& key, const DedupEntry& entry,
                                const std::optional<base::GeneratedId>& id) {
  if (id) return generated.insert(key, entry, *id, batches);
  batches.insert(key, entry);
}

void DedupWindows::encode_batches_below(metadata::Offset end, std::string& out,
                                        std::size_t bytes_max) const {
  std::string recent;
  generated.ids().encode_below(end, recent, bytes_max / 2);
  batches.encode_below(end, out, bytes_max - recent.size());
  out += recent;
}

std::string encode_below(const DedupWindows& windows, metadata::Offset end) {
  std::string bytes;
  std::string encoded;
  windows.encode_batches_below(end, encoded, kWindowBytesMax);
  base::put_string(encoded, bytes);
  encoded.clear();
  windows.events.encode_below(end, encoded, kWindowBytesMax);
  base::put_string(encoded, bytes);
  return bytes;
}

Result<> decode(std::string_view bytes, DedupWindows& windows) {
  if (bytes.empty()) return {};
  base::ByteReader in(bytes);
  const std::string_view batches = in.string();
  const std::string_view events = in.string();
  if (in.failed() || in.remaining() != 0) {
    return Error{ErrorCode::kCorruption, "impossible batch ids"};
  }
  TRY(windows.batches.decode(batches));
  return windows.events.decode(events);
}

}  // namespace lynxdb::storage
