#include "platform/io/range_cache.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "platform/io/block_files.h"
#include "platform/io/byte_ranges.h"
#include "platform/io/memory_blocks.h"
#include "platform/io/range_cache_flights.h"

namespace lynxdb::io {
namespace {

// What has to be cached to serve `ranges`.
std::vector<ByteRange> pages_of(std::span<const ByteRange> ranges, std::uint64_t object_bytes) {
  // Transferring this much takes far less time than a second request would.
  constexpr std::uint64_t kWholeObjectBytesMax = 128U << 10U;
  const std::uint64_t step =
      object_bytes <= kWholeObjectBytesMax ? kWholeObjectBytesMax : RangeCache::kPageBytes;
  std::vector<ByteRange> pages;
  for (const ByteRange range : ranges) {
    if (range.size == 0) continue;
    const std::uint64_t begin = range.offset / step * step;
    const std::uint64_t end = (end_of(range) + step - 1) / step * step;
    pages.push_back(overlap({begin, end - begin}, {0, object_bytes}));
  }
  return normalized(std::move(pages));
}

// With little memory, a scan needs the disk to hold what it reads ahead.
bool buffers_in_memory(const RangeCache::Limits& limits) {
  constexpr std::uint64_t kEnoughBytes = std::uint64_t{256} << 20U;
  return limits.memory_bytes >= std::min(kEnoughBytes, limits.disk_bytes);
}

}  // namespace

// One call of read_many(). It holds on to the pieces that it finds, so eviction cannot starve it.
class RangeCache::Read {
 public:
  Read(RangeCache& cache, Object object, Observer* observer)
      : cache_(cache),
        object_(object),
        observer_(observer),
        reader_(observer != nullptr ? observer->reader() : 0) {}

  Result<> collect(std::vector<ByteRange> pages) {
    missing_ = std::move(pages);
    while (!missing_.empty()) {
      take_from_memory();
      if (!missing_.empty()) take_from_disk();
      if (!missing_.empty()) TRY(take_from_store());
    }
    return {};
  }

  std::string bytes_of(ByteRange range) const {
    std::string bytes;
    bytes.reserve(range.size);
    for (auto at = std::ranges::upper_bound(pieces_, range.offset, {}, piece_end);
         bytes.size() < range.size; ++at)
      bytes.append(at->bytes, range.offset + bytes.size() - at->offset, range.size - bytes.size());
    return bytes;
  }

 private:
  using Piece = MemoryBlocks::Piece;

  static std::uint64_t piece_end(const Piece& piece) { return piece.offset + piece.bytes.size(); }

  void take_from_memory() {
    for (const ByteRange range : missing_) {
      for (Piece& piece : cache_.memory_->read(object_, range, reader_)) {
        ++cache_.memory_hits_;
        add_found(std::move(piece));
      }
    }
    update_missing();
  }

  void take_from_disk() {
    for (const ByteRange range : missing_) {
      for (auto& [offset, bytes] : cache_.files_->read(object_, range, reader_)) {
        cache_.disk_hits_ += cache_.memory_->write(object_, offset, bytes, reader_);
        const auto owner = std::make_shared<const std::string>(std::move(bytes));
        add_found({offset, *owner, owner});
      }
    }
    update_missing();
  }

  Result<> take_from_store() {
    RangeFlights& flights = *cache_.flights_;
    const RangeFlights::Claim claim = flights.claim(object_, missing_);
    if (observer_ != nullptr) observer_->set_waiting(true);
    Result<> done = flights.send(object_, claim.own, observer_);
    for (const auto& flight : claim.others)
      if (done) done = flights.await(*flight);
    if (observer_ != nullptr) observer_->set_waiting(false);
    TRY(done);
    for (const auto& flight : claim.own)
      pieces_.push_back({flight->range.offset, flight->bytes, flight});
    for (const auto& flight : claim.others)
      if (!flight->bytes.empty()) add_found({flight->range.offset, flight->bytes, flight});
    update_missing();
    return {};
  }

  void add_found(Piece piece) {
    for (std::uint64_t at = piece.offset / kBlockBytes * kBlockBytes;
         observer_ != nullptr && at < piece_end(piece); at += kBlockBytes)
      observer_->found(object_.key, at);
    pieces_.push_back(std::move(piece));
  }

  void update_missing() {
    std::ranges::sort(pieces_, {}, &Piece::offset);
    for (Piece& piece : std::exchange(pieces_, {}))
      if (pieces_.empty() || piece_end(piece) > piece_end(pieces_.back()))
        pieces_.push_back(std::move(piece));
    for (const ByteRange range : std::exchange(missing_, {})) {
      std::uint64_t at = range.offset;
      for (auto piece = std::ranges::upper_bound(pieces_, at, {}, piece_end);
           piece != pieces_.end() && piece->offset < end_of(range); ++piece) {
        if (piece->offset > at) missing_.push_back({at, piece->offset - at});
        at = piece_end(*piece);
      }
      if (at < end_of(range)) missing_.push_back({at, end_of(range) - at});
    }
  }

