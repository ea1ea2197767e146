// The saved searches of the metadata, as each caller may see and change them.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/clock.h"
#include "platform/base/result.h"
#include "services/auth/access.h"
#include "services/catalog/edit.h"

namespace lynxdb::catalog {

// Null if the name refers to none.
metadata::SavedSearchPtr search_named(const metadata::State& state,
                                      const auth::Visibility& visibility, std::string_view name);

// Thread-safe. Every call may block for seconds.
class SearchShelf {
 public:
  // `metadata` and `clock` must outlive it. `catch_up`: as in auth::Authority.
  SearchShelf(metadata::MetadataStore& metadata, const base::Clock& clock,
              std::function<bool()> catch_up)
      : metadata_(metadata), clock_(clock), catch_up_(std::move(catch_up)) {}

  // By name. A node that is cut off gives those that it knows.
  std::vector<metadata::SavedSearchPtr> list(const auth::Visibility& visibility) const;
  // A name refers to the caller's own searches and the shared ones. Errors: kNotFound.
  Result<metadata::SavedSearchPtr> find(const auth::Visibility& visibility,
                                        std::string_view id_or_name) const;

  // A search without an id is new, and gets one. Errors of all: kConflict (the name is taken,
  // there is no room), kUnavailable.
  Result<metadata::SavedSearch> save(metadata::SavedSearch search, const auth::Access& author);
  // Its author stays. Errors: also those of check_sharing().
  Result<metadata::SavedSearch> share(metadata::SavedSearch search, bool is_shared);
  Result<> remove(const metadata::SavedSearch& search);

 private:
  Result<> check_shareable(const metadata::SavedSearch& search) const;
  Result<> propose(const metadata::SavedSearch& search, Change::Action action);

  metadata::MetadataStore& metadata_;
  const base::Clock& clock_;
  const std::function<bool()> catch_up_;
};

}  // namespace lynxdb::catalog
