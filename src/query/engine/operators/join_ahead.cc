#include "query/engine/operators/join_ahead.h"

#include <algorithm>
#include <utility>

#include "platform/base/shortcuts.h"
#include "query/engine/operators/join_probe.h"
#include "query/engine/rows/lists.h"
#include "query/engine/rows/ordinal.h"

namespace lynxdb::query {

void JoinAhead::start(std::shared_ptr<const JoinBuild> build, const spl2::JoinCommand& command) {
  // A worker's batch is large, and must not grow much.
  joins_ = !build->repeats_keys() && build->rows().field_count() <= kFieldsMax &&
           std::ranges::none_of(build->rows().fields(), may_have_lists, &event::Field::column);
  if (!joins_ && command.type != spl2::JoinCommand::Type::kInner) return;
  build_ = std::move(build);
  command_ = command;
  right_rows_ = build_->rows();
  right_rows_.set(kSecondOrdinalField,
                  event::Column::bools(std::vector<std::uint8_t>(right_rows_.rows())));
  has_started_ = true;
}

Result<event::EventBatch> JoinAhead::apply(event::EventBatch batch) const {
  if (!has_started_) return batch;
  base::note_taken(base::Shortcut::kJoinAhead);
  std::vector<std::uint32_t> partners = JoinProbe(*build_, command_).first_partners(batch);
  static_assert(JoinBuild::kNone == event::kNoRow);
  if (command_.type == spl2::JoinCommand::Type::kInner &&
      std::ranges::count(partners, JoinBuild::kNone) > 0) {
    std::vector<std::uint32_t> rows;
    for (std::uint32_t row = 0; row < partners.size(); ++row)
      if (partners[row] != JoinBuild::kNone) rows.push_back(row);
    std::erase(partners, JoinBuild::kNone);
    batch = batch.take(rows);
  }
  if (!joins_) return batch;
  return combine(std::move(batch), right_rows_, partners, command_.overwrite);
}

}  // namespace lynxdb::query
