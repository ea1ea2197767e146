// The objects under trust/ in the object store: the certificates of the nodes, and which clusters
// require TLS. None of them is secret. See docs/formats/bucket.md.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/rpc/node_certificate.h"
#include "platform/base/result.h"
#include "platform/io/object_store.h"

namespace lynxdb::node {

// Stands in for the cluster id of a node that is not a member yet.
inline constexpr std::string_view kJoiningGroup = "joining";

struct PublishedCertificate {
  std::string group;  // A cluster id, or kJoiningGroup.
  std::string node;   // hashed_node_name()
  std::string id;
  std::uint64_t size_bytes = 0;

  std::string key() const;
  // A node that does not know its cluster yet passes "", and accepts those of any.
  bool counts_for(std::string_view cluster_id) const {
    return cluster_id.empty() || group == cluster_id || group == kJoiningGroup;
  }
};

struct TrustListing {
  std::vector<PublishedCertificate> certificates;
  std::set<std::string> closed_clusters;

  const PublishedCertificate* find(std::string_view id) const;
};

std::string hashed_node_name(std::string_view name);

// These return the object store's errors.
// Skips keys of any other form. kOutOfBudget if there are more than 10,000.
Result<TrustListing> list_trust(io::ObjectStore& objects);
// kCorruption if the object is not the certificate that its key names.
Result<cluster::NodeCertificate> fetch_certificate(io::ObjectStore& objects,
                                                   const PublishedCertificate& published);
// Without the mark, a node of 0.11.0 may open its port to plain text.
Result<> mark_cluster_closed(io::ObjectStore& objects, std::string_view cluster_id);

}  // namespace lynxdb::node
