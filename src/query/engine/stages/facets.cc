// facets and spotlight: workers count the values of each field, as rows that facet_rows.h
// describes.
#include <algorithm>
#include <utility>

#include "data/event/common_fields.h"
#include "platform/base/hash.h"
#include "query/engine/operators/facet_rows.h"
#include "query/engine/rows/row_spool.h"
#include "query/engine/stages/facet_counting.h"
#include "query/engine/stages/messages.h"
#include "query/engine/stages/stage.h"
#include "query/expression/compile.h"
#include "query/expression/nodes/field.h"
#include "query/groups/aggregation_groups.h"
#include "query/groups/compile_spec.h"

namespace lynxdb::query {
namespace {

EventBatch facet_total(const Value& field, std::size_t rows, std::size_t selected) {
  EventBatch total(1);
  total.set("field", Column::constant(field, 1));
  total.set("count", Column::ints({static_cast<std::int64_t>(rows)}));
  total.set("selected", Column::ints({static_cast<std::int64_t>(selected)}));
  return total;
}

struct FacetCounter {
  std::vector<std::string> fields;
  std::shared_ptr<const AggregationSpec> by_value;
  std::shared_ptr<CrowdedFields> crowded;
  ExpressionPtr condition{};
  std::set<std::string> left_out{};
  std::vector<std::string> message_fields{};

  std::vector<EventBatch> operator()(const EventBatch& batch) const {
    const auto selected =
        condition == nullptr ? std::vector<std::uint32_t>() : matching_rows(*condition, batch);
    std::vector<std::uint8_t> is_selected(batch.rows());
    for (const std::uint32_t row : selected) is_selected[row] = 1;
    EventBatch rows(batch.rows());
    if (!selected.empty()) rows.set("selected", Column::bools(std::move(is_selected)));
    std::vector<EventBatch> out = {facet_total({}, batch.rows(), selected.size())};
    const auto add = [&](const std::string& name, const ColumnPtr& values) {
      const std::size_t present = batch.rows() - values->null_count();
      if (present == 0 || left_out.contains(name)) return;
      out.push_back(facet_total(Value::string(name), present, 0));
      rows.set("value", values);
      if (!crowded->contains(name)) out.push_back(count_values(name, rows, by_value, *crowded));
    };
    for (const std::string& name : fields) add(name, resolve_field(batch, name));
    for (const event::Field& field : batch.fields())
      if (fields.empty() && !field.name.starts_with('_')) add(field.name, field.column);
    std::vector<bool> has_message(batch.rows());
    for (const std::string& name : message_fields)
      add(template_facet(name), templates_in(batch, name, has_message));
    if (!message_fields.empty())
      add(template_facet(std::string(event::kComputedMessage)),
          inner_templates_in(batch, message_fields));
    return out;
  }
};

}  // namespace

bool CrowdedFields::contains(const std::string& field) {
  const base::MutexLock lock(mutex_);
  const auto found = seen_.find(field);
  return found != seen_.end() && found->second.size() > values_max_;
}

void CrowdedFields::add(const std::string& field, const Column& values) {
  constexpr std::size_t kHashesMax = 500'000;  // Beyond it, values are counted on, and spill.
  std::vector<std::uint64_t> hashes;
  for (std::size_t row = 0; row < values.size(); ++row)
    hashes.push_back(base::xxh3(event::text(values.view(row))));
  const base::MutexLock lock(mutex_);
  if (hashes_ > kHashesMax) return;
  auto& seen = seen_[field];
  for (const std::uint64_t hash : hashes)
    hashes_ += seen.size() <= values_max_ && seen.insert(hash).second ? 1 : 0;
}

ColumnPtr templates_in(const EventBatch& batch, const std::string& field,
                       std::vector<bool>& has_message) {
  ColumnPtr values = resolve_field(batch, field);
  if (values->null_count() == batch.rows()) return values;
  event::ColumnBuilder own;
  own.add_owner(values);
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    const event::ValueView value = has_message[row] ? event::ValueView() : values->view(row);
    if (!value.is_null()) has_message[row] = true;
    // A line of JSON says nothing that its fields do not.
    if (value.type() == event::Type::kString && !value.as_string().starts_with('{'))
      own.append_borrowed_string(value.as_string());
    else
      own.append_null();
  }
  return message_templates(own.finish(), /*with_exceptions=*/false);
}

ColumnPtr inner_templates_in(const EventBatch& batch, const std::vector<std::string>& fields) {
  const std::vector<ColumnPtr> outer = resolve_fields(batch, fields);
  std::vector<std::uint32_t> rows(batch.rows(), event::kNoRow);
  const auto is_object = [](event::ValueView value) {
    return value.type() == event::Type::kString && value.as_string().starts_with('{');
  };
  ColumnPtr inner;
  for (std::uint32_t row = 0; row < rows.size(); ++row) {
    const auto first = std::ranges::find_if(outer, [&](auto& each) { return !each->is_null(row); });
    if (first == outer.end() || !is_object((*first)->view(row))) continue;
    if (inner == nullptr) inner = resolve_field(batch, event::kComputedMessage);
    if (!is_object(inner->view(row))) rows[row] = row;
  }
  if (inner == nullptr) return Column::constant(Value(), batch.rows());
  return message_templates(event::take(inner, rows), /*with_exceptions=*/false);
}

EventBatch count_values(const std::string& name, const EventBatch& rows,
                        const std::shared_ptr<const AggregationSpec>& by_value,
                        CrowdedFields& crowded) {
  GroupSet groups(by_value);
  groups.add(rows);
  std::vector<std::uint32_t> with_value;
  for (std::uint32_t group = 0; group < groups.size(); ++group)
    if (!groups.table().interner(0).is_null(groups.table().code(0, group)))
      with_value.push_back(group);
  Hints unused;
  EventBatch counts = groups.rows(with_value, unused);
  crowded.add(name, **counts.find("value"));
  counts.set("field", Column::constant(Value::string(name), counts.rows()));
  return counts;
}

Result<StagePtr> make_stage(const spl2::FacetsCommand& command, const CompileContext& context) {
  if (command.mode != spl2::SpotlightMode::kPlain) return make_ranking_stage(command, context);
  AggregationSpec spec;
  spec.command = command.condition ? "spotlight" : "facets";
  spec.keys = {TRY(field_key("value", {}))};
  spec.calls = {TRY(field_call("count", "", "count")),
                TRY(field_call("count", "selected", "selected"))};
  spec.calls.back().aggregate.counts_condition = true;
  FacetCounter counter{command.fields, std::make_shared<const AggregationSpec>(spec),
                       std::make_shared<CrowdedFields>(command.max_values)};
  if (command.condition) {
    counter.condition = TRY(compile(*command.condition, context.now_ns, context.upstream_columns));
    counter.condition->collect_fields(counter.left_out);
  }
  if (command.has_templates) counter.message_fields = spl2::PatternsCommand().text_fields();
  spec.prepare = std::move(counter);
  spec.keys.insert(spec.keys.begin(), TRY(field_key("field", {})));
  spec.keys_by_text = 1;
  spec.calls = {TRY(field_call("sum", "count", "count")),
                TRY(field_call("sum", "selected", "selected"))};
  return make_finishing_stage(
      std::move(spec),
      [command](const OpenPipeline& groups, Execution& execution) -> Result<OperatorPtr> {
        return facet_rows(*TRY(groups()), command, execution);
      });
}

}  // namespace lynxdb::query
