#include "query/execution/spill.h"

#include <fmt/format.h>
#include <lz4.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "data/event/batch_codec.h"
#include "platform/base/bytes.h"
#include "platform/base/check.h"
#include "platform/base/hash.h"
#include "platform/io/file.h"
#include "query/execution/execution.h"

namespace lynxdb::query {
namespace {

// block := crc:u32  codec:u8  stored_bytes:u64  raw_bytes:u64  payload:u8[stored_bytes]
// crc covers everything after it. The files never outlive the process: no version, no magic.
constexpr std::size_t kHeaderBytes = 4 + 1 + 8 + 8;
constexpr std::uint8_t kPlain = 0;
constexpr std::uint8_t kLz4 = 1;
// Blocks below gain nothing from compression; above, LZ4 takes no input.
constexpr std::size_t kCompressedBytesMin = 128;
constexpr std::size_t kCompressedBytesMax = 1U << 30U;
// While files take less than this, they hardly leave the page cache, and nothing is compressed.
constexpr std::uint64_t kPlainBytesMax = 256U << 20U;
// Behind a block that shrank by less than a third, as hashes and random ids do, so many are not
// compressed: it takes longer than to write what it saves.
constexpr std::size_t kPlainBlocks = 15;
constexpr std::size_t kJudgedBytesMin = 4U << 10U;
// Small blocks share a write or a read. Not counted in the query's memory: a query has few files
// open (tens), and without this every group of a spilled aggregation would be a system call.
constexpr std::size_t kBufferBytes = 32U << 10U;

std::atomic<std::uint64_t> next_file_number{0};

std::string file_path(const std::string& directory) {
  return fmt::format("{}/spill-{}-{}", directory, ::getpid(),
                     next_file_number.fetch_add(1, std::memory_order_relaxed));
}

// The payload compressed, or nothing when that would not make it smaller.
std::string compressed(std::string_view raw) {
  if (raw.size() < kCompressedBytesMin || raw.size() > kCompressedBytesMax) return {};
  const int size = static_cast<int>(raw.size());
  std::string out(static_cast<std::size_t>(LZ4_compressBound(size)), '\0');
  const int written =
      LZ4_compress_default(raw.data(), out.data(), size, static_cast<int>(out.size()));
  if (written <= 0 || static_cast<std::size_t>(written) >= raw.size()) return {};
  out.resize(static_cast<std::size_t>(written));
  return out;
}

struct BlockHeader {
  std::uint32_t crc = 0;
  std::uint8_t codec = kPlain;
  std::uint64_t stored_bytes = 0;
  std::uint64_t raw_bytes = 0;
};

void append_header(std::uint8_t codec, std::string_view payload, std::uint64_t raw_bytes,
                   std::string& out) {
  std::string covered;
  base::put_fixed(codec, covered);
  base::put_fixed(static_cast<std::uint64_t>(payload.size()), covered);
  base::put_fixed(raw_bytes, covered);
  base::put_fixed(base::crc32c(payload, base::crc32c(covered)), out);
  out += covered;
}

BlockHeader parse_header(std::string_view bytes) {
  base::ByteReader in(bytes);
  return {.crc = in.fixed<std::uint32_t>(),
          .codec = in.fixed<std::uint8_t>(),
          .stored_bytes = in.fixed<std::uint64_t>(),
          .raw_bytes = in.fixed<std::uint64_t>()};
}

Error damaged() { return {ErrorCode::kCorruption, "temporary file: a block is damaged"}; }

Result<std::string> payload_of(const BlockHeader& header, std::string stored) {
  if (header.codec == kPlain) {
    if (header.raw_bytes != header.stored_bytes) return damaged();
    return stored;
  }
  if (header.codec != kLz4 || header.raw_bytes > kCompressedBytesMax ||
      header.stored_bytes > kCompressedBytesMax) {
    return damaged();
  }
  std::string raw(static_cast<std::size_t>(header.raw_bytes), '\0');
  const int size = LZ4_decompress_safe(stored.data(), raw.data(), static_cast<int>(stored.size()),
                                       static_cast<int>(raw.size()));
  if (size < 0 || static_cast<std::uint64_t>(size) != header.raw_bytes) return damaged();
  return raw;
}

}  // namespace

// --- SpillSpace ----------------------------------------------------------------------------------

SpillSpace::SpillSpace(std::string directory, std::uint64_t bytes_max)
    : directory_(std::move(directory)), bytes_max_(bytes_max) {}

SpillSpace::~SpillSpace() { LYNXDB_CHECK(used_bytes() == 0); }

Result<> SpillSpace::reserve(std::uint64_t bytes) {
  std::uint64_t used = used_bytes_.load(std::memory_order_relaxed);
  do {
    if (bytes > bytes_max_ || used > bytes_max_ - bytes) {
      return Error{ErrorCode::kOutOfBudget,
                   fmt::format("temporary disk space is limited to {} bytes "
                               "(query.max_temp_dir_size_bytes)",
                               bytes_max_)};
    }
  } while (!used_bytes_.compare_exchange_weak(used, used + bytes, std::memory_order_relaxed));
  total_bytes_.fetch_add(bytes, std::memory_order_relaxed);
  return {};
}

void SpillSpace::release(std::uint64_t bytes) {
  used_bytes_.fetch_sub(bytes, std::memory_order_relaxed);
}

// --- SpillFile -----------------------------------------------------------------------------------

Result<> SpillFile::fill() {
  window_.resize(
      static_cast<std::size_t>(std::min<std::uint64_t>(kBufferBytes, size_bytes_ - read_end_)));
  window_used_ = 0;
  const std::size_t got =
      TRY(file_->read_at(read_end_, std::as_writable_bytes(std::span(window_))));
  if (got < window_.size()) return damaged();
  read_end_ += got;
  return {};
}

Result<std::string> SpillFile::take(std::uint64_t bytes) {
  if (bytes > unread()) return damaged();
  if (window_used_ == window_.size() && bytes < kBufferBytes) TRY(fill());
  const auto size = static_cast<std::size_t>(bytes);
  std::string out(size, '\0');
  const std::size_t buffered = std::min(size, window_.size() - window_used_);
  std::copy_n(window_.data() + window_used_, buffered, out.data());
  window_used_ += buffered;
  if (buffered == size) return out;

  const auto rest = std::as_writable_bytes(std::span(out).subspan(buffered));
  if (TRY(file_->read_at(read_end_, rest)) < rest.size()) return damaged();
  read_end_ += rest.size();
  return out;
}

SpillFile::~SpillFile() { space_.release(size_bytes_); }

Result<std::unique_ptr<SpillFile>> SpillFile::create(SpillSpace& space) {
  const auto with_remedy = [](Error error) {
    error.suggestion =
        "the query needs temporary files: set query.spill_dir to a writable directory, or give the "
        "query more memory";
    return error;
  };
  if (Result<> made = io::posix().create_directories(space.directory_); !made)
    return with_remedy(std::move(made).error());
  const std::string path = file_path(space.directory_);
  std::unique_ptr<SpillFile> spill(new SpillFile(space));
  auto file = io::posix().open(path, io::OpenMode::kCreate);
  if (!file) return with_remedy(std::move(file).error());
  spill->file_ = *std::move(file);
  TRY(io::posix().remove(path));
  return spill;
}

Result<> SpillFile::append(const event::EventBatch& batch) {
  std::string encoded;
  event::encode(batch, encoded);
  return append_bytes(encoded);
}

Result<> SpillFile::append_bytes(std::string_view block) {
  LYNXDB_CHECK(!reading_);
  std::string packed;
  if (space_.used_bytes() + block.size() < std::min(kPlainBytesMax, space_.bytes_max_ / 16)) {
    plain_blocks_ = 0;
  } else if (plain_blocks_ > 0) {
    --plain_blocks_;
  } else if (packed = compressed(block); block.size() >= kJudgedBytesMin) {
    if (packed.empty() || packed.size() > block.size() / 3 * 2) plain_blocks_ = kPlainBlocks;
  }
  const std::string_view payload = packed.empty() ? block : std::string_view(packed);
  TRY(space_.reserve(kHeaderBytes + payload.size()));
  size_bytes_ += kHeaderBytes + payload.size();

  append_header(packed.empty() ? kPlain : kLz4, payload, block.size(), pending_);
  if (pending_.size() + payload.size() <= kBufferBytes) {
    pending_ += payload;
    return {};
  }
  TRY(file_->append(pending_));
  pending_.clear();
  return file_->append(payload);
}

Result<> SpillFile::finish() {
  LYNXDB_CHECK(!reading_);
  if (!pending_.empty()) TRY(file_->append(pending_));
  pending_ = {};
  reading_ = true;
  return {};
}

Result<std::optional<std::string>> SpillFile::next_bytes() {
  LYNXDB_CHECK(reading_);
  if (unread() == 0) return std::optional<std::string>();
  const std::string head = TRY(take(kHeaderBytes));
  const BlockHeader header = parse_header(head);
  std::string stored = TRY(take(header.stored_bytes));
  const std::uint32_t head_crc = base::crc32c(std::string_view(head).substr(sizeof(header.crc)));
  if (base::crc32c(stored, head_crc) != header.crc) return damaged();
  return std::optional<std::string>(TRY(payload_of(header, std::move(stored))));
}

Result<std::optional<event::EventBatch>> SpillFile::next() {
  std::optional<std::string> bytes = TRY(next_bytes());
  if (!bytes) return std::optional<event::EventBatch>();
  // The batch's strings point into the block: it lives as long as they do.
  const auto owner = std::make_shared<const std::string>(*std::move(bytes));
  return std::optional<event::EventBatch>(TRY(event::decode(*owner, owner)));
}

Result<> SpillFile::rewind() {
  LYNXDB_CHECK(reading_);
  read_end_ = 0;
  window_.clear();
  window_used_ = 0;
  return {};
}

namespace {

// Below this many fields, those without a value do not matter.
constexpr std::size_t kFewFields = 64;

}  // namespace

// Of many fields few have values in a block of events. Named ones are printed even when null.
event::EventBatch without_empty_fields(const event::EventBatch& rows) {
  if (rows.ordered() || rows.field_count() < kFewFields) return rows;
  std::vector<event::Field> fields;
  for (const event::Field& field : rows.fields())
    if (field.named || field.column->null_count() < rows.rows()) fields.push_back(field);
  event::EventBatch result = rows;
  result.replace_fields(std::move(fields));
  return result;
}

std::size_t resident_bytes_max(const Execution& execution) {
  constexpr std::size_t kUsualBytes = 160U << 20U;
  const std::size_t limit = execution.memory.limit_bytes();
  if (execution.spill.bytes_max() < limit) return limit;
  const base::MemoryPool* const pool = execution.memory.node_pool();
  return std::min(std::max(kUsualBytes, limit / 8),
                  pool == nullptr ? SIZE_MAX : pool->limit_bytes() / 4);
}

bool hold_groups(std::size_t groups, std::size_t bytes, base::MemoryReservation& memory,
                 const Execution& execution) {
  return (bytes <= resident_bytes_max(execution) || groups <= kBatchRows) && memory.resize(bytes);
}

Result<> append_in_blocks(const event::EventBatch& rows, std::size_t block_bytes, SpillFile& file) {
  const std::size_t row_bytes = rows.memory_bytes() / std::max<std::size_t>(rows.rows(), 1) + 1;
  const std::size_t block_rows = std::clamp<std::size_t>(block_bytes / row_bytes, 1, kBatchRows);
  for (std::size_t begin = 0; begin < rows.rows(); begin += block_rows)
    TRY(file.append(
        without_empty_fields(rows.slice(begin, std::min(block_rows, rows.rows() - begin)))));
  return {};
}

}  // namespace lynxdb::query
