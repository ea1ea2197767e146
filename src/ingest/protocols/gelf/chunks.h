// Joins the datagrams of GELF messages that did not fit into one.
//
//   chunk := 1e 0f  message_id:u8[8]  number:u8  count:u8  bytes
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "platform/base/result.h"

namespace lynxdb::protocols::gelf {

bool is_chunk(std::string_view datagram);

// Belongs to one thread. Chunks may come in any order, and twice. A message is given up when it is
// not whole after kPatience, or as the oldest when all together take more than `bytes_max`.
class Chunks {
 public:
  using Time = std::chrono::steady_clock::time_point;
  static constexpr std::chrono::seconds kPatience{5};

  explicit Chunks(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  // The message, still compressed, if this chunk completes it. Ids count for each `sender`.
  // Errors: kParse.
  Result<std::optional<std::string>> add(std::string_view sender, std::string_view chunk, Time now);
  void expire(Time now);

  // How many messages were given up since the last call.
  std::uint64_t take_lost();
  std::size_t held_bytes() const { return bytes_; }

 private:
  struct Unfinished {
    std::string key;
    Time began;
    std::size_t count = 0;
    std::map<std::size_t, std::string> parts{};
    std::size_t bytes = 0;
  };
  using Place = std::list<Unfinished>::iterator;

  void remove(Place place);

  const std::size_t bytes_max_;
  std::list<Unfinished> oldest_first_;
  std::map<std::string_view, Place> by_key_;
  std::size_t bytes_ = 0;
  std::uint64_t lost_ = 0;
};

}  // namespace lynxdb::protocols::gelf
