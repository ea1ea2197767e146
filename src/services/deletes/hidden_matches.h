// The stored events that a delete would erase although no query shows them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::deletes {

struct HiddenMatches {
  static constexpr std::size_t kSamplesMax = 5;

  struct Sample {
    std::int64_t time_ns = 0;
    std::string raw{};
    std::string_view reason{};  // "dropped", "expired" or "deleted".
  };

  // Each event counts once, under the first reason that applies.
  std::uint64_t dropped = 0;      // With their index.
  std::uint64_t expired = 0;      // But their segments are still stored.
  std::uint64_t deleted = 0;      // By another pending delete, which may be undone.
  std::vector<Sample> samples{};  // The newest, newest first.

  std::uint64_t total() const { return dropped + expired + deleted; }
};

}  // namespace lynxdb::deletes
