// Runs a selector and its stages over batches of events.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/result.h"
#include "query/engine/logql/arguments.h"
#include "query/engine/logql/stored_line.h"
#include "query/logql/stages/pipeline.h"
#include "query/logql/stored/event_labels.h"

namespace lynxdb::query {

// Immutable, and cheap to copy.
class EntryReader {
 public:
  struct Options {
    std::optional<logql::Unwrap> unwrap{};
    logql::Pipeline::Output output{};
    bool only_stream_labels = false;
  };

  // Of a command whose texts are the selector and the stages, and which may have `labels` and
  // `identify`.
  static Result<EntryReader> make(const LogqlArguments& arguments, Options options);
  // The same with its templates' clock set.
  Result<EntryReader> at(std::int64_t now_ns) const;

  // Events need not have any of them.
  std::vector<std::string> fields_read() const;
  // Those that labels come from.
  const std::vector<std::string>& label_fields() const { return parts_->label_fields; }
  // Whether all stages only filter or drop labels or have line_fields(), and nothing is unwrapped.
  bool stages_read_only_labels() const;
  bool reads_clock() const { return pipeline_->reads_clock(); }
  std::span<const logql::Stage> stages() const { return parts_->stages; }
  std::span<const std::string> stream_labels() const { return parts_->stream_labels; }
  std::span<const event::LineField> line_fields() const { return pipeline_->line_fields(); }
  // The rows that have this pseudo-field need no `_raw`. Empty: there are no line_fields().
  const std::string& known_lines_request() const { return parts_->known_lines_request; }

 private:
  friend class BatchEntries;
  struct Parts {
    std::vector<logql::Stage> stages{};
    Options options{};
    std::shared_ptr<const logql::EventLabels> labels{};
    std::vector<std::string> label_fields{};
    bool has_templates = false;
    std::vector<std::string> stream_labels{};
    std::string known_lines_request{};
    // If a number is unwrapped: the fields that it can come from, and those read for anything else.
    std::vector<std::string> unwrapped_fields{};
    std::vector<std::string> other_fields{};
  };

  static Result<> find_unwrapped_fields(const std::vector<logql::Matcher>& selector, Parts& parts);

  std::shared_ptr<const Parts> parts_;
  std::shared_ptr<const logql::Pipeline> pipeline_;
};

// The entries of one batch, which must outlive it, as must the reader. Belongs to one thread.
class BatchEntries {
 public:
  BatchEntries(const EntryReader& reader, const event::EventBatch& batch);

  std::optional<std::int64_t> time_of(std::size_t row) const {
    if (times_ == nullptr) return std::nullopt;
    if (has_plain_times_) return times_->int_values()[row];
    const event::ValueView time = times_->view(row);
    return time.type() == event::Type::kTimestamp ? std::optional(time.as_int()) : std::nullopt;
  }

  // Null if the row does not pass. The caller may change the entry, which lasts until the next
  // call.
  logql::Entry* run(std::size_t row);

  // See logql::BatchLabels.
  bool is_pushed(std::size_t row) const { return labels_->is_pushed(row); }
  std::uint64_t identity(std::size_t row) const { return labels_->identity(row); }

  // A number below the batch's rows for each row, such that run() gives the same labels for equal
  // numbers, and without unwrapped() the same value. Empty if that depends on the line or the time,
  // or would save little.
  std::vector<std::uint32_t> classes() const;
  // A column of plain_number()s that has the value of every entry, or null.
  const event::Column* unwrapped() const { return unwrapped_; }
  // Whether the selector matches a row whose line the parsers need.
  bool needs_lines();

 private:
  const EntryReader& reader_;
  const event::EventBatch& batch_;
  const std::unique_ptr<logql::BatchLabels> labels_;
  const event::Column* times_ = nullptr;
  bool has_plain_times_ = false;
  StoredLine stored_line_;
  const bool reads_line_;
  const event::Column* unwrapped_ = nullptr;
  logql::Entry entry_;
  event::Arena arena_;
};

}  // namespace lynxdb::query
