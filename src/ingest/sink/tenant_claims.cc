#include "ingest/sink/tenant_claims.h"

#include <atomic>
#include <memory>
#include <numeric>
#include <utility>

#include "ingest/core/records.h"
#include "platform/base/check.h"
#include "platform/base/hash.h"
#include "storage/store/dedup_window.h"

namespace lynxdb::ingest {
namespace {

class TenantClaims : public std::enable_shared_from_this<TenantClaims> {
 public:
  using Done = std::function<void(std::size_t, Result<storage::Appended>)>;

  TenantClaims(const AppendParts& append, SharedId id, std::vector<storage::AppendRequest> parts,
               Done done)
      : append_(append),
        id_(std::move(id)),
        parts_(std::move(parts)),
        open_(parts_.size()),
        done_(std::move(done)) {
    std::iota(open_.begin(), open_.end(), 0);
  }

  void send() {
    std::vector<storage::AppendRequest> requests;
    requests.reserve(open_.size());
    // Never zero, so that it differs from the plain checksum.
    const std::uint32_t mask = base::crc32c("tenant " + id_.tenant) | 1U;
    for (const std::size_t part : open_) {
      storage::AppendRequest& request = requests.emplace_back(parts_[part]);
      if (round_ != kPlainRound) request.content_crc ^= mask;
      if (round_ != kOwnIdRound) continue;
      const auto [id, digest] = storage::split_digest(request.batch_id);
      request.batch_id = storage::with_digest(batch_id_of(id_.tenant, id), digest);
    }
    unanswered_ = requests.size();
    append_(std::move(requests), std::bind_front(&TenantClaims::answered, shared_from_this()));
  }

 private:
  static constexpr int kPlainRound = 1;
  static constexpr int kOwnIdRound = 2;
  static constexpr auto kSettled = static_cast<std::size_t>(-1);

  void answered(std::size_t request, Result<storage::Appended> answer) {
    LYNXDB_CHECK(unanswered_ > 0 && open_[request] != kSettled);
    const bool is_taken = !answer && answer.error().code == ErrorCode::kConflict;
    if (!is_taken || round_ == kOwnIdRound)
      done_(std::exchange(open_[request], kSettled), std::move(answer));
    if (--unanswered_ > 0) return;
    std::erase(open_, kSettled);
    if (open_.empty()) return;
    ++round_;
    // This may be a thread of the store, which must not call the store.
    if (id_.workers->try_submit([self = shared_from_this()] { self->send(); })) return;
    for (const std::size_t part : open_)
      done_(part, Error{ErrorCode::kOverloaded, "too many requests are waiting", "retry later"});
  }

  const AppendParts& append_;
  const SharedId id_;
  const std::vector<storage::AppendRequest> parts_;
  // The part of each request of this round. An answer changes only its own entry.
  std::vector<std::size_t> open_;
  std::atomic<std::size_t> unanswered_{0};
  int round_ = 0;
  const Done done_;
};

}  // namespace

AppendParts claiming_for_tenant(const AppendParts& append, const IngestBatch& batch) {
  return [&append, id = batch.shared_id.value_or(SharedId{})](
             std::vector<storage::AppendRequest> parts, TenantClaims::Done done) {
    std::make_shared<TenantClaims>(append, id, std::move(parts), std::move(done))->send();
  };
}

}  // namespace lynxdb::ingest
