#include "services/catalog/kinds/view.h"
#include "services/catalog/kinds/alerts.h"
#include "services/catalog/kinds/dashboard.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "consensus/metadata/expiry_plan.h"
#include "consensus/metadata/immutable.h"
#include "consensus/metadata/index_drops.h"
#include "consensus/metadata/views.h"
#include "platform/base/units.h"
#include "platform/config/server_config.h"
#include "platform/retention/history.h"
#include "platform/retention/period.h"
#include "query/views/matching.h"
#include "services/catalog/kinds/index.h"
#include "services/catalog/kinds/retired_views.h"
#include "services/catalog/switches.h"

namespace lynxdb::catalog {
namespace {

constexpr std::string_view kViewNameBytes = "abcdefghijklmnopqrstuvwxyz0123456789_";
constexpr std::size_t kViewNameBytesMax = 64;
constexpr std::size_t kViewQueryBytesMax = std::size_t{8} << 10U;
constexpr std::size_t kViewDepthMax = 4;
constexpr std::uint64_t kViewGroupsMax = 1'000'000;

Result<std::int64_t> view_retention_ns(const std::string& text) {
  if (text.empty()) return 0;
  constexpr std::chrono::seconds kLongest = std::chrono::years(200);
  return std::chrono::nanoseconds(std::min(TRY(retention::parse_period(text)), kLongest)).count();
}

Result<ViewDefinition> stored_view_definition(const metadata::Record& record) {
  return read_view_definition(TRY(parse_document(record.body)));
}

Result<> check_view(const Node& document, Warnings& warnings) {
  const ViewDefinition definition = TRY(read_view_definition(document));
  TRY(document.find("query")->located(views::parse_view_query(definition.query)));
  if (!definition.name.starts_with("mv_"))
    warnings.push_back({"start a view's name with mv_, so that it cannot clash with an index"});
  if (const std::string warning = retention::period_warning(definition.retention); !warning.empty())
    warnings.push_back({"retention " + warning});
  return {};
}

// The maintainer checks every bucket. This catches the usual case while the user is still there.
bool has_outlived_events(const Proposal& proposal, const metadata::ViewVersion& version,
                         const views::Layout& layout) {
  if (version.parts.empty()) return false;
  const auto rules = proposed_rules(proposal, proposal.state.records);
  const metadata::StatePtr visible = metadata::VisibleStates().filter(proposal.state);
  std::int64_t oldest_ns = INT64_MAX;
  for (const auto& [name, index] : (visible ? *visible : proposal.state).segments.indexes()) {
    const std::int64_t border_ns =
        metadata::expiry_border_ns(rules.period_of(name), proposal.now_ns);
    if (layout.reads(name))
      oldest_ns = std::min(oldest_ns, std::max(index.time_min_ns(), border_ns));
  }
  return version.parts.front().first_bucket_ns < layout.buckets.floor(oldest_ns);
}

// `drop_history` counts in the edit that sets it or changes the query, and then also for the views
// on top. Otherwise it would linger in the definition and excuse some later loss.
Result<bool> accepts_lost_history(const Proposal& proposal, const ViewDefinition& definition) {
  if (const auto record = proposal.state.records.find(kViewKind.name, definition.name)) {
    const ViewDefinition before = TRY(stored_view_definition(*record));
    if (definition.may_drop_history &&
        (!before.may_drop_history || before.query != definition.query))
      return true;
  }
  const ViewChain chain = TRY(resolve_view(proposal.after, definition));
  const auto parent = proposal.after.find(kViewKind.name, chain.source_view);
  if (parent == nullptr) return false;
  return accepts_lost_history(proposal, TRY(stored_view_definition(*parent)));
}

// The queries of the versions of a view that an edit may keep or bring back, the likeliest first.
Result<std::vector<std::vector<std::string>>> known_queries(const Proposal& proposal,
                                                            const std::string& name) {
  std::vector<std::vector<std::string>> known;
  if (const auto record = proposal.state.records.find(metadata::kViewStateKind, name)) {
    const metadata::View view = TRY(metadata::decode_view(*record));
    known = {view.newest().queries, view.current.queries};
  }
  const bool is_undropped = proposal.undropped == name;
  if (known.empty() && !is_undropped) return known;
  for (const metadata::View& retired : metadata::retired_views(proposal.state.records)) {
    const bool was_dropped = retired.retired && !retired.retired->definition.empty();
    if (retired.defined_name() == name && was_dropped == is_undropped)
      known.insert(is_undropped ? known.begin() : known.end(), retired.current.queries);
  }
  return known;
}

// The chain with the level of each query. A view keeps its level while it can keep its history.
Result<ViewChain> chain_to_store(const Proposal& proposal, const ViewDefinition& definition) {
  ViewChain chain = TRY(resolve_view(proposal.after, definition));
  chain.queries.clear();
  if (const auto parent = proposal.after.find(kViewKind.name, chain.source_view))
    chain.queries = TRY(chain_to_store(proposal, TRY(stored_view_definition(*parent)))).queries;
  const auto at_level = [&](base::FeatureLevel level) {
    ViewChain whole = chain;
    whole.queries.push_back(views::StoredQuery{definition.query, level}.stored());
    return whole;
  };
  const auto known = TRY(known_queries(proposal, definition.name));
  for (const std::vector<std::string>& queries : known)
    if (const auto own = views::StoredQuery::of(queries.back()); own.text == definition.query)
      return at_level(own.level);
  for (const std::vector<std::string>& queries : known) {
    ViewChain kept = at_level(views::StoredQuery::of(queries.back()).level);
    const auto before = views::make_layout(queries);
    const auto after = views::make_layout(kept.queries);
    if (before && after && views::can_inherit(**before, **after)) return kept;
  }
  return at_level(views::new_view_level(proposal.state.feature_level));
}

// Consent lasts until its rebuild ends, also through a change of a source view that loses no more.
Result<bool> still_has_consent(const metadata::View& view,
                               const std::vector<std::string>& queries) {
  if (!view.may_drop_history) return false;
  if (queries == view.newest().queries) return true;
  if (!view.next || queries.back() != view.next->queries.back()) return false;
  const views::LayoutPtr accepted = TRY(views::make_layout(view.next->queries));
  return views::keeps_history(*accepted, *TRY(views::make_layout(queries)));
}

Result<> change_view_query(const Proposal& proposal, std::vector<std::string> queries,
                           metadata::View& view, Effects& effects) {
  if (queries == view.newest().queries) return {};
  if (queries == view.current.queries) {
    view.next.reset();
    view.error.clear();
    return {};
  }
  const views::LayoutPtr before = TRY(views::make_layout(view.current.queries));
  const views::LayoutPtr after = TRY(views::make_layout(queries));
  const bool has_history = has_outlived_events(proposal, view.current, *before);
  const auto note = [&](std::string_view text) {
    effects.notes.push_back(fmt::format("view '{}' {}", view.name, text));
  };
  note("keeps answering with its old query until the new version is built");
  if (views::keeps_history(*before, *after)) {
    if (has_history) note("keeps the buckets whose events are gone; new columns are empty there");
  } else if (view.may_drop_history) {
    effects.is_destructive = true;
    note(views::can_inherit(*before, *after)
             ? "loses the removed columns or finer buckets, also where the events are gone"
             : "loses all buckets whose events are gone");
  } else if (has_history) {
    return views::history_would_be_lost(view.name);
  }
  if (view.is_shared)
    effects.warnings.push_back(fmt::format(
        "view '{}' is shared, so everyone can read the results of its new query", view.name));
  view.rebuild(std::move(queries), proposal.now_ns);
  return {};
}

Result<> change_view_settings(const Proposal& proposal, const ViewDefinition& definition,
                              metadata::View& view, Effects& effects) {
  const std::int64_t retention_ns = TRY(view_retention_ns(definition.retention));
  const bool is_new = view.groups_max == 0;
  if (!is_new && retention_ns != 0 &&
      (view.retention_ns == 0 || retention_ns < view.retention_ns)) {
    const config::Duration grace = proposal.config.storage.deletion_grace;
    view.keep_until_ns = retention::grace_end_ns(proposal.now_ns, grace);
    effects.is_destructive = true;
    effects.notes.push_back(
        fmt::format("view '{}' hides buckets older than {} now, and deletes them after {}",
                    view.name, definition.retention, base::duration_text(grace.count())));
  }
  if (definition.groups_max < view.groups_max) {
    effects.is_destructive = true;
    effects.notes.push_back(
        fmt::format("view '{}' merges the groups beyond {} whenever a bucket is rewritten, also "
                    "where the events are gone",
                    view.name, definition.groups_max));
  }
  if (definition.is_paused && view.paused_ns == 0) {
    view.paused_ns = proposal.now_ns;
    if (proposal.log_end) view.paused_end = TRY(proposal.log_end());
    effects.notes.push_back(fmt::format(
        "view '{}' catches up when it is resumed, except for events that have expired by then",
        view.name));
  } else if (!definition.is_paused) {
    view.paused_ns = 0;
    view.paused_end.clear();
  }
  if (definition.is_shared && !view.is_shared)
    effects.notes.push_back(
        fmt::format("everyone who may run queries can read view '{}'", view.name));
  view.retention_ns = retention_ns;
  view.groups_max = definition.groups_max;
  view.is_shared = definition.is_shared;
  return {};
}

Result<bool> is_giving_up_history(const metadata::View& view) {
  if (!view.next || !view.may_drop_history) return false;
  const views::LayoutPtr before = TRY(views::make_layout(view.current.queries));
  return !views::keeps_history(*before, *TRY(views::make_layout(view.next->queries)));
}

// True if the edit undoes a drop or a shrink, and `view` has become what was kept of it.
Result<bool> revive_view(const Proposal& proposal, const ViewChain& chain, std::uint64_t groups_max,
                         metadata::View& view, RetiredViews& retired) {
  if (proposal.undropped != view.name)
    return view.revision != 0 && retired.unshrink(view, chain.queries, groups_max);
  if (!retired.undrop(view, views::StoredQuery::of(chain.queries.back()).text)) return false;
  if (!view.source_view.empty() && chain.source_view.empty())
    return Error{ErrorCode::kConflict,
                 fmt::format("view '{}' was built on '{}'", view.name, view.source_view),
                 fmt::format("run `lynxdb mv undrop {}` first", view.source_view)};
  // Unlike change_view_query(), this cannot refuse. The maintainer still guards the history.
  if (chain.queries != view.current.queries) view.rebuild(chain.queries, proposal.now_ns);
  return true;
}

Result<> put_view_state(const Proposal& proposal, const ViewDefinition& definition,
                        RetiredViews& retired, Effects& effects) {
  ViewChain chain = TRY(chain_to_store(proposal, definition));
  metadata::View view{.name = definition.name,
                      .created_ns = proposal.now_ns,
                      .current = {.queries = chain.queries, .started_ns = proposal.now_ns}};
  if (const auto record = proposal.state.records.find(metadata::kViewStateKind, view.name))
    view = TRY(metadata::decode_view(*record));
  else if (proposal.state.segments.indexes().contains(view.name) ||
           (!view.name.starts_with("mv_") && is_immutable(proposal.state.records, view.name)))
    return Error{ErrorCode::kConflict, fmt::format("'{}' is the name of an index", view.name),
                 "give the view another name, which starts with mv_"};
  const bool is_revived = TRY(revive_view(proposal, chain, definition.groups_max, view, retired));
  if (!is_revived && view.revision == 0 && find_dropped_view(proposal.state.records, view.name))
    effects.notes.push_back(
        fmt::format("view '{0}' starts without the history that was dropped; `lynxdb mv undrop "
                    "{0}` brings that back",
                    view.name));
  if (!view.source_view.empty() && chain.source_view.empty() &&
      definition.query == views::StoredQuery::of(view.newest().queries.back()).text)
    return Error{ErrorCode::kConflict,
                 fmt::format("view '{}' is built on '{}'", view.name, view.source_view),
                 "drop it first, or drop both with `lynxdb mv drop --force`"};
  if (const auto layout = views::make_layout(chain.queries, proposal.state.feature_level); !layout)
    return Error(layout.error()).in(fmt::format("view '{}'", view.name));
  const metadata::View before = view;
  view.source_view = chain.source_view;
  TRY(change_view_settings(proposal, definition, view, effects));
  view.may_drop_history = (!is_revived && TRY(accepts_lost_history(proposal, definition))) ||
                          TRY(still_has_consent(view, chain.queries));
  TRY(change_view_query(proposal, std::move(chain.queries), view, effects));
  // No version is left to take over, which would use up the consent.
  if (!view.next && view.current.queries != before.newest().queries) view.may_drop_history = false;
  // Sharing must not expose the old version, whose query the administrator has just replaced.
  if (view.next && view.is_shared && !before.is_shared)
    return Error{
        ErrorCode::kConflict,
        fmt::format("view '{}' would be shared while it still has its old query", view.name),
        "share it once the new version is built"};
  if (view.groups_max < before.groups_max ||
      (TRY(is_giving_up_history(view)) && !TRY(is_giving_up_history(before))))
    retired.keep(before);
  if (view.revision == 0 || is_revived || view != before) effects.records.push_back(put_view(view));
  return {};
}

void warn_of_view_readers(const Proposal& proposal, const std::string& name, Effects& effects) {
  constexpr std::size_t kWarningsMax = 20;
  const auto names_view = [&](std::string_view text) {
    for (auto at = text.find(name); at != std::string::npos; at = text.find(name, at + 1))
      if (text.substr(at + name.size(), 1).find_first_of(kViewNameBytes) == std::string::npos)
        return true;
    return false;
  };
  for (const Kind* kind : {&kAlertsKind, &kDashboardKind})
    for (const metadata::RecordPtr& record : proposal.after.list(kind->name))
      if (effects.warnings.size() < kWarningsMax && names_view(record->body))
        effects.warnings.push_back(
            fmt::format("{} '{}' mentions view '{}', which will return no rows", kind->name,
                        record->name, name));
}

void drop_view_state(const Proposal& proposal, const metadata::Record& record,
                     RetiredViews& retired, Effects& effects) {
  const Result<metadata::View> view = metadata::decode_view(record);
  const auto definition = proposal.state.records.find(kViewKind.name, record.name);
  if (view && definition && retired.keep(*view, definition->body)) {
    effects.records.push_back(remove_view(*view));
    return;
  }
  std::uint64_t rows = 0;
  if (view)
    for (const metadata::ViewPart& part : view->current.parts) rows += part.rows;
  effects.notes.push_back(fmt::format(
      "view '{}' loses its {} stored rows at once; only those whose events remain can be rebuilt",
      record.name, rows));
  effects.records.push_back({.action = metadata::RecordChange::Action::kDelete,
                             .record = {.kind = record.kind, .name = record.name}});
}

Result<Effects> preview_views(const Proposal& proposal) {
  if (proposal.after.list(kViewKind.name).size() > kViewsMax)
    return Error{ErrorCode::kConflict, fmt::format("there can be at most {} views", kViewsMax),
                 "combine views that have the same filter"};
  Effects effects;
  RetiredViews retired(proposal, effects);
  for (const metadata::RecordPtr& record : proposal.after.list(kViewKind.name)) {
    const ViewDefinition definition = TRY(stored_view_definition(*record));
    TRY(put_view_state(proposal, definition, retired, effects));
  }
  for (const metadata::RecordPtr& record : proposal.state.records.list(metadata::kViewStateKind)) {
    if (proposal.after.find(kViewKind.name, record->name) != nullptr) continue;
    warn_of_view_readers(proposal, record->name, effects);
    drop_view_state(proposal, *record, retired, effects);
  }
  retired.finish();
  return effects;
}

}  // namespace

const Kind kViewKind = {.name = "view", .check = check_view, .preview = preview_views};

Result<ViewDefinition> read_view_definition(const Node& document) {
  TRY(document.allow_keys(
      {"view", "query", "retention", "max_groups", "paused", "shared", "drop_history"}));
  const Node* const name = document.find("view");
  const Node* const query = document.find("query");
  if (name == nullptr || query == nullptr) return document.error("a view needs a name and a query");
  ViewDefinition view;
  view.name = TRY(name->scalar());
  view.query = TRY(query->scalar());
  if (view.name.empty() || view.name.size() > kViewNameBytesMax || view.name[0] < 'a' ||
      view.name.find_first_not_of(kViewNameBytes) != std::string::npos)
    return name->error("a view's name has up to 64 lowercase letters, digits and underscores",
                       "start it with mv_, as in mv_errors");
  if (view.name == "main") return name->error("'main' is the default index", "name it mv_main");
  if (view.query.size() > kViewQueryBytesMax) return query->error("the query is longer than 8 KB");
  if (const Node* const period = document.find("retention")) {
    view.retention = TRY(period->scalar());
    TRY(period->located(view_retention_ns(view.retention)));
  }
  if (const Node* const groups = document.find("max_groups")) {
    const char* const end = groups->text.data() + groups->text.size();
    view.groups_max = 0;
    if (std::from_chars(groups->text.data(), end, view.groups_max).ptr != end ||
        view.groups_max == 0 || view.groups_max > kViewGroupsMax)
      return groups->error(fmt::format("max_groups must be a number from 1 to {}", kViewGroupsMax));
  }
  view.is_paused = TRY(read_switch(document, "paused"));
  view.is_shared = TRY(read_switch(document, "shared"));
  view.may_drop_history = TRY(read_switch(document, "drop_history"));
  return view;
}

Result<ViewChain> resolve_view(const metadata::Records& records, const ViewDefinition& definition) {
  ViewChain chain{.queries = {definition.query}};
  while (chain.queries.size() <= kViewDepthMax) {
    const spl2::Pipeline pipeline = TRY(views::parse_view_query(chain.queries.front()));
    metadata::RecordPtr parent;
    for (const spl2::SourceName& source : pipeline.sources)
      if (auto found = records.find(kViewKind.name, metadata::unqualified_view_name(source.name)))
        parent = std::move(found);
    if (parent == nullptr) return chain;
    if (pipeline.sources.size() > 1)
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("view '{}' can read either indexes or one view", definition.name)};
    if (chain.source_view.empty()) chain.source_view = parent->name;
    chain.queries.insert(chain.queries.begin(), TRY(stored_view_definition(*parent)).query);
  }
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("view '{}' is built on itself, or on more than {} other views",
                           definition.name, kViewDepthMax - 1)};
}

}  // namespace lynxdb::catalog
