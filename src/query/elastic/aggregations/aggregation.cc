#include "query/elastic/aggregations/aggregation.h"

#include <fmt/format.h>

#include <set>
#include <utility>

#include "query/elastic/query/query_dsl.h"
#include "query/spl2/printing/name_printer.h"

namespace lynxdb::elastic {
namespace {

constexpr std::size_t kAggregationsMax = 100;  // Side by side.
// Each bucket repeats the names within it.
constexpr std::size_t kAggregationNameBytesMax = 256;

Result<> read_terms_grouping(const Json& body, Grouping& grouping) {
  TRY(body.expect({"field", "size", "order", "min_doc_count", "missing", "shard_size",
                   "execution_hint", "collect_mode"}));
  const Field field = TRY(Field::named(TRY(body.text("field"))));
  grouping.key = {field.expression};
  if (const Json* missing = body.find("missing")) {
    const std::string text = TRY(missing->text());
    const bool is_number = missing->kind == Json::Kind::kNumber;
    grouping.key = {
        fmt::format(fmt::runtime(is_number ? "coalesce({}, tonumber({}))" : "coalesce({}, {})"),
                    field.expression, spl2::in_quotes(text))};
  } else if (field.is_stored && field.kind != Field::Kind::kTime) {
    grouping.stored_field = field.name;
  }
  grouping.size = TRY(body.count("size", 10));
  if (grouping.size == 0) return invalid("[size] of [terms] must be above 0");
  grouping.min_count = TRY(body.count("min_doc_count", 1));
  grouping.order = {{.by = Grouping::Order::By::kCount, .is_descending = true}};
  return {};
}

Result<> read_filters(const Json& body, Clauses& clauses, Grouping& grouping) {
  TRY(body.expect({"filters", "other_bucket", "other_bucket_key"}));
  const Json& filters = *TRY(body.need("filters"));
  if (filters.children.empty()) return invalid("[filters] needs at least one filter");
  grouping.is_keyed = filters.is_object();
  std::vector<Condition> all;
  const std::size_t marks = clauses.marks().size();
  for (const Json& filter : filters.children) {
    all.push_back(TRY(read_query(filter, clauses)));
    grouping.filters.push_back({filter.name, all.back()});
  }
  clauses.marks().resize(marks);
  if (TRY(body.flag("other_bucket", body.find("other_bucket_key") != nullptr)))
    grouping.filters.push_back(
        {TRY(body.text("other_bucket_key", "_other_")), negation(any_of(std::move(all)))});
  return {};
}

// "_count", "_key", "1", "1.avg", "1[95.0]"
Result<Grouping::Order> read_order(const Json& member, const Aggregations& inner) {
  using By = Grouping::Order::By;
  const std::string direction = TRY(member.text());
  if (direction != "asc" && direction != "desc") return invalid("[order] must be asc or desc");
  const bool is_descending = direction == "desc";
  const std::string_view path = member.name;
  if (path == "_count") return Grouping::Order{By::kCount, is_descending};
  if (path == "_key" || path == "_term") return Grouping::Order{By::kKey, is_descending};
  for (std::size_t i = 0; i < inner.metrics.size(); ++i) {
    if (!path.starts_with(inner.metrics[i].name)) continue;
    std::string_view part = path.substr(inner.metrics[i].name.size());
    if (!part.empty() && !part.starts_with('.') && !part.starts_with('[')) continue;
    if (!part.empty()) part = part.substr(1, part.size() - (part.ends_with(']') ? 2 : 1));
    if (inner.metrics[i].has_figure(part))
      return Grouping::Order{By::kMetric, is_descending, i, std::string(part)};
  }
  return invalid(fmt::format("buckets cannot be ordered by [{}]", path),
                 "order by _count, _key, or a metric of the bucket such as 1, 1.avg or 1[95]");
}

Result<Grouping> read_grouping(const Json& named, const Json& body, Clauses& clauses) {
  Grouping grouping{.name = named.name, .inner = TRY(read_aggregations(named, clauses))};
  if (body.name == "terms") {
    TRY(read_terms_grouping(body, grouping));
  } else if (body.name == "date_histogram") {
    grouping.kind = Grouping::Kind::kDateHistogram;
    TRY(read_date_histogram(body, clauses.now_ns(), grouping));
  } else if (body.name == "histogram") {
    grouping.kind = Grouping::Kind::kHistogram;
    TRY(read_histogram(body, grouping));
  } else {
    grouping.kind = Grouping::Kind::kFilters;
    TRY(read_filters(body, clauses, grouping));
  }
  if (const Json* order = body.find("order");
      order != nullptr && !(order->is_object() && order->children.empty())) {
    grouping.order.clear();
    for (const Json& item : order->items())
      for (const Json& member : TRY(item.members()))
        grouping.order.push_back(TRY(read_order(member, grouping.inner)));
  }
  if (grouping.order.size() > kAggregationsMax) return invalid("[order] has too many keys");
  return grouping;
}

Result<> add_aggregation(const Json& named, Clauses& clauses, Aggregations& all) {
  const Json* body = nullptr;
  bool has_inner = false;
  for (const Json& member : TRY(named.members())) {
    const bool is_inner = member.name == "aggs" || member.name == "aggregations";
    has_inner |= is_inner && !member.children.empty();
    if (!is_inner && std::exchange(body, &member) != nullptr)
      return invalid("it has more than one type");
  }
  if (body == nullptr) return invalid("it has no type");
  const std::string& type = body->name;
  if (type == "terms" || type == "date_histogram" || type == "histogram" || type == "filters") {
    all.groupings.push_back(TRY(read_grouping(named, *body, clauses)));
  } else if (!Metric::is_type(type) && type != "top_metrics") {
    return invalid(fmt::format("the type [{}] is not supported", type),
                   "supported are terms, date_histogram, histogram, filters, avg, sum, min, max, "
                   "cardinality, value_count, percentiles, stats, extended_stats and top_metrics");
  } else if (has_inner) {
    return invalid(fmt::format("[{}] cannot contain aggregations", type));
  } else if (type == "top_metrics") {
    all.tops.push_back(TRY(TopMetrics::read(named.name, *body)));
  } else {
    Metric metric = TRY(Metric::read(named.name, *body));
    metric.first_cell = all.cell_count();
    all.metrics.push_back(std::move(metric));
  }
  return {};
}

}  // namespace

bool Aggregations::is_empty() const { return metrics.empty() && tops.empty() && groupings.empty(); }

std::size_t Aggregations::cell_count() const {
  return metrics.empty() ? 0 : metrics.back().first_cell + metrics.back().aggregates.size();
}

Result<Aggregations> read_aggregations(const Json& parent, Clauses& clauses) {
  Aggregations all;
  std::set<std::string_view> names;
  for (const Json* list : {parent.find("aggs"), parent.find("aggregations")}) {
    if (list == nullptr) continue;
    for (const Json& named : TRY(list->members())) {
      if (!names.insert(named.name).second)
        return invalid(fmt::format("two aggregations are called [{}]", named.name));
      if (named.name.size() > kAggregationNameBytesMax)
        return invalid("the name of an aggregation is too long");
      if (names.size() > kAggregationsMax)
        return invalid(
            fmt::format("more than {} aggregations are at the same level", kAggregationsMax));
      if (Result<> added = add_aggregation(named, clauses, all); !added)
        return std::move(added.error()).in(fmt::format("aggregation [{}]", named.name));
    }
  }
  return all;
}

}  // namespace lynxdb::elastic
