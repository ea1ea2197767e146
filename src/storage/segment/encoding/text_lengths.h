// How many characters stored texts have, without building those of templates.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "data/event/column.h"
#include "platform/base/result.h"
#include "storage/segment/encoding/texts.h"

namespace lynxdb::segment {

// In characters of UTF-8: the bytes that continue none.
using Lengths = std::vector<std::uint32_t>;

// The columns that templates refer to. Results live as long as this.
class LengthSiblings {
 public:
  // Of each row, 0 where it is null. Null for a column of anything but strings.
  virtual Result<const Lengths*> lengths(std::size_t sibling) = 0;
  virtual Result<event::ColumnPtr> column(std::size_t sibling) = 0;

 protected:
  ~LengthSiblings() = default;
};

// Of each text. `rows`: where each is in the siblings; empty when text i is in row i.
// Errors: kCorruption, kCancelled.
Result<Lengths> text_lengths(const Texts& texts, std::span<const std::uint32_t> rows,
                             LengthSiblings& siblings);

}  // namespace lynxdb::segment
