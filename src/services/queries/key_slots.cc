#include "services/queries/key_slots.h"

#include <fmt/format.h>

#include <charconv>
#include <chrono>
#include <random>
#include <thread>
#include <utility>

#include "services/auth/caller.h"
#include "services/messages/fixed_frame.h"

namespace lynxdb::queries {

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

Refusal KeySlots::Slot::refusal() const {
  return {ErrorCode::kOverloaded,
          {"QUOTA_EXCEEDED",
           fmt::format("the key '{}' has reached its max_queries of {}", key_, limit_),
           "retry when one of its queries has finished, or raise the limit"}};
}

KeySlots::KeySlots(std::function<std::uint64_t(const std::string& key)> limit_of,
                   messages::Messenger& messenger)
    : limit_of_(std::move(limit_of)), messenger_(messenger) {
  messenger.handle<CountKeyQueries>([this](const CountKeyQueries& message) {
    const base::MutexLock lock(mutex_);
    const auto found = uses_.find(message.key);
    return CountKeyQueries::Reply{found == uses_.end() ? 0 : found->second.running};
  });
}

std::shared_ptr<KeySlots::Slot> KeySlots::slot_for(const auth::Caller* caller) {
  const metadata::ApiKey* const key = caller == nullptr ? nullptr : caller->key();
  const std::uint64_t limit = key == nullptr ? 0 : limit_of_(key->name);
  return limit == 0 ? nullptr : std::make_shared<Slot>(*this, key->name, limit);
}

// A node that does not answer counts as running none.
std::uint64_t KeySlots::running_elsewhere(const std::string& key) const {
  std::uint64_t running = 0;
  for (const auto& [node, reply] : messenger_.ask_others(CountKeyQueries{key}))
    if (reply) running += reply->running;
  return running;
}

Result<CountKeyQueries::Reply> CountKeyQueries::Reply::decode(std::string_view bytes) {
  Reply reply;
  if (std::from_chars(bytes.data(), bytes.data() + bytes.size(), reply.running).ec != std::errc())
    return Error{ErrorCode::kCorruption, "malformed count of queries"};
  return reply;
}

std::string CountKeyQueries::encode() const { return messages::FixedFrame{.text = key}.encode(); }

Result<CountKeyQueries> CountKeyQueries::decode(std::string_view bytes) {
  return CountKeyQueries{TRY(messages::FixedFrame::decode(bytes)).text};
}

}  // namespace lynxdb::queries
