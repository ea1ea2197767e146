#include "storage/store/compaction/segment_merge.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <optional>
#include <tuple>
#include <utility>

#include "storage/segment/stripes.h"
#include "storage/store/compaction/merge_layers.h"
#include "storage/store/compaction/merge_piece.h"
#include "storage/store/grouping/streams.h"
#include "storage/store/row_order.h"

namespace lynxdb::storage {
namespace {

// Row groups of very many columns end long before they have all their rows.
constexpr std::size_t kLargeCells = std::size_t{2} << 20U;
// Each piece of a row group costs a pass over its compressed bytes.
constexpr std::uint64_t kPiecesMax = 32;

// Where the merge stands in one row group, or before a layer. Rows are read when one may be next.
struct Cursor {
  // Of the next row. While that is not read, it does not come before these.
  std::int64_t time_ns = 0;
  std::int64_t tie_break = 0;
  std::uint32_t layer = 0;                   // Of Merge::layers_.
  std::optional<std::uint32_t> row_group{};  // Empty: the layer is not opened yet.
  std::optional<std::uint32_t> piece{};      // Of Merge::pieces_, once read.
  std::uint32_t row = 0;                     // In the piece.
  std::uint32_t rows = 0;                    // That the row group keeps.
  std::uint32_t read_rows = 0;               // Of these.
  std::uint32_t piece_rows = 0;              // To read at a time.
};

// The front of a heap is its greatest: the newest, then the one of the first layer.
struct ComesLater {
  bool operator()(const Cursor& a, const Cursor& b) const {
    if (a.time_ns != b.time_ns) return a.time_ns < b.time_ns;
    return std::tie(a.layer, a.tie_break, a.row_group) >
           std::tie(b.layer, b.tie_break, b.row_group);
  }
};

std::vector<MergeLayer> layers_of_readers(
    std::span<const std::shared_ptr<const segment::SegmentReader>> inputs) {
  std::vector<const segment::Footer*> footers;
  for (const auto& input : inputs) footers.push_back(&input->footer());
  return layers_of(footers);
}

// A field whose type changes takes a whole Value in each merged row, also in those that lack it.
std::size_t mixed_row_bytes(std::span<const std::shared_ptr<const segment::SegmentReader>> inputs) {
  std::map<std::string_view, event::Type> types;  // kNull: several.
  for (const auto& input : inputs)
    for (const segment::RowGroup& group : input->footer().row_groups)
      for (const segment::ColumnChunk& chunk : group.columns) {
        if (chunk.null_count == group.rows) continue;
        event::Type& type =
            types.try_emplace(input->footer().columns[chunk.column], chunk.type).first->second;
        if (type != chunk.type) type = event::Type::kNull;
      }
  const auto is_mixed = [](const auto& field) { return field.second == event::Type::kNull; };
  return sizeof(event::Value) * static_cast<std::size_t>(std::ranges::count_if(types, is_mixed));
}

class Merge {
 public:
  Merge(std::span<const std::shared_ptr<const segment::SegmentReader>> inputs,
        std::size_t row_group_rows, MergeSink& sink, const MergeGrouping& grouping)
      : inputs_(inputs),
        row_group_rows_(row_group_rows),
        sink_(sink),
        grouping_(grouping),
        layers_(layers_of_readers(inputs)),
        keeps_grouped_(grouped_layers_to_keep()) {}

  // Large layers with a harmless overlap are kept as they are. The layers between two of them are
  // merged with each other only, so that equal times stay in the order of the layers.
  Result<> run() {
    std::vector<std::uint32_t> apart;
    for (std::uint32_t i = 0; i < layers_.size(); ++i)
      if (keeps_grouped_[i] && has_harmless_overlap(layers_, i)) apart.push_back(i);
    const auto count = static_cast<std::uint32_t>(layers_.size());
    is_stacked_ = !apart.empty() && can_stack(layers_);
    if (!is_stacked_) return merge_layers(0, count);
    TRY(sink_.begin_stripe());
    std::uint32_t begin = 0;
    for (const std::uint32_t layer : apart) {
      TRY(merge_layers(begin, layer));
      TRY(merge_layers(layer, layer + 1));
      begin = layer + 1;
    }
    TRY(merge_layers(begin, count));
    return sink_.end_stripe();
  }

