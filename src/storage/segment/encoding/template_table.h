// The templates of a chunk, without their values.
//
//   inline := templates:varint block      as shapes, with each literal behind its length
//   split  := templates:varint parts:varint size:varint shapes:block block * ceil(size / 65536)
//   shapes := (parts:varint (length:varint slot) * parts) * templates
//
// A split table has its literals back to back. One search covers them all, and a reader of a few
// rows decompresses only the blocks of their templates.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/bytes.h"
#include "platform/base/result.h"
#include "storage/segment/encoding/compression.h"
#include "storage/segment/encoding/template_format.h"

namespace lynxdb::segment {

// As a writer collects it.
struct TableDraft {
  struct Part {
    std::uint32_t length = 0;
    std::uint32_t slot = 0;  // As TemplatePart::slot.
  };
  std::string literals;
  std::vector<Part> parts;
  std::vector<std::uint32_t> sizes;  // The parts of each template.
};

// Writes the split form. The inline one is only read, from chunks of versions 1 to 4.
void put_template_table(const TableDraft& table, Compression compression, std::string& out);

// The memory of a table's literals, which lie back to back with kRenderSlack bytes behind them.
// They must be loaded before they are read. Borrows its blocks. Belongs to one thread.
class TemplateLiterals {
 public:
  TemplateLiterals() = default;
  TemplateLiterals(std::unique_ptr<char[]> bytes, std::vector<CompressedBlock> blocks)
      : bytes_(std::move(bytes)), blocks_(std::move(blocks)), is_loaded_(blocks_.size()) {}

  // `literals` lies within this memory. Errors: kCorruption, kCancelled.
  Result<> load(std::string_view literals) const;
  Result<> load_all() const;

 private:
  Result<> load_blocks(std::size_t begin, std::size_t end) const;

  std::unique_ptr<char[]> bytes_;
  std::vector<CompressedBlock> blocks_;  // None for an inline table, which is always loaded.
  mutable std::vector<bool> is_loaded_;
};

// All literals of one or more parts that follow each other in a table.
inline std::string_view literals_of(TemplateView parts) {
  return {parts.front().literal.data(), parts.back().literal.data() + parts.back().literal.size()};
}

struct TemplateTable {
  TemplateLiterals literals;
  TemplateParts parts;                  // Of all templates.
  std::vector<TemplateView> templates;  // Each has at least one part.
  bool has_optional_parts = false;      // A slot is kIfPresent.
};

// Errors: kCorruption.
Result<TemplateTable> take_template_table(base::ByteReader& in, TableForm form,
                                          std::span<const SlotSpec> specs);

}  // namespace lynxdb::segment
