#include "server/exact/exact_import.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <set>
#include <unordered_map>
#include <utility>
#include <variant>

#include "data/event/time/timestamp.h"
#include "data/input/exact_format.h"
#include "ingest/core/control.h"
#include "ingest/core/expiry.h"
#include "ingest/core/line_report.h"
#include "ingest/core/observer.h"
#include "ingest/core/parts.h"
#include "server/ingest/ingest_request.h"
#include "server/query/internal_query.h"
#include "services/auth/caller.h"

namespace lynxdb::server {
namespace {

// Clients can choose `_id`, so it does not identify an event by itself.
constexpr std::array kIdentityFields = {event::kTime, event::kId, event::kIndex, event::kSource,
                                        event::kHost};

std::vector<std::string> event_identities(const event::EventBatch& batch) {
  std::vector<std::string> identities(batch.rows());
  for (const std::string_view name : kIdentityFields) {
    const event::ColumnPtr* column = batch.find(name);
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      const std::string text = column == nullptr ? "" : event::text((*column)->view(row));
      identities[row].append(std::to_string(text.size())).append(":").append(text);
    }
  }
  return identities;
}

// Narrows the lookup when many events share a timestamp. Only for ids like the generated ones,
// since others may compare as numbers or times.
std::string id_range_filter(const event::Column& ids) {
  constexpr std::size_t kUlidBytes = 26;
  std::string_view low = ids.view(0).as_string();
  std::string_view high = low;
  for (std::size_t row = 0; row < ids.size(); ++row) {
    const std::string_view id = ids.view(row).as_string();
    if (id.size() != kUlidBytes || event::parse_number(id) ||
        !std::ranges::all_of(id, [](unsigned char c) { return std::isalnum(c) != 0; }))
      return "";
    low = std::min(low, id);
    high = std::max(high, id);
  }
  return fmt::format(R"(| where _id >= "{}" AND _id <= "{}")", low, high);
}

// The rows that are neither stored nor repeat an earlier row; ascending.
Result<std::vector<std::uint32_t>> rows_not_stored(queries::QueryContext& context,
                                                   const event::EventBatch& batch) {
  std::unordered_map<std::string, std::uint32_t> missing;
  std::set<std::string> indexes;
  std::uint32_t next = 0;
  for (std::string& identity : event_identities(batch)) {
    indexes.insert(queries::spl2_string((*batch.find(event::kIndex))->view(next).as_string()));
    missing.emplace(std::move(identity), next++);
  }
  const auto [first_ns, last_ns] = std::ranges::minmax((*batch.find(event::kTime))->int_values());
  context.set_partial_results(false);
  const auto running = TRY(context.start_text(
      fmt::format("FROM {} {} | table {}", fmt::join(indexes, ", "),
                  id_range_filter(**batch.find(event::kId)), fmt::join(kIdentityFields, ", ")),
      {first_ns, last_ns + 1}));
  while (const std::optional<event::EventBatch> stored = TRY(running->next())) {
    for (const std::string& identity : event_identities(*stored)) missing.erase(identity);
    if (missing.empty()) break;
  }
  context.finished(*running);
  std::vector<std::uint32_t> rows;
  for (const auto& [identity, row] : missing) rows.push_back(row);
  std::ranges::sort(rows);
  return rows;
}

class ExactImport : public std::enable_shared_from_this<ExactImport> {
 public:
  ExactImport(Api& api, ExchangePtr exchange, ingest::LinesDone done)
      : query_(api.query),
        ingester_(api.ingest),
        limits_(ingester_.limits()),
        exchange_(std::move(exchange)),
        origin_(origin_of(exchange_->request())),
        done_(std::move(done)) {
    origin_.is_exact = true;
    ingest::observe(origin_.observer, done_);
  }

  void submit() {
    query_.submit_streaming(exchange_, std::chrono::nanoseconds(0),
                            [self = shared_from_this()](queries::QueryContext& context) {
                              self->round_ == 0 ? self->run(context) : self->look_again(context);
                            });
  }

 private:
  void run(queries::QueryContext& context) {
    const auto body = unpacked(*exchange_, limits_.body_bytes_max, ingester_.counters());
    if (const auto* refusal = std::get_if<ApiError>(&body))
      return exchange_->respond(error_response(*refusal));
    event::ParsedChunk chunk = input::read_exact_lines(
        std::get<ingest::Body>(body).view(),
        {limits_.line_bytes_max, limits_.fields_max, ingest::kBatchCellsMax});
    if (!chunk.rest.empty())
      return exchange_->respond(
          error_response(ApiError{.status = 413,
                                  .code = "PAYLOAD_TOO_LARGE",
                                  .message = "the events have too many different fields",
                                  .suggestion = "send fewer events in each request"}));
    report_.add(chunk);
    ingester_.counters().failed_events += chunk.counts.errors;
    if (chunk.batch.rows() == 0) return done_(report_.outcome(limits_));
    const std::int64_t now_ns = limits_.receipt_ns(context.now_ns());
    if (const Result<> allowed = label_and_check(chunk.batch, now_ns); !allowed)
      return done_({.refusal = ingester_.refusal(allowed.error())});
    auto rows = rows_not_stored(context, chunk.batch);
    if (!rows) return exchange_->respond(error_response(query_error(rows.error())));
    rows_ = *std::move(rows);
    skipped_ = chunk.batch.rows() - rows_.size();
    refuse_future_events(chunk.batch, now_ns);
    events_ = std::move(chunk.batch);
    // A lookup that cannot see every event would take a retry for an import after a delete.
    trusts_lookup_ = context.caller() == nullptr || !context.caller()->is_filtered();
    append(now_ns);
  }