 private:
  const MergeLayer& layer_of(const Cursor& at) const { return layers_[at.layer]; }
  std::size_t input_of(const Cursor& at) const { return layer_of(at).input; }
  const segment::Footer& footer_of(const Cursor& at) const {
    return inputs_[input_of(at)]->footer();
  }
  bool is_large(std::size_t rows) const { return 2 * rows >= row_group_rows_; }
  std::size_t stripe_rows_max() const { return kStripeRowGroups * row_group_rows_; }

  Result<> merge_layers(std::uint32_t begin, std::uint32_t end) {
    const std::vector<std::uint64_t> bytes =
        concurrent_bytes(std::span(layers_).subspan(begin, end - begin));
    for (std::uint32_t i = begin; i < end; ++i) {
      rows_left_ += layers_[i].rows;
      push({.time_ns = layers_[i].time_max_ns, .layer = i});
    }
    while (!cursors_.empty()) {
      std::ranges::pop_heap(cursors_, ComesLater());
      const Cursor cursor = cursors_.back();
      cursors_.pop_back();
      if (cursor.piece) {
        TRY(take_row(cursor));
      } else if (cursor.row_group) {
        TRY(read(cursor));
      } else {
        const bool is_whole = TRY(ask_for_kept_rows(cursor));
        const bool is_alone = is_stacked_ && end - begin == 1;
        if (is_whole && (is_alone || TRY(should_copy(cursor))))
          TRY(copy(layer_of(cursor)));
        else
          open(cursor, bytes[cursor.layer - begin]);
      }
    }
    return is_stacked_ ? cut() : give_out();
  }

  void push(const Cursor& cursor) {
    cursors_.push_back(cursor);
    std::ranges::push_heap(cursors_, ComesLater());
  }

  // True if the layer keeps all its rows.
  Result<bool> ask_for_kept_rows(const Cursor& cursor) {
    const std::size_t before = kept_.size();
    for (std::size_t i = layer_of(cursor).begin; i < layer_of(cursor).end; ++i) {
      std::optional<segment::RowIds> rows = TRY(sink_.kept_rows(input_of(cursor), i));
      if (!rows) continue;
      rows_left_ -= footer_of(cursor).row_groups[i].rows - rows->size();
      kept_[{input_of(cursor), i}] = *std::move(rows);
    }
    return kept_.size() == before;
  }

  // Of a layer of which no row was given out.
  Result<bool> should_copy(const Cursor& cursor) {
    const MergeLayer& layer = layer_of(cursor);
    Cursor last = cursor;
    last.time_ns = layer.time_min_ns;
    if (!cursors_.empty() && !ComesLater()(cursors_.front(), last)) return false;
    if (layer.is_grouped()) return keeps_grouped_[cursor.layer];
    return keeps_row_group(cursor) && !TRY(gains_by_grouping(cursor));
  }

  Result<> copy(const MergeLayer& layer) {
    TRY(cut());
    if (layer.is_grouped()) TRY(begin_stripe());
    for (std::size_t i = layer.begin; i < layer.end; ++i) {
      event::ColumnPtr tie_breaks;
      if (is_stacked_) {
        auto raised = raised_tie_breaks(*inputs_[layer.input], i, next_tie_break_ - layer.tie_min);
        if (!raised) return sink_.in_input(layer.input, std::move(raised).error());
        tie_breaks = *std::move(raised);
      }
      TRY(sink_.copy(layer.input, i, tie_breaks.get()));
    }
    if (layer.is_grouped()) TRY(end_stripe());
    next_tie_break_ += layer.tie_max - layer.tie_min + 1;
    rows_left_ -= layer.rows;
    has_output_ = true;
    return {};
  }

