// A query that runs on after its request, and shows what it has so far.
#pragma once

#include <functional>
#include <memory>

#include "services/queries/activity.h"
#include "services/queries/query_service.h"

namespace lynxdb::queries {

struct JobWork {
  std::shared_ptr<const spl2::Query> query;
  TimeBounds bounds;
  // Pulls a query to its end: the job's own, and before that some over a part of its events.
  std::function<Result<KeptResult>(query::RunningQuery&, bool is_partial)> read;
  // Where the server wrote a part of the query: makes a hint fit what the client asked.
  void (*reword)(std::string& hint) = nullptr;
  std::vector<std::string> first_hints{};

  std::vector<std::string> hints(const query::RunningQuery& running) const;
};

// Completes the context's activity. Errors: those of the query.
Result<> run_job(QueryContext& context, const JobWork& work);

}  // namespace lynxdb::queries
