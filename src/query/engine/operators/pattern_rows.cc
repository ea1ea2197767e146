#include "query/engine/operators/pattern_rows.h"

#include <algorithm>
#include <deque>
#include <map>
#include <tuple>
#include <utility>

#include "data/patterns/exceptions.h"
#include "data/patterns/merge.h"
#include "query/engine/rows/row_spool.h"
#include "query/execution/budget_error.h"

namespace lynxdb::query {
namespace {

struct PatternTally {
  std::int64_t count = 0;
  event::Value first_seen;
  event::Value last_seen;
  event::Value sample;

  void add(const EventBatch& batch, std::size_t row) {
    count += batch.cell("count", row).as_int();
    const ValueView first = batch.cell("first_seen", row);
    if (first_seen.is_null() || (!first.is_null() && event::sort_compare(first, first_seen) < 0))
      first_seen = first.to_value();
    const ValueView last = batch.cell("last_seen", row);
    const ValueView text = batch.cell("sample", row);
    const int order = event::sort_compare(last, last_seen);
    if (order < 0 || (order == 0 && !sample.is_null() && text.as_string() <= sample.as_string()))
      return;
    last_seen = last.to_value();
    sample = text.to_value();
  }
};

struct PatternGroup {
  std::string key;
  std::vector<event::Value> values;
  // By pattern and root exception.
  std::map<std::pair<std::string_view, std::string>, PatternTally> tallies;

  Result<> write(RowSpool& out) const {
    std::vector<std::tuple<std::int64_t, std::string, const PatternTally*>> order;
    double total = 0;
    for (const auto& [pattern, tally] : tallies) {
      order.emplace_back(-tally.count, patterns::with_exception(pattern.first, pattern.second),
                         &tally);
      total += static_cast<double>(tally.count);
    }
    std::ranges::sort(order);
    for (const auto& [rank, pattern, found] : order) {
      const PatternTally& tally = *found;
      std::vector<ValueView> row(values.begin(), values.end());
      row.insert(row.end(), {ValueView::string(pattern), ValueView::integer(tally.count),
                             ValueView::floating(100 * static_cast<double>(tally.count) / total),
                             tally.first_seen, tally.last_seen, tally.sample});
      TRY(out.add(row));
    }
    return {};
  }
};

Result<OperatorPtr> rows_by_pattern(BatchSpool& rows, const patterns::Templates& templates,
                                    const spl2::PatternsCommand& command, Execution& execution) {
  auto out = std::make_unique<RowSpool>(command.columns(), execution, "patterns");
  PatternGroup group;
  std::string key;
  TRY(rows.finish());
  while (const std::optional<EventBatch> batch = TRY(rows.next())) {
    TRY(execution.cancellation.check());
    const auto keys = resolve_fields(*batch, command.by);
    for (std::size_t row = 0; row < batch->rows(); ++row) {
      const ValueView text = batch->cell("pattern", row);
      if (text.is_null()) continue;
      row_key(keys, row, key);
      if (key != group.key) {
        TRY(group.write(*out));
        group = {key, {}, {}};
        for (const event::ColumnPtr& column : keys) group.values.push_back(column->value(row));
      }
      const auto [head, exception] = patterns::split_exception(text.as_string());
      if (const auto found = templates.find(head); found != templates.end())
        group.tallies[{found->second.pattern, std::string(exception)}].add(*batch, row);
    }
  }
  TRY(group.write(*out));
  return OperatorPtr(std::move(out));
}

Result<OperatorPtr> add_samples(Operator& counted, const patterns::Templates& templates,
                                const spl2::PatternsCommand& command, Execution& execution,
                                const OpenSamples& open_samples) {
  BatchSpool rows(execution, "patterns");
  std::vector<std::int64_t> times;
  while (const std::optional<EventBatch> batch = TRY(counted.next())) {
    for (std::size_t row = 0; row < batch->rows(); ++row)
      times.push_back(batch->cell("last_seen", row).as_int());
    TRY(rows.add(*batch));
  }
  TRY(rows.finish());
  BatchSpool newest(execution, "patterns");
  const OperatorPtr read = times.empty() ? nullptr : TRY(open_samples(std::move(times)));
  while (const auto batch = read ? TRY(read->next()) : std::nullopt) TRY(newest.add(*batch));

  std::vector<std::string> names = command.by;
  names.emplace_back("pattern");
  std::map<std::string, event::Value> samples;
  base::MemoryReservation memory(execution.memory);
  std::string key;
  const OperatorPtr joined = TRY(rows_by_pattern(newest, templates, command, execution));
  while (const std::optional<EventBatch> batch = TRY(joined->next())) {
    if (!memory.resize(memory.bytes() + 2 * batch->memory_bytes()))
      return out_of_memory(execution.memory, "patterns");
    const auto keys = resolve_fields(*batch, names);
    for (std::size_t row = 0; row < batch->rows(); ++row) {
      row_key(keys, row, key);
      samples[key] = batch->cell("sample", row).to_value();
    }
  }
  const std::vector<std::string> columns = command.columns();
  auto out = std::make_unique<RowSpool>(columns, execution, "patterns");
  while (const std::optional<EventBatch> batch = TRY(rows.next())) {
    const auto keys = resolve_fields(*batch, names);
    for (std::size_t row = 0; row < batch->rows(); ++row) {
      row_key(keys, row, key);
      std::vector<ValueView> cells;
      for (const std::string& name : columns) cells.push_back(batch->cell(name, row));
      cells.back() = samples[key];
      TRY(out->add(cells));
    }
  }
  return OperatorPtr(std::move(out));
}

// Gives the memory that the new ones take.
std::size_t count_templates(const EventBatch& batch, patterns::Templates& templates) {
  std::size_t bytes = 0;
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    const ValueView text = batch.cell("pattern", row);
    if (text.is_null()) continue;
    // Exceptions take no part in merging, so different ones are never taken for a value.
    const auto [found, is_new] =
        templates.try_emplace(std::string(patterns::split_exception(text.as_string()).first));
    found->second.count += static_cast<std::uint64_t>(batch.cell("count", row).as_int());
    if (is_new) bytes += patterns::merge_bytes(found->first);
  }
  return bytes;
}

}  // namespace

Result<std::vector<OperatorPtr>> join_templates(const std::vector<OpenPipeline>& inputs,
                                                const spl2::PatternsCommand& command,
                                                Execution& execution,
                                                const OpenSamples& open_samples) {
  patterns::Templates templates;
  base::MemoryReservation memory(execution.memory);
  std::deque<BatchSpool> spools;
  for (const OpenPipeline& open : inputs) {
    const OperatorPtr input = TRY(open());
    BatchSpool& spool = spools.emplace_back(execution, "patterns");
    while (const std::optional<EventBatch> batch = TRY(input->next())) {
      const std::size_t bytes = memory.bytes() + count_templates(*batch, templates);
      if (!memory.resize(bytes)) TRY(spool.spill_all());
      if (!memory.resize(bytes)) return out_of_memory(execution.memory, "patterns");
      TRY(spool.add(*batch));
    }
  }
  TRY(patterns::merge(templates, command.similar, [&] { return execution.cancellation.check(); }));
  std::vector<OperatorPtr> results;
  for (BatchSpool& spool : spools)
    results.push_back(TRY(rows_by_pattern(spool, templates, command, execution)));
  if (open_samples)
    for (OperatorPtr& rows : results)
      rows = TRY(add_samples(*rows, templates, command, execution, open_samples));
  return results;
}

}  // namespace lynxdb::query
