#include "query/scan/unit_filter.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "query/engine/transforms/scalar_condition.h"
#include "query/execution/expression_memory.h"
#include "query/execution/query_scopes.h"
#include "query/scan/attached_scan.h"
#include "storage/segment/chunk_body.h"

namespace lynxdb::scan {
namespace {

using query::RowMask;
using Join = query::RowCondition::Join;

// Where a row stands among those that a filter is asked about.
constexpr std::string_view kPlaceColumn = "\x01place";
// With fewer rows than one of so many in question, these are decoded alone.
constexpr std::size_t kSparseRows = 16;

class RowFilter {
 public:
  RowFilter(UnitReader& reader, const UnitScan& scan) : reader_(reader), scan_(scan) {}

  Result<> apply(const query::ScanFilter& filter, query::RowMask& mask) {
    filter_ = &filter;
    {
      const query::SearchTrial trial;
      RowMask before = mask;
      const Result<> applied = attempt(mask, /*is_exact=*/false);
      if (!query::SearchTrial::has_failed()) return applied;
      mask = std::move(before);
    }
    return attempt(mask, /*is_exact=*/true);
  }

 private:
  Result<> attempt(RowMask& mask, bool is_exact) {
    query::ExpressionMemory made(scan_.execution);
    is_exact_ = is_exact;
    const query::RowCondition* const condition = filter_->condition.get();
    const Result<> applied = condition == nullptr             ? transform(*filter_, mask)
                             : condition->join == Join::kNone ? test(*condition, mask)
                                                              : keep(*condition, mask);
    for (const std::string& field : std::exchange(lent_, {})) reader_.drop_windows(field);
    return applied ? made.check(filter_->keep->command()) : applied;
  }

