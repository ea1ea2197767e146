#include "ingest/pipelines/preview.h"

#include <algorithm>
#include <future>
#include <utility>

#include "data/event/attached_fields.h"
#include "ingest/core/lines.h"

namespace lynxdb::pipelines {
namespace {

void write_event(const event::EventBatch& batch, std::size_t row, event::JsonWriter& out) {
  out.begin_object();
  for (const std::size_t i : event::print_order(batch)) {
    const event::Field& field = batch.fields()[i];
    if (field.name != event::kAttachedNames && !field.column->is_null(row))
      out.member(field.name, field.column->view(row));
  }
  out.end_object();
}

class CollectingSink final : public ingest::EventSink {
 public:
  void append(ingest::IngestBatch batch, ingest::IngestDone done) override {
    ingest::Ingested stored;
    stored.stored = batch.batch.rows() - batch.expired.size();
    batches.push_back(std::move(batch.batch));
    done(stored);
  }

  std::vector<event::EventBatch> batches;
};

}  // namespace

event::ValueView field_value(const event::EventBatch& batch, std::string_view name,
                             std::size_t row) {
  const event::ColumnPtr* const column = batch.find(name);
  if (column != nullptr && !(*column)->is_null(row)) return (*column)->view(row);
  return name == event::kIndex ? event::ValueView::string("main") : event::ValueView();
}

std::vector<std::string_view> EventPreview::changed_fields() const {
  std::vector<std::string_view> names;
  const auto add_if_changed = [&](std::string_view name) {
    if (name != event::kAttachedNames &&
        field_value(before, name, row).to_value() != field_value(after, name, row).to_value())
      names.push_back(name);
  };
  for (const std::size_t i : event::print_order(after)) add_if_changed(after.fields()[i].name);
  for (const event::Field& field : before.fields())
    if (after.find(field.name) == nullptr) add_if_changed(field.name);
  return names;
}

std::string_view EventPreview::outcome() const {
  if (is_dropped) return "dropped";
  const std::vector<std::string_view> changed = changed_fields();
  if (std::ranges::count(changed, kErrorField) > 0) return "failed";
  return changed.empty() ? "unchanged" : "changed";
}

void EventPreview::write(event::JsonWriter& out) const {
  out.begin_object().member("outcome", outcome());
  write_event(before, row, out.name("before"));
  if (is_dropped)
    out.name("after").null();
  else
    write_event(after, row, out.name("after"));
  out.end_object();
}

void preview(const Program& program, const event::EventBatch& events, Counts& counts,
             const std::function<void(const EventPreview&)>& visit) {
  ingest::IngestBatch batch;
  batch.batch = events;
  const Counts more = program.run(batch);
  counts.resize(more.size());
  for (std::size_t i = 0; i < more.size(); ++i) counts[i] += more[i];
  for (std::uint32_t row = 0; row < events.rows(); ++row)
    visit({events, batch.batch, row, std::ranges::binary_search(batch.dropped, row)});
}

Result<std::vector<event::EventBatch>> parse_as_ingest(std::string lines, ingest::Origin origin,
                                                       const ingest::IngestLimits& limits) {
  CollectingSink sink;
  std::promise<ingest::LinesOutcome> answer;
  std::future<ingest::LinesOutcome> answered = answer.get_future();
  ingest::Ingester ingester(sink, base::real_clock(), limits, 1);
  ingest::store_lines(
      ingester, {.body = ingest::make_body(std::move(lines)), .origin = std::move(origin)},
      [&answer](const ingest::LinesOutcome& outcome) { answer.set_value(outcome); });
  const ingest::LinesOutcome outcome = answered.get();
  if (outcome.refusal) return outcome.refusal->error;
  for (const ingest::RefusedLine& line : outcome.refused_lines)
    if (line.reason != ingest::Reason::kExpired)
      return Error{ErrorCode::kParse,
                   "event " + std::to_string(line.line + 1) + ": " + line.message};
  return std::move(sink.batches);
}

void write_counts(const std::vector<Spec>& specs, const Counts& counts, event::JsonWriter& out) {
  std::size_t next = 0;
  out.begin_array();
  for (const Spec& spec : specs) {
    for (std::size_t step = 0; step < spec.steps.size(); ++step, ++next) {
      const StepCounts one = next < counts.size() ? counts[next] : StepCounts();
      out.begin_object().member("pipeline", spec.name).member("step", step + 1);
      out.member("kind", to_string(spec.steps[step].kind)).member("events", one.events);
      out.member("matched", one.matched).member("errors", one.errors).end_object();
    }
  }
  out.end_array();
}

}  // namespace lynxdb::pipelines
