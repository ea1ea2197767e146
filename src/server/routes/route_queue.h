// Runs handlers that block, with a fair share of the threads and of the queue for each tenant.
#pragma once

#include <cstddef>
#include <functional>
#include <string_view>

#include "platform/base/fair_pool.h"
#include "platform/base/limit_hits.h"
#include "platform/base/thread_pool.h"
#include "server/http/errors.h"
#include "server/http/exchange.h"
#include "server/http/router.h"

namespace lynxdb::server {

// Thread-safe.
class RouteQueue {
 public:
  struct Options {
    std::string_view limit;    // Literals: the name in `status`,
    std::string_view subject;  // and what the requests are about.
    std::size_t threads = 1;
    std::size_t waiting_max = 1;
  };

  // `hits` must outlive it.
  RouteQueue(const Options& options, base::LimitHits& hits)
      : options_(options), hits_(hits), pool_(options.threads, options.waiting_max) {}

  // Runs `work` unless the client has left by then, or answers 429.
  void submit(const ExchangePtr& exchange, std::function<void()> work);
  // A handler that submits `work`, and answers with its response or the `failure` of its error.
  Handler answering(std::function<Result<Response>(Exchange&)> work,
                    Response (*failure)(const Error&) = error_response);
  // Finishes what was accepted. Idempotent.
  void stop() { pool_.stop(); }

 private:
  const Options options_;
  base::LimitHits& hits_;
  base::FairPool pool_;
};

// The same on a pool without shares. If that is full, "too many `requests` are waiting".
void answer_on(base::ThreadPool& pool, std::string_view requests, const ExchangePtr& exchange,
               std::function<Result<Response>()> work);

}  // namespace lynxdb::server
