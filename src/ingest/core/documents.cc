#include "ingest/core/documents.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "ingest/core/control.h"
#include "ingest/core/document_parts.h"
#include "ingest/core/event_ids.h"
#include "ingest/core/expiry.h"
#include "ingest/core/observer.h"
#include "ingest/core/records.h"
#include "ingest/core/tenant_field.h"
#include "platform/base/check.h"
#include "platform/base/hash.h"

namespace lynxdb::ingest {
namespace {

using State = DocumentOutcome::State;

// Until the store has answered.
struct Pending {
  DocumentsOutcome outcome;
  std::vector<std::size_t> rows;  // The document of each that could be parsed.
  event::ColumnPtr times;         // Of all rows.
  event::ColumnPtr indexes;       // The same; may be null.
  std::vector<ExpiredRow> expired;
  std::vector<std::uint32_t> fresh;  // The others.
  bool has_batch_id = false;
  bool is_all_dropped = false;  // Nothing is stored then, so neither is the batch id.
  DocumentsDone done;
};

// Ids are the client's within an index and a source. Lengths first: no two scopes and ids make the
// same text.
std::string id_in_store(std::string_view index, const Document& document) {
  if (document.id.empty()) return {};
  if (index.empty()) index = document.index;
  std::string id =
      std::to_string(index.size()) + ":" + std::to_string(document.source.size()) + ":";
  return id.append(index).append(document.source).append(document.id);
}

// The rows that the first try of a batch did not store: retention refused the oldest ones.
std::vector<std::uint32_t> oldest(const Pending& pending, std::size_t count) {
  const std::span<const std::int64_t> times = pending.times->int_values();
  std::vector<std::uint32_t> rows = pending.fresh;
  std::ranges::sort(rows, {}, [times](std::uint32_t row) { return std::pair(times[row], row); });
  rows.resize(std::min(count, rows.size()));
  return rows;
}

DocumentOutcome& document(Pending& pending, std::uint32_t row) {
  return pending.outcome.documents[pending.rows[row]];
}

void refuse_row(Pending& pending, std::uint32_t row, Reason reason, std::string why) {
  document(pending, row) = {.state = State::kRefused, .reason = reason, .message = std::move(why)};
}

void refuse_expired(Pending& pending, const IngestLimits& limits) {
  for (const ExpiredRow& expired : pending.expired) {
    refuse_row(pending, expired.row, Reason::kExpired,
               expiry_refusal(limits, pending.times->int_values()[expired.row]));
    if (pending.indexes != nullptr)
      document(pending, expired.row).index = event::text(pending.indexes->view(expired.row));
  }
}

// Whether they can be stored at all. Of a batch that may be known nobody can say.
void fail(Pending& pending, const IngestLimits& limits) {
  for (std::uint32_t row = 0; row < pending.rows.size(); ++row)
    document(pending, row).state = State::kFailed;
  if (!pending.has_batch_id) refuse_expired(pending, limits);
}

void apply(Ingester& ingester, const Ingested& stored, Pending& pending) {
  for (std::uint32_t row = 0; row < pending.rows.size(); ++row)
    document(pending, row).id = pending.outcome.ids->view(row).as_string();
  const std::uint64_t missing = match_first_try(stored, pending.fresh.size(), pending.expired);
  for (const std::uint32_t row : oldest(pending, missing))
    refuse_row(pending, row, Reason::kExpired, first_try_refusal());
  for (const std::uint32_t row : stored.duplicate_rows)
    document(pending, row).state = State::kKnown;
  for (const std::uint32_t row : stored.conflicting_rows) document(pending, row).may_differ = true;
  for (const RefusedRows& refused : stored.refused) {
    if (refused.failure && !pending.outcome.refusal)
      pending.outcome.refusal = ingester.refusal(*refused.failure);
    for (const std::uint32_t row : refused.rows) {
      if (refused.failure)
        document(pending, row) = {.state = State::kFailed};
      else
        refuse_row(pending, row, Reason::kIndexLimit, refused.why);
    }
  }
  pending.outcome.may_be_repeated =
      pending.has_batch_id && !pending.is_all_dropped && !stored.is_retry;
}

EventVersion version_of(const Document& document) {
  if (document.id.empty() || document.known_id == KnownId::kSkip) return {};
  return {.digest = base::xxh3(document.json) | 1U,
          .is_additional = document.known_id == KnownId::kIndex};
}

// Rows with the ids that their clients gave, and those that the store knows them by.
IngestBatch batch_of(const Documents& request, ParsedDocuments& parsed, std::int64_t wall_ns) {
  IngestBatch batch;
  batch.batch = std::move(parsed.batch);
  batch.batch_id = request.origin.batch_id;
  batch.wire_crc = request.origin.wire_crc;
  batch.continues = request.continues;
  batch.may_fail_in_part = request.may_fail_in_part;
  if (request.origin.shares_batch_id) batch.shared_id = {.tenant = request.origin.tenant};
  batch.content_crc = content_crc(request.origin, request.content);
  const std::span<const Document> documents = request.documents;
  const bool has_ids = std::ranges::any_of(
      parsed.rows, [&](std::size_t document) { return !documents[document].id.empty(); });
  if (has_ids)
    for (const std::size_t document : parsed.rows)
      batch.event_ids.emplace_back(documents[document].id);
  if (has_ids && documents.front().known_id != KnownId::kSkip)
    for (const std::size_t document : parsed.rows)
      batch.event_versions.push_back(version_of(documents[document]));
  if (std::ranges::any_of(documents, [](const Document& one) { return !one.key.empty(); }))
    for (const std::size_t document : parsed.rows)
      batch.row_keys.push_back(documents[document].key);
  give_repeatable_ids(batch, wall_ns);
  for (std::size_t row = 0; row < batch.event_ids.size(); ++row)
    batch.event_ids[row] = id_in_store(request.origin.index, documents[parsed.rows[row]]);
  return batch;
}

}  // namespace

void store_documents(Ingester& ingester, const Documents& request, DocumentsDone done) {
  if (!request.on_early_end) return store_document_parts(ingester, request, std::move(done));
  const IngestLimits limits = ingester.limits();
  const std::int64_t receipt_ns = limits.receipt_ns(ingester.clock().wall_ns());
  auto options = parser_options(request.origin, limits, receipt_ns);
  if (!options.has_value()) return done({.refusal = ingester.refusal(options.error())});
  if (!options->index && !request.name_their_index) options->index = "main";
  options->cells_max = request.cells_max;
  // Records has measured them without their escapes.
  options->has_records = options->keeps_long_lines = request.name_their_index;
  ParsedDocuments parsed = parse_documents(request.documents, std::move(*options));
  const bool ends_early = parsed.outcomes.size() < request.documents.size();
  LYNXDB_CHECK(parsed.rows.size() <= parsed.outcomes.size());
  if (ends_early) request.on_early_end();
  const bool has_other_cuts =
      request.has_other_cuts || (ends_early && (parsed.has_new_columns || request.lacks_documents));
  parsed.level_10.differs |= has_other_cuts;
  ingester.counters().failed_events += parsed.outcomes.size() - parsed.rows.size();
  if (parsed.rows.empty())
    return done({.documents = std::move(parsed.outcomes), .has_other_cuts = has_other_cuts});
  if (request.origin.observer != nullptr) request.origin.observer->on_parsed(parsed.batch);
  if (const Result<> allowed = check_labels(request.origin.check_write, parsed.batch); !allowed) {
    for (const std::size_t row : parsed.rows) parsed.outcomes[row].state = State::kFailed;
    return done(
        {.refusal = ingester.refusal(allowed.error()), .documents = std::move(parsed.outcomes)});
  }
  IngestBatch batch = batch_of(request, parsed, receipt_ns);
  batch.placement = placement_of(batch.batch, parsed.level_10);
  if (!request.origin.tenant.empty()) set_tenant(request.origin.tenant, batch.batch);
  const auto pending = std::make_shared<Pending>();
  pending->outcome.documents = std::move(parsed.outcomes);
  pending->outcome.has_other_cuts = has_other_cuts;
  pending->outcome.ids = *batch.batch.find(event::kId);
  pending->times = *batch.batch.find(event::kTime);
  pending->rows = std::move(parsed.rows);
  pending->has_batch_id = !batch.batch_id.empty();
  Prepared prepared = prepare_batch(ingester, batch, request.origin, receipt_ns);
  pending->expired = std::move(prepared.expired);
  if (prepared.refusal) {
    fail(*pending, ingester.limits());
    pending->outcome.refusal = std::move(prepared.refusal);
    return done(pending->outcome);
  }
  pending->fresh = fresh_rows(batch);
  pending->is_all_dropped = batch.dropped.size() >= pending->fresh.size();
  if (const event::ColumnPtr* indexes = batch.batch.find(event::kIndex))
    pending->indexes = *indexes;
  if (request.repeats_after_refusals && !pending->has_batch_id &&
      pending->fresh.size() < pending->outcome.documents.size()) {
    batch.batch_id = batch_id_of(std::to_string(batch.content_crc), request.content);
    pending->has_batch_id = true;
  }
  pending->done = std::move(done);
  ingester.append(std::move(batch), [&ingester, pending](const Result<Ingested>& stored) {
    if (!stored.has_value()) {
      fail(*pending, ingester.limits());
      pending->outcome.refusal = ingester.refusal(stored.error());
      return pending->done(pending->outcome);
    }
    ingester.run_soon([&ingester, pending, stored = *stored] {
      apply(ingester, stored, *pending);
      refuse_expired(*pending, ingester.limits());
      pending->done(pending->outcome);
    });
  });
}

}  // namespace lynxdb::ingest
