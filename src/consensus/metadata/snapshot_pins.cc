#include "consensus/metadata/snapshot_pins.h"

#include "consensus/metadata/safety_records.h"
#include "platform/base/numbers.h"
#include "platform/base/text.h"

namespace lynxdb::metadata {

Result<SnapshotPin> decode_snapshot_pin(const Record& record) {
  SnapshotPin pin{.id = record.name, .revision = record.revision};
  std::string_view rest = record.body;
  if (base::read_number(base::take_until(rest, ' '), pin.version) &&
      base::read_number(rest, pin.expires_ns))
    return pin;
  Error error = unreadable_record(record, "no object is deleted and no backup can start");
  error.suggestion = "if that backup has ended, send DELETE /api/v1/snapshots/" + record.name;
  return error;
}

Result<std::vector<SnapshotPin>> snapshot_pins(const State& state) {
  std::vector<SnapshotPin> pins;
  for (const RecordPtr& record : state.records.list(kSnapshotPinKind))
    pins.push_back(TRY(decode_snapshot_pin(*record)));
  return pins;
}

RecordChange put_snapshot_pin(const SnapshotPin& pin) {
  RecordChange change{
      .record = {.kind = std::string(kSnapshotPinKind),
                 .name = pin.id,
                 .body = std::to_string(pin.version) + " " + std::to_string(pin.expires_ns),
                 .is_transient = true}};
  if (pin.revision != 0) change.expected = pin.revision;
  return change;
}

}  // namespace lynxdb::metadata
