// The fields in which shippers say where in Kubernetes an event comes from. Each shipper has its
// own spelling, and the spellings of one list mean the same.
#pragma once

#include <array>
#include <span>
#include <string_view>

namespace lynxdb::event {

inline constexpr std::array<std::string_view, 6> kNamespaceSpellings = {
    "kubernetes.namespace_name", "kubernetes.pod_namespace",
    "kubernetes.namespace",      "k8s.namespace.name",
    "k8s_namespace_name",        "resource.attributes.k8s.namespace.name"};
inline constexpr std::array<std::string_view, 5> kPodSpellings = {
    "kubernetes.pod_name", "kubernetes.pod.name", "k8s.pod.name", "k8s_pod_name",
    "resource.attributes.k8s.pod.name"};
inline constexpr std::array<std::string_view, 5> kContainerSpellings = {
    "kubernetes.container_name", "kubernetes.container.name", "k8s.container.name",
    "k8s_container_name", "resource.attributes.k8s.container.name"};

inline constexpr std::array<std::span<const std::string_view>, 3> kKubernetesSpellings = {
    kNamespaceSpellings, kPodSpellings, kContainerSpellings};

}  // namespace lynxdb::event
