#include <algorithm>
#include <array>
#include <cstring>
#include <string>

#include "platform/base/byte_block.h"
#include "platform/base/text_words.h"
#include "storage/segment/encoding/codes.h"
#include "storage/segment/encoding/limits.h"
#include "storage/segment/encoding/prefetch.h"
#include "storage/segment/encoding/slot_values.h"
#include "storage/segment/encoding/template_draft.h"
#include "storage/segment/encoding/template_matcher.h"
#include "storage/segment/encoding/template_memory.h"
#include "storage/segment/encoding/template_parser.h"
#include "storage/segment/encoding/template_rules.h"
#include "storage/segment/encoding/templates.h"
#include "storage/segment/encoding/text_blocks.h"

namespace lynxdb::segment {
namespace {

using Strings = std::span<const std::string_view>;

// Templates that so many rows made one for themselves are none.
constexpr std::size_t kRowsPerTemplateMin = 4;
constexpr std::size_t kSampleRows = 2000;
constexpr std::size_t kSampleBytes = std::size_t{2} << 20U;

// --- Rows to templates ---------------------------------------------------------------------------

class Builder {
 public:
  Builder(const TemplateRules& rules, const Siblings& siblings, std::size_t templates_max)
      : parser_(rules, siblings), matcher_(rules, siblings), templates_max_(templates_max) {}

  // False when the texts have too little in common.
  bool add(std::string_view text, std::size_t row);
  // `texts`: those that were added.
  EncodedTemplates encode(Strings texts, bool inner_dictionary, Compression compression);

 private:
  std::optional<std::uint32_t> slot_of(const Piece& piece);
  bool add_known(std::string_view text, std::size_t row);
  bool add_whole(std::string_view text);
  std::optional<std::uint32_t> template_of(const std::string& encoded);

