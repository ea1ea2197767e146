#include "server/lookups/query_writer.h"

#include <algorithm>
#include <functional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "query/engine/parse_query.h"
#include "query/spl2/traits.h"
#include "server/auth/local_caller.h"
#include "server/ingest/ingest_request.h"
#include "services/auth/access.h"
#include "services/auth/caller.h"
#include "services/catalog/search_shelf.h"
#include "services/queries/table_guard.h"
#include "services/tables/query_writer.h"
#include "services/tables/steering.h"

namespace lynxdb::server {
namespace {

Error unconfirmed_write(std::string what) {
  return Error{ErrorCode::kConflict, std::move(what), "send the header X-Allow-Writes: true"}
      .caused_by(ErrorCause::kUnconfirmedWrite);
}

// What keeps a request from writing, apart from its permissions.
struct WriteConsent {
  std::shared_ptr<const auth::Caller> caller;  // Null only if everything is trusted.
  bool is_given = false;

  // `what` is the write, and `part` the stored thing that it depends on.
  Result<> check(auth::Trust trust, const std::string& what, const std::string& part,
                 std::string remedy) const {
    if (trust == auth::Trust::kOther)
      return caller->refuse_always(
          {ErrorCode::kForbidden,
           what + ", but the query depends on " + part + " that someone with other rights stored",
           std::move(remedy)});
    if (trust == auth::Trust::kUnknown && !is_given)
      return unconfirmed_write(what + ", and the query depends on " + part +
                               " whose author is unknown");
    return {};
  }

  Result<> check(const tables::TableVetting::Verdict& verdict, const std::string& what) const {
    return check(verdict.trust, what, "a table '" + verdict.table + "'",
                 "the table decides what the query reads; check its rows, then become its author: "
                 "upload it again, or copy it with `| inputlookup NAME | outputlookup COPY`");
  }
};

// The stored things that shape a query.
struct StoredInputs {
  auth::Trust texts = auth::Trust::kTrusted;
  bool is_search_outdated = false;  // The saved search that the request names has another text.
  std::shared_ptr<const tables::TableVetting> steering{};  // Null: keys are off.
  std::string first_write{};                               // In words, for a refusal.
};

// Even added rows count, since they can change what a pipeline drops.
Result<> check_table_write(tables::LookupStore& store, const Request& request,
                           const spl2::Command& command) {
  const auto* const output = std::get_if<spl2::OutputLookupCommand>(&command.node);
  if (output == nullptr || request.is_trusted) return {};
  const std::string name = TRY(lookups::table_name(output->table));
  const auto stored = metadata::lookup_tables(store.current());
  if (std::ranges::count(stored, name, &metadata::LookupTable::name) == 0) return {};
  return check_may_remove(request, auth::Permission::kTables,
                          "changing the lookup table '" + name + "'");
}

class ConsentingWriter final : public lookups::Writer, public queries::TableGuard {
 public:
  ConsentingWriter(std::shared_ptr<lookups::Writer> writer, const Request& request,
                   StoredInputs inputs, const metadata::MetadataStore* metadata,
                   tables::LookupStore& store)
      : writer_(std::move(writer)),
        check_table_(std::bind_front(check_table_write, std::ref(store), request)),
        inputs_(std::move(inputs)),
        metadata_(metadata),
        is_post_(request.method == Method::kPost),
        is_from_browser_(request.headers.find("Origin").has_value()),
        header_(request.headers.get("X-Allow-Writes")),
        consent_{request.caller, !header_.empty()} {}

  Result<> check(const spl2::Command& command) override {
    const std::string what = tables::write_description(command);
    if (!is_post_ || (!header_.empty() && header_ != "true"))
      return Error{ErrorCode::kInvalidArgument,
                   what + ", so it runs only with lynxdb query or POST /api/v1/query", "",
                   command.span};
    TRY(writer_->check(command));
    TRY(check_table_(command));
    if (inputs_.is_search_outdated)
      return consent_.caller->refuse_always(
          {ErrorCode::kForbidden, what + ", but its saved search has been changed or deleted",
           "open or run the saved search again"});
    const auto of_tables = inputs_.steering == nullptr ? tables::TableVetting::Verdict()
                                                       : inputs_.steering->expected();
    // A refusal comes before a question.
    if (of_tables.trust < inputs_.texts) TRY(consent_.check(of_tables, what));
    TRY(consent_.check(inputs_.texts, what,
                       inputs_.texts == auth::Trust::kOther
                           ? "a saved search, macro, event type or tag"
                           : "a stored text",
                       "check its text and write it into the query, or become its author: save the "
                       "search again, or run `lynxdb definitions adopt KIND NAME`"));
    // A link can put any query in the page.
    if (is_from_browser_ && !consent_.is_given) return unconfirmed_write(what);
    return {};
  }

