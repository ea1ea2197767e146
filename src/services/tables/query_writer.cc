#include "services/tables/query_writer.h"

#include <fmt/format.h>

#include <chrono>
#include <thread>
#include <utility>

#include "platform/base/index_name.h"
#include "platform/base/random_id.h"
#include "query/engine/commands/view_commands.h"
#include "services/auth/access.h"
#include "services/auth/caller.h"
#include "services/catalog/kinds/view.h"
#include "services/tables/collect.h"

namespace lynxdb::tables {
namespace {

Error shared_table_error(const std::string& name) {
  return {ErrorCode::kForbidden,
          fmt::format("restricted keys read the table '{}', so a query cannot write to it", name),
          "write to another table, or upload this one again without sharing it"};
}

class QueryWriter final : public lookups::Writer {
 public:
  QueryWriter(LookupStore& store, ingest::Ingester& ingester, Author author, std::string batch_id)
      : store_(store),
        ingester_(ingester),
        author_(std::move(author)),
        access_(author_.caller.get()),
        batch_id_(std::move(batch_id)) {}

  Result<> check(const spl2::Command& command) override {
    TRY(require_write_permission(author_.caller.get(), command));
    if (query::as_view_command(command) != nullptr) return {};
    if (const auto* collect = std::get_if<spl2::CollectCommand>(&command.node))
      return check_collect(*collect);
    return check_table(std::get<spl2::OutputLookupCommand>(command.node));
  }

  Result<> write_table(const spl2::OutputLookupCommand& command, const lookups::WrittenRows& rows,
                       query::Execution& execution) override {
    constexpr std::uint64_t kAttemptsMax = 30;
    for (std::uint64_t attempt = 1; attempt <= kAttemptsMax; ++attempt) {
      if (TRY(try_write_table(command, rows, execution))) return {};
      std::this_thread::sleep_for(
          std::chrono::milliseconds(base::random_number() % (20 * attempt)));
    }
    return Error{ErrorCode::kConflict,
                 fmt::format("other queries keep changing the table '{}'; nothing was written",
                             command.table),
                 "try again"};
  }

  Result<> collect(const spl2::CollectCommand& command, const lookups::WrittenRows& rows,
                   query::Execution& execution) override {
    const std::string batch_id = fmt::format(
        "{}\ncollect {}", batch_id_.empty() ? base::random_id() : batch_id_, collects_++);
    std::uint64_t stored = 0;
    Result<> done =
        collect_rows({ingester_, author_.caller.get(), batch_id, execution}, command, rows, stored);
    if (done || stored > 0)
      store_.audit(author_, "collect", "write", fmt::format("index '{}'", command.index), stored);
    if (!done && stored > 0)
      done.error().message += fmt::format(" ({} earlier events are stored)", stored);
    return done;
  }

 private:
  Result<> check_collect(const spl2::CollectCommand& command) const {
    constexpr std::size_t kKeyBytesMax = 256;
    if (command.index.starts_with('_'))
      return Error{ErrorCode::kForbidden,
                   fmt::format("collect cannot write to the index '{}'", command.index),
                   "names that begin with _ are reserved for the server"};
    if (!base::is_index_name(command.index))
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("'{}' is not a valid index name", command.index)};
    if (batch_id_.size() > kKeyBytesMax)
      return Error{ErrorCode::kInvalidArgument, "the Idempotency-Key is longer than 256 bytes"};
    return {};
  }

  Result<std::string> audience_for(const metadata::Records& records,
                                   const std::string& name) const {
    const std::string audience =
        TRY(access_.place_for(auth::Permission::kTables, [&](const std::string& candidate) {
          return metadata::find_lookup_table(records, name, candidate).has_value();
        }));
    const auto own = metadata::find_lookup_table(records, name, audience);
    if (own && own->is_shared) return shared_table_error(name);
    if (own) TRY(LookupStore::check_readable(*own, author_.reading()));
    return audience;
  }

