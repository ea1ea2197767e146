#include "query/distributed/rows.h"

#include <algorithm>
#include <numeric>
#include <ranges>
#include <span>
#include <utility>

#include "data/event/batch_codec.h"
#include "data/event/packed_fields.h"
#include "query/distributed/share_view.h"
#include "query/engine/rows/batch_store.h"
#include "query/engine/run/parallel.h"
#include "query/engine/run/shard_text.h"
#include "query/execution/scan_memory.h"

namespace lynxdb::distributed {
namespace {

using event::EventBatch;
using query::OperatorPtr;
using scan::NewestFirst;

// Whether the rows say where they stand: nodes are trusted, not their bytes.
bool has_order(const EventBatch& batch) {
  const auto is_of = [&](std::string_view name, event::Kind kind) {
    const event::ColumnPtr* column = batch.find(name);
    return column != nullptr && (*column)->kind() == kind && !(*column)->has_nulls();
  };
  return is_of(event::kTime, event::Kind::kTimestamp) &&
         is_of(scan::kOffsetColumn, event::Kind::kInt) &&
         is_of(scan::kPartitionColumn, event::Kind::kInt);
}

Result<EventBatch> read_rows(std::string bytes) {
  const auto owned = std::make_shared<const std::string>(std::move(bytes));
  const Frame frame = TRY(decode_frame(*owned));
  if (frame.kind != FrameKind::kRows)
    return Error{ErrorCode::kCorruption, "another node answered with something other than rows"};
  EventBatch batch = TRY(event::decode(frame.payload, owned));
  if (batch.rows() == 0 || !has_order(batch) || batch.find(event::kPackedFields) != nullptr)
    return Error{ErrorCode::kCorruption, "another node answered with rows without their order"};
  return batch;
}

// How many of the first `count` rows come before row `at` of `border`; `with_equals`: or stand
// where it does.
std::size_t rows_before(const NewestFirst& rows, std::size_t count, const NewestFirst& border,
                        std::uint32_t at, bool with_equals) {
  const auto all = std::views::iota(std::uint32_t{0}, static_cast<std::uint32_t>(count));
  const auto end = std::ranges::partition_point(all, [&](std::uint32_t row) {
    const int order = NewestFirst::compare(rows, row, border, at);
    return order < 0 || (with_equals && order == 0);
  });
  return static_cast<std::size_t>(end - all.begin());
}

// How far the rows of a share have come. Rows of a segment stand at its place in the log, so
// several of one time may be equal: they all come from segments, whose rows have one order on every
// node, and are told apart by their number.
class RowsGiven {
 public:
  void add(const EventBatch& batch) {
    const auto last = static_cast<std::uint32_t>(batch.rows() - 1);
    const NewestFirst order(batch);
    const std::size_t equal = batch.rows() - rows_before(order, batch.rows(), order, last, false);
    const bool goes_on = last_ && NewestFirst::compare(order, last, NewestFirst(*last_), 0) == 0;
    equal_ = goes_on ? equal_ + equal : equal;
    last_ = place_of(batch, last);
  }

  // How many rows of the next batch of the same share, read again, were given: its first ones. The
  // share may lack rows that it had.
  std::size_t count_known(const EventBatch& batch) {
    if (!last_) return 0;
    const NewestFirst order(batch);
    const NewestFirst last(*last_);
    const std::size_t before = rows_before(order, batch.rows(), last, 0, false);
    const std::size_t equal = rows_before(order, batch.rows(), last, 0, true) - before;
    const std::size_t known = std::min(equal, equal_);
    equal_ -= known;
    if (before + known < batch.rows()) last_.reset();
    return before + known;
  }

 private:
  // Without its other fields: they would keep the memory of the whole batch.
  static EventBatch place_of(const EventBatch& batch, std::uint32_t row) {
    EventBatch place(1);
    for (const std::string_view name : {event::kTime, scan::kOffsetColumn, scan::kPartitionColumn})
      place.set(name, event::take(*batch.find(name), std::span(&row, 1)));
    return place;
  }

