// What logql_samples tells logql_collapse (collapse.h) about pushed entries. The records travel
// through `stats` in place of a series' labels, so they are distributed and cached like any group.
// Nodes exchange them as little-endian bytes: their layout and hashes must not change.
#pragma once

#include <bit>
#include <cstdint>
#include <cstring>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "platform/base/hash.h"

namespace lynxdb::query {

static_assert(std::endian::native == std::endian::little);

// Consecutive samples of one batch within one period of time.
struct SampleRun {
  std::int64_t period = 0;  // Its last nanosecond.
  std::int64_t first_ns = INT64_MAX;
  std::int64_t last_ns = INT64_MIN;
  std::uint64_t digest = 0;  // A sum over the samples, so it does not depend on their batches.
  std::uint32_t samples = 0;
  std::uint32_t ties = 0;  // If 0, all times differ.

  // Added to the ties of samples from a summary, whose exact times are not known.
  static constexpr std::uint32_t kSummarized = 1U << 31U;
};

// Samples that a summary has counted as copies of others.
struct MarkedCopies {
  std::int64_t period = 0;
  std::uint64_t group = 0;  // sample_group()
  std::int64_t count = 0;
  double sum = 0;
};

// The same bytes for all copies of an entry.
struct IdentifiedSample {
  std::int64_t time_ns = 0;
  std::uint64_t identity = 0;
  std::uint64_t group = 0;  // sample_group()
  double value = 0;
};

// Identifies a group of a scan by the xxh3 of its labels and its other keys, with 0 for null.
constexpr std::uint64_t sample_group(std::uint64_t series, std::int64_t slice, std::int64_t bits) {
  return base::mix64(base::mix64(series + static_cast<std::uint64_t>(slice)) +
                     static_cast<std::uint64_t>(bits));
}

// The first byte of packed records. No encoded labels begin with these.
template <typename Record>
inline constexpr char kPackedAs = std::is_same_v<Record, MarkedCopies> ? '$' : '#';

template <typename Record>
std::string pack_records(std::span<const Record> records) {
  std::string text(1 + records.size_bytes(), kPackedAs<Record>);
  if (!records.empty()) std::memcpy(&text[1], records.data(), records.size_bytes());
  return text;
}

// Takes any bytes. Empty unless they are packed records.
template <typename Record>
std::vector<Record> unpack_records(std::string_view text) {
  if (!text.starts_with(kPackedAs<Record>) || text.size() % sizeof(Record) != 1) return {};
  std::vector<Record> records(text.size() / sizeof(Record));
  if (!records.empty()) std::memcpy(records.data(), &text[1], text.size() - 1);
  return records;
}

}  // namespace lynxdb::query
