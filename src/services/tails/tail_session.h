// One live tail: the last matches, then each committed event once. It reads the store as any query
// does, so that ingest knows nothing of it (docs/decisions/019-live-tail.md).
#pragma once

#include <chrono>
#include <span>
#include <string>
#include <string_view>

#include "services/queries/query_service.h"
#include "services/tails/shared_views.h"
#include "services/tails/tail_query.h"

namespace lynxdb::tails {

struct TailEvent {
  std::string_view name;
  std::string_view data;
  std::string id;  // The tail can be resumed from it.
};

// The way to the client. Errors of all functions: kCancelled, once the tail is to end.
class TailOutput {
 public:
  virtual ~TailOutput() = default;

  virtual const query::Cancellation& cancellation() const = 0;
  // The query and the key are in order, and events follow.
  virtual void open() = 0;
  // Blocks while the client is behind. Returns the number of bytes sent.
  virtual Result<std::size_t> send(std::span<const TailEvent> events) = 0;
  // Sends a heartbeat if one is due. `waits_for`: why nothing can be sent now.
  virtual Result<> beat(std::string_view id, std::string_view waits_for) = 0;
  virtual Result<> pause(std::chrono::milliseconds time) = 0;
};

struct TailParts {
  const TailQuery& query;
  const auth::Caller* caller;  // Null: keys are off.
  TailOutput& stream;
  queries::Activity& activity;
  SharedViews& views;
  queries::QueryService& service;
  const base::Clock& clock;
};

// Until the stream is stopped (kCancelled), or `head` has its rows. Waits for a store that cannot
// be read for now. Errors: those of the query.
Result<> run_tail(const TailParts& parts);

}  // namespace lynxdb::tails
