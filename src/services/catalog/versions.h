// The earlier texts of definitions. Each is a record of its own. They never hold up a change: the
// oldest make room. A rebuild, a restore and an erasure drop them all.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/records.h"

namespace lynxdb::catalog {

inline constexpr std::size_t kVersionsPerDefinitionMax = 10;

struct EarlierVersion {
  std::uint64_t revision = 0;    // That the definition had then.
  metadata::RecordPtr record{};  // Has its text and ownership.
};

// Newest first. A deleted definition keeps its versions.
std::vector<EarlierVersion> versions_of(const metadata::Records& records, std::string_view kind,
                                        std::string_view name, std::string_view audience);

// The audiences that have versions of a definition with that name.
std::set<std::string> owners_of_versions(const metadata::Records& records, std::string_view kind,
                                         std::string_view name);

struct VersionChanges {
  std::vector<metadata::RecordChange> changes{};
  std::size_t left_out = 0;  // Of `replaced`, for want of room.
};

// Keeps the definitions that are being replaced or deleted.
VersionChanges keep_versions(const metadata::Records& records,
                             std::span<const metadata::RecordPtr> replaced);

metadata::RecordChange version_removal(const metadata::Record& version);

}  // namespace lynxdb::catalog
