#include "server/routes/index_routes.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "platform/retention/lowerings.h"
#include "server/query/internal_query.h"
#include "server/routes/route_queue.h"
#include "services/indexes/changes.h"
#include "services/messages/change_barrier.h"

namespace lynxdb::server {
namespace {

void write_losses(event::JsonWriter& out, std::string_view name, const indexes::Losses& losses) {
  out.name(name).begin_array();
  for (const metadata::Loss& loss : losses) {
    out.begin_object().member("index", loss.index).member("reason", loss.reason);
    out.member("events", loss.events).member("bytes", loss.bytes).member("exact", loss.is_exact);
    out.member("first_event", indexes::time_text(loss.first_ns));
    out.member("last_event", indexes::time_text(loss.last_ns));
    out.member("delete_at", indexes::time_text(loss.at_ns)).end_object();
  }
  out.end_array();
}

void write_lowerings(event::JsonWriter& out, const retention::History& history,
                     const indexes::Losses& losses) {
  const std::vector<retention::Lowering> lowerings = lowerings_of(history);
  if (lowerings.empty()) return;
  out.name("lowered").begin_array();
  for (const retention::Lowering& each : lowerings) {
    const std::string_view reason = !each.is_size          ? metadata::kByAge
                                    : each.pattern.empty() ? metadata::kByTotalSize
                                                           : metadata::kByIndexSize;
    std::uint64_t events = 0;
    bool is_exact = true;
    for (const metadata::Loss& loss : losses) {
      if (loss.reason != reason) continue;
      if (reason != metadata::kByTotalSize &&
          lowering_for(lowerings, loss.index, each.is_size) != &each)
        continue;
      events += loss.events;
      is_exact = is_exact && loss.is_exact;
    }
    out.begin_object();
    if (!each.pattern.empty()) out.member("index", each.pattern);
    out.member("setting", each.is_size ? "max_size" : "retention");
    out.member("before", each.earlier).member("after", each.current);
    out.member("events", events).member("exact", is_exact);
    out.member("delete_at", indexes::time_text(each.at_ns)).end_object();
  }
  out.end_array();
}

enum class IndexVerb : std::uint8_t { kSet, kDrop, kUndrop, kSkipGrace };

Result<indexes::Outcome> run_index_verb(Api& api, IndexVerb verb,
                                        const indexes::ChangeRequest& change,
                                        std::string_view body) {
  constexpr std::chrono::seconds kFlushTimeout{25};
  if (verb == IndexVerb::kSet) return set_limits(*api.retention, change, body);
  if (verb == IndexVerb::kUndrop) return undrop(*api.retention, change);
  if (verb == IndexVerb::kSkipGrace) return skip_grace(*api.retention, change);
  if (!change.is_dry_run) {
    auto flushed = api.flush(kFlushTimeout);
    if (!flushed) return std::move(flushed).error().in("nothing was dropped");
  }
  return drop(*api.retention, change);
}

Result<Response> change_index(Api& api, IndexVerb verb, const Request& request) {
  if (api.retention == nullptr)
    return Error{ErrorCode::kNotFound, "this server does not manage indexes"};
  const std::vector<metadata::SegmentEntry> unflushed = unflushed_entries(api.store.status());
  indexes::ChangeRequest change{.pattern = std::string(request.path_parameters.get("name")),
                                .unflushed = unflushed,
                                .flush = api.flush};
  // An empty name must not come to mean all indexes.
  if (request.path_parameters.find("name") != nullptr)
    TRY(retention::check_index_pattern(change.pattern));
  const std::string* const dry_run = request.query.find("dry_run");
  change.is_dry_run =
      TRY(flag_parameter(request, "dry_run")) || (dry_run != nullptr && dry_run->empty());
  change.skips_grace = TRY(flag_parameter(request, "now"));
  indexes::Outcome outcome = TRY(run_index_verb(api, verb, change, request.body_view()));
  if (!change.is_dry_run)
    std::ranges::move(api.barrier.await_nodes(), std::back_inserter(outcome.warnings));
  event::JsonObject out;
  out.member("dry_run", change.is_dry_run);
  out.member("destructive", outcome.is_destructive);
  if (outcome.is_irreversible) out.member("irreversible", true);
  out.member("effective_at", indexes::time_text(outcome.effective_ns));
  write_losses(out, "deletions", outcome.deletions);
  write_losses(out, "restored", outcome.restored);
  out.name("warnings").strings(outcome.warnings);
  return data_response(out.finish());
}

}  // namespace

std::vector<metadata::SegmentEntry> unflushed_entries(const StoreStatus& store) {
  std::vector<metadata::SegmentEntry> entries;
  for (const IndexStatus& index : store.unflushed) {
    metadata::SegmentEntry& entry = entries.emplace_back();
    entry.index = index.name;
    entry.rows = index.events;
    entry.time_min_ns = index.first_ns.value_or(0);
    entry.time_max_ns = index.last_ns.value_or(0);
  }
  return entries;
}

void add_index_routes(Router& router, Api& api, base::ThreadPool& work) {
  const auto add = [&](Method method, std::string pattern, IndexVerb verb,
                       std::vector<std::string_view> parameters) {
    const auto submit = [&api, &work, verb](const ExchangePtr& exchange) {
      answer_on(work, "index changes", exchange, [&api, verb, exchange] {
        // Compare-and-set keeps a change safe even if this fails.
        if (api.catch_up) api.catch_up();
        Result<Response> response = change_index(api, verb, exchange->request());
        return response ? *std::move(response) : request_failure(response.error());
      });
    };
    router.add({.method = method,
                .pattern = std::move(pattern),
                .needs = auth::Permission::kCluster,
                .handler = submit,
                .body_bytes_max = verb == IndexVerb::kSet ? kSmallBodyBytes : 0,
                .parameters = std::move(parameters)});
  };
  add(Method::kPut, "/api/v1/indexes/{name}", IndexVerb::kSet, {"dry_run", "now"});
  add(Method::kDelete, "/api/v1/indexes/{name}", IndexVerb::kDrop, {"dry_run", "now"});
  add(Method::kPost, "/api/v1/indexes/{name}/undrop", IndexVerb::kUndrop, {"dry_run"});
  add(Method::kPost, "/api/v1/indexes/{name}/skip-grace", IndexVerb::kSkipGrace, {"dry_run"});
  add(Method::kPost, "/api/v1/retention/skip-grace", IndexVerb::kSkipGrace, {"dry_run"});
}

void write_retention(event::JsonWriter& out, const Api& api, const StoreStatus& store) {
  if (api.retention == nullptr) return;
  const indexes::Snapshot snapshot = api.retention->snapshot();
  const retention::PolicyPtr policy = api.retention->policy();
  out.member("configured", rules_text(policy->configured));
  out.member("enforced", rules_text(policy->enforced));
  if (snapshot.wanted.is_paused) out.member("paused", true);
  if (!snapshot.history.holds.empty())
    out.member("grace_until", indexes::time_text(snapshot.history.holds.back().until_ns));
  if (snapshot.time.has_jump()) {
    out.member("trusted_time", indexes::time_text(snapshot.time.trusted_ns));
    out.member("clock_ahead_seconds", snapshot.time.ahead_ns / 1'000'000'000);
    out.member(
        "held_for_seconds",
        std::chrono::ceil<std::chrono::seconds>(grace_left(snapshot.time, snapshot.grace)).count());
  }
  const indexes::Losses losses = pending_losses(snapshot, unflushed_entries(store));
  if (!losses.empty()) write_losses(out, "pending", losses);
  write_lowerings(out, snapshot.history, losses);
  std::vector<std::string> warnings = api.retention->warnings();
  for (std::string& warning : plan_expiry(snapshot.visible->segments, policy->enforced,
                                          snapshot.trusted_ns, snapshot.state->records)
                                  .warnings)
    warnings.push_back(std::move(warning));
  if (!warnings.empty()) out.name("warnings").strings(warnings);
  if (!snapshot.history.holds.empty())
    out.member("grace_warning", indexes::grace_text(snapshot.history));
}

}  // namespace lynxdb::server
