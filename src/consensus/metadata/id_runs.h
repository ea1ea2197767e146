// The objects that hold the retry ids of flushed events, each listed in a record
// (docs/formats/retry-ids.md). They are collected and backed up like those of live_objects.h, but
// are not among them: no query needs one, so a lost one is simply given up.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/records.h"

namespace lynxdb::metadata {

inline constexpr std::string_view kIdRunKind = "_retry_ids";
// An erasure lists the objects with its labels in the same way, for backups
// (services/deletes/stored_labels.h).
inline constexpr std::string_view kLabelObjectKind = "_delete_label_objects";
inline constexpr std::string_view kLabelObjectsPrefix = "delete-labels/";

struct IdRun {
  std::string object_key{};  // Also the record's name.
  std::uint64_t size_bytes = 0;
  std::uint32_t crc32c = 0;
  std::int64_t newest_ns = 0;  // When its newest id was appended.
};

std::vector<IdRun> id_runs(const Records& records, std::string_view kind = kIdRunKind);
RecordChange put_id_run(const IdRun& run, std::string_view kind = kIdRunKind);
RecordChange delete_id_run(const IdRun& run);
std::vector<RecordChange> delete_id_runs(const Records& records);

}  // namespace lynxdb::metadata
