#include "platform/base/invariants.h"

#include <cstdlib>
#include <string_view>

namespace lynxdb::base {

bool enables_invariant_checks(const char* value) {
  const std::string_view text = value == nullptr ? "" : value;
  return text == "1" || text == "true";
}

bool checks_invariants() {
#ifdef LYNXDB_DEBUG
  return true;
#else
  static const bool is_on = enables_invariant_checks(std::getenv(kCheckInvariantsVariable.data()));
  return is_on;
#endif
}

}  // namespace lynxdb::base
