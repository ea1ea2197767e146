#include "storage/store/wal/log_reader.h"

#include <algorithm>
#include <memory>
#include <span>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "platform/base/bytes.h"
#include "platform/base/hash.h"
#include "platform/io/record_log_format.h"
#include "platform/io/whole_file.h"
#include "storage/store/wal/shared_record.h"
#include "storage/store/wal/wal_record.h"

namespace lynxdb::storage {
namespace {

constexpr std::size_t kWindows = 4;

// From the file's header, which was checked when the file was made or first read.
Result<std::uint32_t> salt_of(io::File& file) {
  const std::string header = TRY(io::read_bytes(file, 0, io::kLogHeaderBytes));
  base::ByteReader in(header);
  in.take(io::kLogSaltAt);
  return in.fixed<std::uint32_t>();
}

metadata::PartitionId partition_at_front(std::string_view payload) {
  return metadata::PartitionId(base::ByteReader(payload).fixed<std::uint32_t>());
}

Error damaged(const std::string& path, std::uint64_t at, std::string_view what) {
  return Error{ErrorCode::kCorruption, fmt::format("{}: byte {}: {}", path, at, what)};
}

}  // namespace

LogReader::Window* LogReader::find(const LogRun& run) {
  const auto window = std::ranges::find_if(windows_, [&](const Window& one) {
    return one.file == run.file && one.begin <= run.begin_bytes &&
           one.begin / kWindowBytes == run.begin_bytes / kWindowBytes;
  });
  return window == windows_.end() ? nullptr : &*window;
}

Result<> LogReader::open_window(const std::string& path, std::uint64_t file,
                                std::uint64_t begin_bytes) {
  Window window;
  window.file = file;
  window.begin = begin_bytes;
  window.salt = TRY(salt_of(*TRY(files_.open(path, io::OpenMode::kRead))));
  window.used = ++uses_;
  if (windows_.size() < kWindows) windows_.emplace_back();
  *std::ranges::min_element(windows_, {}, &Window::used) = std::move(window);
  return {};
}

Result<> LogReader::read(const std::string& path, const LogRun& run,
                         metadata::PartitionId partition, metadata::OffsetRange offsets,
                         std::size_t bytes_max, std::vector<replication::Batch>& out) {
  Window& window = *find(run);
  window.used = ++uses_;
  if (auto extended = extend(path, run.end_bytes, window); !extended) {
    clear();
    return extended;
  }
  const auto found = window.places.find(partition);
  const std::span<const Place> places =
      found == window.places.end() ? std::span<const Place>() : std::span(found->second);
  auto place = std::partition_point(places.begin(), places.end(), [&](const Place& one) {
    return window.begin + one.at < run.begin_bytes;
  });
  std::size_t taken = 0;
  for (metadata::Offset next = run.base; next < run.end && taken < bytes_max; ++place) {
    if (place == places.end()) return damaged(path, run.end_bytes, "fewer batches than there were");
    const std::uint64_t at = window.begin + place->at;
    const auto payload = std::string_view(window.bytes).substr(place->at, place->size_bytes);
    if (base::crc32c(payload, window.salt) != place->crc) return damaged(path, at, "bad checksum");
    const WalBatch batch =
        TRY(place->is_shared ? slice_of(window, *place, partition) : decode_wal_batch(payload));
    if (batch.base_offset != next || batch.end_offset() > run.end)
      return damaged(path, at, "another batch than the index says");
    next = batch.end_offset();
    if (batch.base_offset < offsets.begin) continue;
    if (batch.end_offset() > offsets.end) break;
    replication::Payload record;
    if (place->is_shared)
      record = TRY(standalone_record(batch));
    else
      record = std::make_shared<const std::string>(payload);
    taken += record->size();
    out.push_back({batch.base_offset, batch.count, batch.leader_epoch, std::move(record)});
  }
  return {};
}

Result<WalBatch> LogReader::slice_of(const Window& window, const Place& place,
                                     metadata::PartitionId partition) {
  const auto payload = std::string_view(window.bytes).substr(place.at, place.size_bytes);
  if (decoded_.file != window.file || decoded_.window_begin != window.begin)
    decoded_ = {window.file, window.begin, {}, 0};
  const auto known = decoded_.events.find(place.at);
  WalBatch slice = TRY(decode_slice_of(payload, partition,
                                       known == decoded_.events.end() ? nullptr : known->second));
  if (known == decoded_.events.end() && decoded_.bytes < kDecodedBytesMax) {
    decoded_.events.emplace(place.at, slice.shared);
    decoded_.bytes += slice.shared->plain_bytes(slice.shared->rows());
  }
  return slice;
}

// Nothing is read beyond runs that were asked for: an append may be under way there.
Result<> LogReader::extend(const std::string& path, std::uint64_t end, Window& window) {
  if (end <= window.end()) return {};
  const auto file = TRY(files_.open(path, io::OpenMode::kRead));
  std::size_t at = window.bytes.size();
  window.bytes.reserve(kWindowBytes);
  window.bytes += TRY(io::read_bytes(*file, window.end(), end - window.end()));
  if (window.end() != end) return damaged(path, window.end(), "ends early");
  while (at < window.bytes.size()) {
    const std::uint64_t place = window.begin + at;
    const std::string_view rest = std::string_view(window.bytes).substr(at);
    if (rest.size() < io::kRecordHeaderBytes) return damaged(path, place, "ends early");
    const auto header = io::read_record_header(rest.substr(0, io::kRecordHeaderBytes), window.salt);
    if (!header) return damaged(path, place, "bad checksum of a record's header");
    const std::string_view behind = rest.substr(io::kRecordHeaderBytes);
    if (header->size_bytes > behind.size()) return damaged(path, place, "ends early");
    at += io::kRecordHeaderBytes;
    if (header->type == kBatchRecord)
      window.places[partition_at_front(behind.substr(0, header->size_bytes))].push_back(
          {static_cast<std::uint32_t>(at), header->size_bytes, header->payload_crc});
    if (header->type == kSharedRecord) {
      const auto partitions = partitions_in_shared_record(behind.substr(0, header->size_bytes));
      if (!partitions) return damaged(path, place, partitions.error().message);
      for (const metadata::PartitionId partition : *partitions)
        window.places[partition].push_back(
            {static_cast<std::uint32_t>(at), header->size_bytes, header->payload_crc, true});
    }
    at += header->size_bytes;
  }
  return {};
}

}  // namespace lynxdb::storage
