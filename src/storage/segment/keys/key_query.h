// What a row group must have in the key index if one of its rows meets a condition. A query does
// not depend on the segment; key_lookup.h runs it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "storage/segment/keys/key.h"

namespace lynxdb::segment::keys {

// The default admits every row group.
struct KeyQuery {
  enum class Op : std::uint8_t {
    kAll,    // Of `parts`.
    kAny,    // Of `parts`.
    kKeys,   // One of `keys`, which are ascending and close to each other.
    kClock,  // An epoch time that may contain `digits`.
  };
  // A key of this rank is not worth a read of its own.
  static constexpr std::uint8_t kIfFree = UINT8_MAX;

  Op op = Op::kAll;
  std::vector<KeyQuery> parts{};
  std::vector<Key> keys{};
  std::string digits{};
  bool digits_at_start = false;
  // Rank 0 is essential. Higher ranks make the answer more precise, and are read if few reads do.
  std::uint8_t rank = 0;

  bool admits_all() const { return op == Op::kAll && parts.empty(); }
};

KeyQuery all_of(std::vector<KeyQuery> parts);
KeyQuery any_of(std::vector<KeyQuery> parts);

// All comparisons ignore ASCII case, and hold for a list if they do for an element.

// `_raw` or an attached field contains `literal`.
KeyQuery text_contains(std::string_view literal);
KeyQuery field_is_present(std::string_view field);
// The text of the field meets `text`, which is made of text_contains().
KeyQuery field_text_meets(std::string_view field, KeyQuery text);
// A row has this note of event::kLineFields, or none at all. Only for segments with that column.
KeyQuery line_has_doubt(std::string_view doubt);
// As text, or as a number by value.
KeyQuery field_equals(std::string_view field, std::string_view value);

}  // namespace lynxdb::segment::keys
