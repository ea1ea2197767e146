#include "services/queries/query_definitions.h"

#include <optional>

#include "services/auth/audience.h"
#include "services/catalog/kinds/macros.h"

namespace lynxdb::queries {

void QueryDefinitions::add_to(const auth::Caller* caller, spl2::ParseOptions& options) {
  constexpr std::size_t kAudiencesMax = 1000;  // Beyond that, the cache starts again.
  const metadata::StatePtr state = metadata_.state();
  const std::string audience = auth::audience_of(caller);
  options.saved_search = [searches = state->searches,
                          audience](std::string_view name) -> std::optional<spl2::SavedText> {
    for (const auto& [id, search] : searches)
      if (search->audience == audience && search->name == name)
        return spl2::SavedText{search->query,
                               spl2::dialect_named(search->dialect).value_or(spl2::Dialect::kLynx)};
    return std::nullopt;
  };
  const std::uint64_t revision = catalog::query_definitions_revision(state->records);
  if (revision == 0) return;
  const base::MutexLock lock(mutex_);
  if (revision != revision_ || by_audience_.size() > kAudiencesMax) by_audience_.clear();
  revision_ = revision;
  auto& definitions = by_audience_[audience];
  if (definitions == nullptr) definitions = catalog::query_definitions(state->records, audience);
  options.definitions = definitions;
}

}  // namespace lynxdb::queries
