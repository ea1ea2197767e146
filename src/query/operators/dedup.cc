#include <algorithm>
#include <array>
#include <utility>

#include "execution/budget_error.h"
#include "expression/nodes/field.h"
#include "groups/keys/group_table.h"
#include "groups/keys/key_table.h"
#include "query/operators/operators.h"
#include "query/rows/external_sort.h"
#include "query/rows/ordinal.h"
#include "query/rows/partition_files.h"

namespace lynxdb::query {
namespace {

constexpr std::string_view kDedupCommand = "dedup";
// The rest is for the tables of the passes that feed it.
constexpr std::size_t kLateShare = 4;
// After a batch in which few keys repeated.
constexpr std::size_t kBatchesBetweenTries = 32;

// Decides about rows in input order while its table of keys has room. Rows whose key is not in the
// full table are put off: they go to files by key, to be decided by a pass of their own.
class DedupPass {
 public:
  DedupPass(const spl2::DedupCommand& command, Execution& execution, unsigned depth)
      : command_(command),
        execution_(execution),
        depth_(depth),
        table_(execution.memory, counts_rows() ? sizeof(std::uint64_t) : 0) {}

  // The rows to keep. Puts rows off only when it returns with put_off().
  Result<std::vector<std::uint32_t>> consume(const event::EventBatch& batch) {
    std::vector<event::ColumnPtr> columns;
    for (const std::string& field : command_.fields) columns.push_back(resolve_field(batch, field));
    std::vector<std::uint32_t> kept;
    if (columns.size() == 1 && decide_by_dictionary(*columns[0], kept)) return kept;
    keys_.encode(columns, batch.rows());
    std::vector<std::uint32_t> undecided;
    std::array<std::uint32_t, kKeysAtOnce> known;
    std::array<KeyTable::Key, kKeysAtOnce> keys;
    for (std::uint32_t row = 0; row < batch.rows(); ++row) {
      if (row % kKeysAtOnce == 0)
        table_.find(keys_, row, std::span(known).first(std::min(kKeysAtOnce, batch.rows() - row)),
                    keys);
      const std::uint32_t found = known[row % kKeysAtOnce];
      const std::optional<KeyTable::Found> key =
          found != kNoCode ? KeyTable::Found{found, false} : find_or_add(keys[row % kKeysAtOnce]);
      if (!key)
        undecided.push_back(row);
      else if (counts_rows() ? seen_[key->index]++ < command_.count : key->inserted)
        kept.push_back(row);
    }
    if (!undecided.empty()) TRY(put_off(batch, undecided));
    return kept;
  }

  bool put_off() const { return files_ != nullptr; }
  std::unique_ptr<PartitionFiles> take_files() { return std::move(files_); }

 private:
  // To keep one row of each key, it is enough to know whether the key is new.
  bool counts_rows() const { return command_.count != 1; }

  // Looks up each entry instead of each row. False, with nothing done, unless all are known.
  bool decide_by_dictionary(const event::Column& column, std::vector<std::uint32_t>& kept) {
    if (column.kind() != event::Kind::kDictionary || column.null_bitmap().any() ||
        column.dictionary()->size() > column.size() / 2)
      return false;
    keys_.encode({&column.dictionary(), 1}, column.dictionary()->size());
    std::vector<std::uint32_t> indexes;
    for (std::size_t entry = 0; entry < keys_.size(); ++entry) {
      const std::optional<std::uint32_t> index = table_.find(KeyTable::Key::of(keys_.key(entry)));
      if (!index) return false;
      indexes.push_back(*index);
    }
    if (!counts_rows()) return true;
    for (std::uint32_t row = 0; row < column.size(); ++row)
      if (seen_[indexes[column.codes()[row]]]++ < command_.count) kept.push_back(row);
    return true;
  }

  // A key that was once put off must stay so, even if memory is free again: its first rows are in
  // the files.
  std::optional<KeyTable::Found> find_or_add(const KeyTable::Key& key) {
    if (full_) {
      const std::optional<std::uint32_t> index = table_.find(key);
      return index ? std::optional(KeyTable::Found{*index, false}) : std::nullopt;
    }
    const std::optional<KeyTable::Found> found = table_.find_or_insert(key);
    full_ = !found;
    if (found && found->inserted && counts_rows()) seen_.push_back(0);
    return found;
  }

  Result<> put_off(const event::EventBatch& batch, std::span<const std::uint32_t> rows) {
    if (files_ == nullptr) {
      if (depth_ == PartitionFiles::kDepthMax)
        return out_of_memory(execution_.memory, kDedupCommand);
      files_ = std::make_unique<PartitionFiles>(execution_, std::string(kDedupCommand), depth_);
    }
    return files_->add(batch, keys_, rows);
  }

