#include "services/catalog/search_shelf.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <tuple>

#include "platform/base/suggest.h"
#include "query/spl2/dialect.h"
#include "services/catalog/search_definitions.h"
#include "services/catalog/sharing.h"

namespace lynxdb::catalog {

using metadata::SavedSearchPtr;

namespace {

bool is_shared_search(const metadata::SavedSearch& search) {
  return auth::decode_ownership(search.ownership).is_shared;
}

}  // namespace

SavedSearchPtr search_named(const metadata::State& state, const auth::Visibility& visibility,
                            std::string_view name) {
  SavedSearchPtr best;
  std::size_t best_rank = SIZE_MAX;
  for (const auto& [id, search] : state.searches) {
    if (search->name != name) continue;
    const std::optional<std::size_t> rank =
        visibility.rank(search->audience, is_shared_search(*search));
    if (!rank || *rank >= best_rank) continue;
    best = search;
    best_rank = *rank;
  }
  return best;
}

std::vector<SavedSearchPtr> SearchShelf::list(const auth::Visibility& visibility) const {
  // Behind a load balancer another node has taken the last change.
  if (catch_up_) catch_up_();
  const metadata::StatePtr state = metadata_.state();
  std::vector<SavedSearchPtr> searches;
  for (const auto& [id, search] : state->searches)
    if (visibility.sees(search->audience) || is_shared_search(*search)) searches.push_back(search);
  std::ranges::sort(searches, {}, [](const SavedSearchPtr& search) {
    return std::tie(search->name, search->audience);
  });
  return searches;
}

Result<SavedSearchPtr> SearchShelf::find(const auth::Visibility& visibility,
                                         std::string_view id_or_name) const {
  const std::vector<SavedSearchPtr> searches = list(visibility);
  std::vector<std::string_view> names;
  for (const SavedSearchPtr& search : searches) {
    if (search->id == id_or_name) return search;
    if (visibility.rank(search->audience, is_shared_search(*search))) names.push_back(search->name);
  }
  if (SavedSearchPtr named = search_named(*metadata_.state(), visibility, id_or_name)) return named;
  const auto nearest = base::suggest(id_or_name, names);
  return Error{ErrorCode::kNotFound, "there is no saved search '" + std::string(id_or_name) + "'",
               nearest ? "did you mean " + *nearest + "?" : "lynxdb saved lists them"};
}

Result<metadata::SavedSearch> SearchShelf::save(metadata::SavedSearch search,
                                                const auth::Access& author) {
  if (!search.dialect.empty() &&
      metadata_.state()->feature_level < base::FeatureLevel::kShipperEvents)
    return Error{ErrorCode::kUnavailable, "a saved search with a dialect needs feature level 8",
                 "upgrade all nodes; lynxdb cluster status shows what is blocking that level"};
  // Older nodes would run it as SPL2.
  if (search.dialect == spl2::dialect_name(spl2::Dialect::kLogql) &&
      metadata_.state()->feature_level < base::FeatureLevel::kLevel9)
    return Error{ErrorCode::kUnavailable, "a saved search in LogQL needs feature level 9",
                 "upgrade all nodes; lynxdb cluster status shows what is blocking that level"};
  const auto action = search.id.empty() ? Change::Action::kCreate : Change::Action::kUpdate;
  stamp_search(search, clock_.wall_ns());
  if (metadata_.state()->feature_level >= base::FeatureLevel::kLevel9)
    search.ownership = encode_ownership(
        author.sign("", auth::decode_ownership(search.ownership), search.updated_ns));
  if (is_shared_search(search)) TRY(check_shareable(search));  // It may have a new name.
  TRY(propose(search, action));
  return search;
}

Result<metadata::SavedSearch> SearchShelf::share(metadata::SavedSearch search, bool is_shared) {
  auth::Ownership owner = auth::decode_ownership(search.ownership);
  if (std::exchange(owner.is_shared, is_shared) == is_shared) return search;
  if (is_shared) TRY(check_shareable(search));
  search.ownership = encode_ownership(owner);
  TRY(propose(search, Change::Action::kUpdate));
  return search;
}

Result<> SearchShelf::check_shareable(const metadata::SavedSearch& search) const {
  const metadata::StatePtr state = metadata_.state();
  bool is_taken = false;
  for (const auto& [id, other] : state->searches)
    if (id != search.id && other->name == search.name && is_shared_search(*other)) is_taken = true;
  return check_sharing(search.audience, is_taken);
}

Result<> SearchShelf::remove(const metadata::SavedSearch& search) {
  return propose(search, Change::Action::kDelete);
}

Result<> SearchShelf::propose(const metadata::SavedSearch& search, Change::Action action) {
  // An older node would stop at a command that it does not know.
  if (metadata_.state()->feature_level < base::FeatureLevel::kSavedSearches)
    return Error{ErrorCode::kUnavailable, "saved searches need feature level 5",
                 "upgrade all nodes; lynxdb cluster status shows what is blocking that level"};
  Result<metadata::StatePtr> done = propose_search(metadata_, search, action);
  if (done) return {};
  Error error = std::move(done).error();
  if (error.code == ErrorCode::kConflict) return error;
  error.code = ErrorCode::kUnavailable;
  return std::move(error).in("saved searches cannot be changed now");
}

}  // namespace lynxdb::catalog
