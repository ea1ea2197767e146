#include "query/engine/operators/eventstats_rows.h"

#include <algorithm>
#include <string>
#include <utility>

#include "platform/base/check.h"

namespace lynxdb::query {

Result<> EventstatsRows::add(Batch batch) {
  const std::size_t bytes =
      batch.rows.memory_bytes() + batch.groups.capacity() * sizeof(std::uint32_t);
  is_full_ = is_full_ || execution_.memory.used_bytes() + bytes > resident_bytes_max(execution_) ||
             !memory_.resize(memory_.bytes() + bytes);
  if (is_full_) return write(batch, files_[1]);
  resident_.push_back({std::move(batch), bytes});
  return {};
}

// Two blocks: the rows, then their groups and the table.
Result<> EventstatsRows::write(const Batch& batch, std::unique_ptr<SpillFile>& file) {
  if (file == nullptr) file = TRY(SpillFile::create(execution_.spill));
  std::vector<std::uint32_t> numbers = batch.groups;
  numbers.push_back(batch.table);
  const auto bytes = std::as_bytes(std::span(numbers));
  std::string block(bytes.size(), '\0');
  std::ranges::copy(bytes, std::as_writable_bytes(std::span(block)).begin());
  Result<> written = file->append(batch.rows);
  if (written) written = file->append_bytes(block);
  if (!written) return std::move(written).error().in(kEventstatsCommand);
  return {};
}

Result<> EventstatsRows::spill_all() {
  is_full_ = true;
  for (; !resident_.empty(); resident_.pop_front()) {
    TRY(execution_.cancellation.check());
    TRY(write(resident_.front().batch, files_[0]));
  }
  memory_.clear();
  return {};
}

Result<> EventstatsRows::finish() {
  for (const auto& file : files_)
    if (file != nullptr) TRY(file->finish());
  return {};
}

Result<> EventstatsRows::rewind() {
  LYNXDB_CHECK(is_full_ && resident_.empty());
  files_read_ = 0;
  for (const auto& file : files_)
    if (file != nullptr) TRY(file->rewind());
  return {};
}

Result<std::optional<EventstatsRows::Batch>> EventstatsRows::next() {
  for (; files_read_ < files_.size(); ++files_read_) {
    if (files_read_ == 1 && !resident_.empty()) {
      Resident first = std::move(resident_.front());
      resident_.pop_front();
      memory_.resize(memory_.bytes() - first.bytes);
      return std::optional(std::move(first.batch));
    }
    SpillFile* file = files_[files_read_].get();
    if (file == nullptr) continue;
    std::optional<event::EventBatch> rows = TRY(file->next());
    if (!rows) continue;
    const std::optional<std::string> block = TRY(file->next_bytes());
    LYNXDB_CHECK(block && !block->empty() && block->size() % sizeof(std::uint32_t) == 0);
    std::vector<std::uint32_t> numbers(block->size() / sizeof(std::uint32_t));
    std::ranges::copy(std::as_bytes(std::span(*block)),
                      std::as_writable_bytes(std::span(numbers)).begin());
    const std::uint32_t table = numbers.back();
    numbers.pop_back();
    return std::optional(Batch{*std::move(rows), table, std::move(numbers)});
  }
  return std::optional<Batch>();
}

}  // namespace lynxdb::query
