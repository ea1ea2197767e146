// The one layout that all messages had up to release 0.9.0. Those messages keep it, so that old and
// new nodes understand each other. A new message chooses its own.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "platform/base/result.h"

namespace lynxdb::messages {

struct FixedFrame {
  bool flag = false;
  std::string text{};
  std::string id{};
  std::uint64_t first = 0;
  std::uint64_t second = 0;

  std::string encode() const;
  // Takes any bytes. Errors: kCorruption.
  static Result<FixedFrame> decode(std::string_view bytes);
};

// A message from that time that has no content.
template <std::uint8_t Type, typename ItsReply>
struct EmptyMessage {
  static constexpr std::uint8_t kType = Type;
  using Reply = ItsReply;

  static std::string encode() { return FixedFrame().encode(); }
  static Result<EmptyMessage> decode(std::string_view bytes) {
    TRY(FixedFrame::decode(bytes));
    return EmptyMessage();
  }
};

}  // namespace lynxdb::messages
