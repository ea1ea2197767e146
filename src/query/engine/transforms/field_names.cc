#include "query/engine/transforms/field_names.h"

#include "query/expression/nodes/computed_fields.h"
#include "query/expression/nodes/field.h"
#include "query/expression/nodes/level.h"

namespace lynxdb::query {

WildcardPattern field_glob(std::string_view name) {
  spl2::SearchPattern pattern;
  for (std::size_t star = name.find('*'); star != std::string_view::npos; star = name.find('*')) {
    pattern.pieces.emplace_back(name.substr(0, star));
    name.remove_prefix(star + 1);
  }
  pattern.pieces.emplace_back(name);
  return {pattern, base::LetterCase::kExact};
}

std::optional<std::size_t> stored_index(const event::EventBatch& batch, std::string_view name) {
  if (const std::optional<std::size_t> exact = batch.index_of(name)) return exact;
  const std::optional<std::string_view> target = event::alias_target(name);
  return target ? batch.index_of(*target) : std::nullopt;
}

void name_field(event::EventBatch& batch, std::string_view name) {
  const bool may_be_made = name.find_first_of(".[") != std::string_view::npos ||
                           name == kLevelField || is_computed_field(name);
  if (const std::optional<std::size_t> stored = stored_index(batch, name)) {
    const event::Field& field = batch.fields()[*stored];
    // Rows without the field may have the path, or a computed value.
    if (!may_be_made || !field.column->has_nulls()) {
      if (!field.named || field.unnamed_rows != nullptr)
        batch.set(std::string(field.name), field.column, true);
      return;
    }
  }
  // Whether a batch of events has the target depends on where the batch was cut.
  const bool keeps_typed_name = batch.ordered() || !event::alias_target(name);
  batch.set(keeps_typed_name ? name : *event::alias_target(name), resolve_field(batch, name), true);
}

}  // namespace lynxdb::query
