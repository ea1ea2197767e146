#include <algorithm>
#include <functional>
#include <utility>

#include "data/event/attached_fields.h"
#include "data/event/packed_fields.h"
#include "query/engine/rows/from_function.h"
#include "query/engine/transforms/field_names.h"
#include "query/engine/transforms/transforms.h"
#include "query/expression/nodes/field.h"

namespace lynxdb::query {
namespace {

struct NamePattern {
  std::string name;
  std::optional<WildcardPattern> glob;
};

std::vector<NamePattern> patterns_of(const std::vector<spl2::FieldName>& names) {
  std::vector<NamePattern> patterns;
  for (const spl2::FieldName& field : names)
    patterns.push_back(
        {field.name, field.glob ? std::optional(field_glob(field.name)) : std::nullopt});
  return patterns;
}

// Only the fields listed, in that order; what is named plainly is there even when no row has it.
event::EventBatch only_named(const std::vector<NamePattern>& names, event::EventBatch batch) {
  std::vector<event::Field> kept;
  const auto is_kept = [&](std::string_view name) {
    return std::ranges::contains(kept, name, &event::Field::name);
  };
  for (const NamePattern& name : names) {
    if (!name.glob) {
      if (!is_kept(name.name)) kept.push_back({name.name, resolve_field(batch, name.name), true});
      continue;
    }
    for (const std::size_t i : event::print_order(batch)) {
      const event::Field& field = batch.fields()[i];
      // A field that is also named plainly keeps the place of its name.
      const auto is_its_name = [&](const NamePattern& other) {
        return !other.glob && other.name == field.name;
      };
      if (name.glob->matches(field.name) && std::ranges::none_of(names, is_its_name) &&
          !is_kept(field.name))
        kept.push_back(field);
    }
  }
  // A later search must find the same, whether or not the planner moves it ahead of this command.
  const event::ColumnPtr* attached = batch.find(event::kAttachedValues);
  if (attached != nullptr && is_kept(event::kRaw) && !is_kept(event::kAttachedValues))
    kept.push_back({std::string(event::kAttachedValues), *attached});
  batch.replace_fields(std::move(kept));
  batch.set_ordered(true);
  return batch;
}

event::EventBatch without_named(const std::vector<NamePattern>& names, event::EventBatch batch) {
  std::vector<event::Field> kept;
  for (std::size_t i = 0; i < batch.field_count(); ++i) {
    const std::string& own = batch.fields()[i].name;
    const auto removes = [&](const NamePattern& name) {
      return name.glob ? name.glob->matches(own) : stored_index(batch, name.name) == i;
    };
    if (own == event::kAttachedValues || own == event::kPackedFields ||
        std::ranges::none_of(names, removes))
      kept.push_back(batch.fields()[i]);
  }
  batch.replace_fields(std::move(kept));
  return batch;
}

}  // namespace

TransformPtr make_fields(const spl2::FieldsCommand& command) {
  return make_transform(
      std::bind_front(command.remove ? without_named : only_named, patterns_of(command.fields)));
}

}  // namespace lynxdb::query
