#include "scan/unit_filter.h"

#include <algorithm>
#include <utility>

#include "execution/expression_memory.h"

namespace lynxdb::scan {
namespace {

using Join = query::RowCondition::Join;

// Where a row stands among those that a filter is asked about.
constexpr std::string_view kPlaceColumn = "\x01place";
// With fewer rows than one of so many in question, these are decoded alone.
constexpr std::size_t kSparseRows = 16;

class RowFilter {
 public:
  RowFilter(UnitReader& reader, const UnitScan& scan) : reader_(reader), scan_(scan) {}

  Result<> apply(const query::ScanFilter& filter, query::RowMask& mask) {
    query::ExpressionMemory made(scan_.execution);
    filter_ = &filter;
    if (filter.condition == nullptr)
      TRY(transform(filter, mask));
    else if (filter.condition->join == Join::kNone)
      TRY(test(*filter.condition, mask));
    else
      TRY(keep(*filter.condition, mask));
    for (const std::string& field : std::exchange(lent_, {})) reader_.drop_windows(field);
    return made.check(filter.keep->command());
  }

 private:
  // Nesting is bounded by the parser.
  Result<> keep(const query::RowCondition& condition, query::RowMask& mask) {
    if (!mask.any()) return {};
    if (condition.join == Join::kNone) {
      TRY(reader_.rule_out(condition, mask));
      return test(condition, mask);
    }
    if (condition.join == Join::kAll) {
      for (const query::RowCondition& part : condition.parts) TRY(keep(part, mask));
      return {};
    }
    query::RowMask failing = mask;
    for (const query::RowCondition& part : condition.parts) {
      query::RowMask passing = failing;
      TRY(keep(part, passing));
      failing.subtract(passing);
    }
    if (condition.join == Join::kNot)
      mask = std::move(failing);
    else
      mask.subtract(failing);
    return {};
  }

  Result<> test(const query::RowCondition& condition, query::RowMask& mask) {
    TRY(scan_.execution.cancellation.check());
    query::RowMask passing(mask.rows(), false);
    TRY(reader_.settle(condition, mask, passing));
    const std::size_t count = mask.count();
    if (count > 0) TRY(use_windows(condition.fields, count));
    if (count == mask.rows() ||
        (count * kSparseRows > mask.rows() && reader_.is_cheap(condition.fields))) {
      condition.test->filter(TRY(reader_.read_all(condition.fields)), mask);
    } else if (count > 0) {
      const segment::RowIds rows = reader_.in_order(mask);
      query::RowMask kept(rows.size(), true);
      condition.test->filter(TRY(reader_.read(condition.fields, rows)), kept);
      mask.keep_stretch(0, 0);
      for (const std::uint32_t place : kept.selected()) mask.set(rows[place]);
    }
    mask.unite(passing);
    return {};
  }

  Result<> transform(const query::ScanFilter& filter, query::RowMask& mask) {
    const segment::RowIds rows = reader_.in_order(mask);
    TRY(use_windows(filter.fields, rows.size()));
    event::EventBatch batch = TRY(reader_.read(filter.fields, rows));
    batch.set(kPlaceColumn, event::Column::ints({rows.begin(), rows.end()}));
    batch = TRY(filter.keep->apply(std::move(batch)));
    mask.keep_stretch(0, 0);
    if (batch.rows() == 0) return {};
    const event::ColumnPtr* places = batch.find(kPlaceColumn);
    LYNXDB_CHECK(places != nullptr);
    for (const std::int64_t row : (*places)->int_values()) mask.set(static_cast<std::size_t>(row));
    return {};
  }

  // Those that will do for the whole pipeline stay; others are for this filter alone.
  Result<> use_windows(std::span<const std::string> fields, std::size_t rows) {
    const auto& of_pipeline = scan_.request.matched;
    for (const std::string& field : fields) {
      const auto lasting = std::ranges::find(of_pipeline, field, &query::MatchedField::field);
      const auto own = std::ranges::find(filter_->matched, field, &query::MatchedField::field);
      if (lasting != of_pipeline.end())
        TRY(reader_.use_windows(*lasting, rows));
      else if (own != filter_->matched.end() && TRY(reader_.use_windows(*own, rows)))
        lent_.push_back(field);
    }
    return {};
  }

  UnitReader& reader_;
  const UnitScan& scan_;
  const query::ScanFilter* filter_ = nullptr;  // That is being applied.
  std::vector<std::string> lent_;              // Fields that are windows for it.
};

}  // namespace

Result<> rule_out_rows(UnitReader& reader, const UnitScan& scan, query::RowMask& mask) {
  for (const query::ScanFilter& filter : scan.request.filters)
    if (filter.condition != nullptr && filter.condition->join == Join::kNone && mask.any())
      TRY(reader.rule_out(*filter.condition, mask));
  return {};
}

Result<> filter_rows(UnitReader& reader, const UnitScan& scan, query::RowMask& mask) {
  scan.counters.rows_read += mask.count();
  RowFilter filter(reader, scan);
  for (const query::ScanFilter* each : filters_by_cost(scan.request))
    if (mask.any()) TRY(filter.apply(*each, mask));
  return {};
}

Result<> thin_rows(UnitReader& reader, const UnitScan& scan, query::RowMask& mask) {
  return RowFilter(reader, scan).apply(*scan.request.thinning, mask);
}

}  // namespace lynxdb::scan
