#include "services/catalog/versions.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <functional>
#include <map>
#include <tuple>
#include <utility>

namespace lynxdb::catalog {
namespace {

std::string version_prefix(std::string_view kind, std::string_view name) {
  return fmt::format("{}/{}/", kind, name);
}

// The name of a saved search can have slashes too.
bool has_version_prefix(const metadata::Record& version, std::string_view prefix) {
  return version.name.starts_with(prefix) && version.name.rfind('/') + 1 == prefix.size();
}

// Stays within the quotas of records (records.h). Unrestricted callers get the half that
// restricted ones cannot use, so neither evicts the other's versions.
class VersionRoom {
 public:
  bool take(const metadata::Record& version) {
    const std::size_t bytes = version.name.size() + version.audience.size() + version.body.size();
    const bool is_restricted = !version.audience.empty();
    Used& own = by_audience_[version.audience];
    std::size_t& kept =
        by_definition_[{version.name.substr(0, version.name.rfind('/')), version.audience}];
    if (kept == kVersionsPerDefinitionMax || !own.fits(bytes, is_restricted ? 10 : 2) ||
        (is_restricted && !restricted_.fits(bytes, 2)))
      return false;
    ++kept;
    own.add(bytes);
    if (is_restricted) restricted_.add(bytes);
    return true;
  }

 private:
  struct Used {
    std::size_t count = 0;
    std::size_t bytes = 0;

    bool fits(std::size_t more, std::size_t divisor) const {
      return count < metadata::kRecordsPerKindMax / divisor &&
             bytes + more <= metadata::kRecordBytesPerKindMax / divisor;
    }
    void add(std::size_t more) {
      ++count;
      bytes += more;
    }
  };

  std::map<std::pair<std::string, std::string>, std::size_t> by_definition_;
  std::map<std::string, Used> by_audience_;
  Used restricted_;
};

}  // namespace

std::vector<EarlierVersion> versions_of(const metadata::Records& records, std::string_view kind,
                                        std::string_view name, std::string_view audience) {
  const std::string prefix = version_prefix(kind, name);
  std::vector<EarlierVersion> versions;
  for (const metadata::RecordPtr& record : records.list(metadata::kDefinitionVersionKind)) {
    if (record->audience != audience || !has_version_prefix(*record, prefix)) continue;
    EarlierVersion& version = versions.emplace_back(EarlierVersion{.record = record});
    std::from_chars(record->name.data() + prefix.size(), record->name.data() + record->name.size(),
                    version.revision);
  }
  std::ranges::sort(versions, std::greater(), &EarlierVersion::revision);
  return versions;
}

std::set<std::string> owners_of_versions(const metadata::Records& records, std::string_view kind,
                                         std::string_view name) {
  const std::string prefix = version_prefix(kind, name);
  std::set<std::string> owners;
  for (const metadata::RecordPtr& record : records.list(metadata::kDefinitionVersionKind))
    if (has_version_prefix(*record, prefix)) owners.insert(record->audience);
  return owners;
}

VersionChanges keep_versions(const metadata::Records& records,
                             std::span<const metadata::RecordPtr> replaced) {
  VersionChanges result;
  if (replaced.empty()) return result;
  VersionRoom room;
  for (const metadata::RecordPtr& old : replaced) {
    metadata::Record version{
        .kind = std::string(metadata::kDefinitionVersionKind),
        .name = version_prefix(old->kind, old->name) + std::to_string(old->revision),
        .audience = old->audience,
        .body = old->body,
        .is_transient = true,
        .ownership = old->ownership};
    if (room.take(version))
      result.changes.push_back({.record = std::move(version)});
    else
      ++result.left_out;
  }
  const std::span<const metadata::RecordPtr> stored =
      records.list(metadata::kDefinitionVersionKind);
  std::vector<metadata::RecordPtr> newest_first(stored.begin(), stored.end());
  std::ranges::sort(newest_first, std::greater(), [](const metadata::RecordPtr& version) {
    return std::tie(version->revision, version->name, version->audience);
  });
  for (const metadata::RecordPtr& version : newest_first)
    if (!room.take(*version)) result.changes.push_back(version_removal(*version));
  return result;
}

metadata::RecordChange version_removal(const metadata::Record& version) {
  return {.action = metadata::RecordChange::Action::kDelete,
          .record = {.kind = version.kind, .name = version.name, .audience = version.audience}};
}

}  // namespace lynxdb::catalog
