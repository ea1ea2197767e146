#include "storage/segment/encoding/text_windows.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <map>
#include <numeric>
#include <utility>

#include "platform/base/stop_scope.h"
#include "storage/segment/chunk_body.h"
#include "storage/segment/encoding/limits.h"
#include "storage/segment/encoding/row_places.h"
#include "storage/segment/encoding/template_layout.h"
#include "storage/segment/encoding/template_renderer.h"

namespace lynxdb::segment {
namespace {

// The bytes that values of a slot are written with; empty when its kind does not tell.
std::string_view bytes_of_kind(SlotKind kind) {
  switch (kind) {
    case SlotKind::kInteger:
    case SlotKind::kPadded:
      return "0123456789";
    case SlotKind::kDecimal:
    case SlotKind::kSameDecimal:
    case SlotKind::kAddress:
      return "0123456789.";
    case SlotKind::kHex:
      return "0123456789abcdef";
    case SlotKind::kUpperHex:
      return "0123456789ABCDEF";
    case SlotKind::kTime:
    case SlotKind::kSameTime:
      return "0123456789.:-TZ";
    case SlotKind::kClock:
    case SlotKind::kCommaClock:
      return "0123456789.,:";
    default:
      return {};
  }
}

constexpr std::size_t kTemplatesPerLook = 64;  // At the clock.
// With fewer templates or entries, reading which are used costs more than looking at all.
constexpr std::size_t kManyChoices = 128;

bool shows_slot(const TemplatePart& part) { return part.slot != 0 && !part.skipped; }

// Whether the effect of their alphabet saves reading the texts.
bool suffices(const TextEffect& rough, const Texts& texts) {
  return !rough.holds_match && texts.alphabet() != kAnyAlphabet;
}

// The sibling whose text is all that a window shows.
std::optional<std::size_t> only_sibling(const TemplateParts& window,
                                        std::span<const SlotSpec> specs) {
  const auto has_literal = [](const TemplatePart& part) { return !part.literal.empty(); };
  if (std::ranges::count_if(window, shows_slot) != 1 || std::ranges::any_of(window, has_literal))
    return std::nullopt;
  const SlotSpec& spec = specs[std::ranges::find_if(window, shows_slot)->slot - 1];
  if (spec.kind != SlotKind::kSameText) return std::nullopt;
  return spec.sibling;
}

// Leaves only those skipped slots in the windows whose values are read for other windows. Where
// values are `picked` one by one, there are none.
void drop_unread_slots(std::span<TemplateParts> windows, std::span<const SlotSpec> specs,
                       bool picked) {
  std::vector<bool> is_read(specs.size() + 1);
  for (const TemplateParts& window : windows)
    for (const TemplatePart& part : window)
      if (shows_slot(part) && !is_reference(specs[part.slot - 1].kind))
        is_read[part.slot] = !picked;
  for (TemplateParts& window : windows) {
    for (TemplatePart& part : window)
      if (part.skipped && !is_read[part.slot]) part = {.literal = part.literal};
    std::erase_if(window,
                  [](const TemplatePart& part) { return part.slot == 0 && part.literal.empty(); });
  }
}

// The places in `templates` of those that are `wanted`.
std::vector<std::uint32_t> places_of_wanted(std::span<const std::uint32_t> templates,
                                            std::span<const std::uint8_t> wanted) {
  std::vector<std::uint32_t> places(templates.size());
  std::size_t count = 0;
  for (std::size_t i = 0; i < templates.size(); ++i) {
    places[count] = static_cast<std::uint32_t>(i);
    count += wanted[templates[i]];
  }
  places.resize(count);
  return places;
}

std::vector<std::uint32_t> picked(std::span<const std::uint32_t> from,
                                  std::span<const std::uint32_t> places) {
  std::vector<std::uint32_t> result(places.size());
  for (std::size_t i = 0; i < places.size(); ++i) result[i] = from[places[i]];
  return result;
}

// Gives texts that were met a short while ago the entry that they got then.
class RecentEntries {
 public:
  explicit RecentEntries(std::vector<std::string_view>& entries) : entries_(entries) {}

