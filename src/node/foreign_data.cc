#include "node/foreign_data.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "node/cluster/rebuild.h"
#include "platform/base/runtime.h"
#include "storage/store/manifest/manifest.h"
#include "storage/store/manifest/ownership.h"

namespace lynxdb::node {
namespace {

constexpr std::chrono::seconds kMarkInterval{3};
constexpr std::chrono::minutes kInspectionInterval{5};  // Manifests can be large.
constexpr std::chrono::seconds kFirstResultWait{1};
constexpr const char* kForeignDataAdvice =
    "to get that data back, export any new events, stop all nodes, empty their data_dir and run "
    "`lynxdb cluster rebuild`, "
    "or `lynxdb cluster recover` on a node of that cluster that has kept its disk; "
    "if the store is meant to be shared, run `lynxdb cluster share-store`";

struct OtherCluster {
  std::string id{};    // Empty if no other cluster has any data.
  std::string data{};  // "3 events"
};

Result<OtherCluster> find_foreign_data(io::ObjectStore& objects, const std::string& own_id) {
  std::vector<storage::ManifestInfo> others = TRY(storage::list_manifests(objects));
  std::erase_if(others, [&](const auto& manifest) { return manifest.cluster_id == own_id; });
  // A rebuilt cluster is newer than its source, and is the one to name.
  std::ranges::sort(others, std::greater(), &storage::ManifestInfo::written_ns);
  for (const storage::ManifestInfo& other : others) {
    const Result<metadata::State> state = storage::read_manifest(objects, other);
    if (!state && state.error().code == ErrorCode::kCorruption)
      return OtherCluster{other.cluster_id, "a damaged manifest"};
    if (!state) return state.error();
    if (is_unused(*state)) continue;
    std::uint64_t events = 0;
    for (const auto& [name, index] : state->segments.indexes()) events += index.rows;
    if (events == 0) return OtherCluster{other.cluster_id, "definitions"};
    return OtherCluster{other.cluster_id,
                        fmt::format("{} event{}", events, events == 1 ? "" : "s")};
  }
  return OtherCluster{};
}

std::string foreign_data_message(const std::string& what) {
  return "this cluster was created empty on an object store that holds " + what +
         ", which queries do not see";
}

}  // namespace

ForeignData::ForeignData(io::ObjectStore& objects, std::string cluster_id, base::Problems& problems,
                         base::Log log, const base::Clock& clock)
    : objects_(objects),
      cluster_id_(std::move(cluster_id)),
      log_(std::move(log)),
      clock_(clock),
      registration_(problems.add_scoped(std::bind_front(&ForeignData::check, this))) {}

void ForeignData::start() {
  thread_.start([this]() -> std::chrono::milliseconds {
    // ObjectStoreCheck reports an outage, and the next round tries again.
    (void)refresh().has_value();
    const base::MutexLock lock(mutex_);
    has_refreshed_ = true;
    refreshed_.notify_all();
    if (is_settled_) return std::chrono::hours(24);
    return kMarkInterval;
  });
  const auto until = base::steady_now() + kFirstResultWait;
  const base::MutexLock lock(mutex_);
  while (!has_refreshed_ && refreshed_.wait_until(mutex_, until)) {
  }
}

Result<> ForeignData::refresh() {
  const std::optional<std::int64_t> marked_ns = TRY(storage::newcomer_since(objects_, cluster_id_));
  if (!marked_ns) {
    settle();
    return {};
  }
  if (inspected_ && clock_.monotonic() - *inspected_ < kInspectionInterval) return {};
  const Result<OtherCluster> other = find_foreign_data(objects_, cluster_id_);
  if (!other) {
    if (!inspected_)
      report(
          foreign_data_message("another cluster's manifest") + " (" + other.error().message + ")",
          "", *marked_ns);
    return other.error();
  }
  if (other->id.empty()) {
    settle();
    return storage::remove_newcomer_mark(objects_, cluster_id_);
  }
  const std::string message = foreign_data_message(other->data + " of cluster " + other->id);
  if (!inspected_) log_(base::Severity::kWarning, message + "; " + kForeignDataAdvice);
  inspected_ = clock_.monotonic();
  report(message, other->id, *marked_ns);
  return {};
}

Result<bool> ForeignData::accept() {
  const bool is_marked = TRY(storage::newcomer_since(objects_, cluster_id_)).has_value();
  if (is_marked) TRY(storage::remove_newcomer_mark(objects_, cluster_id_));
  settle();
  return is_marked;
}

void ForeignData::check(std::vector<base::Problem>& out) {
  const base::MutexLock lock(mutex_);
  if (problem_) out.push_back(*problem_);
}

void ForeignData::report(std::string message, std::string other_id, std::int64_t since_ns) {
  const base::MutexLock lock(mutex_);
  if (is_settled_) return;
  problem_ = {.cause = "foreign_data",
              .message = std::move(message),
              .advice = kForeignDataAdvice,
              .since_ns = since_ns,
              .is_cluster_wide = true,
              .remedy = {"rebuild", std::move(other_id)}};
}

void ForeignData::settle() {
  const base::MutexLock lock(mutex_);
  is_settled_ = true;
  problem_.reset();
}

}  // namespace lynxdb::node
