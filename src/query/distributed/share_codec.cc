#include "query/distributed/share_codec.h"

#include <memory>
#include <utility>

#include "consensus/metadata/segment_codec.h"
#include "platform/base/bytes.h"
#include "platform/base/hash.h"
#include "query/spl2/stored_rules.h"

namespace lynxdb::distributed {
namespace {

using base::ByteReader;

constexpr std::uint8_t kFrameVersion = 2;
// Of requests.
constexpr std::uint8_t kPlainVersion = 3;
// The same with a window of the logs at its end.
constexpr std::uint8_t kWindowVersion = 4;
// Version 3 with the use of the result cache at its end.
constexpr std::uint8_t kCacheVersion = 5;
// Version 5 for a heavy query, whose use of the cache may also be "off".
constexpr std::uint8_t kHeavyVersion = 6;

void put_bool(bool value, std::string& out) { out.push_back(value ? '\1' : '\0'); }
bool read_bool(ByteReader& in) {
  const auto value = in.fixed<std::uint8_t>();
  if (value > 1) in.fail();
  return value == 1;
}

void put_time(const std::optional<std::int64_t>& time, std::string& out) {
  put_bool(time.has_value(), out);
  if (time) base::put_fixed(*time, out);
}
std::optional<std::int64_t> read_time(ByteReader& in) {
  if (!read_bool(in)) return std::nullopt;
  return in.fixed<std::int64_t>();
}

// Begins a pattern in the list of fields. A node that does not know it sends all fields.
constexpr std::string_view kPatternMark = "\x01\xffpattern:";

void put_scan(const query::ScanRequest& scan, std::string& out) {
  put_bool(scan.all_fields, out);
  std::vector<std::string> fields = scan.fields;
  // A query that names such a field must not choose which ones its role's checks get.
  std::erase_if(fields, [](const std::string& name) { return name.starts_with(kPatternMark); });
  for (const std::string& pattern : scan.field_patterns)
    fields.push_back(std::string(kPatternMark) + pattern);
  metadata::put_strings(fields, out);
  metadata::put_strings(scan.raw_contains, out);
  base::put_fixed(scan.from_ns, out);
  base::put_fixed(scan.to_ns, out);
  base::put_varint(scan.rows_wanted, out);
  base::put_varint(scan.passing_wanted, out);
  put_bool(scan.any_order, out);
  base::put_string(scan.filter_text, out);
  base::put_string(scan.shard_text, out);
  put_time(scan.query_from_ns, out);
  put_time(scan.query_to_ns, out);
}

query::ScanRequest read_scan(ByteReader& in) {
  query::ScanRequest scan;
  scan.all_fields = read_bool(in);
  for (std::string& field : metadata::read_strings(in)) {
    if (scan.all_fields && field.starts_with(kPatternMark))
      scan.field_patterns.push_back(field.substr(kPatternMark.size()));
    else
      scan.fields.push_back(std::move(field));
  }
  scan.raw_contains = metadata::read_strings(in);
  scan.from_ns = in.fixed<std::int64_t>();
  scan.to_ns = in.fixed<std::int64_t>();
  scan.rows_wanted = in.varint();
  scan.passing_wanted = in.varint();
  scan.any_order = read_bool(in);
  scan.filter_text = in.string();
  scan.shard_text = in.string();
  scan.query_from_ns = read_time(in);
  scan.query_to_ns = read_time(in);
  return scan;
}

void put_border(const storage::RetentionBorder& border, std::string& out) {
  base::put_fixed(border.all_ns, out);
  base::put_varint(border.by_index.size(), out);
  for (const auto& [index, visible_from_ns] : border.by_index) {
    base::put_string(index, out);
    base::put_fixed(visible_from_ns, out);
  }
}

storage::RetentionBorder read_border(ByteReader& in) {
  storage::RetentionBorder border{.all_ns = in.fixed<std::int64_t>(), .by_index = {}};
  for (std::size_t left = metadata::read_count(in); left > 0 && !in.failed(); --left) {
    std::string index(in.string());
    border.by_index[std::move(index)] = in.fixed<std::int64_t>();
  }
  return border;
}

void put_window(const query::LogWindow& window, std::string& out) {
  base::put_varint(window.to.size(), out);
  for (std::size_t partition = 0; partition < window.to.size(); ++partition) {
    base::put_varint(window.from[partition], out);
    base::put_varint(window.to[partition], out);
  }
}

query::LogWindow read_window(ByteReader& in) {
  query::LogWindow window;
  for (std::size_t left = metadata::read_count(in); left > 0 && !in.failed(); --left) {
    window.from.push_back(in.varint());
    window.to.push_back(in.varint());
  }
  return window;
}

// version body crc32c
std::string sealed(std::string bytes) {
  base::put_fixed(base::crc32c(bytes), bytes);
  return bytes;
}

Result<ByteReader> opened(std::string_view bytes, std::string_view what) {
  const auto damaged = [&](std::string_view how) {
    return Error{ErrorCode::kCorruption,
                 std::string(what) + " of another node " + std::string(how)};
  };
  if (bytes.size() < sizeof(std::uint32_t) + 1) return damaged("is cut");
  const std::string_view body = bytes.substr(0, bytes.size() - sizeof(std::uint32_t));
  ByteReader crc(bytes.substr(body.size()));
  if (crc.fixed<std::uint32_t>() != base::crc32c(body)) return damaged("is damaged");
  return ByteReader(body);
}

Error of_another_version(std::string_view what) {
  return Error{ErrorCode::kCorruption,
               std::string(what) + " of another node is of another version"};
}

Error malformed(std::string_view what) {
  return Error{ErrorCode::kCorruption, std::string(what) + " of another node is malformed"};
}

}  // namespace

std::string encode(const ShareRequest& request) {
  const auto& window = request.scan.window;
  const bool uses_cache = !window && request.cache != query::CacheUse::kOff;
  const bool is_heavy = !window && request.is_heavy;
  std::string out(1, static_cast<char>(window       ? kWindowVersion
                                       : is_heavy   ? kHeavyVersion
                                       : uses_cache ? kCacheVersion
                                                    : kPlainVersion));
  base::put_varint(number_of(request.scan.level), out);
  base::put_fixed(request.now_ns, out);
  put_scan(request.scan, out);
  metadata::put_strings(request.indexes, out);
  put_border(request.border, out);
  base::put_varint(request.segments.size(), out);
  for (const metadata::SegmentPtr& segment : request.segments) metadata::put_segment(*segment, out);
  base::put_varint(request.memory_bytes, out);
  if (window) put_window(*window, out);
  if (uses_cache || is_heavy) out.push_back(static_cast<char>(request.cache));
  if (!request.border.deletes.empty()) base::put_varint(request.border.deletes.size(), out);
  for (const auto& filter : request.border.deletes) metadata::put_delete_filter(filter, out);
  return sealed(std::move(out));
}

Result<ShareRequest> decode_share_request(std::string_view bytes) {
  constexpr std::string_view kWhat = "a part of a query";
  ByteReader in = TRY(opened(bytes, kWhat));
  const auto version = in.fixed<std::uint8_t>();
  if (version < kPlainVersion || version > kHeavyVersion) return of_another_version(kWhat);
  const auto level = static_cast<base::FeatureLevel>(metadata::read_u32(in));
  if (in.failed()) return malformed(kWhat);
  // Only the texts of views travel at a level below the floor.
  if (level < spl2::kViewLevel) return of_another_version(kWhat);
  TRY(check_known(level));
  ShareRequest request;
  request.now_ns = in.fixed<std::int64_t>();
  request.scan = read_scan(in);
  request.scan.level = level;
  request.indexes = metadata::read_strings(in);
  request.border = read_border(in);
  for (std::size_t left = metadata::read_count(in); left > 0 && !in.failed(); --left)
    request.segments.push_back(
        std::make_shared<const metadata::SegmentEntry>(metadata::read_segment(in)));
  request.memory_bytes = in.varint();
  if (version == kWindowVersion) request.scan.window = read_window(in);
  request.is_heavy = version == kHeavyVersion;
  if (request.is_heavy || version == kCacheVersion) {
    request.cache = static_cast<query::CacheUse>(in.fixed<std::uint8_t>());
    if (request.cache > query::CacheUse::kAtOnce) in.fail();
    if (request.cache == query::CacheUse::kOff && !request.is_heavy) in.fail();
  }
  if (in.remaining() > 0) {
    for (std::size_t left = metadata::read_count(in); left > 0 && !in.failed(); --left)
      request.border.deletes.push_back(metadata::read_delete_filter(in));
    if (request.border.deletes.empty()) in.fail();
  }
  if (in.failed() || in.remaining() > 0) return malformed(kWhat);
  return request;
}

std::string encode_frame(FrameKind kind, std::string_view payload) {
  std::string out(1, static_cast<char>(kFrameVersion));
  out.reserve(payload.size() + 2 + sizeof(std::uint32_t));
  out.push_back(static_cast<char>(kind));
  out.append(payload);
  return sealed(std::move(out));
}

Result<Frame> decode_frame(std::string_view bytes) {
  constexpr std::string_view kWhat = "an answer";
  ByteReader in = TRY(opened(bytes, kWhat));
  if (in.fixed<std::uint8_t>() != kFrameVersion) return of_another_version(kWhat);
  const auto kind = in.fixed<std::uint8_t>();
  if (in.failed() || kind < static_cast<std::uint8_t>(FrameKind::kRows) ||
      kind > static_cast<std::uint8_t>(FrameKind::kEnd))
    return malformed(kWhat);
  return Frame{static_cast<FrameKind>(kind), in.take(in.remaining())};
}

std::string encode(const ShareReport& report) {
  std::string out;
  base::put_varint(report.rows_read, out);
  base::put_varint(report.bytes_read, out);
  for (const std::uint64_t skipped : report.segments_skipped) base::put_varint(skipped, out);
  for (const std::uint64_t skipped : report.row_groups_skipped) base::put_varint(skipped, out);
  metadata::put_strings(report.hints, out);
  for (const std::uint64_t count :
       {report.fetch_requests, report.fetch_bytes, report.fetch_cache_hits, report.fetch_wait_us,
        report.segments_cached, report.segments_summarized, report.row_groups_skipped_by_keys})
    base::put_varint(count, out);
  if (!report.steps.empty()) base::put_varint(report.steps.size(), out);
  for (const query::StepRows& step : report.steps) {
    base::put_varint(step.in, out);
    base::put_varint(step.out, out);
  }
  return out;
}

Result<ShareReport> decode_share_report(std::string_view bytes) {
  ByteReader in(bytes);
  ShareReport report;
  report.rows_read = in.varint();
  report.bytes_read = in.varint();
  for (std::uint64_t& skipped : report.segments_skipped) skipped = in.varint();
  for (std::uint64_t& skipped : report.row_groups_skipped) skipped = in.varint();
  report.hints = metadata::read_strings(in);
  for (std::uint64_t* count : {&report.fetch_requests, &report.fetch_bytes,
                               &report.fetch_cache_hits, &report.fetch_wait_us})
    *count = in.varint();
  // Nodes of 0.11.0 leave out the rest when they answer for a view.
  if (in.remaining() > 0) report.segments_cached = in.varint();
  if (in.remaining() > 0) {
    report.segments_summarized = in.varint();
    report.row_groups_skipped_by_keys = in.varint();
  }
  if (in.remaining() > 0)
    for (std::size_t left = metadata::read_count(in); left > 0 && !in.failed(); --left)
      report.steps.push_back({in.varint(), in.varint()});
  if (in.failed() || in.remaining() > 0) return malformed("the end of an answer");
  return report;
}

}  // namespace lynxdb::distributed
