// The current version of each stored lookup table, as a record (docs/formats/lookup-table.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/records.h"

namespace lynxdb::metadata {

inline constexpr std::string_view kLookupTableKind = "_lookup";

struct LookupTable {
  std::string name{};
  std::string audience{};  // As in Record.
  std::uint64_t revision = 0;
  std::string object_key{};
  std::uint64_t size_bytes = 0;
  std::uint32_t crc32c = 0;
  std::uint64_t rows = 0;
  std::uint64_t column_count = 0;
  std::vector<std::string> first_columns{};  // For lists. The object has all of them.
  std::int64_t updated_ns = 0;
  std::string updated_by{};
  bool is_shared = false;   // Restricted keys may read it, too.
  std::string ownership{};  // As in Record.
};

Record record_of(const LookupTable& table);
std::optional<LookupTable> find_lookup_table(const Records& records, std::string_view name,
                                             std::string_view audience);
// Of all audiences, by name.
std::vector<LookupTable> lookup_tables(const Records& records);

}  // namespace lynxdb::metadata
