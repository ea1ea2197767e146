// lynxdb cluster rebuild: a cluster whose nodes lost their disks goes on from the object store.
#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "cli/cluster/cluster_actions.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "consensus/metadata/live_objects.h"
#include "data/event/json_writer.h"
#include "data/event/value.h"
#include "node/cluster/rebuild.h"
#include "node/storage_options.h"
#include "platform/config/server_config.h"
#include "storage/store/manifest/lineage.h"

namespace lynxdb::cli {
namespace {

using node::RebuildSource;

void warn_of_rebuild(const Session& session, const std::string& text) {
  session.console.print("warning: " + text);
}

std::string holders_of(const RebuildSource& source) {
  return fmt::format("{}", fmt::join(source.lease_holders, ", "));
}

std::string row_of(const RebuildSource& source) {
  event::JsonObject out;
  out.member("cluster_id", source.manifest.cluster_id);
  out.member("manifest_version", source.manifest.version);
  out.member("written", event::timestamp_text(source.manifest.written_ns));
  out.member("partitions", source.state.partitions.size());
  out.member("segments", source.state.segments.size());
  out.member("events", source.events).member("bytes", source.size_bytes);
  out.member("missing_objects", source.missing.size());
  out.member("lost_events", source.unlisted_events);
  out.member("goes_on_as", source.goes_on_as);
  out.member("lease_held_by", holders_of(source));
  return out.finish();
}

int show(const Session& session, const std::vector<RebuildSource>& sources) {
  std::vector<std::string> rows;
  rows.reserve(sources.size());
  for (const RebuildSource& source : sources) rows.push_back(row_of(source));
  return print_rows(session, rows);
}

Result<RebuildSource> choose(std::vector<RebuildSource> sources, const std::string& cluster_id) {
  if (cluster_id.empty()) {
    std::erase_if(sources, [](const RebuildSource& source) { return !source.goes_on_as.empty(); });
    // Nodes that started too early form a cluster without events, which may have been provisioned.
    const auto is_empty = [](const RebuildSource& source) {
      return source.state.segments.empty() && !source.is_outdated();
    };
    if (!std::ranges::all_of(sources, is_empty)) std::erase_if(sources, is_empty);
    if (sources.size() == 1) return sources.front();
    if (sources.empty())
      return Error{ErrorCode::kNotFound, "the object store holds no cluster to rebuild",
                   "check storage.s3_bucket and storage.s3_prefix; `lynxdb cluster rebuild "
                   "--dry-run` lists what is there"};
    std::string ids;
    for (const RebuildSource& source : sources)
      ids += (ids.empty() ? "" : ", ") + source.manifest.cluster_id;
    return Error{ErrorCode::kInvalidArgument, "the object store holds several clusters: " + ids,
                 "name one: `lynxdb cluster rebuild --dry-run` lists them"};
  }
  const auto found = std::find_if(sources.begin(), sources.end(), [&](const RebuildSource& source) {
    return source.manifest.cluster_id == cluster_id;
  });
  if (found == sources.end())
    return Error{ErrorCode::kNotFound, "the object store holds no cluster " + cluster_id,
                 "`lynxdb cluster rebuild --dry-run` lists what is there"};
  return *found;
}

void list_manifest_damage(const Session& session, const RebuildSource& source) {
  const std::string& id = source.manifest.cluster_id;
  for (const std::string& damage : source.damaged)
    warn_of_rebuild(session, "passed over the damaged manifest object " + damage);
  if (!source.is_readable)
    return warn_of_rebuild(session, "no manifest of cluster " + id + " is intact");
  if (!source.is_outdated()) return;
  warn_of_rebuild(
      session,
      fmt::format("the newest manifest of cluster {} is damaged, missing or was never written: "
                  "version {} from {} lacks {} events that were flushed later, and any later "
                  "deletes, drops and changes to definitions",
                  id, source.manifest.version, event::timestamp_text(source.manifest.written_ns),
                  source.unlisted_events));
}

void list_missing(const Session& session, const RebuildSource& source) {
  if (!source.goes_on_as.empty()) return;
  list_manifest_damage(session, source);
  if (!source.completeness) warn_of_rebuild(session, source.completeness.error().message);
  for (const metadata::SegmentPtr& segment : source.missing)
    warn_of_rebuild(session,
                    fmt::format("missing or truncated: {} (index {}, {} events from {} to {})",
                                segment->object_key, segment->index, segment->rows,
                                event::timestamp_text(segment->time_min_ns),
                                event::timestamp_text(segment->time_max_ns)));
}

Result<> check(const RebuildSource& source, bool accept_loss) {
  if (!source.goes_on_as.empty())
    return Error{ErrorCode::kConflict,
                 "cluster " + source.manifest.cluster_id + " was rebuilt and continues as " +
                     source.goes_on_as,
                 "rebuild that one: two clusters with the same segments would delete each other's"};
  if (!source.is_readable)
    return Error{ErrorCode::kCorruption,
                 "manifests/" + source.manifest.cluster_id + "/ holds no intact snapshot",
                 "copy one back, or use `lynxdb restore` with a backup"};
  // A crash can always fall between a flush and its manifest, so then a warning is enough.
  const bool is_damaged = source.manifest.has_gap || (source.is_outdated() && !source.left_leases);
  if (is_damaged && !accept_loss)
    return Error{ErrorCode::kCorruption,
                 fmt::format("the manifest is incomplete: the change after version {} is damaged "
                             "or missing in manifests/{}/",
                             source.manifest.version, source.manifest.cluster_id),
                 "copy it back, or give up the events flushed since then with --accept-loss"};
  if (!source.completeness && !accept_loss)
    return Error{ErrorCode::kCorruption,
                 "the objects of some views or lookup tables cannot be checked",
                 "use the release that wrote the manifest, or continue with --accept-loss"};
  if (source.missing.empty() || accept_loss) return {};
  return Error{ErrorCode::kCorruption,
               fmt::format("{} of {} segments are not in the object store", source.missing.size(),
                           metadata::live_objects(source.state).objects.size()),
               "copy them back from a backup, or continue without them with --accept-loss"};
}

void report_keys(const Session& session, const RebuildSource& source) {
  if (source.state.keys.empty()) return;
  if (!session.arguments.own<ClusterFlags>().with_keys)
    return session.console.note(
        "API keys are not restored; to keep them, run this again with --with-keys before starting "
        "the nodes");
  warn_of_rebuild(session, fmt::format("API keys are restored as of {}: a key revoked after that "
                                       "works again, so check `lynxdb keys "
                                       "list`",
                                       event::timestamp_text(source.manifest.written_ns)));
}

Result<> take_over(const Session& session, const config::ServerConfig& config,
                   io::ObjectStore& objects, const RebuildSource& source) {
  const auto& own = session.arguments.own<ClusterFlags>();
  const storage::FoundingOptions options{
      .with_keys = own.with_keys,
      .bytes_max = node::storage_options(config).bucket.manifest_bytes_max};
  if (session.arguments.dry_run) {
    TRY(storage::encode_seed(source.state, options));
    return {};
  }
  const std::string& previous = source.manifest.cluster_id;
  if (!own.force) TRY(node::check_stopped(config, objects, previous));
  const node::RebuildResult ordered = TRY(node::order_rebuild(objects, source, options));
  if (own.force && !source.lease_holders.empty())
    warn_of_rebuild(
        session,
        fmt::format(
            "took the lease from cluster {} (nodes: {}); its unflushed events are not taken over",
            previous, holders_of(source)));
  session.console.note(
      fmt::format("cluster {0} is fenced, and its objects are kept for storage.deletion_grace; "
                  "`lynxdb cluster reclaim {0}` undoes this",
                  previous));
  // The manifest follows a change by a few seconds, so a crash can fall in between.
  if (source.left_leases)
    warn_of_rebuild(session,
                    fmt::format("deletes and changes to roles and other definitions after {} are "
                                "lost; repeat any that you made just before the cluster stopped",
                                event::timestamp_text(source.manifest.written_ns)));
  report_keys(session, source);
  session.console.note(
      fmt::format("the next cluster created with this object store is {}: it has the {} events "
                  "of {}; start the nodes, with empty data directories",
                  ordered.cluster_id, ordered.events, previous));
  return {};
}

struct ConfiguredStore {
  config::ServerConfig config;
  std::unique_ptr<io::ObjectStore> objects;
};

Result<ConfiguredStore> configured_store(const Session& session) {
  auto config = TRY(config::make_server_config(session.settings, config::this_machine()));
  auto objects = TRY(node::open_objects(config));
  if (objects == nullptr)
    return Error{ErrorCode::kInvalidArgument, "no object store is configured",
                 "--config FILE names the configuration of a node"};
  return ConfiguredStore{std::move(config), std::move(objects)};
}

}  // namespace

int rebuild_cluster(const Session& session, const std::string& cluster_id) {
  const ConfiguredStore store = TRY(or_command_error(session, configured_store(session)));
  auto sources = TRY(or_command_error(session, node::rebuild_sources(*store.objects)));
  if (session.arguments.dry_run && cluster_id.empty()) {
    for (const RebuildSource& source : sources) list_missing(session, source);
    return show(session, sources);
  }
  const auto source = TRY(or_command_error(session, choose(std::move(sources), cluster_id)));
  list_missing(session, source);
  if (!source.missing.empty() && !source.lease_holders.empty())
    warn_of_rebuild(session, "the cluster may still be running (nodes: " + holders_of(source) +
                                 "), so this list may be out of date");
  TRY(or_command_error(session, check(source, session.arguments.own<ClusterFlags>().accept_loss)));
  TRY(or_command_error(session, take_over(session, store.config, *store.objects, source)));
  return show(session, {source});
}

int reclaim_cluster(const Session& session, const std::string& cluster_id) {
  const ConfiguredStore store = TRY(or_command_error(session, configured_store(session)));
  const Arguments& flags = session.arguments;
  const auto& own = flags.own<ClusterFlags>();
  const auto fenced = TRY(or_command_error(
      session,
      node::reclaim_cluster(
          *store.objects, cluster_id,
          {.dry_run = flags.dry_run, .force = own.force, .accept_loss = own.accept_loss})));
  warn_of_rebuild(
      session,
      fmt::format("events that only cluster {} received {} deleted after storage.deletion_grace; "
                  "export them first if you need them",
                  fenced, flags.dry_run ? "would be" : "will be"));
  event::JsonObject out;
  out.member("owner", cluster_id).member("fenced", fenced);
  return print_rows(session, std::vector<std::string>{out.finish()});
}

int claim_cluster(const Session& session, const std::string& token) {
  const ConfiguredStore store = TRY(or_command_error(session, configured_store(session)));
  const Arguments& flags = session.arguments;
  const auto cluster_id = TRY(or_command_error(
      session, storage::claim_history(*store.objects, token, flags.dry_run || !flags.yes)));
  warn_of_rebuild(session,
                  "the owner deletes the events and definitions that only another copy has; run "
                  "`lynxdb verify` afterwards, because that copy may have deleted segments");
  if (!flags.dry_run && !flags.yes)
    return command_error(session, "nothing was changed", "add --yes to make this copy the owner");
  event::JsonObject out;
  out.member("cluster_id", cluster_id).member("owner", token);
  return print_rows(session, std::vector<std::string>{out.finish()});
}

}  // namespace lynxdb::cli
