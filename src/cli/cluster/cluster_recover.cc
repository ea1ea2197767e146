// lynxdb cluster recover: a cluster that lost most of its disks continues from one node.
#include <string_view>

#include "cli/cluster/cluster_actions.h"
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
  event::JsonObject out;
  out.member("cluster_id", state.cluster_id);
  out.member("node", found.survivor.identity.node_name);
  out.member("metadata_from", std::string(found.metadata.was_behind ? "manifest" : "node"));
  out.member("segments", state.segments.size()).member("flushed_events", preview.flushed_events);
  out.member("unflushed_events", preview.unflushed_events);
  out.member("lost_events", preview.lost_events).member("api_keys", state.keys.size());
  out.member("pending_deletes", metadata::pending_deletes(state).size());
  out.member("partitions", state.partitions.size()).name("partitions_at_risk").begin_array();
  for (const metadata::PartitionId id : preview.at_risk) out.number(id.value());
  out.end_array();
  const int printed = print_object(session, out.finish());
  for (const std::string& warning : preview.warnings) session.console.print("warning: " + warning);
  return printed;
}

}  // namespace

int recover_cluster(const Session& session, const std::string& /*operand*/) {
  const auto config = TRY(or_command_error(
      session, config::make_server_config(session.settings, config::this_machine())));
  auto recovery = TRY(or_command_error(session, node::SurvivorRecovery::inspect(config)));
  const node::RecoveryFindings& found = recovery.findings();
  if (const int printed = print_recovery_preview(session, found); printed != kExitOk)
    return printed;
  if (node::is_recovered(found)) {
    session.console.note("nothing to do, this node is the only voter; " +
                         std::string(kAfterRecovery));
    return kExitOk;
  }
  const Arguments& flags = session.arguments;
  const auto& own = flags.own<ClusterFlags>();
  TRY(or_command_error(
      session, node::check_recovery(found, {.force = own.force, .accept_loss = own.accept_loss})));
  if (flags.dry_run) return kExitOk;
  if (!flags.yes)
    return command_error(session, "nothing was changed",
                         "add --yes to continue the cluster from this node");
  TRY(or_command_error(session, own.force ? Result<>() : recovery.check_no_copy_runs()));
  if (const auto done = recovery.carry_out(); !done)
    return command_error(session, Error{done.error().code, done.error().message,
                                        "remove the cause, and run the command again"});
  session.console.note(found.engine == node::RecoveredEngine::kSingleServer
                           ? "the server now continues from the object store; start it"
                           : "the cluster now continues from this node; " +
                                 std::string(kAfterRecovery));
  return kExitOk;
}

}  // namespace lynxdb::cli