  // A stack is one stripe, in which the tie-breaks keep the layers apart.
  Result<> begin_stripe() { return is_stacked_ ? sink_.cut() : sink_.begin_stripe(); }
  Result<> end_stripe() { return is_stacked_ ? sink_.cut() : sink_.end_stripe(); }

  // A flush leaves some grouping to the first merge. One sample decides for the whole segment.
  Result<bool> gains_by_grouping(const Cursor& cursor) {
    const MergeLayer& layer = layer_of(cursor);
    if (!grouping_.by.is_on || footer_of(cursor).level > 0 || layer.rows < kGatherRowsMax)
      return false;
    if (const auto known = gains_.find(layer.input); known != gains_.end()) return known->second;
    segment::RowIds ids(std::min<std::size_t>(layer.rows, 2 * kGatherRowsMax));
    std::iota(ids.begin(), ids.end(), 0U);
    auto piece = read_merge_piece(*inputs_[layer.input], layer.begin, ids);
    if (!piece) return sink_.in_input(layer.input, std::move(piece).error());
    std::vector<RowRef> rows;
    for (const std::uint32_t id : ids) rows.push_back({(*piece)->times[id], 0, id});
    const event::EventBatch* const events = &(*piece)->events;
    return gains_[layer.input] =
               !split_into_streams({&events, 1}, rows, grouping_.by, rows.size(), ShapeAsKey::kYes)
                    .empty();
  }

  // Small layers have small streams, and gain from being grouped again with their neighbours,
  // unless all of those together would add little.
  std::vector<bool> grouped_layers_to_keep() const {
    std::vector<bool> keeps;
    for (const MergeLayer& layer : layers_)
      keeps.push_back(layer.is_grouped() && (is_large(layer.rows / (layer.end - layer.begin)) ||
                                             2 * layer.rows >= stripe_rows_max() ||
                                             2 * layer.decoded_bytes >= grouping_.stripe_bytes));
    for (std::size_t begin = 0, end = 0; grouping_.by.is_on && begin < keeps.size();
         begin = ++end) {
      std::uint64_t rows = 0;
      for (; end < keeps.size() && !keeps[end]; ++end) rows += layers_[end].rows;
      for (std::size_t i = begin; i < end; ++i)
        keeps[i] = layers_[i].is_grouped() && 4 * layers_[i].rows >= 3 * rows;
    }
    return keeps;
  }

  bool keeps_row_group(const Cursor& cursor) {
    const segment::RowGroup& group = footer_of(cursor).row_groups[layer_of(cursor).begin];
    if (group.rows > row_group_rows_) return false;
    // The newest rows of a flush would only become the same row group again.
    if (uncut_rows_ == 0 && !cursors_.empty() && !cursors_.front().row_group &&
        keeps_grouped_[cursors_.front().layer])
      return true;
    const bool is_wide = group.rows * group.columns.size() >= kLargeCells;
    if (!is_large(group.rows) && !is_wide) return false;
    const std::size_t before = uncut_rows_ % row_group_rows_;
    if (before == 0 || is_large(before) || is_wide) return true;
    // Rows of a small row group, and this one: one of both, or two of half their size each.
    const bool is_one = before + group.rows <= row_group_rows_;
    cut_at_ = is_one ? uncut_rows_ + group.rows : uncut_rows_ - before + (before + group.rows) / 2;
    return false;
  }

  // All row groups of a layer are needed at once. They are read in pieces if the layers that are
  // open at the same time, with `bytes` together, would take more memory than one new stripe.
  void open(Cursor cursor, std::uint64_t bytes) {
    const MergeLayer& layer = layer_of(cursor);
    const std::uint64_t pieces = std::min(bytes / (grouping_.stripe_bytes + 1) + 1, kPiecesMax);
    for (std::size_t i = layer.begin; i < layer.end; ++i) {
      const segment::RowGroup& group = footer_of(cursor).row_groups[i];
      cursor.row_group = static_cast<std::uint32_t>(i);
      cursor.time_ns = group.time_max_ns;
      const auto kept = kept_.find({layer.input, i});
      cursor.rows =
          static_cast<std::uint32_t>(kept == kept_.end() ? group.rows : kept->second.size());
      cursor.piece_rows = static_cast<std::uint32_t>((cursor.rows + pieces - 1) / pieces);
      if (cursor.rows > 0) push(cursor);
    }
  }

