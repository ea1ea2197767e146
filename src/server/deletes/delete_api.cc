#include "server/deletes/delete_api.h"

#include <fmt/format.h>

#include <chrono>
#include <utility>

#include "consensus/metadata/immutable.h"
#include "data/event/json_writer.h"
#include "platform/base/thread.h"
#include "server/deletes/delete_json.h"
#include "server/deletes/delete_request.h"
#include "server/http/errors.h"
#include "server/routes/list_response.h"
#include "server/routes/route_queue.h"
#include "services/auth/caller.h"

namespace lynxdb::server {
namespace {

constexpr std::string_view kDeletesPath = "/api/v1/deletes";
constexpr std::size_t kDeleteRequestsWaitingMax = 64;
// How long the events stay visible for the sake of their count.
constexpr std::chrono::seconds kDeleteCountWait{1};

std::string delete_requester(const Request& request) {
  const metadata::ApiKey* key = request.caller == nullptr ? nullptr : request.caller->key();
  return key == nullptr ? request.client : key->name;
}

bool may_delete_in(const Request& request, std::string_view index) {
  return request.caller == nullptr || request.caller->may_delete(index);
}

Result<> require_delete_in(const Request& request, std::string_view index) {
  if (may_delete_in(request, index)) return {};
  return request.caller->refuse_always(
      {ErrorCode::kForbidden, "none of the caller's roles may delete events in that index",
       "see `lynxdb keys explain`"});
}

std::string delete_id(const Request& request) {
  return std::string(request.path_parameters.get("id"));
}

Result<> require_addressed_delete(deletes::DeleteService& service, const Request& request) {
  if (request.caller == nullptr ||
      request.caller->rights().has_unrestricted(auth::Permission::kDelete))
    return {};
  const metadata::Delete entry = TRY(service.find(delete_id(request)));
  return require_delete_in(request, entry.filter.index);
}

// `other_indexes` is JSON, or empty.
std::string delete_meta(const std::vector<std::string>& silent_nodes,
                        std::string_view other_indexes = {}) {
  event::JsonObject out;
  out.name("silent_nodes").strings(silent_nodes);
  if (!other_indexes.empty()) out.name("other_indexes").raw(other_indexes);
  return out.finish();
}

}  // namespace

DeleteApi::DeleteApi(Api& api, deletes::DeleteService& service,
                     const metadata::MetadataStore& metadata, base::Log log)
    : api_(api),
      service_(service),
      metadata_(metadata),
      log_(std::move(log)),
      work_(1, kDeleteRequestsWaitingMax) {
  add_routes(api.front.router());
}

void DeleteApi::add_routes(Router& router) {
  router.add({.method = Method::kPost,
              .pattern = std::string(kDeletesPath),
              .needs = auth::Permission::kDelete,
              .handler =
                  [this](const ExchangePtr& exchange) {
                    api_.query.submit(exchange, std::chrono::nanoseconds(0),
                                      [this, exchange](queries::QueryContext& context) {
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
                .needs = auth::Permission::kDelete,
                .handler = std::bind_front(&DeleteApi::submit, this, action),
                .parameters = std::move(parameters)});
  };
  add(Method::kGet, "", &DeleteApi::list, {"limit", "offset"});
  add(Method::kGet, "/{id}", &DeleteApi::show);
  add(Method::kPost, "/{id}/undo", &DeleteApi::undo);
  add(Method::kPost, "/{id}/erase", &DeleteApi::erase_now);
}

void DeleteApi::submit(Action action, const ExchangePtr& exchange) {
  answer_on(work_, "requests about deletes", exchange,
            [this, action, exchange] { return (this->*action)(exchange->request()); });
}

Response DeleteApi::create(queries::QueryContext& context, const Request& request) {
  const Result<DeleteRequest> wanted = read_delete_request(request.body_view());
  if (!wanted) return request_failure(wanted.error());
  if (const Result<> allowed = require_delete_in(request, wanted->index); !allowed)
    return error_response(allowed.error());
  if (service_.eraser() == nullptr)
    return error_response(Error{ErrorCode::kConflict, "this server has no segments to erase from"});
  const Result<metadata::StatePtr> state = service_.check_allowed();
  if (!state) return error_response(state.error());
  if (const Result<> allowed = check_mutable((*state)->records, wanted->index); !allowed)
    return error_response(allowed.error());
  const auto fixed = fix_delete_filter(context, *wanted, **state);
  if (const auto* refusal = std::get_if<ApiError>(&fixed)) return error_response(*refusal);
  const auto& filter = std::get<metadata::DeleteFilter>(fixed);

  if (wanted->is_dry_run) {
    const Result<std::string> preview =
        preview_delete(context, filter, *service_.eraser(), **state, request.caller.get());
    return preview ? data_response(*preview) : api_.query.failure(preview.error());
  }
  return record(context, request,
                {filter, delete_requester(request), std::nullopt, wanted->is_immediate});
}

// The count gets a head start, so that a filter that cannot run is refused. If it takes longer, the
// events are hidden meanwhile: it reads a view from before the delete. Their erasure still waits
// for it, because a delete that makes every query of its index fail must remain undoable.
Response DeleteApi::record(queries::QueryContext& context, const Request& request,
                           deletes::DeleteService::Request wanted) {
  std::optional<Result<metadata::Delete>> added;
  std::vector<std::string> silent_nodes;
  const bool is_immediate = std::exchange(wanted.is_immediate, false);
  const auto hide = [&] {
    if (context.cancelled() || !added.emplace(service_.add(wanted))) return;
    silent_nodes =
        announce(request, **added, is_immediate ? "requested without undo" : "requested");
  };
  const base::Future<bool> counted;
  base::Thread timer([&] {
    if (!counted.wait_until(base::steady_now() + kDeleteCountWait)) hide();
  });
  const Result<std::uint64_t> matched = count_delete_matches(context, wanted.filter);
  counted.set_value(true);
  timer.join();
  if (!added) {
    if (!matched && !ran_out_of_time(context, matched.error()))
      return api_.query.failure(matched.error());
    if (matched) wanted.matched_events = *matched;
    wanted.is_immediate = is_immediate;
    hide();
  }
  if (!added)
    return api_.query.failure(
        Error{ErrorCode::kCancelled, "the request was cancelled, and nothing was deleted"});
  if (!*added) return error_response(added->error());
  const std::string& id = (*added)->id;
  if (request.caller != nullptr) request.caller->set_target(id);
  if (!matched && matched.error().code == ErrorCode::kOutOfBudget)
    return api_.query.failure(retract(request, id, matched.error()));
  if (!wanted.matched_events) {
    const Result<> stored = matched ? service_.set_matched_events(id, *matched) : matched.error();
    // Not the reason, which could quote the filter.
    if (!stored) log_(base::Severity::kInfo, "delete " + id + " has no count until it is erased");
  }
  if (is_immediate && !wanted.is_immediate) {
    if (auto due = service_.erase_now(id); !due)
      return error_response(std::move(due).error().in(
          "delete " + id + " was recorded, but its erasure was not started"));
  }
  if (const Result<> safe = service_.confirm(id); !safe) return error_response(safe.error());
  const std::string others = matches_in_other_indexes(context, wanted.filter);
  const metadata::StatePtr state = metadata_.state();
  metadata::Delete entry = find_delete(*state, id).value_or(**added);
  entry.is_uncounted = !matched;
  if (matched) entry.matched_events = *matched;
  return data_response(delete_json(*state, entry, DeleteDetail::kFull, request.caller.get()),
                       delete_meta(silent_nodes, others));
}

Error DeleteApi::retract(const Request& request, const std::string& id, Error cause) {
  const Result<deletes::DeleteService::Change> undone = service_.undo(id);
  if (!undone) {
    cause.suggestion =
        "queries of the index may fail until you run `lynxdb deletes " + id + " --undo`";
    return std::move(cause).in("delete " + id + " was recorded, but its filter failed");
  }
  announce(request, undone->entry, "undone");
  return std::move(cause).in("nothing was deleted");
}

Result<Response> DeleteApi::list(const Request& request) {
  const ListPage page = TRY(read_list_page(request));
  const std::vector<metadata::Delete> all = TRY(service_.list());
  const metadata::StatePtr state = metadata_.state();
  std::vector<std::string> items;
  items.reserve(all.size());
  for (const metadata::Delete& entry : all)
    if (may_delete_in(request, entry.filter.index))
      items.push_back(delete_json(*state, entry, DeleteDetail::kBrief, request.caller.get()));
  return list_response(page, "deletes", items, "", "");
}

Result<Response> DeleteApi::show(const Request& request) {
  const metadata::Delete entry = TRY(service_.find(delete_id(request)));
  TRY(require_delete_in(request, entry.filter.index));
  return describe(request, entry);
}

Result<Response> DeleteApi::undo(const Request& request) {
  TRY(require_addressed_delete(service_, request));
  const deletes::DeleteService::Change change = TRY(service_.undo(delete_id(request)));
  return describe_change(request, change, "undone");
}

Result<Response> DeleteApi::erase_now(const Request& request) {
  TRY(require_addressed_delete(service_, request));
  const deletes::DeleteService::Change change = TRY(service_.erase_now(delete_id(request)));
  return describe_change(request, change, "told to erase now");
}

// The eraser may have moved it on meanwhile.
Response DeleteApi::describe(const Request& request, const metadata::Delete& entry,
                             std::string_view meta) const {
  const metadata::StatePtr state = metadata_.state();
  return data_response(delete_json(*state, find_delete(*state, entry.id).value_or(entry),
                                   DeleteDetail::kFull, request.caller.get()),
                       meta);
}

Response DeleteApi::describe_change(const Request& request,
                                    const deletes::DeleteService::Change& change,
                                    std::string_view what) {
  std::string meta;
  if (change.was_needed) {
    if (request.caller != nullptr) request.caller->set_target(change.entry.id);
    meta = delete_meta(announce(request, change.entry, what));
  }
  const Result<> safe = service_.confirm(change.entry.id);
  return safe ? describe(request, change.entry, meta) : error_response(safe.error());
}

std::vector<std::string> DeleteApi::announce(const Request& request, const metadata::Delete& entry,
                                             std::string_view change) {
  log_(base::Severity::kWarning,
       fmt::format("delete {} in the index {} was {} by {}", entry.id, entry.filter.index, change,
                   delete_requester(request)));
  return service_.announce();
}

}  // namespace lynxdb::server
