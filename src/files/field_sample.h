// The fields of the first lines of an input, for advice about names that no event has.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/mutex.h"
#include "event/parse/event_parser.h"

namespace lynxdb::query {

// Thread-safe.
class FieldSample {
 public:
  // Keeps a copy of the first of these lines, unless it has lines of an earlier batch: workers
  // come in any order.
  void take(std::uint64_t sequence, std::string_view lines,
            const std::shared_ptr<const event::InputTraits>& traits) EXCLUDES(mutex_);
  // The names of their fields, whatever the projection of `options`.
  std::vector<std::string> names(event::ParserOptions options) const EXCLUDES(mutex_);
  event::EventBatch events(event::ParserOptions options) const EXCLUDES(mutex_);

 private:
  std::atomic<std::uint64_t> sequence_{UINT64_MAX};  // Of the lines kept.
  mutable base::Mutex mutex_;
  std::shared_ptr<std::string> lines_ GUARDED_BY(mutex_);
  std::shared_ptr<const event::InputTraits> traits_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::query
