#include <algorithm>
#include <utility>

#include "query/engine/rows/from_function.h"
#include "query/engine/transforms/field_names.h"
#include "query/engine/transforms/transforms.h"
#include "query/expression/nodes/field.h"

namespace lynxdb::query {

// All pairs read the batch as it was, so that `a AS b, b AS a` swaps.
TransformPtr make_rename(const spl2::RenameCommand& command) {
  return make_transform([pairs = command.pairs](event::EventBatch batch) {
    std::vector<event::Field> renamed;
    std::vector<bool> placed(pairs.size(), false);
    // No two pairs have one target (the parser sees to that).
    const auto put = [&](std::size_t p) {
      placed[p] = true;
      renamed.push_back({pairs[p].to, resolve_field(batch, pairs[p].from), true});
    };
    for (std::size_t i = 0; i < batch.field_count(); ++i) {
      const std::size_t before = renamed.size();
      for (std::size_t p = 0; p < pairs.size(); ++p)
        if (stored_index(batch, pairs[p].from) == i) put(p);
      const event::Field& field = batch.fields()[i];
      if (renamed.size() == before &&
          !std::ranges::contains(pairs, field.name, &spl2::RenameCommand::Pair::to))
        renamed.push_back(field);
    }
    // Paths into JSON, and fields that no row of this batch has.
    for (std::size_t p = 0; p < pairs.size(); ++p)
      if (!placed[p]) put(p);
    batch.replace_fields(std::move(renamed));
    return batch;
  });
}

}  // namespace lynxdb::query
