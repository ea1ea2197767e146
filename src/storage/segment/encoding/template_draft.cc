#include "storage/segment/encoding/template_draft.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "platform/base/bytes.h"

namespace lynxdb::segment {
namespace {

constexpr std::size_t kRareRowsMax = 2;
constexpr std::size_t kRareTemplatesMin = 512;

std::vector<TemplateParts> templates_of(const TemplateDraft& draft) {
  std::vector<TemplateParts> templates(draft.template_count);
  base::ByteReader in(draft.templates);
  for (TemplateParts& parts : templates) {
    parts.resize(static_cast<std::size_t>(in.varint()));
    for (TemplatePart& part : parts) {
      part.literal = in.string();
      part.slot = static_cast<std::uint32_t>(in.varint());
    }
  }
  return templates;
}

void copy_value(const TemplateDraft::Slot& from, std::size_t position, SlotData& to) {
  if (from.spec.kind == SlotKind::kText)
    to.texts.values.push_back(from.data.texts.values[position]);
  else if (is_hex(from.spec.kind))
    to.bytes.append(from.data.bytes, position * from.spec.size, from.spec.size);
  else if (!is_reference(from.spec.kind))
    to.numbers.push_back(from.data.numbers[position]);
}

// A draft with fewer templates. Its first template and its first slot are those of whole rows.
class Redraft {
 public:
  explicit Redraft(const TemplateDraft& old)
      : old_(old), codes_(old.template_count), slots_(old.slots.size() + 1) {
    draft_.slots.push_back({{.kind = SlotKind::kText}, {}});
    draft_.templates = whole_row_template(0);
    draft_.template_count = 1;
  }

  void keep(std::size_t code, const TemplateParts& parts) {
    codes_[code] = static_cast<std::uint32_t>(draft_.template_count++);
    base::put_varint(parts.size(), draft_.templates);
    for (const TemplatePart& part : parts) {
      if (part.slot != 0 && slots_[part.slot] == 0) {
        draft_.slots.push_back({old_.slots[part.slot - 1].spec, {}});
        slots_[part.slot] = static_cast<std::uint32_t>(draft_.slots.size());
      }
      base::put_string(part.literal, draft_.templates);
      base::put_varint(slots_[part.slot], draft_.templates);
    }
  }

  TemplateDraft with_rows(std::span<const TemplateParts> templates,
                          std::span<const std::string_view> texts) && {
    std::vector<std::size_t> positions(slots_.size());
    draft_.codes.reserve(texts.size());
    for (std::size_t row = 0; row < texts.size(); ++row) {
      const std::uint32_t code = draft_.codes.emplace_back(codes_[old_.codes[row]]);
      if (code == 0) draft_.slots[0].data.texts.values.push_back(texts[row]);
      for (const TemplatePart& part : templates[old_.codes[row]]) {
        const std::size_t position = positions[part.slot]++;
        if (code != 0 && part.slot != 0)
          copy_value(old_.slots[part.slot - 1], position, draft_.slots[slots_[part.slot] - 1].data);
      }
    }
    return std::move(draft_);
  }

 private:
  const TemplateDraft& old_;
  TemplateDraft draft_;
  // What the old ones have become, or 0. Slots count from 1, as in TemplatePart.
  std::vector<std::uint32_t> codes_;
  std::vector<std::uint32_t> slots_;
};

}  // namespace

std::string whole_row_template(std::size_t slot) {
  std::string encoded;
  base::put_varint(1, encoded);
  base::put_string({}, encoded);
  base::put_varint(slot + 1, encoded);
  return encoded;
}

void drop_rare_templates(TemplateDraft& draft, std::span<const std::string_view> texts) {
  if (draft.template_count < kRareTemplatesMin) return;
  std::vector<std::size_t> rows(draft.template_count);
  for (const std::uint32_t code : draft.codes) ++rows[code];
  const std::vector<TemplateParts> templates = templates_of(draft);
  const auto refers = [&](const TemplatePart& part) {
    return part.slot != 0 && is_reference(draft.slots[part.slot - 1].spec.kind);
  };
  Redraft redraft(draft);
  std::size_t dropped = 0;
  for (std::size_t code = 0; code < templates.size(); ++code) {
    const TemplateParts& parts = templates[code];
    // All others end in a part without a slot.
    const bool is_of_whole_rows = parts.back().slot != 0;
    if (is_of_whole_rows || (rows[code] <= kRareRowsMax && std::ranges::none_of(parts, refers)))
      ++dropped;
    else
      redraft.keep(code, parts);
  }
  if (dropped >= kRareTemplatesMin) draft = std::move(redraft).with_rows(templates, texts);
}

void store_repeated_ids_as_text(TemplateDraft::Slot& slot, Compression compression) {
  // Codes take up to two bytes themselves.
  constexpr std::size_t kIdBytesMin = 4;
  const std::size_t size = slot.spec.size;
  if (!is_hex(slot.spec.kind) || size < kIdBytesMin) return;
  std::vector<std::string_view> ids(slot.data.count(slot.spec));
  for (std::size_t i = 0; i < ids.size(); ++i) ids[i] = {&slot.data.bytes[i * size], size};
  const std::optional<DistinctTexts> distinct = distinct_texts(ids);
  if (!distinct || 2 * distinct->entries.size() >= ids.size())
    return;  // Digits take twice the room.

  const char* const digits =
      slot.spec.kind == SlotKind::kHex ? "0123456789abcdef" : "0123456789ABCDEF";
  const auto text = std::make_shared<std::string>();
  for (const std::string_view entry : distinct->entries)
    for (const char byte : entry)
      text->append({digits[static_cast<unsigned char>(byte) >> 4U], digits[byte & 15]});
  for (std::size_t i = 0; i < ids.size(); ++i)
    ids[i] = std::string_view(*text).substr(2 * size * distinct->codes[i], 2 * size);
  TemplateDraft::Slot as_text{{.kind = SlotKind::kText}, {}};
  as_text.data.texts = {std::move(ids), text};
  const auto bytes_of = [&](const TemplateDraft::Slot& form) {
    std::string out;
    put_slot(form.spec, form.data, true, compression, out);
    return out.size();
  };
  if (bytes_of(as_text) < bytes_of(slot)) slot = std::move(as_text);
}

}  // namespace lynxdb::segment
