// Cuts a batch into pieces that an operator can work on between two checks of the query's limits.
#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

#include "data/event/event_batch.h"
#include "query/execution/execution.h"

namespace lynxdb::query {

// Rows can share one long text, which an operator may copy for each of them. So a piece is limited
// in bytes as well as in rows.
class Pieces {
 public:
  static constexpr std::size_t kPieceBytes = std::size_t{16} << 20U;

  void put(event::EventBatch batch) {
    batch_ = std::move(batch);
    begin_ = 0;
    std::size_t bytes = 0;
    for (const event::Field& field : batch_.fields()) bytes += unshared_bytes(*field.column);
    rows_ = bytes <= kPieceBytes
                ? kBatchRows
                : std::clamp<std::size_t>(kPieceBytes * batch_.rows() / bytes, 1, kBatchRows);
  }

  std::optional<event::EventBatch> next() {
    const std::size_t left = batch_.rows() - begin_;
    if (left == 0) return std::nullopt;
    // A slightly larger rest is not worth a cut.
    const std::size_t size = left < 2 * rows_ ? left : rows_;
    if (size == batch_.rows()) return std::exchange(batch_, {});
    event::EventBatch piece = batch_.slice(begin_, size);
    begin_ += size;
    if (begin_ == batch_.rows()) put({});
    return piece;
  }

 private:
  // A sample is enough, because only a text that many rows share can multiply.
  static std::size_t unshared_bytes(const event::Column& column) {
    constexpr std::size_t kSampleStride = 127;
    if (column.kind() != event::Kind::kString && column.kind() != event::Kind::kDictionary)
      return 0;
    std::size_t bytes = 0;
    for (std::size_t row = 0; row < column.size(); row += kSampleStride)
      if (!column.is_null(row))
        bytes += column.view(row).as_string().size() * std::min(kSampleStride, column.size() - row);
    return bytes;
  }

  event::EventBatch batch_;
  std::size_t begin_ = 0;
  std::size_t rows_ = kBatchRows;
};

}  // namespace lynxdb::query
