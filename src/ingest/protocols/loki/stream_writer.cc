#include "ingest/protocols/loki/stream_writer.h"

#include <span>
#include <utility>

#include "data/event/parse/copied_names.h"
#include "data/event/parse/terminal_text.h"
#include "data/event/stream_marks.h"
#include "data/event/value.h"
#include "data/input/json_members.h"
#include "ingest/protocols/loki/line_marks.h"
#include "ingest/protocols/taken_names.h"
#include "platform/base/utf8.h"

namespace lynxdb::protocols::loki {
namespace {

constexpr std::string_view kSourceWithoutService = "loki";

// The value of the first of `names` that is a label.
std::string_view first_of(std::span<const Label> labels, std::span<const std::string_view> names) {
  for (const std::string_view name : names)
    for (const Label& label : labels)
      if (label.name == name && !label.value.empty()) return label.value;
  return {};
}

std::string_view first_of(std::span<const Label> labels, std::string_view name) {
  return first_of(labels, std::span(&name, 1));
}

// The field that the parser makes of a name between its quotes.
std::string_view as_parsed(std::string_view name, event::Arena& arena) {
  if (name.find('\\') != std::string_view::npos) name = event::shown_copy(name, arena);
  return base::is_utf8(name) ? name : arena.copy(event::with_valid_utf8(name));
}

}  // namespace

void StreamWriter::begin_stream(std::span<const Label> labels) {
  std::string members;
  for (const Label& label : labels) {
    if (label.name.empty() || label.value.empty() || label.name == "source" ||
        room().is_used_up(members))
      continue;
    input::begin_member(room().fitting(label.name), members);
    event::append_json_string(room().fitting(label.value), members);
  }
  labels_.clear();
  label_names_.clear();
  append_with_free_names(members, "label.", false, labels_);
  host_ = first_of(labels, event::kLokiHostLabels);
  tenant_label_ = tenant_.empty() ? "" : room().fitting(first_of(labels, "tenant"));
  unnamed_label_ = room().fitting(first_of(labels, ""));
  source_ = first_of(labels, "source");
  std::string_view source_field = source_.empty() ? "" : event::kSource;
  // Docker's driver says in `source` what its files call `stream`.
  if (source_ == "stdout" || source_ == "stderr") {
    source_field = first_of(labels, "stream").empty() ? "stream" : "label.source";
    input::append_text_member(source_field, source_, labels_);
    if (records_.has_container_sources()) source_.clear();
  }
  if (source_.empty()) source_ = first_of(labels, event::kLokiSourceLabels);
  refusal_ =
      labels_.empty() && source_.empty() ? "its stream has no label; give it one, such as job" : "";
  if (source_.empty()) source_ = kSourceWithoutService;
  mark_labels(labels, source_field);
}

void StreamWriter::mark_labels(std::span<const Label> labels, std::string_view source_field) {
  marks_.clear();
  event::append_mark(event::Mark::kClasses, "", marks_);
  event::Arena arena;
  input::for_each_member('{' + labels_ + '}', [&](std::string_view name, std::string_view) {
    const std::string_view field = as_parsed(name, arena);
    if (field != source_field) event::append_mark(event::Mark::kLabel, field, marks_);
  });
  if (!source_field.empty()) event::append_mark(event::Mark::kSourceLabel, source_field, marks_);
  if (!host_.empty() && first_of(labels, "host").empty())
    event::append_mark(event::Mark::kAdded, event::kHost, marks_);
  // Also beside a label of that name, which alone would not make the event a tenant's.
  if (!tenant_.empty()) event::append_mark(event::Mark::kAdded, "tenant", marks_);
}

// Metadata with the name of a label gets the name that Loki shows for it.
std::string StreamWriter::clashing_metadata() {
  if (label_names_.empty()) {
    input::for_each_member('{' + labels_ + '}', [&](std::string_view name, std::string_view) {
      label_names_.emplace(name);
    });
    if (!tenant_.empty()) label_names_.emplace("tenant");
  }
  const std::string object = '{' + fields_ + '}';
  bool clashes = false;
  input::for_each_member(object, [&](std::string_view name, std::string_view) {
    clashes = clashes || label_names_.contains(name);
  });
  if (!clashes) return {};
  std::set<std::string_view> names;
  input::for_each_member(object,
                         [&](std::string_view name, std::string_view) { names.insert(name); });
  std::string renamed;
  input::for_each_member(object, [&](std::string_view name, std::string_view value) {
    std::string free(name);
    while (label_names_.contains(free) || (free != name && names.contains(free)))
      free += event::kOverriddenMetadataSuffix;
    if (free != name) append_member(free, value, renamed);
  });
  return renamed;
}

void StreamWriter::add(std::optional<std::int64_t> time_ns, std::string_view line,
                       std::string_view metadata, std::string_view unnamed) {
  if (is_full()) return;
  if (!refusal_.empty()) return refuse(refusal_);
  if (!time_ns) return refuse("its time is not a number of nanoseconds between 1970 and 2262");
  if (*time_ns == 0) time_ns.reset();
  times_.add(time_ns);
  if (!lines_differ_ && time_ns.value_or(0) % 1'000'000'000 != 0) {
    if (!first_line_) first_line_ = line;
    lines_differ_ = line != *first_line_;
  }
  fields_.clear();
  append_with_free_names(metadata, "metadata.", !host_.empty(), fields_);
  std::string renamed = fields_.empty() ? "" : clashing_metadata();
  if (tenant_label_ != tenant_)
    input::append_text_member(event::kOverriddenTenantLabel, tenant_label_, renamed);
  input::append_text_member("label.unnamed", unnamed_label_, renamed);
  input::append_text_member("metadata.unnamed", room().fitting(unnamed), renamed);
  // Of two fields with one name the later one counts.
  input::append_members(labels_, fields_);
  input::append_text_member("tenant", tenant_, fields_);
  line_marks_.clear();
  const std::string overrides = append_line_marks(line, line_marks_);
  records_.add({.time_ns = time_ns,
                .message = line,
                .fields = fields_,
                .host = host_,
                .source = source_,
                .marks = marks_,
                .line_marks = line_marks_,
                .overrides = overrides,
                .copied_fields = renamed});
}

// JavaScript's clients fill a batch within one millisecond, and count on Loki to drop its retry.
bool StreamWriter::is_unique() const {
  if (lines_differ_) return times_.all_present();
  return times_.identify_batch();
}

void StreamWriter::refuse(std::string why) {
  if (!is_full()) records_.refuse(std::move(why));
}

}  // namespace lynxdb::protocols::loki
