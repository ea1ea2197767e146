#include "services/alerting/redaction_record.h"

#include <utility>
#include <vector>

#include "consensus/metadata/deletes.h"
#include "platform/base/bytes.h"
#include "platform/base/field_codec.h"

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
  base::ByteReader in(record->body);
  std::vector<std::string> ids;
  base::FieldReader{in}(ids);
  return in.failed() ? DeleteIds() : DeleteIds(ids.begin(), ids.end());
}

std::uint64_t redaction_revision(const metadata::Records& records) {
  const metadata::RecordPtr record = records.find(kRedactionKind, kRedactionName);
  return record == nullptr ? 0 : record->revision;
}

metadata::RecordChange put_redacted_deletes(const DeleteIds& ids, std::uint64_t revision) {
  std::string bytes;
  base::FieldWriter{bytes}(std::vector<std::string>(ids.begin(), ids.end()));
  return {.record = {.kind = kRedactionKind,
                     .name = kRedactionName,
                     .body = std::move(bytes),
                     .is_transient = true},
          .expected = revision};
}

metadata::RecordChange check_redaction_revision(std::uint64_t revision) {
  return {.action = metadata::RecordChange::Action::kCheck,
          .record = {.kind = kRedactionKind, .name = kRedactionName},
          .expected = revision};
}

}  // namespace lynxdb::alerting
