// The owner and the reader of the materialised views, and the checks of what they store.
#include <algorithm>

#include "services/deletes/eraser.h"
#include "services/indexes/changes.h"
#include "tests/simulation/view_access.h"
#include "tests/simulation/view_edits.h"
#include "tests/simulation/world.h"

namespace lynxdb::simulation {
namespace {

using namespace std::chrono_literals;

std::string versions_text(const metadata::View& view) {
  std::string text = view.paused_ns != 0 ? "paused; " : "";
  for (const metadata::ViewVersion* version : view.versions())
    text += fmt::format("version {} in phase {} with {} parts and {} deletes; ", version->number,
                        static_cast<int>(version->phase), version->parts.size(),
                        version->applied.size());
  return text + view.error;
}

bool is_up_to_date(const metadata::State& state, const metadata::View& view) {
  const auto has_caught_up = [&](const metadata::ViewVersion* version) {
    return version->phase == metadata::ViewPhase::kReady &&
           version->checkpoint == view.readable_end(*version, deletes::flushed_offsets(state));
  };
  return view.error.empty() && !view.next && status_of(state, view).correcting.empty() &&
         std::ranges::all_of(view.versions(), has_caught_up);
}

}  // namespace

std::vector<metadata::View> World::views_in(const metadata::State& state) {
  auto views = metadata::stored_views(state.records);
  if (!views) journal_.fail("unreadable view: " + views.error().message);
  std::erase_if(*views, [](const metadata::View& view) { return view.retired.has_value(); });
  return *std::move(views);
}

void World::observe_views(const metadata::State& state) {
  if (!plan_.has_views || state.records.revision() == state_->records.revision()) return;
  std::vector<metadata::View> views = views_in(state);
  std::ranges::move(metadata::retired_views(state.records), std::back_inserter(views));
  for (const metadata::View& view : views) {
    const std::string name = view.defined_name();
    const SimulatedView& simulated = *std::ranges::find_if(
        kSimulatedViews, [&](const SimulatedView& one) { return one.name == name; });
    ViewModel::Options options{simulated.has_delete_keys, simulated.retention};
    if (const auto source = find_view(state, view.source_view))
      options.source = &view_models_.at({source->name, source->created_ns});
    const ViewStatus status = status_of(state, view);
    // A dropped view keeps its model, since it may come back. Shrinking is never undone here.
    if (!view.retired || !view.retired->definition.empty())
      view_models_.try_emplace({name, view.created_ns}, options)
          .first->second.observe(status, scheduler_.time());
    if (view.revision <= state_->records.revision()) continue;
    journal_.trace("metadata", "view {}: {}", view.name, versions_text(view));
    if (!simulated.has_delete_keys && !status.uncorrected.empty())
      uncorrected_views_.emplace(name, status);
  }
  view_parts_.clear();
  const auto parts = metadata::view_parts(state.records);
  for (const metadata::ViewPart& part : *parts) {
    if (!bucket_.objects().contains(part.object_key) && !names_lost_object(part.object_key))
      journal_.fail("a view lists an object that does not exist: " + part.object_key);
    view_parts_.insert(part.object_key);
  }
}

void World::edit_some_view(std::size_t position, base::Random& random) {
  constexpr std::array kEdits{ViewEdit::kPause,  ViewEdit::kPause,   ViewEdit::kChange,
                              ViewEdit::kChange, ViewEdit::kRebuild, ViewEdit::kRebuild,
                              ViewEdit::kDrop};
  const SimulatedView& view = kSimulatedViews.at(position);
  const Result<metadata::View> stored = find_view(*state_, view.name);
  ViewEdit edit = stored ? kEdits[random.below(kEdits.size())] : ViewEdit::kCreate;
  if (stored && stored->paused_ns != 0 && random.chance(75)) edit = ViewEdit::kResume;
  if (!stored && definition_to_undrop(*state_, view) && random.chance(75)) edit = ViewEdit::kUndrop;
  Machine& machine = any_member(random);
  const auto done = machine.request<bool>(10s, [&, edit](Node& node) -> Result<bool> {
    TRY(edit_view(node, machine.config(), view, edit, scheduler_.time()));
    return true;
  });
  journal_.trace("operator", "{} {}: {}", name_of(edit), view.name,
                 done ? "done" : done.error().message);
  if (done)
    journal_.count(fmt::format("step {} a view", name_of(edit)));
  else if (done.error().code == ErrorCode::kInvalidArgument)
    journal_.fail("a valid view was rejected: " + done.error().message);
}

void World::drop_index(base::Random& random) {
  const indexes::ChangeRequest request{.pattern = "medium", .skips_grace = random.chance(50)};
  const auto done = any_member(random).request<bool>(10s, [=, this](Node& node) -> Result<bool> {
    TRY(node.parts->flush(5s));
    const std::size_t number = model_.drops().size();
    model_.drops().push_back({request.pattern, scheduler_.time()});
    TRY(indexes::drop(*node.parts->retention, request));
    model_.drops()[number].done_at = scheduler_.time();
    return true;
  });
  journal_.trace("operator", "drops {}: {}", request.pattern, done ? "done" : done.error().message);
  if (done) journal_.count("step drop an index");
}

// These are not among the plan's steps, where they would hold up the faults.
void World::run_view_owner(std::uint64_t seed) {
  base::Random random(seed);
  // One or two views, since each takes time.
  constexpr std::array<std::array<std::size_t, 2>, 4> kChoices{{{0, 1}, {0, 1}, {0, 2}, {2, 2}}};
  const auto& positions = kChoices[random.below(kChoices.size())];
  ++running_writers_;
  for (last(random, 5s); has_faults_; last(random, 8s)) {
    const std::uint64_t draw = view_models_.empty() ? 0 : random.below(100);
    if (draw < 70) {
      edit_some_view(positions[view_models_.empty() ? 0 : random.below(2)], random);
    } else if (draw < 85) {
      operate(Action::kFlush, random);
    } else if (draw < 90) {
      drop_index(random);
    } else {
      ++running_writers_;
      scheduler_.spawn([this, own = base::Random(random.next())]() mutable {
        delete_events(own.chance(60), own);
        --running_writers_;
      });
    }
  }
  --running_writers_;
}

Result<Verdict> World::read_and_judge_view(Machine& machine, const std::string& name,
                                           const Model& model, const Reading* backup) {
  const Time began_at = scheduler_.time();
  ViewAnswer answer = TRY(machine.request<ViewAnswer>(1min, [this, name](Node& node) {
    return read_view(node, std::bind_front(&World::is_serving, this), name);
  }));
  Reading& reading = answer.read.reading;
  reading.began_at = backup != nullptr ? backup->began_at : began_at;
  reading.ended_at = backup != nullptr ? backup->ended_at : scheduler_.time();
  reading.expiry_at = scheduler_.time();
  const auto view = view_models_.find({name, answer.created_ns});
  if (view == view_models_.end()) return Error{ErrorCode::kUnavailable, "it is not observed yet"};
  const Verdict verdict = view->second.judge(model, answer.read);
  journal_.trace("reader", "{}: {} events in {}", machine.name(), reading.events.size(), name);
  if (!verdict.violation.empty())
    journal_.fail(fmt::format("in a {}view: {}, in {}", backup != nullptr ? "restored " : "",
                              verdict.violation, name));
  if (backup == nullptr) view->second.note_read(answer.read);
  journal_.count(backup != nullptr ? "views restored" : "view reads checked");
  return verdict;
}

void World::run_view_reader(std::uint64_t seed) {
  base::Random random(seed);
  for (; has_faults_; last(random, 8s)) {
    const std::vector<metadata::View> views = views_in(*state_);
    if (views.empty()) continue;
    const std::string& name = views[random.below(views.size())].name;
    const Result<Verdict> verdict = read_and_judge_view(any_member(random), name, model_, nullptr);
    if (!verdict) journal_.trace("reader", "{}: {}", name, verdict.error().message);
  }
}

void World::check_view(Machine& machine, const std::string& name, const Model& model,
                       const Reading* backup) {
  Result<Verdict> verdict = Verdict();
  const auto is_read = [&] {
    verdict = read_and_judge_view(machine, name, model, backup);
    return verdict.has_value();
  };
  if (!await(30s, is_read)) journal_.fail("cannot read a view: " + verdict.error().message);
  if (backup == nullptr && !verdict->stranded.empty())
    journal_.fail("a view lacks a salvaged event: " + model.describe(verdict->stranded.front()));
}

void World::check_views() {
  std::string behind;
  const auto have_caught_up = [&] {
    behind.clear();
    for (const metadata::View& view : views_in(*state_))
      if (!is_up_to_date(*state_, view)) behind = view.name + ": " + versions_text(view);
    return behind.empty();
  };
  if (!await(4min, have_caught_up)) journal_.fail("a view stays behind: " + behind);
  for (const metadata::View& view : views_in(*state_))
    check_view(any_member(random_), view.name, model_, nullptr);
}

}  // namespace lynxdb::simulation
