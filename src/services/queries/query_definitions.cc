#include "services/queries/query_definitions.h"

#include <functional>
#include <optional>
#include <utility>
#include <variant>

#include "query/engine/parse_query.h"
#include "query/spl2/printer.h"
#include "services/auth/access.h"
#include "services/catalog/kinds/macros.h"
#include "services/catalog/search_shelf.h"

namespace lynxdb::queries {
namespace {

std::optional<spl2::SavedText> saved_text(const metadata::StatePtr& state,
                                          const auth::Access& access, auth::Trust at_least,
                                          std::string_view name) {
  const auto search = catalog::search_named(*state, access, name);
  if (!search || access.trust(auth::decode_ownership(search->ownership)) < at_least)
    return std::nullopt;
  return spl2::SavedText{search->query,
                         spl2::dialect_named(search->dialect).value_or(spl2::Dialect::kLynx)};
}

}  // namespace

void QueryDefinitions::add_to(const auth::Caller* caller, spl2::ParseOptions& options) {
  constexpr std::size_t kAudiencesMax = 1000;  // Beyond that, the cache starts again.
  const metadata::StatePtr state = metadata_.state();
  const auth::Access access(caller);
  options.saved_search = std::bind_front(saved_text, state, access, auth::Trust::kOther);
  const std::uint64_t revision = catalog::query_definitions_revision(state->records);
  if (revision == 0) return;
  std::string audiences;
  for (const std::string& audience : access.audiences) audiences += audience + "\n";
  const base::MutexLock lock(mutex_);
  if (revision != revision_ || by_audiences_.size() > kAudiencesMax) by_audiences_.clear();
  revision_ = revision;
  auto& definitions = by_audiences_[audiences];
  if (definitions == nullptr)
    definitions = catalog::visible_query_definitions(state->records, access);
  options.definitions = definitions;
}

// A text can shape a query from inside other macros, event types and tags, and without holding the
// write itself. So the query is parsed again without the doubtful texts, and must come out the
// same.
auth::Trust QueryDefinitions::vet(const auth::Caller* caller, std::string_view text,
                                  spl2::ParseOptions options, spl2::Query& query) const {
  if (caller == nullptr) return auth::Trust::kTrusted;
  const metadata::StatePtr state = metadata_.state();
  const auth::Access access(caller);
  const std::string printed = spl2::to_text(query);
  for (const auth::Trust at_least : {auth::Trust::kTrusted, auth::Trust::kUnknown}) {
    options.saved_search = std::bind_front(saved_text, state, access, at_least);
    if (options.definitions != nullptr)
      options.definitions = catalog::visible_query_definitions(
          state->records, access, [&](const metadata::Record& record) {
            return access.trust(auth::decode_ownership(record.ownership)) >= at_least;
          });
    auto parsed = query::parse_query(text, options);
    auto* const again = std::get_if<spl2::Query>(&parsed);
    if (again == nullptr || spl2::to_text(*again) != printed) continue;
    query = std::move(*again);
    return at_least;
  }
  return auth::Trust::kOther;
}

}  // namespace lynxdb::queries
