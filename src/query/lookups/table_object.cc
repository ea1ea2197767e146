#include "query/lookups/table_object.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <set>
#include <utility>

#include "data/event/batch_codec.h"
#include "platform/base/bytes.h"
#include "platform/base/hash.h"
#include "platform/base/units.h"
#include "query/execution/budget_error.h"
#include "query/lookups/cells.h"
#include "query/lookups/table_cache.h"

namespace lynxdb::lookups {
namespace {

constexpr std::string_view kTableMagic = "LXT";
constexpr std::uint8_t kTableFormat = 1;
constexpr std::size_t kTrailerBytes = 12;
constexpr std::size_t kObjectBlockRows = 32'768;
constexpr std::size_t kObjectBlockBytes = std::size_t{4} << 20U;
// One request gets the footer, and all of a small table.
constexpr std::uint64_t kObjectTailBytes = std::uint64_t{128} << 10U;

struct ObjectLayout {
  std::vector<std::string> names;
  std::vector<std::uint64_t> block_rows;
  std::vector<std::uint64_t> starts{0};  // Of each block's columns in turn, then of the footer.
  std::uint64_t tail_offset = 0;
  std::string tail;
};

Error damaged_table() {
  return {ErrorCode::kCorruption, "the stored lookup table is damaged", "upload it again"};
}

Result<> read_table_footer(std::string_view footer, std::uint64_t offset, ObjectLayout& layout) {
  base::ByteReader in(footer);
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left)
    layout.names.emplace_back(in.string());
  while (in.remaining() > 0) {
    layout.block_rows.push_back(in.varint());
    if (layout.block_rows.back() > 2 * kObjectBlockRows) in.fail();
    for (std::size_t i = 0; i < layout.names.size() && !in.failed(); ++i) {
      const std::uint64_t size = in.varint();
      if (size > offset - layout.starts.back()) in.fail();
      layout.starts.push_back(layout.starts.back() + size);
    }
  }
  const std::set<std::string_view> unique(layout.names.begin(), layout.names.end());
  if (in.failed() || layout.starts.back() != offset || unique.size() != layout.names.size())
    return damaged_table();
  return {};
}

Result<std::shared_ptr<const ObjectLayout>> read_object_layout(io::ObjectStore& objects,
                                                               std::string_view key,
                                                               std::uint64_t size) {
  if (size < kTrailerBytes) return damaged_table();
  auto layout = std::make_shared<ObjectLayout>();
  layout->tail_offset = size - std::min(size, kObjectTailBytes);
  layout->tail = TRY(objects.get(key, {layout->tail_offset, size - layout->tail_offset}));
  base::ByteReader trailer(
      std::string_view(layout->tail).substr(layout->tail.size() - kTrailerBytes));
  const auto footer_bytes = trailer.fixed<std::uint32_t>();
  const auto crc = trailer.fixed<std::uint32_t>();
  if (trailer.take(kTableMagic.size()) != kTableMagic || footer_bytes > size - kTrailerBytes)
    return damaged_table();
  if (trailer.fixed<std::uint8_t>() != kTableFormat) return base::too_new("the lookup table");
  const std::uint64_t offset = size - kTrailerBytes - footer_bytes;
  const std::string footer = offset >= layout->tail_offset
                                 ? layout->tail.substr(offset - layout->tail_offset, footer_bytes)
                                 : TRY(objects.get(key, {offset, footer_bytes}));
  if (base::crc32c(footer) != crc) return damaged_table();
  TRY(read_table_footer(footer, offset, *layout));
  return std::shared_ptr<const ObjectLayout>(std::move(layout));
}

class ObjectTable final : public Table {
 public:
  ObjectTable(io::ObjectStore& objects, std::string key, std::string version,
              std::shared_ptr<const ObjectLayout> layout)
      : objects_(objects),
        key_(std::move(key)),
        version_(std::move(version)),
        layout_(std::move(layout)) {}

  const std::vector<std::string>& columns() const override { return layout_->names; }
  std::size_t blocks() const override { return layout_->block_rows.size(); }
  std::string version() const override { return version_; }

  Result<event::EventBatch> read(std::size_t block,
                                 std::span<const std::size_t> columns) const override {
    event::EventBatch batch(layout_->block_rows[block]);
    batch.set_ordered(true);
    while (!columns.empty()) {
      std::size_t adjacent = 1;
      while (adjacent < columns.size() && columns[adjacent] == columns[0] + adjacent) ++adjacent;
      TRY(read_adjacent(block, columns[0], adjacent, batch));
      columns = columns.subspan(adjacent);
    }
    return batch;
  }

