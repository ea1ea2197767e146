#include "node/restore_target.h"

#include "node/cluster/cluster_settings.h"
#include "node/storage_options.h"
#include "platform/io/local_object_store.h"
#include "storage/store/manifest/manifest.h"

namespace lynxdb::node {
namespace {

Result<> check_never_started(const config::ServerConfig& config, const Environment& environment) {
  if (config.data_dir.empty())
    return Error{ErrorCode::kInvalidArgument, "cannot restore into a server without a data_dir",
                 "name the new server's configuration with --config"};
  for (const char* name : {"/meta", "/wal", "/raft"}) {
    const auto found = environment.files.status(config.data_dir + name);
    if (found)
      return Error{ErrorCode::kConflict,
                   "the target is not empty: a server has used " + config.data_dir,
                   "use --config with a configuration that has a new data_dir"};
    if (found.error().code != ErrorCode::kNotFound)
      return Error{
          found.error().code,
          "cannot tell whether a server has used " + config.data_dir + ": " + found.error().message,
          "make data_dir accessible, or run the restore as the server's user"};
  }
  for (const std::string& address : seed_addresses(config)) {
    if (environment.network.probe(address, std::chrono::seconds(1)) !=
        cluster::PortState::kListening)
      continue;
    return Error{ErrorCode::kConflict, "a node is running at " + address,
                 "cluster.seeds must list the new cluster's nodes; start them after the restore"};
  }
  return {};
}

storage::FoundingOptions founding_options_of(const config::ServerConfig& config, bool with_keys) {
  return {.with_keys = with_keys, .bytes_max = storage_options(config).bucket.manifest_bytes_max};
}

}  // namespace

Result<RestoreTarget> open_restore_target(const config::ServerConfig& config,
                                          const metadata::State& state) {
  TRY(check_never_started(config, {}));
  TRY(storage::encode_seed(state, founding_options_of(config, true)));
  RestoreTarget target;
  target.name = objects_name(config.storage);
  if (!config.storage.s3_bucket.empty() && !config.storage.s3_prefix.empty())
    target.name += ", prefix " + config.storage.s3_prefix;
  target.objects = TRY(open_objects(config));
  if (target.objects != nullptr) return target;
  target.name = config.data_dir;
  TRY(io::posix().create_directories(config.data_dir));
  target.lock = TRY(io::DirectoryLock::acquire(config.data_dir));
  target.objects = TRY(io::LocalObjectStore::open(
      io::posix(), objects_directory(config.storage, config.data_dir), base::real_clock()));
  return target;
}

Result<> publish_restore(const config::ServerConfig& config, io::ObjectStore& objects,
                         const metadata::State& state, bool with_keys,
                         const Environment& environment) {
  TRY(check_never_started(config, environment));
  TRY(storage::order_founding(objects, state, founding_options_of(config, with_keys)));
  return {};
}

}  // namespace lynxdb::node
