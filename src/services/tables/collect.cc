#include "services/tables/collect.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <future>
#include <thread>
#include <utility>

#include "data/event/json_writer.h"
#include "ingest/core/control.h"
#include "ingest/core/event_ids.h"
#include "ingest/core/expiry.h"
#include "ingest/core/origin.h"
#include "ingest/core/parts.h"
#include "platform/base/hash.h"
#include "query/expression/nodes/time_value.h"
#include "services/auth/tenant.h"

namespace lynxdb::tables {
namespace {

using event::ColumnPtr;
using event::EventBatch;

constexpr std::size_t kCollectPartBytes = std::size_t{4} << 20U;
constexpr std::size_t kCollectNameBytesMax = 256;
constexpr std::size_t kCollectLabelBytesMax = 4096;

// Those that an event gets anew, and the engine's own columns.
bool is_replaced_field(std::string_view name) {
  return name == event::kRaw || name == event::kId || name == event::kIndex ||
         name == event::kSource || name == event::kSourcetype || name.starts_with('\x01') ||
         name.starts_with("_attached#");
}

// `option` if it is given, else each row's own as text, else `otherwise` (empty: none).
ColumnPtr collected_label(const EventBatch& rows, std::string_view name, const std::string& option,
                          std::string_view otherwise) {
  const ColumnPtr* own = option.empty() ? rows.find(name) : nullptr;
  event::ColumnBuilder labels;
  for (std::size_t row = 0; row < rows.rows(); ++row) {
    std::string text = own != nullptr ? event::text((*own)->view(row)) : option;
    if (text.empty()) text = otherwise;
    text.empty() ? labels.append_null() : labels.append_string(text);
  }
  return labels.finish();
}

// A row that is no longer an event gets its fields as JSON.
ColumnPtr collected_raw(const EventBatch& rows, const EventBatch& fields) {
  const ColumnPtr* own = rows.find(event::kRaw);
  const std::vector<std::size_t> order = event::print_order(fields);
  event::ColumnBuilder lines;
  for (std::size_t row = 0; row < rows.rows(); ++row) {
    std::string line = own != nullptr ? event::text((*own)->view(row)) : "";
    if (line.empty()) {
      event::JsonWriter out(line);
      out.begin_object();
      for (const std::size_t at : order)
        if (const event::Field& field = fields.fields()[at]; !field.column->is_null(row))
          out.name(field.name).value(field.column->view(row));
      out.end_object();
    }
    lines.append_string(line);
  }
  return lines.finish();
}

ColumnPtr collected_times(const EventBatch& rows, std::int64_t now_ns) {
  std::vector<std::int64_t> times(rows.rows(), now_ns);
  if (const ColumnPtr* own = rows.find(event::kTime))
    for (std::size_t row = 0; row < times.size(); ++row)
      times[row] = std::clamp<std::int64_t>(
          query::time_from_value((*own)->view(row)).value_or(now_ns), 0, INT64_MAX - 1);
  return event::Column::timestamps(std::move(times));
}

EventBatch collected_events(const EventBatch& rows, const spl2::CollectCommand& command,
                            std::int64_t now_ns) {
  EventBatch events(rows.rows());
  events.set_ordered(rows.ordered());
  for (const event::Field& field : rows.fields())
    if (!is_replaced_field(field.name) && field.column->null_count() < rows.rows())
      events.set(field.name, field.column);
  for (const auto& [name, value] : command.marker)
    if (!is_replaced_field(name))
      events.set(name, event::Column::constant(event::Value::string(value), rows.rows()));
  events.set(event::kRaw, collected_raw(rows, events));
  events.set(event::kTime, collected_times(rows, now_ns));
  events.set(event::kIndex, collected_label(rows, event::kIndex, command.index, ""));
  events.set(event::kSource, collected_label(rows, event::kSource, command.source, "collect"));
  events.set(event::kSourcetype,
             collected_label(rows, event::kSourcetype, command.sourcetype, "json"));
  if (!command.host.empty() || events.find(event::kHost) != nullptr)
    events.set(event::kHost, collected_label(events, event::kHost, command.host, ""));
  events.set_ordered(false);
  return event::compact(events);
}

Result<> check_collected(const EventBatch& events, const ingest::IngestLimits& limits) {
  constexpr std::size_t kBuiltInFields = 6;
  const auto refuse = [](const std::string& what) {
    return Error{ErrorCode::kInvalidArgument, "collect: " + what, "shorten or remove it first"};
  };
  std::vector<std::size_t> fields(events.rows());
  for (const event::Field& field : events.fields()) {
    if (field.name.size() > kCollectNameBytesMax)
      return refuse("a field's name is longer than 256 bytes");
    const bool is_raw = field.name == event::kRaw;
    const bool is_label = field.name == event::kSource || field.name == event::kSourcetype ||
                          field.name == event::kHost;
    const std::size_t bytes_max = is_label ? kCollectLabelBytesMax : limits.line_bytes_max;
    for (std::size_t row = 0; row < events.rows(); ++row) {
      const event::ValueView value = field.column->view(row);
      if (!value.is_null() && ++fields[row] > limits.fields_max + kBuiltInFields)
        return refuse("a row has more fields than ingest.max_fields_per_event");
      if (value.type() == event::Type::kString && value.as_string().size() > bytes_max)
        return refuse(
            fmt::format("{} is longer than {} bytes", is_raw ? "a row" : field.name, bytes_max));
    }
  }
  return {};
}

// Cuts the rows into batches of events that the store can take.
Result<> for_each_part(const CollectTarget& target, const spl2::CollectCommand& command,
                       const lookups::WrittenRows& rows,
                       const std::function<Result<>(EventBatch)>& visit) {
  const query::SourcePtr source = rows.open();
  while (const std::optional<EventBatch> batch = TRY(source->next())) {
    const std::size_t cells = batch->rows() * (batch->field_count() + command.marker.size() + 8);
    const std::size_t parts =
        1 + std::max(batch->memory_bytes() / kCollectPartBytes, cells / ingest::kBatchCellsMax);
    const std::size_t step = (batch->rows() + parts - 1) / parts;
    for (std::size_t begin = 0; begin < batch->rows(); begin += step) {
      TRY(target.execution.cancellation.check());
      TRY(visit(collected_events(batch->slice(begin, std::min(step, batch->rows() - begin)),
                                 command, target.execution.now_ns)));
    }
  }
  return {};
}

Result<ingest::Ingested> append_with_retries(const CollectTarget& target,
                                             const ingest::IngestBatch& batch) {
  constexpr std::chrono::milliseconds kRetryPause{250};
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
  while (true) {
    const auto answer = std::make_shared<std::promise<Result<ingest::Ingested>>>();
    std::future<Result<ingest::Ingested>> answered = answer->get_future();
    target.ingester.append(
        batch, [answer](Result<ingest::Ingested> stored) { answer->set_value(std::move(stored)); });
    Result<ingest::Ingested> stored = answered.get();
    if (stored || !ingest::is_for_now(ingest::reason_of(stored.error())) ||
        std::chrono::steady_clock::now() > deadline || !target.execution.cancellation.check())
      return stored;
    std::this_thread::sleep_for(kRetryPause);
  }
}

// Masks, drops and quotas apply as they do to an exact import.
Result<ingest::Ingested> store_collected(const CollectTarget& target, ingest::IngestBatch batch,
                                         std::uint64_t& expired) {
  const metadata::ApiKey* const key = target.caller == nullptr ? nullptr : target.caller->key();
  const ingest::Prepared prepared =
      ingest::prepare_batch(target.ingester, batch,
                            {.key = key == nullptr ? "" : key->name,
                             .is_exact = true,
                             .index_owner = auth::index_owner_of(target.caller)},
                            target.execution.now_ns);
  if (prepared.refusal) return Error(prepared.refusal->error).in("collect");
  expired += prepared.expired.size();
  const auto listeners = std::exchange(batch.on_outcome, {});  // Once for all attempts.
  Result<ingest::Ingested> result = append_with_retries(target, batch);
  for (const auto& listener : listeners) listener(result ? &*result : nullptr);
  return result;
}

}  // namespace

Result<> collect_rows(const CollectTarget& target, const spl2::CollectCommand& command,
                      const lookups::WrittenRows& rows, std::uint64_t& stored) {
  const ingest::IngestLimits limits = target.ingester.limits();
  TRY(for_each_part(target, command, rows, [&](const EventBatch& events) -> Result<> {
    TRY(check_collected(events, limits));
    if (target.caller == nullptr) return {};
    return ingest::check_labels(std::bind_front(&auth::Caller::check_write, target.caller), events);
  }));
  std::size_t parts = 0;
  std::uint64_t expired = 0;
  TRY(for_each_part(target, command, rows, [&](EventBatch events) -> Result<> {
    ingest::IngestBatch batch;
    batch.batch_id = ingest::part_id(target.batch_id, parts++);
    // Not of the times: rows without one get another in a client's retry.
    batch.content_crc = base::crc32c(command.index);
    for (std::size_t row = 0; row < events.rows(); ++row)
      batch.content_crc =
          base::crc32c((*events.find(event::kRaw))->view(row).as_string(), batch.content_crc);
    batch.batch = std::move(events);
    batch.continues = stored > 0;
    // With the sink's mask, this logs the checksum's complement (docs/formats/wal.md).
    batch.content_crc ^= ~ingest::kChecksumMask;
    ingest::give_ids(batch, target.ingester.clock().wall_ns());
    const ingest::Ingested result = TRY(store_collected(target, std::move(batch), expired));
    if (result.is_retry)
      target.execution.hints.add(
          "collect: an earlier request with this key has stored these events");
    else
      stored += result.stored;
    if (result.refused.empty()) return {};
    return Error{ErrorCode::kInvalidArgument, "collect: " + result.refused.front().why};
  }));
  if (expired > 0) target.execution.hints.add("collect: " + ingest::expiry_hint(expired, limits));
  return {};
}

}  // namespace lynxdb::tables
