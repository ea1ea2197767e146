#include "ingest/core/event_ids.h"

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

}  // namespace lynxdb::ingest
