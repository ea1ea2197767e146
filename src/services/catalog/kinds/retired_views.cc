#include "services/catalog/kinds/retired_views.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "platform/base/units.h"
#include "platform/config/server_config.h"
#include "services/catalog/kinds/view.h"

namespace lynxdb::catalog {
namespace {

bool was_dropped(const metadata::View& view) {
  return view.retired && !view.retired->definition.empty();
}

bool was_defined_with(const metadata::View& view, std::string_view query) {
  const Result<Node> document = parse_document(view.retired ? view.retired->definition : "");
  const Node* const written = document ? document->find("query") : nullptr;
  return written != nullptr && written->text == query;
}

}  // namespace

std::optional<metadata::View> find_dropped_view(const metadata::Records& records,
                                                std::string_view name, std::string_view query) {
  std::vector<metadata::View> all = metadata::retired_views(records);
  std::erase_if(all, [&](const metadata::View& view) {
    return view.defined_name() != name || !was_dropped(view) ||
           (!query.empty() && !was_defined_with(view, query));
  });
  if (all.empty()) return std::nullopt;
  const auto record = records.find(metadata::kViewStateKind, name);
  if (record == nullptr) return all.back();
  const Result<metadata::View> present = metadata::decode_view(*record);
  return *std::ranges::max_element(all, {}, [&](const metadata::View& view) {
    return std::pair(present && view.created_ns < present->created_ns, view.created_ns);
  });
}

RetiredViews::RetiredViews(const Proposal& proposal, Effects& effects)
    : proposal_(proposal),
      effects_(effects),
      views_(metadata::retired_views(proposal.state.records)) {}

bool RetiredViews::keep(metadata::View view, std::string definition) {
  const std::int64_t grace_ns = proposal_.config.storage.deletion_grace.count();
  if (grace_ns <= 0 || view.current.phase < metadata::ViewPhase::kReady) return false;
  std::uint64_t rows = 0;
  for (const metadata::ViewPart& part : view.current.parts) rows += part.rows;
  const std::string grace = base::duration_text(grace_ns);
  effects_.notes.push_back(
      definition.empty()
          ? fmt::format("for {}, reverting this change gives view '{}' its history back", grace,
                        view.name)
          : fmt::format("view '{0}' loses its {1} stored rows after {2}; until then, `lynxdb mv "
                        "undrop {0}` brings it back",
                        view.name, rows, grace));
  // The view may be resumed, and its copy must not miss what it counts then.
  if (definition.empty()) {
    view.paused_ns = 0;
    view.paused_end.clear();
  }
  if (std::exchange(view.next, std::nullopt)) view.error.clear();
  view.may_drop_history = false;
  view.name += fmt::format(".{}", proposal_.state.records.revision());
  view.revision = 0;
  view.retired = {.definition = std::move(definition), .grace_ns = grace_ns};
  views_.push_back(std::move(view));
  return true;
}

bool RetiredViews::undrop(metadata::View& view, std::string_view query) {
  const metadata::Records& records = proposal_.state.records;
  std::optional<metadata::View> dropped = find_dropped_view(records, view.name, query);
  if (!dropped) return false;
  if (const auto present = records.find(kViewKind.name, view.name)) {
    effects_.is_destructive = true;
    keep(view, present->body);
  }
  effects_.notes.push_back(
      fmt::format("view '{}' gets back the history that was dropped", view.name));
  revive(*std::move(dropped), view);
  return true;
}

bool RetiredViews::unshrink(metadata::View& view, const std::vector<std::string>& queries,
                            std::uint64_t groups_max) {
  const auto is_copy = [&](const metadata::View& retired) {
    return !was_dropped(retired) && retired.defined_name() == view.name &&
           retired.created_ns == view.created_ns;
  };
  const bool has_new_query = queries != view.current.queries && queries != view.newest().queries;
  const auto found = std::ranges::find_if(views_, [&](const metadata::View& retired) {
    return is_copy(retired) && retired.current.queries == queries &&
           (has_new_query || std::min(groups_max, retired.groups_max) > view.groups_max);
  });
  if (found == views_.end()) return false;
  metadata::View earlier = *found;
  // The present rows are not kept, and only a working copy of the same query has them all.
  if (queries != view.current.queries || !earlier.error.empty()) effects_.is_destructive = true;
  // Otherwise a change to one of their queries would count as an undo, and lose history unasked.
  for (const metadata::View& later : std::vector(found + 1, views_.end()))
    if (is_copy(later)) remove(later);
  effects_.notes.push_back(
      fmt::format("view '{}' gets back the history that it had before it was shrunk, in place of "
                  "its present rows",
                  view.name));
  revive(std::move(earlier), view);
  return true;
}

void RetiredViews::finish() {
  std::size_t count = 0;
  std::size_t bytes = 0;
  for (const metadata::View& view : std::views::reverse(views_)) {
    metadata::RecordChange put = put_view(view);
    const std::size_t size = put.record.name.size() + put.record.body.size();
    if (count < kViewsMax && put.record.body.size() <= metadata::kRecordBodyBytesMax &&
        bytes + size <= metadata::kRecordBytesPerKindMax) {
      ++count;
      bytes += size;
      if (view.revision == 0) effects_.records.push_back(std::move(put));
      continue;
    }
    if (view.revision != 0) effects_.records.push_back(remove_view(view));
    effects_.warnings.push_back(fmt::format(
        "there is no room to keep the earlier history of view '{}', so it is deleted now",
        view.defined_name()));
  }
}

void RetiredViews::revive(metadata::View retired, metadata::View& view) {
  remove(retired);
  retired.name = view.name;
  retired.revision = view.revision;
  retired.retired.reset();
  view = std::move(retired);
}

void RetiredViews::remove(const metadata::View& retired) {
  effects_.records.push_back(remove_view(retired));
  std::erase_if(views_, [&](const metadata::View& view) { return view.name == retired.name; });
}

}  // namespace lynxdb::catalog
