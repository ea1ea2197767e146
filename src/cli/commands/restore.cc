// lynxdb restore: fills an empty store from a backup.
#include "storage/backup/restore.h"

#include <fmt/format.h>

#include <filesystem>

#include "cli/backup/location.h"
#include "cli/backup/object_tally.h"
#include "cli/backup/reporting.h"
#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "consensus/metadata/index_drops.h"
#include "consensus/metadata/live_objects.h"
#include "node/restore_target.h"
#include "server/backup/fault_json.h"
#include "services/auth/role.h"

namespace lynxdb::cli {
namespace {

struct RestoreFlags {
  std::optional<std::string> backup_id;
  std::vector<std::string> indexes;
  bool with_keys = false;
  bool accept_loss = false;
  bool finish = false;
};

int print_restored_indexes(const Session& session, const metadata::State& state) {
  std::vector<std::string> rows;
  for (const auto& [name, index] : state.segments.indexes()) {
    event::JsonWriter out(rows.emplace_back());
    out.begin_object().member("index", name).member("events", index.rows);
    out.member("bytes", index.size_bytes);
    out.member("from", event::ValueView::timestamp(index.time_min_ns()));
    out.member("to", event::ValueView::timestamp(index.time_max_ns())).end_object();
  }
  return print_rows(session, rows);
}

Result<metadata::State> without_lost_segments(const Session& session, const metadata::State& state,
                                              const std::vector<backup::SegmentFault>& lost) {
  std::vector<metadata::SegmentPtr> objects;
  std::vector<std::string> rows;
  ObjectTally tally;
  for (const backup::SegmentFault& found : lost) {
    objects.push_back(found.segment);
    tally.add(found.segment->index, found.segment->rows);
    event::JsonWriter out(rows.emplace_back());
    server::write_segment_fault(out.begin_object(), found);
    out.end_object();
  }
  if (!session.arguments.own<RestoreFlags>().accept_loss) {
    print_rows(session, rows);
    return Error{ErrorCode::kCorruption, tally.text() + " cannot be read from the backup",
                 "add --accept-loss to restore the rest, or empty the target and use another --id"};
  }
  for (const std::string& row : rows) session.console.print("warning: not restored: " + row);
  if (tally.view_parts > 0)
    session.console.print(
        "warning: a view that lacks a part fails until you repair or backfill it; see `lynxdb "
        "verify`");
  return metadata::without_objects(state, objects);
}

void print_restore_steps(const Session& session, const metadata::State& state, bool is_cluster) {
  const Console& console = session.console;
  console.print("warning: events that expired or were deleted since the backup are back");
  // plan_restore() has already refused unreadable drops.
  const Result<metadata::IndexDrops> drops = metadata::index_drops(state);
  for (const metadata::IndexDrop& drop : drops.value())
    if (state.segments.indexes().contains(drop.index))
      console.print("warning: index " + drop.index +
                    " was dropped before this backup, so its events are counted but hidden; to "
                    "keep them, undo the drop before --finish");
  if (!state.keys.empty())
    console.print(session.arguments.own<RestoreFlags>().with_keys
                      ? "warning: API keys revoked since the backup work again; check `lynxdb keys "
                        "list` and revoke them"
                      : "warning: API keys were not restored (see --with-keys); create new ones");
  // Also without keys, since sign-in groups hold roles.
  if (!state.records.list(auth::kRoleKindName).empty())
    console.print(
        "warning: roles narrowed or deleted since the backup grant their old rights again; apply "
        "the current ones");
  console.note(is_cluster ? "next: start all nodes, with empty data directories"
                          : "next: start the server with this configuration");
  console.note(
      "no alerts are sent and nothing expires until you run `lynxdb restore --finish --server "
      "URL`");
}

Result<int> restore_backup(const Session& session, const std::string& path) {
  const Arguments& arguments = session.arguments;
  const auto& own = arguments.own<RestoreFlags>();
  const auto config = TRY(config::make_server_config(session.settings, config::this_machine()));
  const BackupLocation location = TRY(open_backup_location(session, path));
  const backup::Repository& repository = location.repository;
  const auto lock = TRY(repository.lock_for_reading());
  std::string id = own.backup_id.value_or("");
  if (!own.backup_id) id = TRY(repository.latest_id());
  const auto partitions = config.cluster.enabled ? config.cluster.partition_count : 1;
  metadata::State state = TRY(repository.read(id)).state;
  state = TRY(
      backup::plan_restore(std::move(state), own.indexes, static_cast<std::uint32_t>(partitions)));
  const auto target = TRY(node::open_restore_target(config, state));
  session.console.note(fmt::format(
      "{} backup {} into {}", arguments.dry_run ? "would restore" : "restoring", id, target.name));
  if (arguments.dry_run) {
    TRY(backup::objects_to_restore(state, *target.objects));
    return print_restored_indexes(session, state);
  }
  backup::Progress progress;
  TransferDisplay display(session, "copied", progress);
  const auto lost = TRY(backup::restore_objects(repository, id, state, *target.objects, progress));
  display.stop();
  if (!lost.empty()) state = TRY(without_lost_segments(session, state, lost));
  const auto publish = [&] {
    return node::publish_restore(config, *target.objects, state, own.with_keys);
  };
  TRY(backup::commit_restore(state, *target.objects, publish, lost));
  session.console.note("copied " + rounded_size_text(progress.bytes_done));
  const int code = print_restored_indexes(session, state);
  print_restore_steps(session, state, config.cluster.enabled);
  return code;
}

int finish_restore(const Session& session) {
  const Arguments& arguments = session.arguments;
  const auto& own = arguments.own<RestoreFlags>();
  if (!arguments.positionals.empty() || own.backup_id || !own.indexes.empty() || own.with_keys ||
      own.accept_loss || arguments.dry_run)
    return wrong_arguments(session, kRestoreCommand,
                           "--finish takes no location or other restore flags");
  const ServerReply outcome = TRY(ask_server(session, "POST", "/api/v1/restore/finish"));
  session.console.note(
      json_member(outcome.data, "was_paused") == "true"
          ? "alerts are sent and retention applies again; `lynxdb status` shows what will be "
            "deleted after the grace period. Dropped indexes get no new grace period"
          : "this server has no unfinished restore");
  return kExitOk;
}

int run_restore(const Session& session) {
  const Arguments& arguments = session.arguments;
  if (arguments.own<RestoreFlags>().finish) return finish_restore(session);
  if (arguments.positionals.size() != 1)
    return wrong_arguments(session, kRestoreCommand,
                           "expected one location: s3://... or a directory");
  if (arguments.server || arguments.profile)
    return wrong_arguments(session, kRestoreCommand,
                           "cannot restore into a running server; name the new server's "
                           "configuration with --config");
  if (std::error_code ignored;
      std::filesystem::is_regular_file(arguments.positionals.front(), ignored))
    return wrong_arguments(session, kRestoreCommand,
                           "a backup's location is s3://... or a directory, not a file");
  return backup_exit_code(session, restore_backup(session, arguments.positionals.front()));
}

void declare_restore_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<RestoreFlags>();
  flags.value("--id", "ID", own.backup_id, "the backup to restore (default: the newest)");
  flags.list("--index", "NAME", own.indexes, "restore only this index; can be repeated");
  flags.toggle("--with-keys", own.with_keys,
               "restore API keys, including any revoked since the backup");
  flags.toggle("--accept-loss", own.accept_loss,
               "leave out segments that are missing or damaged in the backup");
  flags.toggle("--dry-run", arguments.dry_run, "check the target and list the indexes");
  flags.toggle("--finish", own.finish, "resume expiry on the restored server");
  declare_location_flags(flags, arguments);
}

}  // namespace

const Command kRestoreCommand = {.name = "restore",
                                 .arguments = "[LOCATION]",
                                 .summary = "copy a backup into a new server or cluster",
                                 .declare_flags = declare_restore_flags,
                                 .run = run_restore};

}  // namespace lynxdb::cli
