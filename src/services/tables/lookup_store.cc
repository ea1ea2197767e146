#include "services/tables/lookup_store.h"

#include <fmt/format.h>

#include <utility>

#include "platform/base/hash.h"
#include "platform/base/random_id.h"
#include "platform/base/units.h"
#include "query/lookups/table_cache.h"
#include "services/auth/caller.h"

namespace lynxdb::tables {
namespace {

// Of a table's record.
constexpr std::size_t kListedColumnBytesMax = 400;

std::string table_target(const metadata::LookupTable& table) {
  return fmt::format("table '{}'{}{}", table.name, table.audience.empty() ? "" : " of ",
                     table.audience);
}

}  // namespace

LookupStore::LookupStore(Parts parts, const config::ServerConfig& config)
    : parts_(std::move(parts)) {
  reload(config);
}

void LookupStore::reload(const config::ServerConfig& config) {
  lookups::TableCache::of_process().set_capacity(config.lookups.cache_bytes);
  const base::MutexLock lock(mutex_);
  config_ = config.lookups;
}

config::LookupsConfig LookupStore::config() const {
  const base::MutexLock lock(mutex_);
  return config_;
}

std::uint64_t LookupStore::revision() const {
  return parts_.metadata.state()->records.revision(metadata::kLookupTableKind);
}

metadata::Records LookupStore::current() const {
  if (parts_.catch_up) parts_.catch_up();
  return parts_.metadata.state()->records;
}

std::optional<metadata::LookupTable> LookupStore::visible(const metadata::Records& records,
                                                          const std::string& name,
                                                          const auth::Visibility& visibility) {
  for (const std::string& audience : visibility.audiences)
    if (auto own = metadata::find_lookup_table(records, name, audience)) return own;
  // The empty audience is listed first.
  for (const metadata::RecordPtr& record : records.list(metadata::kLookupTableKind)) {
    if (record->name != name) continue;
    auto table = metadata::find_lookup_table(records, name, record->audience);
    if (table && visibility.rank(table->audience, table->is_shared)) return table;
  }
  return std::nullopt;
}

Result<> LookupStore::check_readable(const metadata::LookupTable& table,
                                     const auth::Visibility& visibility) {
  if (visibility.sees_results(auth::decode_ownership(table.ownership).reads)) return {};
  return Error{ErrorCode::kForbidden,
               fmt::format("the table '{}' was filled by a query that could read more than your "
                           "roles show",
                           table.name),
               "its author can download it and upload it again for the whole team"};
}

Result<> LookupStore::check_available() const {
  if (parts_.objects == nullptr)
    return Error{ErrorCode::kConflict, "this server has no object store"};
  return {};
}

Result<lookups::TablePtr> LookupStore::open(const metadata::LookupTable& table) const {
  TRY(check_available());
  auto opened = lookups::open_table_object(
      *parts_.objects, lookups::table_version(table.object_key, table.size_bytes));
  if (!opened) return std::move(opened).error().in(table_target(table));
  return opened;
}

Result<> LookupStore::describe(const lookups::TableObjectBuilder& built, std::string_view object,
                               const Author& author, bool is_result,
                               metadata::LookupTable& table) const {
  table.size_bytes = object.size();
  table.crc32c = base::crc32c(object);
  table.rows = built.rows();
  table.column_count = built.columns().size();
  std::size_t listed_bytes = 0;
  for (const std::string& name : built.columns()) {
    listed_bytes += name.size() + 1;
    if (listed_bytes <= kListedColumnBytesMax) table.first_columns.push_back(name);
  }
  table.updated_ns = parts_.clock.wall_ns();
  if (author.caller != nullptr && author.caller->key() != nullptr)
    table.updated_by = author.caller->key()->name;
  const auth::Access access(author.caller.get());
  table.ownership = encode_ownership(
      access.sign("", {.reads = is_result ? author.reading().reads() : ""}, table.updated_ns));
  std::uint64_t total_bytes = table.size_bytes;
  for (const auto& other : metadata::lookup_tables(parts_.metadata.state()->records))
    if (other.audience == table.audience && other.name != table.name)
      total_bytes += other.size_bytes;
  if (const std::uint64_t bytes_max = config().total_bytes_max; total_bytes > bytes_max)
    return Error{ErrorCode::kOutOfBudget,
                 fmt::format("the lookup tables would take more than {} (lookups.max_total_size)",
                             base::size_text(bytes_max)),
                 "delete some tables, or raise the limit"};
  return {};
}

Result<bool> LookupStore::publish(metadata::LookupTable& table, std::string_view object,
                                  std::optional<std::uint64_t> expected, const Author& author) {
  TRY(check_available());
  // Among the segments, so that leases, backups and orphan collection cover it.
  table.object_key = fmt::format("segments/{}/_lookups/{}.lxt", parts_.metadata.state()->cluster_id,
                                 base::random_id());
  TRY(parts_.objects->put(table.object_key, object));
  std::vector<metadata::RecordChange> changes = {
      {.record = metadata::record_of(table), .expected = expected}};
  if (author.commit_with) changes.push_back(*author.commit_with);
  auto changed = metadata::change_records(parts_.metadata, std::move(changes));
  const auto stored = metadata::find_lookup_table(changed ? (*changed)->records : current(),
                                                  table.name, table.audience);
  const std::uint64_t revision = stored ? stored->revision : 0;
  if (changed || (stored && stored->object_key == table.object_key)) {
    table.revision = revision;
    audit(author, "lookup", table.is_shared ? "write and share" : "write", table_target(table),
          table.rows);
    return true;
  }
  if (changed.error().code != ErrorCode::kConflict)
    changed.error().message += "; the table may or may not have been written";
  else if (expected && *expected != revision)
    return false;
  return std::move(changed).error();
}

Result<> LookupStore::remove(const metadata::LookupTable& table, const Author& author) {
  TRY(metadata::change_records(parts_.metadata, {{.action = metadata::RecordChange::Action::kDelete,
                                                  .record = metadata::record_of(table)}}));
  audit(author, "lookup", "delete", table_target(table), table.rows);
  return {};
}

void LookupStore::audit(const Author& author, std::string_view action, const std::string& change,
                        const std::string& target, std::uint64_t rows) const {
  if (author.caller == nullptr)
    return parts_.log(base::Severity::kInfo, fmt::format("{}: {} {} ({} rows) from {}", action,
                                                         change, target, rows, author.client));
  author.caller->audit_change(action, {.fields = {{"change", change},
                                                  {"target", target},
                                                  {"rows", std::to_string(rows)},
                                                  {"request_id", author.request_id}}});
}

}  // namespace lynxdb::tables
