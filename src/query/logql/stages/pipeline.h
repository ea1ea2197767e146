// The stages of a log query, compiled to run on one line at a time.
//
// `json`, `logfmt` and `unpack` read at most 10,000 fields of a line, and `json` at most 100 levels
// of objects, whose joined names have at most 1,024 bytes. Beyond that they set the error labels.
#pragma once

#include <cstdint>
#include <memory>
#include <span>

#include <vector>
#include "platform/base/result.h"
#include "query/logql/stages/compiled_stage.h"
#include "query/logql/syntax/ast.h"

namespace lynxdb::logql {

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

  // False if the entry is dropped. New texts borrow from `arena`, the line or this pipeline.
  // `unwrap` removes its label, unless Output::labels names it.
  bool run(Entry& entry, event::Arena& arena) const;

  // What an entry must bring for run() and for the output. This includes the labels that could
  // clash with a parsed one.
  const WantedLabels& labels_read() const { return needs_.labels; }
  bool reads_line() const { return needs_.line || !needs_.line_fields.empty(); }
  // If there are any, nothing else is read of the line.
  std::span<const event::LineField> line_fields() const { return needs_.line_fields; }
  bool reads_clock() const { return needs_.clock; }

 private:
  std::vector<stages::StagePtr> steps_;
  stages::Needs needs_;
};

}  // namespace lynxdb::logql
