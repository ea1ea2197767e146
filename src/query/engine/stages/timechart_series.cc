#include "query/engine/stages/timechart_series.h"

#include <algorithm>

#include "platform/base/shortcuts.h"
#include "query/engine/operators/series_names.h"
#include "query/expression/nodes/nodes.h"

namespace lynxdb::query {

using event::Type;
using event::ValueView;

namespace {

const std::string kSeries = "series";
const std::string kTotal = "total";

// The exact sum of the cells of each series: it does not depend on their order.
std::shared_ptr<const AggregationSpec> totals_spec(std::uint64_t limit) {
  auto spec = std::make_shared<AggregationSpec>();
  spec->command = "timechart";
  // One more tells that there are others.
  if (limit != 0 && limit != FirstRows::kAll && base::is_enabled(base::Shortcut::kFirstGroups))
    spec->first_rows = {{{kTotal, true}}, limit + 1};
  spec->keys.push_back({make_field(kSeries), kSeries});
  spl2::Aggregate sum;
  sum.function = "sum";
  sum.output = kTotal;
  spec->calls.emplace_back();
  spec->calls.back().aggregate = sum;
  spec->calls.back().argument = make_field(kTotal);
  return spec;
}

}  // namespace

SeriesChoice::SeriesChoice(std::uint64_t limit, std::optional<std::vector<std::string>> only,
                           Execution& execution)
    : limit_(limit),
      only_(std::move(only)),
      execution_(execution),
      spec_(totals_spec(limit)),
      totals_(std::make_unique<PartialAggregation>(spec_, execution)) {}

Result<> SeriesChoice::add(const GroupSet& groups, const event::Column& cells) {
  const GroupTable& table = groups.table();
  std::string scratch;
  const KeyInterner& series = table.interner(1);
  event::ColumnBuilder texts;
  for (std::uint32_t code = 0; code < series.size(); ++code)
    texts.append_string(
        series.is_null(code) ? "" : series.value(code, Type::kString, scratch).as_string());
  const event::ColumnPtr all_names = event::flatten(texts.finish());
  for (std::uint32_t begin = 0; begin < table.size();) {
    std::vector<std::uint32_t> names;
    event::ColumnBuilder totals;
    for (; begin < table.size() && names.size() < kBatchRows; ++begin) {
      if (table.interner(0).is_null(table.code(0, begin))) continue;
      if (table.interner(1).is_null(table.code(1, begin))) {
        nulls_ = true;
        continue;
      }
      if (only_ && std::ranges::find(*only_, all_names->view(table.code(1, begin)).as_string()) ==
                       only_->end()) {
        rest_ = true;
        continue;
      }
      const ValueView number = to_number(cells.view(begin));
      names.push_back(table.code(1, begin));
      const bool counts = number.type() == Type::kInt || number.type() == Type::kFloat;
      totals.append(counts ? number : ValueView::integer(0));
    }
    event::EventBatch batch(names.size());
    batch.set(kSeries, event::Column::dictionary(std::move(names), all_names));
    batch.set(kTotal, totals.finish());
    TRY(totals_->consume(batch));
  }
  return {};
}

Result<std::optional<std::vector<SeriesChoice::Candidate>>> SeriesChoice::best(
    std::size_t columns_max) {
  std::vector<std::unique_ptr<PartialAggregation>> parts;
  parts.push_back(std::move(totals_));
  const OperatorPtr rows = merge_aggregation(spec_, std::move(parts), execution_);
  // A heap with the candidate that goes first on top. Rows come by name.
  const auto better = [](const Candidate& a, const Candidate& b) {
    const int order = event::sort_compare(a.total, b.total);
    return order != 0 ? order > 0 : a.place < b.place;
  };
  std::vector<Candidate> kept;
  std::uint64_t place = 0;
  while (const std::optional<event::EventBatch> batch = TRY(rows->next())) {
    for (std::size_t row = 0; row < batch->rows(); ++row) {
      kept.push_back({std::string(batch->fields()[0].column->view(row).as_string()),
                      batch->fields()[1].column->value(row), place++});
      std::push_heap(kept.begin(), kept.end(), better);
      if (limit_ != 0 && kept.size() > limit_) {
        std::pop_heap(kept.begin(), kept.end(), better);
        kept.pop_back();
        rest_ = true;
      }
      if (kept.size() > columns_max) return std::optional<std::vector<Candidate>>();
    }
  }
  std::sort(kept.begin(), kept.end(),
            [](const Candidate& a, const Candidate& b) { return a.place < b.place; });
  return std::optional(std::move(kept));
}

std::uint32_t SeriesChoice::add_column(std::string_view name) {
  names_.emplace_back(name);
  return static_cast<std::uint32_t>(names_.size() - 1);
}

Result<bool> SeriesChoice::choose(const spl2::TimechartCommand& command, std::size_t columns_max) {
  std::optional<std::vector<Candidate>> kept = TRY(best(columns_max));
  if (!kept) return false;
  const bool shows_nulls = nulls_ && command.use_null;
  const bool shows_rest = rest_ && command.use_other;
  std::string null_name = command.null_name.empty() ? "NULL" : command.null_name;
  std::string other_name = command.other_name.empty() ? "OTHER" : command.other_name;
  // Two columns of one name would be one in every output.
  if (shows_nulls && shows_rest && null_name == other_name) {
    null_name = "NULL";
    other_name = "OTHER";
  }
  // The periods of a comparison must name a series alike, though only one may have a rest.
  const bool reserves_other = shows_rest || (only_ && limit_ == 0 && command.use_other);
  for (const Candidate& candidate : *kept) {
    std::string name = candidate.name;
    // A lone NULL would be ambiguous. A lone OTHER is not: it has what no other column has.
    if ((command.use_null && is_spelled_like(name, null_name)) ||
        (reserves_other && is_spelled_like(name, other_name)))
      name += kSeriesValueSuffix;
    columns_.emplace(candidate.name, add_column(name));
  }
  if (shows_nulls) null_column_ = add_column(null_name);
  if (shows_rest) other_column_ = add_column(other_name);
  return true;
}

std::uint32_t SeriesChoice::column(const std::string& series) const {
  const auto found = columns_.find(series);
  return found == columns_.end() ? other_column_ : found->second;
}

}  // namespace lynxdb::query
