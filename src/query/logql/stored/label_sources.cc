#include "query/logql/stored/label_sources.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <set>

#include "data/event/common_fields.h"
#include "data/event/kubernetes_names.h"
#include "data/event/label_fields.h"
#include "query/logql/labels/labels.h"

namespace lynxdb::logql {
namespace {

// As in ingest/protocols/taken_names.cc.
bool is_reserved_name(std::string_view name) {
  constexpr std::array<std::string_view, 9> kNames = {
      "host", "source", "_source", "_time", "_timestamp", "_raw", "_index", "_id", "_sourcetype"};
  return std::ranges::find(kNames, name) != kNames.end();
}

std::string request_for(const std::set<std::string>& spellings) {
  return fmt::format("{}{}", event::kSpelledAs, fmt::join(spellings, ","));
}

std::string request_for_label(std::string_view label, std::span<const std::string> stream_labels) {
  std::set<std::string> spellings{std::string(label)};
  if (is_reserved_name(label))
    spellings.insert({fmt::format("label_{}", label), fmt::format("metadata_{}", label)});
  if (label == "scope_name" || label == "scope_version")
    spellings.insert(fmt::format("otel_{}", label));
  if (label == kSourceName) spellings.emplace(event::kSource);
  for (const std::string& entry : stream_labels)
    if (label_name_of(entry) == label)
      for (const std::string& field : fields_of_setting(entry))
        spellings.insert(label_name_of(field));
  return request_for(spellings);
}

}  // namespace

// The shippers' names come first, as a line may mention another pod.
std::vector<std::string> fields_of_setting(std::string_view entry) {
  if (const auto target = event::alias_target(entry)) return {std::string(*target)};
  std::vector<std::string> fields;
  const auto add = [&](const auto& names) {
    fields.insert(fields.end(), names.begin(), names.end());
  };
  if (entry == "namespace") add(event::kNamespaceSpellings);
  if (entry == "pod") add(event::kPodSpellings);
  if (entry == "container") {
    add(event::kContainerSpellings);
    add(std::array{"container.name", "container_name"});
  }
  fields.emplace_back(entry);
  return fields;
}

std::string_view pushed_name(std::string_view field, std::string_view prefix) {
  const bool has_prefix =
      field.starts_with(prefix) && is_reserved_name(field.substr(prefix.size()));
  return has_prefix ? field.substr(prefix.size()) : field;
}

std::vector<std::string> spelling_requests(std::string_view label,
                                           std::span<const std::string> stream_labels) {
  std::vector<std::string> requests{request_for_label(label, stream_labels)};
  if (const std::string_view other = clashing_label(label); !other.empty())
    requests.push_back(request_for_label(other, stream_labels));
  // Docker's `source=stdout`.
  if (label == kSourceName) requests.push_back(request_for({"stream"}));
  if (label != kServiceName) return requests;
  for (const std::string_view other : kServiceLabels)
    requests.push_back(request_for_label(other, stream_labels));
  for (const std::string_view field : event::kServiceFields)
    if (std::ranges::none_of(requests, [field](const std::string& request) {
          return event::is_spelled_as(field, request);
        }))
      requests.push_back(request_for({label_name_of(field)}));
  requests.push_back(request_for({std::string(event::kSource)}));
  return requests;
}

}  // namespace lynxdb::logql
