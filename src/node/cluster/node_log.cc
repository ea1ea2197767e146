#include "node/cluster/node_log.h"

#include <cstdlib>
#include <string>

namespace lynxdb::node {

void NodeLog::end(const Error& error) const {
  log_(Severity::kError, "this node is exiting: " + error.message +
                             (error.suggestion.empty() ? "" : "; " + error.suggestion));
  std::_Exit(1);
}

}  // namespace lynxdb::node
