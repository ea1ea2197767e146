// Stored events as Loki's entries: their stream labels, structured metadata and line.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "query/logql/labels/labels.h"
#include "query/logql/syntax/ast.h"

namespace lynxdb::logql {

// The default of the setting loki.labels.
std::vector<std::string> default_stream_labels();

// The column with the names and marks of attached fields, or null.
const event::Column* label_names_of(const event::EventBatch& batch);

// The labels of one batch, which must outlive it. Belongs to one thread.
class BatchLabels {
 public:
  virtual ~BatchLabels() = default;

  virtual bool matches_selector(std::size_t row) = 0;
  // Replaces `labels` with at least the wanted ones. They live as long as this object.
  virtual void read(std::size_t row, Labels& labels) = 0;
  // The line as it was sent. Requires that the batch has `_raw`.
  virtual std::string_view line(std::size_t row, event::Arena& arena) = 0;
  // Whether that may be a shipper's document around the real line (line_envelope.h).
  virtual bool may_be_envelope(std::size_t row) = 0;

  // Whether it came through Loki's push API, where an identical entry is a replay.
  virtual bool is_pushed(std::size_t row) = 0;
  // A hash of its line, labels, metadata, tenant and index. Requires Options::identifies.
  virtual std::uint64_t identity(std::size_t row) = 0;
};

// Immutable and thread-safe.
class EventLabels {
 public:
  struct Options {
    std::vector<Matcher> selector{};  // Its regular expressions must be valid.
    WantedLabels wanted{};
    std::vector<std::string> stream_labels{};  // Of events that have none recorded.
    bool only_stream_labels = false;           // No metadata is wanted.
    bool identifies = false;
  };
  static std::shared_ptr<const EventLabels> make(Options options);
  virtual ~EventLabels() = default;

  // What a source must deliver for of(), besides `_raw`. Events need not have any of these.
  virtual std::vector<std::string> fields() const = 0;
  virtual std::unique_ptr<BatchLabels> of(const event::EventBatch& batch) const = 0;
};

// SPL2 commands, each beginning with `|`, that let a scan skip events. They pass at least the
// events that match the selector and the line filters of `query`.
std::string prefilter_text(const LogQuery& query, std::span<const std::string> stream_labels);

}  // namespace lynxdb::logql
