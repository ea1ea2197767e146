#include "query/engine/operators/join_probe.h"

#include <utility>

#include "query/engine/rows/lists.h"
#include "query/engine/rows/row_spool.h"
#include "query/execution/execution.h"
#include "query/execution/expression_memory.h"

namespace lynxdb::query {
namespace {

constexpr std::size_t kJoinedCopiesBytesMax = std::size_t{4} << 20U;

// Those whose values are copied for each joined row.
std::vector<const event::Column*> columns_copied_by_join(const event::EventBatch& batch) {
  std::vector<const event::Column*> columns;
  for (const event::Field& field : batch.fields())
    if (may_have_lists(field.column)) columns.push_back(field.column.get());
  return columns;
}

}  // namespace

JoinProbe::JoinProbe(const JoinBuild& build, const spl2::JoinCommand& command)
    : build_(build), command_(command) {
  if (command.type == spl2::JoinCommand::Type::kFull) matched_.resize(build.rows().rows());
}

std::vector<std::uint32_t> JoinProbe::first_partners(const event::EventBatch& left) {
  const std::vector<event::ColumnPtr> columns = resolve_fields(left, command_.fields);
  const event::ColumnPtr entries =
      columns.size() == 1 && columns[0]->kind() == event::Kind::kDictionary
          ? columns[0]->dictionary()
          : nullptr;
  // Batches of one source often share their dictionary, so one of a few times the rows still pays.
  if (entries == nullptr || (entries != dictionary_ && entries->size() > 4 * left.rows())) {
    keys_.encode(columns, left.rows());
    return build_.firsts(keys_);
  }
  if (entries != dictionary_) {
    dictionary_ = entries;
    keys_.encode({&entries, 1}, entries->size());
    firsts_of_entries_ = build_.firsts(keys_);
  }
  std::vector<std::uint32_t> firsts(left.rows(), JoinBuild::kNone);
  const std::span<const std::uint32_t> codes = columns[0]->codes();
  columns[0]->null_bitmap().for_each_present(
      left.rows(), [&](std::size_t row) { firsts[row] = firsts_of_entries_[codes[row]]; });
  return firsts;
}

void JoinProbe::start(event::EventBatch left) {
  firsts_ = first_partners(left);
  left_before_ += left_.rows();
  left_ = std::move(left);
  if (partners_ != nullptr && partners_->size() < left_before_ + left_.rows())
    partners_->resize(left_before_ + left_.rows());
  left_row_ = 0;
  in_row_ = false;
}

std::optional<event::EventBatch> JoinProbe::next_rows() {
  std::vector<std::uint32_t> left_rows;
  std::vector<std::uint32_t> right_rows;
  const std::vector<const event::Column*> left_copied = columns_copied_by_join(left_);
  const std::vector<const event::Column*> right_copied = columns_copied_by_join(build_.rows());
  std::size_t bytes = 0;
  while (left_row_ < left_.rows() && left_rows.size() < kBatchRows &&
         bytes < kJoinedCopiesBytesMax) {
    if (!in_row_) {
      right_row_ = firsts_[left_row_];
      in_row_ = right_row_ != JoinBuild::kNone;
      if (!in_row_) {
        if (keeps_left()) {
          left_rows.push_back(left_row_);
          right_rows.push_back(event::kNoRow);
        }
        ++left_row_;
        continue;
      }
    }
    left_rows.push_back(left_row_);
    right_rows.push_back(right_row_);
    for (const event::Column* column : left_copied) bytes += made_bytes(column->view(left_row_));
    for (const event::Column* column : right_copied) bytes += made_bytes(column->view(right_row_));
    if (!matched_.empty()) matched_[right_row_] = true;
    if (partners_ != nullptr) (*partners_)[left_before_ + left_row_] = true;
    right_row_ = build_.next(right_row_);
    if (right_row_ == JoinBuild::kNone) {
      in_row_ = false;
      ++left_row_;
    }
  }
  if (left_rows.empty()) return std::nullopt;
  return combine(left_.take(left_rows), build_.rows(), right_rows, command_.overwrite);
}

std::optional<event::EventBatch> JoinProbe::next_unmatched_right() {
  std::vector<std::uint32_t> rows;
  for (; unmatched_position_ < matched_.size() && rows.size() < kBatchRows; ++unmatched_position_)
    if (!matched_[unmatched_position_])
      rows.push_back(static_cast<std::uint32_t>(unmatched_position_));
  if (rows.empty()) return std::nullopt;
  return build_.rows().take(rows);
}

}  // namespace lynxdb::query
