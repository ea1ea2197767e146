// Strings as templates (template_format.h), encoded and read.
//
//   templates := text_bytes:varint                 of all rows
//                slots:varint slot * slots
//                table                             template_table.h
//                codes                             the template of each row
//                values                            of each slot that is no reference
//   slot      := kind:u8 size:u8 [sibling:varint]  sibling: of references and relative times
//   values    := count:varint (integers | texts | block)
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
#include "storage/segment/encoding/payload.h"
#include "storage/segment/encoding/siblings.h"
#include "storage/segment/encoding/template_format.h"
#include "storage/segment/encoding/text_hits.h"
#include "storage/segment/encoding/text_values.h"

namespace lynxdb::segment {

class TemplateMemory;

struct EncodedTemplates {
  std::string bytes;
  std::vector<std::uint32_t> used_siblings;  // Reference number i means column used_siblings[i].
  std::size_t slot_values = 0;               // That are stored, in all.
};

// With a split table, which needs ChunkVersion::kCompact. Nullopt when the strings have too little
// in common. `inner_dictionary`: whether text in slots may be stored as a dictionary.
std::optional<EncodedTemplates> encode_templates(std::span<const std::string_view> values,
                                                 const Siblings& siblings, bool inner_dictionary,
                                                 Compression compression,
                                                 TemplateMemory* memory = nullptr);

struct TemplateLayout;  // template_layout.h

// Encoded strings. Borrows its bytes. Belongs to one thread. Errors: kCorruption.
class Templates {
 public:
  // `siblings`: how many columns the templates may refer to.
  static Result<Templates> parse(ChunkInput& in, std::size_t count, bool inner_dictionary,
                                 std::size_t siblings, TableForm table = TableForm::kInline);

  // As Texts::all and Texts::at.
  Result<TextValues> all(const Siblings& siblings) const;
  Result<TextValues> at(std::span<const std::uint32_t> rows, const Siblings& siblings) const;
  // As Texts::hits.
  Result<TextHits> hits(const LiteralQuery& query, Stretch stretch,
                        std::span<const TextHits* const> siblings,
                        std::span<const std::uint32_t> rows) const;

  const TemplateLayout& layout() const { return *layout_; }

 private:
  explicit Templates(std::shared_ptr<const TemplateLayout> layout) : layout_(std::move(layout)) {}

  std::shared_ptr<const TemplateLayout> layout_;
};

}  // namespace lynxdb::segment
