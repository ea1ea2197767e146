// Which forms the writer of integers or codes may choose from.
#pragma once

#include <cstddef>
#include <cstdint>

#include "storage/segment/chunk_codec.h"

namespace lynxdb::segment {

// How queries read the numbers. The less they do with each, the more a slower form must save.
enum class NumberUse : std::uint8_t {
  kSearched,  // A few blocks at a time, so they are never compressed as a whole.
  kScanned,   // By filters, searches and aggregates.
  kRendered,  // As parts of texts.
};

struct NumberOptions {
  VersionTracker* version = nullptr;  // Null: only the forms of the first version.
  NumberUse use = NumberUse::kScanned;

  bool allows_residuals() const { return version != nullptr; }
  // The size below which `count` numbers are worth reading from byte planes, if they take
  // `packed_bytes` otherwise.
  std::size_t plane_bytes_max(std::size_t count, std::size_t packed_bytes) const;
  // The same for classes of widths.
  std::size_t class_bytes_max(std::size_t count, std::size_t packed_bytes) const;
};

}  // namespace lynxdb::segment
