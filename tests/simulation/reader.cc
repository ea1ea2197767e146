#include "tests/simulation/reader.h"

#include <algorithm>
#include <map>
#include <sstream>
#include <utility>
#include <variant>

#include "node/view_visibility.h"
#include "platform/base/check.h"
#include "platform/io/record_log.h"
#include "query/execution/spill.h"
#include "query/scan/deleted_rows.h"
#include "query/scan/store_parts.h"
#include "storage/segment/encoding/compression.h"
#include "storage/segment/log_positions.h"
#include "storage/store/dedup_snapshot.h"
#include "storage/store/encoded_events.h"
#include "storage/store/object_source.h"
#include "storage/store/wal/shared_record.h"
#include "storage/store/wal/wal_record.h"

namespace lynxdb::simulation {
namespace {

using namespace std::chrono_literals;
using SegmentReaderPtr = std::shared_ptr<const segment::SegmentReader>;

constexpr auto kReadTimeout = 8s;

struct Row {
  EventId id = 0;
  std::int64_t time_ns = 0;
  std::string index;
  std::string key;
  std::uint64_t partition = 0;
  std::uint64_t offset = 0;
};

std::int64_t time_at(const event::EventBatch& batch, std::size_t row) {
  return (*batch.find(event::kTime))->view(row).as_int();
}

Result<std::string> encode_tail(const std::vector<storage::TailBatchPtr>& tail) {
  std::string text;
  for (const storage::TailBatchPtr& batch : tail) {
    const auto events = TRY(batch->read());
    for (std::size_t row = 0; row < events->rows(); ++row)
      text += fmt::format("{} {} {} {} {} {}\n", id_at(*events, row), time_at(*events, row),
                          (*events->find(event::kIndex))->view(row).as_string(),
                          (*events->find("key"))->view(row).as_string(), batch->partition.value(),
                          batch->base_offset + row);
  }
  return text;
}

Result<std::string> fetch_tail(cluster::ClusterReader& reader, const cluster::LeaderTail& tail) {
  if (tail.is_own) return encode_tail(tail.hold.batches);
  if (tail.hold.rows == 0) return std::string();
  const auto share =
      reader.run_share(tail.node, tail.hold.id, "all", base::steady_now() + kReadTimeout);
  std::string text;
  while (const auto frame = TRY(share->next())) text += *frame;
  return text;
}

Result<event::EventBatch> read_group(const segment::SegmentReader& reader, std::size_t group) {
  const std::vector<std::string> fields{std::string(event::kTime), std::string(event::kRaw)};
  return reader.read(group, fields);
}

Result<std::set<std::uint32_t>> deleted_rows(const storage::ReadView& view,
                                             const metadata::SegmentEntry& entry,
                                             const SegmentReaderPtr& reader, std::size_t group) {
  std::set<std::uint32_t> rows;
  for (const metadata::DeleteFilter& filter : view.border().deletes) {
    if (!filter.may_cover(entry)) continue;
    query::SpillSpace spill{"", 0};
    query::Execution execution{std::size_t{1} << 30U, spill};
    const auto matcher = TRY(scan::DeleteMatcher::compile(filter));
    const segment::RowIds matches = TRY(matcher.matches(reader, group, execution));
    rows.insert(matches.begin(), matches.end());
  }
  return rows;
}

Result<> read_segment(Node& node, const storage::ReadView& view,
                      const metadata::SegmentEntry& entry, std::vector<EventId>& ids) {
  const SegmentReaderPtr reader = TRY(node.core->queries().segments().open(entry));
  for (std::size_t group = 0; group < reader->footer().row_groups.size(); ++group) {
    const event::EventBatch batch = TRY(read_group(*reader, group));
    const std::set<std::uint32_t> deleted = TRY(deleted_rows(view, entry, reader, group));
    for (std::uint32_t row = 0; row < batch.rows(); ++row)
      if (!deleted.contains(row) && time_at(batch, row) >= view.visible_from_ns(entry.index))
        ids.push_back(id_at(batch, row));
  }
  return {};
}

Result<> read_tail(Node& node, const storage::ReadView& view, const cluster::LeaderTail& tail,
                   const Serves& serves, const std::function<void(const Row&)>& take) {
  if (!serves(view.state().nodes.at(tail.node).name))
    return Error{ErrorCode::kUnavailable, "a leader is starting or stopping"};
  std::istringstream text(TRY(fetch_tail(node.core->queries().cluster_reader(), tail)));
  for (Row row;
       text >> row.id >> row.time_ns >> row.index >> row.key >> row.partition >> row.offset;)
    if (row.time_ns >= view.visible_from_ns(row.index)) take(row);
  return {};
}

Result<std::vector<EventId>> read_picture(Node& node, const cluster::ClusterPicture& picture,
                                          const Serves& serves) {
  const storage::ReadView view = node.core->copies().store().view_of(picture.state, {});
  std::vector<EventId> ids;
  for (const cluster::LeaderTail& tail : picture.tails)
    TRY(read_tail(node, view, tail, serves, [&](const Row& row) { ids.push_back(row.id); }));
  for (const auto& [id, entry] : view.state().segments) {
    const Result<> read = read_segment(node, view, *entry, ids);
    if (read) continue;
    if (storage::is_missing_object(read.error()))
      return Error{ErrorCode::kNotFound, entry->object_key + ": " + read.error().message};
    return node.core->queries().segments().failed(read.error(), entry->object_key);
  }
  return ids;
}

Result<> scan_segment(Node& node, const storage::ReadView& view,
                      const metadata::SegmentEntry& entry,
                      const std::function<void(const Row&)>& take) {
  const std::vector<std::string> fields{std::string(event::kTime), std::string(event::kRaw), "key",
                                        std::string(segment::kLogPartition),
                                        std::string(segment::kLogOffset)};
  const SegmentReaderPtr reader = TRY(node.core->queries().segments().open(entry));
  for (std::size_t group = 0; group < reader->footer().row_groups.size(); ++group) {
    event::EventBatch batch = TRY(reader->read(group, fields));
    LYNXDB_CHECK(batch.find(segment::kLogOffset) != nullptr);
    const std::set<std::uint32_t> deleted = TRY(deleted_rows(view, entry, reader, group));
    for (std::uint32_t row = 0; row < batch.rows(); ++row) {
      const auto value = [&](std::string_view field) { return (*batch.find(field))->view(row); };
      if (!deleted.contains(row) && time_at(batch, row) >= view.visible_from_ns(entry.index))
        take({id_at(batch, row), time_at(batch, row), entry.index,
              std::string(value("key").as_string()),
              static_cast<std::uint64_t>(value(segment::kLogPartition).as_int()),
              static_cast<std::uint64_t>(value(segment::kLogOffset).as_int())});
    }
  }
  return {};
}

// May also take rows outside the scan's window and range.
Result<> scan_picture(Node& node, const cluster::ClusterPicture& picture, const Serves& serves,
                      const views::EventScan& scan, const std::function<void(const Row&)>& take) {
  const storage::ReadView view = node::with_visibility(
      node.core->copies().store().view_of(picture.state, {}),
      {.hidden = &scan.hidden, .includes_expired = scan.includes_expired, .border = scan.border});
  const auto is_wanted = [&](const cluster::HeldPart& part) {
    return scan.window.overlaps(part.partition.value(), part.offsets.begin, part.offsets.end);
  };
  for (const cluster::LeaderTail& tail : picture.tails)
    if (std::ranges::any_of(tail.hold.parts, is_wanted))
      TRY(read_tail(node, view, tail, serves, take));
  query::ScanRequest request;
  request.window = scan.window;
  request.from_ns = scan.range.from_ns;
  request.to_ns = scan.range.to_ns;
  std::vector<std::string> indexes;
  for (const auto& [name, index] : view.state().segments.indexes()) indexes.push_back(name);
  for (const metadata::SegmentPtr& entry : scan::wanted_segments(view, indexes, request))
    if (const Result<> read = scan_segment(node, view, *entry, take); !read)
      return node.core->queries().segments().failed(read.error(), entry->object_key);
  return {};
}

using LogBatches =
    std::map<metadata::PartitionId, std::map<metadata::Offset, std::vector<EventId>>>;

Result<std::vector<EventId>> events_in_record(const storage::WalBatch& record) {
  const segment::EventParts parts = TRY(storage::decode_events(record, nullptr));
  std::vector<EventId> ids;
  for (const auto& part : parts)
    for (std::size_t row = 0; row < part->rows(); ++row) ids.push_back(id_at(*part, row));
  return ids;
}

Result<> replay_file(Disk& disk, const std::string& path, LogBatches& logs) {
  auto file = TRY(io::RecordLogReader::open(disk.files(), path, io::LogKind::kWal));
  if (file.is_unfinished()) return {};
  while (const auto bytes = TRY(file.next())) {
    const auto records = TRY(storage::decode_wal_records(bytes->type, bytes->payload));
    for (const storage::WalRecord& record : records) {
      auto& log = logs[storage::partition_of(record)];
      if (const auto* batch = std::get_if<storage::WalBatch>(&record))
        log[batch->base_offset] = TRY(events_in_record(*batch));
      else if (const auto* cut = std::get_if<storage::WalTruncated>(&record))
        log.erase(log.lower_bound(cut->end), log.end());
      else if (!std::holds_alternative<storage::WalEpochBegan>(record))
        log.clear();
    }
  }
  if (file.torn_bytes() > 0) return Error{ErrorCode::kCorruption, "torn"};
  return {};
}

}  // namespace

EventId id_at(const event::EventBatch& batch, std::size_t row) {
  const std::vector<EventId> ids = markers_in((*batch.find(event::kRaw))->view(row).as_string());
  return ids.size() == 1 ? ids.front() : ~EventId{0};
}

void serve_tails(Node& node) {
  constexpr std::size_t kRunningMax = 64;
  node.core->copies().leaders().set_share_runner(
      [](const std::vector<storage::TailBatchPtr>& tail, const std::string& /*request*/,
         cluster::Deadline /*deadline*/, const cluster::ShareOutput& out) -> Result<> {
        out.send(TRY(encode_tail(tail)));
        return {};
      },
      kRunningMax);
}

Result<std::vector<EventId>> read_events(Node& node, const Serves& serves) {
  cluster::ClusterReader& reader = node.core->queries().cluster_reader();
  const auto picture = reader.read(base::steady_now() + kReadTimeout);
  if (!picture) return Error{ErrorCode::kUnavailable, picture.error().message};
  auto ids = read_picture(node, *picture, serves);
  for (const cluster::LeaderTail& tail : picture->tails) reader.release(tail);
  if (!ids && ids.error().code != ErrorCode::kNotFound)
    return Error{ErrorCode::kIo, ids.error().message};
  return ids;
}

Result<> with_picture(Node& node, const query::LogPosition& wanted_from,
                      const std::function<Result<>(const cluster::ClusterPicture&)>& use) {
  cluster::ClusterReader& reader = node.core->queries().cluster_reader();
  const auto picture = TRY(reader.read(base::steady_now() + kReadTimeout, false, wanted_from));
  Result<> used = use(picture);
  for (const cluster::LeaderTail& tail : picture.tails) reader.release(tail);
  return used;
}

Result<event::EventBatch> scan_events(Node& node, const Serves& serves, const views::Layout& root,
                                      const views::EventScan& scan,
                                      const cluster::ClusterPicture* pinned) {
  event::ColumnBuilder times;
  event::ColumnBuilder markers;
  event::ColumnBuilder indexes;
  event::ColumnBuilder keys;
  std::size_t rows = 0;
  const auto take = [&](const Row& row) {
    if (!scan.window.has(row.partition, row.offset) || !scan.range.has(row.time_ns) ||
        !root.reads(row.index))
      return;
    times.append_timestamp(row.time_ns);
    markers.append_string(marker_of(row.id));
    indexes.append_string(row.index);
    keys.append_string(row.key);
    ++rows;
  };
  const auto use = [&](const cluster::ClusterPicture& picture) {
    return scan_picture(node, picture, serves, scan, take);
  };
  TRY(pinned != nullptr ? use(*pinned) : with_picture(node, scan.window.from, use));
  event::EventBatch batch(rows);
  batch.set(event::kTime, times.finish());
  batch.set(event::kRaw, markers.finish());
  batch.set(event::kIndex, indexes.finish());
  batch.set("key", keys.finish());
  return batch;
}

Result<std::vector<EventId>> events_in_segment(const std::string& bytes) {
  const SegmentReaderPtr reader =
      TRY(segment::SegmentReader::open(std::make_shared<segment::MemoryByteSource>(bytes)));
  std::vector<EventId> ids;
  for (std::size_t group = 0; group < reader->footer().row_groups.size(); ++group) {
    const event::EventBatch batch = TRY(read_group(*reader, group));
    for (std::size_t row = 0; row < batch.rows(); ++row) ids.push_back(id_at(batch, row));
  }
  return ids;
}

std::vector<EventId> events_in_log_write(std::string_view bytes) {
  std::string text;
  for (std::size_t at = 0;
       (at = bytes.find(storage::kCompressedEventsMagic)) != std::string_view::npos;) {
    text += bytes.substr(0, at);
    bytes.remove_prefix(at + storage::kCompressedEventsMagic.size());
    base::ByteReader in(bytes);
    in.varint();
    constexpr std::size_t kEventsBytesMax = std::size_t{1} << 20U;
    const auto block = segment::take_compressed(in, kEventsBytesMax);
    if (!block) continue;
    std::string plain(block->size, '\0');
    if (segment::decompress(*block, plain.data())) text += plain;
    bytes.remove_prefix(bytes.size() - in.remaining());
  }
  return markers_in(text.append(bytes));
}

std::set<EventId> events_in_log(Disk& disk, const std::string& cut_file) {
  // It says where each partition's log begins.
  if (!storage::read_dedup_snapshot(disk.files(), kLogDirectory)) return {};
  LogBatches logs;
  for (const std::string& path : disk.paths(kLogDirectory)) {
    const bool is_log =
        path.find("/wal-") != std::string::npos && path.find('.') == std::string::npos;
    if (is_log && (!replay_file(disk, path, logs) || path == cut_file)) break;
  }
  std::set<EventId> ids;
  for (const auto& [partition, log] : logs)
    for (const auto& [offset, batch] : log) ids.insert(batch.begin(), batch.end());
  return ids;
}

}  // namespace lynxdb::simulation
