#include "storage/store/manifest/ownership.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "platform/base/hash.h"
#include "platform/base/random_id.h"

namespace lynxdb::storage {
namespace {

constexpr std::string_view kLeasesPrefix = "leases/";
constexpr std::string_view kHolderTag = "node-";
constexpr std::string_view kSuccessorTag = "successor-";
constexpr std::size_t kLeaseObjectsMax = 100'000;
constexpr std::uint64_t kHolderBytesMax = 256;

std::string newcomer_key(std::string_view cluster_id) {
  return "newcomers/" + std::string(cluster_id);
}

}  // namespace

std::string lease_key(std::string_view cluster_id, std::string_view holder) {
  return fmt::format("{}{}/{}{:016x}", kLeasesPrefix, cluster_id, kHolderTag, base::xxh3(holder));
}

std::string_view cluster_of_key(std::string_view segment_key) {
  const std::size_t begin = segment_key.find('/') + 1;
  const std::size_t end = segment_key.find('/', begin);
  return end == std::string_view::npos ? std::string_view()
                                       : segment_key.substr(begin, end - begin);
}

std::int64_t lease_end_ns(const io::ObjectInfo& lease) {
  return lease.modified_ns + std::chrono::nanoseconds(kLeaseDuration).count();
}

Result<Owners> read_owners(io::ObjectStore& objects) {
  Owners owners;
  for (const io::ObjectInfo& object : TRY(io::list_all(objects, kLeasesPrefix, kLeaseObjectsMax))) {
    const std::string_view cluster_id = cluster_of_key(object.key);
    if (cluster_id.empty()) continue;
    const std::string name = object.key.substr(kLeasesPrefix.size() + cluster_id.size() + 1);
    Ownership& owner = owners[std::string(cluster_id)];
    owner.active_ns = std::max(owner.active_ns, object.modified_ns);
    if (name.starts_with(kSuccessorTag)) owner.successor = name.substr(kSuccessorTag.size());
    if (!name.starts_with(kHolderTag)) continue;
    owner.leases.push_back(object);
    owner.lease_end_ns = std::max(owner.lease_end_ns, lease_end_ns(object));
  }
  return owners;
}

Result<> set_successor(io::ObjectStore& objects, std::string_view cluster_id,
                       std::string_view successor) {
  const std::string prefix = fmt::format("{}{}/{}", kLeasesPrefix, cluster_id, kSuccessorTag);
  const std::string key = prefix + std::string(successor);
  if (!successor.empty()) TRY(objects.put(key, successor));
  std::vector<std::string> others;
  for (const io::ObjectInfo& object : TRY(io::list_all(objects, prefix, kLeaseObjectsMax)))
    if (object.key != key) others.push_back(object.key);
  return others.empty() ? Result<>() : objects.remove(others);
}

Result<std::int64_t> object_store_time_ns(io::ObjectStore& objects) {
  const std::string key = fmt::format("{}clock-{}", kLeasesPrefix, base::random_id());
  TRY(objects.put(key, "probe"));
  const std::int64_t now_ns = TRY(objects.head(key)).modified_ns;
  TRY(objects.remove({&key, 1}));
  return now_ns;
}

Result<std::vector<std::string>> lease_holders(io::ObjectStore& objects, const Ownership& owner,
                                               std::int64_t now_ns) {
  std::vector<std::string> holders;
  for (const io::ObjectInfo& lease : owner.leases) {
    if (lease_end_ns(lease) <= now_ns) continue;
    auto name = objects.get(lease.key, {.size = std::min(lease.size_bytes, kHolderBytesMax)});
    if (!name && name.error().code == ErrorCode::kNotFound) continue;  // Just released.
    holders.push_back(TRY(std::move(name)));
  }
  std::sort(holders.begin(), holders.end());
  return holders;
}

std::vector<std::string> predecessors_of(const Owners& owners, const std::string& cluster_id) {
  std::vector<std::string> found{cluster_id};
  // Each cluster has one successor, so a cycle can only lead back to the start.
  for (std::size_t i = 0; i < found.size(); ++i)
    for (const auto& [id, owner] : owners)
      if (owner.successor == found[i] && id != cluster_id) found.push_back(id);
  found.erase(found.begin());
  return found;
}

Result<> put_newcomer_mark(io::ObjectStore& objects, std::string_view cluster_id) {
  return objects.put(newcomer_key(cluster_id), "");
}

Result<> remove_newcomer_mark(io::ObjectStore& objects, std::string_view cluster_id) {
  const std::string key = newcomer_key(cluster_id);
  return objects.remove({&key, 1});
}

Result<std::optional<std::int64_t>> newcomer_since(io::ObjectStore& objects,
                                                   std::string_view cluster_id) {
  auto found = objects.head(newcomer_key(cluster_id));
  if (found) return std::optional<std::int64_t>(found->modified_ns);
  if (found.error().code == ErrorCode::kNotFound) return std::optional<std::int64_t>();
  return std::move(found).error();
}

}  // namespace lynxdb::storage
