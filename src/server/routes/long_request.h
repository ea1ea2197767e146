// Long computation for a request that is not a query, such as parsing an upload. It shares the
// cores with heavy queries (query/execution/cpu_turns.h), and ends when its client leaves.
#pragma once

#include <chrono>
#include <memory>

#include "query/execution/cpu_turns.h"
#include "query/execution/execution.h"
#include "query/execution/spare_core.h"
#include "server/http/exchange.h"
#include "services/auth/tenant.h"

namespace lynxdb::server {

// Belongs to one thread. Destroy it before waiting for anything else, because it may hold a turn.
class LongRequest {
 public:
  // Null: nobody can abandon it. Otherwise the route must be `cancellable`.
  explicit LongRequest(Exchange* exchange) : is_held_back_(is_held_back(exchange)) {
    cpu_.make_heavy();
    if (exchange != nullptr) exchange->set_on_cancel([left = left_] { left->cancel(); });
    if (is_held_back_) query::TurnScope::take();
  }

  // Call it between steps. Waits for a turn, unless the work has only just begun.
  // Errors: kCancelled.
  Result<> proceed() const {
    if (is_held_back_ || std::chrono::steady_clock::now() - began_ > query::CpuShare::kLightMax)
      query::TurnScope::take();
    return left_->check();
  }

 private:
  // Then it takes turns from the start. A backlog of short requests would otherwise fill the core
  // that is kept for other tenants' queries.
  static bool is_held_back(Exchange* exchange) {
    return exchange != nullptr && query::SpareCore::of_process().is_kept_from(auth::tenant_of(
                                      {.caller = exchange->request().caller.get()}));
  }

  const bool is_held_back_;
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  const std::shared_ptr<query::Cancellation> left_ = std::make_shared<query::Cancellation>();
  query::CpuShare cpu_;
  query::TurnScope turns_{&cpu_, *left_};
};

}  // namespace lynxdb::server
