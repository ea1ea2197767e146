#include "storage/segment/summary/summary.h"

#include <algorithm>
#include <map>
#include <utility>

#include "data/event/attached_fields.h"
#include "platform/base/shortcuts.h"
#include "storage/segment/segment_head.h"
#include "storage/segment/segment_reader.h"
#include "storage/segment/segment_writer.h"
#include "storage/segment/summary/row_group_table.h"
#include "storage/segment/summary/table_choice.h"
#include "storage/segment/summary/table_codec.h"

namespace lynxdb::segment {
namespace summary {
namespace {

constexpr std::uint64_t kTableBytesMax = 8U << 20U;

// A merge cannot bring back a label that one of its inputs dropped, so small segments, which will
// be merged, may spend a larger share.
std::size_t table_budget(std::uint64_t data_bytes) {
  constexpr std::uint64_t kSmallBudgetBytes = 48U << 10U;
  if (base::is_forced(base::Shortcut::kSummaries)) return kTableBytesMax;
  return std::clamp(data_bytes / 80, std::min(data_bytes / 32, kSmallBudgetBytes), kTableBytesMax);
}

Result<Table> read_checked_table(const SegmentHead& head, const StoredTable& stored,
                                 RowGroups row_groups) {
  TableReader reader = TRY(TableReader::fetch(stored, *head.source()));
  Table table = TRY(reader.read_table());
  for (const Label& label : table.labels) TRY(unpack_values(label.values, {}));
  const Footer& footer = head.footer();
  std::vector<std::uint64_t> missing(footer.row_groups.size());
  for (std::size_t i = 0; i < missing.size(); ++i)
    missing[row_groups == RowGroups::kKeep ? i : 0] += footer.row_groups[i].rows;
  const Error mismatch{ErrorCode::kCorruption, "the summary does not match the row groups"};
  for (const Cell& cell : table.cells) {
    if (cell.row_group >= missing.size()) return mismatch;
    missing[cell.row_group] -= cell.events;
  }
  if (std::ranges::any_of(missing, [](std::uint64_t rows) { return rows != 0; })) return mismatch;
  return table;
}

// An input's table is added whole when its first row group is copied. Cells therefore name their
// row groups by an index into `outputs_`, and those of unused row groups are removed at the end.
class SummaryWriter final : public SectionWriter {
 public:
  explicit SummaryWriter(SummaryParts parts) : has_given_up_(!parts.tables) {
    if (parts.copies) finder_.emplace();
  }

  void begin_stripe() override {
    if (finder_) finder_->begin_stripe();
  }

  Result<> add(std::size_t row_group, const event::EventBatch& batch) override {
    const std::vector<std::uint32_t> copies =
        finder_ ? finder_->add(batch) : std::vector<std::uint32_t>();
    if (has_given_up_) return {};
    append(table_of_row_group(batch, next_index(), copies, table_, history_), batch.rows());
    outputs_.push_back(static_cast<std::uint32_t>(row_group));
    return {};
  }

  Result<bool> copy(std::size_t row_group, const std::shared_ptr<const SegmentReader>& reader,
                    std::size_t input_row_group) override {
    const auto [found, is_new] = inputs_.try_emplace(reader);
    Input& input = found->second;
    if (is_new) {
      // A damaged summary is rebuilt from the events.
      Result<> added = add_input(*reader->head(), input);
      if (!added && added.error().code != ErrorCode::kCorruption) return std::move(added).error();
    }
    if (finder_ && input.may_have_pushed && !input.copies) return false;
    if (!has_given_up_ && !copy_cells(row_group, input, reader->footer(), input_row_group))
      return false;
    if (finder_ && input.may_have_pushed && input.copies)
      TRY(finder_->copy(*reader, input_row_group, *input.copies));
    return true;
  }

  Result<std::string> finish(ByteSink& sink, const Footer& footer,
                             std::uint64_t data_bytes) override {
    const std::vector<Table> tables = final_tables(footer, data_bytes);
    std::optional<CopyTimes> copies;
    if (finder_ && footer.column_named(event::kAttachedNames)) copies = finder_->finish();
    if (tables.empty() && !copies) return std::string();
    EncodedSummary encoded = encode_summary(tables, footer, copies);
    TRY(sink.append(encoded.bytes));
    return std::move(encoded.directory);
  }

 private:
  struct Input {
    std::optional<std::uint32_t> first_index;  // Unset: it has no usable tables.
    NameSet labels;
    bool may_have_pushed = true;
    std::optional<CopyTimes> copies;
  };

