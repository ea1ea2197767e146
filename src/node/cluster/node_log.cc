#include "node/cluster/node_log.h"

#include "platform/base/rare_path.h"
#include "platform/base/runtime.h"

namespace lynxdb::node {

void NodeLog::end(const Error& error) const {
  base::reached<"node: exits after a failure">();
  log_(Severity::kError, "this node is exiting: " + error.one_line());
  base::exit_process(1);
}

}  // namespace lynxdb::node
