#include "server/query/key_slots.h"

#include <fmt/format.h>

#include <chrono>
#include <cstdlib>
#include <random>
#include <thread>
#include <utility>

#include "services/auth/caller.h"

namespace lynxdb::server {

// A client may send its next query just before the last one has released its slot. So a few more
// than the limit may wait, and claim() tries for a moment.
KeySlots::Slot::Slot(KeySlots& slots, std::string key, std::uint64_t limit)
    : slots_(slots), key_(std::move(key)), limit_(limit) {
  constexpr std::uint64_t kSpareSlots = 2;
  const base::MutexLock lock(slots_.mutex_);
  const std::uint64_t earlier = slots_.uses_[key_].submitted++;
  may_wait_ = earlier < limit_ || earlier - limit_ < kSpareSlots;
}

KeySlots::Slot::~Slot() {
  const base::MutexLock lock(slots_.mutex_);
  Use& use = slots_.uses_[key_];
  use.running -= is_running_ ? 1 : 0;
  if (--use.submitted == 0) slots_.uses_.erase(key_);
}

// Counting itself before it asks means that two nodes cannot both take the last slot. Random pauses
// let one of them have it.
bool KeySlots::Slot::claim() {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(200);
  for (;;) {
    std::uint64_t here = 0;
    {
      const base::MutexLock lock(slots_.mutex_);
      here = ++slots_.uses_[key_].running;
    }
    is_running_ = here <= limit_ && here + slots_.running_elsewhere(key_) <= limit_;
    if (is_running_) return true;
    {
      const base::MutexLock lock(slots_.mutex_);
      --slots_.uses_[key_].running;
    }
    if (std::chrono::steady_clock::now() >= deadline) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(5 + std::random_device()() % 40));
  }
}

ApiError KeySlots::Slot::refusal() const {
  return {.status = 429,
          .code = "QUOTA_EXCEEDED",
          .message = fmt::format("the key '{}' has reached its max_queries of {}", key_, limit_),
          .suggestion = "retry when one of its queries has finished, or raise the limit"};
}

std::shared_ptr<KeySlots::Slot> KeySlots::slot_for(const Request& request) {
  const metadata::ApiKey* const key = request.caller == nullptr ? nullptr : request.caller->key();
  const std::uint64_t limit = key == nullptr ? 0 : limit_of_(key->name);
  return limit == 0 ? nullptr : std::make_shared<Slot>(*this, key->name, limit);
}

std::string KeySlots::answer(const Inquiry& inquiry) {
  const base::MutexLock lock(mutex_);
  const auto found = uses_.find(inquiry.owner);
  return std::to_string(found == uses_.end() ? 0 : found->second.running);
}

// A node that does not answer counts as running none.
std::uint64_t KeySlots::running_elsewhere(const std::string& key) const {
  std::uint64_t running = 0;
  if (!ask_nodes_) return running;
  for (const NodeAnswer& other : ask_nodes_({.verb = Inquiry::Verb::kKeyQueries, .owner = key}))
    if (other.answer) running += std::strtoull(other.answer->c_str(), nullptr, 10);
  return running;
}

}  // namespace lynxdb::server
