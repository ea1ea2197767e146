// spotlight with rank=true: workers count values for each service and sample events, as rows that
// ranked_rows.h describes.
#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>

#include "data/event/common_fields.h"
#include "data/patterns/exceptions.h"
#include "platform/base/hash.h"
#include "query/engine/operators/event_sample.h"
#include "query/engine/operators/facet_rows.h"
#include "query/engine/operators/ranked_rows.h"
#include "query/engine/stages/facet_counting.h"
#include "query/expression/compile.h"
#include "query/expression/nodes/field.h"
#include "query/expression/nodes/level.h"
#include "query/groups/compile_spec.h"

namespace lynxdb::query {
namespace {

// The hash of each event's format and service.
std::vector<std::int64_t> strata_of(const EventBatch& batch) {
  std::vector<std::int64_t> strata(batch.rows());
  std::vector<bool> has_service(batch.rows());
  const auto add = [&](std::string_view name, bool is_service) {
    const ColumnPtr column = resolve_field(batch, std::string(name));
    for (std::size_t row = 0; column->null_count() < batch.rows() && row < batch.rows(); ++row) {
      const event::ValueView value = column->view(row);
      if (has_service[row] || value.type() != event::Type::kString) continue;
      strata[row] = base::crc32c(value.as_string(), static_cast<std::uint32_t>(strata[row]));
      has_service[row] = is_service;
    }
  };
  add(event::kSourcetype, false);
  for (const std::string_view name : event::kServiceFields) add(name, true);
  return strata;
}

bool may_hold_trace(std::string name) {
  for (char& c : name) c = static_cast<char>(c | ' ');
  return std::ranges::any_of(std::array{"stack", "exc", "traceback", "err"}, [&](const char* word) {
    return name.find(word) != std::string::npos;
  });
}

ColumnPtr root_exceptions_of(const EventBatch& batch, const std::vector<std::string>& messages) {
  std::map<std::string_view, ColumnPtr> columns;  // By name, so that all batches agree.
  for (const event::Field& field : batch.fields())
    if (may_hold_trace(field.name) || std::ranges::count(messages, field.name) > 0)
      columns.emplace(field.name, field.column);
  event::ColumnBuilder roots;
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    std::string_view root;
    bool has_message = false;
    // `_raw` is read only for events without a message field.
    for (const auto& [name, column] : columns) {
      const event::ValueView value = column->view(row);
      if (name == event::kRaw || value.type() != event::Type::kString) continue;
      has_message = has_message || std::ranges::count(messages, name) > 0;
      if (root.empty()) root = patterns::root_exception(value.as_string());
    }
    if (const auto raw = columns.find(event::kRaw);
        root.empty() && !has_message && raw != columns.end() &&
        raw->second->view(row).type() == event::Type::kString)
      root = patterns::root_exception(raw->second->view(row).as_string());
    if (root.empty())
      roots.append_null();
    else
      roots.append_string(root);
  }
  return roots.finish();
}

struct StratifiedCounter {
  std::vector<std::string> fields;
  std::shared_ptr<const AggregationSpec> by_value;
  std::shared_ptr<CrowdedFields> crowded;
  ExpressionPtr condition;
  std::set<std::string> left_out{};
  std::shared_ptr<EventSampler> sampler = std::make_shared<EventSampler>();
  std::vector<std::string> message_fields = spl2::PatternsCommand().text_fields();

  std::vector<EventBatch> operator()(const EventBatch& batch) const {
    std::vector<std::uint8_t> is_selected(batch.rows());
    for (const std::uint32_t row : matching_rows(*condition, batch)) is_selected[row] = 1;
    const std::vector<std::int64_t> strata = strata_of(batch);
    EventBatch rows(batch.rows());
    rows.set("selected", Column::bools(is_selected));
    rows.set("stratum", Column::ints(strata));
    const NamedColumns columns = columns_of(batch);
    std::vector<EventBatch> out = {totals({}, nullptr, strata, is_selected)};
    for (const auto& [name, values] : columns) {
      out.push_back(totals(Value::string(name), values.get(), strata, is_selected));
      rows.set("value", values);
      if (!crowded->contains(name)) out.push_back(count_values(name, rows, by_value, *crowded));
    }
    EventBatch sample =
        sampler->offer(columns, *resolve_field(batch, std::string(event::kTime)), is_selected);
    if (sample.rows() > 0) out.push_back(std::move(sample));
    return out;
  }

