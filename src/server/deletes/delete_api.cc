#include "server/deletes/delete_api.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "consensus/metadata/safety_records.h"
#include "data/event/json_writer.h"
#include "platform/base/random_id.h"
#include "server/alerts/evaluator.h"
#include "server/auth/gate.h"
#include "server/deletes/delete_json.h"
#include "server/deletes/delete_request.h"
#include "server/http/errors.h"
#include "server/http/exchange.h"
#include "server/routes/list_response.h"
#include "services/auth/caller.h"
#include "services/deletes/eraser.h"

namespace lynxdb::server {
namespace {

using metadata::DeletePhase;

constexpr std::string_view kDeletesPath = "/api/v1/deletes";
constexpr std::chrono::seconds kDeleteFlushTimeout{25};
constexpr std::size_t kDeleteRequestsWaitingMax = 64;
constexpr std::size_t kDeleteIdDigits = 12;

std::string delete_requester(const Request& request) {
  const metadata::ApiKey* key = request.caller == nullptr ? nullptr : request.caller->key();
  return key == nullptr ? request.client : key->name;
}

Result<> check_deletes_allowed(const metadata::State& state) {
  if (state.feature_level < base::FeatureLevel::kShipperEvents)
    return Error{ErrorCode::kUnavailable, "deleting events needs feature level 8",
                 "finish upgrading all nodes; `lynxdb cluster status` shows what is blocking it"};
  if (state.records.list(metadata::kDeletesKind).size() >= metadata::kPendingDeletesMax)
    return Error{ErrorCode::kConflict,
                 fmt::format("at most {} deletes can be pending", metadata::kPendingDeletesMax),
                 "wait for one to finish, and combine filters, as in user_id IN (42, 43)"};
  return {};
}

// A deadline that has passed by both the wall clock and trusted time.
std::int64_t due_now_ns(const ServerParts& parts, std::int64_t at_most_ns) {
  const retention::Now now = parts.now();
  return std::min({at_most_ns, now.wall_ns, now.trusted_ns});
}

Error delete_is_past_undo(const metadata::Delete& entry) {
  return Error{
      ErrorCode::kConflict,
      "delete " + entry.id +
          (entry.is_undone ? " was undone" : " can no longer be undone: erasure has begun")};
}

}  // namespace

DeleteApi::DeleteApi(Api& api, ServerParts parts, base::Log log)
    : api_(api),
      parts_(std::move(parts)),
      log_(std::move(log)),
      work_(std::in_place, 1, kDeleteRequestsWaitingMax) {
  add_routes(api.front.router());
}

void DeleteApi::start() {
  if (parts_.eraser == nullptr) return;
  if (parts_.problems != nullptr)
    problem_check_ =
        parts_.problems->add_scoped(std::bind_front(&deletes::Eraser::check, parts_.eraser));
  parts_.eraser->start({.withdraw_results = [this] { withdraw_results(); },
                        .check_alerts = [this] { return api_.alerts->check_redacted(); },
                        .flush = [this]() -> Result<> {
                          TRY(parts_.flush(kDeleteFlushTimeout));
                          return {};
                        },
                        .on_finished = std::bind_front(&DeleteApi::report_finished, this)});
}

void DeleteApi::add_routes(Router& router) {
  router.add({.method = Method::kPost,
              .pattern = std::string(kDeletesPath),
              .needs = auth::Permission::kCluster,
              .handler =
                  [this](const ExchangePtr& exchange) {
                    api_.query.submit(exchange, std::chrono::nanoseconds(0),
                                      [this, exchange](QueryContext& context) {
                                        return create(context, exchange->request());
                                      });
                  },
              .body_bytes_max = kSmallBodyBytes,
              .cancellable = true,
              .parameters = std::vector<std::string_view>()});
  const auto add = [&](Method method, std::string_view path, Action action,
                       std::vector<std::string_view> parameters = {}) {
    router.add({.method = method,
                .pattern = std::string(kDeletesPath).append(path),
                .needs = auth::Permission::kCluster,
                .handler = std::bind_front(&DeleteApi::submit, this, action),
                .parameters = std::move(parameters)});
  };
  add(Method::kGet, "", &DeleteApi::list, {"limit", "offset"});
  add(Method::kGet, "/{id}", &DeleteApi::show);
  add(Method::kPost, "/{id}/undo", &DeleteApi::undo);
  add(Method::kPost, "/{id}/erase", &DeleteApi::erase_now);
}

void DeleteApi::submit(Action action, const ExchangePtr& exchange) {
  const bool is_taken = work_->try_submit([this, action, exchange] {
    // Compare-and-set keeps a change safe even if this fails.
    if (parts_.catch_up) parts_.catch_up();
    Result<Response> response = (this->*action)(exchange->request());
    exchange->respond(response ? *std::move(response) : error_response(response.error()));
  });
  if (!is_taken)
    exchange->respond(error_response(
        Error{ErrorCode::kOverloaded, "too many requests about deletes are waiting"}));
}

Response DeleteApi::create(QueryContext& context, const Request& request) {
  const Result<DeleteRequest> wanted = read_delete_request(request.body_view());
  if (!wanted) return request_failure(wanted.error());
  if (parts_.eraser == nullptr)
    return error_response(Error{ErrorCode::kConflict, "this server has no segments to erase from"});
  if (parts_.catch_up) parts_.catch_up();
  const metadata::StatePtr state = parts_.metadata.state();
  if (const Result<> allowed = check_deletes_allowed(*state); !allowed)
    return error_response(allowed.error());
  const auto fixed = fix_delete_filter(context, *wanted, *state);
  if (const auto* refusal = std::get_if<ApiError>(&fixed)) return error_response(*refusal);
  const auto& filter = std::get<metadata::DeleteFilter>(fixed);

  if (wanted->is_dry_run) {
    const Result<std::string> preview = preview_delete(context, filter, *parts_.eraser);
    return preview ? data_response(*preview) : api_.query.failure(preview.error());
  }
  const Result<std::uint64_t> matched = count_delete_matches(context, filter);
  if (!matched) return api_.query.failure(matched.error());
  const std::string others = matches_in_other_indexes(context, filter);
  if (context.cancelled())
    return api_.query.failure(
        Error{ErrorCode::kCancelled, "the request was cancelled, and nothing was deleted"});
  const Result<metadata::Delete> entry =
      record({.id = "del_" + base::random_id().substr(0, kDeleteIdDigits),
              .filter = filter,
              .requested_by = delete_requester(request),
              .cluster_id = state->cluster_id,
              .erase_at_ns = wanted->is_immediate ? due_now_ns(parts_, filter.now_ns) : 0,
              .matched_events = *matched});
  if (!entry) return error_response(entry.error());
  return announce(request, *entry, wanted->is_immediate ? "requested without undo" : "requested",
                  others);
}

// After the flush, the offsets can never be given to other events, whatever is lost or restored.
Result<metadata::Delete> DeleteApi::record(metadata::Delete entry) {
  auto flushed = parts_.flush(kDeleteFlushTimeout);
  if (!flushed) return std::move(flushed).error().in("nothing was deleted");
  entry.filter.ends = deletes::flushed_offsets(**flushed);
  if (entry.erase_at_ns == 0)
    entry.erase_at_ns =
        parts_.now().latest_ns() + std::chrono::nanoseconds(metadata::kDeleteUndoTime).count();
  auto stored = change_records(parts_.metadata, {put_delete(entry)});
  if (stored) return entry;
  Error error = std::move(stored).error();
  error.suggestion = "check with `lynxdb deletes` whether " + entry.id + " was recorded";
  return error;
}

Result<Response> DeleteApi::list(const Request& request) {
  const ListPage page = TRY(read_list_page(request));
  const metadata::StatePtr state = parts_.metadata.state();
  TRY(metadata::check_pending_deletes(*state));
  TRY(metadata::check_delete_receipts(*state));
  std::vector<std::string> items;
  for (const auto& deletes : {delete_receipts(*state), pending_deletes(*state)})
    for (const metadata::Delete& entry : deletes)
      items.push_back(delete_json(*state, entry, DeleteDetail::kBrief));
  std::ranges::reverse(items);
  return list_response(page, "deletes", items, "", "");
}

Result<metadata::Delete> DeleteApi::find(const Request& request) const {
  const std::string id(request.path_parameters.get("id"));
  const metadata::StatePtr state = parts_.metadata.state();
  if (auto entry = find_delete(*state, id)) return *std::move(entry);
  TRY(metadata::check_pending_deletes(*state));
  TRY(metadata::check_delete_receipts(*state));
  return Error{ErrorCode::kNotFound, "no delete has the id '" + id + "'",
               "list them with `lynxdb deletes`"};
}

Result<Response> DeleteApi::show(const Request& request) {
  const metadata::Delete entry = TRY(find(request));
  return data_response(delete_json(*parts_.metadata.state(), entry, DeleteDetail::kFull));
}

Result<Response> DeleteApi::undo(const Request& request) {
  metadata::Delete entry = TRY(find(request));
  if (entry.is_undone) return show(request);
  if (entry.phase != DeletePhase::kHidden) return delete_is_past_undo(entry);
  entry.is_undone = true;
  entry.forget_filter();
  const auto stored = change_records(parts_.metadata, {put_delete(entry)});
  if (stored) return announce(request, entry, "undone");
  if (stored.error().code != ErrorCode::kConflict) return stored.error();
  return Error{ErrorCode::kConflict, "delete " + entry.id + " has just changed", "try again"};
}

Result<Response> DeleteApi::erase_now(const Request& request) {
  metadata::Delete entry = TRY(find(request));
  if (entry.is_undone) return delete_is_past_undo(entry);
  if (entry.phase != DeletePhase::kHidden) return show(request);
  entry.erase_at_ns = due_now_ns(parts_, entry.erase_at_ns);
  TRY(change_records(parts_.metadata, {put_delete(entry)}));
  return announce(request, entry, "told to erase now");
}

Response DeleteApi::announce(const Request& request, const metadata::Delete& entry,
                             std::string_view change, std::string_view other_indexes) {
  log_(base::Severity::kWarning,
       fmt::format("delete {} in the index {} was {} by {}", entry.id, entry.filter.index, change,
                   delete_requester(request)));
  if (request.caller != nullptr) request.caller->set_target(entry.id);
  withdraw_results();
  std::string meta;
  event::JsonWriter out(meta);
  out.begin_object().name("silent_nodes").begin_array();
  if (parts_.ask_nodes)
    for (const NodeAnswer& node : parts_.ask_nodes({.verb = Inquiry::Verb::kDeletes}))
      if (!node.answer) out.string(node.node);
  out.end_array();
  if (!other_indexes.empty()) out.name("other_indexes").raw(other_indexes);
  out.end_object();
  const metadata::StatePtr state = parts_.metadata.state();
  return data_response(
      delete_json(*state, find_delete(*state, entry.id).value_or(entry), DeleteDetail::kFull),
      meta);
}

Result<> DeleteApi::catch_up() {
  if (parts_.catch_up && !parts_.catch_up())
    return Error{ErrorCode::kUnavailable, "this node cannot reach the metadata leader"};
  withdraw_results();
  return {};
}

void DeleteApi::withdraw_results() {
  const base::MutexLock lock(mutex_);
  std::set<std::string> pending;
  for (const metadata::Delete& entry : pending_deletes(*parts_.metadata.state())) {
    if (!entry.is_undone && !withdrawn_for_.contains(entry.id))
      api_.activities.withdraw_results(entry.filter.index);
    pending.insert(entry.id);
  }
  withdrawn_for_ = std::move(pending);
}

void DeleteApi::report_finished(const metadata::Delete& entry) {
  if (entry.is_undone) return;
  log_(base::Severity::kInfo, fmt::format("delete {} has erased {} events of the index {}",
                                          entry.id, entry.erased_events, entry.filter.index));
  auth::Authority& authority = api_.gate.authority();
  if (authority.mode() == auth::Mode::kOff) return;
  authority.audit()->add({.fields = {{"action", "erase"},
                                     {"target", entry.id},
                                     {"parameters", "index=" + entry.filter.index},
                                     {"events", std::to_string(entry.erased_events)}}});
}

}  // namespace lynxdb::server
