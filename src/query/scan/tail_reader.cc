#include <algorithm>
#include <utility>

#include "query/engine/transforms/mask_kernels.h"
#include "query/scan/attached_scan.h"
#include "query/scan/unit_reader.h"

namespace lynxdb::scan {
namespace {

class TailReader final : public UnitReader {
 public:
  TailReader(const storage::TailBatch& tail, storage::EventsPtr events, const UnitScan& scan)
      : tail_(tail), events_(std::move(events)), scan_(scan) {
    const event::ColumnPtr* times = events_->find(event::kTime);
    LYNXDB_CHECK(times != nullptr && (*times)->kind() == event::Kind::kTimestamp);
    times_ = (*times)->int_values();
  }

  std::size_t rows() const override { return events_->rows(); }

  std::vector<std::string> field_names() const override {
    std::vector<std::string> names;
    for (const event::Field& field : events_->fields()) names.push_back(field.name);
    std::erase(names, event::kAttachedNames);
    return names;
  }

  bool has_attached() const override {
    const event::ColumnPtr* names = events_->find(event::kAttachedNames);
    return names != nullptr && (*names)->kind() != event::Kind::kNull;
  }

  Result<> keep_within(const TimeRange& time, query::RowMask& mask) override {
    if (!time.covers({tail_.time_min_ns, tail_.time_max_ns}))
      query::keep_within(times_, {time.low_ns, time.high_ns}, mask);
    keep_visible(mask);
    if (const auto& window = scan_.request.window)
      mask.filter([&](std::size_t row) {
        return window->has(tail_.partition.value(), tail_.base_offset + row);
      });
    return {};
  }

  // Newest first, later ones first among equals. Mostly that is how they came, backwards.
  segment::RowIds in_order(const query::RowMask& mask) const override {
    segment::RowIds rows = mask.selected();
    if (takes_any_order()) return rows;
    std::ranges::reverse(rows);
    const auto before = [&](std::uint32_t a, std::uint32_t b) {
      return times_[a] != times_[b] ? times_[a] > times_[b] : a > b;
    };
    if (!std::ranges::is_sorted(rows, before)) std::ranges::sort(rows, before);
    return rows;
  }

  void keep_first(std::size_t count, query::RowMask& mask) const override {
    if (mask.count() <= count) return;
    const segment::RowIds rows = in_order(mask);
    for (std::size_t i = count; i < rows.size(); ++i) mask.clear(rows[i]);
  }

  Result<event::EventBatch> stored_all(std::span<const std::string> fields) override {
    return columns(fields, nullptr);
  }

  Result<event::EventBatch> stored_rows(std::span<const std::string> fields,
                                        const segment::RowIds& rows) override {
    return columns(fields, &rows);
  }

  Result<event::EventBatch> stored_in_order(std::span<const std::string> fields,
                                            const query::RowMask& mask) override {
    if (takes_any_order() && mask.count() == rows()) return stored_all(fields);
    return stored_rows(fields, in_order(mask));
  }

 private:
  bool takes_any_order() const {
    const query::ScanRequest& request = scan_.request;
    return request.any_order && !request.limit && !request.thinning && !request.window;
  }

  // The usual case: all its indexes are wanted, and nothing has expired.
  bool is_all_visible(const event::Column& indexes) const {
    if (indexes.kind() != event::Kind::kDictionary || indexes.has_nulls()) return false;
    return std::ranges::all_of(indexes.dictionary()->string_values(), [&](std::string_view name) {
      return scan_.wants_index(name) && tail_.time_min_ns >= scan_.view.visible_from_ns(name);
    });
  }

  // Rows of the indexes wanted that have not expired. Neighbours mostly have the same index.
  void keep_visible(query::RowMask& mask) const {
    const event::ColumnPtr* indexes = events_->find(event::kIndex);
    if (indexes != nullptr && is_all_visible(**indexes)) return;
    std::optional<std::string_view> last;
    bool is_wanted = false;
    std::int64_t from_ns = 0;
    mask.filter([&](std::size_t row) {
      const event::ValueView index =
          indexes == nullptr ? event::ValueView() : (*indexes)->view(row);
      const std::string_view name =
          index.type() == event::Type::kString ? index.as_string() : "main";
      if (name != last) {
        last = name;
        is_wanted = scan_.wants_index(name);
        from_ns = scan_.view.visible_from_ns(name);
      }
      return is_wanted && times_[row] >= from_ns;
    });
  }

  // `some`: null for all rows.
  event::EventBatch columns(std::span<const std::string> fields,
                            const segment::RowIds* some) const {
    event::EventBatch batch(some == nullptr ? rows() : some->size());
    for (const std::string& field : fields) {
      if (field == kPartitionColumn) {
        batch.set(field, event::Column::constant(event::Value::integer(tail_.partition.value()),
                                                 batch.rows()));
      } else if (field == kOffsetColumn) {
        std::vector<std::int64_t> offsets(batch.rows());
        for (std::size_t i = 0; i < offsets.size(); ++i)
          offsets[i] =
              static_cast<std::int64_t>(tail_.base_offset + (some == nullptr ? i : (*some)[i]));
        batch.set(field, event::Column::ints(std::move(offsets)));
      } else if (const event::ColumnPtr* found = events_->find(field)) {
        batch.set(field, some == nullptr ? *found : event::take(*found, *some));
      }
    }
    return batch;
  }

  const storage::TailBatch& tail_;
  const storage::EventsPtr events_;
  const UnitScan& scan_;
  std::span<const std::int64_t> times_;
};

}  // namespace

Result<std::unique_ptr<UnitReader>> open_tail_reader(const Unit& unit, const UnitScan& scan,
                                                     UnitFindings& findings) {
  storage::EventsPtr events = TRY(findings.events(scan.findings_room, *unit.tail));
  if (events->find(event::kAttachedNames) == nullptr) hint_at_older_events(scan);
  return std::unique_ptr<UnitReader>(
      std::make_unique<TailReader>(*unit.tail, std::move(events), scan));
}

}  // namespace lynxdb::scan
