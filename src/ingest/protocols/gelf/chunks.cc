#include "ingest/protocols/gelf/chunks.h"

#include <utility>

namespace lynxdb::protocols::gelf {
namespace {

constexpr std::size_t kChunkHeaderBytes = 12;
constexpr std::size_t kChunksMax = 128;
// What the containers take for a chunk, so that empty ones are not free.
constexpr std::size_t kChunkOverheadBytes = 320;

}  // namespace

bool is_chunk(std::string_view datagram) { return datagram.starts_with("\x1e\x0f"); }

Result<std::optional<std::string>> Chunks::add(std::string_view sender, std::string_view chunk,
                                               Time now) {
  if (chunk.size() < kChunkHeaderBytes)
    return Error{ErrorCode::kParse, "a chunk is shorter than its header"};
  const std::size_t number = static_cast<unsigned char>(chunk[10]);
  const std::size_t count = static_cast<unsigned char>(chunk[11]);
  if (number >= count || count > kChunksMax)
    return Error{ErrorCode::kParse,
                 "chunk " + std::to_string(number) + " of " + std::to_string(count) + " cannot be",
                 "a message has at most 128 chunks; send longer ones over TCP"};
  const std::string_view part = chunk.substr(kChunkHeaderBytes);
  if (count == 1) return std::optional(std::string(part));

  std::string key = std::string(chunk.substr(2, 8)).append(sender);
  auto found = by_key_.find(key);
  if (found == by_key_.end()) {
    const auto made = oldest_first_.insert(oldest_first_.end(), {std::move(key), now, count});
    found = by_key_.emplace(made->key, made).first;
  }
  const Place place = found->second;
  if (place->count != count)
    return Error{ErrorCode::kParse, "the chunks of a message disagree on how many they are"};
  if (place->parts.try_emplace(number, part).second) {
    place->bytes += part.size() + kChunkOverheadBytes;
    bytes_ += part.size() + kChunkOverheadBytes;
  }
  std::optional<std::string> whole;
  if (place->parts.size() == count) {
    whole.emplace();
    for (const auto& numbered : place->parts) *whole += numbered.second;
    remove(place);
  }
  for (; bytes_ > bytes_max_; ++lost_) remove(oldest_first_.begin());
  return whole;
}

void Chunks::expire(Time now) {
  for (; !oldest_first_.empty() && oldest_first_.front().began + kPatience <= now; ++lost_)
    remove(oldest_first_.begin());
}

std::uint64_t Chunks::take_lost() { return std::exchange(lost_, 0); }

void Chunks::remove(Place place) {
  bytes_ -= place->bytes;
  by_key_.erase(place->key);
  oldest_first_.erase(place);
}

}  // namespace lynxdb::protocols::gelf
