#include "node/setup_checks.h"

#include <ctime>
#include <utility>

#include "cluster/rpc/cluster_tls.h"
#include "node/storage_options.h"
#include "platform/s3/s3_object_store.h"

namespace lynxdb::node {

std::vector<CertificateFile> certificate_files(const config::ServerConfig& config) {
  constexpr double kDayS = 86'400;
  std::vector<CertificateFile> files;
  const auto add = [&](const std::string& setting, const std::string& path) {
    if (path.empty()) return;
    const auto end = cluster::valid_until_s(setting, path);
    const auto now = static_cast<double>(std::time(nullptr));
    files.push_back({setting, path,
                     end ? Result<double>((static_cast<double>(*end) - now) / kDayS)
                         : Result<double>(end.error())});
  };
  if (config.tls.enabled) add("tls.cert_file", config.tls.cert_file);
  if (config.cluster.tls.enabled) {
    add("cluster.tls.cert_file", config.cluster.tls.cert_file);
    add("cluster.tls.ca_file", config.cluster.tls.ca_file);
  }
  add("cluster.etcd.tls.cert_file", config.cluster.etcd_tls.cert_file);
  add("cluster.etcd.tls.ca_file", config.cluster.etcd_tls.ca_file);
  return files;
}

Result<std::vector<std::string>> bucket_costs(const config::StorageConfig& config) {
  const auto bucket = TRY(s3::S3ObjectStore::open(s3_options(config)));
  const s3::BucketCosts costs = TRY(bucket->bucket_costs());
  std::vector<std::string> kept;
  if (costs.keeps_old_versions)
    kept.emplace_back(
        "deleted segments stay as old versions: add a lifecycle rule with "
        "NoncurrentVersionExpiration, or suspend versioning");
  if (costs.keeps_lost_uploads)
    kept.emplace_back(
        "parts of lost uploads stay: add a lifecycle rule with AbortIncompleteMultipartUpload");
  return kept;
}

}  // namespace lynxdb::node
