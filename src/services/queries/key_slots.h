// `max_queries`: how many queries one API key may have at a time, on all nodes together.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "platform/base/mutex.h"
#include "services/auth/audience.h"
#include "services/messages/messenger.h"
#include "services/queries/failure.h"

namespace lynxdb::queries {

// How many queries of the key a node is running (docs/formats/usage.md).
struct CountKeyQueries {
  static constexpr std::uint8_t kType = 23;
  struct Reply {
    std::uint64_t running = 0;

    std::string encode() const { return std::to_string(running); }
    static Result<Reply> decode(std::string_view bytes);
  };

  std::string key;  // Its name.

  std::string encode() const;
  static Result<CountKeyQueries> decode(std::string_view bytes);
};

// Thread-safe. Must outlive its slots.
class KeySlots {
 public:
  // One query, from when it is submitted until this is destroyed.
  class Slot {
   public:
    Slot(KeySlots& slots, std::string key, std::uint64_t limit);
    ~Slot();
    Slot(const Slot&) = delete;
    Slot& operator=(const Slot&) = delete;

    // Whether it may even wait in the queue. Does not block.
    bool may_wait() const { return may_wait_; }
    // Whether it may run. Asks the other nodes, and so blocks.
    bool claim();
    Refusal refusal() const;

   private:
    KeySlots& slots_;
    const std::string key_;
    const std::uint64_t limit_;
    bool may_wait_ = false;
    bool is_running_ = false;
  };

  // `limit_of` gives 0 for a key without a limit.
  KeySlots(std::function<std::uint64_t(const std::string& key)> limit_of,
           messages::Messenger& messenger);

  // Null if the caller has no limit.
  std::shared_ptr<Slot> slot_for(const auth::Caller* caller);

 private:
  struct Use {
    std::uint64_t submitted = 0;
    std::uint64_t running = 0;  // Or about to.
  };

  std::uint64_t running_elsewhere(const std::string& key) const;

  const std::function<std::uint64_t(const std::string&)> limit_of_;
  const messages::Messenger& messenger_;
  base::Mutex mutex_;
  std::map<std::string, Use> uses_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::queries
