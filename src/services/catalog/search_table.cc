#include "services/catalog/search_table.h"

#include <algorithm>
#include <map>
#include <span>
#include <string>
#include <tuple>
#include <utility>

#include "consensus/metadata/search_changes.h"
#include "services/catalog/kinds/search.h"

namespace lynxdb::catalog {
namespace {

bool is_in_search_table(const metadata::State& state, std::string_view kind) {
  return kind == kSearchKind.name && state.feature_level < base::FeatureLevel::kLevel11;
}

Result<> add_table_change(const metadata::State& state, const std::string& id,
                          const metadata::RecordChange& change,
                          std::vector<metadata::RecordChange>& stored) {
  const metadata::Record& record = change.record;
  metadata::Record text{.kind = std::string(metadata::kSearchTextKind),
                        .name = id,
                        .audience = record.audience,
                        .from_apply = record.from_apply};
  metadata::Command command = metadata::DeleteSearch{id};
  if (change.action == metadata::RecordChange::Action::kPut) {
    const metadata::SavedSearch search = TRY(read_search(record));
    if (record.body != search_document(search)) text.body = record.body;
    command = metadata::SaveSearch{search, state.searches.contains(id)};
  }
  const metadata::RecordPtr before = state.records.find(text.kind, id, text.audience);
  stored.push_back({change.action, std::move(text), before ? before->revision : 0});
  stored.push_back(metadata::carried_search_command(id, command));
  return {};
}

}  // namespace

std::vector<metadata::RecordPtr> stored_definitions(const metadata::State& state,
                                                    std::string_view kind) {
  const std::span<const metadata::RecordPtr> stored = state.records.list(kind);
  std::vector<metadata::RecordPtr> records(stored.begin(), stored.end());
  if (!is_in_search_table(state, kind)) return records;
  for (const auto& [id, search] : state.searches)
    records.push_back(search_as_record(state.records, *search));
  std::ranges::sort(records, {}, [](const metadata::RecordPtr& record) {
    return std::tie(record->name, record->audience);
  });
  return records;
}

metadata::RecordPtr find_definition(const metadata::State& state, std::string_view kind,
                                    std::string_view name, std::string_view audience) {
  if (!is_in_search_table(state, kind)) return state.records.find(kind, name, audience);
  for (const auto& [id, search] : state.searches)
    if (search->name == name && search->audience == audience)
      return search_as_record(state.records, *search);
  return nullptr;
}

Result<std::vector<metadata::RecordChange>> in_stored_form(
    const metadata::State& state, std::vector<metadata::RecordChange> changes) {
  std::vector<metadata::RecordChange> stored;
  std::map<std::string, metadata::RecordChange> puts;  // By id, like `deletes`.
  std::map<std::string, metadata::RecordChange> deletes;
  for (metadata::RecordChange& change : changes) {
    const metadata::Record& record = change.record;
    if (!is_in_search_table(state, record.kind))
      stored.push_back(std::move(change));
    else if (change.action == metadata::RecordChange::Action::kPut)
      puts[search_id(record)] = change;
    else
      deletes[search_id(*find_definition(state, record.kind, record.name, record.audience))] =
          change;
  }
  // Deletes make room first. A rename deletes and puts the same id, which is one change here.
  for (const auto& [id, change] : deletes)
    if (!puts.contains(id)) TRY(add_table_change(state, id, change, stored));
  for (const auto& [id, change] : puts) TRY(add_table_change(state, id, change, stored));
  return stored;
}

}  // namespace lynxdb::catalog
