#include "ingest/core/tenant_field.h"

#include <string>
#include <utility>

#include "data/event/parse/field_edits.h"
#include "data/event/parse/json_reader.h"
#include "data/event/parse/label_column.h"
#include "data/event/stream_marks.h"

namespace lynxdb::ingest {
namespace {

constexpr std::string_view kTenantField = "tenant";

// As for a Loki push: attached, but not a label.
void mark_tenant(event::EventBatch& batch) {
  const event::NameLists names(batch.column(event::kAttachedNames), batch.rows());
  std::vector<std::string> lists(names.lists.begin(), names.lists.end());
  for (std::string& list : lists) {
    bool is_attached = false;
    event::for_each_entry(list,
                          [&](std::string_view name) { is_attached |= name == kTenantField; });
    if (!is_attached) list.append(kTenantField) += event::kAttachedNameEnd;
    event::append_mark(event::Mark::kAdded, kTenantField, list);
  }
  event::LabelColumn marked;
  for (const std::uint32_t list : names.list_of_row) marked.append(lists[list]);
  batch.set(event::kAttachedNames, marked.finish());
}

}  // namespace

void set_tenant(std::string_view tenant, event::EventBatch& batch) {
  event::FieldEdits displaced;
  if (const event::ColumnPtr* const claimed = batch.find(kTenantField))
    for (std::size_t row = 0; row < batch.rows(); ++row)
      displaced.keep_line_value(row, kTenantField, (*claimed)->view(row));
  batch.set(kTenantField, event::Column::constant(
                              event::Value::string(event::with_valid_utf8(tenant)), batch.rows()));
  std::move(displaced).apply(batch);
  mark_tenant(batch);
}

}  // namespace lynxdb::ingest
