#include <algorithm>
#include <array>
#include <utility>

#include "query/engine/operators/operators.h"
#include "query/engine/rows/external_sort.h"
#include "query/engine/rows/ordinal.h"
#include "query/engine/rows/partition_files.h"
#include "query/engine/rows/row_spool.h"
#include "query/execution/budget_error.h"
#include "query/expression/nodes/field.h"
#include "query/groups/keys/key_table.h"

namespace lynxdb::query {
namespace {

constexpr std::string_view kDedupCommand = "dedup";
// The rest is for the tables of the passes that feed it.
constexpr std::size_t kLateShare = 4;

// A table reserves more than it usually holds.
std::size_t table_bytes_max(const Execution& execution) {
  return resident_bytes_max(execution) + resident_bytes_max(execution) / 2;
}

// Decides about rows in input order while its table of keys has room. Rows whose key is not in the
// full table are put off: they go to files by key, to be decided by a pass of their own.
class DedupPass {
 public:
  DedupPass(const spl2::DedupCommand& command, Execution& execution, unsigned depth)
      : command_(command),
        execution_(execution),
        depth_(depth),
        memory_(table_bytes_max(execution), &execution.memory),
        table_(memory_, counts_rows() ? sizeof(std::uint64_t) : 0) {}

  // The rows to keep. Puts rows off only when it returns with put_off().
  Result<std::vector<std::uint32_t>> consume(const event::EventBatch& batch) {
    std::vector<std::uint32_t> kept;
    keys_.encode(resolve_fields(batch, command_.fields), batch.rows());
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
  base::MemoryBudget memory_;
  KeyTable table_;
  bool full_ = false;
  std::vector<std::uint64_t> seen_;  // Rows per key, if they are counted.
  RowKeys keys_;
  std::unique_ptr<PartitionFiles> files_;
};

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
    number_rows(batch, kOrdinalField, rows_);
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
  ExternalSort late_;
};

}  // namespace

OperatorPtr make_dedup(OperatorPtr input, const spl2::DedupCommand& command, Execution& execution) {
  return std::make_unique<DedupOperator>(std::move(input), command, execution);
}

}  // namespace lynxdb::query
