#include <algorithm>
#include <string>

#include "storage/segment/encoding/codes.h"
#include "storage/segment/encoding/json_members.h"
#include "storage/segment/encoding/limits.h"
#include "storage/segment/encoding/prefetch.h"
#include "storage/segment/encoding/template_draft.h"
#include "storage/segment/encoding/template_matcher.h"
#include "storage/segment/encoding/template_memory.h"
#include "storage/segment/encoding/template_parser.h"
#include "storage/segment/encoding/template_rules.h"
#include "storage/segment/encoding/template_slots.h"
#include "storage/segment/encoding/templates.h"
#include "storage/segment/encoding/text_blocks.h"

namespace lynxdb::segment {
namespace {

using Strings = std::span<const std::string_view>;

struct TemplateOptions {
  Siblings siblings;
  bool inner_dictionary = false;
  Compression compression = Compression::kNone;
};

struct EncodedDraft : EncodedTemplates {
  std::size_t templates = 0;
  std::size_t searched_bytes = 0;  // Of the table and the slots of text, which a search may read.
};

// --- Templates to bytes --------------------------------------------------------------------------

void put_specs(std::span<const FilledSlot> slots, EncodedDraft& result) {
  std::string& out = result.bytes;
  std::vector<std::uint32_t>& used = result.used_siblings;
  base::put_varint(slots.size(), out);
  for (const auto& [spec, data] : slots) {
    out.push_back(static_cast<char>(static_cast<std::uint8_t>(spec.kind) |
                                    (spec.is_relative ? kRelativeFlag : 0)));
    base::put_fixed(spec.size, out);
    if (!spec.needs_sibling()) continue;
    const auto found = std::ranges::find(used, spec.sibling);
    base::put_varint(static_cast<std::uint64_t>(found - used.begin()), out);
    if (found == used.end()) used.push_back(spec.sibling);
  }
}

// `texts` and the rows of `options.siblings` are those of the draft.
EncodedDraft encode_draft(const TemplateDraft& draft, Strings texts,
                          const TemplateOptions& options) {
  FilledTemplates filled = fill_slots(draft, texts, options.siblings);
  VersionTracker version;  // No form needs more than the split table does.
  if (options.inner_dictionary)
    for (FilledSlot& slot : filled.slots) store_repeated_ids_as_text(slot, options.compression);
  EncodedDraft result;
  result.templates = filled.table.sizes.size();
  std::string& out = result.bytes;
  std::size_t text_bytes = 0;
  for (const std::string_view text : texts) text_bytes += text.size();
  base::put_varint(text_bytes, out);
  put_specs(filled.slots, result);
  put_template_table(filled.table, options.compression, out);
  result.searched_bytes = out.size();
  // Every query of a column decodes its dictionary, and a small one has few bytes to save.
  constexpr std::size_t kLargeDictionary = 8192;
  const bool are_few_entries = !options.inner_dictionary && texts.size() < kLargeDictionary;
  VersionTracker* const of_numbers = are_few_entries ? nullptr : &version;
  put_codes(filled.codes, out, {of_numbers, NumberUse::kScanned});
  for (const auto& [spec, data] : filled.slots) {
    if (is_reference(spec.kind)) continue;
    result.slot_values += data.count(spec);
    const std::size_t before = out.size();
    put_slot(spec, data, options.inner_dictionary, options.compression, of_numbers, out);
    if (spec.kind == SlotKind::kText) result.searched_bytes += out.size() - before;
  }
  return result;
}

// --- Rows to templates ---------------------------------------------------------------------------

// One row in so many may fit no template.
constexpr std::size_t kRowsPerOddRow = 4;

bool are_too_many_whole(std::size_t whole_rows, std::size_t rows) {
  constexpr std::size_t kAlwaysAllowed = 64;
  return whole_rows > kAlwaysAllowed && whole_rows > rows / kRowsPerOddRow;
}

class Builder {
 public:
  Builder(Strings texts, const TemplateRules& rules, const TemplateOptions& options)
      : texts_(texts),
        options_(options),
        parser_(rules, options.siblings),
        matcher_(rules, options.siblings),
        draft_(kTemplatesMax - 1) {}  // One is left for rows that are kept whole.

  // Of `count` texts from `begin` on. Nullopt when they have too little in common. What it learns
  // serves the next call.
  std::optional<EncodedDraft> encode(std::size_t begin, std::size_t count);

 private:
  // False if the row fits no template.
  bool add(std::string_view text, std::size_t row);

