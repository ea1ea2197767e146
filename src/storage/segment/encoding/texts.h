// Strings in the form that suits them.
//
//   texts := 0 text_blocks                       text_blocks.h
//          | 1 size:varint texts codes           distinct strings ascending (no dictionary)
//          | 2 templates                         templates.h
//          | 3 serials                           serial_texts.h
//          | 4 templates                         with their table in another form
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/bytes.h"
#include "platform/base/result.h"
#include "storage/segment/chunk_codec.h"
#include "storage/segment/encoding/codes.h"
#include "storage/segment/encoding/distinct_texts.h"
#include "storage/segment/encoding/payload.h"
#include "storage/segment/encoding/serial_texts.h"
#include "storage/segment/encoding/siblings.h"
#include "storage/segment/encoding/templates.h"
#include "storage/segment/encoding/text_blocks.h"
#include "storage/segment/encoding/text_hits.h"
#include "storage/segment/encoding/text_values.h"

namespace lynxdb::segment {

// Which forms besides blocks are allowed.
struct TextForms {
  bool dictionary = true;
  bool templates = true;

  bool is_outermost() const { return dictionary && templates; }
};

struct TextOptions {
  Compression compression = Compression::kZstd;
  // Columns that may be referred to, and where to say which were.
  Siblings siblings;
  std::vector<std::uint32_t>* used_siblings = nullptr;
  TemplateMemory* memory = nullptr;
  // Null: only forms of the first version, which TextForms must then limit to blocks.
  VersionTracker* version = nullptr;
};

// `distinct`: what distinct_texts says of `values`.
void put_texts(std::span<const std::string_view> values,
               const std::optional<DistinctTexts>& distinct, const TextOptions& options,
               std::string& out);

// The same for strings that are part of another form: without references, and only in the forms
// that are not around them already, so that nesting ends.
void put_inner_texts(std::span<const std::string_view> values, TextForms forms,
                     Compression compression, VersionTracker* version, std::string& out);

// Encoded strings. Borrows its bytes. Belongs to one thread: it keeps what a search has decoded,
// for the next word and for the rows that were found. Errors: kCorruption.
class Texts {
 public:
  // `siblings`: how many columns the texts may refer to.
  static Result<Texts> parse(ChunkInput& in, std::size_t count, TextForms forms,
                             std::size_t siblings);

  // The distinct strings, when they are stored as such; codes then say which string each value is.
  bool has_dictionary() const { return codes_.has_value(); }
  Result<TextValues> dictionary() const;
  std::size_t dictionary_size() const { return entry_count_; }
  const Codes& codes() const { return *codes_; }

  // The strings, when they are not: all, or by position (ascending). `siblings` has the columns
  // that the texts refer to; its rows are those of the values asked for.
  Result<TextValues> all(const Siblings& siblings) const;
  Result<TextValues> at(std::span<const std::uint32_t> rows, const Siblings& siblings) const;

  // Has at least the characters of all strings. It reads nothing.
  Alphabet alphabet() const;

  // Of a dictionary: its entries, still encoded.
  const Texts& entries() const { return *entries_; }
  // Null unless the strings are templates.
  const TemplateLayout* template_layout() const {
    return templates_ == nullptr ? nullptr : &templates_->layout();
  }
  // Whether they are, or the entries of their dictionary.
  bool has_templates() const {
    return (has_dictionary() ? entries() : *this).templates_ != nullptr;
  }

  // Whether templates leave out parts in some rows. Lengths and windows are not made of those.
  bool has_optional_parts() const;

  // Which values of `stretch` may hold the literal. `siblings`: the hits of the columns referred
  // to, in the stretch of their rows; `rows`: where in that each value is, empty when value i is
  // row i.
  Result<TextHits> hits(const LiteralQuery& query, Stretch stretch,
                        std::span<const TextHits* const> siblings,
                        std::span<const std::uint32_t> rows, Crossings crossings = {}) const;

 private:
  Texts() = default;

  struct Kept {
    TextValues texts;
    std::vector<std::uint32_t> positions;  // Empty: all.
  };

  // Nullopt unless all of these are kept.
  std::optional<TextValues> kept_at(std::span<const std::uint32_t> rows) const;
  bool keeps_all() const { return kept_ != nullptr && kept_->positions.empty(); }
  // As hits(): of blocks, and by the texts of Stretch::only.
  Result<TextHits> hits_in_blocks(const LiteralQuery& query, Stretch stretch,
                                  Crossings crossings) const;
  Result<TextHits> hits_of_few(const LiteralQuery& query, Stretch stretch,
                               Crossings crossings) const;

  // Of each entry of a dictionary.
  Result<TextHits> hits_of_entries(const LiteralQuery& query, Crossings crossings) const;

  mutable std::shared_ptr<const Kept> kept_;
  std::optional<TextBlocks> blocks_;
  std::optional<Codes> codes_;
  std::size_t entry_count_ = 0;
  std::shared_ptr<const Texts> entries_;
  std::shared_ptr<const Templates> templates_;
  std::shared_ptr<const SerialTexts> serials_;
};

}  // namespace lynxdb::segment