  Result<> check_table(const spl2::OutputLookupCommand& command) const {
    TRY(audience_for(store_.current(), TRY(lookups::table_name(command.table))));
    return {};
  }

  // Adding rows must not vouch for those that someone with other rights stored (steering.h).
  void note_other_authors(const metadata::LookupTable& kept, metadata::LookupTable& next) const {
    if (access_.trust(auth::decode_ownership(kept.ownership)) != auth::Trust::kOther) return;
    auth::Ownership owner = auth::decode_ownership(next.ownership);
    owner.author_id = "several";
    owner.rights.clear();
    next.ownership = encode_ownership(owner);
  }

  // False if another writer came between reading the current version and publishing the next.
  Result<bool> try_write_table(const spl2::OutputLookupCommand& command,
                               const lookups::WrittenRows& rows, query::Execution& execution) {
    TRY(execution.cancellation.check());
    const metadata::Records records = store_.current();
    metadata::LookupTable next{.name = TRY(lookups::table_name(command.table))};
    next.audience = TRY(audience_for(records, next.name));
    // Rows that another team has shared must not find their way into a table that a pipeline reads.
    const auto existing = LookupStore::visible(
        records, next.name, {.audiences = {next.audience}, .takes_from_teams = false});
    const bool is_own = existing && existing->audience == next.audience;
    if (!lookups::makes_version(command, rows, existing.has_value(), execution.hints)) return true;
    const bool reads = lookups::reads_current(command, rows);
    const lookups::TablePtr current = reads && existing ? TRY(store_.open(*existing)) : nullptr;
    lookups::TableObjectBuilder builder(execution.memory, store_.config().table_bytes_max);
    TRY(lookups::write_next_version(command, rows, current.get(), builder, execution));
    const std::string_view object = TRY(builder.finish());
    TRY(store_.describe(builder, object, author_, /*is_result=*/true, next));
    if (current != nullptr) note_other_authors(*existing, next);
    std::optional<std::uint64_t> expected;
    if (reads) expected = is_own ? existing->revision : 0;
    return store_.publish(next, object, expected, author_);
  }

  LookupStore& store_;
  ingest::Ingester& ingester_;
  const Author author_;
  const auth::Access access_;
  const std::string batch_id_;  // The client's; may be empty.
  std::size_t collects_ = 0;
};

}  // namespace

Result<> require_write_permission(const auth::Caller* caller, const spl2::Command& command) {
  if (query::as_view_command(command) != nullptr) {
    if (caller == nullptr || caller->require(catalog::kViewKind.write)) return {};
    return Error{ErrorCode::kForbidden, write_description(command) + ", which this key may not do",
                 "use an unrestricted key with the scope admin"};
  }
  const auth::Permission needs = std::holds_alternative<spl2::CollectCommand>(command.node)
                                     ? auth::Permission::kIngest
                                     : auth::Permission::kTables;
  if (caller == nullptr || caller->require(needs)) return {};
  return Error{ErrorCode::kForbidden, write_description(command) + ", which this key may not do",
               fmt::format("use a key with the scope full or admin, or a role that can {}",
                           auth::to_string(needs))};
}

std::string write_description(const spl2::Command& command) {
  if (const auto* view = query::as_view_command(command)) return view->effect();
  if (const auto* collect = std::get_if<spl2::CollectCommand>(&command.node))
    return fmt::format("collect adds events to the index '{}'", collect->index);
  const auto& output = std::get<spl2::OutputLookupCommand>(command.node);
  return fmt::format("outputlookup {} the table '{}'", output.append ? "changes" : "replaces",
                     output.table);
}

std::shared_ptr<lookups::Writer> make_writer(LookupStore& store, ingest::Ingester& ingester,
                                             Author author, std::string batch_id) {
  return std::make_shared<QueryWriter>(store, ingester, std::move(author), std::move(batch_id));
}

}  // namespace lynxdb::tables
