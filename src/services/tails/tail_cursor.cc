#include "services/tails/tail_cursor.h"

#include <absl/strings/escaping.h>

#include <charconv>
#include <utility>

#include "platform/base/bytes.h"

namespace lynxdb::tails {
namespace {

constexpr char kCursorVersion = 1;

}  // namespace

std::string TailCursor::id_prefix() const {
  std::string bytes = {kCursorVersion, static_cast<char>(is_catching_up)};
  for (const std::uint64_t number :
       {static_cast<std::uint64_t>(now_ms), rows_before, window.to.size()})
    base::put_varint(number, bytes);
  for (std::size_t partition = 0, next = 0; partition < window.to.size(); ++partition) {
    if (window.to[partition] == 0) continue;
    base::put_varint(partition - std::exchange(next, partition + 1), bytes);
    base::put_varint(window.from[partition], bytes);
    base::put_varint(window.to[partition] - window.from[partition], bytes);
  }
  return absl::WebSafeBase64Escape(bytes) + '.';
}

void TailCursor::pass() {
  window.from = window.to;
  is_catching_up = false;
  rows_before += std::exchange(rows, 0);
}

Result<TailCursor> read_tail_cursor(std::string_view id) {
  constexpr std::uint64_t kPartitionsMax = 65'536;
  const Error wrong{ErrorCode::kInvalidArgument,
                    "Last-Event-ID is not the id of an event of a live tail",
                    "leave it out to begin with the newest events"};
  TailCursor cursor;
  std::string bytes;
  const std::size_t dot = id.find('.');
  if (dot == std::string_view::npos || !absl::WebSafeBase64Unescape({id.data(), dot}, &bytes))
    return wrong;
  const auto [end, error] =
      std::from_chars(id.data() + dot + 1, id.data() + id.size(), cursor.rows);
  base::ByteReader in(bytes);
  if (error != std::errc() || end != id.data() + id.size() ||
      in.fixed<std::uint8_t>() != kCursorVersion)
    return wrong;
  cursor.is_catching_up = in.fixed<std::uint8_t>() == 1;
  const std::uint64_t now_ms = in.varint();
  cursor.rows_before = in.varint();
  const std::uint64_t partitions = in.varint();
  if (partitions > kPartitionsMax || now_ms > INT64_MAX / 1'000'000) return wrong;
  cursor.now_ms = static_cast<std::int64_t>(now_ms);
  cursor.window = {query::LogPosition(partitions), query::LogPosition(partitions)};
  for (std::uint64_t partition = 0; in.remaining() > 0 && !in.failed(); ++partition) {
    partition += in.varint();
    if (partition >= partitions) return wrong;
    cursor.window.from[partition] = in.varint();
    cursor.window.to[partition] = cursor.window.from[partition] + in.varint();
    if (cursor.window.to[partition] < cursor.window.from[partition]) return wrong;
  }
  if (in.failed()) return wrong;
  return cursor;
}

}  // namespace lynxdb::tails
