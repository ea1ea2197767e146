// Default tags contain the container's id, which would make a new source at each start.
#pragma once

#include <string_view>

namespace lynxdb::protocols::fluent {

// NAME of `kube.var.log.containers.POD_NAMESPACE_NAME-ID.log`; "" for other tags.
std::string_view container_of_kubernetes_tag(std::string_view tag);

// The `container_name` of a record of Docker's driver whose tag is the container's id; else "".
std::string_view container_of_docker_record(std::string_view tag, std::string_view record);

}  // namespace lynxdb::protocols::fluent