 private:
  Result<> read_adjacent(std::size_t block, std::size_t first, std::size_t count,
                         event::EventBatch& batch) const {
    const auto starts = std::span(layout_->starts).subspan((block * columns().size()) + first);
    const std::uint64_t size = starts[count] - starts[0];
    const auto bytes = std::make_shared<const std::string>(
        starts[0] >= layout_->tail_offset
            ? layout_->tail.substr(starts[0] - layout_->tail_offset, size)
            : TRY(objects_.get(key_, {starts[0], size})));
    for (std::size_t i = 0; i < count; ++i) {
      const auto chunk = event::decode(
          std::string_view(*bytes).substr(starts[i] - starts[0], starts[i + 1] - starts[i]), bytes);
      if (!chunk || chunk->rows() != batch.rows() || chunk->field_count() != 1)
        return damaged_table();
      batch.set(columns()[first + i], chunk->fields().front().column, true);
    }
    return {};
  }

  io::ObjectStore& objects_;
  const std::string key_;
  const std::string version_;
  const std::shared_ptr<const ObjectLayout> layout_;
};

class TablesByVersion final : public Tables {
 public:
  explicit TablesByVersion(io::ObjectStore& objects) : objects_(objects) {}

  Result<TablePtr> open(const std::string& /*name*/, query::Execution& /*execution*/) override {
    return TablePtr();
  }
  Result<TablePtr> open_version(const std::string& version) override {
    return open_table_object(objects_, version);
  }

 private:
  io::ObjectStore& objects_;
};

}  // namespace

Result<> TableObjectBuilder::begin(const std::vector<std::string>& columns) {
  columns_ = columns;
  return {};
}

Result<> TableObjectBuilder::add(const event::EventBatch& batch) {
  for (std::size_t begin = 0; begin < batch.rows(); begin += query::kBatchRows) {
    block_.push_back(batch.slice(begin, std::min(query::kBatchRows, batch.rows() - begin)));
    block_rows_ += block_.back().rows();
    block_bytes_ += block_.back().memory_bytes();
    if (block_rows_ >= kObjectBlockRows || block_bytes_ >= kObjectBlockBytes) TRY(end_block());
  }
  return {};
}

Result<> TableObjectBuilder::end_block() {
  base::put_varint(block_rows_, directory_);
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    std::vector<event::ColumnPtr> parts;
    for (const event::EventBatch& batch : block_) parts.push_back(batch.fields()[i].column);
    event::EventBatch chunk(block_rows_);
    chunk.set("v", as_cells(columns_[i], event::concat(parts)));
    const std::size_t start = object_.size();
    event::encode(chunk, object_);
    base::put_varint(object_.size() - start, directory_);
    if (object_.size() > bytes_max_)
      return Error{ErrorCode::kOutOfBudget,
                   fmt::format("the table is larger than {} (lookups.max_table_size)",
                               base::size_text(bytes_max_)),
                   "keep fewer rows or columns, or raise the limit"};
    if (!memory_.resize(object_.size())) return query::out_of_memory(budget_, "outputlookup");
  }
  rows_ += std::exchange(block_rows_, 0);
  block_bytes_ = 0;
  block_.clear();
  return {};
}

Result<std::string_view> TableObjectBuilder::finish() {
  if (block_rows_ > 0) TRY(end_block());
  std::string footer;
  base::put_varint(columns_.size(), footer);
  for (const std::string& name : columns_) base::put_string(name, footer);
  footer += directory_;
  object_ += footer;
  base::put_fixed(static_cast<std::uint32_t>(footer.size()), object_);
  base::put_fixed(base::crc32c(footer), object_);
  object_ += kTableMagic;
  base::put_fixed(kTableFormat, object_);
  return std::string_view(object_);
}

std::string table_version(std::string_view object_key, std::uint64_t size_bytes) {
  return fmt::format("{}:{}", size_bytes, object_key);
}

Result<TablePtr> open_table_object(io::ObjectStore& objects, const std::string& version) {
  std::uint64_t size = 0;
  std::from_chars(version.data(), version.data() + version.size(), size);
  std::string key = version.substr(version.find(':') + 1);
  TableCache& cache = TableCache::of_process();
  auto layout = cache.find<ObjectLayout>(version);
  if (layout == nullptr) {
    layout = TRY(read_object_layout(objects, key, size));
    cache.add(version, layout, (2 * layout->tail.size()) + (8 * layout->starts.size()));
  }
  return TablePtr(std::make_shared<ObjectTable>(objects, std::move(key), version, layout));
}

std::shared_ptr<Tables> tables_by_version(io::ObjectStore& objects) {
  return std::make_shared<TablesByVersion>(objects);
}

}  // namespace lynxdb::lookups
