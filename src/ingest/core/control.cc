#include "ingest/core/control.h"

#include "ingest/core/observer.h"

namespace lynxdb::ingest {

Prepared prepare_batch(Ingester& ingester, IngestBatch& batch, const Origin& origin,
                       std::int64_t receipt_ns) {
  batch.index_owner = origin.index_owner;
  if (!batch.placement) batch.placement = placement_of(batch.batch);
  Control* const control = ingester.control();
  if (control == nullptr) return {.expired = mark_expired(ingester, batch, receipt_ns)};
  Prepared prepared{.refusal = control->process(batch, origin)};
  if (!prepared.refusal) {
    if (batch.is_processed && origin.observer != nullptr)
      origin.observer->on_processed(batch.batch);
    prepared.expired = mark_expired(ingester, batch, receipt_ns);
    prepared.refusal = control->admit(batch, origin);
  }
  batch.row_keys.clear();
  if (prepared.refusal) ++ingester.counters().refused;
  return prepared;
}

}  // namespace lynxdb::ingest
