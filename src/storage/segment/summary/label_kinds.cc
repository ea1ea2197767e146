#include "storage/segment/summary/label_kinds.h"

#include <algorithm>

#include "data/event/common_fields.h"
#include "data/event/line_fields.h"
#include "data/event/stream_marks.h"
#include "platform/base/ascii.h"

namespace lynxdb::segment::summary {
namespace {

// In lower case, with `_` for punctuation. A name that is missing here can cost speed, but never
// changes an answer.
constexpr std::string_view kLevelLabels =
    " level severity levelname log_level lvl loglevel _l severity_text levelno priority"
    " severity_number level_name leveldisplayname severitytext severitynumber entrytype"
    " error_severity record_level_name _level l label s detected_level _index _truncated"
    " service_servicename device_vendor credibility severity_id class_uid severityname logname"
    " event_system_level system_level eventlevelname severitylevel alertseverity logseverity"
    " jsonpayload_level labels_level labels_detected_level gl2_source_input message_level"
    " severity_label severity_normalized severity_description detail_severity finding_severity"
    " rule_level ";
constexpr std::string_view kServiceLabels =
    " _source source _sourcetype sourcetype index tenant stream service service_name app app_name"
    " application appname program syslog_identifier container container_name namespace"
    " namespace_name pod_namespace service_namespace cluster cluster_name env environment"
    " deployment_environment deployment_environment_name deployment_name daemonset_name"
    " statefulset_name cronjob_name region cloud_region ";
constexpr std::string_view kInstanceLabels =
    " host pod pod_name node_name job_name replicaset_name service_instance_id"
    " cloud_availability_zone ";

}  // namespace

LabelKind kind_of_label(std::string_view field, const NameSet& stream_labels) {
  std::string name;
  for (const char c : field) name += base::is_alphanumeric(c) ? base::to_lower(c) : '_';
  for (const std::string_view prefix : {"resource_attributes_", "kubernetes_", "k8s_"})
    if (name.starts_with(prefix)) name.erase(0, prefix.size());
  const auto is_in = [word = ' ' + name + ' '](std::string_view list) {
    return list.find(word) != std::string_view::npos;
  };
  if (is_in(kLevelLabels) || records_only_presence(field)) return LabelKind::kLevel;
  if (is_in(kServiceLabels) || field == event::kAttachedNames ||
      std::ranges::count(event::kServiceFields, field) > 0)
    return LabelKind::kService;
  if (field == event::kLineFields) return LabelKind::kStatus;
  if (is_in(kInstanceLabels) || stream_labels.contains(field)) return LabelKind::kInstance;
  return std::ranges::count(event::kStatusFields, field) > 0 ? LabelKind::kStatus
                                                             : LabelKind::kOther;
}

bool records_only_presence(std::string_view field) {
  return field == "@t" || field == "M" || field == "short_message" || field == "err_code" ||
         field == "t.$date";
}

ListedNames::ListedNames(const Label* names) {
  if (names == nullptr) return;
  for (const std::string& list : names->values) {
    event::for_each_entry(packed_text(list), [this](std::string_view entry) {
      if (!event::is_mark_entry(entry)) {
        if (!attached.contains(entry)) attached.emplace(entry);
        return;
      }
      const event::Mark kind = event::kind_of_mark(entry);
      has_pushed = has_pushed || kind == event::Mark::kClasses;
      if (kind == event::Mark::kLabel || kind == event::Mark::kSourceLabel)
        stream_labels.emplace(event::text_of_mark(entry));
    });
  }
  attached.insert(stream_labels.begin(), stream_labels.end());
}

}  // namespace lynxdb::segment::summary
