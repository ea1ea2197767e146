// The stages of a log query, compiled to run on one line at a time.
//
// `json`, `logfmt` and `unpack` read at most 10,000 fields of a line, and `json` at most 100 levels
// of objects, whose joined names have at most 1,024 bytes. Beyond that they set the error labels.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include "data/event/column.h"
#include "data/event/line_fields.h"
#include "platform/base/result.h"
#include "query/logql/labels/labels.h"
#include "query/logql/syntax/ast.h"

namespace lynxdb::logql {

// A line on its way through the stages.
struct Entry {
  std::int64_t time_ns = 0;
  std::string_view line{};
  Labels labels{};
  double value = 0;             // Set by `unwrap`.
  std::string_view envelope{};  // A shipper's JSON around the line, which `json` reads too.
  // Unless it is empty, the values of Pipeline::line_fields(), which then stand in for the line.
  std::span<const std::optional<std::string_view>> line_fields{};
};

// Immutable and thread-safe.
class Pipeline {
 public:
  // What the caller reads of an entry afterwards; the rest may be missing or wrong, as stages skip
  // the work that only it needs. This goes for the error labels too: name them to get them.
  struct Output {
    WantedLabels labels{};
    bool reads_line = true;
    // As in Loki's aggregations, JSON that breaks off after all fields that are read is no error,
    // unless a stage reads the error labels.
    bool accepts_cut_json = false;
  };

  // `unwrap` may be null. Errors: kParse, with the place of the stage.
  static Result<std::shared_ptr<const Pipeline>> compile(std::span<const Stage> stages,
                                                         const Unwrap* unwrap, const Output& output,
                                                         std::int64_t now_ns);
  virtual ~Pipeline() = default;

  // False if the entry is dropped. New texts borrow from `arena`, the line or this pipeline.
  // `unwrap` removes its label, unless Output::labels names it.
  virtual bool run(Entry& entry, event::Arena& arena) const = 0;

  // What an entry must bring for run() and for the output. This includes the labels that could
  // clash with a parsed one.
  virtual const WantedLabels& labels_read() const = 0;
  virtual bool reads_line() const = 0;
  // If there are any, nothing else is read of the line.
  virtual std::span<const event::LineField> line_fields() const = 0;
  virtual bool reads_clock() const = 0;
};

}  // namespace lynxdb::logql
