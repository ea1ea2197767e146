#include "ingest/pipelines/program.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "ingest/core/body.h"
#include "ingest/pipelines/columns.h"
#include "platform/base/check.h"
#include "platform/base/text_search.h"
#include "query/expression/nodes/computed_fields.h"

namespace lynxdb::pipelines {
namespace {

using Kind = StepSpec::Kind;

class FailingStep final : public Step {
 public:
  explicit FailingStep(std::string why) : why_(std::move(why)) {}
  StepOutcome apply(Work& /*work*/, const RowMask& rows) const override {
    return {.failed = rows, .why = why_};
  }

 private:
  const std::string why_;
};

bool mentions_clock(std::string_view text) {
  const auto has = [text](std::string_view word) {
    return base::SubstringFinder(word, base::LetterCase::kIgnoreAscii).contains(text);
  };
  return has("now") || has("_time") || has("time(") || has("earliest") || has("latest");
}

// So that `index=main` matches the events that name no index.
void fill_in_index(event::EventBatch& batch) {
  const event::ColumnPtr* const index = batch.find(event::kIndex);
  if (index != nullptr && !(*index)->has_nulls()) return;
  RowMask unnamed(batch.rows(), true);
  if (index != nullptr) unnamed.filter([&](std::size_t row) { return (*index)->is_null(row); });
  const std::vector<std::uint32_t> rows = unnamed.selected();
  set_rows(batch, event::kIndex, rows,
           event::Column::constant(event::Value::string("main"), rows.size()));
}

std::size_t raw_bytes_of(const event::EventBatch& batch) {
  std::size_t bytes = 0;
  for (const std::string_view text : (*batch.find(event::kRaw))->string_values())
    bytes += text.size();
  return bytes;
}

event::ColumnPtr error_texts(const std::string& label, const StepOutcome& outcome) {
  if (outcome.reasons.empty())
    return event::Column::constant(event::Value::string(label + ": " + outcome.why),
                                   outcome.failed.count());
  event::ColumnBuilder texts;
  for (const std::string_view why : outcome.reasons)
    texts.append_string(fmt::format("{}: {}", label, why));
  return texts.finish();
}

void hand_back(Work& work, ingest::IngestBatch& batch) {
  remove_leftovers(work.batch, work.live);
  if (*work.batch.find(event::kRaw) != *batch.batch.find(event::kRaw))
    ingest::let_go_of_body(work.batch, raw_bytes_of(batch.batch));
  RowMask dropped(work.live.rows(), true);
  dropped.subtract(work.live);
  batch.dropped = dropped.selected();
  batch.is_processed = true;
  batch.batch = std::move(work.batch);
}

}  // namespace

StepCounts& StepCounts::operator+=(const StepCounts& more) {
  events += more.events;
  matched += more.matched;
  errors += more.errors;
  return *this;
}

Result<ProgramPtr> Program::compile(std::vector<Spec> specs, const Environment& environment) {
  const auto program = std::make_shared<Program>();
  std::ranges::sort(specs, {}, &Spec::name);
  program->specs_ = std::move(specs);
  for (const Spec& spec : program->specs_)
    if (Result<> added = program->add(spec, environment); !added)
      return std::move(added).error().in("pipeline '" + spec.name + "'");
  return ProgramPtr(program);
}

Result<> Program::add(const Spec& spec, const Environment& environment) {
  CompiledPipeline pipeline{TRY(Condition::compile(spec.match, environment.now_ns))};
  reads_clock_ = reads_clock_ || mentions_clock(spec.match);
  for (const StepSpec& step : spec.steps) {
    std::string label = fmt::format("pipeline '{}', step {} ({})", spec.name,
                                    pipeline.steps.size() + 1, to_string(step.kind));
    Result<StepPtr> made = make_step(step, environment);
    if (!made && step.kind == Kind::kRun) {
      problems_.push_back(label + ": " + made.error().message);
      made = StepPtr(std::make_unique<FailingStep>(made.error().message));
    }
    reads_clock_ = reads_clock_ || mentions_clock(step.when) ||
                   (step.kind == Kind::kRun && mentions_clock(step.text));
    pipeline.steps.push_back({&step, std::move(label),
                              TRY(Condition::compile(step.when, environment.now_ns)),
                              TRY(std::move(made))});
  }
  pipelines_.push_back(std::move(pipeline));
  return {};
}

StepCounts Program::run_step(const CompiledStep& step, const RowMask& matched, Work& work) {
  RowMask rows = matched;
  for (std::size_t i = 0; i < rows.word_count(); ++i) rows.and_word(i, work.live.word(i));
  StepCounts counts{.events = rows.count()};
  step.when.filter(work.batch, rows);
  // After a failure, the fields that a condition reads may be missing. Such events are always
  // masked, and never dropped.
  for (const Work::Failure& failure : work.failures) {
    if (step.spec->kind == Kind::kMask) rows.unite(failure.rows);
    if (step.spec->kind == Kind::kDrop) rows.subtract(failure.rows);
  }
  if (!rows.any()) return counts;
  const std::size_t batch_rows = work.batch.rows();
  StepOutcome outcome = step.step->apply(work, rows);
  LYNXDB_CHECK(work.batch.rows() == batch_rows);  // Dropped events only leave `live`.
  counts.matched = outcome.changed;
  if (!outcome.failed.any()) return counts;
  const std::vector<std::uint32_t> failed = outcome.failed.selected();
  counts.errors = failed.size();
  set_rows(work.batch, kErrorField, failed, error_texts(step.label, outcome));
  work.failures.push_back({std::move(outcome.failed), step.spec});
  return counts;
}

Counts Program::run(ingest::IngestBatch& batch, bool only_removes) const {
  // A pipeline that is older than the computed fields must not drop or change more events.
  const query::OwnFieldsOnly own_fields;
  Counts counts;
  if (!batch.placement) batch.placement = ingest::placement_of(batch.batch);
  Work work{.batch = batch.batch,
            .received_fields = batch.batch.field_count(),
            .received_bytes = batch.placement->bytes,
            .live = RowMask(batch.batch.rows(), true),
            .has_client_ids = !batch.event_ids.empty()};
  // Events that a query has read may have their text in a dictionary.
  work.batch.set(event::kRaw, event::flatten(*work.batch.find(event::kRaw)));
  fill_in_index(work.batch);
  bool is_changed = false;
  for (const CompiledPipeline& pipeline : pipelines_) {
    RowMask matched = work.live;
    pipeline.match.filter(work.batch, matched);
    for (const CompiledStep& step : pipeline.steps) {
      const bool removes = step.spec->kind == Kind::kMask || step.spec->kind == Kind::kDrop;
      counts.push_back(removes || !only_removes ? run_step(step, matched, work) : StepCounts());
      is_changed = is_changed || counts.back().matched + counts.back().errors > 0;
    }
  }
  LYNXDB_CHECK(work.live.rows() == work.batch.rows());
  if (is_changed) hand_back(work, batch);
  return counts;
}

std::string Program::masked_message(std::string_view text) const {
  std::string masked(text);
  for (const CompiledPipeline& pipeline : pipelines_)
    for (const CompiledStep& step : pipeline.steps) step.step->mask_message(masked);
  return masked;
}

}  // namespace lynxdb::pipelines
