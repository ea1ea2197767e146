// The fields of the first lines of the first inputs, for advice about names that no event has.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/parse/event_parser.h"
#include "platform/base/mutex.h"

namespace lynxdb::query {

// Thread-safe.
class FieldSample {
 public:
  // Keeps a copy of the first of these lines, unless it has lines of an earlier batch of the same
  // input: workers come in any order.
  void take(std::size_t input, std::uint64_t sequence, std::string_view lines,
            const std::shared_ptr<const event::InputTraits>& traits) EXCLUDES(mutex_);
  // The names of their fields, whatever the projection of `options`.
  std::vector<std::string> names(event::ParserOptions options) const EXCLUDES(mutex_);
  // At most 100 events of each input.
  event::EventBatch events(event::ParserOptions options) const EXCLUDES(mutex_);

 private:
  static constexpr std::size_t kInputsMax = 8;

  struct FirstLines {
    std::atomic<std::uint64_t> sequence{UINT64_MAX};
    std::shared_ptr<std::string> lines;  // These two need mutex_.
    std::shared_ptr<const event::InputTraits> traits;
  };

  std::vector<event::EventBatch> parse(event::ParserOptions options) const EXCLUDES(mutex_);

  mutable base::Mutex mutex_;
  std::array<FirstLines, kInputsMax> inputs_;
};

}  // namespace lynxdb::query
