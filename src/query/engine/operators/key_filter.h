// A Bloom filter of the keys of rows. Values that print alike are one key, as in RowKeys.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "data/event/event_batch.h"

namespace lynxdb::query {

// Thread-safe once nothing is added any more.
class KeyFilter {
 public:
  // For the keys of that many rows. At most one in 200 other keys passes too.
  KeyFilter(std::vector<std::string> fields, std::size_t rows);

  void add(const event::EventBatch& batch);
  // The rows whose key may have been added.
  std::vector<std::uint32_t> passing_rows(const event::EventBatch& batch) const;
  std::size_t memory_bytes() const { return words_.size() * sizeof(std::uint64_t); }

 private:
  std::size_t word_of(std::uint64_t hash) const { return (hash >> 32U) & (words_.size() - 1); }
  bool has(std::uint64_t hash) const;

  const std::vector<std::string> fields_;
  std::vector<std::uint64_t> words_;
};

}  // namespace lynxdb::query