  // Behind `text`, kRenderSlack bytes can be read.
  std::uint32_t code_of(std::string_view text) {
    const auto code = static_cast<std::uint32_t>(entries_.size());
    if (text.size() <= sizeof(Words) && credit_ > 0) {
      const Words words = words_of(text);
      std::uint64_t hash = 0;
      for (std::size_t i = 0; i < words.size(); ++i) hash += words[i] * kFactors[i];
      Recent& recent = recent_[(hash ^ hash >> 32U) * kFactors[0] >> (64U - kBits)];
      if (recent.words == words && recent.size == text.size()) {
        ++credit_;
        return recent.code;
      }
      recent = {words, static_cast<std::uint32_t>(text.size()), code};
      --credit_;
    }
    entries_.push_back(text);
    return code;
  }

 private:
  using Words = std::array<std::uint64_t, kRenderSlack / 8>;
  static constexpr unsigned kBits = 11;
  static constexpr Words kFactors = {0x9e3779b97f4a7c15, 0xc2b2ae3d27d4eb4f, 0x165667b19e3779f9,
                                     0x27d4eb2f165667c5};
  struct Recent {
    Words words{};
    std::uint32_t size = UINT32_MAX;
    std::uint32_t code = 0;
  };

  // The text, and zeros behind it.
  static Words words_of(std::string_view text) {
    static constexpr auto kMasks = [] {
      std::array<unsigned char, 2 * sizeof(Words)> masks{};
      std::fill_n(masks.begin(), sizeof(Words), 0xff);
      return masks;
    }();
    Words words;
    Words mask;
    std::memcpy(words.data(), text.data(), sizeof words);
    std::memcpy(mask.data(), kMasks.data() + sizeof mask - text.size(), sizeof mask);
    for (std::size_t i = 0; i < words.size(); ++i) words[i] &= mask[i];
    return words;
  }

