#include "storage/segment/encoding/texts.h"

#include <algorithm>
#include <bit>
#include <numeric>
#include <utility>

#include "storage/segment/encoding/limits.h"
#include "storage/segment/encoding/row_places.h"
#include "storage/segment/encoding/template_layout.h"
#include "storage/segment/encoding/template_memory.h"
#include "storage/segment/encoding/template_tokens.h"

namespace lynxdb::segment {
namespace {

constexpr std::uint8_t kBlocks = 0;
constexpr std::uint8_t kDictionary = 1;
constexpr std::uint8_t kTemplates = 2;
constexpr std::uint8_t kSerials = 3;
constexpr std::uint8_t kSplitTemplates = 4;
// Entries up to this size stay in the head of a split chunk, where they decide searches.
constexpr std::size_t kHeadDictionaryBytes = 4096;

using Strings = std::span<const std::string_view>;

bool put_serials(Strings values, const TextOptions& options, std::string& out) {
  const auto serials = encode_serial_texts(values, options.compression, *options.version);
  if (!serials) return false;
  out.push_back(static_cast<char>(kSerials));
  out += *serials;
  return true;
}

bool put_templates(Strings values, const TextOptions& options, TextForms forms, std::string& out) {
  const std::optional<EncodedTemplates> templates = encode_templates(
      values, options.siblings, forms.dictionary, options.compression, options.memory);
  if (!templates) return false;
  out.push_back(static_cast<char>(kSplitTemplates));
  out += templates->bytes;
  if (options.used_siblings != nullptr) *options.used_siblings = templates->used_siblings;
  options.version->require(ChunkVersion::kCompact);
  return true;
}

// A template could only keep it whole.
bool is_random_word(std::string_view text) {
  const Word word = word_at(text, 0);
  if (word.end != text.size() || (word.classes & kDigitChar) == 0) return false;
  const std::optional<Token> token = token_in(text, word);
  return token && token->kind == SlotKind::kText;
}

void put_blocks_or_templates(Strings values, const TextOptions& options, TextForms forms,
                             std::string& out) {
  const bool may_be_serial = forms.is_outermost() && !values.empty();
  const bool is_likely_serial = may_be_serial && is_random_word(values.front());
  if (is_likely_serial && put_serials(values, options, out)) return;
  if (forms.templates && put_templates(values, options, forms, out)) return;
  if (may_be_serial && !is_likely_serial && put_serials(values, options, out)) return;
  out.push_back(static_cast<char>(kBlocks));
  put_text_blocks(values, options.compression, out);
}

void put_dictionary(const DistinctTexts& distinct, TextForms forms, const TextOptions& outer,
                    std::string& out) {
  out.push_back(static_cast<char>(kDictionary));
  base::put_varint(distinct.entries.size(), out);
  const NumberUse use = forms.is_outermost() ? NumberUse::kScanned : NumberUse::kRendered;
  forms.dictionary = false;
  TextOptions options;
  options.compression = outer.compression;
  options.version = outer.version;
  if (outer.memory != nullptr) options.memory = &outer.memory->of_entries();
  put_blocks_or_templates(distinct.entries, options, forms, out);
  put_codes(distinct.codes, out, {outer.version, use});
}

std::vector<std::uint32_t> places(Stretch stretch) {
  std::vector<std::uint32_t> result(stretch.size());
  std::iota(result.begin(), result.end(), static_cast<std::uint32_t>(stretch.begin));
  return result;
}

// Encodes a few stretches of the strings to tell the size of all.
std::size_t estimated_bytes(Strings values, const TextOptions& outer, const Siblings& siblings,
                            TextForms forms) {
  constexpr std::size_t kStretches = 4;
  constexpr std::size_t kStretchRows = 256;
  std::vector<std::string_view> sample;
  std::vector<std::uint32_t> rows;
  for (std::size_t i = 0; i < kStretches; ++i) {
    const std::size_t begin = values.size() * i / kStretches;
    const std::size_t end = std::min(begin + kStretchRows, values.size() * (i + 1) / kStretches);
    for (std::size_t row = begin; row < end; ++row) {
      sample.push_back(values[row]);
      rows.push_back(static_cast<std::uint32_t>(siblings.row(row)));
    }
  }
  VersionTracker version;
  const TextOptions options{.compression = outer.compression,
                            .siblings = {siblings.columns, rows, siblings.names},
                            .version = &version};
  std::string bytes;
  put_blocks_or_templates(sample, options, forms, bytes);
  return bytes.size() * values.size() / sample.size();
}

// Filters and groups work on a dictionary's codes, so it is always taken where it halves the
// strings. Otherwise sizes decide.
bool takes_dictionary(Strings values, const DistinctTexts& distinct, const TextOptions& options,
                      TextForms forms) {
  const std::size_t entries = distinct.entries.size();
  if (entries <= (values.size() + 1) / 2) return true;
  if (entries > values.size() / 4 * 3) return false;
  const std::size_t plain = estimated_bytes(values, options, options.siblings, forms);
  forms.dictionary = false;
  const std::size_t codes = values.size() * std::bit_width(entries - 1) / 8;
  if (codes > plain + plain / 10) return false;
  const std::size_t coded = estimated_bytes(distinct.entries, options, {}, forms) + codes;
  return coded <= plain + plain / 10;
}

}  // namespace

void put_texts(Strings values, const std::optional<DistinctTexts>& distinct,
               const TextOptions& options, std::string& out) {
  if (distinct && takes_dictionary(values, *distinct, options, {})) {
    put_dictionary(*distinct, {}, options, out);
  } else {
    put_blocks_or_templates(values, options, {}, out);
  }
}

void put_inner_texts(Strings values, TextForms forms, Compression compression,
                     VersionTracker* version, std::string& out) {
  TextOptions options;
  options.version = version;
  options.compression = compression;
  if (forms.dictionary) {
    if (const auto distinct = distinct_texts(values);
        distinct && takes_dictionary(values, *distinct, options, forms)) {
      return put_dictionary(*distinct, forms, options, out);
    }
  }
  put_blocks_or_templates(values, options, forms, out);
}

Result<Texts> Texts::parse(ChunkInput& in, std::size_t count, TextForms forms,
                           std::size_t siblings) {
  Texts result;
  const auto form = in.fixed<std::uint8_t>();
  if (in.failed()) return corrupt("strings end early");
  if (form == kBlocks) {
    result.blocks_ = TRY(TextBlocks::parse(in, count));
    return result;
  }
  if (form == kDictionary && forms.dictionary) {
    const std::uint64_t size = in.varint();
    if (in.failed() || size > count) return corrupt("a dictionary of impossible size");
    forms.dictionary = false;
    const std::size_t first = in.next_payload();
    result.entries_ =
        std::make_shared<Texts>(TRY(parse(in, static_cast<std::size_t>(size), forms, 0)));
    in.keep_in_head(first, kHeadDictionaryBytes);
    result.codes_ = TRY(Codes::parse(in, count, size));
    result.entry_count_ = static_cast<std::size_t>(size);
    return result;
  }
  if ((form == kTemplates || form == kSplitTemplates) && forms.templates) {
    const TableForm table = form == kTemplates ? TableForm::kInline : TableForm::kSplit;
    result.templates_ = std::make_shared<Templates>(
        TRY(Templates::parse(in, count, forms.dictionary, siblings, table)));
    return result;
  }
  if (form == kSerials && forms.is_outermost()) {
    result.serials_ = std::make_shared<SerialTexts>(TRY(SerialTexts::parse(in, count)));
    return result;
  }
  return corrupt("unknown form of strings");
}

Alphabet Texts::alphabet() const {
  if (blocks_) return blocks_->alphabet();
  if (serials_ != nullptr) return serials_->alphabet();
  return entries_ != nullptr ? entries_->alphabet() : kAnyAlphabet;
}

bool Texts::has_optional_parts() const {
  return templates_ != nullptr && templates_->layout().has_optional_parts;
}

Result<TextValues> Texts::dictionary() const { return entries_->all({}); }

Result<TextValues> Texts::all(const Siblings& siblings) const {
  if (keeps_all()) return kept_->texts;
  if (blocks_) return blocks_->all();
  if (serials_ != nullptr) return serials_->all();
  if (templates_ != nullptr) return templates_->all(siblings);
  const TextValues entries = TRY(dictionary());
  return entries.at(TRY(codes_->all()));
}

// Decodes no more entries than the rows use, unless these are so many that finding out which costs
// more.
Result<TextValues> Texts::at(std::span<const std::uint32_t> rows, const Siblings& siblings) const {
  if (std::optional<TextValues> kept = kept_at(rows)) return *std::move(kept);
  if (blocks_) return blocks_->at(rows);
  if (serials_ != nullptr) return serials_->at(rows);
  if (templates_ != nullptr) return templates_->at(rows, siblings);
  std::vector<std::uint32_t> codes = TRY(codes_->at(rows));
  const bool most = rows.size() >= std::max(codes_->size() / 16, entry_count_ / 6);
  const TextValues entries =
      TRY(most ? dictionary() : entries_->at(renumber(codes, entry_count_), {}));
  return entries.at(codes);
}

std::optional<TextValues> Texts::kept_at(std::span<const std::uint32_t> rows) const {
  if (kept_ == nullptr) return std::nullopt;
  if (keeps_all()) return kept_->texts.at(rows);
  const auto found = places_in(kept_->positions, rows);
  return found ? std::optional(kept_->texts.at(*found)) : std::nullopt;
}

Result<TextHits> Texts::hits_in_blocks(const LiteralQuery& query, Stretch stretch,
                                       Crossings crossings) const {
  if (keeps_all())
    return query.hits_of(std::span(kept_->texts.values).subspan(stretch.begin, stretch.size()),
                         crossings);
  if (stretch.size() < blocks_->size() / 2)
    return query.hits_of(TRY(blocks_->at(places(stretch))).values, crossings);
  TextHits hits;
  const auto search = [&](Strings values, std::size_t first) {
    const std::size_t begin = std::max(first, stretch.begin);
    const std::size_t end = std::min(first + values.size(), stretch.end);
    if (begin >= end) return;
    const TextHits some = query.hits_of(values.subspan(begin - first, end - begin), crossings);
    if (some.text.empty()) return;
    if (hits.text.empty()) hits = TextHits::zeros(stretch.size());
    std::ranges::copy(some.text, &hits.text[begin - stretch.begin]);
    std::ranges::copy(some.json, &hits.json[begin - stretch.begin]);
  };
  kept_ = std::make_shared<const Kept>(Kept{TRY(blocks_->all(search)), {}});
  return hits;
}

Result<TextHits> Texts::hits_of_few(const LiteralQuery& query, Stretch stretch,
                                    Crossings crossings) const {
  const TextValues texts = TRY(at(stretch.only, {}));
  if (kept_ == nullptr)
    kept_ = std::make_shared<const Kept>(Kept{texts, {stretch.only.begin(), stretch.only.end()}});
  const TextHits few = query.hits_of(texts.values, crossings);
  if (!few.any()) return TextHits::none();
  TextHits hits = TextHits::zeros(stretch.size());
  for (std::size_t i = 0; i < stretch.only.size(); ++i) {
    hits.text[stretch.only[i] - stretch.begin] = few.text[i];
    hits.json[stretch.only[i] - stretch.begin] = few.json[i];
  }
  return hits;
}

// One entry may stand for many rows, so those that their templates leave in doubt are built.
Result<TextHits> Texts::hits_of_entries(const LiteralQuery& query, Crossings crossings) const {
  constexpr std::size_t kSearchedEntriesLeast = 128;
  if (entries_->templates_ != nullptr && !entries_->keeps_all() &&
      entry_count_ >= kSearchedEntriesLeast && (crossings.entering | crossings.leaving) == 0) {
    TextHits hits = TRY(entries_->templates_->hits(query, {0, entry_count_}, {}, {}));
    std::vector<std::uint32_t> in_doubt;
    for (std::uint32_t i = 0; i < hits.text.size(); ++i)
      if (hits.text[i] == kMayHold || hits.json[i] == kMayHold) in_doubt.push_back(i);
    if (in_doubt.empty()) return hits;
    if (in_doubt.size() <= entry_count_ / 4) {
      const TextHits built = query.hits_of(TRY(entries_->at(in_doubt, {})).values);
      for (std::size_t i = 0; i < in_doubt.size(); ++i) {
        hits.text[in_doubt[i]] = built.text.empty() ? 0 : built.text[i];
        hits.json[in_doubt[i]] = built.json.empty() ? 0 : built.json[i];
      }
      return hits;
    }
  }
  if (!entries_->keeps_all())
    entries_->kept_ = std::make_shared<const Kept>(Kept{TRY(dictionary()), {}});
  return query.hits_of(entries_->kept_->texts.values, crossings);
}

Result<TextHits> Texts::hits(const LiteralQuery& query, Stretch stretch,
                             std::span<const TextHits* const> siblings,
                             std::span<const std::uint32_t> rows, Crossings crossings) const {
  if (!query.may_touch(alphabet(), crossings)) return TextHits::none();
  // A search of so few entries costs less than reading codes, which it mostly makes needless.
  constexpr std::size_t kFewEntries = 256;
  const std::size_t many_entries = entry_count_ > kFewEntries ? entry_count_ : 0;
  if (!stretch.only.empty() && (blocks_ || serials_ || many_entries > 4 * stretch.only.size()))
    return hits_of_few(query, stretch, crossings);
  if (blocks_) return hits_in_blocks(query, stretch, crossings);
  if (templates_ != nullptr) return templates_->hits(query, stretch, siblings, rows);
  if (serials_ != nullptr && (crossings.entering | crossings.leaving) == 0) {
    const std::vector<std::uint32_t> few = TRY(serials_->candidates(query, stretch));
    if (few.empty()) return TextHits::none();
    return hits_of_few(query, {stretch.begin, stretch.end, few}, crossings);
  }
  if (serials_ != nullptr || many_entries > stretch.size())
    return query.hits_of(TRY(at(places(stretch), {})).values, crossings);
  const TextHits entries = TRY(hits_of_entries(query, crossings));
  if (!entries.any()) return TextHits::none();
  // Picking a code costs about as much as unpacking so many.
  constexpr std::size_t kCodesPerPicked = 8;
  const bool picks = stretch.size() * kCodesPerPicked < stretch.end;
  const std::vector<std::uint32_t> decoded =
      TRY(picks ? codes_->at(places(stretch)) : codes_->first(stretch.end));
  const auto codes = std::span(decoded).subspan(picks ? 0 : stretch.begin, stretch.size());
  TextHits hits = entries.of_codes(codes);
  return hits.any() ? std::move(hits) : TextHits::none();
}

}  // namespace lynxdb::segment
