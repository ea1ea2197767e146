// Loops that store to places which they have to look up first.
//
// Many virtual machines run with speculative store bypass disabled. There a load waits until the
// place of every earlier store is known, so such a loop does its lookups one after the other.
#pragma once

#include <array>
#include <cstddef>

namespace lynxdb::base {

// Calls use(i, place_of(i)) for each i below `count`, in order, but looks up several places before
// it uses the first. So `place_of` must not read what `use` writes.
template <typename PlaceOf, typename Use>
__attribute__((always_inline)) inline void scatter(std::size_t count, PlaceOf&& place_of,
                                                   Use&& use) {
  constexpr std::size_t kTogether = 8;
  std::size_t i = 0;
  for (; i + kTogether <= count; i += kTogether) {
    std::array<std::size_t, kTogether> places;
#pragma GCC unroll 16
    for (std::size_t k = 0; k < kTogether; ++k) places[k] = place_of(i + k);
    __asm__ volatile("" ::: "memory");  // Or the compiler moves each lookup to its use.
#pragma GCC unroll 16
    for (std::size_t k = 0; k < kTogether; ++k) use(i + k, places[k]);
  }
  for (; i < count; ++i) use(i, place_of(i));
}

}  // namespace lynxdb::base
