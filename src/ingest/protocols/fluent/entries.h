// The entries of a Forward message as records (docs/guide/protocols/fluent.md).
#pragma once

#include <functional>
#include <string_view>

#include "ingest/core/records.h"
#include "ingest/protocols/batch_times.h"
#include "ingest/protocols/fluent/forward.h"
#include "ingest/protocols/fluent/partial_lines.h"
#include "platform/base/result.h"

namespace lynxdb::protocols::fluent {

struct Sender {
  std::string_view fallback_host{};
  // Null: the pieces of Docker's long lines stay events of their own.
  PartialLines* partial_lines = nullptr;
  // Whether it may store events of a source. None: it may.
  std::function<Result<>(std::string_view source)> check_source{};
  BatchTimes* times = nullptr;  // If set, gets the time of each record.
};

// The entries must be unpacked. What is no entry is refused in `records`. Errors: those of
// `check_source`, and kOverloaded when `records` is too large.
Result<> add_entries(const Message& message, const Sender& sender, ingest::Records& records);

}  // namespace lynxdb::protocols::fluent
