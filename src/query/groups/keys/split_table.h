// A hash table in parts that grow one by one: to double one of many megabytes at once would take
// long, and its memory thrice.
#pragma once

#include <array>
#include <cstddef>

namespace lynxdb::query {

// Who uses it names the part, by a number that is the same for
// the same key and differs evenly between others.
template <typename Table>
class SplitTable {
 public:
  Table& part(std::size_t number) { return parts_[number % kParts]; }
  const Table& part(std::size_t number) const { return parts_[number % kParts]; }

  std::size_t bucket_count() const {
    std::size_t count = 0;
    for (const Table& part : parts_) count += part.bucket_count();
    return count;
  }

 private:
  static constexpr std::size_t kParts = 16;

  std::array<Table, kParts> parts_;
};

}  // namespace lynxdb::query
