// Finds a few strings in a large dictionary without building its entries. They are sorted, so a
// sample tells between which of them a string can be.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "storage/segment/encoding/column_body.h"

namespace lynxdb::segment {

// Whether `text`, in some mix of upper and lower case, lies within [least, most].
bool has_spelling_within(std::string_view text, std::string_view least, std::string_view most);

// For each wanted string. Fewer are built as fast as they are searched.
inline constexpr std::size_t kSearchedEntriesMin = 1024;

// The rows whose string is one of `wanted`, ASCII case ignored. Nullopt where this is no faster
// than reading the column. Errors: kCorruption.
Result<std::optional<std::vector<std::uint32_t>>> search_dictionary(
    const StoredTexts& stored, std::span<const std::string> wanted);

}  // namespace lynxdb::segment
