#include "query/views/matching.h"

#include <algorithm>
#include <set>
#include <string>

#include "query/groups/aggregates/stored_states.h"
#include "query/spl2/printer.h"

namespace lynxdb::views {
namespace {

bool select_same_events(const Layout& a, const Layout& b) {
  const auto text = [](const spl2::Command& command) { return spl2::to_text(command); };
  if (a.level != b.level || !std::ranges::equal(a.transforms, b.transforms, {}, text, text))
    return false;
  if (a.parent == nullptr || b.parent == nullptr)
    return a.parent == b.parent &&
           std::ranges::is_permutation(a.inputs, b.inputs, {}, &spl2::SourceName::name,
                                       &spl2::SourceName::name);
  // The children refer to their parents' keys by name.
  for (const spl2::ByKey& one : a.parent->keys)
    for (const spl2::ByKey& other : b.parent->keys)
      if (one.output == other.output && spl2::to_text(one) != spl2::to_text(other)) return false;
  return select_same_events(*a.parent, *b.parent);
}

// The terms that a search requires, apart from bounds on the time.
void add_search_terms(const spl2::SearchPtr& search, std::vector<spl2::Command>& terms) {
  if (search->kind == spl2::SearchKind::kAnd)
    for (const spl2::SearchPtr& term : search->args) add_search_terms(term, terms);
  else if (search->field != event::kTime)
    terms.push_back({.node = spl2::SearchCommand{search}, .name = "search"});
}

std::vector<spl2::Command> with_separate_terms(std::span<const spl2::Command> commands) {
  std::vector<spl2::Command> result;
  for (const spl2::Command& command : commands) {
    if (const auto* search = std::get_if<spl2::SearchCommand>(&command.node))
      add_search_terms(search->expr, result);
    else
      result.push_back(command);
  }
  return result;
}

}  // namespace

std::optional<std::size_t> find_state(const Layout& layout, const spl2::Aggregate& of_events) {
  for (std::size_t i = 0; i < layout.states.size(); ++i)
    if (query::have_same_states(layout.states[i], of_events)) return i;
  return std::nullopt;
}

const spl2::ByKey* find_key(const Layout& layout, const spl2::ByKey& key) {
  for (const spl2::ByKey& each : layout.keys)
    if (spl2::to_text(*each.expr) == spl2::to_text(*key.expr)) return &each;
  return nullptr;
}

bool can_inherit(const Layout& before, const Layout& layout) {
  return select_same_events(before, layout) && layout.buckets.nests(before.buckets);
}

bool covers_layout(const Layout& view, const Layout& wanted) {
  return can_inherit(view, wanted) &&
         std::ranges::all_of(wanted.keys, [&](const auto& key) { return find_key(view, key); }) &&
         std::ranges::all_of(
             wanted.states, [&](const auto& state) { return find_state(view, state).has_value(); });
}

bool keeps_history(const Layout& before, const Layout& layout) {
  return can_inherit(before, layout) && covers_layout(layout, before);
}

Error history_would_be_lost(std::string_view view) {
  return {
      ErrorCode::kInvalidArgument,
      "the new query would lose history of view '" + std::string(view) + "' whose events are gone",
      "create a second view instead, or accept the loss with `drop_history: true`, or with "
      "--force"};
}

bool can_answer(const Layout& view, spl2::Pipeline pipeline) {
  const auto first = std::ranges::find_if(pipeline.commands, query::is_aggregating);
  if (first == pipeline.commands.end()) return false;
  if (auto* timechart = std::get_if<spl2::TimechartCommand>(&first->node))
    timechart->span = timechart->span.value_or(view.buckets.span);
  Layout stored = view;
  stored.transforms = with_separate_terms(view.transforms);
  pipeline.commands = with_separate_terms({pipeline.commands.begin(), first + 1});
  // Further filters on its keys can be applied to the view's rows.
  std::set<std::string> own;
  for (const spl2::Command& command : stored.transforms) own.insert(spl2::to_text(command));
  std::erase_if(pipeline.commands, [&](const spl2::Command& command) {
    const query::FieldSet read = query::fields_before(command, {});
    return query::is_filter(command) && !own.contains(spl2::to_text(command)) && !read.all() &&
           std::ranges::all_of(read.names(), [&](const std::string& name) {
             return find_key(view, {spl2::field_node(name), name, {}}) != nullptr;
           });
  });
  const Result<LayoutPtr> made = make_layout(pipeline, nullptr, view.level);
  if (!made) return false;
  Layout wanted = **made;
  if (wanted.bucket_column.empty())
    wanted.buckets = view.buckets;
  else if (view.bucket_column.empty())
    return false;
  const auto shows_count = [](const Layout& layout) {
    return std::ranges::count(layout.measures, 0U, &Layout::Measure::state) > 0;
  };
  return covers_layout(stored, wanted) && (shows_count(view) || !shows_count(wanted));
}

}  // namespace lynxdb::views
