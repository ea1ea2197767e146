// The macros, event types, tags and saved searches that each caller's queries can use.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/mutex.h"
#include "query/spl2/parser.h"
#include "services/auth/ownership.h"

namespace lynxdb::auth {
class Caller;
}  // namespace lynxdb::auth

namespace lynxdb::queries {

// Thread-safe. Uses this node's copy of the metadata, and never waits for another node.
class QueryDefinitions {
 public:
  // `metadata` must outlive it.
  explicit QueryDefinitions(metadata::MetadataStore& metadata) : metadata_(metadata) {}

  // Those of the caller's own audiences, and the shared ones.
  void add_to(const auth::Caller* caller, spl2::ParseOptions& options) EXCLUDES(mutex_);
  // For a query that writes, parsed from `text` with `options`: the least trust among the stored
  // texts that shaped it. Unless that is kOther, `query` is replaced by one that can use no others.
  auth::Trust vet(const auth::Caller* caller, std::string_view text, spl2::ParseOptions options,
                  spl2::Query& query) const;

 private:
  metadata::MetadataStore& metadata_;
  base::Mutex mutex_;
  std::uint64_t revision_ GUARDED_BY(mutex_) = 0;
  std::map<std::string, std::shared_ptr<const spl2::Definitions>> by_audiences_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::queries
