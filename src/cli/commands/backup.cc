// lynxdb backup: creates, lists, verifies and deletes backups.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "cli/backup/location.h"
#include "cli/backup/reporting.h"
#include "cli/backup/retrying_client.h"
#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "cli/remote/server_target.h"
#include "consensus/metadata/live_objects.h"
#include "node/cluster/salvage_records.h"
#include "platform/base/mutex.h"
#include "platform/base/percent_encoding.h"
#include "platform/base/random_id.h"
#include "query/output/number_text.h"
#include "server/backup/fault_json.h"

namespace lynxdb::cli {
namespace {

struct BackupFlags {
  std::optional<std::string> keep;
  bool accept_loss = false;
  std::optional<std::string> backup_id;
};

std::string backup_row(const backup::BackupInfo& info, const backup::Progress* copied = nullptr) {
  event::JsonObject out;
  out.member("id", info.id);
  if (info.problem.empty()) {
    out.member("created", event::ValueView::timestamp(info.created_ns));
    out.member("events", info.events).member("segments", info.segments);
    out.member("bytes", info.size_bytes);
    if (copied != nullptr) out.member("copied_bytes", copied->bytes_done.load());
    out.member("cluster_id", info.cluster_id);
  } else {
    out.member("problem", info.problem);
  }
  return out.finish();
}

// Has the server check objects that cannot be copied, so that it records and reports the damage.
class SourceDamage {
 public:
  explicit SourceDamage(RetryingClient& api) : api_(api) {}

  // False if the object is intact, or the server cannot tell.
  bool confirm(const metadata::State& state, const std::string& key) EXCLUDES(mutex_) {
    if (!is_reported(key)) verify_page_at(state, key);
    if (!is_reported(key)) return false;
    ++confirmed_;
    return true;
  }
  // The objects of an unreadable record cannot be listed, so it counts as one damaged object.
  Result<> check_records(const metadata::State& state, bool accept_loss) {
    const Result<> listed = metadata::record_objects(state).completeness;
    if (listed) return {};
    ++confirmed_;
    if (accept_loss) return {};
    return Error{ErrorCode::kCorruption,
                 "the backup would be incomplete: " + listed.error().message,
                 "use the server's release of this command, or add --accept-loss to back up "
                 "everything else"};
  }
  std::uint64_t confirmed() const { return confirmed_; }

 private:
  bool is_reported(const std::string& key) EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    return reported_.contains(key);
  }

  void verify_page_at(const metadata::State& state, const std::string& key) EXCLUDES(mutex_) {
    const auto objects = metadata::live_objects(state).objects;
    const auto found = std::ranges::find(objects, key, &metadata::SegmentEntry::object_key);
    if (found == objects.end()) return;
    const std::string path = fmt::format("/segments/verify?after={}", (*found)->id.value() - 1);
    const auto response = api_.call("POST", path, {}, std::chrono::seconds(5));
    if (!response) return;
    const std::string page = json_member(*response, "data").value_or("{}");
    const base::MutexLock lock(mutex_);
    for (const std::string& problem : json_items(page, "problems"))
      reported_.insert(json_string_member(problem, "object"));
  }

