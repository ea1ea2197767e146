#include "services/catalog/search_queries.h"

#include <fmt/format.h>

#include <optional>
#include <variant>

#include "platform/base/stop_scope.h"
#include "query/engine/parse_query.h"
#include "query/spl2/traits.h"
#include "services/catalog/kinds/macros.h"
#include "services/catalog/kinds/search.h"
#include "services/catalog/search_shelf.h"

namespace lynxdb::catalog {
namespace {

// With the macros and searches that the editor has after the change, those of its audience first.
spl2::ParseOptions search_parse_options(const metadata::State& after, const Edit& request) {
  auth::Visibility visibility = auth::Visibility::unrestricted();
  if (request.editor != nullptr) visibility = static_cast<const auth::Visibility&>(*request.editor);
  visibility.audiences.insert(visibility.audiences.begin(), request.audience);
  spl2::ParseOptions options;
  options.definitions = visible_query_definitions(after.records, visibility);
  options.saved_search = [&after,
                          visibility](std::string_view name) -> std::optional<spl2::SavedText> {
    const auto search = search_named(after, visibility, name);
    if (!search) return std::nullopt;
    return spl2::SavedText{search->query,
                           spl2::dialect_named(search->dialect).value_or(spl2::Dialect::kLynx)};
  };
  return options;
}

}  // namespace

// A search outlives the macros and searches that it calls. Refusing it would let anyone's broken
// search stop the apply of a whole export.
Result<> check_search_queries(const metadata::State& state, const Edit& request,
                              const std::vector<metadata::RecordChange>& records, Plan& plan) {
  if (request.handover != Edit::Handover::kNone && request.handover != Edit::Handover::kAdopt)
    return {};
  std::vector<metadata::SavedSearch> searches;
  for (const Change& change : plan.changes)
    if (change.kind->name == kSearchKind.name &&
        (change.action == Change::Action::kCreate || change.action == Change::Action::kUpdate))
      searches.push_back(TRY(saved_search_of(change, request.audience)));
  if (searches.empty()) return {};
  const metadata::State after = TRY(apply_command(state, metadata::ChangeRecords{records}));
  spl2::ParseOptions options = search_parse_options(after, request);
  for (const metadata::SavedSearch& search : searches) {
    if (base::must_stop()) return abandoned_request();
    options.dialect = spl2::dialect_named(search.dialect).value_or(spl2::Dialect::kLynx);
    const auto parsed = query::parse_query(search.query, options);
    if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed)) {
      plan.warnings.push_back(fmt::format("savedsearch '{}' has an invalid query: {}", search.name,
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

}  // namespace lynxdb::catalog
