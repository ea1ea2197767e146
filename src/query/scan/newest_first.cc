#include "query/scan/newest_first.h"

#include <algorithm>
#include <utility>

namespace lynxdb::scan {
namespace {

struct TimedRow {
  std::int64_t time = 0;
  std::uint32_t row = 0;
};

std::vector<TimedRow> timed_rows(const event::EventBatch& batch) {
  std::vector<TimedRow> rows(batch.rows());
  const event::ColumnPtr* times = batch.find(event::kTime);
  const bool is_plain =
      times != nullptr && (*times)->kind() == event::Kind::kTimestamp && !(*times)->has_nulls();
  for (std::uint32_t row = 0; row < rows.size(); ++row) {
    rows[row].row = row;
    if (times != nullptr)
      rows[row].time = is_plain ? (*times)->int_values()[row] : (*times)->view(row).as_int();
  }
  return rows;
}

}  // namespace

// A natural merge sort.
std::vector<std::uint32_t> rows_newest_first(const event::EventBatch& batch) {
  const NewestFirst order(batch);
  const event::ColumnPtr* ranks = batch.find(kRankColumn);
  const auto rank_of = [&](std::uint32_t row) -> std::pair<std::int64_t, std::uint32_t> {
    const bool has_rank = ranks != nullptr && !(*ranks)->is_null(row);
    return {has_rank ? (*ranks)->view(row).as_int() : -1, row};
  };
  const auto is_before = [&](const TimedRow& a, const TimedRow& b) {
    if (a.time != b.time) return a.time > b.time;
    const int sign = NewestFirst::compare(order, a.row, order, b.row);
    return sign != 0 ? sign < 0 : rank_of(a.row) < rank_of(b.row);
  };
  std::vector<TimedRow> rows = timed_rows(batch);
  std::vector<std::ptrdiff_t> borders{0};
  for (auto at = rows.begin(); at != rows.end(); borders.push_back(at - rows.begin()))
    at = std::is_sorted_until(at, rows.end(), is_before);
  std::vector<TimedRow> merged(borders.size() > 2 ? rows.size() : 0);
  while (borders.size() > 2) {
    std::vector<std::ptrdiff_t> left{0};
    for (std::size_t i = 0; i + 1 < borders.size(); i += 2) {
      const auto middle = rows.begin() + borders[i + 1];
      left.push_back(borders[std::min(i + 2, borders.size() - 1)]);
      std::merge(rows.begin() + borders[i], middle, middle, rows.begin() + left.back(),
                 merged.begin() + borders[i], is_before);
    }
    rows.swap(merged);
    borders.swap(left);
  }
  std::vector<std::uint32_t> numbers(rows.size());
  std::ranges::transform(rows, numbers.begin(), &TimedRow::row);
  return numbers;
}

}  // namespace lynxdb::scan
