#include "node/cluster/shared_store.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "platform/base/hash.h"
#include "platform/base/random_id.h"
#include "platform/base/runtime.h"

namespace lynxdb::node {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr milliseconds kComparison{1000};
// Whoever empties a store takes the marks away. At first they are checked more often, because a
// write that timed out, or that of the previous process, may still replace one.
constexpr seconds kMarkCheck{30};
// A node that cannot say whether it shares the store holds nobody up for longer.
constexpr seconds kPatience{30};
// In a row: a mark may just have been put again.
constexpr int kRounds = 3;

bool is_mark_absent(const Error& error) {
  return error.code == ErrorCode::kNotFound || error.code == ErrorCode::kCorruption;
}

// The newest mark comes first, where older releases look for it. Earlier ones stay behind it, so
// that a clone does not make the original's nodes strangers to each other. "" if there are none.
Result<std::string> read_store_marks(io::ObjectStore& objects, const std::string& key) {
  constexpr std::uint64_t kMarksBytesMax = 2048;
  const auto info = objects.head(key);
  auto marks = info ? objects.get(key, {.size = std::min(info->size_bytes, kMarksBytesMax)})
                    : Result<std::string>(info.error());
  if (!marks && is_mark_absent(marks.error())) return std::string();
  return marks;
}

}  // namespace

SharedStore::SharedStore(io::ObjectStore& objects, std::string cluster_id, std::string own_name)
    : objects_(objects), cluster_id_(std::move(cluster_id)), own_name_(std::move(own_name)) {}

std::string SharedStore::key_of(std::string_view name) const {
  return fmt::format("clusters/{}/{:016x}", cluster_id_, base::xxh3(name));
}

std::string SharedStore::mark() const {
  const base::MutexLock lock(mutex_);
  return mark_;
}

void SharedStore::keep_mark() {
  std::string mark = this->mark();
  const std::string key = key_of(own_name_);
  if (mark.empty()) mark = base::random_id();
  const auto there = read_store_marks(objects_, key);
  if (!there || there->starts_with(mark) || !objects_.put(key, mark + *there)) return;
  const base::MutexLock lock(mutex_);
  mark_ = std::move(mark);
}

SharedStore::Comparison SharedStore::compare(const std::vector<Peer>& peers) {
  Comparison comparison;
  std::size_t others = 0;
  bool answers = false;
  std::map<std::string, std::string> found;
  {
    const base::MutexLock lock(mutex_);
    found = found_;
  }
  for (const auto& [name, mark] : peers) {
    if (!mark) continue;
    answers = true;
    if (mark->empty() || (found.contains(name) && found[name] == *mark)) continue;
    const auto there = read_store_marks(objects_, key_of(name));
    if (!there) break;  // Nor would it answer about the next.
    if (there->find(*mark) != std::string::npos) {
      found[name] = *mark;
      continue;
    }
    found.erase(name);
    ++others;
    comparison.strangers += (comparison.strangers.empty() ? "" : ", ") + name;
  }
  const std::size_t sharing = 1 + found.size();
  comparison.is_outnumbered = others >= sharing;
  const auto now = base::steady_now();
  const base::MutexLock lock(mutex_);
  found_ = std::move(found);
  if (!answers || others > 0)
    unsure_since_.reset();
  else if (!unsure_since_)
    unsure_since_ = now;
  may_upload_ = peers.empty() || sharing > 1 || (unsure_since_ && now - *unsure_since_ > kPatience);
  return comparison;
}

Error SharedStore::outnumbered(const Comparison& comparison) {
  return {ErrorCode::kInvalidArgument,
          "the object store of this node differs from that of " + comparison.strangers,
          "give all nodes the same storage.s3_bucket, storage.s3_prefix and storage.object_store, "
          "which all of them can reach"};
}

void SharedStore::watch(std::function<std::vector<Peer>()> peers,
                        std::function<void(std::string_view)> warn,
                        std::function<void(const Error&)> failed) {
  thread_.start([this, peers = std::move(peers), warn = std::move(warn), failed = std::move(failed),
                 outnumbered_for = 0, warned = std::string(), next_check = base::steady_now(),
                 pause = kComparison]() mutable {
    const auto now = base::steady_now();
    if (mark().empty() || now >= next_check) {
      if (mark().empty()) pause = kComparison;
      keep_mark();
      next_check = now + pause;
      pause = std::min<milliseconds>(2 * pause, kMarkCheck);
    }
    Comparison comparison = compare(peers());
    outnumbered_for = comparison.is_outnumbered ? outnumbered_for + 1 : 0;
    if (outnumbered_for >= kRounds) failed(outnumbered(comparison));
    if (!comparison.strangers.empty() && comparison.strangers != warned)
      warn("the object store of this node differs from that of " + comparison.strangers);
    warned = std::move(comparison.strangers);
    return kComparison;
  });
}

}  // namespace lynxdb::node
