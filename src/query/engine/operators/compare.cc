#include "query/engine/operators/compare.h"

#include <algorithm>
#include <map>
#include <span>
#include <utility>

#include "query/engine/operators/neighbourhoods.h"
#include "query/engine/rows/missing_cells.h"
#include "query/engine/rows/row_spool.h"
#include "query/execution/budget_error.h"

namespace lynxdb::query {
namespace {

using event::EventBatch;
using event::kNoRow;
using event::Type;
using event::ValueView;

ValueView change_between(ValueView previous, ValueView current) {
  current = event::to_number(current);
  previous = event::to_number(previous);
  if (current.is_null() || previous.is_null()) return {};
  std::int64_t whole = 0;
  if (current.type() == Type::kInt && previous.type() == Type::kInt &&
      !__builtin_sub_overflow(current.as_int(), previous.as_int(), &whole))
    return ValueView::integer(whole);
  const auto real = [](ValueView value) {
    return value.type() == Type::kInt ? static_cast<double>(value.as_int()) : value.as_float();
  };
  return ValueView::floating(real(current) - real(previous));
}

class SideBySide {
 public:
  SideBySide(const Pairing& pairing, Execution& execution)
      : pairing_(pairing), execution_(execution), memory_(execution.memory) {}

  Result<OperatorPtr> run(const OpenPipeline& current, const OpenPipeline& previous) {
    std::vector<EventBatch> batches;
    const std::uint32_t current_rows = TRY(read(current, {}, batches));
    const std::size_t current_batches = batches.size();
    TRY(read(previous, pairing_.shift, batches));
    if (pairing_.series_max != 0 && may_lack_series(batches, current_batches)) return OperatorPtr();
    MissingCells missing;
    for (const EventBatch& batch : batches) missing.add(batch);
    if (!memory_.resize(memory_.bytes() + missing.bytes()))
      return out_of_memory(execution_.memory, "compare");
    rows_ = event::concat(std::exchange(batches, {}));
    auto out = std::make_unique<RowSpool>(choose_columns(), execution_, "compare");
    const auto keys = resolve_fields(rows_, pairing_.keys);
    std::multimap<std::string, std::uint32_t> earlier;
    std::string key;
    for (const bool is_displaced : {false, true})
      for (std::uint32_t row = current_rows; row < rows_.rows(); ++row) {
        if (is_displaced_[row] != is_displaced) continue;
        row_key(keys, row, key);
        earlier.emplace(key, row);
      }
    std::vector<bool> is_paired(rows_.rows());
    for (std::uint32_t row = 0; row < current_rows; ++row) {
      row_key(keys, row, key);
      const auto found = earlier.lower_bound(key);
      const std::uint32_t partner =
          found != earlier.end() && found->first == key ? earlier.extract(found).mapped() : kNoRow;
      if (partner != kNoRow) is_paired[partner] = true;
      TRY(write(row, partner, *out));
    }
    for (std::uint32_t row = current_rows; row < rows_.rows(); ++row)
      if (!is_paired[row]) TRY(write(kNoRow, row, *out));
    return OperatorPtr(std::move(out));
  }

 private:
  struct Output {
    const event::Column* values;
    bool is_compared;
    bool is_count;
    bool outlives;  // A row that is gone shows its earlier value.

    ValueView at(std::uint32_t row) const {
      const ValueView value = row == kNoRow ? ValueView() : values->view(row);
      return value.is_null() && is_count ? ValueView::integer(0) : value;
    }
  };

  bool is_key(std::string_view name) const { return std::ranges::contains(pairing_.keys, name); }

  Result<std::uint32_t> read(const OpenPipeline& open, const TimeShift& shift,
                             std::vector<EventBatch>& batches) {
    constexpr std::size_t kKeyBytes = 96;
    const OperatorPtr input = TRY(open());
    std::uint32_t rows = 0;
    while (std::optional<EventBatch> batch = TRY(input->next())) {
      if (!memory_.resize(memory_.bytes() + 2 * batch->memory_bytes() + kKeyBytes * batch->rows()))
        return out_of_memory(execution_.memory, "compare");
      const std::size_t first = is_displaced_.size();
      is_displaced_.resize(first + batch->rows());
      for (const std::string& key : pairing_.keys) {
        const event::ColumnPtr* times = batch->find(key);
        if (times == nullptr || (*times)->kind() != event::Kind::kTimestamp) continue;
        std::vector<std::int64_t> moved;
        for (const std::int64_t ns : (*times)->int_values()) {
          if (shift.earlier(shift.later(ns)) != ns) is_displaced_[first + moved.size()] = true;
          moved.push_back(shift.later(ns));
        }
        batch->set(key, event::Column::timestamps(std::move(moved), (*times)->null_bitmap()));
      }
      rows += static_cast<std::uint32_t>(batch->rows());
      batches.push_back(event::compact(*batch));
    }
    return rows;
  }