  Result<> read(Cursor cursor) {
    const std::uint32_t end = std::min(cursor.read_rows + cursor.piece_rows, cursor.rows);
    segment::RowIds rows(end - cursor.read_rows);
    std::iota(rows.begin(), rows.end(), cursor.read_rows);
    if (const auto kept = kept_.find({input_of(cursor), *cursor.row_group}); kept != kept_.end()) {
      for (std::uint32_t& row : rows) row = kept->second[row];
      if (end == cursor.rows) kept_.erase(kept);
    }
    auto piece = read_merge_piece(*inputs_[input_of(cursor)], *cursor.row_group, rows);
    if (!piece) return sink_.in_input(input_of(cursor), std::move(piece).error());
    cursor.piece = static_cast<std::uint32_t>(pieces_.size());
    cursor.row = 0;
    cursor.read_rows = end;
    pieces_.push_back(*std::move(piece));
    push_next_row(cursor);
    return {};
  }

  void push_next_row(Cursor cursor) {
    const MergePiece& piece = *pieces_[*cursor.piece];
    if (cursor.row < piece.times.size()) {
      cursor.time_ns = piece.times[cursor.row];
      cursor.tie_break = piece.tie_break(cursor.row);
    } else {
      if (cursor.read_rows == cursor.rows) return;
      cursor.piece.reset();
    }
    push(cursor);
  }

  Result<> take_row(Cursor cursor) {
    rows_.push_back({cursor.time_ns, *cursor.piece, cursor.row++});
    bytes_ += std::max(pieces_[*cursor.piece]->bytes_per_row, row_bytes_min_);
    --rows_left_;
    ++uncut_rows_;
    push_next_row(cursor);
    if (uncut_rows_ == cut_at_) return cut();
    if (!grouping_.by.is_on) {
      const bool is_batch = rows_.size() == kGatherRowsMax || bytes_ >= grouping_.stripe_bytes;
      return is_batch ? give_out() : Result<>();
    }
    // The last stripe may be a quarter larger, which spares a small one behind it.
    const bool is_full = bytes_ >= grouping_.stripe_bytes || rows_.size() >= stripe_rows_max();
    if (is_full && (4 * rows_left_ > rows_.size() || 4 * bytes_ > 5 * grouping_.stripe_bytes))
      return give_out();
    // Uniform rows need not wait for a whole stripe.
    if (rows_.size() == probe_rows() && streams().empty()) return give_out({});
    return {};
  }

  std::size_t probe_rows() const { return std::max(row_group_rows_, kGatherRowsMax); }

  std::vector<const event::EventBatch*> batches() const {
    std::vector<const event::EventBatch*> list;
    for (const auto& piece : pieces_) list.push_back(piece == nullptr ? nullptr : &piece->events);
    return list;
  }

  std::vector<StreamRows> streams() const {
    return split_into_streams(batches(), rows_, grouping_.by, row_group_rows_, ShapeAsKey::kYes);
  }

  Result<> cut() {
    TRY(give_out());
    uncut_rows_ = 0;
    cut_at_ = 0;
    return sink_.cut();
  }

  Result<> give_out() { return give_out(streams()); }

