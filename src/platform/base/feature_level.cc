#include "platform/base/feature_level.h"

#include <string>

namespace lynxdb::base {

Result<> check_known(FeatureLevel level, FeatureLevel known) {
  if (level <= known) return {};
  return Error{ErrorCode::kTooNew,
               "this version of lynxdb is too old for its cluster: that has feature level " +
                   std::to_string(number_of(level)) + ", and this version knows levels up to " +
                   std::to_string(number_of(known)),
               "upgrade lynxdb on this node"};
}

}  // namespace lynxdb::base
