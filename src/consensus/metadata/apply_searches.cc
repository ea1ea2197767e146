// What the commands on saved searches change.
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "consensus/metadata/apply_cluster.h"
#include "consensus/metadata/search_changes.h"

namespace lynxdb::metadata {
namespace {

constexpr std::size_t kAudiencesThatFit = 10;
constexpr std::string_view kCarriedSearchKind = "_search_command";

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

// The sender has yet to see level 11. It plans again, and then changes a record.
Result<> check_has_search_table(const State& state) {
  if (state.feature_level < base::FeatureLevel::kLevel11) return {};
  return conflict("saved searches have just become records");
}

Result<> store_search(State& state, const SaveSearch& command) {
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

// A node that has yet to see level 10 sends its commands alone. The text would no longer match.
Result<> forget_search_text(State& state, const std::string& id) {
  for (const RecordPtr& text : state.records.list(kSearchTextKind)) {
    if (text->name != id) continue;
    const std::vector<RecordChange> removal = {{RecordChange::Action::kDelete, *text}};
    state.records = TRY(state.records.with(removal));
    break;
  }
  return {};
}

}  // namespace

Result<> change(State& state, const SaveSearch& command) {
  TRY(check_has_search_table(state));
  TRY(store_search(state, command));
  return forget_search_text(state, command.search.id);
}

Result<> change(State& state, const DeleteSearch& command) {
  TRY(check_has_search_table(state));
  if (state.searches.contains(command.id)) state.searches.erase(command.id);
  return forget_search_text(state, command.id);
}

RecordChange carried_search_command(std::string id, const Command& command) {
  RecordChange carrier{RecordChange::Action::kCheck,
                       {.kind = std::string(kCarriedSearchKind), .name = std::move(id)}};
  encode(command, carrier.record.body);
  return carrier;
}

Result<> apply_carried_searches(State& state, std::span<const RecordChange> changes) {
  // Release 0.10.0 sees only a check that holds, and all nodes must come to the same state.
  if (state.feature_level < base::FeatureLevel::kLevel10) return {};
  for (const RecordChange& one : changes) {
    if (one.record.kind != kCarriedSearchKind) continue;
    TRY(check_has_search_table(state));
    const Result<Command> command = decode_command(one.record.body);
    if (command && std::holds_alternative<SaveSearch>(*command)) {
      TRY(store_search(state, std::get<SaveSearch>(*command)));
    } else if (command && std::holds_alternative<DeleteSearch>(*command)) {
      const std::string& id = std::get<DeleteSearch>(*command).id;
      if (state.searches.contains(id)) state.searches.erase(id);
    } else {
      return conflict("cannot decode the change to a saved search");
    }
  }
  return {};
}

RecordPtr search_as_record(const Records& records, const SavedSearch& search) {
  const RecordPtr text = records.find(kSearchTextKind, search.id, search.audience);
  auto record = std::make_shared<Record>(text ? *text : Record{.audience = search.audience});
  record->kind = kSavedSearchKind;
  record->name = search.name;
  if (record->body.empty()) record->body = search_document(search);
  ++record->revision;  // 0 would mean that it does not exist.
  record->ownership = search.ownership;
  record->attributes = encode_search_attributes(search);
  return record;
}

void migrate_searches(State& state) {
  if (state.feature_level < base::FeatureLevel::kLevel11 || state.searches.empty()) return;
  std::vector<RecordPtr> moved;
  for (const auto& [id, search] : state.searches)
    moved.push_back(search_as_record(state.records, *search));
  state.records =
      state.records.with_kind(kSavedSearchKind, std::move(moved)).with_kind(kSearchTextKind, {});
  state.searches = {};
}

}  // namespace lynxdb::metadata