  NamedColumns columns_of(const EventBatch& batch) const {
    NamedColumns columns;
    const auto add = [&](const std::string& name, const ColumnPtr& values) {
      if (values->null_count() < batch.rows() && !left_out.contains(name))
        columns.emplace_back(name, values);
    };
    for (const std::string& name : fields) add(name, resolve_field(batch, name));
    if (!fields.empty()) return columns;
    for (const event::Field& field : batch.fields())
      if (field.name == event::kSource || field.name == event::kIndex ||
          (!field.name.starts_with('_') && std::ranges::count(message_fields, field.name) == 0))
        add(field.name, field.column);
    std::vector<bool> has_message(batch.rows());
    for (const std::string& name : message_fields) {
      const ColumnPtr templates = templates_in(batch, name, has_message);
      if (!left_out.contains(name)) add(template_facet(name), templates);
    }
    const auto is_left_out = [&](const std::string& name) { return left_out.contains(name); };
    if (const std::string name(event::kComputedMessage);
        !is_left_out(name) && std::ranges::none_of(message_fields, is_left_out))
      add(template_facet(name), inner_templates_in(batch, message_fields));
    add(std::string(kRootExceptionFacet), root_exceptions_of(batch, message_fields));
    return columns;
  }

  static EventBatch totals(const Value& field, const Column* values,
                           const std::vector<std::int64_t>& strata,
                           const std::vector<std::uint8_t>& is_selected) {
    std::map<std::int64_t, std::array<std::int64_t, 2>> sums;
    for (std::size_t row = 0; row < strata.size(); ++row)
      if (values == nullptr || !values->is_null(row)) ++sums[strata[row]][is_selected[row]];
    std::array<std::vector<std::int64_t>, 3> cells;
    for (const auto& [stratum, sides] : sums) {
      cells[0].push_back(stratum);
      cells[1].push_back(sides[0] + sides[1]);
      cells[2].push_back(sides[1]);
    }
    EventBatch rows(sums.size());
    rows.set("field", Column::constant(field, sums.size()));
    rows.set("stratum", Column::ints(std::move(cells[0])));
    rows.set("count", Column::ints(std::move(cells[1])));
    rows.set("selected", Column::ints(std::move(cells[2])));
    return rows;
  }
};

}  // namespace

Result<StagePtr> make_ranking_stage(const spl2::FacetsCommand& command,
                                    const CompileContext& context) {
  // Without a condition the stage never runs, and is made only to check the query.
  if (!command.condition) return make_stage(spl2::FacetsCommand(), context);
  AggregationSpec spec;
  spec.command = "spotlight";
  spec.keys = {TRY(field_key("value", {})), TRY(field_key("stratum", {}))};
  spec.calls = {TRY(field_call("count", "", "count")),
                TRY(field_call("count", "selected", "selected"))};
  spec.calls.back().aggregate.counts_condition = true;
  StratifiedCounter counter{
      .fields = command.fields,
      .by_value = std::make_shared<const AggregationSpec>(spec),
      .crowded = std::make_shared<CrowdedFields>(command.max_values),
      .condition = TRY(compile(*command.condition, context.now_ns, context.upstream_columns))};
  counter.condition->collect_fields(counter.left_out);
  if (counter.left_out.contains(std::string(kLevelField)))
    counter.left_out.insert(level_fields().begin(), level_fields().end());
  const bool is_of_time = counter.left_out.contains(std::string(event::kTime));
  spec.prepare = std::move(counter);
  spec.keys.insert(spec.keys.begin(), TRY(field_key("field", {})));
  spec.keys_by_text = 1;
  spec.calls = {TRY(field_call("sum", "count", "count")),
                TRY(field_call("sum", "selected", "selected")),
                TRY(field_call("min", "sample", "sample"))};
  return make_finishing_stage(std::move(spec),
                              [command, is_of_time](const OpenPipeline& groups,
                                                    Execution& execution) -> Result<OperatorPtr> {
                                return ranked_rows(*TRY(groups()), command, is_of_time, execution);
                              });
}

}  // namespace lynxdb::query
