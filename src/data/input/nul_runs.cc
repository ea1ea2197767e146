#include "data/input/nul_runs.h"

#include <algorithm>
#include <cstdint>
#include <cstring>

#include "data/event/time/timestamp.h"
#include "data/input/encoding.h"
#include "platform/base/ascii.h"
#include "platform/base/byte_block.h"

namespace lynxdb::input {
namespace {

// Fewer may separate or pad values.
constexpr std::size_t kShortNulRunBytes = 4;
// Of what follows a run, to tell whether it is an event.
constexpr std::size_t kEventStartBytes = 96;

bool looks_like_event(std::string_view start) {
  constexpr std::int64_t kAnyYearNs = 1'700'000'000'000'000'000;
  if (start.starts_with("{\"")) return true;
  return !base::is_space(start.front()) &&
         event::find_timestamp(start, {.receipt_ns = kAnyYearNs}).has_value();
}

// As signed bytes, these are the ones above zero.
template <std::size_t Bytes = base::kShortBlockBytes>
LYNXDB_INLINE bool scan_ascii_without_nul(std::string_view text) {
  using SignedBlock [[gnu::vector_size(Bytes)]] = signed char;
  constexpr std::size_t kStepBytes = 16 * base::kBlockBytes;
  for (; text.size() >= kStepBytes; text.remove_prefix(kStepBytes)) {
    SignedBlock least;
    std::memcpy(&least, text.data(), sizeof least);
#pragma GCC unroll 16
    for (std::size_t at = sizeof least; at < kStepBytes; at += sizeof least) {
      SignedBlock block;
      std::memcpy(&block, text.data() + at, sizeof block);
      least = block < least ? block : least;
    }
    if (base::mask_of(least < 1) != 0) return false;
  }
  signed char least = 1;
  for (const char c : text) least = std::min(least, static_cast<signed char>(c));
  return least > 0;
}

LYNXDB_TARGET_AVX2 bool scan_ascii_without_nul_avx2(std::string_view text) {
  return scan_ascii_without_nul<base::kBlockBytes>(text);
}

}  // namespace

std::size_t NulRunConverter::take_records(std::string_view text, bool is_end, std::string& out) {
  for (std::size_t at = 0;;) {
    const std::size_t begin = std::min(text.find('\0', at), text.size());
    out.append(text, at, begin - at);
    if (begin > at) is_line_start_ = text[begin - 1] == '\n';
    if (begin == text.size()) return begin;
    at = std::min(text.find_first_not_of('\0', begin), text.size());
    if (is_line_start_) continue;

    const std::size_t run = at - begin;
    std::string_view next = text.substr(at, kEventStartBytes);
    const std::size_t next_end = next.find_first_of(std::string_view("\0\r\n", 3));
    const bool is_next_whole =
        is_end || next_end != std::string_view::npos || next.size() == kEventStartBytes;
    const bool needs_next = run >= kShortNulRunBytes && run < kLongNulRunBytes;
    if (!is_end && next.empty()) return at - std::min(run, kLongNulRunBytes);
    if (needs_next && !is_next_whole) return begin;
    next = next.substr(0, next_end);
    if (run < kShortNulRunBytes || (needs_next && !next.empty() && !looks_like_event(next))) {
      out.append(run, '\0');
    } else if (!next.empty()) {
      out += '\n';
    }
  }
}

std::optional<std::string> without_nul_runs(std::string_view lines) {
  if (lines.find('\0') == std::string_view::npos) return std::nullopt;
  std::string out;
  NulRunConverter converter;
  converter.take(lines, out);
  converter.end(out);
  // Every change makes it shorter.
  if (out.size() == lines.size()) return std::nullopt;
  return out;
}

std::optional<std::string> repaired_lines(std::string_view lines, bool* met_invalid) {
  if (base::has_avx2() ? scan_ascii_without_nul_avx2(lines) : scan_ascii_without_nul(lines))
    return std::nullopt;
  std::optional<std::string> utf8 = lines_in_utf8(lines, met_invalid);
  if (auto whole = without_nul_runs(utf8 ? std::string_view(*utf8) : lines)) return whole;
  return utf8;
}

std::size_t spare_nuls(std::string_view unfinished) {
  const std::size_t run = unfinished.size() - (unfinished.find_last_not_of('\0') + 1);
  return run - std::min(run, kLongNulRunBytes);
}

}  // namespace lynxdb::input
