// A column of any kind: its type, which rows are null, and the values of the others.
//
//   column := 0                             every row null
//           | 1 nulls codes                 bools as 0 and 1
//           | 2 nulls integers              ints
//           | 3 nulls floats
//           | 4 nulls integers              timestamps, ns since 1970
//           | 5 nulls texts                 strings
//           | 6 nulls integers column       lists: the size of each, then all elements (no lists)
//           | 7 nulls codes column * types  mixed: the type of each (1..6), then, in the order of
//                                           types, a column of the values of each type that occurs
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/column.h"
#include "platform/base/bytes.h"
#include "platform/base/result.h"
#include "storage/segment/chunk_codec.h"
#include "storage/segment/chunk_stats.h"
#include "storage/segment/encoding/null_rows.h"
#include "storage/segment/encoding/payload.h"
#include "storage/segment/encoding/siblings.h"
#include "storage/segment/encoding/templates.h"
#include "storage/segment/encoding/text_hits.h"
#include "storage/segment/encoding/texts.h"

namespace lynxdb::segment {

enum class BodyType : std::uint8_t {
  kNothing = 0,
  kBools = 1,
  kInts = 2,
  kFloats = 3,
  kTimestamps = 4,
  kStrings = 5,
  kLists = 6,
  kMixed = 7,
};

struct BodyOptions {
  Compression compression = Compression::kZstd;
  std::span<const event::ColumnPtr> siblings;  // Of the same rows.
  std::vector<std::uint32_t>* used_siblings = nullptr;
  std::uint64_t* distinct = nullptr;  // Set to the number of distinct values when it is known.
  std::optional<TextBounds>* text_bounds = nullptr;  // Set when they are known.
  TemplateMemory* memory = nullptr;
  VersionTracker* version = nullptr;
  std::span<const std::string_view> sibling_names{};
};

void put_column(const event::Column& column, const BodyOptions& options, std::string& out);

// Which rows are wanted: all, or some in ascending order.
using WantedRows = std::optional<std::span<const std::uint32_t>>;

// Row i of `siblings` belongs to the i-th row wanted. Errors: kCorruption.
Result<event::ColumnPtr> take_column(ChunkInput& in, std::size_t rows, const WantedRows& wanted,
                                     std::span<const event::ColumnPtr> siblings);

// The dictionary of a column of strings that has one; null for others.
Result<event::ColumnPtr> take_dictionary(ChunkInput& in, std::size_t rows, std::size_t siblings);

// A column, parsed as far as its strings go. Borrows its bytes.
struct StoredTexts {
  BodyType type = BodyType::kNothing;
  std::optional<NullRows> nulls{};  // Both of kStrings only.
  std::optional<Texts> texts{};
};
Result<StoredTexts> take_stored_texts(ChunkInput& in, std::size_t rows, std::size_t siblings);

// As take_column, of a column of strings.
Result<event::ColumnPtr> strings_of(const StoredTexts& stored, std::size_t rows,
                                    const WantedRows& wanted,
                                    std::span<const event::ColumnPtr> siblings);

// Which rows' text may hold the literal, of those in `stretch`. `siblings`: the same of the columns
// referred to.
Result<TextHits> text_hits_of(const StoredTexts& stored, Stretch stretch, const LiteralQuery& query,
                              std::span<const TextHits* const> siblings);

}  // namespace lynxdb::segment
