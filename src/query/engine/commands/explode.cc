// explode with several fields: unrolls each by itself, then lays the results side by side.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "query/engine/plan/command_descriptor.h"
#include "query/engine/rows/lists.h"
#include "query/engine/rows/ordinal.h"
#include "query/engine/transforms/transforms.h"
#include "query/execution/expression_memory.h"
#include "query/expression/nodes/field.h"
#include "query/spl2/flow/flow_clauses.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/field_list_parser.h"

namespace lynxdb::query {
namespace {

// The elements of one field, and the members of those that are objects.
struct ExplodedField {
  event::EventBatch elements;
  std::vector<std::uint32_t> offsets;  // Input row i has elements [offsets[i], offsets[i + 1]).
};

class ExplodeTransform final : public Transform {
 public:
  explicit ExplodeTransform(std::vector<std::string> fields) : fields_(std::move(fields)) {
    for (const std::string& field : fields_) unrolls_.push_back(make_unroll({field}));
  }

  Result<event::EventBatch> apply(event::EventBatch batch) const override {
    std::vector<ExplodedField> lists;
    std::vector<std::uint32_t> lengths(batch.rows(), 1);
    for (std::size_t i = 0; i < fields_.size(); ++i) {
      const ExplodedField& list = lists.emplace_back(TRY(unroll_field(batch, i)));
      if (list.elements.rows() == 0) return batch.slice(0, 0);  // No rows, or no memory.
      for (std::size_t row = 0; row < lengths.size(); ++row)
        lengths[row] = std::max(lengths[row], list.offsets[row + 1] - list.offsets[row]);
    }
    // Otherwise each element's row would first get a copy of the whole list.
    for (const std::string& field : fields_)
      if (batch.find(field) != nullptr) batch.set(field, event::Column::nulls(batch.rows()));
    if (!take_expression_memory(repeated_bytes(batch, lists, lengths))) return event::EventBatch();
    std::vector<std::uint32_t> sources;
    for (std::uint32_t row = 0; row < lengths.size(); ++row)
      sources.insert(sources.end(), lengths[row], row);
    event::EventBatch rows = batch.take(sources);
    for (const ExplodedField& list : lists) add_elements(list, lengths, rows);
    return rows;
  }
  std::string_view command() const override { return "explode"; }

 private:
  Result<ExplodedField> unroll_field(const event::EventBatch& batch, std::size_t i) const {
    event::EventBatch alone(batch.rows());
    alone.set(fields_[i], resolve_field(batch, fields_[i]));
    set_ordinals(alone, kOrdinalField, 0);
    ExplodedField list{TRY(unrolls_[i]->apply(std::move(alone))),
                       std::vector<std::uint32_t>(batch.rows() + 1)};
    if (list.elements.rows() == 0) return list;
    std::uint32_t end = 0;
    for (const std::int64_t row : (*list.elements.find(kOrdinalField))->int_values())
      list.offsets[static_cast<std::size_t>(row) + 1] = ++end;
    list.elements.remove(kOrdinalField);
    return list;
  }

  // Repeated rows share their strings, except in lists and mixed columns.
  static std::size_t repeated_bytes(const event::EventBatch& batch,
                                    std::span<const ExplodedField> lists,
                                    std::span<const std::uint32_t> lengths) {
    std::size_t columns = batch.field_count();
    for (const ExplodedField& list : lists) columns += list.elements.field_count();
    std::size_t bytes = 0;
    for (const std::uint32_t length : lengths) bytes += length * columns * sizeof(std::string_view);
    for (const event::Field& field : batch.fields()) {
      if (!may_have_lists(field.column)) continue;
      for (std::size_t row = 0; row < lengths.size(); ++row) {
        const event::ValueView value = field.column->view(row);
        const std::size_t text =
            value.type() == event::Type::kString ? value.as_string().size() : 0;
        bytes += lengths[row] * (text + value.list_size() * sizeof(std::string_view));
      }
    }
    return bytes;
  }

  static void add_elements(const ExplodedField& list, std::span<const std::uint32_t> lengths,
                           event::EventBatch& rows) {
    std::vector<std::uint32_t> picks;
    for (std::size_t row = 0; row < lengths.size(); ++row)
      for (std::uint32_t i = list.offsets[row]; i < list.offsets[row] + lengths[row]; ++i)
        picks.push_back(i < list.offsets[row + 1] ? i : event::kNoRow);
    for (const event::Field& field : list.elements.fields())
      rows.set(field.name, filled_from(event::take(field.column, picks), rows.find(field.name)));
  }

  // As in unroll, a row whose element lacks a member keeps its own field of that name.
  static event::ColumnPtr filled_from(event::ColumnPtr column, const event::ColumnPtr* before) {
    if (before == nullptr || (*before)->null_count() == column->size()) return column;
    event::ColumnBuilder filled;
    for (std::size_t row = 0; row < column->size(); ++row)
      filled.append((column->is_null(row) ? *before : column)->view(row));
    return filled.finish();
  }

  const std::vector<std::string> fields_;
  std::vector<TransformPtr> unrolls_;
};

// Its arguments are the fields that hold lists.
class ExplodeDescriptor final
    : public DescriptorWith<std::vector<std::string>, spl2::UsualTraits::kMultipliesRows> {
 public:
  std::string text() const override { return "explode " + spl2::join_names(arguments); }
  // The members of objects become fields, so the output is unknown.
  spl2::FieldUse fields() const override { return {.reads = arguments}; }
  bool is_repeatable(bool /*has_stored_time*/) const override { return true; }

  Result<TransformPtr> build_transform(const CompileContext& /*context*/) const override {
    return TransformPtr(std::make_shared<ExplodeTransform>(arguments));
  }
};

bool parse_explode_command(spl2::Context& context, std::string_view word,
                           std::vector<spl2::Command>& commands) {
  spl2::FlowClauses out(context, word, commands);
  spl2::Names lists;
  do {
    std::string source;
    if (!out.read_name(source, "explode tags")) return false;
    const spl2::Span span = context.token_span();
    std::string name = source;
    if (!parse_alias(context, name)) return false;
    if (std::ranges::count(lists, name) > 0)
      return context.fail(span, fmt::format("two columns are named '{}'", name), "AS another_name");
    if (name != source) out.eval(name, out.field(source));
    lists.push_back(std::move(name));
    if (!context.allows_names(lists.size())) return false;
  } while (context.cursor.accept(','));
  if (lists.size() == 1) {
    out.add("unroll", spl2::UnrollCommand{lists.front()});
    return true;
  }
  append_descriptor(context, commands, "explode",
                    make_descriptor<ExplodeDescriptor>(std::move(lists)));
  return true;
}

}  // namespace

extern constexpr CommandWords kExplodeWords = {
    {"explode", parse_explode_command, false, "f [AS g], ...", "a",
     "returns one row per element, taking several lists side by side"},
};

}  // namespace lynxdb::query