  bool may_lack_series(std::span<const EventBatch> batches, std::size_t current_batches) const {
    std::set<std::string> now;
    std::set<std::string> before;
    for (std::size_t i = 0; i < batches.size(); ++i)
      for (const event::Field& field : batches[i].fields())
        if (field.name != event::kTime) (i < current_batches ? now : before).insert(field.name);
    return now != before && std::max(now.size(), before.size()) >= pairing_.series_max;
  }

  static bool has_numbers(const event::Column& column) {
    for (std::size_t row = 0; row < column.size(); ++row)
      if (column.view(row).type() == Type::kInt || column.view(row).type() == Type::kFloat)
        return true;
    return false;
  }

  std::vector<std::string> choose_columns() {
    std::vector<std::string> names;
    std::vector<std::string> added;
    for (const std::size_t i : event::print_order(rows_)) {
      const std::string& name = names.emplace_back(rows_.fields()[i].name);
      const event::Column& values = *rows_.fields()[i].column;
      const bool is_number = !is_key(name) && has_numbers(values);
      const bool is_compared = is_number && (!pairing_.is_of_patterns || name == "count");
      outputs_.push_back({&values, is_compared,
                          is_number && (pairing_.all_are_counts || pairing_.counts.contains(name)),
                          is_key(name) || (pairing_.is_of_patterns && !is_number)});
      const std::string suffix = pairing_.is_of_patterns ? "" : "_" + name;
      if (is_compared) added.insert(added.end(), {"previous" + suffix, "change" + suffix});
    }
    added.emplace_back("state");
    // `stats count by state | compare 1d` keeps its key.
    for (const std::string& name : added)
      names.push_back(rows_.find(name) == nullptr ? name : "compare_" + name);
    return names;
  }

  Result<> write(std::uint32_t current, std::uint32_t previous, RowSpool& out) const {
    TRY(execution_.cancellation.check());
    std::vector<ValueView> row;
    for (const Output& column : outputs_)
      row.push_back(column.at(current == kNoRow && column.outlives ? previous : current));
    std::string_view state = current == kNoRow ? "gone" : previous == kNoRow ? "new" : "";
    for (const Output& column : outputs_) {
      if (!column.is_compared) continue;
      const ValueView now = column.at(current);
      const ValueView before = column.at(previous);
      row.insert(row.end(), {before, change_between(before, now)});
      const int order = event::sort_compare(now, before);
      if (state.empty())
        state = order == 0         ? "same"
                : now.is_null()    ? "gone"
                : before.is_null() ? "new"
                : order > 0        ? "up"
                                   : "down";
    }
    row.push_back(ValueView::string(state.empty() ? "same" : state));
    return out.add(row);
  }

  const Pairing& pairing_;
  Execution& execution_;
  base::MemoryReservation memory_;
  EventBatch rows_;  // The current ones, then the earlier ones.
  // Of each: its hour is one that the later day lacks, so it comes second to the hour it fell on.
  std::vector<bool> is_displaced_;
  std::vector<Output> outputs_;
};

}  // namespace

std::int64_t TimeShift::moved(std::int64_t time_ns, std::int64_t by_ns) const {
  constexpr std::int64_t kSecondNs = 1'000'000'000;
  constexpr std::int64_t kDaySeconds = 86'400;
  if (zone.is_fixed() || by_ns == 0 || by_ns % (kDaySeconds * kSecondNs) != 0)
    return shifted_time(time_ns, by_ns);
  const std::int64_t utc_s = time_ns / kSecondNs - (time_ns % kSecondNs < 0 ? 1 : 0);
  std::int64_t local_s = utc_s + zone.offset_at(time_ns);
  // Where clocks skip midnight, the day begins later.
  const std::int64_t midnight_s = local_s - (local_s % kDaySeconds + kDaySeconds) % kDaySeconds;
  if (zone.utc_of_local(midnight_s) == utc_s) local_s = midnight_s;
  const std::int64_t by_s = by_ns / kSecondNs;
  return shifted_time(shifted_time(time_ns, by_ns),
                      (zone.utc_of_local(local_s + by_s) - utc_s - by_s) * kSecondNs);
}

Result<OperatorPtr> compare_answers(const OpenPipeline& current, const OpenPipeline& previous,
                                    const Pairing& pairing, Execution& execution) {
  return SideBySide(pairing, execution).run(current, previous);
}

}  // namespace lynxdb::query
