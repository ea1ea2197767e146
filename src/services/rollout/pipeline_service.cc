#include "services/rollout/pipeline_service.h"

#include <algorithm>
#include <iterator>

#include "ingest/pipelines/lookup_scope.h"
#include "services/catalog/kinds/pipeline.h"

namespace lynxdb::rollout {
namespace {

constexpr std::chrono::milliseconds kPipelineWatchPeriod{500};
// A process that stood still for this long may have been passed over by `apply`.
constexpr std::chrono::milliseconds kPipelineStall{1500};
constexpr std::chrono::seconds kPipelineRetryPeriod{5};

ingest::Refusal pipelines_unavailable(std::string message, std::string remedy) {
  return {.reason = ingest::Reason::kUnavailable,
          .error = {ErrorCode::kUnavailable, std::move(message), std::move(remedy)}};
}

}  // namespace

PipelineService::PipelineService(Parts parts, const config::ServerConfig& config)
    : parts_(std::move(parts)) {
  reload(config);
  parts_.messenger.handle<LoadPipelines>(std::bind_front(&PipelineService::answer, this));
}

void PipelineService::start() {
  if (parts_.catch_up) catch_up_if_stalled();
  (void)current();
  if (!parts_.catch_up) return;
  watch_.start([this] {
    follow_metadata();
    return kPipelineWatchPeriod;
  });
}

void PipelineService::follow_metadata() {
  catch_up_if_stalled();
  if (has_caught_up_) trusted_until_ = parts_.clock.monotonic() + kPipelineStall;
  // Diagnostics are masked too, and may come before the next event.
  const std::uint64_t stored =
      parts_.metadata.state()->records.revision(catalog::kPipelineKind.name);
  if (std::exchange(followed_revision_, stored) != stored) (void)current();
}

// Once a node has had the current metadata, it goes on without a quorum, as ingest always did.
void PipelineService::catch_up_if_stalled() {
  if (parts_.clock.monotonic() < trusted_until_.load()) return;
  const base::MutexLock lock(catching_up_);
  if (parts_.clock.monotonic() < trusted_until_.load()) return;
  if (!parts_.catch_up() && !has_caught_up_) return;
  trusted_until_ = parts_.clock.monotonic() + kPipelineStall;
  has_caught_up_ = true;
}

bool PipelineService::is_up_to_date() {
  if (!parts_.catch_up) return true;
  if (has_caught_up_) catch_up_if_stalled();
  return has_caught_up_;
}

// Pipelines that have not been loaded yet may read tables, and a table may change at any time.
bool PipelineService::may_wait() const {
  if (parts_.catch_up && parts_.clock.monotonic() >= trusted_until_.load()) return true;
  const std::uint64_t stored =
      parts_.metadata.state()->records.revision(catalog::kPipelineKind.name);
  return stored != 0 && stored != revision_without_tables_;
}

void PipelineService::reload(const config::ServerConfig& config) {
  {
    const base::MutexLock lock(settings_);
    environment_.zone_name = config.ingest.default_timezone;
    if (const auto zone = event::TimeZone::named(environment_.zone_name)) environment_.zone = *zone;
    environment_.fields_max = config.ingest.max_fields_per_event;
  }
  const base::MutexLock lock(loading_);
  loaded_.revision = 0;
}

pipelines::Environment PipelineService::environment() const {
  const base::MutexLock lock(settings_);
  pipelines::Environment environment = environment_;
  environment.now_ns = parts_.clock.wall_ns();
  environment.indexes = parts_.indexes;
  // No team may change other teams' events by sharing a table.
  environment.lookups = std::make_shared<pipelines::LookupScope>(
      parts_.lookups.tables({.sees_all = true, .audiences = {""}, .takes_from_teams = false}));
  return environment;
}

Result<pipelines::ProgramPtr> PipelineService::current() {
  const metadata::StatePtr state = parts_.metadata.state();
  const std::uint64_t revision = state->records.revision(catalog::kPipelineKind.name);
  if (revision == 0) return pipelines::ProgramPtr();
  has_had_pipelines_ = true;
  const base::MutexLock lock(loading_);
  const bool reads_clock = loaded_.program && *loaded_.program && (*loaded_.program)->reads_clock();
  const auto age = parts_.clock.monotonic() - loaded_.compiled;
  // A table may have failed to load only for now.
  const bool has_old_tables = loaded_.lookups != nullptr && loaded_.lookups->is_used &&
                              (parts_.lookups.revision() != loaded_.lookups_revision ||
                               (!loaded_.problems.empty() && age >= kPipelineRetryPeriod));
  const bool is_changed = revision > loaded_.revision || has_old_tables;
  if (is_changed || (reads_clock && age >= std::chrono::seconds(1)))
    load(parts_.metadata.state()->records, !is_changed);
  return loaded_.program;
}

void PipelineService::load(const metadata::Records& records, bool keeps_tables) {
  auto specs = catalog::stored_pipelines(records);
  pipelines::Environment now = environment();
  if (keeps_tables) now.lookups = loaded_.lookups;
  Loaded loaded{
      .revision = records.revision(catalog::kPipelineKind.name),
      .compiled = parts_.clock.monotonic(),
      .lookups = now.lookups,
      .lookups_revision = keeps_tables ? loaded_.lookups_revision : parts_.lookups.revision()};
  if (!specs)
    loaded.program = specs.error();
  else if (!specs->empty())
    loaded.program = pipelines::Program::compile(*specs, now);
  if (!loaded.program)
    loaded.problems = {loaded.program.error().message};
  else if (*loaded.program)
    loaded.problems = (*loaded.program)->problems();
  if (loaded.problems != loaded_.problems)
    for (const std::string& problem : loaded.problems) parts_.log(base::Severity::kError, problem);
  revision_without_tables_ = loaded.lookups->is_used ? 0 : loaded.revision;
  loaded_ = std::move(loaded);
  if (!loaded_.program) return;
  const base::MutexLock lock(shared_->mutex);
  shared_->program = *loaded_.program;
  std::map<Revision, pipelines::Counts> counts;
  for (const pipelines::Spec& spec : *specs) {
    const Revision revision(spec.name, spec.revision);
    (counts[revision] = std::move(shared_->counts[revision])).resize(spec.steps.size());
  }
  shared_->counts = std::move(counts);
}

std::optional<ingest::Refusal> PipelineService::process(ingest::IngestBatch& batch,
                                                        const ingest::Origin& origin) {
  if (!is_up_to_date())
    return pipelines_unavailable("this node has not heard from its cluster since it started",
                                 "retry, or send to another node; see `lynxdb cluster status`");
  const Result<pipelines::ProgramPtr> program = current();
  if (!program)
    return pipelines_unavailable("events cannot be masked: " + program.error().message,
                                 "upgrade this node, or correct the pipeline");
  batch.may_drop = batch.may_drop || has_had_pipelines_;
  if (*program == nullptr) return std::nullopt;
  batch.on_outcome.emplace_back(
      [shared = shared_, ran = *program,
       counts = (*program)->run(batch, origin.is_exact)](const ingest::Ingested* stored) {
        if (stored == nullptr || stored->is_retry) return;
        const base::MutexLock lock(shared->mutex);
        std::size_t first = 0;
        for (const pipelines::Spec& spec : ran->specs()) {
          const auto totals = shared->counts.find({spec.name, spec.revision});
          for (std::size_t i = 0; totals != shared->counts.end() && i < spec.steps.size(); ++i)
            totals->second[i] += counts[first + i];
          first += spec.steps.size();
        }
      });
  return std::nullopt;
}

std::function<std::string(std::string_view)> PipelineService::message_masker() const {
  return [shared = shared_](std::string_view text) {
    pipelines::ProgramPtr program;
    {
      const base::MutexLock lock(shared->mutex);
      program = shared->program;
    }
    return program == nullptr ? std::string(text) : program->masked_message(text);
  };
}

std::vector<std::string> PipelineService::await_nodes(const messages::ChangeBarrier& barrier) {
  std::vector<std::string> warnings;
  if (const auto program = current(); program && *program) warnings = (*program)->problems();
  const LoadPipelines message{
      parts_.metadata.state()->records.revision(catalog::kPipelineKind.name)};
  std::ranges::move(barrier.await_nodes(message), std::back_inserter(warnings));
  return warnings;
}

Result<StepReport> PipelineService::answer(const LoadPipelines& message) {
  const auto is_behind = [&] {
    return parts_.metadata.state()->records.revision(catalog::kPipelineKind.name) <
           message.revision;
  };
  if (is_behind() && parts_.catch_up) parts_.catch_up();
  if (is_behind()) return Error{ErrorCode::kUnavailable, "its metadata is behind"};
  TRY(current());
  StepReport report;
  const base::MutexLock lock(shared_->mutex);
  for (const auto& [revision, counts] : shared_->counts)
    for (std::size_t step = 0; step < counts.size(); ++step)
      report.steps.push_back({revision.first, revision.second, step, counts[step]});
  return report;
}

pipelines::Counts PipelineService::own_counts(const pipelines::Program& program) const {
  pipelines::Counts counts;
  const base::MutexLock lock(shared_->mutex);
  for (const pipelines::Spec& spec : program.specs()) {
    const auto found = shared_->counts.find({spec.name, spec.revision});
    for (std::size_t i = 0; i < spec.steps.size(); ++i)
      counts.push_back(found == shared_->counts.end() ? pipelines::StepCounts() : found->second[i]);
  }
  return counts;
}

Result<PipelineService::Status> PipelineService::status() {
  if (parts_.catch_up) parts_.catch_up();  // Without a quorum, this node's state will do.
  Status status{TRY(current())};
  if (status.program == nullptr) return status;
  status.counts = own_counts(*status.program);
  for (const auto& [node, reply] : parts_.messenger.ask_others(LoadPipelines())) {
    if (reply)
      reply->add_to(*status.program, status.counts);
    else
      status.silent_nodes.push_back(node);
  }
  return status;
}

void PipelineService::write_metrics(metrics::MetricsText& out) {
  pipelines::ProgramPtr program;
  {
    const base::MutexLock lock(shared_->mutex);
    program = shared_->program;
  }
  const pipelines::Counts counts = program ? own_counts(*program) : pipelines::Counts();
  const auto write = [&](std::string_view name, std::string_view help,
                         std::uint64_t pipelines::StepCounts::* member) {
    out.family(name, "counter", help);
    if (program == nullptr) return;
    std::size_t next = 0;
    for (const pipelines::Spec& spec : program->specs())
      for (std::size_t i = 0; i < spec.steps.size(); ++i)
        out.sample(counts[next++].*member, {{"pipeline", spec.name},
                                            {"step", std::to_string(i + 1)},
                                            {"kind", to_string(spec.steps[i].kind)}});
  };
  write("pipeline_events_total", "Events that reached a pipeline step.",
        &pipelines::StepCounts::events);
  write("pipeline_matched_total", "Events that a step parsed, ran on, masked, dropped or routed.",
        &pipelines::StepCounts::matched);
  write("pipeline_errors_total", "Events for which a step failed.", &pipelines::StepCounts::errors);
}

}  // namespace lynxdb::rollout
