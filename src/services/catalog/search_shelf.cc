#include "services/catalog/search_shelf.h"

#include <algorithm>
#include <span>

#include "platform/base/suggest.h"
#include "platform/config/server_config.h"
#include "services/catalog/kinds/search.h"
#include "services/catalog/search_table.h"
#include "services/catalog/sharing.h"

namespace lynxdb::catalog {
namespace {

metadata::RecordPtr search_record_with_id(std::span<const metadata::RecordPtr> records,
                                          std::string_view id) {
  for (const metadata::RecordPtr& record : records)
    if (!id.empty() && search_id(*record) == id) return record;
  return nullptr;
}

std::optional<metadata::SavedSearch> search_if_readable(const metadata::RecordPtr& record) {
  if (record == nullptr) return std::nullopt;
  Result<metadata::SavedSearch> search = read_search(*record);
  return search ? std::optional(*std::move(search)) : std::nullopt;
}

}  // namespace

std::optional<metadata::SavedSearch> search_named(const metadata::State& state,
                                                  const auth::Visibility& visibility,
                                                  std::string_view name) {
  return search_if_readable(
      find_visible(stored_definitions(state, kSearchKind.name), name, visibility));
}

std::optional<metadata::SavedSearch> search_with_id(const metadata::State& state,
                                                    std::string_view id) {
  return search_if_readable(search_record_with_id(stored_definitions(state, kSearchKind.name), id));
}

Result<metadata::SavedSearch> saved_search_of(const Change& change, std::string_view audience) {
  return read_search({.name = change.name,
                      .audience = std::string(audience),
                      .body = change.text,
                      .ownership = change.ownership,
                      .attributes = change.attributes});
}

std::vector<metadata::RecordPtr> SearchShelf::readable(const auth::Visibility& visibility) const {
  // Behind a load balancer another node has taken the last change.
  if (catch_up_) catch_up_();
  std::vector<metadata::RecordPtr> records =
      stored_definitions(*metadata_.state(), kSearchKind.name);
  std::erase_if(records, [&](const metadata::RecordPtr& record) {
    return !visibility.sees(record->audience) && !is_shared(*record);
  });
  return records;
}

Result<std::vector<metadata::SavedSearch>> SearchShelf::list(
    const auth::Visibility& visibility) const {
  std::vector<metadata::SavedSearch> searches;
  for (const metadata::RecordPtr& record : readable(visibility))
    searches.push_back(TRY(read_search(*record)));
  return searches;
}

Result<metadata::SavedSearch> SearchShelf::find(const auth::Visibility& visibility,
                                                std::string_view id_or_name) const {
  const std::vector<metadata::RecordPtr> records = readable(visibility);
  metadata::RecordPtr found = search_record_with_id(records, id_or_name);
  if (found == nullptr) found = find_visible(records, id_or_name, visibility);
  if (found != nullptr) return read_search(*found);
  std::vector<std::string_view> names;
  for (const metadata::RecordPtr& record : records)
    if (visibility.rank(record->audience, is_shared(*record))) names.push_back(record->name);
  const auto nearest = base::suggest(id_or_name, names);
  return Error{ErrorCode::kNotFound, "there is no saved search '" + std::string(id_or_name) + "'",
               nearest ? "did you mean " + *nearest + "?" : "lynxdb saved lists them"};
}

Result<metadata::SavedSearch> SearchShelf::save(const metadata::SavedSearch& search,
                                                const auth::Access& author,
                                                const Schedule& schedule, const Edit& base,
                                                const config::AlertsConfig& alerts) {
  const std::string text = search_document(search) + schedule_lines(schedule);
  const Change change = TRY(commit(
      search,
      [&](const metadata::Record* before, Edit& request) {
        request = base;
        request.audience = search.audience;
        request.editor = &author;
        request.puts = {{&kSearchKind, search.name, text}};
        if (before == nullptr) return;
        request.renames = before->name != search.name;
        if (request.renames) request.deletes = {{&kSearchKind, before->name}};
        // The text stays as it was written, with its comments.
        if (const auto old = read_search(*before);
            old && search_document(*old) + schedule_lines(schedule_of(before->body)) == text)
          request.handover = Edit::Handover::kAdopt;
      },
      alerts));
  return saved_search_of(change, search.audience);
}

Result<metadata::SavedSearch> SearchShelf::share(const metadata::SavedSearch& search,
                                                 bool is_shared) {
  if (auth::decode_ownership(search.ownership).is_shared == is_shared) return search;
  const Change change = TRY(commit(search, [&](const metadata::Record* before, Edit& request) {
    request.puts = {{&kSearchKind, before->name}};
    request.handover = is_shared ? Edit::Handover::kShare : Edit::Handover::kUnshare;
  }));
  return saved_search_of(change, search.audience);
}

Result<> SearchShelf::remove(const metadata::SavedSearch& search) {
  TRY(commit(search, [](const metadata::Record* before, Edit& request) {
    request.deletes = {{&kSearchKind, before->name}};
  }));
  return {};
}

Result<Change> SearchShelf::commit(const metadata::SavedSearch& search,
                                   const std::function<void(const metadata::Record*, Edit&)>& fill,
                                   const config::AlertsConfig& alerts) {
  config::ServerConfig config;
  config.alerts = alerts;
  constexpr int kAttemptsMax = 16;
  const auto catch_up = [this] {
    if (catch_up_) catch_up_();  // If it fails, so does the commit.
    return Result<>();
  };
  for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
    const metadata::RecordPtr before =
        search_record_with_id(stored_definitions(*metadata_.state(), kSearchKind.name), search.id);
    if (before == nullptr && !search.id.empty())
      return Error{ErrorCode::kConflict, "this search was deleted"};
    Edit request{.audience = search.audience};
    fill(before.get(), request);
    // An edit goes by names: the search must be as it was read, and a new name must be free.
    request.precondition = [&](const Plan& plan) {
      return std::ranges::all_of(plan.changes, [&](const Change& change) {
        if (before == nullptr || change.name != before->name) return change.before == nullptr;
        return change.before != nullptr && *change.before == *before;
      });
    };
    Result<Plan> plan = edit(metadata_, catch_up, request, config, clock_.wall_ns());
    if (!plan && plan.error().code == ErrorCode::kNotFound) continue;
    if (!plan && plan.error().code == ErrorCode::kUnavailable)
      return std::move(plan).error().in("saved searches cannot be changed now");
    if (!plan) return std::move(plan).error();
    const Change& change = plan->changes.front();
    if (!plan->is_stale) return change;
    if (change.before != nullptr && (before == nullptr || change.name != before->name))
      return Error{ErrorCode::kConflict, "a search named '" + change.name + "' already exists"};
  }
  return Error{ErrorCode::kConflict, "this search keeps being changed by others", "try again"};
}

}  // namespace lynxdb::catalog
