#include "data/event/parse/copied_names.h"

#include "data/event/event_batch.h"
#include "data/event/parse/field_edits.h"
#include "data/event/parse/host_names.h"

namespace lynxdb::event {

std::vector<std::string_view> names_before_override(std::string_view copy) {
  std::vector<std::string_view> originals;
  for (const std::string_view prefix : kOverriddenPrefixes)
    if (copy.starts_with(prefix)) originals.push_back(copy.substr(prefix.size()));
  if (copy.starts_with(kLinePrefix) || copy == kOverriddenTenantLabel)
    originals.push_back(copy.substr(copy.find('.') + 1));
  while (copy.ends_with(kOverriddenMetadataSuffix))
    originals.push_back(copy = copy.substr(0, copy.size() - kOverriddenMetadataSuffix.size()));
  return originals;
}

std::vector<std::string_view> fields_that_fill(std::string_view field) {
  std::vector<std::string_view> names;
  const auto add = [&names](const auto&... lists) { (names.append_range(lists), ...); };
  if (field == kHost) {
    names = {kResourceHostName, kOtelHost, kOtelNode};
    add(kHostNames, kNodeNames, kExportedHostNames, kLokiHostLabels);
  } else if (field == kSource) {
    // The last four are fixed parts of Datadog's, Fluent's and Firehose's messages.
    names = {kOtelService, kOtelPodContainer,           kOtelContainer, "ddsource",
             "tag",        "kubernetes.container_name", "logGroup"};
    add(kLokiSourceLabels);
  } else if (field == "level") {
    names = {"severity", "severity_text", "severity_number", kEntryType};
  }
  return names;
}

}  // namespace lynxdb::event
