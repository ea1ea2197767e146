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

namespace lynxdb::catalog {

// Thread-safe. Every call may block for seconds.
class SearchShelf {
 public:
  // `metadata` and `clock` must outlive it. `catch_up`: as in auth::Authority.
  SearchShelf(metadata::MetadataStore& metadata, const base::Clock& clock,
              std::function<bool()> catch_up)
      : metadata_(metadata), clock_(clock), catch_up_(std::move(catch_up)) {}

  // By name. A node that is cut off gives those that it knows.
  std::vector<metadata::SavedSearchPtr> list(std::string_view audience) const;
  // Names are those of the audience itself. Errors: kNotFound.
  Result<metadata::SavedSearchPtr> find(std::string_view audience,
                                        std::string_view id_or_name) const;

  // A search without an id is new, and gets one. Errors of both: kConflict (the name is taken,
  // there is no room), kUnavailable.
  Result<metadata::SavedSearch> save(metadata::SavedSearch search);
  Result<> remove(const std::string& id);

 private:
  Result<> propose(const metadata::Command& command);

  metadata::MetadataStore& metadata_;
  const base::Clock& clock_;
  const std::function<bool()> catch_up_;
};

}  // namespace lynxdb::catalog
