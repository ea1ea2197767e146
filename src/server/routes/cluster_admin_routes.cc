// POST and DELETE /cluster/...: what a person asks of the cluster. 202 with what will move.
#include <array>
#include <utility>

#include "consensus/metadata/replication_policy.h"
#include "data/event/json_object.h"
#include "data/event/json_writer.h"
#include "platform/base/numbers.h"
#include "server/cluster/cluster_admin.h"
#include "server/query/internal_query.h"
#include "server/routes/routes.h"

namespace lynxdb::server {
namespace {

void write_salvage(event::JsonWriter& out, const std::vector<SalvagedEvents>& salvage) {
  out.name("salvage").begin_array();
  for (const SalvagedEvents& kept : salvage) {
    out.begin_object().member("node", kept.node).member("partition", kept.partition);
    out.member("events", kept.events).member("state", kept.state).end_object();
  }
  out.end_array();
}

Response planned(const ClusterPlan& plan, bool dry_run) {
  event::JsonObject out;
  out.member("dry_run", dry_run).member("note", plan.note);
  out.name("moves").begin_array();
  for (const PlannedMove& move : plan.moves) {
    out.begin_object().member("partition", move.partition);
    out.name("from").strings(move.from);
    out.name("to").strings(move.to);
    out.member("leader", move.leader).end_object();
  }
  out.end_array();
  if (plan.salvage) write_salvage(out, *plan.salvage);
  Response response = data_response(out.finish());
  response.status = dry_run ? 200 : 202;
  return response;
}

Result<> read_recovery(const Request& request, ClusterWish& wish) {
  constexpr std::array<std::string_view, 2> kRecoveryMembers = {"accept_loss", "node"};
  const Error wanted{ErrorCode::kInvalidArgument,
                     "a partition is only recovered with {\"accept_loss\": true}",
                     "events that were acknowledged may be lost: start its nodes if you can"};
  if (request.body_view().empty()) return wanted;
  const auto members = TRY(event::read_known_members(request.body_view(), kRecoveryMembers));
  bool accepts = false;
  for (const event::JsonMember& member : members) {
    if (member.name == "accept_loss") {
      accepts = member.value.type() == event::Type::kBool && member.value.as_bool();
    } else {
      wish.node = TRY(member.string());
    }
  }
  if (!accepts) return wanted;
  const std::string_view name = request.path_parameters.get("partition");
  if (name == "all") return {};
  if (!base::read_number(name, wish.partition.emplace()))
    return Error{ErrorCode::kInvalidArgument,
                 "a partition must be a number or 'all', not '" + std::string(name) + "'"};
  return {};
}

// 0 if the parameter is absent.
Result<std::uint32_t> replica_count_parameter(const Request& request, const std::string& name) {
  const std::string* text = request.query.find(name);
  if (text == nullptr) return 0U;
  std::uint32_t count = 0;
  if (base::read_number(*text, count) && count >= 1 && count <= metadata::kReplicationFactorMax)
    return count;
  return Error{ErrorCode::kInvalidArgument,
               name + " must be a number from 1 to 7, not '" + *text + "'"};
}

Result<> read_replication(const Request& request, ClusterWish& wish) {
  wish.replication_factor = TRY(replica_count_parameter(request, "replication_factor"));
  wish.min_isr = TRY(replica_count_parameter(request, "min_isr"));
  if (wish.replication_factor != 0 || wish.min_isr != 0) return {};
  return Error{ErrorCode::kInvalidArgument, "replication_factor or min_isr is required",
               "pass them as query parameters, such as ?replication_factor=3&min_isr=2"};
}

Result<ClusterWish> read_wish(ClusterWish::Kind kind, const Request& request) {
  ClusterWish wish{.kind = kind, .node = std::string(request.path_parameters.get("node"))};
  wish.dry_run = kind == ClusterWish::Kind::kListSalvage || TRY(flag_parameter(request, "dry_run"));
  wish.force = TRY(flag_parameter(request, "force"));
  if (kind == ClusterWish::Kind::kDrain && TRY(flag_parameter(request, "cancel")))
    wish.kind = ClusterWish::Kind::kKeep;
  if (kind == ClusterWish::Kind::kRecover) TRY(read_recovery(request, wish));
  if (kind == ClusterWish::Kind::kReplication) TRY(read_replication(request, wish));
  return wish;
}

void carry_out(Api& api, ClusterWish::Kind kind, const ExchangePtr& exchange) {
  if (api.cluster == nullptr)
    return exchange->respond(error_response(
        Error{ErrorCode::kConflict, "this server is not part of a cluster", "see cluster.seeds"}));
  auto wish = read_wish(kind, exchange->request());
  if (!wish) return exchange->respond(error_response(wish.error()));
  const bool dry_run = wish->dry_run;
  api.cluster->carry_out(*std::move(wish), [exchange, dry_run](Result<ClusterPlan> plan) {
    exchange->respond(plan ? planned(*plan, dry_run) : error_response(plan.error()));
  });
}

}  // namespace

void add_cluster_admin_routes(Router& router, Api& api) {
  using Kind = ClusterWish::Kind;
  const auto add = [&](Method method, std::string pattern, Kind kind,
                       std::vector<std::string_view> parameters) {
    router.add({.method = method,
                .pattern = std::move(pattern),
                .needs = auth::Permission::kCluster,
                .handler = [&api, kind](const ExchangePtr& e) { carry_out(api, kind, e); },
                .body_bytes_max = kSmallBodyBytes,
                .parameters = std::move(parameters),
                .is_harmless = kind == Kind::kRebalance || kind == Kind::kDrain});
  };
  add(Method::kPost, "/api/v1/cluster/rebalance", Kind::kRebalance, {"dry_run"});
  add(Method::kPost, "/api/v1/cluster/replication", Kind::kReplication,
      {"dry_run", "replication_factor", "min_isr"});
  add(Method::kPost, "/api/v1/cluster/nodes/{node}/drain", Kind::kDrain, {"dry_run", "cancel"});
  add(Method::kDelete, "/api/v1/cluster/nodes/{node}", Kind::kRemove, {"dry_run", "force"});
  add(Method::kPost, "/api/v1/cluster/partitions/{partition}/recover", Kind::kRecover, {"dry_run"});
  add(Method::kGet, "/api/v1/cluster/salvage", Kind::kListSalvage, {});
  add(Method::kPost, "/api/v1/cluster/salvage/restore", Kind::kRestoreSalvage, {"dry_run"});
  add(Method::kDelete, "/api/v1/cluster/salvage", Kind::kDiscardSalvage, {"dry_run"});
}

}  // namespace lynxdb::server