  // The ids of `rows_` were taken. Either another import has stored the events since the lookup, or
  // they were deleted after an earlier one, and need new ids.
  void look_again(queries::QueryContext& context) {
    auto missing = rows_not_stored(context, as_stored_);
    if (!missing) return exchange_->respond(error_response(query_error(missing.error())));
    skipped_ += rows_.size() - missing->size();
    for (std::uint32_t& row : *missing) row = rows_[row];
    rows_ = *std::move(missing);
    append(limits_.receipt_ns(context.now_ns()));
  }

  Result<> label_and_check(event::EventBatch& batch, std::int64_t now_ns) const {
    TRY(ingest::parser_options(origin_, limits_, now_ns));  // Validates the index and batch id.
    for (const auto& [name, label] :
         {std::pair{event::kIndex, origin_.index}, std::pair{event::kSource, origin_.source},
          std::pair{event::kSourcetype, origin_.sourcetype}, std::pair{event::kHost, origin_.host}})
      if (!label.empty())
        batch.set(name, event::Column::constant(event::Value::string(label), batch.rows()));
    if (origin_.observer != nullptr) origin_.observer->on_parsed(batch);
    return ingest::check_labels(origin_.check_write, batch);
  }

  // Ordinary ingest changes their time, after which a second import would not find them.
  void refuse_future_events(const event::EventBatch& batch, std::int64_t now_ns) {
    const event::Column& times = **batch.find(event::kTime);
    const event::Column& indexes = **batch.find(event::kIndex);
    ingest::RefusedRows future{"_time is too far in the future for an index with a retention", {}};
    for (const std::uint32_t row : std::exchange(rows_, {})) {
      const bool is_refused =
          times.int_values()[row] - now_ns > event::kClockAheadMaxNs &&
          limits_.retention->configured.period_of(indexes.view(row).as_string()).count() > 0;
      (is_refused ? future.rows : rows_).push_back(row);
    }
    report_.refuse({future}, ingest::Reason::kInvalid);
  }

  void append(std::int64_t now_ns) {
    if (rows_.empty()) return finish({});
    ingest::IngestBatch batch;
    batch.batch = event::compact(events_.take(rows_));
    // All who find an event missing try the same ids in the same order, so only one stores it.
    batch.event_ids = event_identities(batch.batch);
    const std::string suffix = trusts_lookup_ ? std::to_string(round_) : origin_.batch_id;
    for (std::string& id : batch.event_ids) id += suffix;
    auto [refusal, expired] = ingest::prepare_batch(ingester_, batch, origin_, now_ns);
    if (refusal) return done_({.refusal = std::move(refusal)});
    for (ingest::ExpiredRow& one : expired) one.row = rows_[one.row];
    report_.refuse_expired(expired, limits_);
    as_stored_ = batch.batch;
    ingester_.append(std::move(batch),
                     [self = shared_from_this()](Result<ingest::Ingested> stored) {
                       if (!stored)
                         return self->done_({.refusal = self->ingester_.refusal(stored.error())});
                       self->finish(*std::move(stored));
                     });
  }

  void finish(ingest::Ingested stored) {
    for (ingest::RefusedRows& refused : stored.refused)
      for (std::uint32_t& row : refused.rows) row = rows_[row];
    report_.refuse(stored.refused);
    if (trusts_lookup_ && !stored.duplicate_rows.empty()) {
      as_stored_ = as_stored_.take(stored.duplicate_rows);
      for (std::uint32_t& row : stored.duplicate_rows) row = rows_[row];
      rows_ = std::move(stored.duplicate_rows);
      ++round_;
      return submit();
    }
    ingest::LinesOutcome outcome = report_.outcome(limits_);
    if (const std::size_t skipped = skipped_ + stored.duplicate_rows.size(); skipped > 0)
      outcome.hints.push_back(fmt::format("{} of the events already existed: skipped", skipped));
    done_(outcome);
  }

  HttpQueries& query_;
  ingest::Ingester& ingester_;
  const ingest::IngestLimits limits_;
  const ExchangePtr exchange_;
  ingest::Origin origin_;
  ingest::LinesDone done_;
  ingest::LineReport report_;
  std::vector<std::uint32_t> rows_;  // Of the request's events, those that are appended.
  event::EventBatch events_;
  event::EventBatch as_stored_;  // `rows_` after the pipelines, which may mask a host or source.
  std::size_t skipped_ = 0;
  std::uint64_t round_ = 0;
  bool trusts_lookup_ = false;
};

}  // namespace

void import_exact_events(Api& api, const ExchangePtr& exchange, ingest::LinesDone done) {
  // The work runs on the query pool, but the limits on ingest requests apply.
  if (const auto refusal = api.ingest.submit(exchange->request().client, [] {}))
    return exchange->respond(error_response(api_error(*refusal)));
  std::make_shared<ExactImport>(api, exchange, std::move(done))->submit();
}

}  // namespace lynxdb::server
