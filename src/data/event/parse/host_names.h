// The names under which programs write the machine of an event (docs/guide/ingest.md, "Metadata").
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace lynxdb::event {

// In the order of their choice, as they are spelled.
inline constexpr std::array<std::string_view, 5> kHostNames = {"host", "host.name", "hostname",
                                                               "agent.hostname", "_HOSTNAME"};
// Then `HOST`, `hostName`, `Computer`, `ComputerName` and the like, which share a rank.
inline constexpr std::uint8_t kOtherHostRank = kHostNames.size() + 1;
// Then the names of export_names.h.
inline constexpr std::uint8_t kExportHostRank = kOtherHostRank + 1;
// What shippers add to a document. These two come before all others, which
// may be the application's, such as the `host` of an HTTP request.
inline constexpr std::uint8_t kResourceHostRank = kExportHostRank + 1;
inline constexpr std::uint8_t kNodeRank = kExportHostRank + 2;
inline constexpr std::uint8_t kHostRanks = kNodeRank;

inline constexpr std::string_view kResourceHostName = "resource.attributes.host.name";
inline constexpr std::array<std::string_view, 6> kNodeNames = {
    "kubernetes.host",           // Fluent Bit, Fluentd
    "kubernetes.pod_node_name",  // Vector
    "kubernetes.node.name",      // Beats
    "k8s.node.name",             // OpenTelemetry
    "k8s_node_name",             // The same in Loki's metadata
    "resource.attributes.k8s.node.name"};

// 1 = first choice, 0 = no name of a host.
std::uint8_t host_rank_of(std::string_view name);
// False only if `pattern`, in which `*` is a wildcard, fits no host name behind `prefix`.
bool may_spell_host(std::string_view pattern, std::string_view prefix);
// kResourceHostRank, kNodeRank or 0.
std::uint8_t node_rank_of(std::string_view name);
// Whether such a name is below an object of this name.
bool may_hold_node(std::string_view name);

}  // namespace lynxdb::event
