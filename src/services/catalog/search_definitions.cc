#include "services/catalog/search_definitions.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <memory>
#include <optional>
#include <ranges>
#include <span>
#include <tuple>
#include <utility>
#include <variant>

#include "consensus/metadata/search_changes.h"
#include "platform/base/random_id.h"
#include "platform/base/stop_scope.h"
#include "query/engine/parse_query.h"
#include "query/spl2/traits.h"
#include "services/catalog/kinds/macros.h"
#include "services/catalog/kinds/search.h"
#include "services/catalog/search_shelf.h"
#include "services/catalog/versions.h"

namespace lynxdb::catalog {
namespace {

bool presents_searches(const metadata::State& state) {
  return state.feature_level >= base::FeatureLevel::kLevel10;
}

metadata::SavedSearchPtr stored_search(const metadata::State& state, std::string_view name,
                                       std::string_view audience) {
  for (const auto& [id, search] : state.searches)
    if (search->name == name && search->audience == audience) return search;
  return nullptr;
}

// Empty and of revision 0 if the search has not changed since level 10.
metadata::Record search_text_record(const metadata::State& state,
                                    const metadata::SavedSearch& search) {
  if (const auto stored = state.records.find(metadata::kSearchTextKind, search.id, search.audience))
    return *stored;
  return {.kind = std::string(metadata::kSearchTextKind),
          .name = search.id,
          .audience = search.audience};
}

metadata::RecordPtr search_as_definition(const metadata::State& state,
                                         const metadata::SavedSearch& search) {
  metadata::Record record = search_text_record(state, search);
  record.kind = kSearchKind.name;
  record.name = search.name;
  record.ownership = search.ownership;
  if (record.body.empty()) record.body = search_document(search);
  ++record.revision;  // 0 would mean that it does not exist.
  return std::make_shared<const metadata::Record>(std::move(record));
}

metadata::Command search_command(const metadata::SavedSearch& search, Change::Action action) {
  if (action == Change::Action::kDelete) return metadata::DeleteSearch{search.id};
  return metadata::SaveSearch{search, action == Change::Action::kUpdate};
}

void add_search_change(const metadata::SavedSearch& search, Change::Action action,
                       metadata::RecordChange text, std::vector<metadata::RecordChange>& records) {
  if (action == Change::Action::kDelete)
    text = {metadata::RecordChange::Action::kDelete,
            {.kind = text.record.kind, .name = search.id, .audience = search.audience},
            text.expected};
  records.push_back(std::move(text));
  records.push_back(metadata::carried_search_command(search.id, search_command(search, action)));
}

// Sharing and deleting leave the author alone.
bool signs_search(const Edit& request, const Change& change) {
  return change.action != Change::Action::kDelete &&
         (request.handover == Edit::Handover::kNone || request.handover == Edit::Handover::kAdopt);
}

Result<metadata::SavedSearch> changed_search(const metadata::State& state, const Edit& request,
                                             const Change& change, std::int64_t now_ns) {
  const metadata::SavedSearchPtr before = stored_search(state, change.name, request.audience);
  metadata::SavedSearch search =
      before ? *before : metadata::SavedSearch{.audience = request.audience};
  search.ownership = change.ownership;
  if (!signs_search(request, change)) return search;
  stamp_search(search, now_ns);
  if (request.handover == Edit::Handover::kAdopt) return search;
  const Node document = TRY(parse_document(change.text));
  return read_search(document, std::move(search));
}

// With the macros and searches that the editor has after the change, those of its audience first.
spl2::ParseOptions search_parse_options(const metadata::State& after, const Edit& request) {
  auth::Visibility visibility = auth::Visibility::unrestricted();
  if (request.editor != nullptr) visibility = static_cast<const auth::Visibility&>(*request.editor);
  visibility.audiences.insert(visibility.audiences.begin(), request.audience);
  spl2::ParseOptions options;
  options.definitions = visible_query_definitions(after.records, visibility);
  options.saved_search = [&after,
                          visibility](std::string_view name) -> std::optional<spl2::SavedText> {
    const metadata::SavedSearchPtr search = search_named(after, visibility, name);
    if (search == nullptr) return std::nullopt;
    return spl2::SavedText{search->query,
                           spl2::dialect_named(search->dialect).value_or(spl2::Dialect::kLynx)};
  };
  return options;
}

// A search outlives the macros and searches that it calls. Refusing it would let anyone's broken
// search stop the apply of a whole export.
Result<> check_search_queries(const metadata::State& after, const Edit& request,
                              std::span<const metadata::SavedSearch> searches,
                              std::vector<std::string>& warnings) {
  spl2::ParseOptions options = search_parse_options(after, request);
  for (const metadata::SavedSearch& search : searches) {
    if (base::must_stop()) return abandoned_request();
    options.dialect = spl2::dialect_named(search.dialect).value_or(spl2::Dialect::kLynx);
    const auto parsed = query::parse_query(search.query, options);
    if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed)) {
      warnings.push_back(fmt::format("savedsearch '{}' has an invalid query: {}", search.name,
                                     errors->front().message));
      continue;
    }
    const spl2::Command* const write = spl2::first_write(std::get<spl2::Query>(parsed));
    if (write == nullptr || !request.check_write) continue;
    if (Result<> allowed = request.check_write(*write); !allowed)
      return std::move(allowed).error().in(fmt::format("savedsearch '{}'", search.name));
  }
  return {};
}

}  // namespace

