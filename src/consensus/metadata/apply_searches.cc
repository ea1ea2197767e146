// What the commands on saved searches change.
#include <memory>
#include <string>

#include "consensus/metadata/apply_cluster.h"

namespace lynxdb::metadata {
namespace {

constexpr std::size_t kAudiencesThatFit = 10;

struct SearchesRoom {
  std::size_t count = 0;
  std::size_t bytes = 0;

  void add(const SavedSearch& search) {
    ++count;
    bytes += search.id.size() + search.audience.size() + search.name.size() + search.query.size() +
             search.from.size() + search.to.size() + search.view.size();
  }

  Result<> check(std::size_t parts) const {
    if (count <= kSavedSearchesMax / parts && bytes <= kSavedSearchesBytesMax / parts) return {};
    return conflict("there is room for " + std::to_string(kSavedSearchesMax / parts) +
                    " saved searches of " + std::to_string(kSavedSearchesBytesMax / parts / 1024) +
                    " KB in all: delete one first");
  }
};

}  // namespace

Result<> change(State& state, const SaveSearch& command) {
  const SavedSearch& search = command.search;
  if (state.feature_level < base::FeatureLevel::kSavedSearches)
    return conflict("saved searches need feature level 5");
  if (!search.ownership.empty() && state.feature_level < base::FeatureLevel::kLevel9)
    return conflict("authors need feature level 9");
  if (state.searches.contains(search.id) != command.replaces)
    return conflict(command.replaces ? "this search was deleted" : "this search already exists");
  state.searches[search.id] = std::make_shared<const SavedSearch>(search);
  SearchesRoom of_all;
  SearchesRoom of_audience;
  for (const auto& [id, other] : state.searches) {
    of_all.add(*other);
    if (other->audience != search.audience) continue;
    of_audience.add(*other);
    if (id != search.id && other->name == search.name)
      return conflict("a search named '" + search.name + "' already exists");
  }
  if (!search.audience.empty()) TRY(of_audience.check(kAudiencesThatFit));
  return of_all.check(1);
}

Result<> change(State& state, const DeleteSearch& command) {
  if (state.searches.contains(command.id)) state.searches.erase(command.id);
  return {};
}

}  // namespace lynxdb::metadata
