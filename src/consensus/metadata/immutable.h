// Immutable indexes lose events only when their retention ends (docs/formats/retention.md). Each
// definition with `immutable: true` has an empty record of its name, for the layers below the
// catalog.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "consensus/metadata/records.h"
#include "platform/retention/index_pattern.h"

namespace lynxdb::metadata {

inline constexpr std::string_view kImmutableKind = "_immutable";
inline constexpr std::string_view kImmutableGuardKind = "_immutable_guard";

inline bool is_immutable(const Records& records, std::string_view index) {
  const auto covers = [&](const RecordPtr& mark) { return retention::matches(mark->name, index); };
  return std::ranges::any_of(records.list(kImmutableKind), covers);
}

inline Result<> check_mutable(const Records& records, std::string_view index) {
  if (!is_immutable(records, index)) return {};
  return Error{ErrorCode::kConflict, "the index '" + std::string(index) + "' is immutable",
               "its events stay until their retention ends"};
}

// Changes whenever an index becomes immutable or its retention changes. 0 while none is immutable,
// as always below feature level 11.
inline std::uint64_t immutable_revision(const Records& records) {
  if (records.list(kImmutableKind).empty()) return 0;
  return std::max(records.revision(kImmutableKind), records.revision(kImmutableGuardKind));
}

// Goes with every new delete, drop and change of index definitions that was checked against
// `records`. Of two that did not see each other, only one commits.
inline RecordChange put_immutable_guard(const Records& records) {
  const Record guard{
      .kind = std::string(kImmutableGuardKind), .name = "guard", .is_transient = true};
  const RecordPtr before = records.find(guard.kind, guard.name);
  return {.record = guard, .expected = before == nullptr ? 0 : before->revision};
}

}  // namespace lynxdb::metadata
