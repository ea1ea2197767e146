#include "services/alerting/redaction_record.h"

#include <optional>
#include <utility>
#include <vector>

#include "consensus/metadata/deletes.h"
#include "services/alerts/codec.h"

namespace lynxdb::alerting {
namespace {

constexpr const char* kRedactionKind = "_alert_redactions";
constexpr const char* kRedactionName = "deletes";

}  // namespace

DeletesByStage deletes_by_stage(const metadata::State& state) {
  DeletesByStage stages;
  for (const metadata::Delete& entry : metadata::pending_deletes(state))
    if (!entry.is_undone) (entry.hides_events() ? stages.hiding : stages.erasing).insert(entry.id);
  return stages;
}

DeleteIds last_erased_delete(const metadata::State& state) {
  DeleteIds last;
  std::uint64_t revision = 0;
  for (const metadata::Delete& entry : metadata::delete_receipts(state)) {
    if (entry.is_undone || entry.revision < revision) continue;
    revision = entry.revision;
    last = {entry.id};
  }
  return last;
}

DeleteIds redacted_deletes(const metadata::Records& records) {
  const metadata::RecordPtr record = records.find(kRedactionKind, kRedactionName);
  if (record == nullptr) return {};
  alerts::FieldReader reader{base::ByteReader(record->body)};
  std::vector<std::string> ids;
  reader(ids);
  return reader.in.failed() ? DeleteIds() : DeleteIds(ids.begin(), ids.end());
}

std::uint64_t redaction_revision(const metadata::Records& records) {
  const metadata::RecordPtr record = records.find(kRedactionKind, kRedactionName);
  return record == nullptr ? 0 : record->revision;
}

metadata::RecordChange put_redacted_deletes(const DeleteIds& ids, std::uint64_t revision) {
  alerts::FieldWriter writer;
  writer(std::vector<std::string>(ids.begin(), ids.end()));
  return {.record = {.kind = kRedactionKind,
                     .name = kRedactionName,
                     .body = std::move(writer.out),
                     .is_transient = true},
          .expected = revision};
}

metadata::RecordChange check_redaction_revision(std::uint64_t revision) {
  return {.action = metadata::RecordChange::Action::kCheck,
          .record = {.kind = kRedactionKind, .name = kRedactionName},
          .expected = revision};
}

}  // namespace lynxdb::alerting