  std::optional<EventBatch> last_;  // Null: nothing was given that may come again.
  std::size_t equal_ = 0;           // Rows given that stand where it does.
};

class ShareRows final : public query::Operator {
 public:
  ShareRows(const ScanTask& task, Share share)
      : task_(task),
        share_(std::move(share)),
        answer_(std::make_unique<ShareAnswer>(task_, share_)),
        holds_back_(task.request.limit && !task.request.limit->order.empty()) {}

  Result<std::optional<EventBatch>> next() override {
    while (answer_ != nullptr) {
      auto batch = next_of_whole();
      if (batch) {
        if (*batch) given_.add(**batch);
        return batch;
      }
      if (!is_lost(task_.execution, batch.error())) return batch;
      answer_.reset();
      replacement_ = TRY(replace(batch.error()));
    }
    return next_of_replacement();
  }

 private:
  // A node that knows the limit sends its best rows alone, and a replacement sends others between
  // them. So nothing is given until the answer is complete, or has more rows than such a one.
  Result<std::optional<EventBatch>> next_of_whole() {
    if (holds_back_) {
      const auto store = std::make_shared<query::BatchStore>(
          task_.execution, query::batch_bytes_max(task_.execution));
      HeldRows rows(*this);
      TRY(store->fill(rows));
      held_ = query::BatchStore::open(store);
    }
    if (held_ != nullptr)
      if (std::optional<EventBatch> batch = TRY(held_->next())) return batch;
    held_.reset();
    return next_of_node();
  }

  struct HeldRows final : query::Operator {
    explicit HeldRows(ShareRows& of) : share(of) {}
    Result<std::optional<EventBatch>> next() override {
      if (!share.holds_back_) return std::optional<EventBatch>();
      std::optional<EventBatch> batch = TRY(share.next_of_node());
      if (batch) rows += batch->rows();
      share.holds_back_ = batch && rows <= share.task_.request.limit->rows;
      return batch;
    }
    ShareRows& share;
    std::uint64_t rows = 0;
  };

  Result<std::optional<EventBatch>> next_of_node() {
    std::optional<std::string> bytes = TRY(answer_->next());
    if (!bytes) return std::optional<EventBatch>();
    EventBatch batch = TRY(read_rows(*std::move(bytes)));
    answer_->count_rows(batch.rows());
    return std::optional(std::move(batch));
  }

  // What was given is left out.
  Result<std::optional<EventBatch>> next_of_replacement() {
    while (true) {
      std::optional<EventBatch> batch = TRY(replacement_->next());
      if (!batch) return batch;
      const std::size_t known = given_.count_known(*batch);
      if (known == 0) return batch;
      if (known < batch->rows()) return batch->slice(known, batch->rows() - known);
    }
  }

  Result<OperatorPtr> replace(const Error& why) {
    std::vector<OperatorPtr> inputs;
    Replacement again = TRY(hold_again(task_, share_, why));
    for (Share& share : again.others) inputs.push_back(share_rows(task_, std::move(share)));
    if (!again.own.empty() || !share_.segments.empty()) {
      // The same rows as the lost node gave: they are told apart by their number.
      ScanTask task = task_;
      task.request.thinning.reset();
      if (!holds_back_ && task.request.limit && !task.request.limit->order.empty())
        task.request.limit.reset();
      auto source =
          TRY(open_here(task, share_.segments, std::move(again.own), scan::KeepOrder::kYes));
      auto passing = TRY(query::compile_filters(task_.request, task_.execution.now_ns));
      inputs.push_back(
          query::make_parallel_scan(std::move(source), std::move(passing), task_.execution));
    }
    return merge_newest_first(task_, std::move(inputs));
  }

  const ScanTask& task_;
  const Share share_;
  std::unique_ptr<ShareAnswer> answer_;  // Null: the node was lost.
  bool holds_back_;
  query::SourcePtr held_;
  OperatorPtr replacement_;
  RowsGiven given_;
};

// What is at hand of one input.
struct Head {
  explicit Head(EventBatch rows) : batch(std::move(rows)), order(batch) {}

