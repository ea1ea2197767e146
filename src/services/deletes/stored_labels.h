// Keeps the labels that an erasure redacts (own_records.h), from feature level 11. Once the events
// are rewritten, a node that takes over could not find them again. They are records of the
// metadata, and objects beyond the quota of records. Backups include both.
#pragma once

#include <string_view>

#include "consensus/metadata/deletes.h"
#include "consensus/metadata/metadata_store.h"
#include "services/deletes/erased_values.h"

namespace lynxdb::deletes {

// Its records quote the erased events, so they must go before the history is scrubbed.
inline constexpr std::string_view kDeleteLabelsKind = "_delete_labels";

// Adds to what the delete has stored.
// Errors: kConflict if the delete has moved on, and those of the metadata and the object store.
Result<> store_labels(metadata::MetadataStore& store, io::ObjectStore& objects,
                      const metadata::Delete& entry, const ErasedValues& labels);
// Errors: kCorruption, and those of the object store.
Result<> add_stored_labels(const metadata::State& state, io::ObjectStore& objects,
                           std::string_view id, ErasedValues& values);
Result<> remove_label_records(metadata::MetadataStore& store, std::string_view id);
Result<bool> has_label_objects(io::ObjectStore& objects, std::string_view id);
// Only once the delete has left the purging phase, which may be repeated until then, and no backup
// of that phase is running.
Result<> remove_label_objects(io::ObjectStore& objects, std::string_view id);

}  // namespace lynxdb::deletes
