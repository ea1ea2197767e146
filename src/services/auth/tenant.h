// Whose fair share (platform/base/fair_share.h) a piece of work counts against.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "ingest/core/index_owner.h"

namespace lynxdb::auth {

class Caller;

// What the work is done for: a request, or else a stored rule.
struct WorkSource {
  const Caller* caller = nullptr;  // Also null while keys are off.
  std::string_view rule_audience{};
};

// The name of the team, or of the first of several; without one, the audience. It is empty for
// unrestricted keys and without keys, so such a server has a single tenant.
std::string tenant_of(const WorkSource& source);

// Whose share the indexes that the caller creates count against. Null: the empty tenant's.
std::shared_ptr<const ingest::IndexOwner> index_owner_of(const Caller* caller);

}  // namespace lynxdb::auth
