// Random numbers for made-up logs: the same on every machine for the same seed.
#pragma once

#include <cmath>
#include <cstddef>
#include <cstdint>

namespace logs {

// SplitMix64 (Steele, Lea, Flood: "Fast splittable pseudorandom number generators").
class Random {
 public:
  explicit Random(std::uint64_t seed) : state_(seed) {}

  // For what always belongs to one thing, such as the address of user 17.
  static Random of(std::uint64_t kind, std::uint64_t number) {
    return Random(Random(kind << 40U | number).next());
  }

  std::uint64_t next() {
    std::uint64_t z = (state_ += 0x9e3779b97f4a7c15ULL);
    z = (z ^ (z >> 30U)) * 0xbf58476d1ce4e5b9ULL;
    z = (z ^ (z >> 27U)) * 0x94d049bb133111ebULL;
    return z ^ (z >> 31U);
  }
  std::uint32_t below(std::uint32_t n) {
    return static_cast<std::uint32_t>((next() >> 32U) * n >> 32U);
  }
  double unit() { return static_cast<double>(next() >> 11U) * 0x1p-53; }
  bool one_in(std::uint32_t n) { return below(n) == 0; }

  // Small numbers often, large ones seldom: what popularity looks like.
  std::uint32_t skewed(std::uint32_t n) {
    return static_cast<std::uint32_t>(std::pow(unit(), 3.0) * n);
  }

  // Log-normal, by Box and Muller.
  double duration_ms() {
    const double radius = std::sqrt(-2 * std::log(unit() + 1e-300));
    return std::exp(3.0 + 1.1 * radius * std::cos(6.283185307179586 * unit()));
  }

  template <typename T, std::size_t N>
  T any(const T (&choices)[N]) {
    return choices[below(N)];
  }
  template <typename T, std::size_t N>
  T popular(const T (&choices)[N]) {
    return choices[skewed(N)];
  }

 private:
  std::uint64_t state_;
};

}  // namespace logs
