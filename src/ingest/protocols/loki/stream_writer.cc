#include "ingest/protocols/loki/stream_writer.h"

#include <initializer_list>
#include <utility>

#include "data/event/value.h"
#include "data/input/json_members.h"
#include "ingest/protocols/taken_names.h"

namespace lynxdb::protocols::loki {
namespace {

constexpr std::string_view kSourceWithoutService = "loki";

// The value of the first of `names` that is a label.
std::string_view first_of(std::span<const Label> labels,
                          std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names)
    for (const Label& label : labels)
      if (label.name == name && !label.value.empty()) return label.value;
  return {};
}

}  // namespace

void StreamWriter::begin_stream(std::span<const Label> labels) {
  std::string members;
  for (const Label& label : labels) {
    if (label.value.empty() || label.name == "source" || room().is_used_up(members)) continue;
    input::begin_member(room().fitting(label.name), members);
    event::append_json_string(room().fitting(label.value), members);
  }
  labels_.clear();
  append_with_free_names(members, "label.", false, labels_);
  host_ = first_of(labels, {"host", "hostname", "host_name", "nodename", "node_name"});
  const ingest::Rules& rules = records_.rules();
  if (host_.empty() && !rules.is_legacy())
    host_ = first_of(labels, {"k8s_node_name", "kubernetes_host", "pod_node_name"});
  source_ = first_of(labels, {"source"});
  // Docker's driver says in `source` what its files call `stream`.
  if ((source_ == "stdout" || source_ == "stderr") && !rules.is_legacy()) {
    input::begin_member(first_of(labels, {"stream"}).empty() ? "stream" : "label.source", labels_);
    event::append_json_string(source_, labels_);
    if (rules.container_sources) source_.clear();
  }
  if (source_.empty())
    source_ = first_of(labels, {"service_name", "service", "app", "application", "container",
                                "container_name", "job"});
  refusal_ =
      labels_.empty() && source_.empty() ? "its stream has no label; give it one, such as job" : "";
  if (source_.empty()) source_ = kSourceWithoutService;
}

void StreamWriter::add(std::optional<std::int64_t> time_ns, std::string_view line,
                       std::string_view metadata) {
  if (is_full()) return;
  if (!refusal_.empty()) return refuse(refusal_);
  if (!time_ns) return refuse("its time is not a number of nanoseconds between 1970 and 2262");
  if (*time_ns == 0) time_ns.reset();
  times_.add(time_ns);
  if (!lines_differ_ && time_ns.value_or(0) % 1'000'000'000 != 0) {
    if (!first_line_) first_line_ = line;
    lines_differ_ = line != *first_line_;
  }
  // Of two fields with one name the later one counts.
  fields_.clear();
  append_with_free_names(metadata, "metadata.", !host_.empty(), fields_);
  input::append_members(labels_, fields_);
  if (!tenant_.empty()) {
    input::begin_member("tenant", fields_);
    event::append_json_string(tenant_, fields_);
  }
  records_.add(
      {.time_ns = time_ns, .message = line, .fields = fields_, .host = host_, .source = source_});
}

// JavaScript's clients fill a batch within one millisecond, and count on Loki to drop its retry.
bool StreamWriter::is_unique() const {
  if (records_.rules().is_legacy() || lines_differ_) return times_.all_present();
  return times_.identify_batch();
}

void StreamWriter::refuse(std::string why) {
  if (!is_full()) records_.refuse(std::move(why));
}

}  // namespace lynxdb::protocols::loki