std::vector<metadata::RecordPtr> stored_definitions(const metadata::State& state,
                                                    std::string_view kind) {
  const std::span<const metadata::RecordPtr> stored = state.records.list(kind);
  std::vector<metadata::RecordPtr> records(stored.begin(), stored.end());
  if (kind != kSearchKind.name || !presents_searches(state)) return records;
  for (const auto& [id, search] : state.searches)
    records.push_back(search_as_definition(state, *search));
  std::ranges::sort(records, {}, [](const metadata::RecordPtr& record) {
    return std::tie(record->name, record->audience);
  });
  return records;
}

metadata::RecordPtr find_definition(const metadata::State& state, std::string_view kind,
                                    std::string_view name, std::string_view audience) {
  if (kind != kSearchKind.name || !presents_searches(state))
    return state.records.find(kind, name, audience);
  const metadata::SavedSearchPtr search = stored_search(state, name, audience);
  return search ? search_as_definition(state, *search) : nullptr;
}

void stamp_search(metadata::SavedSearch& search, std::int64_t now_ns) {
  constexpr std::int64_t kMillisecondNs = 1'000'000;
  constexpr std::size_t kIdDigits = 16;
  search.updated_ns = now_ns / kMillisecondNs * kMillisecondNs;
  if (!search.id.empty()) return;
  search.id = "sq_" + base::random_id().substr(0, kIdDigits);
  search.created_ns = search.updated_ns;
}

Result<> add_search_changes(const metadata::State& state, const Edit& request, Plan& plan,
                            std::int64_t now_ns, std::vector<metadata::RecordChange>& records) {
  const std::size_t others = records.size();
  std::vector<metadata::SavedSearch> signed_searches;
  // A plan ends with its deletes, which must make room first.
  for (Change& change : std::views::reverse(plan.changes)) {
    if (change.kind->name != kSearchKind.name || change.action == Change::Action::kUnchanged)
      continue;
    if (!presents_searches(state))
      return Error{ErrorCode::kUnavailable, "saved searches as definitions need feature level 10",
                   "use `lynxdb save` until all nodes are upgraded"};
    metadata::SavedSearch search = TRY(changed_search(state, request, change, now_ns));
    metadata::Record text = search_text_record(state, search);
    const std::uint64_t expected = text.revision;
    if (request.handover == Edit::Handover::kNone) {
      text.body = change.text;
      text.from_apply = request.from_apply;
    }
    add_search_change(search, change.action, {.record = std::move(text), .expected = expected},
                      records);
    if (signs_search(request, change)) signed_searches.push_back(std::move(search));
  }
  if (records.size() == others) return {};
  const metadata::State after = TRY(apply_command(state, metadata::ChangeRecords{records}));
  return check_search_queries(after, request, signed_searches, plan.warnings);
}

Result<metadata::StatePtr> propose_search(metadata::MetadataStore& store,
                                          const metadata::SavedSearch& search,
                                          Change::Action action) {
  const metadata::StatePtr state = store.state();
  if (!presents_searches(*state)) return store.propose(search_command(search, action));
  metadata::Record text = search_text_record(*state, search);
  std::vector<metadata::RecordPtr> replaced;
  if (const auto before = state->searches.find(search.id);
      before != state->searches.end() &&
      (action == Change::Action::kDelete ||
       search_document(*before->second) != search_document(search))) {
    replaced.push_back(search_as_definition(*state, *before->second));
    text.body.clear();
    text.from_apply = false;
  }
  std::vector<metadata::RecordChange> records;
  add_search_change(search, action, {.record = std::move(text)}, records);
  if (!replaced.empty()) {
    std::vector<metadata::RecordChange> all = keep_versions(state->records, replaced).changes;
    std::ranges::copy(records, std::back_inserter(all));
    Result<metadata::StatePtr> done = metadata::change_records(store, std::move(all));
    // Versions never hold up a change, and another writer may just have taken their room.
    if (done || (done.error().code != ErrorCode::kConflict &&
                 done.error().code != ErrorCode::kInvalidArgument))
      return done;
  }
  return metadata::change_records(store, std::move(records));
}

}  // namespace lynxdb::catalog
