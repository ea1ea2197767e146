// Which tenants have recently run into which limit on this node, for `lynxdb status`.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/clock.h"
#include "platform/base/mutex.h"

namespace lynxdb::base {

struct LimitHit {
  std::string limit;  // A stable snake_case word, listed in docs/guide/fair-shares.md.
  std::string tenant;
  std::string message{};    // What the tenant was last told.
  std::uint64_t count = 0;  // Since it last went kKeptFor without a hit.
  std::int64_t last_ns = 0;
};

// Thread-safe.
class LimitHits {
 public:
  static constexpr std::chrono::minutes kKeptFor{10};
  static constexpr std::size_t kHitsMax = 100;  // Beyond this the least recent is forgotten.

  // `clock` must outlive it.
  explicit LimitHits(const Clock& clock) : clock_(clock) {}

  void note(std::string_view limit, std::string_view tenant, std::string message) EXCLUDES(mutex_);
  // One for each limit and tenant, the most recent first.
  std::vector<LimitHit> recent() EXCLUDES(mutex_);

 private:
  void forget_old() REQUIRES(mutex_);

  const Clock& clock_;
  Mutex mutex_;
  std::vector<LimitHit> hits_ GUARDED_BY(mutex_);  // The most recent last.
};

}  // namespace lynxdb::base