  const Strings texts_;
  const TemplateOptions& options_;
  TemplateParser parser_;
  TemplateMatcher matcher_;
  TemplateDraft draft_;
  std::vector<DraftValue> values_;
};

bool Builder::add(std::string_view text, std::size_t row) {
  if (const auto number = matcher_.match(text, row)) {
    draft_.add_row(*number, text, matcher_.values());
    return true;
  }
  const std::vector<Piece>* pieces = parser_.parse(text, row);
  const auto number = pieces == nullptr ? std::nullopt : draft_.template_of(text, *pieces);
  if (!number) return false;
  values_.clear();
  for (const Piece& piece : *pieces)
    if (!is_reference(piece.spec.kind)) values_.push_back(draft_value(piece.token));
  draft_.add_row(*number, text, values_);
  matcher_.learn(*number, text, *pieces);
  return true;
}

std::optional<EncodedDraft> Builder::encode(std::size_t begin, std::size_t count) {
  draft_.forget_rows();
  std::size_t whole_rows = 0;
  for (std::size_t row = begin; row < begin + count; ++row) {
    prefetch_text(texts_, row);
    if (add(texts_[row], row)) continue;
    if (are_too_many_whole(++whole_rows, row - begin)) return std::nullopt;
    draft_.add_whole_row(texts_[row]);
  }
  if (count == texts_.size()) return encode_draft(draft_, texts_, options_);
  std::vector<std::uint32_t> rows(count);
  for (std::size_t i = 0; i < count; ++i)
    rows[i] = static_cast<std::uint32_t>(options_.siblings.row(begin + i));
  TemplateOptions of_part = options_;
  of_part.siblings.rows = rows;
  return encode_draft(draft_, texts_.subspan(begin, count), of_part);
}

std::optional<EncodedDraft> encode_members(Strings texts, const TemplateOptions& options) {
  std::optional<MemberTemplate> members = MemberTemplate::learn(texts, options.siblings);
  if (!members) return std::nullopt;
  TemplateDraft draft(1);
  const auto number = draft.template_of(members->example(), members->pieces());
  if (!number) return std::nullopt;
  std::size_t whole_rows = 0;
  for (std::size_t row = 0; row < texts.size(); ++row) {
    prefetch_text(texts, row);
    if (members->match(texts[row], row))
      draft.add_row(*number, texts[row], members->values());
    else if (are_too_many_whole(++whole_rows, row))
      return std::nullopt;
    else
      draft.add_whole_row(texts[row]);
  }
  return encode_draft(draft, texts, options);
}

// --- Choice --------------------------------------------------------------------------------------

// Templates take longer to read than blocks, and the more so the more values they have: each must
// save a byte. They must also save a tenth. Learning one takes several times as long as compressing
// its row, so a sample must save up to half more, by the share of its rows that bring a new one.
// Texts that are mostly ids and numbers need save nothing, because a search then reads little.
bool pays(const EncodedDraft& draft, std::size_t rows, bool is_sample, std::size_t blocks_bytes) {
  if (draft.searched_bytes < blocks_bytes / 4 &&
      draft.bytes.size() <= blocks_bytes + blocks_bytes / 50)
    return true;
  const std::size_t percent = 10 + (is_sample ? 50 * draft.templates / rows : 0);
  const std::size_t saved_min = std::max(blocks_bytes * percent / 100, draft.slot_values);
  return draft.bytes.size() + saved_min < blocks_bytes;
}

std::optional<EncodedDraft> encode_if_it_pays(Strings texts, std::size_t text_bytes,
                                              const TemplateRules& rules,
                                              const TemplateOptions& options) {
  constexpr std::size_t kSampleRowsMin = 128;
  constexpr std::size_t kSampleRowsMax = 1024;
  constexpr std::size_t kSampleBytes = std::size_t{512} << 10U;
  const std::size_t first_rows =
      std::clamp(kSampleBytes / (text_bytes / texts.size() + 1), kSampleRowsMin, kSampleRowsMax);
  Builder builder(texts, rules, options);
  // Templates gain with the rows that share them, so a near miss gets a second, larger sample.
  for (const std::size_t wanted : {first_rows, 4 * first_rows}) {
    const std::size_t rows = 2 * wanted > texts.size() ? texts.size() : wanted;
    const std::size_t begin = (texts.size() - rows) / 2;
    std::optional<EncodedDraft> sample = builder.encode(begin, rows);
    if (!sample) break;
    std::string blocks;
    put_text_blocks(texts.subspan(begin, rows), options.compression, blocks);
    if (pays(*sample, rows, rows < texts.size(), blocks.size()))
      return rows == texts.size() ? std::move(sample) : builder.encode(0, texts.size());
    const bool are_shared = 10 * sample->templates < 9 * rows;
    if (rows == texts.size() || !are_shared || sample->bytes.size() >= blocks.size()) break;
  }
  return std::nullopt;
}

}  // namespace

std::optional<EncodedTemplates> encode_templates(Strings values, const Siblings& siblings,
                                                 bool inner_dictionary, Compression compression,
                                                 TemplateMemory* memory) {
  constexpr std::size_t kRowsMin = 16;
  if (values.size() < kRowsMin) return std::nullopt;
  std::size_t text_bytes = 0;
  for (const std::string_view value : values) text_bytes += value.size();
  if (text_bytes > kTextBytesMax) return std::nullopt;
  const TemplateOptions options{siblings, inner_dictionary, compression};
  if (auto of_members = encode_members(values, options)) return of_members;
  const TextsLook look = memory == nullptr ? TextsLook() : look_of_texts(values, siblings);
  if (const auto* lesson =
          memory == nullptr ? nullptr : memory->recall(look, values.size(), text_bytes)) {
    if (!lesson->rules) return std::nullopt;
    auto again = Builder(values, *lesson->rules, options).encode(0, values.size());
    if (again && lesson->holds_for(text_bytes, again->bytes.size())) return again;
  }
  TemplateRules rules = learn_rules(values, siblings);
  auto templates = encode_if_it_pays(values, text_bytes, rules, options);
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