  bool copy_cells(std::size_t row_group, const Input& input, const Footer& footer,
                  std::size_t input_row_group) {
    if (!input.first_index) return false;
    std::uint32_t& output = outputs_[*input.first_index + input_row_group];
    if (output != event::kNoRow) return false;
    output = static_cast<std::uint32_t>(row_group);
    for (const ColumnChunk& chunk : footer.row_groups[input_row_group].columns)
      if (!input.labels.contains(footer.columns[chunk.column]))
        history_.dropped.insert(footer.columns[chunk.column]);
    return true;
  }

  std::vector<Table> final_tables(const Footer& footer, std::uint64_t data_bytes) {
    if (has_given_up_ || footer.rows < summary_rows_min() || footer.rows > UINT32_MAX) return {};
    for (Cell& cell : table_.cells) cell.row_group = outputs_[cell.row_group];
    std::erase_if(table_.cells, [](const Cell& cell) { return cell.row_group == event::kNoRow; });
    std::erase_if(table_.labels, [&](const Label& label) {
      return history_.dropped.contains(label.name) || !footer.column_named(label.name);
    });
    shrink_to(table_budget(data_bytes));
    if (has_given_up_) return {};
    std::vector<Table> tables = with_rollups(std::move(table_), history_.stream_labels);
    for (Table& table : tables) table.sort();
    return tables;
  }

  std::uint32_t next_index() const { return static_cast<std::uint32_t>(outputs_.size()); }

  Result<> add_input(const SegmentHead& head, Input& input) {
    const Directory directory = TRY(decode_directory(head.footer()));
    input.may_have_pushed = directory.may_have_pushed;
    input.copies = directory.copies;
    if (has_given_up_ || directory.tables.empty() ||
        (finder_ && input.may_have_pushed && !input.copies))
      return {};
    Table table = TRY(read_checked_table(head, directory.tables.front(), RowGroups::kKeep));
    for (Cell& cell : table.cells) cell.row_group += next_index();
    for (const Label& label : table.labels) input.labels.insert(label.name);
    input.first_index = next_index();
    outputs_.resize(outputs_.size() + head.footer().row_groups.size(), event::kNoRow);
    history_.stream_labels.merge(ListedNames(table.find(event::kAttachedNames)).stream_labels);
    append(std::move(table), head.footer().rows);
    return {};
  }

  // The budget is not known yet. A generous guess bounds the memory, and ends hopeless work early.
  void append(Table table, std::uint64_t rows) {
    constexpr std::uint64_t kAllowanceBytes = 64U << 10U;
    rows_ += rows;
    estimated_bytes_ += table.estimated_bytes();
    table_.append(std::move(table));
    std::erase_if(table_.labels,
                  [&](const Label& label) { return history_.dropped.contains(label.name); });
    const std::size_t limit = std::min(kTableBytesMax, kAllowanceBytes + (rows_ / 2));
    if (estimated_bytes_ > limit + (limit / 4) || table_.labels.size() > kLabelsMax ||
        table_.sets > kSetsMax + (kSetsMax / 4))
      shrink_to(limit);
  }

  void shrink_to(std::size_t bytes_max) {
    NameSet lost;
    for (const Label& label : table_.labels) lost.insert(label.name);
    std::optional<Table> fitted = fit_table(std::move(table_), history_.stream_labels, bytes_max);
    has_given_up_ = !fitted;
    table_ = std::move(fitted).value_or(Table());
    for (const Label& label : table_.labels) lost.erase(label.name);
    history_.dropped.merge(lost);
    estimated_bytes_ = table_.estimated_bytes();
  }

  std::optional<CopyFinder> finder_;
  Table table_;
  LabelHistory history_;
  std::vector<std::uint32_t> outputs_;  // Row groups of the new segment, or kNoRow.
  std::map<std::shared_ptr<const SegmentReader>, Input> inputs_;
  std::uint64_t rows_ = 0;
  std::size_t estimated_bytes_ = 0;
  bool has_given_up_;  // On the tables.
};

}  // namespace
}  // namespace summary

std::uint64_t summary_rows_min() { return base::threshold_of(base::Shortcut::kSummaries, 16'384); }

std::unique_ptr<SectionWriter> make_summary_writer(SummaryParts parts) {
  return std::make_unique<summary::SummaryWriter>(parts);
}

Result<> check_summary(const SegmentHead& head) {
  using enum summary::RowGroups;
  const summary::Directory directory = TRY(summary::decode_directory(head.footer()));
  for (std::size_t i = 0; i < directory.tables.size(); ++i)
    TRY(summary::read_checked_table(head, directory.tables[i], i == 0 ? kKeep : kMerge));
  if (directory.streams.size != 0)
    TRY(summary::read_stream_times(directory.streams, head.footer(), *head.source()));
  return {};
}

}  // namespace lynxdb::segment