  std::vector<std::string_view>& entries_;
  std::vector<Recent> recent_ = std::vector<Recent>(std::size_t{1} << kBits);
  std::size_t credit_ = std::size_t{1} << kBits;  // Texts that hardly repeat are not looked for.
};

}  // namespace

TextWindows::TextWindows(const Texts& texts, const MatchSieve& sieve, WindowSiblings& siblings,
                         std::optional<Numbers> positions)
    : texts_(texts),
      sieve_(sieve),
      automaton_(sieve.automaton()),
      siblings_(siblings),
      layout_(texts.template_layout()),
      positions_(std::move(positions)) {}

Result<> TextWindows::choose() {
  if (entries_ != nullptr || !templates_.empty()) return {};
  const std::size_t all = layout_ != nullptr ? layout_->templates.size() : texts_.dictionary_size();
  std::optional<Numbers> used;
  if (positions_ && all >= kManyChoices) {
    codes_ = TRY(codes());
    used = renumber(*codes_, all);
  }
  if (layout_ == nullptr) {
    entries_ = std::make_unique<TextWindows>(texts_.entries(), sieve_, siblings_, std::move(used));
    return {};
  }
  for (std::size_t i = 0; i < (used ? used->size() : all); ++i)
    templates_.push_back(layout_->templates[used ? (*used)[i] : i]);
  return {};
}

Result<TextWindows::Numbers> TextWindows::codes() {
  if (codes_) return *codes_;
  const Codes& stored = layout_ != nullptr ? layout_->codes : texts_.codes();
  if (layout_ == nullptr) return positions_ ? stored.at(*positions_) : stored.all();
  const std::span<const std::uint32_t> all =
      TRY(layout_->first_codes(positions_ ? positions_->back() + std::size_t{1} : stored.size()));
  return positions_ ? picked(all, *positions_) : Numbers(all.begin(), all.end());
}

Result<const TextValues*> TextWindows::plain_texts() {
  if (!plain_) plain_ = TRY(positions_ ? texts_.at(*positions_, {}) : texts_.all({}));
  return &*plain_;
}

Result<TextEffect> TextWindows::slot_effect(std::size_t slot) {
  const SlotSpec& spec = layout_->specs[slot];
  if (const std::string_view bytes = bytes_of_kind(spec.kind); !bytes.empty()) {
    TextEffect effect = effect_of_bytes(automaton_, bytes);
    if (is_hex(spec.kind)) effect.size_min = std::size_t{spec.size} * 2;
    return effect;
  }
  if (spec.kind == SlotKind::kText) {
    const Texts& values = layout_->values[slot]->texts();
    const TextEffect rough = effect_of_alphabet(automaton_, values.alphabet());
    const bool is_small = values.has_dictionary() && values.dictionary_size() < kManyChoices;
    if (!is_small && (positions_ || suffices(rough, values))) return rough;
    if (values.has_dictionary())
      return effect_of_texts(automaton_, TRY(values.dictionary()).values);
    slots_[slot] = TRY(layout_->values[slot]->all());
    return effect_of_texts(automaton_, slots_[slot].texts.values);
  }
  const TextEffect plain = TRY(siblings_.effect(spec.sibling));
  return spec.kind == SlotKind::kSameJson ? effect_in_json(automaton_, plain) : plain;
}

Result<> TextWindows::find_slot_effects() {
  if (!slot_effects_.empty()) return {};
  std::vector<bool> is_used(layout_->specs.size() + 1);
  for (const TemplateView parts : templates_) {
    TRY(layout_->literals.load(literals_of(parts)));
    for (const TemplatePart& part : parts) is_used[part.slot] = true;
  }
  std::vector<TextEffect> effects(layout_->specs.size());
  slots_.resize(effects.size());
  TRY(try_each(effects.size(), [&](std::size_t slot) -> Result<> {
    if (is_used[slot + 1]) effects[slot] = TRY(slot_effect(slot));
    return {};
  }));
  slot_effects_ = std::move(effects);
  return {};
}

Result<TextEffect> TextWindows::effect() {
  if (positions_ && positions_->empty()) return TextEffect();
  const bool is_plain = layout_ == nullptr && !texts_.has_dictionary();
  if (is_plain || texts_.dictionary_size() >= kManyChoices) {
    const TextEffect rough = effect_of_alphabet(automaton_, texts_.alphabet());
    if (suffices(rough, texts_)) return rough;
  }
  if (is_plain) return effect_of_texts(automaton_, TRY(plain_texts())->values);
  TRY(choose());
  if (entries_ != nullptr) return entries_->effect();
  TRY(find_slot_effects());
  TextEffect effect{.size_min = SIZE_MAX};
  std::size_t seen = 0;
  for (const TemplateView parts : templates_) {
    if (seen++ % kTemplatesPerLook == 0 && base::must_stop()) return stopped_decoding();
    effect.add(effect_of_template(sieve_, parts, slot_effects_));
  }
  return effect;
}

Result<CodedTexts> TextWindows::windows(std::span<const std::uint32_t> rows) {
  if (positions_ && positions_->empty()) return CodedTexts();
  if (layout_ == nullptr && !texts_.has_dictionary()) {
    const TextValues& texts = *TRY(plain_texts());
    CodedTexts coded{texts.values, Numbers(texts.values.size()), {texts.owner}};
    std::iota(coded.codes.begin(), coded.codes.end(), 0U);
    return coded;
  }
  TRY(choose());
  if (layout_ != nullptr) return template_windows(rows);
  CodedTexts coded = TRY(entries_->windows({}));
  if (coded.entries.size() == 1)
    coded.codes.assign(positions_ ? positions_->size() : texts_.codes().size(), 0);
  else
    coded.codes = picked(coded.codes, TRY(codes()));
  return coded;
}

Result<CodedTexts> TextWindows::template_windows(std::span<const std::uint32_t> rows) {
  TRY(find_slot_effects());
  std::vector<TemplateParts> windows;
  windows.reserve(templates_.size());
  for (const TemplateView parts : templates_) {
    if (windows.size() % kTemplatesPerLook == 0 && base::must_stop()) return stopped_decoding();
    windows.push_back(window_of_template(sieve_, parts, slot_effects_));
  }
  std::vector<TemplateParts> whole;
  if (positions_) whole = windows;
  drop_unread_slots(windows, layout_->specs, positions_.has_value());

  // A window is fixed text, or that of another column, or it is rendered row by row.
  const auto fixed_texts = std::make_shared<event::Arena>();
  CodedTexts out{.entries = {""}, .codes = {}, .owners = {fixed_texts}};
  std::vector<std::uint32_t> fixed(windows.size());
  std::map<std::size_t, std::vector<std::uint8_t>> of_sibling;
  std::vector<std::uint8_t> rendered(windows.size());
  for (std::size_t i = 0; i < windows.size(); ++i) {
    const TemplateParts& window = windows[i];
    if (window.empty()) continue;
    const std::optional<std::size_t> sibling = only_sibling(window, layout_->specs);
    if (sibling && TRY(siblings_.windows(*sibling)) != nullptr) {
      of_sibling.try_emplace(*sibling, windows.size()).first->second[i] = 1;
      // What is left are the values to be skipped.
      std::erase_if(windows[i], shows_slot);
      rendered[i] = window.empty() ? 0 : 1;
    } else if (window.size() == 1 && window.front().slot == 0) {
      fixed[i] = static_cast<std::uint32_t>(out.entries.size());
      out.entries.push_back(fixed_texts->copy(window.front().literal));
    } else {
      rendered[i] = 1;
    }
  }
  const bool renders = std::ranges::count(rendered, 1) != 0;
  if (!renders && of_sibling.empty() && out.entries.size() == 1) {
    out.codes.resize(positions_ ? positions_->size() : layout_->codes.size());
    return out;
  }

  if (renders && !positions_) TRY(layout_->checked_codes());
  const Numbers templates = TRY(codes());
  out.codes = picked(fixed, templates);
  if (renders)
    TRY(render(windows, whole, places_of_wanted(templates, rendered), templates, rows, out));
  for (const auto& [sibling, wanted] : of_sibling) {
    const CodedTexts& from = *TRY(siblings_.windows(sibling));
    const auto first = static_cast<std::uint32_t>(out.entries.size());
    out.entries.insert(out.entries.end(), from.entries.begin(), from.entries.end());
    out.owners.insert(out.owners.end(), from.owners.begin(), from.owners.end());
    for (const std::uint32_t i : places_of_wanted(templates, wanted))
      out.codes[i] = first + from.codes[rows.empty() ? i : rows[i]];
  }
  return out;
}

Result<> TextWindows::render(std::span<const TemplateParts> windows,
                             std::span<const TemplateParts> whole,
                             std::span<const std::uint32_t> places,
                             std::span<const std::uint32_t> codes,
                             std::span<const std::uint32_t> rows, CodedTexts& out) {
  if (places.empty()) return {};
  const Numbers their_codes = picked(codes, places);
  const Numbers their_rows =
      rows.empty() ? Numbers(places.begin(), places.end()) : picked(rows, places);
  const bool most = places.size() * 2 > codes.size();
  const std::span<const std::uint32_t> none;
  std::vector<bool> is_shown(slots_.size());
  std::vector<TemplateView> views(windows.size());  // Empty where unused.
  for (const std::uint32_t code : their_codes) views[code] = windows[code];
  for (const TemplateView window : views)
    for (const TemplatePart& part : window)
      if (shows_slot(part)) is_shown[part.slot - 1] = true;
  std::vector<event::ColumnPtr> columns;
  const auto read_slot = [&](std::size_t slot) -> Result<> {
    const SlotSpec& spec = layout_->specs[slot];
    if (!positions_ && !is_reference(spec.kind) && slots_[slot].count(spec) == 0)
      slots_[slot] = TRY(layout_->values[slot]->all());
    if (!spec.needs_sibling()) return {};
    columns.resize(std::max(columns.size(), std::size_t{spec.sibling} + 1));
    if (columns[spec.sibling] == nullptr)
      columns[spec.sibling] = TRY(siblings_.column(spec.sibling, most ? none : their_rows));
    return {};
  };
  TRY(try_each(slots_.size() + 1, [&](std::size_t slot) -> Result<> {
    if (slot < slots_.size()) return is_shown[slot] ? read_slot(slot) : Result<>();
    if (!positions_) return {};
    const std::vector<TemplateView> counted(whole.begin(), whole.end());
    slots_ = TRY(layout_->values_at(picked(*positions_, places), counted, their_codes));
    return {};
  }));
  const TextValues texts = TRY(
      render_templates(*layout_, views, their_codes, slots_, {columns, most ? their_rows : none}));
  out.owners.push_back(texts.owner);
  RecentEntries recent(out.entries);
  for (std::size_t i = 0; i < places.size(); ++i)
    out.codes[places[i]] = recent.code_of(texts.values[i]);
  return {};
}

}  // namespace lynxdb::segment
