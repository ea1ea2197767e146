#include "ingest/core/line_budget.h"

#include <fmt/format.h>

#include <algorithm>

#include "platform/base/text_search.h"

namespace lynxdb::ingest {
namespace {

constexpr std::size_t kMemoryPerLine = 100;
// As for the records of shippers, decoded events may take four times the largest body.
constexpr std::size_t kBodyBytesPerLine = kMemoryPerLine / 4;
// A lower ingest.max_body_size must not refuse the batches of `lynxdb ingest`.
constexpr std::size_t kLinesAlwaysAllowed = std::size_t{4} << 20U;

}  // namespace

std::optional<Refusal> reserve_for_lines(std::string_view body, const IngestLimits& limits,
                                         const ReserveMemory& reserve) {
  const std::size_t lines = base::count_byte(body, '\n');
  const std::size_t lines_max =
      std::max(limits.body_bytes_max / kBodyBytesPerLine, kLinesAlwaysAllowed);
  if (lines > lines_max) {
    return Refusal{
        .reason = Reason::kTooLarge,
        .error = {ErrorCode::kInvalidArgument,
                  fmt::format("the request has {} lines, and the limit is {}; nothing was stored",
                              lines, lines_max),
                  "send smaller batches, as `lynxdb ingest` does"}};
  }
  // The body is charged already. Charging ordinary lines again would refuse requests that have
  // just waited for their share.
  const std::size_t bytes = lines * kMemoryPerLine;
  if (bytes <= body.size() || !reserve || reserve(bytes - body.size())) return std::nullopt;
  return Refusal{.reason = Reason::kBusy,
                 .error = {ErrorCode::kOverloaded,
                           "the memory for request bodies has no room for the decoded events",
                           "retry later, or send smaller batches"}};
}

std::optional<Refusal> reserve_for_returning(std::string_view body, const IngestLimits& limits,
                                             const ReserveMemory& reserve) {
  constexpr std::size_t kCopies = 3;
  std::size_t bytes = 0;
  for (const char c : body)
    bytes += c == '"' || c == '\\' || c == '\n' ? 2 : static_cast<unsigned char>(c) < ' ' ? 6 : 1;
  if (bytes > 2 * limits.body_bytes_max)
    return Refusal{.reason = Reason::kTooLarge,
                   .error = {ErrorCode::kInvalidArgument,
                             "the events would be too large to return; nothing was stored",
                             "send smaller batches, or raise ingest.max_body_size"}};
  if (!reserve || reserve(kCopies * bytes)) return std::nullopt;
  return Refusal{.reason = Reason::kBusy,
                 .error = {ErrorCode::kOverloaded,
                           "the memory for request bodies has no room for the response",
                           "retry later, or send smaller batches"}};
}

}  // namespace lynxdb::ingest
