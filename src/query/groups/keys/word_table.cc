#include "query/groups/keys/word_table.h"

#include <bit>

namespace lynxdb::query {

void WordTable::grow() {
  // While its memory hardly counts, it is filled anew half as often.
  constexpr std::size_t kSmallSlots = 4U << 10U;
  rehash(slots_.size() * (slots_.size() <= kSmallSlots ? 4 : 2));
}

void WordTable::reserve(std::size_t keys) {
  if (keys > used_max_) rehash(std::bit_ceil(keys * 8 / 5 + 8));
}

void WordTable::rehash(std::size_t slots) {
  std::vector<Slot> old(slots);
  old.swap(slots_);
  mask_ = slots_.size() - 1;
  used_max_ = slots_.size() / 8 * 5;
  // To the front first: whether a slot is used is a branch that goes wrong half of the time.
  std::size_t used = 0;
  for (const Slot slot : old) {
    old[used] = slot;
    used += slot.code != kNoCode ? 1 : 0;
  }
  for (const Slot& slot : std::span(old).first(used)) {
    std::size_t i = key(slot.word, slot.tag).hash & mask_;
    while (slots_[i].code != kNoCode) i = (i + 1) & mask_;
    slots_[i] = slot;
  }
}

}  // namespace lynxdb::query
