#include "consensus/metadata/safety_records.h"

#include <fmt/format.h>

#include "consensus/metadata/deletes.h"
#include "consensus/metadata/index_drops.h"
#include "consensus/metadata/lookup_tables.h"
#include "consensus/metadata/snapshot_pins.h"
#include "consensus/metadata/views.h"

namespace lynxdb::metadata {
namespace {

Result<> check_delete_records(const State& state, std::string_view kind,
                              std::string_view consequence) {
  for (const RecordPtr& record : state.records.list(kind))
    if (!decode_delete(*record)) return unreadable_record(*record, consequence);
  return {};
}

}  // namespace

Error unreadable_record(const Record& record, std::string_view consequence) {
  return Error{ErrorCode::kCorruption,
               fmt::format("the metadata record {}/{} is unreadable, so {}", record.kind,
                           record.name, consequence),
               "run the LynxDB version that wrote it, or restore a backup"};
}

Result<> check_pending_deletes(const State& state) {
  return check_delete_records(state, kDeletesKind,
                              "that delete cannot proceed, and queries and backups are refused");
}

Result<> check_delete_receipts(const State& state) {
  return check_delete_records(state, kDeleteReceiptsKind, "deletes cannot be listed");
}

Result<> check_lookup_tables(const State& state) {
  for (const RecordPtr& record : state.records.list(kLookupTableKind))
    if (!find_lookup_table(state.records, record->name, record->audience))
      return unreadable_record(*record, "no object is deleted and backups are refused");
  return {};
}

Result<> check_hiding_records(const State& state) {
  TRY(index_drops(state));
  return check_pending_deletes(state);
}

Result<> check_durable_records(const State& state) {
  TRY(check_hiding_records(state));
  TRY(stored_views(state.records));
  return check_lookup_tables(state);
}

std::vector<Error> unreadable_records(const State& state) {
  std::vector<Error> errors;
  const auto note = [&](const auto& result) {
    if (!result) errors.push_back(result.error());
  };
  note(check_pending_deletes(state));
  note(index_drops(state));
  note(snapshot_pins(state));
  note(check_lookup_tables(state));
  note(stored_views(state.records));
  note(check_delete_receipts(state));
  return errors;
}

}  // namespace lynxdb::metadata
