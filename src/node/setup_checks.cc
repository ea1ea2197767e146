#include "node/setup_checks.h"

#include <ctime>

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

Result<RetainedData> bucket_costs(const config::StorageConfig& config) {
  const auto bucket = TRY(s3::S3ObjectStore::open(s3_options(config)));
  const s3::BucketCosts costs = TRY(bucket->bucket_costs());
  RetainedData kept;
  kept.harmful_rules = costs.harmful_rules;
  if (costs.keeps_old_versions)
    kept.indefinitely.emplace_back(
        "deleted segments stay as old versions, and suspending versioning does not remove them: "
        "add a lifecycle rule with NoncurrentVersionExpiration and no NewerNoncurrentVersions");
  else if (costs.has_versions)
    kept.temporarily.emplace_back(
        "deleted segments stay as old versions until the lifecycle rule expires them");
  else
    kept.temporarily.emplace_back("versioning is off");
  if (costs.keeps_lost_uploads)
    kept.indefinitely.emplace_back(
        "parts of lost uploads stay: add a lifecycle rule with AbortIncompleteMultipartUpload");
  else if (!config.s3_endpoint.empty() && !costs.may_soft_delete)
    kept.temporarily.emplace_back(
        "lost uploads were not checked: unless this service removes them by itself, it needs a "
        "rule with AbortIncompleteMultipartUpload");
  if (costs.may_soft_delete)
    kept.temporarily.emplace_back(
        "soft delete was not checked: by default, Cloud Storage keeps and bills deleted objects "
        "for 7 days (gcloud storage buckets update --clear-soft-delete turns it off)");
  return kept;
}

}  // namespace lynxdb::node
