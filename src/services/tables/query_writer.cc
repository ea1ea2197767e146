#include "services/tables/query_writer.h"

#include <fmt/format.h>

#include <chrono>
#include <thread>
#include <utility>

#include "platform/base/index_name.h"
#include "platform/base/random_id.h"
#include "services/auth/audience.h"
#include "services/auth/caller.h"
#include "services/tables/collect.h"
#include "services/tables/lookup_store.h"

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
        audience_(auth::audience_of(author_.caller.get())),
        batch_id_(std::move(batch_id)) {}

  Result<> check(const spl2::Command& command) override {
    if (author_.caller != nullptr && !author_.caller->require(auth::Permission::kIngest))
      return Error{ErrorCode::kForbidden,
                   write_description(command) + ", which this key may not do",
                   "use a key with the scope full or admin"};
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
    if (ingester_.rules().is_legacy)
      return Error{ErrorCode::kConflict, "collect needs feature level 8",
                   "finish upgrading all nodes"};
    return {};
  }

  Result<> check_table(const spl2::OutputLookupCommand& command) const {
    const std::string name = TRY(lookups::table_name(command.table));
    const auto own = metadata::find_lookup_table(store_.current(), name, audience_);
    return own && own->is_shared ? shared_table_error(name) : Result<>();
  }

  // False if another writer came between reading the current version and publishing the next.
  Result<bool> try_write_table(const spl2::OutputLookupCommand& command,
                               const lookups::WrittenRows& rows, query::Execution& execution) {
    TRY(execution.cancellation.check());
    metadata::LookupTable next{.name = TRY(lookups::table_name(command.table)),
                               .audience = audience_};
    const auto existing = LookupStore::visible(store_.current(), next.name, audience_);
    const bool is_own = existing && existing->audience == audience_;
    if (is_own && existing->is_shared) return shared_table_error(next.name);
    if (!lookups::makes_version(command, rows, existing.has_value(), execution.hints)) return true;
    const bool reads = lookups::reads_current(command, rows);
    const lookups::TablePtr current = reads && existing ? TRY(store_.open(*existing)) : nullptr;
    lookups::TableObjectBuilder builder(execution.memory, store_.config().table_bytes_max);
    TRY(lookups::write_next_version(command, rows, current.get(), builder, execution));
    const std::string_view object = TRY(builder.finish());
    TRY(store_.describe(builder, object, author_, next));
    std::optional<std::uint64_t> expected;
    if (reads) expected = is_own ? existing->revision : 0;
    return store_.publish(next, object, expected, author_);
  }

  LookupStore& store_;
  ingest::Ingester& ingester_;
  const Author author_;
  const std::string audience_;
  const std::string batch_id_;  // The client's; may be empty.
  std::size_t collects_ = 0;
};

}  // namespace

std::string write_description(const spl2::Command& command) {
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
