// The fields whose values parsers and protocols store a second time: in `host`, `_source` or
// `level`, or under a longer name. Roles (query/engine/hidden_fields.h) and pipelines treat these
// copies like their field, so code that makes a copy takes its names from here.
#pragma once

#include <array>
#include <string_view>
#include <vector>

namespace lynxdb::event {

// Each list is in the order of choice. host_names.h has the usual names of hosts.
inline constexpr std::array<std::string_view, 3> kExportedHostNames = {
    "Event.System.Computer", "System.Computer", "_sourcehost"};
inline constexpr std::array<std::string_view, 8> kLokiHostLabels = {
    "host",      "hostname",      "host_name",       "nodename",
    "node_name", "k8s_node_name", "kubernetes_host", "pod_node_name"};
inline constexpr std::array<std::string_view, 7> kLokiSourceLabels = {
    "service_name", "service", "app", "application", "container", "container_name", "job"};
inline constexpr std::string_view kOtelHost = "host.name";
inline constexpr std::string_view kOtelNode = "k8s.node.name";
inline constexpr std::string_view kOtelService = "service.name";
inline constexpr std::string_view kOtelPodContainer = "k8s.container.name";
inline constexpr std::string_view kOtelContainer = "container.name";
inline constexpr std::string_view kEntryType = "EntryType";  // PowerShell's level.

// Where a value is kept when another has taken its name.
inline constexpr std::string_view kOverriddenResource = "otel.resource.";
inline constexpr std::string_view kOverriddenScope = "otel.scope.attributes.";
inline constexpr std::string_view kOverriddenTags = "ddtags.";
inline constexpr std::array kOverriddenPrefixes = {kOverriddenResource, kOverriddenScope,
                                                   kOverriddenTags};
inline constexpr std::string_view kOverriddenMetadataSuffix = "_extracted";
inline constexpr std::string_view kOverriddenTenantLabel = "label.tenant";
// The parts of a name that may be the field it is a copy of: `pin` in `ddtags.pin` or `line.pin`.
std::vector<std::string_view> names_before_override(std::string_view copy);

// The fields that may fill a built-in one; none for other fields. `host` may also come from any
// name with a host_rank_of(), of which there are too many to list.
std::vector<std::string_view> fields_that_fill(std::string_view field);

}  // namespace lynxdb::event
