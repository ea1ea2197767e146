#include "ingest/core/origin.h"

#include <algorithm>
#include <chrono>
#include <optional>

#include "data/event/parse/batch_assembler.h"
#include "data/event/time/timestamp.h"
#include "platform/base/hash.h"
#include "platform/base/index_name.h"

namespace lynxdb::ingest {
namespace {

// No event from then on has expired, whatever its index.
std::int64_t oldest_kept_ns(const IngestLimits& limits, std::int64_t now_ns) {
  std::chrono::seconds shortest = limits.retention->configured.all;
  for (const auto& [index, retention] : limits.retention->configured.by_index) {
    if (retention.count() > 0)
      shortest = shortest.count() > 0 ? std::min(shortest, retention) : retention;
  }
  return shortest.count() > 0 ? now_ns - std::chrono::nanoseconds(shortest).count() : 0;
}

}  // namespace

Result<event::ParserOptions> parser_options(const Origin& origin, const IngestLimits& limits,
                                            std::int64_t receipt_ns) {
  constexpr std::size_t kBatchIdBytesMax = 512;
  if (!origin.index.empty() && !base::is_index_name(origin.index))
    return Error{ErrorCode::kInvalidArgument, "'" + origin.index + "' is not a valid index name",
                 "use letters, digits, '_', '.' and '-'; at most 128"};
  if (origin.batch_id.size() > kBatchIdBytesMax)
    return Error{ErrorCode::kInvalidArgument,
                 "the batch id is longer than " + std::to_string(kBatchIdBytesMax) + " bytes"};
  constexpr std::size_t kLabelMax = event::BatchAssembler::kLabelBytesMax;
  if (std::max({origin.host.size(), origin.source.size(), origin.sourcetype.size()}) > kLabelMax)
    return Error{ErrorCode::kInvalidArgument, "the host, source or source type is longer than " +
                                                  std::to_string(kLabelMax) + " bytes"};
  event::ParserOptions options;
  options.receipt_ns = receipt_ns;
  options.zone = limits.zone;
  options.line_bytes_max = limits.line_bytes_max;
  options.fields_max = limits.fields_max;
  options.keeps_long_lines = false;
  options.is_for_storage = true;
  options.shipped_line = origin.shipped_line;
  options.attached = event::AttachedColumn::kNames;
  if (!origin.multiline.empty() && origin.multiline != "true" && origin.multiline != "false")
    return Error{ErrorCode::kInvalidArgument, "multiline is '" + origin.multiline + "'",
                 "use true or false"};
  options.joins_lines = origin.multiline.empty() ? limits.joins_lines : origin.multiline == "true";
  // A `created_at` of years ago must not make a new event an expired one.
  const std::int64_t expiry_ns = limits.expiry_ns(receipt_ns);
  options.oldest_ns = oldest_kept_ns(limits, expiry_ns);
  const std::chrono::nanoseconds kept =
      limits.retention->configured.period_of(origin.index.empty() ? "main" : origin.index);
  options.oldest_guess_ns = kept.count() > 0 ? expiry_ns - kept.count() : 0;
  if (!origin.index.empty()) options.oldest_ns = options.oldest_guess_ns;
  options.time_fields = origin.time_fields;
  options.time_fields.append_range(limits.time_fields);
  const auto set = [](std::optional<std::string>& to, const std::string& value) {
    if (!value.empty()) to = value;
  };
  set(options.source, origin.source);
  set(options.sourcetype, origin.sourcetype);
  set(options.index, origin.index);
  set(options.host, origin.host);
  return options;
}

Result<std::optional<std::int64_t>> written_time(const Origin& origin,
                                                 const event::ParserOptions& options) {
  if (origin.time.empty()) return std::optional<std::int64_t>();
  const std::optional<std::int64_t> ns =
      event::parse_timestamp(origin.time, {.receipt_ns = options.receipt_ns, .zone = options.zone});
  if (ns) return ns;
  return Error{ErrorCode::kInvalidArgument, "'" + origin.time + "' is not a valid time",
               "use 2026-01-15T10:30:00Z or epoch seconds"};
}

Result<> check_labels(const WriteCheck& check, const event::EventBatch& batch) {
  if (!check) return {};
  const event::ColumnPtr* indexes = batch.find(event::kIndex);
  const event::ColumnPtr* sources = batch.find(event::kSource);
  const auto label = [](const event::ColumnPtr* column, std::size_t row,
                        std::string_view otherwise) {
    const event::ValueView value = column == nullptr ? event::ValueView() : (*column)->view(row);
    return value.type() == event::Type::kString ? value.as_string() : otherwise;
  };
  std::pair<std::string_view, std::string_view> checked;
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    const std::pair labels(label(indexes, row, "main"), label(sources, row, ""));
    if (row == 0 || labels != checked) TRY(check(labels.first, labels.second));
    checked = labels;
  }
  return {};
}

std::uint32_t content_crc(const Origin& origin, std::string_view bytes) {
  std::uint32_t crc = base::crc32c(bytes);
  for (const std::string* label : {&origin.source, &origin.sourcetype, &origin.index, &origin.host})
    crc = base::crc32c(*label + '\n', crc);
  for (const std::string& name : origin.time_fields) crc = base::crc32c(name + '\n', crc);
  return base::crc32c(origin.reading, crc);
}

}  // namespace lynxdb::ingest