  std::shared_ptr<lookups::Tables> guard(std::shared_ptr<lookups::Tables> stored) const override {
    if (inputs_.steering == nullptr) return stored;
    const auto vet = [steering = inputs_.steering, consent = consent_, store = metadata_,
                      what = inputs_.first_write](const std::string& name,
                                                  const lookups::Table& table) -> Result<> {
      const auto verdict = TRY(steering->opened(name, table, store->state()->records));
      return consent.check(verdict, what);
    };
    return tables::vetted_tables(std::move(stored), vet);
  }

  Result<> write_table(const spl2::OutputLookupCommand& command, const lookups::WrittenRows& rows,
                       query::Execution& execution) override {
    return writer_->write_table(command, rows, execution);
  }

  Result<> collect(const spl2::CollectCommand& command, const lookups::WrittenRows& rows,
                   query::Execution& execution) override {
    return writer_->collect(command, rows, execution);
  }

 private:
  const std::shared_ptr<lookups::Writer> writer_;
  const std::function<Result<>(const spl2::Command&)> check_table_;
  const StoredInputs inputs_;
  const metadata::MetadataStore* const metadata_;
  const bool is_post_;
  const bool is_from_browser_;
  const std::string header_;
  const WriteConsent consent_;
};

// `lynxdb run` and the page send the text of the search, and its id in a header.
void vet_saved_search(const metadata::State& state, const auth::Access& access,
                      const Request& request, const QueryRequest& asked, StoredInputs& inputs) {
  const std::string id = asked.saved_search_id.empty()
                             ? std::string(request.headers.get("X-Saved-Search"))
                             : asked.saved_search_id;
  if (id.empty()) return;
  const auto found = catalog::search_with_id(state, id);
  if (found && found->query == asked.text) {
    const auth::Ownership owner = auth::decode_ownership(found->ownership);
    if (access.sees(found->audience) || owner.is_shared) {
      inputs.texts = std::min(inputs.texts, access.trust(owner));
      return;
    }
  }
  inputs.is_search_outdated = true;
}

// May replace `tree`.
StoredInputs vet_stored_inputs(Api& api, const Request& request, const QueryRequest& asked,
                               spl2::Query& tree) {
  const auth::Caller* const caller = request.caller.get();
  if (caller == nullptr) return {};
  // Another node may just have stored or adopted a text. `tree` may predate that.
  if (api.catch_up) api.catch_up();
  const spl2::ParseOptions options = with_request(api.queries.parse_options("", caller), asked);
  auto parsed = query::parse_query(asked.text, options);
  if (auto* const current = std::get_if<spl2::Query>(&parsed)) tree = std::move(*current);
  StoredInputs inputs{.texts = api.queries.vet(caller, asked.text, options, tree)};
  const metadata::StatePtr state = api.metadata->state();
  const auth::Access access(caller);
  vet_saved_search(*state, access, request, asked, inputs);
  std::vector<metadata::ApiKeyPtr> keys;
  for (const auto& [hash, key] : state->keys) keys.push_back(key);
  inputs.steering =
      std::make_shared<const tables::TableVetting>(tree, access, state->records, std::move(keys));
  return inputs;
}

}  // namespace

std::shared_ptr<lookups::Writer> make_query_writer(Api& api, const Request& request,
                                                   const QueryRequest& asked,
                                                   std::shared_ptr<const spl2::Query>& query) {
  const spl2::Command* const write = spl2::first_write(*query);
  if (write == nullptr) return nullptr;
  spl2::Query vetted = *query;
  StoredInputs inputs = vet_stored_inputs(api, request, asked, vetted);
  inputs.first_write = tables::write_description(*write);
  query = std::make_shared<const spl2::Query>(std::move(vetted));
  return std::make_shared<ConsentingWriter>(
      tables::make_writer(api.lookups, api.ingest, {request.caller, request.client, request.id},
                          origin_of(request).batch_id),
      request, std::move(inputs), api.metadata, api.lookups);
}

bool is_unconfirmed_write(const Error& error) {
  return error.cause == ErrorCause::kUnconfirmedWrite;
}

}  // namespace lynxdb::server