  EventBatch batch;
  NewestFirst order;
};

class MergeNewestFirst final : public query::Operator {
 public:
  MergeNewestFirst(const ScanTask& task, std::vector<OperatorPtr> inputs)
      : task_(task), inputs_(std::move(inputs)), heads_(inputs_.size()) {}

  Result<std::optional<EventBatch>> next() override {
    if (!unpacker_.empty()) return std::optional(unpacker_.take());
    for (std::size_t i = 0; i < inputs_.size(); ++i) {
      if (inputs_[i] == nullptr || heads_[i] != nullptr) continue;
      std::optional<EventBatch> batch = TRY(inputs_[i]->next());
      if (batch)
        heads_[i] = std::make_unique<Head>(packed({*std::move(batch)}));
      else
        inputs_[i].reset();
    }
    const Head* border = nullptr;
    for (const auto& head : heads_)
      if (head != nullptr && (border == nullptr || ends_before(*head, *border)))
        border = head.get();
    if (border == nullptr) return std::optional<EventBatch>();
    if (task_.request.late) return std::optional(take_up_to(*border));
    unpacker_ = event::FieldUnpacker(take_up_to(*border), query::batch_bytes_max(task_.execution));
    return std::optional(unpacker_.take());
  }

 private:
  static std::uint32_t last(const Head& head) {
    return static_cast<std::uint32_t>(head.batch.rows()) - 1;
  }
  static bool ends_before(const Head& a, const Head& b) {
    return NewestFirst::compare(a.order, last(a), b.order, last(b)) < 0;
  }

  // Rows that nothing still to come can stand before: those up to the last of the batch that ends
  // first.
  EventBatch take_up_to(const Head& border) {
    std::vector<std::size_t> counts(heads_.size(), 0);
    for (std::size_t i = 0; i < heads_.size(); ++i)
      if (heads_[i] != nullptr)
        counts[i] = rows_before(heads_[i]->order, heads_[i]->batch.rows(), border.order,
                                last(border), true);
    std::vector<EventBatch> parts;
    for (std::size_t i = 0; i < heads_.size(); ++i) {
      if (counts[i] == 0) continue;
      const EventBatch& batch = heads_[i]->batch;
      if (counts[i] == batch.rows()) {
        parts.push_back(batch);
        heads_[i].reset();
        continue;
      }
      parts.push_back(batch.slice(0, counts[i]));
      heads_[i] = std::make_unique<Head>(batch.slice(counts[i], batch.rows() - counts[i]));
    }
    if (parts.size() == 1) return std::move(parts.front());
    const EventBatch all = packed(std::move(parts));
    return all.take(scan::rows_newest_first(all));
  }

  EventBatch packed(std::vector<EventBatch> parts) const {
    const query::ScanRequest& request = task_.request;
    return event::concat_packing(std::move(parts), [&](std::string_view name) {
      return !request.all_fields || request.is_early(name);
    });
  }

  const ScanTask& task_;
  std::vector<OperatorPtr> inputs_;  // Null: it has ended.
  std::vector<std::unique_ptr<Head>> heads_;
  event::FieldUnpacker unpacker_;  // Merged rows that are still to be given.
};

}  // namespace

Result<query::SourcePtr> open_here(const ScanTask& task,
                                   const std::vector<metadata::SegmentPtr>& segments,
                                   std::vector<storage::TailBatchPtr> tail,
                                   scan::KeepOrder keep_order) {
  Picture& picture = *task.picture;
  return scan::open_store_source(share_view(segments, std::move(tail), picture.local().border()),
                                 picture.segments(), task.indexes, task.request, task.execution,
                                 picture.counters(), keep_order);
}

query::OperatorPtr share_rows(const ScanTask& task, Share share) {
  return std::make_unique<ShareRows>(task, std::move(share));
}

query::OperatorPtr merge_newest_first(const ScanTask& task,
                                      std::vector<query::OperatorPtr> inputs) {
  return std::make_unique<MergeNewestFirst>(task, std::move(inputs));
}

}  // namespace lynxdb::distributed
