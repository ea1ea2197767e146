#include "query/groups/keys/group_table_texts.h"

#include <bit>

namespace lynxdb::query {

void TextTable::grow() {
  // While its memory hardly counts, it is filled anew half as often.
  constexpr std::size_t kSmallSlots = 16U << 10U;
  const std::size_t slots = mask_ + 1;
  rehash(slots * (slots <= kSmallSlots ? 4 : 2));
}

void TextTable::reserve(std::size_t texts) {
  if (texts * 8 > (mask_ + 1) * 5) rehash(std::bit_ceil(texts * 8 / 5 + 1));
}

void TextTable::rehash(std::size_t slots) {
  std::vector<Slot> old(slots + kNearSlots - 1);
  old.swap(slots_);
  mask_ = slots - 1;
  // To the front first: whether a slot is used is a branch that goes wrong half of the time.
  std::size_t used = 0;
  for (const Slot slot : old) {
    old[used] = slot;
    used += slot.code != kNoCode ? 1 : 0;
  }
  for (const Slot& slot : std::span(old).first(used)) {
    std::size_t i = slot.hash & mask_;
    while (slots_[i].code != kNoCode) i = (i + 1) & mask_;
    slots_[i] = slot;
  }
}

}  // namespace lynxdb::query
