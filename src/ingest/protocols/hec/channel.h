// Channels and their acknowledgments. A request is answered only when its events are kept, so every
// id that was given out is confirmed. An id proves that by itself, with a checksum over its channel
// and the installation: nothing is remembered, and any node can tell at any time.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "platform/base/result.h"

namespace lynxdb::protocols::hec {

// The GUID in lower case and without braces; nullopt when `text` is none.
std::optional<std::string> channel_named(std::string_view text);

// Thread-safe.
class Acks {
 public:
  // `installation`: the same on all nodes, for as long as they have their events. `first_serial`:
  // random, so that the ids of two processes do not meet on a channel.
  Acks(std::string installation, std::uint32_t first_serial)
      : installation_(std::move(installation)), next_serial_(first_serial) {}

  // Below 2^53, which JavaScript holds exactly.
  std::uint64_t give(std::string_view channel);
  // Of the ids that were never given, one in a million passes; of those below 2^52, none.
  bool was_given(std::string_view channel, std::uint64_t id) const;

  // {"acks":[1,2]} to {"acks":{"1":true,"2":false}}. Errors: kParse.
  Result<std::string> answer(std::string_view channel, std::string_view question) const;

 private:
  std::uint64_t id_of(std::string_view channel, std::uint32_t serial) const;

  const std::string installation_;
  std::atomic<std::uint32_t> next_serial_;
};

}  // namespace lynxdb::protocols::hec
