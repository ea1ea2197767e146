#include "query/distributed/picture.h"

#include <utility>

#include "query/scan/store_parts.h"
#include "query/scan/store_source.h"

namespace lynxdb::distributed {

Picture::Picture(cluster::ClusterPicture picture, storage::ReadView local, Nodes& nodes,
                 scan::SegmentOpener& segments, PictureOptions options)
    : state_(std::move(picture.state)),
      local_(std::move(local)),
      nodes_(nodes),
      segments_(segments),
      options_(std::move(options)),
      log_end_(scan::log_end(local_)) {
  for (std::string& index : scan::known_indexes(local_)) indexes_.insert(std::move(index));
  for (cluster::LeaderTail& tail : picture.tails) {
    for (const cluster::HeldPart& part : tail.hold.parts)
      if (part.partition.value() < log_end_.size())
        log_end_[part.partition.value()] = part.offsets.end;
    if (tail.is_own) {
      nodes_.release(tail);  // The view has its rows.
      continue;
    }
    indexes_.insert(tail.hold.indexes.begin(), tail.hold.indexes.end());
    if (tail.hold.rows > 0) remote_.push_back(std::move(tail));
  }
  for (event::MissingEvents& missing : picture.missing)
    missing_[metadata::PartitionId(missing.partition)] = std::move(missing.why);
}

Picture::~Picture() {
  for (const cluster::LeaderTail& tail : remote_) nodes_.release(tail);
  const base::MutexLock lock(mutex_);
  for (const cluster::LeaderTail& tail : kept_) nodes_.release(tail);
}

void Picture::keep(cluster::LeaderTail tail) {
  const base::MutexLock lock(mutex_);
  tail.hold.batches.clear();
  kept_.push_back(std::move(tail));
}

std::string Picture::name_of(metadata::NodeId node) const {
  const auto found = state_->nodes.find(node);
  return found == state_->nodes.end() ? "node " + std::to_string(node.value()) : found->second.name;
}

void Picture::worked(const std::string& node, const event::NodeWork& work) {
  const base::MutexLock lock(mutex_);
  event::NodeWork& sum = work_[node];
  sum.shares += work.shares;
  sum.segments += work.segments;
  sum.tail_rows += work.tail_rows;
  sum.rows_read += work.rows_read;
  sum.rows_received += work.rows_received;
  sum.bytes_received += work.bytes_received;
  sum.failures += work.failures;
}

std::map<std::string, event::NodeWork> Picture::work() const {
  const base::MutexLock lock(mutex_);
  std::map<std::string, event::NodeWork> work = work_;
  // This node's scans count straight into the total.
  std::uint64_t rest = counters_.rows_read;
  for (const auto& [name, each] : work) rest -= std::min(rest, each.rows_read);
  if (const auto own = work.find(options_.own_name); own != work.end())
    own->second.rows_read += rest;
  return work;
}

void Picture::missed(const std::vector<cluster::HeldPart>& parts, const std::string& why) {
  const base::MutexLock lock(mutex_);
  for (const cluster::HeldPart& part : parts)
    if (part.offsets.size() > 0) missing_.emplace(part.partition, why);
}

std::vector<event::MissingEvents> Picture::missing() const {
  const base::MutexLock lock(mutex_);
  std::vector<event::MissingEvents> missing;
  for (const auto& [partition, why] : missing_) missing.push_back({partition.value(), why});
  return missing;
}

}  // namespace lynxdb::distributed
