#include "storage/segment/row_group_lengths.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "storage/segment/encoding/column_body.h"
#include "storage/segment/encoding/limits.h"
#include "storage/segment/encoding/text_lengths.h"

namespace lynxdb::segment {
namespace {

constexpr std::uint32_t kBlanksMax = 1U << 20U;

// Measures columns and those that they need, each once.
class Measuring {
 public:
  Measuring(std::span<const NamedChunk> chunks, const event::Column::Owner& owner,
            std::optional<std::size_t> rows = std::nullopt)
      : chunks_(chunks), owner_(owner), rows_(rows) {}

  struct Opened {
    std::vector<std::string> needs;
    StoredTexts stored;
    std::optional<Lengths> lengths{};
    event::ColumnPtr column{};
  };

  Result<Opened*> open(const std::string& name) {
    if (const auto known = opened_.find(name); known != opened_.end()) return &known->second;
    const ChunkReader reader = TRY(open_chunk(chunks_, name, owner_, rows_));
    Opened opened{TRY(reader.needs()), TRY(reader.stored_texts())};
    return &opened_.emplace(name, std::move(opened)).first->second;
  }

  // As LengthSiblings::lengths.
  Result<const Lengths*> lengths(Opened& column, std::size_t depth) {
    constexpr std::size_t kChainMax = 64;
    if (!column.stored.texts || column.stored.texts->has_optional_parts()) return nullptr;
    if (column.lengths) return &*column.lengths;
    if (depth > kChainMax) return corrupt("columns refer to each other in a circle");
    std::vector<std::uint32_t> rows;
    if (column.stored.nulls->any()) rows = column.stored.nulls->present_rows();
    Needs needs(*this, column.needs, depth + 1);
    Lengths present = TRY(text_lengths(*column.stored.texts, rows, needs));
    if (!column.stored.nulls->any()) return &column.lengths.emplace(std::move(present));
    Lengths& all = column.lengths.emplace(*rows_);
    for (std::size_t i = 0; i < rows.size(); ++i) all[rows[i]] = present[i];
    return &all;
  }

 private:
  class Needs final : public LengthSiblings {
   public:
    Needs(Measuring& all, std::span<const std::string> names, std::size_t depth)
        : all_(all), names_(names), depth_(depth) {}

    Result<const Lengths*> lengths(std::size_t sibling) override {
      return all_.lengths(*TRY(all_.open(names_[sibling])), depth_);
    }
    Result<event::ColumnPtr> column(std::size_t sibling) override {
      event::ColumnPtr& column = TRY(all_.open(names_[sibling]))->column;
      if (column) return column;
      const event::EventBatch batch =
          TRY(decode_row_group(all_.chunks_, names_.subspan(sibling, 1), all_.owner_));
      return column = *batch.find(names_[sibling]);
    }

   private:
    Measuring& all_;
    const std::span<const std::string> names_;
    const std::size_t depth_;
  };

  const std::span<const NamedChunk> chunks_;
  const event::Column::Owner& owner_;
  std::optional<std::size_t> rows_;
  std::map<std::string, Opened> opened_;
};

// One entry for each length that occurs.
event::ColumnPtr blanks_of(const Lengths& lengths, event::NullBitmap nulls) {
  std::uint32_t longest = 0;
  for (const std::uint32_t length : lengths) longest = std::max(longest, length);
  if (lengths.empty() || longest > kBlanksMax) return nullptr;
  const auto blanks = std::make_shared<const std::string>(longest, ' ');
  std::vector<std::uint32_t> code_of(longest + 1, event::kNoRow);
  std::vector<std::string_view> entries;
  std::vector<std::uint32_t> codes(lengths.size());
  for (std::size_t row = 0; row < codes.size(); ++row) {
    std::uint32_t& code = code_of[lengths[row]];
    if (code == event::kNoRow) {
      code = static_cast<std::uint32_t>(entries.size());
      entries.emplace_back(blanks->data(), lengths[row]);
    }
    codes[row] = code;
  }
  return event::Column::dictionary(
      std::move(codes), event::Column::strings(std::move(entries), {blanks}), std::move(nulls));
}

}  // namespace

Result<event::ColumnPtr> decode_blanks(std::span<const NamedChunk> chunks, const std::string& name,
                                       const event::Column::Owner& owner) {
  if (std::ranges::find(chunks, name, &NamedChunk::name) == chunks.end()) return event::ColumnPtr();
  Measuring measuring(chunks, owner);
  const Result<Measuring::Opened*> column = measuring.open(name);
  if (!column) return Error(column.error()).in(name);
  const StoredTexts& stored = (*column)->stored;
  if (!stored.texts || !stored.texts->has_templates()) return event::ColumnPtr();
  const Result<const Lengths*> lengths = measuring.lengths(**column, 0);
  if (!lengths) return Error(lengths.error()).in(name);
  if (*lengths == nullptr) return event::ColumnPtr();
  return blanks_of(**lengths, stored.nulls->bitmap());
}

Result<event::NullBitmap> decode_null_texts(std::span<const NamedChunk> chunks,
                                            const std::string& name, std::size_t rows,
                                            const event::Column::Owner& owner) {
  Measuring measuring(chunks, owner, rows);
  const Result<Measuring::Opened*> column = measuring.open(name);
  if (!column) return Error(column.error()).in(name);
  if (!(*column)->stored.nulls) return corrupt("the column " + name + " has no strings");
  return (*column)->stored.nulls->bitmap();
}

}  // namespace lynxdb::segment