  RetryingClient& api_;
  base::Mutex mutex_;
  std::set<std::string> reported_ GUARDED_BY(mutex_);
  std::atomic<std::uint64_t> confirmed_{0};
};

Result<> check_salvage(const metadata::State& state) {
  std::uint64_t events = 0;
  for (const node::SalvageRecord& record : TRY(node::salvage_records(state)))
    if (record.decision != node::SalvageRecord::Decision::kDiscard &&
        metadata::find_node(state, record.node) != nullptr)
      events += record.file.offsets.size();
  if (events == 0) return {};
  return Error{ErrorCode::kConflict,
               "the backup was saved, but lacks " + output::counted(events, "salvaged event"),
               "run `lynxdb cluster salvage restore` and back up again, or add --accept-loss"};
}

Result<backup::BackupInfo> copy_snapshot(RetryingClient& api, const std::string& snapshot,
                                         backup::Repository& repository, backup::Progress& progress,
                                         SourceDamage& damage, Result<>& salvage,
                                         bool accept_loss) {
  const backup::Manifest manifest = TRY(backup::decode_manifest(TRY(api.call("PUT", snapshot))));
  TRY(damage.check_records(manifest.state, accept_loss));
  if (!accept_loss) salvage = check_salvage(manifest.state);
  base::PeriodicThread renewal;
  renewal.start([&] {
    // If the pin expires, the next read reports it.
    (void)api.call("POST", snapshot + "/renew", {}, std::chrono::seconds(5));
    return std::chrono::minutes(1);
  });
  const auto source = [&](const backup::Object& object) -> backup::ReadChunk {
    return [&api, &snapshot, key = base::percent_encode(object.key)](io::ByteRange range) {
      return api.call("GET", fmt::format("{}/object?key={}&offset={}&size={}", snapshot, key,
                                         range.offset, range.size));
    };
  };
  auto added = repository.add(manifest, source, progress, [&](const backup::Object& object) {
    return damage.confirm(manifest.state, object.key) && accept_loss;
  });
  if (!added && damage.confirmed() > 0 && !accept_loss)
    added.error().suggestion =
        "run `lynxdb verify` to repair it, or add --accept-loss to back up everything else";
  if (!added && added.error().suggestion.empty())
    added.error().suggestion =
        "run the command again to resume; if a segment is missing or damaged, run `lynxdb verify` "
        "first";
  return added;
}

Result<> delete_backups(const Session& session, backup::Repository& repository,
                        const std::vector<std::string>& ids, bool is_preview) {
  const std::uint64_t freed_bytes = TRY(repository.remove(ids, is_preview));
  for (const std::string& id : ids)
    session.console.note((is_preview ? "would delete backup " : "deleted backup ") + id);
  if (freed_bytes > 0)
    session.console.note((is_preview ? "would free " : "freed ") + rounded_size_text(freed_bytes));
  return {};
}

Result<int> preview_pruning(const Session& session, RetryingClient& api,
                            const std::string& snapshot, const std::string& path,
                            std::size_t keep) {
  const BackupLocation location = TRY(open_backup_location(session, path));
  // A backup key learns the cluster's id only from a snapshot.
  const backup::Manifest manifest = TRY(backup::decode_manifest(TRY(api.call("PUT", snapshot))));
  TRY(api.call("DELETE", snapshot));
  const backup::BackupInfo next{
      .id = {}, .cluster_id = manifest.state.cluster_id, .created_ns = INT64_MAX};
  const auto backups = TRY(location.repository.list());
  const auto ids = backup::backups_to_prune(backups, next, keep);
  std::vector<std::string> rows;
  for (const backup::BackupInfo& info : backups)
    if (std::ranges::count(ids, info.id) > 0) rows.push_back(backup_row(info));
  session.console.note("would delete " + output::counted(rows.size(), "backup"));
  return print_rows(session, rows);
}

Result<int> create_backup(const Session& session, const std::string& path) {
  const std::size_t keep =
      TRY(number_flag(session.arguments.own<BackupFlags>().keep, "--keep", 0, 1, UINT32_MAX));
  RetryingClient api(TRY(client_options(session)));
  const std::string snapshot = "/snapshots/" + base::random_id();
  if (session.arguments.dry_run) return preview_pruning(session, api, snapshot, path, keep);
  TRY(api.call("DELETE", snapshot));  // Fails on a wrong address or key before anything is created.
  BackupLocation location = TRY(open_backup_location(session, path, true));
  backup::Progress progress;
  TransferDisplay display(session, "copied", progress);
  SourceDamage damage(api);
  // Salvaged events fail it only at the end. No backup at all would put far more events at risk,
  // and so would a location that fills up with older backups, which lack them too.
  Result<> salvage;
  const auto created = copy_snapshot(api, snapshot, location.repository, progress, damage, salvage,
                                     session.arguments.own<BackupFlags>().accept_loss);
  display.stop();
  if (!created) {
    (void)api.call("DELETE", snapshot, {}, std::chrono::seconds(0));
    return created.error();
  }
  const auto noted = api.call(
      "DELETE", fmt::format("{}?backup_ns={}", snapshot, salvage ? created->created_ns : 0));
  if (!noted && salvage)
    session.console.print("warning: the backup is complete, but the server did not record it: " +
                          noted.error().message);
  const int code = print_rows(session, {backup_row(*created, &progress)});
  if (damage.confirmed() > 0) {
    // Older backups may hold the only copy of those events.
    session.console.print("warning: the backup lacks " +
                          output::counted(damage.confirmed(), "damaged object") +
                          ", so all older backups are kept; run `lynxdb verify`");
  } else if (keep > 0) {
    const auto old = backup::backups_to_prune(TRY(location.repository.list()), *created, keep);
    if (auto pruned = delete_backups(session, location.repository, old, false); !pruned) {
      if (pruned.error().code != ErrorCode::kConflict)
        return std::move(pruned).error().in("the backup is complete, but pruning failed");
      session.console.print("warning: pruning is left to the next backup: " +
                            pruned.error().message);
    }
  }
  TRY(std::move(salvage));
  return code;
}

Result<int> list_backups(const Session& session, const std::string& path) {
  const BackupLocation location = TRY(open_backup_location(session, path));
  std::vector<std::string> rows;
  for (const backup::BackupInfo& info : TRY(location.repository.list()))
    rows.push_back(backup_row(info));
  return print_rows(session, rows);
}

std::string backup_fault_row(const backup::BackupFault& found) {
  event::JsonObject out;
  out.member("id", found.backup_id);
  server::write_segment_fault(out, {found.segment, found.fault});
  return out.finish();
}

Result<int> verify_backups(const Session& session, const std::string& path) {
  BackupLocation location = TRY(open_backup_location(session, path));
  std::vector<std::string> ids;
  std::vector<std::string> rows;
  const auto& own = session.arguments.own<BackupFlags>();
  if (own.backup_id) {
    ids.push_back(*own.backup_id);
  } else {
    for (const backup::BackupInfo& info : TRY(location.repository.list())) {
      if (info.problem.empty())
        ids.push_back(info.id);
      else
        rows.push_back(backup_row(info));
    }
  }
  if (ids.empty() && rows.empty())
    return Error{ErrorCode::kNotFound, path + " has no complete backup"};
  backup::Progress progress;
  TransferDisplay display(session, "checked", progress);
  for (const backup::BackupFault& found : TRY(location.repository.verify(ids, progress)))
    rows.push_back(backup_fault_row(found));
  display.stop();
  if (!rows.empty()) {
    print_rows(session, rows);
    return Error{ErrorCode::kCorruption, "found " + output::counted(rows.size(), "problem"),
                 "create a new backup; it also replaces the objects that the server still has"};
  }
  session.console.note(fmt::format("checked {} ({}): no problems",
                                   output::counted(ids.size(), "backup"),
                                   rounded_size_text(progress.bytes_done)));
  return kExitOk;
}

Result<int> delete_backup(const Session& session, const std::string& path) {
  const Arguments& arguments = session.arguments;
  BackupLocation location = TRY(open_backup_location(session, path));
  TRY(delete_backups(session, location.repository, {*arguments.own<BackupFlags>().backup_id},
                     arguments.dry_run || !arguments.yes));
  if (arguments.dry_run || arguments.yes) return kExitOk;
  return Error{ErrorCode::kConflict, "nothing was deleted", "add --yes to delete the backup"};
}

std::string_view backup_usage_error(const Arguments& arguments, const std::string& action) {
  if (arguments.positionals.size() != 2) return "expected one location: s3://... or a directory";
  const auto& own = arguments.own<BackupFlags>();
  if (own.keep && action != "create") return "--keep applies only to create";
  if (own.accept_loss && action != "create") return "--accept-loss applies only to create";
  if (action == "delete") return own.backup_id ? "" : "backup delete needs --id";
  if (own.backup_id && action != "verify") return "--id applies only to verify and delete";
  if (arguments.dry_run && !own.keep) return "--dry-run applies only to --keep and delete";
  return "";
}

int run_backup(const Session& session) {
  const std::vector<std::string>& words = session.arguments.positionals;
  for (const auto& [name, run] : {std::pair("create", &create_backup),
                                  {"list", &list_backups},
                                  {"verify", &verify_backups},
                                  {"delete", &delete_backup}}) {
    if (words.empty() || words.front() != name) continue;
    if (const auto error = backup_usage_error(session.arguments, name); !error.empty())
      return wrong_arguments(session, kBackupCommand, error);
    return backup_exit_code(session, run(session, words[1]));
  }
  return wrong_arguments(session, kBackupCommand, "expected create, list, verify or delete");
}

void declare_backup_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<BackupFlags>();
  flags.value("--keep", "N", own.keep, "create: then delete all but the newest N backups");
  flags.toggle("--accept-loss", own.accept_loss,
               "create: leave out salvaged events, and objects that are missing or damaged");
  flags.value("--id", "ID", own.backup_id, "the backup to verify (default: all) or delete");
  flags.toggle("--dry-run", arguments.dry_run, "show what would be deleted, and change nothing");
  flags.toggle("--yes,-y", arguments.yes, "delete: confirm");
  declare_location_flags(flags, arguments);
}

}  // namespace

const Command kBackupCommand = {.name = "backup",
                                .arguments = "create|list|verify|delete LOCATION",
                                .summary = "back up a server or cluster to S3 or a directory",
                                .declare_flags = declare_backup_flags,
                                .run = run_backup};

}  // namespace lynxdb::cli
