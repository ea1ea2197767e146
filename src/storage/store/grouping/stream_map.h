// From the values of a key, such as hosts, to a few streams: values that log the same messages
// share one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <unordered_map>
#include <vector>

namespace lynxdb::storage {

inline constexpr std::size_t kStreamsMax = 32;

using StreamNumbers = std::vector<std::uint8_t>;

// The stream of each item, given its rows. An item of `rows_min` rows has its own, and smaller ones
// fill shared streams in the given order. `rows_min` must keep the streams to about kStreamsMax.
StreamNumbers pack_streams(std::span<const std::size_t> rows, std::span<const std::uint32_t> order,
                           std::size_t rows_min);

struct KeyedShape {
  std::uint64_t key = 0;
  std::uint64_t shape = 0;
  std::size_t bytes = 0;
};

class StreamMap {
 public:
  // A stream gets at least `rows_min` of the sample's rows, or as large a share of its bytes,
  // except the last.
  StreamMap(std::span<const KeyedShape> sample, std::size_t rows_min);

  // Nullopt if the sample lacks the key.
  std::optional<std::uint8_t> of_key(std::uint64_t key) const;
  // For those keys: where the shape mostly is, or a stream for the rest.
  std::uint8_t of_shape(std::uint64_t shape) const;

 private:
  std::unordered_map<std::uint64_t, std::uint8_t> keys_;
  std::unordered_map<std::uint64_t, std::uint8_t> shapes_;
  std::uint8_t rest_ = 0;
};

}  // namespace lynxdb::storage
