#include "storage/segment/encoding/template_table.h"

#include <algorithm>
#include <cstring>

#include "platform/base/byte_block.h"
#include "platform/base/stop_scope.h"
#include "storage/segment/encoding/limits.h"
#include "storage/segment/encoding/text_room.h"

namespace lynxdb::segment {
namespace {

constexpr std::size_t kLiteralBlockBytes = std::size_t{64} << 10U;
// As many as an inline table can have. A writer counts 8 bytes for each towards kTemplateBytesMax.
constexpr std::size_t kTablePartsMax = kInlineTemplatesMax * kTemplatePartsMax;
static_assert(kTablePartsMax >= kTemplateBytesMax / 8);

std::string shapes_of(const TableDraft& table) {
  std::string shapes;
  const TableDraft::Part* part = table.parts.data();
  for (const std::uint32_t size : table.sizes) {
    base::put_varint(size, shapes);
    for (const TableDraft::Part* end = part + size; part != end; ++part) {
      base::put_varint(part->length, shapes);
      base::put_varint(part->slot, shapes);
    }
  }
  return shapes;
}

// Zeros follow its bytes.
Result<std::unique_ptr<char[]>> decompressed(const CompressedBlock& block) {
  auto bytes = std::make_unique_for_overwrite<char[]>(block.size + kRenderSlack);
  TRY(decompress(block, bytes.get()));
  std::memset(bytes.get() + block.size, 0, kRenderSlack);
  return bytes;
}

// A varint of up to four bytes, which is enough for any number of a table; a longer one gives a
// number that is too large for all. A ByteReader would take three times as long for a table.
LYNXDB_INLINE std::size_t take_short_varint(const char*& at) {
  std::size_t number = 0;
  for (unsigned shift = 0; shift < 28; shift += 7) {
    const auto byte = static_cast<unsigned char>(*at++);
    number |= std::size_t{byte & 0x7fU} << shift;
    if (byte < 0x80) [[likely]]
      return number;
  }
  return UINT32_MAX;
}

// Gives the bytes that the literals take from `literals` on. Those of an inline table are moved
// there, which may be where `shapes` begins. Behind `shapes`, kRenderSlack bytes can be read.
template <TableForm Form>
Result<std::size_t> take_shapes(std::string_view shapes, std::size_t count, std::size_t slots,
                                std::span<char> literals, TemplateTable& table) {
  if (count > shapes.size()) return corrupt("templates end early");
  const char* in = shapes.data();
  const char* const end = in + shapes.size();
  std::vector<std::uint32_t> ends(count);
  std::size_t at = 0;
  std::size_t parts = 0;
  for (std::uint32_t& parts_end : ends) {
    const std::size_t size = take_short_varint(in);
    if (size == 0 || size > kTemplatePartsMax)
      return corrupt("a template with an impossible number of parts");
    if (parts + size > table.parts.size()) {
      if constexpr (Form == TableForm::kSplit) return corrupt("more template parts than announced");
      table.parts.resize(2 * parts + size);
    }
    for (TemplatePart& part : std::span(table.parts).subspan(parts, size)) {
      const std::size_t length = take_short_varint(in);
      if (length > literals.size() - at) return corrupt("templates longer than their literals");
      if constexpr (Form == TableForm::kInline) {
        if (std::cmp_greater(length, end - in)) return corrupt("templates end early");
        std::memmove(literals.data() + at, in, length);
        in += length;
      }
      const std::size_t slot = take_short_varint(in);
      if (in > end || slot > slots) return corrupt("a template with an unknown slot");
      part.literal = {literals.data() + at, length};
      part.slot = static_cast<std::uint32_t>(slot);
      at += length;
    }
    parts_end = static_cast<std::uint32_t>(parts += size);
  }
  table.parts.resize(parts);
  table.templates.resize(count);
  for (std::size_t i = 0, begin = 0; i < count; begin = ends[i++])
    table.templates[i] = TemplateView(table.parts).subspan(begin, ends[i] - begin);
  return at;
}

Result<> take_inline_table(base::ByteReader& in, std::size_t count, std::size_t slots,
                           TemplateTable& table) {
  constexpr std::size_t kUsualParts = 6;
  const CompressedBlock block = TRY(take_compressed(in, kTemplateBytesMax));
  std::unique_ptr<char[]> bytes = TRY(decompressed(block));
  table.parts.resize(std::min(count * kUsualParts, block.size));
  const std::span all(bytes.get(), block.size);
  TRY(take_shapes<TableForm::kInline>({all.data(), all.size()}, count, slots, all, table));
  table.literals = TemplateLiterals(std::move(bytes), {});
  return {};
}

Result<> take_split_table(base::ByteReader& in, std::size_t count, std::size_t slots,
                          TemplateTable& table) {
  const std::uint64_t parts = in.varint();
  const std::uint64_t size = in.varint();
  const CompressedBlock shapes = TRY(take_compressed(in, kTemplateBytesMax));
  if (parts > std::min(shapes.size / 2, kTablePartsMax) || size > kTemplateBytesMax)
    return corrupt("a template table of impossible size");
  std::vector<CompressedBlock> blocks;
  for (std::size_t at = 0; at < size; at += kLiteralBlockBytes) {
    blocks.push_back(TRY(take_compressed(in, kLiteralBlockBytes)));
    if (blocks.back().size != std::min<std::size_t>(kLiteralBlockBytes, size - at))
      return corrupt("a block of literals of the wrong size");
  }
  auto bytes = std::make_unique_for_overwrite<char[]>(size + kRenderSlack);
  table.parts.resize(parts);
  const std::unique_ptr<char[]> plain = TRY(decompressed(shapes));
  const std::size_t used = TRY(take_shapes<TableForm::kSplit>({plain.get(), shapes.size}, count,
                                                              slots, {bytes.get(), size}, table));
  if (used != size || table.parts.size() != parts)
    return corrupt("templates that do not fill their table");
  table.literals = TemplateLiterals(std::move(bytes), std::move(blocks));
  return {};
}

// What may be left out has no stored value, so all rows of a template use the same number of those.
Result<> check_optional_parts(TemplateView parts, std::span<const SlotSpec> specs) {
  std::size_t optional = 0;
  for (const TemplatePart& part : parts) {
    const SlotSpec* spec = part.slot == 0 ? nullptr : &specs[part.slot - 1];
    const bool is_condition = spec != nullptr && spec->kind == SlotKind::kIfPresent;
    if (optional > 0) {
      if (&part == &parts.back() || is_condition || (spec != nullptr && !is_reference(spec->kind)))
        return corrupt("a template part that cannot be left out");
      --optional;
    } else if (is_condition) {
      if (spec->size == 0) return corrupt("a condition without a template part");
      optional = spec->size;
    }
  }
  if (optional > 0) return corrupt("a template part that cannot be left out");
  return {};
}

}  // namespace

void put_template_table(const TableDraft& table, Compression compression, std::string& out) {
  // Every search fetches all tables, so large ones are worth more effort than other blocks.
  constexpr std::size_t kLargeTableBytes = 8192;
  const bool is_large = table.literals.size() >= kLargeTableBytes;
  const int zstd_level = is_large ? 5 : 1;
  if (compression == Compression::kLz4 && is_large) compression = Compression::kZstd;
  base::put_varint(table.sizes.size(), out);
  base::put_varint(table.parts.size(), out);
  base::put_varint(table.literals.size(), out);
  put_compressed(shapes_of(table), compression, out, zstd_level);
  const std::string_view literals = table.literals;
  for (std::size_t at = 0; at < literals.size(); at += kLiteralBlockBytes)
    put_compressed(literals.substr(at, kLiteralBlockBytes), compression, out, zstd_level);
}

Result<> TemplateLiterals::load_blocks(std::size_t begin, std::size_t end) const {
  for (std::size_t block = begin; block < std::min(end, blocks_.size()); ++block) {
    if (is_loaded_[block]) continue;
    if (block > begin && base::must_stop()) return stopped_decoding();
    TRY(decompress(blocks_[block], bytes_.get() + block * kLiteralBlockBytes));
    is_loaded_[block] = true;
  }
  return {};
}

Result<> TemplateLiterals::load(std::string_view literals) const {
  if (literals.empty()) return {};
  const auto at = static_cast<std::size_t>(literals.data() - bytes_.get());
  return load_blocks(at / kLiteralBlockBytes, (at + literals.size() - 1) / kLiteralBlockBytes + 1);
}

Result<> TemplateLiterals::load_all() const { return load_blocks(0, blocks_.size()); }

Result<TemplateTable> take_template_table(base::ByteReader& in, TableForm form,
                                          std::span<const SlotSpec> specs) {
  const bool is_inline = form == TableForm::kInline;
  const std::uint64_t count = in.varint();
  if (in.failed() || count > (is_inline ? kInlineTemplatesMax : kTemplatesMax))
    return corrupt("too many templates");
  TemplateTable table;
  TRY(is_inline ? take_inline_table(in, count, specs.size(), table)
                : take_split_table(in, count, specs.size(), table));
  table.has_optional_parts = std::ranges::count(specs, SlotKind::kIfPresent, &SlotSpec::kind) > 0;
  if (table.has_optional_parts)
    for (const TemplateView parts : table.templates) TRY(check_optional_parts(parts, specs));
  return table;
}

}  // namespace lynxdb::segment
