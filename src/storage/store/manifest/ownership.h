// Which clusters use an object store, and which were taken over. No object here needs a conditional
// write. See docs/formats/bucket.md.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "platform/io/object_store.h"

namespace lynxdb::storage {

inline constexpr std::chrono::seconds kLeaseRenewal{15};
inline constexpr std::chrono::seconds kLeaseDuration{60};

// All times are from the object store's clock.
struct Ownership {
  std::vector<io::ObjectInfo> leases;  // One for each node, including expired ones.
  std::string successor;               // The cluster that fenced this one, or "".
  std::int64_t active_ns = 0;          // The last lease renewal or takeover.
  std::int64_t lease_end_ns = 0;
};
using Owners = std::map<std::string, Ownership, std::less<>>;  // By cluster id.

std::string lease_key(std::string_view cluster_id, std::string_view holder);
// Segment keys are PREFIX/CLUSTER/...; "" for any other key.
std::string_view cluster_of_key(std::string_view segment_key);

// These return the object store's errors.
Result<Owners> read_owners(io::ObjectStore& objects);
// Replaces any earlier fence of the cluster; an empty `successor` lifts it.
Result<> set_successor(io::ObjectStore& objects, std::string_view cluster_id,
                       std::string_view successor);
// Writes and removes a small object to read the store's clock.
Result<std::int64_t> object_store_time_ns(io::ObjectStore& objects);
// The names of the nodes whose leases are valid at `now_ns`, sorted.
Result<std::vector<std::string>> lease_holders(io::ObjectStore& objects, const Ownership& owner,
                                               std::int64_t now_ns);

// A newcomer was created empty next to another cluster's manifest, and no operator has accepted
// that yet. These return the object store's errors too.
Result<> put_newcomer_mark(io::ObjectStore& objects, std::string_view cluster_id);
Result<> remove_newcomer_mark(io::ObjectStore& objects, std::string_view cluster_id);
// When the mark was written, if there is one.
Result<std::optional<std::int64_t>> newcomer_since(io::ObjectStore& objects,
                                                   std::string_view cluster_id);

std::int64_t lease_end_ns(const io::ObjectInfo& lease);
// The clusters that `cluster_id` took over, directly or through others.
std::vector<std::string> predecessors_of(const Owners& owners, const std::string& cluster_id);

}  // namespace lynxdb::storage
