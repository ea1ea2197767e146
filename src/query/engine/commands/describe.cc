// describe: a group-by over (field, value) pairs, so it runs on all nodes and spills like stats.
#include <algorithm>
#include <array>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "data/event/attached_fields.h"
#include "query/engine/plan/command_descriptor.h"
#include "query/engine/rows/row_spool.h"
#include "query/engine/stages/stage.h"
#include "query/engine/transforms/transforms.h"
#include "query/expression/nodes/field.h"
#include "query/groups/compile_spec.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/flow/flow_clauses.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::query {
namespace {

std::vector<std::string> described_columns() {
  return {"field", "types", "count", "percent", "distinct", "min", "max"};
}

// Rows of (field, type, value) for the values of a column, and one without a value if it has none.
event::EventBatch described_values(const std::string& name, const event::ColumnPtr& column) {
  std::vector<std::uint32_t> present;
  event::ColumnBuilder types;
  for (std::uint32_t row = 0; row < column->size(); ++row) {
    if (column->is_null(row)) continue;
    present.push_back(row);
    types.append_borrowed_string(event::to_string(column->view(row).type()));
  }
  if (present.empty()) {
    present.push_back(event::kNoRow);
    types.append_null();
  }
  event::EventBatch values(present.size());
  values.set("field", event::Column::constant(event::Value::string(name), present.size()));
  values.set("type", types.finish());
  values.set("value", event::take(column, present));
  return values;
}

// The group whose field is null counts all rows.
std::vector<event::EventBatch> described_fields(const std::vector<std::string>& names,
                                                const event::EventBatch& batch) {
  if (batch.rows() == 0) return {};
  std::vector<event::EventBatch> out{event::EventBatch(1)};
  out.front().set("rows", event::Column::ints({static_cast<std::int64_t>(batch.rows())}));
  for (const std::string& name : names)
    out.push_back(described_values(name, resolve_field(batch, name)));
  if (!names.empty()) return out;
  for (const event::Field& field : batch.fields()) {
    const bool is_internal = field.name.starts_with('\x01') || field.name == event::kAttachedValues;
    if (!is_internal && field.column->null_count() < batch.rows())
      out.push_back(described_values(field.name, field.column));
  }
  return out;
}

// Named fields keep their order. Otherwise built-in fields come first, as events print them.
std::int64_t described_rank(const std::vector<std::string>& names, std::string_view field) {
  constexpr std::array kFirst = {event::kTime,       event::kRaw,   event::kId,  event::kSource,
                                 event::kSourcetype, event::kIndex, event::kHost};
  return names.empty() ? std::ranges::find(kFirst, field) - kFirst.begin()
                       : std::ranges::find(names, field) - names.begin();
}

// `groups` come by field, the null one first.
Result<OperatorPtr> described_rows(Operator& groups, const std::vector<std::string>& names,
                                   Execution& execution) {
  using event::ValueView;
  std::vector<std::string> columns = described_columns();
  columns.emplace_back("rank");
  auto out = std::make_unique<RowSpool>(std::move(columns), execution, "describe");
  double all_rows = 0;
  while (const std::optional<event::EventBatch> batch = TRY(groups.next())) {
    for (std::size_t row = 0; row < batch->rows(); ++row) {
      const auto cell = [&](std::string_view name) { return (*batch->find(name))->view(row); };
      if (cell("field").is_null()) {
        all_rows = static_cast<double>(cell("rows").as_int());
        continue;
      }
      const double percent = 100 * static_cast<double>(cell("count").as_int()) / all_rows;
      TRY(out->add({cell("field"), cell("types"), cell("count"), ValueView::floating(percent),
                    cell("distinct"), cell("min"), cell("max"),
                    ValueView::integer(described_rank(names, cell("field").as_string()))}));
    }
  }
  return make_transform_operator(
      make_sort(std::move(out), {{"rank", false, {}}}, std::nullopt, execution),
      {make_fields({.remove = true, .fields = {{"rank", false, {}}}})}, execution);
}

// Its arguments are the fields to describe; empty: all.
class DescribeDescriptor final
    : public DescriptorWith<std::vector<std::string>, spl2::UsualTraits::kAggregates> {
 public:
  std::string text() const override {
    return arguments.empty() ? "describe" : "describe " + spl2::join_names(arguments);
  }
  Visible visible_to_parser() const override { return Visible::kColumns; }
  bool is_repeatable(bool /*has_stored_time*/) const override { return true; }
  bool ignores_row_order() const override { return true; }

  spl2::FieldUse fields() const override {
    spl2::FieldUse use{.output = Output::kFixed,
                       .writes = described_columns(),
                       .keys = {"field"},
                       .counts = {"count"}};
    if (!arguments.empty()) use.reads = arguments;
    return use;
  }

  Result<StagePtr> build_stage(const CompileContext& /*context*/) const override {
    AggregationSpec spec;
    spec.command = "describe";
    spec.keys = {TRY(field_key("field", {}))};
    spec.keys_by_text = 1;
    spec.calls = {
        TRY(field_call("sum", "rows", "rows")),    TRY(field_call("values", "type", "types")),
        TRY(field_call("count", "type", "count")), TRY(field_call("dc", "value", "distinct")),
        TRY(field_call("min", "value", "min")),    TRY(field_call("max", "value", "max"))};
    spec.prepare = [names = arguments](const event::EventBatch& batch) {
      return described_fields(names, batch);
    };
    return make_finishing_stage(std::move(spec),
                                [names = arguments](const OpenPipeline& groups,
                                                    Execution& execution) -> Result<OperatorPtr> {
                                  return described_rows(*TRY(groups()), names, execution);
                                });
  }
};

void drop_repeated_names(spl2::Names& names) {
  std::set<std::string> seen;
  std::erase_if(names, [&](const std::string& name) { return !seen.insert(name).second; });
}

// Splunk's fieldsummary also lists values.
bool skip_maxvals(spl2::Context& context, std::string_view word) {
  if (word != "fieldsummary") return read_named_options(context, word, {}, nullptr);
  return read_named_options(context, word, {"maxvals"}, [&](const std::string& /*option*/) {
    return context.allows_difference(context.token_span(), "maxvals has no effect",
                                     "to list values, use | facets") &&
           read_count(context).has_value();
  });
}

// Also glimpse and fieldsummary.
bool parse_describe_command(spl2::Context& context, std::string_view word,
                            std::vector<spl2::Command>& commands) {
  spl2::FlowClauses out(context, word, commands);
  spl2::FieldsCommand named;
  if (word == "glimpse") {
    spl2::HeadCommand head{1000};
    if (!out.read_limit(head.count)) return false;
    out.add("head", head);
  } else if (!skip_maxvals(context, word) || !parse_field_list(context, true, "", named.fields) ||
             !skip_maxvals(context, word)) {
    return false;
  }
  spl2::Names names;
  if (std::ranges::any_of(named.fields, &spl2::FieldName::glob))
    out.add("fields", std::move(named));
  else if (named.fields.empty())
    names = spl2::known_columns(commands).value_or(spl2::Names());
  else
    for (const spl2::FieldName& field : named.fields) names.push_back(field.name);
  drop_repeated_names(names);
  append_descriptor(context, commands, "describe",
                    make_descriptor<DescribeDescriptor>(std::move(names)));
  return true;
}

}  // namespace

extern constexpr CommandWords kDescribeWords = {
    {"describe", parse_describe_command, false, "[f, ...]", "",
     "summarises each field: types, count, distinct values and range"},
    {"fieldsummary", parse_describe_command, false, "[f, ...]", "", "alias of describe"},
    {"glimpse", parse_describe_command, false, "[N]", "",
     "describes the fields of the first N rows"},
};

}  // namespace lynxdb::query
