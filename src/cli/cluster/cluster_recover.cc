#include "cli/cluster/cluster_recover.h"

#include <string_view>

#include "cli/cluster/cluster_flags.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "consensus/metadata/deletes.h"
#include "data/event/json_writer.h"
#include "node/cluster/survivor_recovery.h"
#include "platform/config/server_config.h"

namespace lynxdb::cli {
namespace {

constexpr std::string_view kAfterRecovery =
    "start this node, then the others under their old names: lost ones with an empty data_dir, "
    "surviving ones as they are. The cluster is unavailable until they are back";

int print_recovery_preview(const Session& session, const node::RecoveryFindings& found) {
  const node::RecoveryPreview preview = node::preview_recovery(found);
  const metadata::State& state = found.metadata.state;
  std::string json;
  event::JsonWriter out(json);
  out.begin_object().member("cluster_id", state.cluster_id);
  out.member("node", found.survivor.identity.node_name);
  out.member("metadata_from", std::string(found.metadata.was_behind ? "manifest" : "node"));
  out.member("segments", state.segments.size()).member("flushed_events", preview.flushed_events);
  out.member("unflushed_events", preview.unflushed_events);
  out.member("lost_events", preview.lost_events).member("api_keys", state.keys.size());
  out.member("pending_deletes", metadata::pending_deletes(state).size());
  out.member("partitions", state.partitions.size()).name("partitions_at_risk").begin_array();
  for (const metadata::PartitionId id : preview.at_risk) out.number(id.value());
  out.end_array().end_object();
  const int printed = print_object(session, json);
  for (const std::string& warning : preview.warnings) session.console.print("warning: " + warning);
  return printed;
}

}  // namespace

int recover_cluster(const Session& session, const std::string& /*operand*/) {
  const auto config = config::make_server_config(session.settings, config::this_machine());
  if (!config) return command_error(session, config.error());
  auto recovery = node::SurvivorRecovery::inspect(*config);
  if (!recovery) return command_error(session, recovery.error());
  const node::RecoveryFindings& found = recovery->findings();
  if (const int printed = print_recovery_preview(session, found); printed != kExitOk)
    return printed;
  if (node::is_recovered(found)) {
    session.console.note("nothing to do, this node is the only voter; " +
                         std::string(kAfterRecovery));
    return kExitOk;
  }
  const Arguments& flags = session.arguments;
  const auto& own = flags.own<ClusterFlags>();
  const auto safe =
      node::check_recovery(found, {.force = own.force, .accept_loss = own.accept_loss});
  if (!safe) return command_error(session, safe.error());
  if (flags.dry_run) return kExitOk;
  if (!flags.yes)
    return command_error(session, Error{ErrorCode::kConflict, "nothing was changed",
                                        "add --yes to continue the cluster from this node"});
  if (const auto alone = own.force ? Result<>() : recovery->check_no_copy_runs(); !alone)
    return command_error(session, alone.error());
  if (const auto done = recovery->carry_out(); !done)
    return command_error(session, Error{done.error().code, done.error().message,
                                        "remove the cause, and run the command again"});
  session.console.note(found.engine == node::RecoveredEngine::kSingleServer
                           ? "the server now continues from the object store; start it"
                           : "the cluster now continues from this node; " +
                                 std::string(kAfterRecovery));
  return kExitOk;
}

}  // namespace lynxdb::cli
