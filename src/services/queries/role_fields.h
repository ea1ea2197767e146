// Finds fields in a role's `hide` and `where` that its indexes lack. A misspelled name hides or
// excludes nothing, but the field may also arrive later, so the result is a warning.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/result.h"
#include "services/auth/rights.h"
#include "services/auth/role.h"

namespace lynxdb::queries {

class QueryService;
class QueryView;

// For one request. It runs queries, which take a few seconds at most for all roles together.
class RoleFieldCheck {
 public:
  // Both must outlive it. Null `caller`: keys are off.
  RoleFieldCheck(QueryService& queries, const auth::Rights* caller);

  // None if the role's indexes are empty, or unless the caller can read all rows and fields of
  // them: even the absence of a warning would tell it that a field exists.
  std::vector<std::string> warnings(const auth::Role& role);

 private:
  struct Sample {
    std::set<std::string> fields{};
    std::uint64_t events = 0;
  };

  Result<> find_missing(const auth::Role& role, std::vector<std::string>& warnings);
  Result<const Sample*> sample_of(const std::string& index);
  bool is_in_any_event(const std::string& field, const std::vector<std::string>& indexes);
  Result<> read(const std::vector<std::string>& indexes, const std::string& commands,
                const std::function<void(const event::EventBatch&)>& visit);

  QueryService& queries_;
  const auth::Rights* const caller_;
  const std::chrono::steady_clock::time_point deadline_;
  std::shared_ptr<QueryView> view_;
  std::map<std::string, Sample> samples_;  // Of each index's newest events.
};

}  // namespace lynxdb::queries