  const spl2::DedupCommand& command_;
  Execution& execution_;
  unsigned depth_;
  KeyTable table_;
  bool full_ = false;
  std::vector<std::uint64_t> seen_;  // Rows per key, if they are counted.
  RowKeys keys_;
  std::unique_ptr<PartitionFiles> files_;
};

// The first `count` rows of each key in the batch: no others can be kept. Groups are found several
// times as fast as the keys of a pass, as long as they are few.
event::EventBatch without_repeats(event::EventBatch batch, const spl2::DedupCommand& command) {
  using event::Kind;
  std::vector<event::ColumnPtr> keys;
  for (const std::string& field : command.fields) {
    const Kind kind = keys.emplace_back(resolve_field(batch, field))->kind();
    if (kind == Kind::kList || kind == Kind::kMixed || kind == Kind::kFloat ||
        kind == Kind::kTimestamp)
      return batch;
  }
  GroupTable table(keys.size());
  std::vector<std::uint32_t> groups(batch.rows());
  table.assign(keys, 0, groups);
  std::vector<std::uint32_t> seen(table.size());
  std::vector<std::uint32_t> first;
  for (std::uint32_t row = 0; row < groups.size(); ++row) {
    if (std::cmp_greater_equal(seen[groups[row]], command.count)) continue;
    ++seen[groups[row]];
    first.push_back(row);
  }
  return first.size() == batch.rows() ? std::move(batch) : batch.take(first);
}

// Gives rows at once until the first row is put off; from there on, what is kept is collected and
// given in input order at the end.
class DedupOperator final : public Operator {
 public:
  DedupOperator(OperatorPtr input, const spl2::DedupCommand& command, Execution& execution)
      : input_(std::move(input)),
        command_(command),
        execution_(execution),
        pass_(std::make_unique<DedupPass>(command_, execution, 0)),
        late_({{kOrdinalField, false, {}}}, execution, std::string(kDedupCommand), kLateShare) {}

  Result<std::optional<event::EventBatch>> next() override {
    while (input_ != nullptr) {
      TRY(execution_.cancellation.check());
      std::optional<event::EventBatch> batch = TRY(input_->next());
      if (!batch) {
        input_.reset();
        TRY(decide_the_rest());
        break;
      }
      event::EventBatch kept = TRY(keep_now(*std::move(batch)));
      if (kept.rows() > 0) return std::optional(std::move(kept));
    }
    std::optional<event::EventBatch> batch = TRY(late_.next());
    if (batch) {
      batch->remove(kOrdinalField);
      batch->set_sequence(sequence_++);
    }
    return batch;
  }

 private:
  // Rows that can be given at once; none after rows were put off.
  Result<event::EventBatch> keep_now(event::EventBatch batch) {
    sequence_ = batch.sequence() + 1;
    set_ordinals(batch, kOrdinalField, rows_);
    rows_ += static_cast<std::int64_t>(batch.rows());
    if (batches_to_wait_ == 0) {
      const std::size_t all = batch.rows();
      batch = without_repeats(std::move(batch), command_);
      if (batch.rows() > all / 2) batches_to_wait_ = kBatchesBetweenTries;
    } else {
      --batches_to_wait_;
    }
    const std::vector<std::uint32_t> rows = TRY(pass_->consume(batch));
    event::EventBatch kept = rows.size() == batch.rows() ? std::move(batch) : batch.take(rows);
    if (!pass_->put_off()) {
      kept.remove(kOrdinalField);
      return kept;
    }
    TRY(late_.add(kept));
    return event::EventBatch();
  }

  Result<> decide_the_rest() {
    const std::unique_ptr<PartitionFiles> files = pass_->take_files();
    pass_.reset();  // Gives its memory to the passes over the files.
    if (files != nullptr) TRY(decide(*files, 1));
    return late_.finish();
  }

  // Depth is bounded by DedupPass.
  Result<> decide(PartitionFiles& files, unsigned depth) {
    TRY(files.finish());
    for (std::size_t p = 0; p < PartitionFiles::kPartitions; ++p) {
      std::unique_ptr<SpillFile> file = files.take(p);
      if (file == nullptr) continue;
      auto pass = std::make_unique<DedupPass>(command_, execution_, depth);
      while (std::optional<event::EventBatch> batch = TRY(file->next())) {
        TRY(execution_.cancellation.check());
        TRY(late_.add(batch->take(TRY(pass->consume(*batch)))));
      }
      file.reset();
      const std::unique_ptr<PartitionFiles> rest = pass->take_files();
      pass.reset();
      if (rest != nullptr) TRY(decide(*rest, depth + 1));
    }
    return {};
  }

  OperatorPtr input_;
  const spl2::DedupCommand command_;
  Execution& execution_;
  std::int64_t rows_ = 0;
  std::uint64_t sequence_ = 0;
  std::unique_ptr<DedupPass> pass_;
  std::size_t batches_to_wait_ = 0;  // Until without_repeats() is tried again.
  ExternalSort late_;
};

}  // namespace

OperatorPtr make_dedup(OperatorPtr input, const spl2::DedupCommand& command, Execution& execution) {
  return std::make_unique<DedupOperator>(std::move(input), command, execution);
}

}  // namespace lynxdb::query
