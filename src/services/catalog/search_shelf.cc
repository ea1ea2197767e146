#include "services/catalog/search_shelf.h"

#include <algorithm>
#include <tuple>

#include "platform/base/random_id.h"
#include "platform/base/suggest.h"

namespace lynxdb::catalog {

using metadata::SavedSearchPtr;

std::vector<SavedSearchPtr> SearchShelf::list(std::string_view audience) const {
  // Behind a load balancer another node has taken the last change.
  if (catch_up_) catch_up_();
  const metadata::StatePtr state = metadata_.state();
  std::vector<SavedSearchPtr> searches;
  for (const auto& [id, search] : state->searches)
    if (audience.empty() || search->audience == audience) searches.push_back(search);
  std::ranges::sort(searches, {}, [](const SavedSearchPtr& search) {
    return std::tie(search->name, search->audience);
  });
  return searches;
}

Result<SavedSearchPtr> SearchShelf::find(std::string_view audience,
                                         std::string_view id_or_name) const {
  const std::vector<SavedSearchPtr> searches = list(audience);
  std::vector<std::string_view> names;
  for (const SavedSearchPtr& search : searches) {
    const bool is_own = search->audience == audience;
    if (search->id == id_or_name || (is_own && search->name == id_or_name)) return search;
    if (is_own) names.push_back(search->name);
  }
  const auto nearest = base::suggest(id_or_name, names);
  return Error{ErrorCode::kNotFound, "there is no saved search '" + std::string(id_or_name) + "'",
               nearest ? "did you mean " + *nearest + "?" : "lynxdb saved lists them"};
}

Result<metadata::SavedSearch> SearchShelf::save(metadata::SavedSearch search) {
  constexpr std::int64_t kMillisecondNs = 1'000'000;
  constexpr std::size_t kIdDigits = 16;
  if (!search.dialect.empty() &&
      metadata_.state()->feature_level < base::FeatureLevel::kShipperEvents)
    return Error{ErrorCode::kUnavailable, "a saved search with a dialect needs feature level 8",
                 "upgrade all nodes; lynxdb cluster status shows what is blocking that level"};
  const bool replaces = !search.id.empty();
  search.updated_ns = clock_.wall_ns() / kMillisecondNs * kMillisecondNs;
  if (!replaces) {
    search.id = "sq_" + base::random_id().substr(0, kIdDigits);
    search.created_ns = search.updated_ns;
  }
  TRY(propose(metadata::SaveSearch{search, replaces}));
  return search;
}

Result<> SearchShelf::remove(const std::string& id) { return propose(metadata::DeleteSearch{id}); }

Result<> SearchShelf::propose(const metadata::Command& command) {
  // An older node would stop at a command that it does not know.
  if (metadata_.state()->feature_level < base::FeatureLevel::kSavedSearches)
    return Error{ErrorCode::kUnavailable, "saved searches need feature level 5",
                 "upgrade all nodes; lynxdb cluster status shows what is blocking that level"};
  Result<metadata::StatePtr> done = metadata_.propose(command);
  if (done) return {};
  Error error = std::move(done).error();
  if (error.code == ErrorCode::kConflict) return error;
  error.code = ErrorCode::kUnavailable;
  return std::move(error).in("saved searches cannot be changed now");
}

}  // namespace lynxdb::catalog