  // Nesting is bounded by the parser.
  Result<> keep(const query::RowCondition& condition, query::RowMask& mask) {
    if (!mask.any()) return {};
    if (condition.reads_whole_texts && std::exchange(lends_, false)) {
      for (const std::string& field : std::exchange(lent_, {})) reader_.drop_windows(field);
      const Result<> kept = keep(condition, mask);
      lends_ = true;
      return kept;
    }
    if (condition.join == Join::kNone) {
      reader_.rule_out(condition, mask);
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
    if (condition.in_fields) return find_in_fields(condition, mask);
    if (!condition.is_word || !reader_.has_attached()) return test_fields(condition, mask);
    query::RowMask rest = mask;
    TRY(test_fields(condition, mask));
    rest.subtract(mask);
    return rest.any() ? find_attached(condition, std::move(rest), mask) : Result<>();
  }

  // Column by column, so that a dictionary is searched once and not for each row.
  Result<> find_attached(const query::RowCondition& word, query::RowMask rest,
                         query::RowMask& found) {
    if (!attached_) {
      const std::vector<std::string> names{std::string(event::kAttachedNames)};
      const event::EventBatch batch = TRY(reader_.read_all(names));
      attached_.emplace(*batch.fields().front().column);
      all_attached_ = !batch.fields().front().column->has_nulls();
    }
    const event::AttachedFields& attached = *attached_;
    if (!all_attached_) rest.filter([&](std::size_t row) { return !attached.of(row).empty(); });
    return segment::try_each(attached.names().size(), [&](std::size_t field) -> Result<> {
      RowMask hits = rest;
      TRY(keep_holding(word, attached.names()[field], hits));
      hits.filter([&](std::size_t row) { return std::ranges::count(attached.of(row), field) > 0; });
      found.unite(hits);
      rest.subtract(hits);
      return {};
    });
  }

  Result<> find_in_fields(const query::RowCondition& word, RowMask& mask) {
    const base::SubstringFinder finder(word.literals.front().front(), word.letter_case);
    const std::vector<std::string> fields = reader_.field_names();
    RowMask rest = mask;
    TRY(segment::try_each(fields.size(), [&](std::size_t i) -> Result<> {
      const std::optional<query::RowCondition> shown = word.in_fields(fields[i]);
      if (!shown) return {};
      RowMask hits = rest;
      if (!finder.contains(fields[i]))
        TRY(keep_holding(word, fields[i], hits));
      else if (const event::EventBatch named = TRY(reader_.read_all({&fields[i], 1}));
               named.field_count() > 0)
        query::keep_present(*named.fields().front().column, hits);
      if (shown->test != nullptr && hits.any()) TRY(test_fields(*shown, hits));
      rest.subtract(hits);
      return {};
    }));
    mask.subtract(rest);
    return {};
  }

  Result<> keep_holding(const query::RowCondition& word, const std::string& field, RowMask& mask) {
    if (!mask.any()) return {};
    const query::RowCondition in_field = word_in_field(word, field);
    reader_.rule_out(in_field, mask);
    return mask.any() ? test_fields(in_field, mask) : Result<>();
  }

  // `rows`: null for all.
  Result<event::EventBatch> read(std::span<const std::string> fields, const segment::RowIds* rows) {
    event::EventBatch batch =
        TRY(rows == nullptr ? reader_.read_all(fields) : reader_.read(fields, *rows));
    if (!names_attached_values(fields) || !reader_.has_attached()) return batch;
    // The parts of a long OR mostly ask about the same rows.
    segment::RowIds wanted = rows == nullptr ? segment::RowIds() : *rows;
    if (values_ == nullptr || wanted != values_rows_) {
      TRY(add_attached_values(reader_, rows, batch));
      values_ = *batch.find(event::kAttachedValues);
      values_rows_ = std::move(wanted);
    }
    batch.set(event::kAttachedValues, values_);
    return batch;
  }

  // Labels have few values. If these all pass or all fail, the rows need not be read.
  Result<event::EventBatch> combinations(std::span<const std::string> fields) {
    // Thinning does not judge each row by itself.
    const bool thins = scan_.request.thinning && filter_ == &*scan_.request.thinning;
    if (thins || is_exact_ || names_attached_values(fields)) return event::EventBatch();
    return reader_.combinations(fields);
  }

  Result<> test_fields(const query::RowCondition& condition, query::RowMask& mask) {
    TRY(scan_.execution.cancellation.check());
    query::RowMask passing(mask.rows(), false);
    if (!is_exact_) TRY(reader_.settle(condition, mask, passing));
    if (const event::EventBatch values = TRY(combinations(condition.fields)); values.rows() > 0) {
      RowMask kept(values.rows(), true);
      condition.test->filter(values, kept);
      if (kept.count() == values.rows()) passing.unite(mask);
      if (kept.count() == values.rows() || !kept.any()) mask.keep_stretch(0, 0);
    }
    const std::size_t count = mask.count();
    if (count > 0) TRY(use_windows(condition.fields, count));
    if (count == mask.rows() ||
        (!is_exact_ && count * kSparseRows > mask.rows() && reader_.is_cheap(condition.fields))) {
      condition.test->filter(TRY(read(condition.fields, nullptr)), mask);
    } else if (count > 0) {
      const segment::RowIds rows = reader_.in_order(mask);
      query::RowMask kept(rows.size(), true);
      condition.test->filter(TRY(read(condition.fields, &rows)), kept);
      mask.keep_stretch(0, 0);
      for (const std::uint32_t place : kept.selected()) mask.set(rows[place]);
    }
    mask.unite(passing);
    return {};
  }

  Result<> transform(const query::ScanFilter& filter, query::RowMask& mask) {
    if (const event::EventBatch values = TRY(combinations(filter.fields)); values.rows() > 0) {
      const std::size_t kept = TRY(filter.keep->apply(values)).rows();
      if (kept == 0) mask.keep_stretch(0, 0);
      if (kept == 0 || kept == values.rows()) return {};
    }
    const segment::RowIds rows = reader_.in_order(mask);
    TRY(use_windows(filter.fields, rows.size()));
    event::EventBatch batch = TRY(read(filter.fields, &rows));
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
      else if (lends_ && own != filter_->matched.end() && TRY(reader_.use_windows(*own, rows)))
        lent_.push_back(field);
    }
    return {};
  }

  UnitReader& reader_;
  const UnitScan& scan_;
  const query::ScanFilter* filter_ = nullptr;  // That is being applied.
  std::vector<std::string> lent_;              // Fields that are windows for it.
  bool lends_ = true;
  bool is_exact_ = false;  // Only the rows in question are looked at.
  std::optional<event::AttachedFields> attached_;
  bool all_attached_ = false;  // Every row has such fields.
  event::ColumnPtr values_;    // The attached values built last, and their rows (none: all).
  segment::RowIds values_rows_;
};

}  // namespace

void rule_out_rows(UnitReader& reader, const UnitScan& scan, query::RowMask& mask) {
  for (const query::ScanFilter& filter : scan.request.filters)
    if (filter.condition != nullptr && filter.condition->join == Join::kNone && mask.any())
      reader.rule_out(*filter.condition, mask);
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
