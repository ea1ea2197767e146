// `max_queries`: how many queries one API key may have at a time, on all nodes together.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "platform/base/mutex.h"
#include "server/activity/inquiry.h"
#include "server/http/errors.h"

namespace lynxdb::server {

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
    ApiError refusal() const;

   private:
    KeySlots& slots_;
    const std::string key_;
    const std::uint64_t limit_;
    bool may_wait_ = false;
    bool is_running_ = false;
  };

  // `limit_of` gives 0 for a key without a limit. `ask_nodes` is empty on a single server.
  KeySlots(std::function<std::uint64_t(const std::string& key)> limit_of, AskNodes ask_nodes)
      : limit_of_(std::move(limit_of)), ask_nodes_(std::move(ask_nodes)) {}

  // Null if the caller has no limit.
  std::shared_ptr<Slot> slot_for(const Request& request);
  // Inquiry::Verb::kKeyQueries.
  std::string answer(const Inquiry& inquiry) EXCLUDES(mutex_);

 private:
  struct Use {
    std::uint64_t submitted = 0;
    std::uint64_t running = 0;  // Or about to.
  };

  std::uint64_t running_elsewhere(const std::string& key) const;

  const std::function<std::uint64_t(const std::string&)> limit_of_;
  const AskNodes ask_nodes_;
  base::Mutex mutex_;
  std::map<std::string, Use> uses_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::server
