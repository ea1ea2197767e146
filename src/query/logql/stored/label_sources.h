// Under which names the value of a label may be stored.
#pragma once

#include <array>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/parse/copied_names.h"

namespace lynxdb::logql {

inline constexpr std::string_view kServiceName = "service_name";
inline constexpr std::string_view kUnknownService = "unknown_service";
inline constexpr std::string_view kDetectedLevel = "detected_level";
inline constexpr std::string_view kSourceName = "source";

// `a` for `a_extracted` and `a_extracted2`, the names of further fields that are spelled like it.
// Empty for other names.
inline std::string_view clashing_label(std::string_view label) {
  label = label.substr(0, label.find_last_not_of("0123456789") + 1);
  return label.substr(0, label.ends_with(event::kOverriddenMetadataSuffix)
                             ? label.size() - event::kOverriddenMetadataSuffix.size()
                             : 0);
}

// The first of these that a stream has is its service_name, if it has none of its own.
inline constexpr std::array<std::string_view, 13> kServiceLabels = {"service",
                                                                    "app",
                                                                    "application",
                                                                    "app_name",
                                                                    "name",
                                                                    "app_kubernetes_io_name",
                                                                    "container",
                                                                    "container_name",
                                                                    "k8s_container_name",
                                                                    "component",
                                                                    "workload",
                                                                    "job",
                                                                    "k8s_job_name"};

// The OpenTelemetry resource attributes that Loki makes stream labels.
inline constexpr auto kResourceLabels = std::to_array<std::string_view>(
    {"cloud.availability_zone", "cloud.region", "container.name", "deployment.environment",
     "deployment.environment.name", "k8s.cluster.name", "k8s.container.name", "k8s.cronjob.name",
     "k8s.daemonset.name", "k8s.deployment.name", "k8s.job.name", "k8s.namespace.name",
     "k8s.pod.name", "k8s.replicaset.name", "k8s.statefulset.name", "service.instance.id",
     "service.name", "service.namespace"});

// Whether an event has this label only with the value of a field of spelling_requests(), and a
// parser gives it only the value of a field of that name.
inline bool has_only_stored_values(std::string_view label) {
  return !label.starts_with('_') && clashing_label(label).empty() && label != kServiceName &&
         label != kDetectedLevel;
}

// The fields that an entry of loki.labels stands for, attached or not, in the order of choice.
std::vector<std::string> fields_of_setting(std::string_view entry);

// The name that a field had in its push, before it got `prefix` to avoid a built-in field.
std::string_view pushed_name(std::string_view field, std::string_view prefix);

// Spelling requests (event/label_fields.h) that cover every field from which `label` can have its
// value. Fields that events often have side by side are in different requests.
std::vector<std::string> spelling_requests(std::string_view label,
                                           std::span<const std::string> stream_labels);

}  // namespace lynxdb::logql
