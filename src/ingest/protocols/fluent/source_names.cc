#include "ingest/protocols/fluent/source_names.h"

#include "ingest/protocols/fluent/msgpack.h"

namespace lynxdb::protocols::fluent {

std::string_view container_of_kubernetes_tag(std::string_view tag) {
  if (!tag.ends_with(".log") || tag.find("var.log.containers.") == std::string_view::npos)
    return {};
  // Kubernetes allows no `_` in names, and an id has no `-`.
  const std::size_t name = tag.rfind('_');
  const std::size_t id = tag.rfind('-');
  if (id == std::string_view::npos || name >= id) return {};
  return tag.substr(name + 1, id - name - 1);
}

std::string_view container_of_docker_record(std::string_view tag, std::string_view record) {
  constexpr std::size_t kShortIdBytes = 12;
  if (tag.size() != kShortIdBytes || !text_member_of(record, "container_id").starts_with(tag))
    return {};
  const std::string_view name = text_member_of(record, "container_name");
  return name.starts_with('/') ? name.substr(1) : name;
}

}  // namespace lynxdb::protocols::fluent
