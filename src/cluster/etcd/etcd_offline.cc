#include "cluster/etcd/etcd_offline.h"

#include <algorithm>

#include "cluster/etcd/etcd_client.h"
#include "cluster/etcd/etcd_replica.h"
#include "cluster/membership/waiting.h"

namespace lynxdb::cluster {
namespace {

// The client moves on to the next endpoint after each failure.
Result<LogPicture> read_any_endpoint(EtcdLog& log, LogIndex from, std::size_t endpoints,
                                     std::chrono::milliseconds timeout) {
  while (true) {
    Result<LogPicture> picture = log.read(from, in(timeout));
    if (picture || endpoints-- <= 1) return picture;
  }
}

}  // namespace

Result<EtcdState> read_etcd_state(const EtcdMetadataOptions& options, const std::string& cluster_id,
                                  std::chrono::milliseconds timeout) {
  const auto client = TRY(EtcdClient::open(options.etcd));
  EtcdLog log(*client, options.prefix, cluster_id);
  EtcdReplica replica;
  while (true) {
    const LogIndex before = replica.applied();
    const LogPicture picture =
        TRY(read_any_endpoint(log, before + 1, options.etcd.endpoints.size(), timeout));
    if (picture.checkpoint && picture.checkpoint->index > before)
      replica.install(picture.checkpoint->index, TRY(log.load(*picture.checkpoint, in(timeout))));
    for (const auto& [index, entry] : picture.entries) TRY(replica.offer(index, entry));
    if (replica.applied() == before)
      return Error{ErrorCode::kNotFound, "etcd has no complete metadata of cluster " + cluster_id,
                   "check cluster.etcd_prefix, or use `lynxdb cluster rebuild`"};
    if (replica.applied() >= picture.head) return EtcdState{replica.applied(), replica.state()};
  }
}

Result<> replace_etcd_state(const EtcdMetadataOptions& options, LogIndex head,
                            const metadata::State& state) {
  const auto client = TRY(EtcdClient::open(options.etcd));
  EtcdLog log(*client, options.prefix, state.cluster_id);
  TRY(read_any_endpoint(log, head, options.etcd.endpoints.size(), kOfflineEtcdTimeout));
  const Checkpoint next = TRY(log.put_state(std::max(head + 1, state.version), state,
                                            options.chunk_bytes, kOfflineEtcdTimeout));
  return log.replace(next, head, in(kOfflineEtcdTimeout));
}

}  // namespace lynxdb::cluster
