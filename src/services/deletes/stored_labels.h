// Keeps the labels that an erasure redacts (own_records.h) in the metadata, from feature level 11.
// Once the events are rewritten, a node that takes over could not find them again.
#pragma once

#include <string_view>

#include "consensus/metadata/deletes.h"
#include "consensus/metadata/metadata_store.h"
#include "services/deletes/erased_values.h"

namespace lynxdb::deletes {

// Its records quote the erased events, so they must go before the history is scrubbed.
inline constexpr std::string_view kDeleteLabelsKind = "_delete_labels";

// Adds to what the delete has stored. False if some did not fit the quota of records.
// Errors: kConflict if the delete has moved on, and those of changing the metadata.
Result<bool> store_labels(metadata::MetadataStore& store, const metadata::Delete& entry,
                          const ErasedValues& labels);
// Errors: kCorruption.
Result<> add_stored_labels(const metadata::State& state, std::string_view id, ErasedValues& values);
Result<> remove_stored_labels(metadata::MetadataStore& store, std::string_view id);

}  // namespace lynxdb::deletes