  TemplateParser parser_;
  TemplateMatcher matcher_;
  std::size_t templates_max_;
  TemplateDraft draft_;
  TextMap<std::uint32_t> slot_by_key_;
  TextMap<std::uint32_t> template_by_encoding_;
  std::size_t text_bytes_ = 0;
  std::size_t whole_rows_ = 0;
  std::string scratch_;
  std::string key_;
  std::vector<std::uint32_t> row_slots_;
};

std::optional<std::uint32_t> Builder::slot_of(const Piece& piece) {
  std::string& key = key_;
  key.assign({static_cast<char>(piece.spec.kind), static_cast<char>(piece.spec.size)});
  if (is_reference(piece.spec.kind)) {
    base::put_fixed(piece.spec.sibling, key);
  } else {
    key += piece.context;
  }
  const auto found = slot_by_key_.find(key);
  if (found != slot_by_key_.end()) return found->second;
  // One is left for rows that are kept whole.
  if (draft_.slots.size() + 1 >= kSlotsMax) return std::nullopt;
  draft_.slots.push_back({piece.spec, {}});
  const auto slot = static_cast<std::uint32_t>(draft_.slots.size() - 1);
  slot_by_key_.emplace(key, slot);
  return slot;
}

// Four or eight hexadecimal digits as half as many bytes.
template <typename Digits>
void put_hex_pairs(std::string_view token, std::size_t at, char* out) {
  std::uint64_t word = base::word_at<Digits>(token, at);
  word = (word & 0x0f0f'0f0f'0f0f'0f0fU) + 9 * (word >> 6U & 0x0101'0101'0101'0101U);
  word = (word << 4U | word >> 8U) & 0x00ff'00ff'00ff'00ffU;
  word |= word >> 8U;
  word = (word & 0xffffU) | (word >> 16U & 0xffff'0000U);
  std::memcpy(out + at / 2, &word, sizeof(Digits) / 2);
}

// The last digits may overlap those before them; no token has fewer than four.
template <typename Digits>
void put_hex(std::string_view token, std::string& out) {
  std::array<char, kHexBytesMax> bytes;
  const std::size_t last = token.size() - sizeof(Digits);
  for (std::size_t at = 0; at < last; at += sizeof(Digits))
    put_hex_pairs<Digits>(token, at, bytes.data());
  put_hex_pairs<Digits>(token, last, bytes.data());
  out.append(bytes.data(), token.size() / 2);
}

LYNXDB_INLINE void put_value(SlotKind kind, std::int64_t number, std::string_view token,
                             SlotData& data) {
  if (kind == SlotKind::kText) {
    data.texts.values.emplace_back(token.data(), token.size());
  } else if (is_hex(kind)) {
    token.size() < 8 ? put_hex<std::uint32_t>(token, data.bytes)
                     : put_hex<std::uint64_t>(token, data.bytes);
  } else if (!is_reference(kind)) {
    data.numbers.push_back(number);
  }
}

std::optional<std::uint32_t> Builder::template_of(const std::string& encoded) {
  const auto found = template_by_encoding_.find(encoded);
  if (found != template_by_encoding_.end()) return found->second;
  constexpr std::size_t kWholeRow = 16;  // The template of rows that are kept whole has room, too.
  if (template_by_encoding_.size() >= templates_max_ ||
      draft_.templates.size() + encoded.size() > kTemplateBytesMax - kWholeRow)
    return std::nullopt;
  const auto number = static_cast<std::uint32_t>(template_by_encoding_.size());
  template_by_encoding_.emplace(encoded, number);
  draft_.templates += encoded;
  return number;
}

// A row that fits no template is one slot of text.
bool Builder::add_whole(std::string_view text) {
  ++whole_rows_;
  if (whole_rows_ > 64 && whole_rows_ > draft_.codes.size() / kRowsPerTemplateMin) return false;
  const auto [found, is_new] =
      slot_by_key_.emplace("whole", static_cast<std::uint32_t>(draft_.slots.size()));
  if (is_new) draft_.slots.push_back({{SlotKind::kText, 0, 0}, {}});
  const std::string encoded = whole_row_template(found->second);
  const auto number = template_by_encoding_.emplace(
      encoded, static_cast<std::uint32_t>(template_by_encoding_.size()));
  if (number.second) draft_.templates += encoded;
  draft_.slots[found->second].data.texts.values.push_back(text);
  draft_.codes.push_back(number.first->second);
  return true;
}

bool Builder::add_known(std::string_view text, std::size_t row) {
  const auto number = matcher_.match(text, row);
  if (!number) return false;
  draft_.codes.push_back(*number);
  for (const TemplateMatcher::Value& value : matcher_.values()) {
    put_value(value.kind, value.number, value.token, draft_.slots[value.slot].data);
  }
  return true;
}

bool Builder::add(std::string_view text, std::size_t row) {
  text_bytes_ += text.size();
  if (add_known(text, row)) return true;
  const std::vector<Piece>* pieces = parser_.parse(text, row);
  if (pieces == nullptr) return add_whole(text);
  scratch_.clear();
  row_slots_.clear();
  base::put_varint(pieces->size() + 1, scratch_);
  std::size_t end = 0;
  for (const Piece& piece : *pieces) {
    const std::optional<std::uint32_t> slot = slot_of(piece);
    if (!slot) return add_whole(text);
    row_slots_.push_back(*slot);
    base::put_string(text.substr(end, piece.token.begin - end), scratch_);
    base::put_varint(*slot + 1, scratch_);
    end = piece.token.end;
  }
  base::put_string(text.substr(end), scratch_);
  base::put_varint(0, scratch_);
  const std::optional<std::uint32_t> number = template_of(scratch_);
  if (!number) return add_whole(text);
  draft_.codes.push_back(*number);
  for (std::size_t i = 0; i < pieces->size(); ++i) {
    const auto& [spec, token, context] = (*pieces)[i];
    put_value(spec.kind, token.number, text.substr(token.begin, token.end - token.begin),
              draft_.slots[row_slots_[i]].data);
  }
  matcher_.learn(*number, text, *pieces, row_slots_);
  return true;
}

// --- Templates to bytes --------------------------------------------------------------------------

EncodedTemplates Builder::encode(Strings texts, bool inner_dictionary, Compression compression) {
  draft_.template_count = template_by_encoding_.size();
  drop_rare_templates(draft_, texts);
  if (inner_dictionary)
    for (TemplateDraft::Slot& slot : draft_.slots) store_repeated_ids_as_text(slot, compression);
  EncodedTemplates result;
  std::string& out = result.bytes;
  base::put_varint(text_bytes_, out);
  base::put_varint(draft_.slots.size(), out);
  for (const TemplateDraft::Slot& slot : draft_.slots) {
    base::put_fixed(static_cast<std::uint8_t>(slot.spec.kind), out);
    base::put_fixed(slot.spec.size, out);
    result.has_upper_hex |= slot.spec.kind == SlotKind::kUpperHex;
    if (!is_reference(slot.spec.kind)) continue;
    auto& used = result.used_siblings;
    const auto found = std::find(used.begin(), used.end(), slot.spec.sibling);
    base::put_varint(static_cast<std::uint64_t>(found - used.begin()), out);
    if (found == used.end()) used.push_back(slot.spec.sibling);
  }
  base::put_varint(draft_.template_count, out);
  put_compressed(draft_.templates, compression, out);
  put_codes(draft_.codes, out);
  for (const TemplateDraft::Slot& slot : draft_.slots) {
    if (!is_reference(slot.spec.kind)) {
      result.slot_values += slot.data.count(slot.spec);
      put_slot(slot.spec, slot.data, inner_dictionary, compression, out);
    }
  }
  return result;
}

// --- Choice --------------------------------------------------------------------------------------

std::optional<EncodedTemplates> encode(Strings values, const TemplateRules& rules,
                                       const Siblings& siblings, bool inner_dictionary,
                                       Compression compression) {
  const std::size_t templates_max =
      std::min<std::size_t>(kTemplatesMax - 1, values.size() / kRowsPerTemplateMin + 4);
  Builder builder(rules, siblings, templates_max);
  for (std::size_t row = 0; row < values.size(); ++row) {
    prefetch_text(values, row);
    if (!builder.add(values[row], row)) return std::nullopt;
  }
  return builder.encode(values, inner_dictionary, compression);
}

// Of a part of the strings, if it gets clearly smaller. Templates take longer to read than blocks,
// and the more so the more values they have: each must save a byte.
std::optional<EncodedTemplates> encode_sample(Strings values, std::size_t sample_rows,
                                              const TemplateRules& rules, const Siblings& siblings,
                                              bool inner_dictionary, Compression compression) {
  const std::size_t begin = (values.size() - sample_rows) / 2;
  const Strings sample = values.subspan(begin, sample_rows);
  std::vector<std::uint32_t> rows;
  for (std::size_t i = 0; i < sample.size(); ++i) {
    rows.push_back(static_cast<std::uint32_t>(siblings.row(begin + i)));
  }
  auto templates = encode(sample, rules, {siblings.columns, rows}, inner_dictionary, compression);
  if (!templates) return std::nullopt;
  std::string blocks;
  put_text_blocks(sample, compression, blocks);
  const std::size_t saved_min = std::max(blocks.size() / 10, templates->slot_values);
  if (templates->bytes.size() + saved_min >= blocks.size()) return std::nullopt;
  return templates;
}

std::optional<EncodedTemplates> encode_if_it_pays(Strings values, std::size_t text_bytes,
                                                  const TemplateRules& rules,
                                                  const Siblings& siblings, bool inner_dictionary,
                                                  Compression compression) {
  constexpr std::size_t kSampleRowsMin = 256;
  const std::size_t sample_rows = std::min(
      values.size(),
      std::clamp(kSampleBytes / (text_bytes / values.size() + 1), kSampleRowsMin, kSampleRows));
  auto sample = encode_sample(values, sample_rows, rules, siblings, inner_dictionary, compression);
  if (!sample || sample_rows == values.size()) return sample;
  return encode(values, rules, siblings, inner_dictionary, compression);
}

}  // namespace

std::optional<EncodedTemplates> encode_templates(Strings values, const Siblings& siblings,
                                                 bool inner_dictionary, Compression compression,
                                                 TemplateMemory* memory, bool takes_upper_hex) {
  constexpr std::size_t kRowsMin = 16;
  if (values.size() < kRowsMin) return std::nullopt;
  std::size_t text_bytes = 0;
  for (const std::string_view value : values) text_bytes += value.size();
  if (text_bytes > kTextBytesMax) return std::nullopt;
  const TextsLook look = memory == nullptr ? TextsLook() : look_of_texts(values, siblings);
  if (const auto* lesson =
          memory == nullptr ? nullptr : memory->recall(look, values.size(), text_bytes)) {
    if (!lesson->rules) return std::nullopt;
    auto again = encode(values, *lesson->rules, siblings, inner_dictionary, compression);
    if (again && lesson->holds_for(text_bytes, again->bytes.size())) return again;
  }
  TemplateRules rules = learn_rules(values, siblings, takes_upper_hex);
  auto templates =
      encode_if_it_pays(values, text_bytes, rules, siblings, inner_dictionary, compression);
  if (memory != nullptr) {
    memory->keep({.rules = templates ? std::optional(std::move(rules)) : std::nullopt,
                  .look = look,
                  .values = values.size(),
                  .text_bytes = text_bytes,
                  .encoded_bytes = templates ? templates->bytes.size() : 0});
  }
  return templates;
}

}  // namespace lynxdb::segment
