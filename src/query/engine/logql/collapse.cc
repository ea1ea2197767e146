#include "query/engine/logql/collapse.h"

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "query/engine/logql/arguments.h"
#include "query/engine/logql/replay_search.h"
#include "query/engine/logql/scan_rows.h"
#include "query/engine/rows/batch_spool.h"
#include "query/execution/budget_error.h"

namespace lynxdb::query {
namespace {

// The slice's value is its mean if it has a variance, and otherwise its sum.
void subtract_surplus(const Surplus& surplus, bool has_variance, logql::Slice& slice) {
  const auto all = static_cast<double>(slice.count);
  const auto copies = static_cast<double>(surplus.count);
  slice.count -= surplus.count;
  if (!has_variance) {
    slice.value -= surplus.sum;
  } else if (slice.variance > 0) {
    const double shift = (slice.value - surplus.mean()) * copies / (all - copies);
    const double within = ((slice.variance * all) - surplus.squares) / (all - copies);
    slice.variance = std::max(within - (shift * shift * all / copies), 0.0);
    slice.value += shift;
  }
}

class CollapsedGroups final : public Operator {
 public:
  CollapsedGroups(OperatorPtr input, Rereading scan)
      : input_(std::move(input)),
        scan_(std::move(scan)),
        groups_(scan_.execution, "LogQL"),
        memory_(scan_.execution.memory) {}

  Result<std::optional<event::EventBatch>> next() override {
    if (input_ != nullptr) TRY(read_all());
    std::optional<event::EventBatch> batch = TRY(groups_.next());
    if (batch && !surplus_.empty()) correct(*batch);
    return batch;
  }

 private:
  Result<> read_all() {
    ScanRecords records;
    base::MemoryReservation runs_memory(scan_.execution.memory);
    while (const std::optional<event::EventBatch> batch = TRY(input_->next())) {
      const std::vector<std::uint32_t> others = take_records(*batch, records);
      if (!runs_memory.resize((records.runs.capacity() * sizeof(SampleRun)) +
                              (records.marked.capacity() * sizeof(MarkedCopies))))
        return out_of_memory(scan_.execution.memory, "LogQL");
      if (!others.empty())
        TRY(groups_.add(others.size() == batch->rows() ? *batch : batch->take(others)));
    }
    input_.reset();
    // Files have no order by time, and standard input cannot be read again.
    if (scan_.options.newest_first) surplus_ = TRY(find_replays(records, scan_, memory_));
    return groups_.finish();
  }

  // Returns the rows that are groups of samples.
  static std::vector<std::uint32_t> take_records(const event::EventBatch& batch,
                                                 ScanRecords& records) {
    const ScanGroupCells cells(batch);
    std::vector<std::uint32_t> others;
    for (std::uint32_t row = 0; row < batch.rows(); ++row) {
      const std::string_view labels = cells.labels(row);
      if (!labels.starts_with(kPackedAs<SampleRun>) && !labels.starts_with(kPackedAs<MarkedCopies>))
        others.push_back(row);
      // Batches with the same records have become one group.
      const auto batches = static_cast<std::uint32_t>(cells.integer(ScanColumn::kRows, row));
      for (const MarkedCopies& one : unpack_records<MarkedCopies>(labels))
        records.marked.push_back({one.period, one.group,
                                  logql::saturated(logql::WideNs{one.count} * batches),
                                  one.sum * batches});
      for (SampleRun run : unpack_records<SampleRun>(labels)) {
        run.digest *= batches;
        run.samples *= batches;
        run.ties += batches - 1;
        records.runs.push_back(run);
      }
    }
    return others;
  }

  void correct(event::EventBatch& batch) const {
    using enum ScanColumn;
    const ScanGroupCells cells(batch);
    std::array<event::ColumnBuilder, 3> columns;
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      logql::Slice slice{cells.integer(kEnd, row), cells.integer(kRows, row),
                         cells.number(kSummary, row), cells.number(kVariance, row)};
      const auto surplus = surplus_.find(
          sample_group(base::xxh3(cells.labels(row)), slice.end_ns, cells.integer(kBits, row)));
      // A partial result may lack the samples that were found to be copies.
      if (surplus != surplus_.end() && surplus->second.count < slice.count)
        subtract_surplus(surplus->second, !cells.at(kVariance, row).is_null(), slice);
      columns[0].append_int(slice.count);
      columns[1].append_float(slice.value);
      columns[2].append_float(slice.variance);
    }
    const std::vector<std::string> names = scan_group_columns();
    for (std::size_t i = 0; i < columns.size(); ++i)
      batch.set(names[static_cast<std::size_t>(kRows) + i], columns[i].finish(), true);
  }

  OperatorPtr input_;
  const Rereading scan_;
  BatchSpool groups_;
  base::MemoryReservation memory_;
  SurplusByGroup surplus_;
};

class LogqlCollapseCommand final : public LogqlCommand {
 public:
  using LogqlCommand::LogqlCommand;

  spl2::Traits traits() const override { return spl2::UsualTraits::kReshapes; }
  // Only for checking: a running query uses make_logql_collapse().
  Result<OperatorPtr> build_operator(OperatorPtr input, const CompileContext& /*context*/,
                                     Execution& /*execution*/) const override {
    return input;
  }
};

bool parse_logql_collapse(spl2::Context& context, std::string_view word,
                          std::vector<spl2::Command>& commands) {
  return parse_logql_command(context, word, 0, {}, make_plain_command<LogqlCollapseCommand>,
                             commands);
}

}  // namespace

bool is_logql_collapse(const spl2::Command& command) {
  return dynamic_cast<const LogqlCollapseCommand*>(find_descriptor(command)) != nullptr;
}

OperatorPtr make_logql_collapse(OperatorPtr groups, Rereading scan) {
  return std::make_unique<CollapsedGroups>(std::move(groups), std::move(scan));
}

extern constexpr CommandWords kLogqlCollapseWords = {
    {"logql_collapse", parse_logql_collapse, false, "", "",
     "counts replayed entries once in the groups of a LogQL query"},
};

}  // namespace lynxdb::query