  RangeCache& cache_;
  const Object object_;
  Observer* const observer_;
  const std::uint64_t reader_;
  std::vector<Piece> pieces_;  // They may overlap, but both their offsets and their ends ascend.
  std::vector<ByteRange> missing_;
};

Result<std::unique_ptr<RangeCache>> RangeCache::open(FileSystem& file_system, std::string directory,
                                                     ObjectStore& store, Limits limits) {
  auto files = TRY(BlockFiles::open(file_system, std::move(directory),
                                    {.bytes_max = limits.disk_bytes,
                                     .files_max = limits.disk_files,
                                     .skips_long_scans = buffers_in_memory(limits)}));
  return std::unique_ptr<RangeCache>(new RangeCache(std::move(files), store, limits));
}

RangeCache::RangeCache(std::unique_ptr<BlockFiles> files, ObjectStore& store, Limits limits)
    : limits_(limits),
      files_(std::move(files)),
      memory_(std::make_unique<MemoryBlocks>(limits.memory_bytes)),
      flights_(std::make_unique<RangeFlights>(store, *memory_, *files_)) {}

RangeCache::~RangeCache() = default;

void RangeCache::set_refusal(std::function<std::optional<Error>()> refusal) {
  flights_->set_refusal(std::move(refusal));
}

void RangeCache::set_disk_ceiling(DiskCeiling ceiling) { files_->set_ceiling(std::move(ceiling)); }
void RangeCache::trim_disk() { files_->trim(); }
std::string RangeCache::disk_failure() const { return files_->measure_failure(); }
bool RangeCache::is_loading() const { return files_->is_loading(); }

Result<std::vector<std::string>> RangeCache::read_many(Object object,
                                                       std::span<const ByteRange> ranges,
                                                       Observer* observer) {
  for (const ByteRange range : ranges)
    if (range.offset > object.size_bytes || range.size > object.size_bytes - range.offset)
      return Error{ErrorCode::kInvalidArgument,
                   "a range outside the object " + std::string(object.key)};
  Read call(*this, object, observer);
  TRY(call.collect(pages_of(ranges, object.size_bytes)));
  std::vector<std::string> parts;
  parts.reserve(ranges.size());
  for (const ByteRange range : ranges) parts.push_back(call.bytes_of(range));
  return parts;
}

Result<> RangeCache::fetch(Object object, std::span<const ByteRange> ranges, Observer* observer) {
  auto flights = flights_->claim(object, pages_of(ranges, object.size_bytes)).own;
  return flights_->send(object, std::move(flights), observer);
}

std::uint64_t RangeCache::missing_bytes(Object object, std::span<const ByteRange> ranges) const {
  // A warm query should not queue behind one that waits for the disk.
  const auto missing = memory_->missing(object, pages_of(ranges, object.size_bytes));
  if (missing.empty()) return 0;
  std::uint64_t bytes = 0;
  for (const ByteRange request : flights_->requests_for(object, missing)) bytes += request.size;
  return bytes;
}

void RangeCache::refresh(Object object, std::span<const ByteRange> ranges) {
  const std::vector<ByteRange> pages = pages_of(ranges, object.size_bytes);
  memory_->refresh(object, pages);
  // If scans wait on the disk, they can push a block out of memory before it is read.
  const std::vector<ByteRange> on_disk =
      buffers_in_memory(limits_) ? memory_->missing(object, pages) : pages;
  if (!on_disk.empty()) files_->refresh(object, on_disk);
}

std::uint64_t RangeCache::buffer_bytes() const {
  return buffers_in_memory(limits_) || is_loading() ? limits_.memory_bytes : limits_.disk_bytes;
}

void RangeCache::forget(std::string_view key) {
  flights_->forget(key);
  files_->forget(key);
  memory_->forget(key);
}

void RangeCache::expire(std::chrono::nanoseconds elapsed, std::chrono::nanoseconds ttl) {
  memory_->expire(elapsed, ttl, [this](Object object, ByteRange range) {
    return files_->missing(object, {range}).empty();
  });
}

std::set<std::string> RangeCache::keys() const {
  std::set<std::string> keys = files_->keys();
  keys.merge(memory_->keys());
  return keys;
}

RangeCacheStats RangeCache::stats() const {
  return {.memory_hits = memory_hits_,
          .disk_hits = disk_hits_,
          .misses = flights_->fetched_blocks(),
          .damaged = files_->damaged(),
          .memory_bytes = memory_->bytes(),
          .disk_bytes = files_->bytes(),
          .disk_index_bytes = files_->files() * kIndexBytesPerFile};
}

}  // namespace lynxdb::io
