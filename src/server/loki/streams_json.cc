#include "server/loki/streams_json.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "query/engine/logql/translate.h"

namespace lynxdb::server {
namespace {

constexpr std::string_view kCategorizeLabels = "categorize-labels";

void write_labels_of_class(const logql::Labels& labels, logql::LabelClass kind,
                           event::JsonWriter& out) {
  out.begin_object();
  for (const logql::Label& label : labels)
    if (label.kind == kind) out.member(label.name, label.value);
  out.end_object();
}

void write_label_category(std::string_view name, const logql::Labels& labels,
                          logql::LabelClass kind, event::JsonWriter& out) {
  if (std::ranges::find(labels, kind, &logql::Label::kind) != labels.end())
    write_labels_of_class(labels, kind, out.name(name));
}

}  // namespace

bool categorizes_labels(const Request& request) {
  return request.headers.get("X-Loki-Response-Encoding-Flags").find(kCategorizeLabels) !=
         std::string_view::npos;
}

void write_encoding_flags(event::JsonWriter& out) {
  out.name("encodingFlags").begin_array().string(kCategorizeLabels).end_array();
}

void write_labels(const logql::Labels& labels, event::JsonWriter& out) {
  out.begin_object();
  for (const logql::Label& label : labels) out.member(label.name, label.value);
  out.end_object();
}

Result<LokiEntry> loki_entry(const event::EventBatch& batch, std::size_t row) {
  std::optional<logql::Labels> labels =
      logql::decode_labels(batch.cell(query::kLogqlLabels, row).string_or(""));
  if (!labels) return Error{ErrorCode::kCorruption, "the labels of a result cannot be decoded"};
  return LokiEntry{batch.cell(event::kTime, row).as_int(),
                   batch.cell(event::kRaw, row).string_or(""), *std::move(labels)};
}

void StreamsJson::add(const LokiEntry& entry) {
  std::string labels;
  event::JsonWriter labels_out(labels);
  if (categorizes_)
    write_labels_of_class(entry.labels, logql::LabelClass::kStream, labels_out);
  else
    write_labels(entry.labels, labels_out);
  const auto [stream, is_new] = streams_.try_emplace(std::move(labels));
  std::string& values = stream->second;
  const std::size_t before = values.size();
  if (!is_new) values += ',';
  event::JsonWriter out(values);
  out.begin_array().string(std::to_string(entry.time_ns)).string(entry.line);
  if (categorizes_) {
    out.begin_object();
    write_label_category("structuredMetadata", entry.labels, logql::LabelClass::kMetadata, out);
    write_label_category("parsed", entry.labels, logql::LabelClass::kParsed, out);
    out.end_object();
  }
  out.end_array();
  ++entries_;
  bytes_ += values.size() - before + (is_new ? stream->first.size() : 0);
}

void StreamsJson::write(event::JsonWriter& out) const {
  out.begin_array();
  for (const auto& [labels, values] : streams_) {
    out.begin_object().name("stream").raw(labels);
    out.name("values").begin_array().raw(values).end_array().end_object();
  }
  out.end_array();
}

}  // namespace lynxdb::server
