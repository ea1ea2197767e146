#include "platform/io/block_files.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "platform/base/numbers.h"
#include "platform/io/block_file_format.h"
#include "platform/io/byte_ranges.h"

namespace lynxdb::io {
namespace {

constexpr std::string_view kSuffix = ".block";

std::optional<std::uint64_t> number_of(std::string_view name) {
  if (!name.ends_with(kSuffix)) return std::nullopt;
  name.remove_suffix(kSuffix.size());
  return base::to_number<std::uint64_t>(name);
}

// A small file still takes whole blocks of its file system.
std::uint64_t disk_cost(std::uint64_t file_bytes) {
  constexpr std::uint64_t kDiskBlockBytes = 4096;
  return (file_bytes + kDiskBlockBytes - 1) / kDiskBlockBytes * kDiskBlockBytes;
}

// How large a cache that now holds `cached_bytes` may be.
std::uint64_t room_below_ceiling(const DiskCeiling& ceiling, const DiskSpace& disk,
                                 std::uint64_t cached_bytes) {
  // Other files grow between two trims, at a rate that does not depend on the disk's size.
  constexpr std::uint64_t kHighMarginBytesMax = std::uint64_t{4} << 30U;
  constexpr std::uint64_t kResumeMarginBytesMax = std::uint64_t{64} << 20U;
  const std::uint64_t point = disk.total_bytes / 100;
  const std::uint64_t others =
      disk.total_bytes - std::min(disk.total_bytes, disk.free_bytes + cached_bytes);
  const auto room_below = [&](std::uint64_t percent, std::uint64_t margin) {
    return (percent * point) - std::min(percent * point, others + margin);
  };
  const std::uint64_t room =
      room_below(ceiling.high_percent, std::min(15 * point, kHighMarginBytesMax));
  // Above this mark, even an empty cache would not let refused writes resume.
  if (others >= ceiling.resume_percent * point) return room;
  return std::min(room,
                  room_below(ceiling.resume_percent, std::min(5 * point, kResumeMarginBytesMax)));
}

}  // namespace

BlockFiles::BlockFiles(FileSystem& file_system, std::string directory, Options options)
    : file_system_(file_system),
      directory_(std::move(directory)),
      options_(options),
      index_(options.bytes_max, options.files_max) {}

Result<std::unique_ptr<BlockFiles>> BlockFiles::open(FileSystem& file_system, std::string directory,
                                                     Options options) {
  std::unique_ptr<BlockFiles> files(new BlockFiles(file_system, std::move(directory), options));
  TRY(files->start_loading());
  return files;
}

std::string BlockFiles::path_of(std::uint64_t number) const {
  return directory_ + "/" + std::to_string(number) + std::string(kSuffix);
}

// Files with higher numbers were written later; when they were last used is not known any more.
Result<> BlockFiles::start_loading() {
  constexpr std::size_t kFewFiles = 128;
  TRY(file_system_.create_directories(directory_));
  std::vector<std::uint64_t> numbers;
  for (const std::string& name : TRY(file_system_.list(directory_))) {
    if (const auto number = number_of(name)) numbers.push_back(*number);
  }
  std::ranges::sort(numbers, std::greater());
  if (numbers.size() <= kFewFiles) {
    for (const std::uint64_t number : numbers) load(number);
    return {};
  }
  is_loading_ = true;
  loader_ = base::Thread([this, numbers = std::move(numbers)] {
    for (const std::uint64_t number : numbers)
      if (!is_closing_) load(number);
    const base::MutexLock lock(mutex_);
    forgotten_.clear();
    is_loading_ = false;
  });
  return {};
}

void BlockFiles::load(std::uint64_t number) {
  const auto file = file_system_.open(path_of(number), OpenMode::kRead);
  const auto header = file ? read_block_header(**file) : std::nullopt;
  {
    const base::MutexLock lock(mutex_);
    next_number_ = std::max(next_number_, number + 1);
    if (header && !forgotten_.contains(header->key) &&
        index_.has_room(disk_cost(header->file_bytes))) {
      const Object object{header->key, header->object_bytes};
      if (index_.overlapping(object, header->range).empty()) {
        index_.add_oldest(object, {.range = header->range,
                                   .cost_bytes = disk_cost(header->file_bytes),
                                   .file_number = number});
        return;
      }
    }
  }
  (void)file_system_.remove(path_of(number));
}

std::vector<std::pair<std::uint64_t, std::string>> BlockFiles::read(Object object, ByteRange range,
                                                                    std::uint64_t reader) {
  std::vector<std::pair<std::uint64_t, ByteRange>> found;
  {
    const base::MutexLock lock(mutex_);
    for (const auto block : index_.overlapping(object, range)) {
      index_.touch(block, reader);
      found.emplace_back(block->file_number, block->range);
    }
  }
  // Without the lock; a file that is evicted meanwhile is merely not there.
  std::vector<std::pair<std::uint64_t, std::string>> parts;
  for (const auto& [number, held] : found) {
    const ByteRange pages = overlap(held, range);
    const auto file = file_system_.open(path_of(number), OpenMode::kRead);
    if (auto bytes = file ? read_block_pages(**file, object, held, pages) : std::nullopt) {
      parts.emplace_back(pages.offset, *std::move(bytes));
      continue;
    }
    const base::MutexLock lock(mutex_);
    for (const auto block : index_.overlapping(object, held)) {
      if (block->file_number != number) continue;
      ++damaged_;
      drop(block);
    }
  }
  return parts;
}

std::vector<ByteRange> BlockFiles::missing(Object object,
                                           const std::vector<ByteRange>& ranges) const {
  const base::MutexLock lock(mutex_);
  return index_.missing(object, ranges);
}

void BlockFiles::refresh(Object object, const std::vector<ByteRange>& ranges) {
  const base::MutexLock lock(mutex_);
  index_.refresh(object, ranges);
}

bool BlockFiles::admit(Object object, BlockIndex::Block& block) {
  if (block.cost_bytes > options_.bytes_max) return false;
  const base::MutexLock lock(mutex_);
  block.is_protected = index_.offer(object, block.range, block.cost_bytes, block.reader);
  return !options_.skips_long_scans || block.is_protected || block.reader == 0 ||
         index_.has_room(block.cost_bytes) || index_.victim()->reader != block.reader;
}

void BlockFiles::write(Object object, std::uint64_t offset, std::string_view bytes,
                       std::uint64_t reader) {
  if (is_loading_ || bytes.size() > options_.bytes_max) return;
  const std::string prefix = encode_block_prefix(object, offset, bytes);
  BlockIndex::Block block{.range = {offset, bytes.size()},
                          .cost_bytes = disk_cost(prefix.size() + bytes.size()),
                          .reader = reader};
  if (!admit(object, block) || !give_way(block.cost_bytes)) return;
  {
    const base::MutexLock lock(mutex_);
    make_room(block.cost_bytes);
    block.file_number = next_number_++;
  }
  const auto file = file_system_.open(path_of(block.file_number), OpenMode::kCreate);
  const bool done = file && (*file)->append(prefix) && (*file)->append(bytes);
  const base::MutexLock lock(mutex_);
  // A request may span smaller ones, which arrive before or after it.
  if (!done || index_.missing(object, {block.range}).empty()) {
    if (file) (void)file_system_.remove(path_of(block.file_number));
    return;
  }
  for (const auto spanned : index_.overlapping(object, block.range)) drop(spanned);
  make_room(block.cost_bytes);
  index_.add(object, std::move(block));
}

std::set<std::string> BlockFiles::keys() const {
  const base::MutexLock lock(mutex_);
  return index_.keys();
}

void BlockFiles::forget(std::string_view key) {
  const base::MutexLock lock(mutex_);
  if (is_loading_) forgotten_.emplace(key);
  for (const auto block : index_.blocks_of(key)) drop(block);
}

void BlockFiles::drop(BlockIndex::Handle block) {
  (void)file_system_.remove(path_of(block->file_number));
  index_.remove(block);
}

void BlockFiles::make_room(std::uint64_t bytes) {
  while (index_.bytes() > 0 && !index_.has_room(bytes)) drop(index_.victim());
}

// Measuring can be slow, so it holds no lock. The next call corrects what changed meanwhile.
bool BlockFiles::give_way(std::uint64_t bytes) {
  DiskCeiling ceiling;
  {
    const base::MutexLock lock(ceiling_mutex_);
    ceiling = ceiling_;
  }
  if (!ceiling.measure) return true;
  const std::uint64_t cached_bytes = this->bytes();
  const Result<DiskSpace> disk = ceiling.measure();
  {
    const base::MutexLock lock(ceiling_mutex_);
    measure_failure_ = disk ? "" : disk.error().message;
  }
  if (!disk) return false;
  if (disk->total_bytes == 0) return true;  // A file system without a size.
  const std::uint64_t room = room_below_ceiling(ceiling, *disk, cached_bytes);
  const base::MutexLock lock(mutex_);
  const std::uint64_t added = bytes <= room ? bytes : 0;
  while (index_.bytes() + added > room) drop(index_.victim());
  return bytes <= room;
}

void BlockFiles::set_ceiling(DiskCeiling ceiling) {
  {
    const base::MutexLock lock(ceiling_mutex_);
    ceiling_ = std::move(ceiling);
  }
  trim();
}

void BlockFiles::trim() { give_way(0); }

std::string BlockFiles::measure_failure() const {
  const base::MutexLock lock(ceiling_mutex_);
  return measure_failure_;
}

std::size_t BlockFiles::files() const {
  const base::MutexLock lock(mutex_);
  return index_.size();
}

std::uint64_t BlockFiles::bytes() const {
  const base::MutexLock lock(mutex_);
  return index_.bytes();
}

std::uint64_t BlockFiles::damaged() const {
  const base::MutexLock lock(mutex_);
  return damaged_;
}

}  // namespace lynxdb::io
