#include "query/lookups/key_table.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

#include "platform/base/text_hash.h"
#include "platform/base/text_words.h"

namespace lynxdb::lookups {
namespace {

constexpr std::size_t kEntryHeadWords = 3;

std::size_t entry_words(std::size_t key_bytes) { return kEntryHeadWords + ((key_bytes + 3) / 4); }

}  // namespace

void KeyBlock::add(std::size_t row, std::string_view key) {
  const std::size_t at = words.size();
  words.resize(at + entry_words(key.size()));
  words[at] = static_cast<std::uint32_t>(row);
  words[at + 2] = static_cast<std::uint32_t>(key.size());
  std::memcpy(words.data() + at + kEntryHeadWords, key.data(), key.size());
  ++keys;
}

KeyTable::KeyTable(std::vector<KeyBlock> blocks) {
  std::size_t keys = 0;
  std::size_t rows = 0;
  std::size_t words = words_.size();
  for (const KeyBlock& block : blocks) {
    keys += block.keys;
    rows += block.rows;
    words += block.words.size();
  }
  slots_.resize(slots_for(keys));
  words_.reserve(words);
  // Backwards, so that putting each row first in its chain leaves the chains in table order.
  for (; !blocks.empty(); blocks.pop_back()) {
    rows -= blocks.back().rows;
    insert(blocks.back(), rows);
  }
}

void KeyTable::insert(const KeyBlock& block, std::size_t first_row) {
  constexpr std::size_t kAhead = 16;
  std::vector<std::pair<std::uint32_t, std::uint64_t>> entries;
  entries.reserve(block.keys);
  std::size_t at = words_.size();
  words_.insert(words_.end(), block.words.begin(), block.words.end());
  for (; at < words_.size(); at += entry_words(words_[at + 2])) {
    const auto entry = static_cast<std::uint32_t>(at);
    words_[at] += static_cast<std::uint32_t>(first_row);
    entries.emplace_back(entry, base::text_hash(key_of(entry)));
  }
  for (std::size_t i = entries.size(); i-- > 0;) {
    if (i >= kAhead) __builtin_prefetch(&slots_[home_of(entries[i - kAhead].second)]);
    const auto [entry, hash] = entries[i];
    Slot& slot = slots_[slot_of(home_of(hash), key_of(entry), hash)];
    words_[entry + 1] = slot.entry;
    slot = {static_cast<std::uint32_t>(hash), entry};
  }
}

std::string_view KeyTable::key_of(std::uint32_t entry) const {
  return {reinterpret_cast<const char*>(words_.data() + entry + kEntryHeadWords),
          words_[entry + 2]};
}

std::size_t KeyTable::candidate(std::size_t at, std::uint64_t hash) const {
  for (;; ++at) {
    if (at == slots_.size()) at = 0;
    if (slots_[at].entry == 0 || slots_[at].tag == static_cast<std::uint32_t>(hash)) return at;
  }
}

std::size_t KeyTable::slot_of(std::size_t at, std::string_view key, std::uint64_t hash) const {
  for (;; ++at) {
    at = candidate(at, hash);
    if (slots_[at].entry == 0 || base::same_text(key_of(slots_[at].entry), key)) return at;
  }
}

std::uint32_t KeyTable::find(std::string_view key) const {
  const std::uint64_t hash = base::text_hash(key);
  return slots_[slot_of(home_of(hash), key, hash)].entry;
}

void KeyTable::find_all(std::span<const std::string_view> keys,
                        std::span<std::uint32_t> entries) const {
  constexpr std::size_t kGroup = 64;
  std::array<std::uint64_t, kGroup> hashes{};
  std::array<std::size_t, kGroup> places{};
  for (std::size_t begin = 0; begin < keys.size(); begin += kGroup) {
    const std::size_t count = std::min(kGroup, keys.size() - begin);
    for (std::size_t i = 0; i < count; ++i) {
      hashes[i] = base::text_hash(keys[begin + i]);
      places[i] = home_of(hashes[i]);
      __builtin_prefetch(&slots_[places[i]]);
    }
    for (std::size_t i = 0; i < count; ++i) {
      places[i] = candidate(places[i], hashes[i]);
      const std::size_t entry = slots_[places[i]].entry;
      __builtin_prefetch(&words_[entry]);
      __builtin_prefetch(
          &words_[std::min(entry + entry_words(keys[begin + i].size()), words_.size()) - 1]);
    }
    for (std::size_t i = 0; i < count; ++i)
      entries[begin + i] = slots_[slot_of(places[i], keys[begin + i], hashes[i])].entry;
  }
}

}  // namespace lynxdb::lookups
