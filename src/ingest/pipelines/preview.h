// Events before and after the pipelines, for `lynxdb pipelines test` and POST /pipelines/test.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/json_writer.h"
#include "ingest/core/limits.h"
#include "ingest/core/origin.h"
#include "ingest/pipelines/program.h"

namespace lynxdb::pipelines {

struct EventPreview {
  const event::EventBatch& before;
  const event::EventBatch& after;
  std::size_t row = 0;
  bool is_dropped = false;

  // The fields whose values differ, built-in ones first.
  std::vector<std::string_view> changed_fields() const;
  // "dropped", "failed", "changed" or "unchanged".
  std::string_view outcome() const;
  // {"outcome", "before", "after"}; `after` is null for a dropped event.
  void write(event::JsonWriter& out) const;
};

// Null if the batch lacks the field.
event::ValueView field_value(const event::EventBatch& batch, std::string_view name,
                             std::size_t row);

// Runs the program, adds to `counts`, and shows each event to `visit`.
void preview(const Program& program, const event::EventBatch& events, Counts& counts,
             const std::function<void(const EventPreview&)>& visit);

// The batches that POST /ingest would make of `lines`. Errors: those of ingest; kParse for a line
// that it would refuse.
Result<std::vector<event::EventBatch>> parse_as_ingest(std::string lines, ingest::Origin origin,
                                                       const ingest::IngestLimits& limits);

// A list with {"pipeline", "step", "kind", "events", "matched", "errors"} for each step.
void write_counts(const std::vector<Spec>& specs, const Counts& counts, event::JsonWriter& out);

}  // namespace lynxdb::pipelines
