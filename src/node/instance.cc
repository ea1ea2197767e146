#include "node/instance.h"

#include <utility>

#include "node/cluster/cluster_instance.h"
#include "node/single/standalone.h"

namespace lynxdb::node {

Result<std::unique_ptr<Instance>> Instance::start(const config::ServerConfig& config,
                                                  StartOptions options, Log log) {
  const auto start = config.cluster.enabled ? start_cluster_instance : start_standalone;
  return start(config, std::move(options), std::move(log));
}

}  // namespace lynxdb::node
