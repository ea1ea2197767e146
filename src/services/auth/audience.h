// What a caller shares with other callers, and whose activity it may watch.
#pragma once

#include <string>
#include <string_view>

namespace lynxdb::auth {

class Caller;

// Keys that are restricted to the same indexes and sources share their saved searches, definitions
// and tables. The result is JSON, as the API shows it, and empty for an unrestricted or null
// caller.
std::string audience_of(const Caller* caller);

// Who asks about queries or shippers. A key sees its own; one that may read the audit log sees all.
struct Viewer {
  bool sees_all = false;
  std::string key_id{};

  bool sees(std::string_view owner_key_id) const { return sees_all || owner_key_id == key_id; }
};

// `caller` is null while keys are off.
Viewer viewer_of(const Caller* caller);

}  // namespace lynxdb::auth
