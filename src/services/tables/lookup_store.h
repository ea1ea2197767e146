// A server's lookup tables: each version is an object, and the metadata names the current one.
// The storage engine's garbage collection deletes the others.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "consensus/metadata/lookup_tables.h"
#include "consensus/metadata/metadata_store.h"
#include "platform/base/clock.h"
#include "platform/base/log.h"
#include "platform/base/mutex.h"
#include "platform/config/server_config.h"
#include "platform/io/object_store.h"
#include "query/lookups/table_object.h"
#include "services/auth/access.h"
#include "services/queries/event_reader.h"

namespace lynxdb::auth {
class Caller;
}

namespace lynxdb::tables {

// Who changes data, for the audit log.
struct Author {
  std::shared_ptr<const auth::Caller> caller{};  // Null: keys are off.
  std::string client{};
  std::string request_id{};
  std::shared_ptr<const auth::Caller> reader{};  // Of a query that reads less than `caller` may.
  std::optional<metadata::RecordChange> commit_with{};  // A table changes only along with this.

  auth::Access reading() const { return auth::Access((reader ? reader : caller).get()); }
};

// Thread-safe. A table belongs to an audience of the key that wrote it, and everyone reads those
// that were uploaded as shared. One that a query filled is only for those who read as much.
class LookupStore {
 public:
  struct Parts {
    metadata::MetadataStore& metadata;
    io::ObjectStore* objects;  // Null in tests without segments.
    const base::Clock& clock;
    std::function<bool()> catch_up;
    base::Log log;
  };

  LookupStore(Parts parts, const config::ServerConfig& config);
  void reload(const config::ServerConfig& config) EXCLUDES(mutex_);
  config::LookupsConfig config() const EXCLUDES(mutex_);

  // The tables as they are when the first is opened. Old versions stay readable while a QueryView
  // that was opened before that lives. With `indexes`, which must outlive the result, an index
  // stands in for a missing table.
  std::shared_ptr<lookups::Tables> tables(auth::Visibility visibility,
                                          queries::QueryView* indexes = nullptr);
  // Changes whenever this node learns that any table has changed.
  std::uint64_t revision() const;

  // Includes every change that was acknowledged before the call, unless there is no quorum.
  metadata::Records current() const;
  // The table that the name refers to. It must still pass check_readable().
  static std::optional<metadata::LookupTable> visible(const metadata::Records& records,
                                                      const std::string& name,
                                                      const auth::Visibility& visibility);
  // Also for changes, which would reveal or lose its rows. Errors: kForbidden.
  static Result<> check_readable(const metadata::LookupTable& table,
                                 const auth::Visibility& visibility);
  Result<lookups::TablePtr> open(const metadata::LookupTable& table) const;

  // Completes `table`, which has its name, audience and sharing. `is_result`: a query
  // produced its rows. Errors: kOutOfBudget.
  Result<> describe(const lookups::TableObjectBuilder& built, std::string_view object,
                    const Author& author, bool is_result, metadata::LookupTable& table) const;
  // Makes `object` the current version. False if the record's revision was no longer `expected`.
  Result<bool> publish(metadata::LookupTable& table, std::string_view object,
                       std::optional<std::uint64_t> expected, const Author& author);
  Result<> remove(const metadata::LookupTable& table, const Author& author);

  void audit(const Author& author, std::string_view action, const std::string& change,
             const std::string& target, std::uint64_t rows) const;

 private:
  Result<> check_available() const;

  const Parts parts_;
  mutable base::Mutex mutex_;
  config::LookupsConfig config_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::tables
