#include "services/host/services.h"

#include <algorithm>
#include <utility>

#include "platform/base/cpu_quota.h"
#include "platform/base/machine_limits.h"
#include "platform/config/memory_shares.h"
#include "services/catalog/kinds/role.h"
#include "services/host/limits.h"
#include "services/host/quotations.h"
#include "services/indexes/retention_manager.h"
#include "services/messages/fixed_frame.h"
#include "services/metering/usage_reader.h"
#include "services/shippers/cluster_reports.h"

namespace lynxdb::services {
namespace {

constexpr std::chrono::seconds kAuditGraceMax{2};

auth::Mode auth_mode(const config::ServerConfig& config) {
  if (!config.auth.enabled) return auth::Mode::kOff;
  return config.auth.mode == config::AuthMode::kObserve ? auth::Mode::kObserve
                                                        : auth::Mode::kEnforce;
}

// The reply is the name of the mode.
struct KeySetting {
  auth::Mode mode = auth::Mode::kOff;

  std::string encode() const { return std::string(to_string(mode)); }
  static Result<KeySetting> decode(std::string_view bytes) {
    return KeySetting{metadata::key_mode_named(bytes).value_or(auth::Mode::kEnforce)};
  }
};
using GetKeySetting = messages::EmptyMessage<41, KeySetting>;

auth::ConfiguredModes configured_modes(const messages::Messenger& messenger) {
  auth::ConfiguredModes modes;
  for (const auto& [node, reply] : messenger.ask_others(GetKeySetting()))
    if (reply) modes.emplace_back(node, reply->mode);
  return modes;
}

auth::AuditRecord erasure_record(const metadata::Delete& entry) {
  return {.fields = {{"action", "erase"},
                     {"target", entry.id},
                     {"parameters", "index=" + entry.filter.index},
                     {"events", std::to_string(entry.erased_events)}}};
}

}  // namespace

retention::Now ServiceParts::now() const {
  return retention == nullptr ? retention::trust(clock.wall_ns()) : retention->now();
}

Services::Services(const config::ServerConfig& config, ServiceParts its_parts)
    : parts(std::move(its_parts)),
      limit_hits(parts.clock),
      messenger(parts.transport),
      barrier(messenger, {parts.live_peers, parts.catch_up, parts.log}),
      authority({.metadata = parts.metadata,
                 .sink = parts.sink,
                 .clock = parts.clock,
                 .node_name = parts.node_name,
                 .log = parts.log,
                 .root_key = parts.root_key,
                 .catch_up = parts.catch_up,
                 .read_role = catalog::read_role,
                 .ask_others = [this] { return configured_modes(messenger); }}),
      lookups({parts.metadata, parts.objects, parts.clock, parts.catch_up, parts.log}, config),
      pipelines({parts.metadata, lookups, messenger, parts.clock, parts.log, parts.catch_up,
                 parts.index_limit},
                config),
      usage({parts.metadata, messenger, parts.clock, parts.node_name, io::posix(), config.data_dir,
             parts.log}),
      shippers(std::make_shared<shippers::Registry>(parts.clock, parts.node_name, parts.log)),
      ingest_control(pipelines, usage, limit_hits),
      ingester(parts.sink, parts.clock, ingest_limits(config, parts.retention),
               base::usable_cores()),
      searches(parts.metadata, parts.clock, parts.catch_up),
      query_definitions(parts.metadata),
      key_slots(std::bind_front(&metering::UsageService::queries_max, &usage), messenger),
      activities(parts.clock, messenger,
                 {parts.node_name, config.query.job_ttl, config.query.job_gc_interval, &limit_hits,
                  config::memory_shares(config).job_results_bytes}),
      queries({.reader = parts.reader,
               .activities = activities,
               .clock = parts.clock,
               .log = parts.log,
               .definitions = &query_definitions,
               .key_slots = &key_slots,
               .open_tables = std::bind_front(&tables::LookupStore::tables, &lookups),
               .wrap_view =
                   [this](auto view) {
                     return metering::with_usage_index(views.add_to(std::move(view)), usage);
                   },
               .limit_hits = &limit_hits,
               .pools = parts.query_pools},
              query_limits(config), config.query.global_query_pool_bytes),
      views({.metadata = parts.metadata,
             .queries = queries,
             .clock = parts.clock,
             .log = parts.log,
             .now = [this] { return parts.now(); },
             .objects = parts.objects,
             .segments = parts.segments,
             .problems = parts.problems,
             .catch_up = parts.catch_up,
             .is_in_charge = parts.leads_metadata,
             .policy =
                 [this] {
                   return parts.retention != nullptr ? parts.retention->policy() : nullptr;
                 }}),
      tail_views(parts.reader),
      rates(parts.clock, messenger,
            [this] {
              return metering::RateHistory::Counts{ingester.counters().events,
                                                   queries.counters().started};
            }),
      load(parts.metadata,
           messenger.is_in_cluster() ? parts.node_name : metering::LoadWatch::kSingleServer,
           [this] {
             return metering::LoadWatch::Reading{static_cast<double>(std::clock()) / CLOCKS_PER_SEC,
                                                 base::cpu_quota(), queries.waiting() > 0};
           }),
      receivers({messenger, parts.clock, parts.log, parts.node_name,
                 [this] { return evaluator.may_send(); }, parts.metadata},
                config.cluster),
      evaluator({parts.metadata, queries, receivers.dispatcher(), parts.sink, authority.audit(),
                 parts.clock, parts.node_name, parts.catch_up, parts.log,
                 [this] { return scheduler.has_work(); },
                 [this] {
                   return authority.mode() == auth::Mode::kEnforce ? authority.group_rules()
                                                                   : nullptr;
                 }}),
      rule_lists(evaluator, messenger, parts.catch_up),
      scheduler({{parts.metadata, authority, queries, activities, lookups, ingester},
                 receivers.dispatcher(),
                 parts.clock,
                 [this] { return evaluator.is_active(); },
                 parts.problems}),
      deletes(
          {.metadata = parts.metadata,
           .messenger = messenger,
           .log = parts.log,
           .now = [this] { return parts.now(); },
           .flush = parts.flush,
           .withdraw_results = std::bind_front(&queries::Activities::withdraw_results, &activities),
           .check_alerts = [this]() -> Result<> {
             TRY(scheduler.forget_results());
             return evaluator.check_redacted();
           },
           .audit_erasure = [this](const metadata::Delete& entry) { audit(erasure_record(entry)); },
           .catch_up = parts.catch_up,
           .eraser = parts.eraser,
           .problems = parts.problems,
           .quotations = quotations_of(*this)}),
      segment_check(
          {parts.metadata, parts.objects, parts.log, parts.catch_up, parts.leads_metadata}) {
  messenger.handle<GetKeySetting>(
      [this](const GetKeySetting&) { return KeySetting{authority.configured_mode()}; });
  ingester.set_control(&ingest_control);
  authority.audit()->set_masker(pipelines.message_masker());
  shippers->set_masker(pipelines.message_masker());
  shippers::serve_reports(*shippers, messenger);
}

template <typename Service>
void Services::run(Service& service) {
  service.start();
  stops_.emplace_back([&service] { service.stop(); });
}

void Services::start(const config::ServerConfig& config) {
  authority.set_group_rules(config.auth.sign_in.groups);
  authority.configure(auth_mode(config));
  stops_.emplace_back([this] { authority.stop(audit_grace_); });
  if (parts.retention != nullptr) {
    parts.retention->set_audit([this](const auto& fields) { audit({.fields = fields}); });
    stops_.emplace_back([this] { parts.retention->set_audit({}); });
  }
  run(usage);
  run(pipelines);
  stops_.emplace_back([this] { queries.stop(); });  // Its workers start with the first query.
  run(activities);
  run(rates);
  receivers.reload(config);
  run(receivers);
}

void Services::start_duties() {
  run(evaluator);
  run(scheduler);
  run(views);
  run(deletes);
  run(segment_check);
  run(load);
}

void Services::reload(const config::ServerConfig& config) {
  authority.set_group_rules(config.auth.sign_in.groups);
  authority.configure(auth_mode(config));
  lookups.reload(config);
  pipelines.reload(config);
  ingester.set_limits(ingest_limits(config, parts.retention));
  queries.set_limits(query_limits(config));
  receivers.reload(config);
}

void Services::stop(std::chrono::nanoseconds grace) {
  audit_grace_ = std::min<std::chrono::nanoseconds>(grace, kAuditGraceMax);
  for (; !stops_.empty(); stops_.pop_back()) stops_.back()();
}

void Services::audit(const auth::AuditRecord& record) const {
  if (authority.mode() != auth::Mode::kOff) authority.audit()->add(record);
}

}  // namespace lynxdb::services
