#include "server/lookups/query_writer.h"

#include <fmt/format.h>

#include <chrono>
#include <thread>
#include <utility>

#include "platform/base/index_name.h"
#include "platform/base/random_id.h"
#include "server/ingest/ingest_request.h"
#include "server/lookups/collect.h"
#include "server/lookups/lookup_store.h"
#include "server/searches/search_shelf.h"
#include "services/auth/caller.h"

namespace lynxdb::server {
namespace {

constexpr std::string_view kConfirmWriteAdvice = "send the header X-Allow-Writes: true";

std::string write_description(const spl2::Command& command) {
  if (const auto* collect = std::get_if<spl2::CollectCommand>(&command.node))
    return fmt::format("collect adds events to the index '{}'", collect->index);
  const auto& output = std::get<spl2::OutputLookupCommand>(command.node);
  return fmt::format("outputlookup {} the table '{}'", output.append ? "changes" : "replaces",
                     output.table);
}

Error shared_table_error(const std::string& name) {
  return {ErrorCode::kForbidden,
          fmt::format("restricted keys read the table '{}', so a query cannot write to it", name),
          "write to another table, or upload this one again without sharing it"};
}

class QueryWriter final : public lookups::Writer {
 public:
  QueryWriter(Api& api, const Request& request)
      : store_(*api.lookups),
        ingester_(api.ingest),
        author_{request.caller, request.client, request.id},
        audience_(audience_of(request.caller.get())),
        batch_id_(origin_of(request).batch_id),
        is_post_(request.method == Method::kPost),
        is_from_browser_(request.headers.find("Origin").has_value()),
        consent_(request.headers.get("X-Allow-Writes")) {}

  Result<> check(const spl2::Command& command) override {
    const std::string what = write_description(command);
    if (!is_post_ || (!consent_.empty() && consent_ != "true"))
      return Error{ErrorCode::kInvalidArgument,
                   what + ", so it runs only with lynxdb query or POST /api/v1/query", "",
                   command.span};
    if (author_.caller != nullptr && !author_.caller->require(auth::Permission::kIngest))
      return Error{ErrorCode::kForbidden, what + ", which this key may not do",
                   "use a key with the scope full or admin"};
    if (const auto* collect = std::get_if<spl2::CollectCommand>(&command.node))
      TRY(check_collect(*collect));
    else
      TRY(check_table(std::get<spl2::OutputLookupCommand>(command.node)));
    // A link can put any query in the page.
    if (is_from_browser_ && consent_.empty())
      return Error{ErrorCode::kConflict, what, std::string(kConfirmWriteAdvice)};
    return {};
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
  const bool is_post_;
  const bool is_from_browser_;
  const std::string consent_;
  std::size_t collects_ = 0;
};

}  // namespace

std::shared_ptr<lookups::Writer> make_query_writer(Api& api, const Request& request) {
  return std::make_shared<QueryWriter>(api, request);
}

bool is_unconfirmed_write(const Error& error) {
  return error.code == ErrorCode::kConflict && error.suggestion == kConfirmWriteAdvice;
}

}  // namespace lynxdb::server
