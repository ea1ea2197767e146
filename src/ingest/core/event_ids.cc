#include "ingest/core/event_ids.h"

#include <fmt/format.h>

#include <string>
#include <string_view>
#include <utility>

#include "data/event/column.h"
#include "ingest/core/ulid.h"

namespace lynxdb::ingest {
namespace {

void give_ids_from(IngestBatch& batch, const Ulid& first) {
  event::ColumnPtr made = make_ids(batch.batch.rows(), first);
  if (!batch.event_ids.empty()) {
    event::ColumnBuilder ids;
    for (std::size_t row = 0; row < batch.event_ids.size(); ++row)
      ids.append_string(batch.event_ids[row].empty() ? made->string_values()[row]
                                                     : std::string_view(batch.event_ids[row]));
    made = ids.finish();
  }
  batch.batch.set(event::kId, std::move(made));
}

}  // namespace

void give_ids(IngestBatch& batch, std::int64_t wall_ns) {
  give_ids_from(batch, Ulid::make(wall_ns));
}

void give_repeatable_ids(IngestBatch& batch, std::int64_t wall_ns) {
  if (batch.batch_id.empty()) return give_ids(batch, wall_ns);
  const std::string tenant = batch.shared_id ? batch.shared_id->tenant : "";
  give_ids_from(batch, Ulid::of(std::to_string(batch.content_crc) + ":" + batch.batch_id + tenant));
}

RetryIds retry_ids(const IngestBatch& batch, std::uint32_t row) {
  const std::string& id = batch.event_ids[row];
  if (batch.event_versions.empty() || batch.event_versions[row].digest == 0) return {id};
  const EventVersion& version = batch.event_versions[row];
  // A plain id begins with a digit.
  std::string with_content = fmt::format("v{:016x}{}", version.digest, id);
  if (version.is_additional) return {std::move(with_content), id};
  return {id, std::move(with_content)};
}

}  // namespace lynxdb::ingest
