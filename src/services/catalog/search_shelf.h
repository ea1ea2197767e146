// The definitions of the kind `savedsearch` as /api/v1/queries has them: by id, and as members
// instead of a text.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/clock.h"
#include "platform/base/result.h"
#include "platform/config/alerts_config.h"
#include "services/auth/access.h"
#include "services/catalog/edit.h"
#include "services/catalog/search_schedule.h"

namespace lynxdb::catalog {

// Nothing if there is none, or it is unreadable. The second ignores who may see it.
std::optional<metadata::SavedSearch> search_named(const metadata::State& state,
                                                  const auth::Visibility& visibility,
                                                  std::string_view name);
std::optional<metadata::SavedSearch> search_with_id(const metadata::State& state,
                                                    std::string_view id);

// The search that a change stores. Errors: those of read_search().
Result<metadata::SavedSearch> saved_search_of(const Change& change, std::string_view audience);

// Thread-safe. Every call may block for seconds.
class SearchShelf {
 public:
  // `metadata` and `clock` must outlive it. `catch_up`: as in auth::Authority.
  SearchShelf(metadata::MetadataStore& metadata, const base::Clock& clock,
              std::function<bool()> catch_up)
      : metadata_(metadata), clock_(clock), catch_up_(std::move(catch_up)) {}

  // By name. A node that is cut off gives those that it knows. Errors: kCorruption.
  Result<std::vector<metadata::SavedSearch>> list(const auth::Visibility& visibility) const;
  // A name refers to the caller's own searches and the shared ones. Errors: kNotFound.
  Result<metadata::SavedSearch> find(const auth::Visibility& visibility,
                                     std::string_view id_or_name) const;

  // A search without an id is new, and gets one. Errors of all: kConflict (the name is taken,
  // there is no room), kUnavailable. `base` has the key and checks of the editor.
  Result<metadata::SavedSearch> save(const metadata::SavedSearch& search,
                                     const auth::Access& author, const Schedule& schedule = {},
                                     const Edit& base = {},
                                     const config::AlertsConfig& alerts = {});
  // Its author stays. Errors: also those of check_sharing().
  Result<metadata::SavedSearch> share(const metadata::SavedSearch& search, bool is_shared);
  Result<> remove(const metadata::SavedSearch& search);

 private:
  std::vector<metadata::RecordPtr> readable(const auth::Visibility& visibility) const;
  // `fill` completes the edit from the search's present record, which is null for a new one.
  Result<Change> commit(const metadata::SavedSearch& search,
                        const std::function<void(const metadata::Record*, Edit&)>& fill,
                        const config::AlertsConfig& alerts = {});

  metadata::MetadataStore& metadata_;
  const base::Clock& clock_;
  const std::function<bool()> catch_up_;
};

}  // namespace lynxdb::catalog
