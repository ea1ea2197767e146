// Runs the queries of HTTP requests on the query service, and turns failures into responses.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "server/http/errors.h"
#include "server/http/exchange.h"
#include "services/queries/query_service.h"

namespace lynxdb::server {

// HTTP 400 with the place and suggestion of the first error, and all of them in the details.
ApiError parse_failure(std::string_view text, const std::vector<spl2::ParseError>& errors);
// Of a query that was understood and failed.
ApiError query_error(const Error& error);

inline queries::Client client_of(const Request& request) {
  return {request.caller.get(), request.client};
}

// Thread-safe. The services must be stopped before it is destroyed.
class HttpQueries {
 public:
  HttpQueries(queries::QueryService& service, queries::Activities& activities)
      : service_(service), activities_(activities) {}

  using Work = std::function<Result<Response>(queries::QueryContext&)>;
  // Runs `work` within `timeout` (0: no limit), and answers with its response, the failure() of its
  // error, or the refusal. A client that leaves cancels the context's queries. `text` is for the
  // list of running queries, by default the path. `words` formats refusals, by default as the API
  // does.
  void submit(const ExchangePtr& exchange, std::chrono::nanoseconds timeout, Work work,
              const std::string& text = "", RefusalWords words = nullptr);
  // The same, within the time limit of synchronous queries.
  void answer(const ExchangePtr& exchange, Work work, const std::string& text = "") {
    submit(exchange, limits().sync_timeout, std::move(work), text);
  }
  // The same for work that answers by itself.
  void submit_streaming(const ExchangePtr& exchange, std::chrono::nanoseconds timeout,
                        std::function<void(queries::QueryContext&)> work,
                        const std::string& text = "", RefusalWords words = nullptr);
  // Answers 202 with the job, or the refusal. `work` completes the context's activity, or fails.
  void submit_job(const ExchangePtr& exchange, queries::Activity::About about,
                  std::function<Result<>(queries::QueryContext&)> work);

  // Counts the error of a query, and returns the answer to it.
  Response failure(const Error& error);
  // For a query whose answer has begun.
  void count_failure(const Error& error) { service_.count_failure(error); }
  queries::QueryLimits limits() const { return service_.limits(); }

 private:
  queries::QueryService& service_;
  queries::Activities& activities_;
};

}  // namespace lynxdb::server
