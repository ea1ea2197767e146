// The endpoints that describe streams: labels, their values, series, index/stats and
// detected_labels.
#include <fmt/format.h>

#include <functional>
#include <map>
#include <set>
#include <string>
#include <unordered_set>
#include <vector>

#include "platform/base/hash.h"
#include "server/loki/loki_query.h"

namespace lynxdb::server {
namespace {

constexpr std::size_t kLokiSelectorsMax = 100;

// Drilldown changes its queries if these have values.
bool is_internal_to_loki(std::string_view label) {
  return label == "__stream_shard__" || label == "__aggregated_metric__";
}

// The distinct items of a response's `data`, in order.
class LokiList {
 public:
  Result<> add(std::string_view item) {
    if (items_.contains(item)) return {};
    items_.emplace(item);
    bytes_ += item.size();
    return check_loki_size(bytes_, items_.size());
  }

  std::string strings_json() const {
    return items_.empty() ? R"({"status":"success"})" : json(&event::JsonWriter::string);
  }
  // For items that are JSON.
  std::string objects_json() const { return json(&event::JsonWriter::raw); }

 private:
  std::string json(event::JsonWriter& (event::JsonWriter::*write)(std::string_view)) const {
    std::string text;
    event::JsonWriter out(text);
    out.begin_object().member("status", "success").name("data").begin_array();
    for (const std::string& item : items_) (out.*write)(item);
    out.end_array().end_object();
    return text;
  }

  std::set<std::string, std::less<>> items_;
  std::size_t bytes_ = 0;
};

Result<std::vector<std::vector<logql::Matcher>>> series_selectors(const LokiQuery& query) {
  std::vector<std::vector<logql::Matcher>> selectors;
  for (const std::string_view name : {"match[]", "match"}) {
    for (const std::string_view text : query.parameters.all(name)) {
      if (selectors.size() == kLokiSelectorsMax) {
        return Error{ErrorCode::kInvalidArgument,
                     fmt::format("the request has more than {} selectors", kLokiSelectorsMax)};
      }
      auto selector = query.selector(text);
      if (!selector) return std::move(selector).error().in(text.substr(0, 200));
      selectors.push_back(*std::move(selector));
    }
  }
  if (selectors.empty()) selectors.emplace_back();
  return selectors;
}

}  // namespace

Result<std::string> loki_label_names(const LokiQuery& query) {
  const auto selector = TRY(query.selector(query.parameters.get("query")));
  LokiList names;
  TRY(query.for_streams(selector, {}, [&](const LokiStream& stream) -> Result<> {
    for (const logql::Label& label : stream.labels)
      if (!is_internal_to_loki(label.name)) TRY(names.add(label.name));
    return {};
  }));
  return names.strings_json();
}

Result<std::string> loki_label_values(const LokiQuery& query) {
  const auto selector = TRY(query.selector(query.parameters.get("query")));
  const std::string name(query.request.path_parameters.get("name"));
  LokiList values;
  if (is_internal_to_loki(name) || logql::label_name_of(name) != name) return values.strings_json();
  const query::StreamGrouping grouping{.labels = std::vector{name}};
  TRY(query.for_streams(selector, grouping, [&](const LokiStream& stream) {
    const std::string_view value = logql::label_value(stream.labels, name);
    return value.empty() ? Result<>() : values.add(value);
  }));
  return values.strings_json();
}

Result<std::string> loki_series(const LokiQuery& query) {
  const auto selectors = TRY(series_selectors(query));
  LokiList series;
  for (const std::vector<logql::Matcher>& selector : selectors) {
    TRY(query.for_streams(selector, {}, [&](const LokiStream& stream) {
      std::string json;
      event::JsonWriter out(json);
      write_labels(stream.labels, out);
      return series.add(json);
    }));
  }
  return series.objects_json();
}

Result<std::string> loki_index_stats(const LokiQuery& query) {
  const auto selector = TRY(query.required_selector());
  std::int64_t streams = 0;
  LokiStream total;
  TRY(query.for_streams(selector, {.counts_bytes = true}, [&](const LokiStream& stream) {
    ++streams;
    total.entries += stream.entries;
    total.bytes += stream.bytes;
    return Result<>();
  }));
  return fmt::format(R"({{"streams":{0},"chunks":{0},"entries":{1},"bytes":{2}}})", streams,
                     total.entries, total.bytes);
}

Result<std::string> loki_detected_labels(const LokiQuery& query) {
  const auto selector = TRY(query.selector(query.parameters.get("query")));
  std::map<std::string, std::unordered_set<std::uint64_t>> hashes;
  std::size_t bytes = 0;
  TRY(query.for_streams(selector, {}, [&](const LokiStream& stream) {
    for (const logql::Label& label : stream.labels) {
      if (is_internal_to_loki(label.name)) continue;
      std::unordered_set<std::uint64_t>& values = hashes[std::string(label.name)];
      if (values.insert(base::xxh3(label.value)).second)
        bytes += label.name.size() + sizeof(std::uint64_t);
    }
    return check_loki_size(bytes, hashes.size());
  }));
  if (hashes.empty()) return std::string("{}");
  event::JsonObject out;
  out.name("detectedLabels").begin_array();
  for (const auto& [name, values] : hashes)
    out.begin_object().member("label", name).member("cardinality", values.size()).end_object();
  out.end_array();
  return out.finish();
}

}  // namespace lynxdb::server
