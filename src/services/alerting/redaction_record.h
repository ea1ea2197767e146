// The record that lists the deletes for which all stored alert states have been redacted
// (docs/formats/alerts.md). Erasures wait for it, and it fences a replaced evaluator.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "consensus/metadata/state.h"

namespace lynxdb::alerting {

using DeleteIds = std::set<std::string>;

struct DeletesByStage {
  DeleteIds hiding{};   // Their events are hidden, and still in segments.
  DeleteIds erasing{};  // Past the rewrite, and waiting for their receipts.
};
DeletesByStage deletes_by_stage(const metadata::State& state);

// The delete that got its receipt last, if any. Release 0.9.0 issued receipts without redacting.
DeleteIds last_erased_delete(const metadata::State& state);

// Empty if the record is missing or unreadable, so that the work is repeated.
DeleteIds redacted_deletes(const metadata::Records& records);
// 0 if the record is missing.
std::uint64_t redaction_revision(const metadata::Records& records);

metadata::RecordChange put_redacted_deletes(const DeleteIds& ids, std::uint64_t revision);
// Makes a commit fail if the record has changed since `revision`.
metadata::RecordChange check_redaction_revision(std::uint64_t revision);

}  // namespace lynxdb::alerting
