// Transforms whose output fields are named by the data: `rename a* AS b*` and `eval {name} = x`.
#include <map>
#include <utility>

#include "query/engine/rows/from_function.h"
#include "query/engine/transforms/transforms.h"
#include "query/execution/expression_memory.h"
#include "query/expression/nodes/columns.h"
#include "query/spl2/syntax/globs.h"

namespace lynxdb::query {

TransformPtr make_glob_rename(const spl2::GlobRenameCommand& command) {
  return make_transform("rename", [command](event::EventBatch batch) {
    std::vector<event::Field> fields;
    std::map<std::string, std::size_t> places;
    for (event::Field field : batch.fields()) {
      const auto segments = spl2::match_glob(command.from, field.name);
      std::string target = segments ? spl2::fill_glob(command.to, *segments) : "";
      const bool is_renamed = !target.empty();
      if (is_renamed) field.name = std::move(target);
      const auto [place, is_new] = places.try_emplace(field.name, fields.size());
      if (is_new) {
        fields.push_back(std::move(field));
        continue;
      }
      // Rows without the old field keep their value, whether or not their batch has its column.
      event::Field& other = fields[place->second];
      other.column = first_present(is_renamed ? std::vector{field.column, other.column}
                                              : std::vector{other.column, field.column});
      other.named = other.named || field.named;
    }
    batch.replace_fields(std::move(fields));
    return batch;
  });
}

TransformPtr make_set_field(ExpressionPtr target, ExpressionPtr value) {
  return make_transform(
      "eval", [target = std::move(target), value = std::move(value)](event::EventBatch batch) {
        const event::ColumnPtr names = target->evaluate(batch);
        const event::ColumnPtr values = value->evaluate(batch);
        std::map<std::string, std::vector<std::uint32_t>> rows_by_name;
        for (std::uint32_t row = 0; row < batch.rows(); ++row) {
          const event::ValueView name = names->view(row);
          if (name.type() != event::Type::kList) rows_by_name[event::text(name)].push_back(row);
        }
        // Data must not replace built-in fields.
        std::erase_if(rows_by_name, [](const auto& each) {
          return each.first.empty() || each.first.front() == '_';
        });
        if (!take_expression_memory(rows_by_name.size() * batch.rows() * sizeof(std::string_view)))
          return event::EventBatch();
        for (const auto& [name, rows] : rows_by_name) {
          std::vector<std::uint8_t> choice(batch.rows(), 0);
          for (const std::uint32_t row : rows) choice[row] = 1;
          batch.set(name, choose(std::vector{batch.column_or_nulls(name), values}, choice));
        }
        return batch;
      });
}

}  // namespace lynxdb::query
