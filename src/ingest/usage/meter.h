// Applies the quotas to a batch, and counts what is stored of it.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "ingest/core/event_sink.h"
#include "ingest/core/refusal.h"
#include "ingest/usage/history.h"
#include "ingest/usage/quotas.h"

namespace lynxdb::usage {

// Thread-safe.
struct Meter {
  Meter(const base::Clock& its_clock, std::string node, base::Log log)
      : clock(its_clock), quotas(its_clock, std::move(node), std::move(log)) {}

  const base::Clock& clock;
  Quotas quotas;
  History history;
};

// See ingest::Control::admit(). Charges at once, and refunds what turns out not to be stored, such
// as a retry. `key`: of all rows, unless the batch has `row_keys`.
std::optional<ingest::Refusal> admit(const std::shared_ptr<Meter>& meter,
                                     ingest::IngestBatch& batch, std::string_view key);

}  // namespace lynxdb::usage
