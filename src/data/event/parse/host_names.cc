#include "data/event/parse/host_names.h"

#include <algorithm>
#include <cstddef>
#include <string>

#include "data/event/event_batch.h"
#include "data/event/parse/copied_names.h"
#include "data/event/parse/field_edits.h"
#include "platform/base/ascii.h"
#include "platform/base/text.h"
#include "platform/base/wildcard.h"

namespace lynxdb::event {
namespace {

// In any letter case, with `_`, `-` and spaces or without.
constexpr std::array<std::string_view, 5> kOtherHostNames = {"host", "hostname", "computer",
                                                             "computername", "machinename"};
constexpr std::size_t kHostNameBytesMax = 16;

constexpr std::string_view kResourceHostName = "resource.attributes.host.name";
constexpr std::array<std::string_view, 6> kNodeNames = {
    "kubernetes.host",           // Fluent Bit, Fluentd
    "kubernetes.pod_node_name",  // Vector
    "kubernetes.node.name",      // Beats
    "k8s.node.name",             // OpenTelemetry
    "k8s_node_name",             // The same in Loki's metadata
    "resource.attributes.k8s.node.name"};

bool is_filler(char c) { return c == '_' || c == '-' || c == ' '; }

}  // namespace

std::uint8_t node_rank_of(std::string_view name) {
  if (name == kResourceHostName) return kResourceHostRank;
  return std::ranges::find(kNodeNames, name) == kNodeNames.end() ? 0 : kNodeRank;
}

bool may_hold_node(std::string_view name) {
  const auto holds = [name](std::string_view full) { return base::lies_below(full, name); };
  return holds(kResourceHostName) || std::ranges::any_of(kNodeNames, holds);
}

std::uint8_t host_rank_of(std::string_view name) {
  const auto* const exact = std::find(kHostNames.begin(), kHostNames.end(), name);
  if (exact != kHostNames.end()) return static_cast<std::uint8_t>(exact - kHostNames.begin() + 1);
  if (name.size() > kHostNameBytesMax) return 0;
  std::array<char, kHostNameBytesMax> letters{};
  std::size_t size = 0;
  for (const char c : name)
    if (!is_filler(c)) letters[size++] = base::to_lower(c);
  const std::string_view spelling(letters.data(), size);
  return std::ranges::contains(kOtherHostNames, spelling) ? kOtherHostRank : 0;
}

bool may_spell_host(std::string_view pattern, std::string_view prefix) {
  const auto letters_of = [](std::string_view text) {
    std::string letters = base::lower_case(text);
    std::erase_if(letters, is_filler);
    return letters;
  };
  return std::ranges::any_of(kOtherHostNames, [&](std::string_view name) {
    return base::matches_wildcards(letters_of(pattern), letters_of(prefix).append(name));
  });
}

std::vector<std::string_view> originals_of(std::string_view copy) {
  std::vector<std::string_view> originals;
  for (const std::string_view prefix : kOverriddenPrefixes)
    if (copy.starts_with(prefix)) originals.push_back(copy.substr(prefix.size()));
  if (copy.starts_with(kLinePrefix) || copy == kOverriddenTenantLabel)
    originals.push_back(copy.substr(copy.find('.') + 1));
  while (copy.ends_with(kOverriddenMetadataSuffix))
    originals.push_back(copy = copy.substr(0, copy.size() - kOverriddenMetadataSuffix.size()));
  return originals;
}

std::vector<std::string_view> origins_of(std::string_view field) {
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
