#include "storage/store/id_run_file.h"

#include <algorithm>
#include <bit>
#include <span>
#include <tuple>

#include "platform/base/hash.h"
#include "platform/io/whole_file.h"

namespace lynxdb::storage {
namespace {

constexpr std::string_view kRunHeader = "LXID\x01";
constexpr std::size_t kRunHeadBytes =
    kRunHeader.size() + sizeof(std::uint32_t) + (2 * sizeof(std::uint64_t));

std::size_t run_buckets(std::size_t ids) { return (ids / 8) + 1; }

unsigned run_shared_bits(std::uint64_t first_low, std::uint64_t last_low) {
  return static_cast<unsigned>(std::min(std::countl_zero(first_low ^ last_low), 32));
}

std::size_t run_bucket_of(std::uint64_t low, unsigned shared_bits, std::size_t buckets) {
  return (((low << shared_bits) >> 32U) * buckets) >> 32U;
}

// The head, the index and their checksum.
std::size_t run_ids_at(std::size_t ids) {
  return kRunHeadBytes + ((run_buckets(ids) + 2) * sizeof(std::uint32_t)) +
         (ids * sizeof(std::uint16_t));
}

std::size_t run_size(std::string_view head) {
  base::ByteReader in(head);
  return in.take(kRunHeader.size()) == kRunHeader ? in.fixed<std::uint32_t>() : 0;
}

}  // namespace

std::int64_t ids_known_since_ns(const StoreOptions& options) {
  return options.now().earliest_ns() - std::chrono::nanoseconds(options.dedup.window).count();
}

DedupKey run_key(DedupKey key, PartitionId partition) {
  key.low ^= base::mix64(partition.value());
  return key;
}

std::string encode_id_run(std::vector<KnownId> ids) {
  std::ranges::sort(ids, {}, [](const KnownId& id) {
    return std::tuple(id.key.low, id.key.high, id.entry.base_offset);
  });
  const std::size_t buckets = run_buckets(ids.size());
  std::string bytes(kRunHeader);
  bytes.reserve(run_ids_at(ids.size()) + (ids.size() * kKnownIdBytes));
  base::put_fixed(static_cast<std::uint32_t>(ids.size()), bytes);
  const std::uint64_t first_low = ids.empty() ? 0 : ids.front().key.low;
  const std::uint64_t last_low = ids.empty() ? 0 : ids.back().key.low;
  base::put_fixed(first_low, bytes);
  base::put_fixed(last_low, bytes);
  const unsigned shared_bits = run_shared_bits(first_low, last_low);
  std::uint32_t start = 0;
  for (std::size_t bucket = 0; bucket <= buckets; ++bucket) {
    while (start < ids.size() && run_bucket_of(ids[start].key.low, shared_bits, buckets) < bucket)
      ++start;
    base::put_fixed(start, bytes);
  }
  for (const KnownId& id : ids) base::put_fixed(static_cast<std::uint16_t>(id.key.low), bytes);
  base::put_fixed(base::crc32c(bytes), bytes);
  for (const KnownId& id : ids) put_known_id(id, bytes);
  return bytes;
}

void decode_id_run(std::string_view bytes, std::vector<KnownId>& ids) {
  base::ByteReader in(bytes.substr(std::min(bytes.size(), run_ids_at(run_size(bytes)))));
  while (in.remaining() >= kKnownIdBytes) ids.push_back(take_known_id(in));
}

Result<std::shared_ptr<const IdRunFile>> IdRunFile::open(io::FileSystem& files,
                                                         const std::string& path) {
  const Error damaged{ErrorCode::kCorruption, path + " is damaged"};
  const auto run = std::make_shared<IdRunFile>();
  run->file_ = TRY(files.open(path, io::OpenMode::kRead));
  const std::size_t ids = run_size(TRY(io::read_bytes(*run->file_, 0, kRunHeadBytes)));
  run->ids_at_ = run_ids_at(ids);
  if (TRY(run->file_->size()) != run->ids_at_ + (ids * kKnownIdBytes)) return damaged;
  const std::string index = TRY(io::read_bytes(*run->file_, 0, run->ids_at_));
  base::ByteReader in(index);
  in.take(kRunHeader.size() + sizeof(std::uint32_t));
  run->first_low_ = in.fixed<std::uint64_t>();
  run->shared_bits_ = run_shared_bits(run->first_low_, in.fixed<std::uint64_t>());
  run->starts_.resize(run_buckets(ids) + 1);
  for (std::uint32_t& start : run->starts_) start = in.fixed<std::uint32_t>();
  run->prints_.resize(ids);
  for (std::uint16_t& print : run->prints_) print = in.fixed<std::uint16_t>();
  const std::string_view covered = std::string_view(index).substr(0, index.size() - in.remaining());
  if (in.fixed<std::uint32_t>() != base::crc32c(covered) || in.failed() ||
      std::ranges::max(run->starts_) > ids)
    return damaged;
  return std::shared_ptr<const IdRunFile>(run);
}

Result<> IdRunFile::find(const std::vector<std::uint64_t>& lows,
                         std::vector<KnownId>& found) const {
  for (const std::uint64_t low : lows) {
    if (run_shared_bits(first_low_, low) < shared_bits_) continue;
    const std::size_t bucket = run_bucket_of(low, shared_bits_, starts_.size() - 1);
    for (std::size_t i = starts_[bucket]; i < starts_[bucket + 1]; ++i) {
      if (prints_[i] != static_cast<std::uint16_t>(low)) continue;
      const std::string bytes =
          TRY(io::read_bytes(*file_, ids_at_ + (i * kKnownIdBytes), kKnownIdBytes));
      base::ByteReader in(bytes);
      if (const KnownId id = take_known_id(in); id.key.low == low && !in.failed())
        found.push_back(id);
    }
  }
  return {};
}

Result<DedupWindows> IdRunFiles::find(const AppendRequest& request, std::int64_t since_ns) const {
  if (is_partial) return Error{ErrorCode::kUnavailable, "they are not downloaded yet"};
  DedupWindows known{DedupOptions()};
  const auto look_up = [&](const std::vector<std::uint64_t>& lows, DedupWindow& into) -> Result<> {
    std::vector<KnownId> found;
    for (const auto& [name, run] : by_name) TRY(run->find(lows, found));
    for (const auto& [key, entry] : found)
      if (entry.appended_ns >= since_ns) into.insert(run_key(key, request.partition), entry);
    return {};
  };
  std::vector<std::uint64_t> lows;
  if (!request.batch_id.empty())
    for (const std::uint32_t part : {request.part, request.part ^ kOtherReadingBit})
      lows.push_back(run_key(batch_key(request.batch_id, part), request.partition).low);
  TRY(look_up(lows, known.batches));
  lows.clear();
  for (const auto* ids : {&request.event_ids, &request.event_aliases})
    for (const std::string& id : *ids)
      if (!id.empty()) lows.push_back(run_key(event_key(id), request.partition).low);
  TRY(look_up(lows, known.events));
  return known;
}

}  // namespace lynxdb::storage
