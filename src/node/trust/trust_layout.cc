#include "node/trust/trust_layout.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "platform/base/hash.h"
#include "platform/base/hex.h"

namespace lynxdb::node {
namespace {

constexpr std::string_view kTrustPrefix = "trust/";
constexpr std::string_view kClosedMarkName = "closed";
constexpr std::size_t kTrustObjectsMax = 10'000;
constexpr std::size_t kNodeHashDigits = 16;
constexpr std::size_t kCertificateIdDigits = 32;

}  // namespace

std::string PublishedCertificate::key() const {
  return fmt::format("{}{}/{}-{}", kTrustPrefix, group, node, id);
}

const PublishedCertificate* TrustListing::find(std::string_view id) const {
  const auto found = std::ranges::find(certificates, id, &PublishedCertificate::id);
  return found == certificates.end() ? nullptr : &*found;
}

std::string hashed_node_name(std::string_view name) {
  return fmt::format("{:016x}", base::xxh3(name));
}

Result<TrustListing> list_trust(io::ObjectStore& objects) {
  const std::vector<io::ObjectInfo> all =
      TRY(io::list_all(objects, kTrustPrefix, kTrustObjectsMax));
  TrustListing listing;
  for (const io::ObjectInfo& object : all) {
    const std::size_t slash = object.key.find('/', kTrustPrefix.size());
    if (slash == std::string::npos) continue;
    const std::string group = object.key.substr(kTrustPrefix.size(), slash - kTrustPrefix.size());
    const std::string name = object.key.substr(slash + 1);
    if (name == kClosedMarkName) listing.closed_clusters.insert(group);
    if (name.size() != kNodeHashDigits + 1 + kCertificateIdDigits || name[kNodeHashDigits] != '-')
      continue;
    PublishedCertificate published{.group = group,
                                   .node = name.substr(0, kNodeHashDigits),
                                   .id = name.substr(kNodeHashDigits + 1),
                                   .size_bytes = object.size_bytes};
    if (base::from_hex(published.node + published.id))
      listing.certificates.push_back(std::move(published));
  }
  return listing;
}

Result<cluster::NodeCertificate> fetch_certificate(io::ObjectStore& objects,
                                                   const PublishedCertificate& published) {
  if (published.size_bytes == 0 || published.size_bytes > cluster::kNodeCertificateBytesMax)
    return Error{ErrorCode::kCorruption, "it is empty or too large"};
  const std::string text =
      TRY(objects.get(published.key(), {.offset = 0, .size = published.size_bytes}));
  cluster::NodeCertificate certificate = TRY(cluster::parse_node_certificate(text));
  if (certificate.id != published.id)
    return Error{ErrorCode::kCorruption, "it holds another certificate than its name says"};
  return certificate;
}

Result<> mark_cluster_closed(io::ObjectStore& objects, std::string_view cluster_id) {
  return objects.put(fmt::format("{}{}/{}", kTrustPrefix, cluster_id, kClosedMarkName), "");
}

}  // namespace lynxdb::node
