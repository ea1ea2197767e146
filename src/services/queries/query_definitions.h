// The macros, event types, tags and saved searches that each caller's queries can use.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/mutex.h"
#include "query/spl2/parser.h"

namespace lynxdb::auth {
class Caller;
}  // namespace lynxdb::auth

namespace lynxdb::queries {

// Thread-safe. Uses this node's copy of the metadata, and never waits for another node.
class QueryDefinitions {
 public:
  // `metadata` must outlive it.
  explicit QueryDefinitions(metadata::MetadataStore& metadata) : metadata_(metadata) {}

  // Only those of the caller's own audience.
  void add_to(const auth::Caller* caller, spl2::ParseOptions& options) EXCLUDES(mutex_);

 private:
  metadata::MetadataStore& metadata_;
  base::Mutex mutex_;
  std::uint64_t revision_ GUARDED_BY(mutex_) = 0;
  std::map<std::string, std::shared_ptr<const spl2::Definitions>> by_audience_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::queries
