// Any bytes as a stream of syslog: the frames are the same in whatever pieces it comes.
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ingest/protocols/syslog/frames.h"
#include "ingest/protocols/syslog/messages.h"
#include "platform/base/check.h"
#include "valid_records.h"

namespace {

namespace syslog = lynxdb::protocols::syslog;

std::vector<std::pair<std::string, bool>> frames_of(std::string_view stream, std::size_t step) {
  constexpr std::size_t kFrameBytesMax = 100;
  std::vector<std::pair<std::string, bool>> found;
  const syslog::OnFrame keep = [&found](std::string_view text, bool is_cut) {
    LYNXDB_CHECK(text.size() <= kFrameBytesMax);
    found.emplace_back(text, is_cut);
  };
  syslog::Frames frames(kFrameBytesMax);
  for (std::size_t at = 0; at < stream.size(); at += step) {
    frames.feed(stream.substr(at, step), keep);
    LYNXDB_CHECK(frames.held_bytes() <= kFrameBytesMax);
  }
  frames.finish(true, keep);
  return found;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view stream(reinterpret_cast<const char*>(data), size);
  const auto frames = frames_of(stream, size);
  LYNXDB_CHECK(frames == frames_of(stream, 1 + size % 7));
  lynxdb::ingest::Records records({});
  const syslog::Messages messages("10.0.0.7");
  for (const auto& [text, is_cut] : frames) messages.add(text, is_cut, records);
  constexpr std::int64_t kNow = 1'768'473'000'000'000'000;
  messages.add(stream, false, records, {.times = {.receipt_ns = kNow}, .oldest_ns = kNow});
  check_valid_records(records);
  return 0;
}
