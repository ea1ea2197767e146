// The endpoints index/volume and index/volume_range: bytes of log lines by label.

#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "platform/base/text.h"
#include "server/loki/loki_query.h"

namespace lynxdb::server {
namespace {

struct VolumeRequest {
  std::vector<logql::Matcher> selector{};
  query::StreamGrouping grouping{.counts_bytes = true};
  bool is_by_name = false;  // aggregateBy=labels: a volume for each label, whatever its value.
  std::size_t limit = 100;
};

Result<std::vector<std::string>> volume_targets(std::string_view list) {
  std::vector<std::string> names;
  for (std::size_t at = 0; at < list.size();) {
    const std::size_t end = std::min(list.find(',', at), list.size());
    const std::string_view name = base::trim(list.substr(at, end - at));
    if (logql::label_name_of(name) != name || names.size() == 100) {
      return Error{ErrorCode::kInvalidArgument, "invalid parameter targetLabels",
                   "list up to 100 label names, separated by commas"};
    }
    if (!name.empty()) names.emplace_back(name);
    at = end + 1;
  }
  return names;
}

Result<VolumeRequest> read_volume_request(const LokiQuery& query) {
  VolumeRequest asked;
  asked.selector = TRY(query.required_selector());
  if (query.parameters.get("limit") != "0")
    asked.limit = TRY(query.parameters.count("limit", asked.limit));
  const std::string_view aggregate = query.parameters.get("aggregateBy");
  asked.is_by_name = aggregate == "labels";
  if (!asked.is_by_name && !aggregate.empty() && aggregate != "series") {
    return Error{ErrorCode::kInvalidArgument, "invalid parameter aggregateBy",
                 "use series or labels"};
  }
  std::vector<std::string> names = TRY(volume_targets(query.parameters.get("targetLabels")));
  const bool has_targets = !names.empty();
  for (const std::string& name : names) {
    if (std::ranges::find(asked.selector, name, &logql::Matcher::name) == asked.selector.end())
      asked.selector.push_back({name, logql::MatchOp::kNotEqual, ""});
  }
  if (!has_targets && !asked.is_by_name)
    for (const logql::Matcher& matcher : asked.selector) names.push_back(matcher.name);
  std::ranges::sort(names);
  names.erase(std::unique(names.begin(), names.end()), names.end());
  if (!names.empty()) asked.grouping.labels = std::move(names);
  return asked;
}

class LokiVolumes {
 public:
  Result<> add(const logql::Labels& labels, std::int64_t time_ns, std::int64_t bytes) {
    constexpr std::size_t kPointBytes = 48;
    std::string metric;
    event::JsonWriter out(metric);
    write_labels(labels, out);
    const auto [found, is_new] = volumes_.try_emplace(std::move(metric));
    Volume& volume = found->second;
    if (is_new) held_bytes_ += found->first.size();
    if (!volume.points.contains(time_ns)) held_bytes_ += kPointBytes;
    volume.points[time_ns] += bytes;
    volume.total += bytes;
    return check_loki_size(held_bytes_, volumes_.size());
  }

  // The largest first.
  std::string json(std::size_t limit, bool is_matrix) const {
    std::vector<const std::pair<const std::string, Volume>*> order;
    order.reserve(volumes_.size());
    for (const auto& entry : volumes_) order.push_back(&entry);
    std::sort(order.begin(), order.end(), [](const auto* a, const auto* b) {
      return std::tie(b->second.total, a->first) < std::tie(a->second.total, b->first);
    });
    order.resize(std::min(order.size(), limit));
    std::string text;
    event::JsonWriter out(text);
    out.begin_array();
    for (const auto* entry : order) {
      out.begin_object().name("metric").raw(entry->first).name(is_matrix ? "values" : "value");
      if (is_matrix) out.begin_array();
      for (const auto& [time_ns, bytes] : entry->second.points)
        write_loki_point(time_ns, std::to_string(bytes), out);
      if (is_matrix) out.end_array();
      out.end_object();
    }
    out.end_array();
    return text;
  }

 private:
  struct Volume {
    std::int64_t total = 0;
    std::map<std::int64_t, std::int64_t> points{};
  };
  std::map<std::string, Volume> volumes_;  // By their labels as JSON.
  std::size_t held_bytes_ = 0;
};

Result<std::string> volumes_json(const LokiQuery& query, bool is_matrix) {
  VolumeRequest asked = TRY(read_volume_request(query));
  const LokiRange range = TRY(query.range());
  if (is_matrix) asked.grouping.step_ns = TRY(query.parameters.steps(range)).step_ns;
  LokiVolumes volumes;
  TRY(query.for_streams(asked.selector, asked.grouping, [&](const LokiStream& stream) -> Result<> {
    const std::int64_t time_ns = is_matrix ? std::min(stream.time_ns, range.end_ns) : range.end_ns;
    if (!asked.is_by_name) return volumes.add(stream.labels, time_ns, stream.bytes);
    for (const logql::Label& label : stream.labels)
      TRY(volumes.add({logql::Label{label.name, ""}}, time_ns, stream.bytes));
    return {};
  }));
  return query.result_json(is_matrix ? "matrix" : "vector", volumes.json(asked.limit, is_matrix));
}

}  // namespace

Result<std::string> loki_volume(const LokiQuery& query) { return volumes_json(query, false); }

Result<std::string> loki_volume_range(const LokiQuery& query) { return volumes_json(query, true); }

}  // namespace lynxdb::server
