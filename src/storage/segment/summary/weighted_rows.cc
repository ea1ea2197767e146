#include "storage/segment/summary/weighted_rows.h"

#include <algorithm>
#include <utility>

#include "data/event/row_weights.h"
#include "storage/segment/summary/numbering.h"

namespace lynxdb::segment::summary {

WeightedRows::WeightedRows(TableReader reader, Buckets buckets)
    : reader_(std::move(reader)),
      buckets_(std::move(buckets)),
      first_slot_(slot_of(buckets_.starts_ns.front(), reader_.stored().minutes)) {
  const std::vector<std::int64_t>& starts = buckets_.starts_ns;
  for (std::uint32_t i = 0; i < starts.size(); ++i) {
    const std::int64_t last_ns = i + 1 < starts.size() ? starts[i + 1] - 1 : buckets_.last_ns;
    const std::int32_t slots = slot_of(last_ns, reader_.stored().minutes) - first_slot_ + 1;
    bucket_of_slot_.resize(static_cast<std::size_t>(slots), i);
  }
}

Result<WeightedRows> WeightedRows::open(TableReader reader, Buckets buckets,
                                        const std::string& index) {
  std::vector<Label> labels;
  Classes classes(reader.stored().sets);
  for (std::size_t i = 0; i < reader.stored().labels.size(); ++i) {
    labels.push_back(TRY(reader.label(i)));
    if (labels.back().values.size() > 1) classes = classes.split_by(labels.back().codes);
  }
  WeightedRows rows(std::move(reader), std::move(buckets));
  rows.labels_ = event::EventBatch(classes.size());
  const event::Value own_index = event::Value::string(index);
  rows.labels_.set(event::kIndex, event::Column::constant(own_index, classes.size()));
  for (Label& label : labels) {
    if (label.name == event::kIndex)
      std::ranges::replace(label.values, std::string(), pack_value(own_index));
    std::vector<std::uint32_t> codes = classes.first_item;
    for (std::uint32_t& code : codes) code = label.codes[code];
    rows.labels_.set(label.name, TRY(unpack_values(label.values, codes)));
  }
  rows.row_of_set_ = std::move(classes.of_item);
  return rows;
}

Result<event::EventBatch> WeightedRows::next() {
  constexpr std::size_t kRowsWanted = 16'384;
  Numbering<std::uint64_t> numbers;
  std::vector<std::uint32_t> label_rows;
  std::vector<std::int64_t> times;
  std::vector<std::int64_t> events;
  std::vector<std::uint64_t> bytes;
  for (std::vector<Cell> page; has_more() && times.size() < kRowsWanted; page.clear()) {
    TRY(reader_.read_cells(page));
    for (const Cell& cell : page) {
      const auto slot = static_cast<std::uint32_t>(cell.slot - first_slot_);
      if (slot >= bucket_of_slot_.size()) continue;
      const std::uint32_t row = numbers.of(pair_key(row_of_set_[cell.set], bucket_of_slot_[slot]));
      if (row == times.size()) {
        label_rows.push_back(row_of_set_[cell.set]);
        times.push_back(buckets_.starts_ns[bucket_of_slot_[slot]]);
        events.push_back(0);
        bytes.push_back(0);
      }
      events[row] += cell.events;
      bytes[row] += cell.bytes;
    }
  }
  event::EventBatch batch = labels_.take(label_rows);
  batch.set(event::kTime, event::Column::timestamps(std::move(times)));
  batch.set(event::kRowEvents, event::Column::ints(std::move(events)));
  batch.set(event::kRowLineBytes, event::Column::ints({bytes.begin(), bytes.end()}));
  return batch;
}

}  // namespace lynxdb::segment::summary
