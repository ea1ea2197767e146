#include "query/logql/stored/shape.h"

#include <algorithm>
#include <set>
#include <utility>

#include "data/event/common_fields.h"
#include "data/event/stream_marks.h"
#include "query/logql/labels/labels.h"
#include "query/logql/stored/label_sources.h"

namespace lynxdb::logql {
namespace {

class ShapeBuilder {
 public:
  explicit ShapeBuilder(const event::EventBatch& batch) : batch_(batch) {}

  StoredShape build(std::string_view names, std::span<const std::string> stream_labels) {
    event::for_each_entry(names, [this](std::string_view entry) {
      if (event::is_mark_entry(entry))
        add_mark(event::kind_of_mark(entry), event::text_of_mark(entry));
    });
    event::for_each_entry(names, [this](std::string_view field) {
      if (event::is_mark_entry(field) || !placed_.insert(field).second) return;
      const std::string_view name = shape_.has_classes ? pushed_name(field, "metadata.") : field;
      add_attached(name, field, &LabelPlace::metadata);
    });
    name_other_spellings();
    if (!shape_.has_classes)
      for (const std::string& entry : stream_labels) add_setting(entry);
    add_service_name();
    if (!shape_.has_classes && is_otlp()) add_otlp_labels(stream_labels);
    shape_.may_be_envelope = !shape_.has_classes && placed_.empty();
    return std::move(shape_);
  }

 private:
  using Columns = std::vector<const event::Column*>;
  struct Spellings {
    std::string_view first{};
    std::vector<std::string_view> other_fields{};
  };

  void add(std::string label, std::string_view field, Columns LabelPlace::* kind) {
    const event::ColumnPtr* const column = batch_.find(field);
    if (column != nullptr && !label.empty() && !field.starts_with('\x01'))
      (shape_.labels[std::move(label)].*kind).push_back(column->get());
  }

  void add_attached(std::string_view name, std::string_view field, Columns LabelPlace::* kind) {
    const std::string label = label_name_of(name);
    Spellings& known = spellings_[label][kind == &LabelPlace::stream ? 0 : 1];
    if (known.first.empty()) known.first = name;
    if (known.first != name) known.other_fields.push_back(field);
    add(label, field, kind);
  }

  // Of `a.b` and `a_b`, the second is `a_b_extracted`, whichever columns the query has asked for.
  void name_other_spellings() {
    for (const auto& [label, classes] : spellings_) {
      // With both classes, the plain suffix is that of the metadata.
      std::size_t number = classes[0].first.empty() || classes[1].first.empty() ? 0 : 1;
      for (const bool is_stream : {true, false})
        for (const std::string_view field : classes[is_stream ? 0 : 1].other_fields) {
          std::string name = label;
          while (spellings_.contains(name))
            name = label + std::string(event::kOverriddenMetadataSuffix) +
                   (++number > 1 ? std::to_string(number) : "");
          add(name, field, is_stream ? &LabelPlace::stream : &LabelPlace::metadata);
        }
    }
  }

  void add_mark(event::Mark kind, std::string_view text) {
    using enum event::Mark;
    if (event::is_about_field(kind)) placed_.insert(text);
    if (kind == kLabel) add_attached(pushed_name(text, "label."), text, &LabelPlace::stream);
    if (kind == kSourceLabel) add(std::string(kSourceName), text, &LabelPlace::stream);
    if (kind == kClasses) shape_.has_classes = true;
    if (kind == kRebuilt) shape_.is_rebuilt = true;
    if (kind == kLevelWord) shape_.level_word = text;
    if (kind == kSpacing) shape_.spacing = text;
    if (kind == kLineEnd) shape_.line_end = text;
  }

  static void promote_metadata(LabelPlace& place) {
    place.stream.insert(place.stream.end(), place.metadata.begin(), place.metadata.end());
    place.metadata.clear();
  }

  // An attached field of that name comes first, unless a built-in field has the name.
  void add_setting(std::string_view entry) {
    const std::string label = label_name_of(entry);
    const auto attached = shape_.labels.find(label);
    if (attached != shape_.labels.end() && !event::alias_target(entry))
      promote_metadata(attached->second);
    // The line may use another shipper's spelling, but the attached field wins.
    const std::vector<std::string> fields = fields_of_setting(entry);
    for (const bool is_attached : {true, false})
      for (const std::string& field : fields)
        if (placed_.contains(field) == is_attached) add(label, field, &LabelPlace::stream);
  }

  // The protocol is not stored, but its names tell.
  bool is_otlp() const {
    constexpr auto kRecordFields = std::to_array<std::string_view>(
        {"severity_number", "severity_text", "observed_time_unix_nano", "otel.scope.name"});
    const auto is_attached = [this](std::string_view field) { return placed_.contains(field); };
    return std::ranges::any_of(kRecordFields, is_attached) ||
           std::ranges::any_of(kResourceLabels, is_attached);
  }

  void add_otlp_labels(std::span<const std::string> stream_labels) {
    for (const std::string& entry : stream_labels)
      if (entry == event::kHost || !placed_.contains(entry))
        shape_.labels[label_name_of(entry)].is_derived = true;
    if (placed_.contains("severity_text") || placed_.contains("severity_number"))
      shape_.labels["level"].is_derived = true;
    for (const std::string_view field : kResourceLabels) {
      if (!placed_.contains(field)) continue;
      LabelPlace& place = shape_.labels[label_name_of(field)];
      promote_metadata(place);
      place.is_derived = false;
    }
    if (placed_.contains("otel.scope.name"))
      add("scope_name", "otel.scope.name", &LabelPlace::metadata);
    if (placed_.contains("otel.scope.version"))
      add("scope_version", "otel.scope.version", &LabelPlace::metadata);
  }

  void add_service_fields() {
    if (shape_.has_classes) return;
    for (const std::string_view field : event::kServiceFields)
      add(std::string(kServiceName), field, &LabelPlace::stream);
  }

  // What a shipper sent beside the line comes before the fields of the line.
  void add_service_name() {
    LabelPlace& service = shape_.labels[std::string(kServiceName)];
    const auto append = [&service](const Columns& more) {
      service.stream.insert(service.stream.end(), more.begin(), more.end());
    };
    if (!shape_.has_classes) promote_metadata(service);
    if (placed_.empty()) add_service_fields();
    for (const std::string_view label : kServiceLabels) {
      const auto other = shape_.labels.find(label);
      if (other == shape_.labels.end()) continue;
      append(other->second.stream);
      if (!shape_.has_classes) append(other->second.metadata);
    }
    if (!placed_.empty()) add_service_fields();
    if (!shape_.has_classes) add(std::string(kServiceName), event::kSource, &LabelPlace::stream);
    service.stream_default = kUnknownService;
  }

  const event::EventBatch& batch_;
  StoredShape shape_;
  std::set<std::string_view> placed_;
  std::map<std::string, std::array<Spellings, 2>> spellings_;  // Of the stream, and of metadata.
};

}  // namespace

StoredShape stored_shape(std::string_view names, const event::EventBatch& batch,
                         std::span<const std::string> stream_labels) {
  return ShapeBuilder(batch).build(names, stream_labels);
}

}  // namespace lynxdb::logql
