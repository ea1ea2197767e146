// One live tail: the last matches, then each committed event once. It reads the store as any query
// does, so that ingest knows nothing of it (docs/decisions/019-live-tail.md).
#pragma once

#include "server/activity/activity.h"
#include "server/live/event_streams.h"
#include "server/live/shared_views.h"
#include "server/live/tail_query.h"

namespace lynxdb::server {

struct TailParts {
  const TailQuery& query;
  EventStream& stream;
  Activity& activity;
  SharedViews& views;
  QueryService& service;
  const base::Clock& clock;
};

// Until the stream is stopped (kCancelled), or `head` has its rows. Waits for a store that cannot
// be read for now. Errors: those of the query.
Result<> run_tail(const TailParts& parts);

}  // namespace lynxdb::server