  Result<> give_out(std::vector<StreamRows> streams) {
    if (streams.empty()) {
      TRY(add_in_order({std::exchange(rows_, {}), {}}));
    } else {
      // The newest rows of a stack need not be in its first layer.
      if (!has_output_ && !is_stacked_)
        TRY(add(take_newest(batches(), rows_, row_group_rows_, streams)));
      TRY(begin_stripe());
      for (StreamRows& stream : streams) {
        if (is_stacked_) {
          stream.tie_breaks.resize(stream.rows.size());
          for (std::int64_t& tie_break : stream.tie_breaks) tie_break += next_tie_break_;
        }
        TRY(add(stream));
        TRY(sink_.cut());
      }
      TRY(end_stripe());
      next_tie_break_ += static_cast<std::int64_t>(rows_.size());
      uncut_rows_ = 0;
      cut_at_ = 0;
    }
    rows_.clear();
    bytes_ = 0;
    drop_finished();
    return {};
  }

  // In a stack the rows are numbered, which makes each of their row groups a layer.
  Result<> add_in_order(StreamRows rows) {
    if (is_stacked_) {
      rows.tie_breaks.resize(rows.rows.size());
      for (std::int64_t& tie_break : rows.tie_breaks) tie_break = next_tie_break_++;
    }
    return add(rows);
  }

  Result<> add(const StreamRows& stream) {
    const std::vector<const event::EventBatch*> from = batches();
    for (std::size_t done = 0; done < stream.rows.size();) {
      const event::EventBatch rows = gather_stream(from, stream, done);
      TRY(sink_.add(rows));
      done += rows.rows();
      has_output_ = true;
    }
    return {};
  }

  // Frees the pieces that no cursor stands in any more; their places stay.
  void drop_finished() {
    std::vector<bool> in_use(pieces_.size(), false);
    for (const Cursor& cursor : cursors_)
      if (cursor.piece) in_use[*cursor.piece] = true;
    for (std::size_t i = 0; i < pieces_.size(); ++i)
      if (!in_use[i]) pieces_[i].reset();
  }

  const std::span<const std::shared_ptr<const segment::SegmentReader>> inputs_;
  const std::size_t row_group_rows_;
  MergeSink& sink_;
  const MergeGrouping& grouping_;
  const std::vector<MergeLayer> layers_;
  const std::vector<bool> keeps_grouped_;  // Of each layer.
  const std::size_t row_bytes_min_ = mixed_row_bytes(inputs_);
  bool is_stacked_ = false;
  std::int64_t next_tie_break_ = 0;  // Of a stack.
  std::vector<Cursor> cursors_;      // A heap.
  // By input and row group, until that is read.
  std::map<std::pair<std::size_t, std::size_t>, segment::RowIds> kept_;
  std::map<std::uint32_t, bool> gains_;  // By input.
  std::vector<std::unique_ptr<MergePiece>> pieces_;
  std::vector<RowRef> rows_;     // Merged, and not yet given out.
  std::size_t bytes_ = 0;        // Of these.
  std::uint64_t rows_left_ = 0;  // Neither merged nor copied yet.
  bool has_output_ = false;
  std::size_t uncut_rows_ = 0;  // Merged since the last cut.
  std::size_t cut_at_ = 0;      // Cut when there are as many; 0: no cut is planned.
};

}  // namespace

std::size_t merge_stripe_bytes(const FlushOptions& flush) { return flush.threshold_bytes / 4; }

MergeGrouping merge_grouping(const StoreOptions& options, const metadata::State& state,
                             std::string_view index) {
  return {grouping_of(options, state, index), merge_stripe_bytes(options.flush)};
}

Result<> merge_segments(std::span<const std::shared_ptr<const segment::SegmentReader>> inputs,
                        std::size_t row_group_rows, MergeSink& sink,
                        const MergeGrouping& grouping) {
  return Merge(inputs, row_group_rows, sink, grouping).run();
}

std::uint64_t merge_memory_bytes(
    std::span<const std::shared_ptr<const segment::SegmentReader>> inputs,
    const MergeGrouping& grouping) {
  std::uint64_t bytes = 0;
  for (const MergeLayer& layer : layers_of_readers(inputs)) bytes += layer.decoded_bytes;
  return std::min<std::uint64_t>(bytes, 2 * grouping.stripe_bytes);
}

}  // namespace lynxdb::storage
