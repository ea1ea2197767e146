#include "storage/segment/encoding/dictionary_search.h"

#include <algorithm>
#include <cmath>
#include <string_view>

#include "platform/base/ascii.h"
#include "storage/segment/encoding/template_layout.h"

namespace lynxdb::segment {
namespace {

using Places = std::vector<std::uint32_t>;

// Each is compared with every code.
constexpr std::size_t kWantedMax = 16;

// Whether a few strings are built without a pass over all of them.
bool has_direct_access(const Texts& texts) {
  const TemplateLayout* layout = texts.template_layout();
  return layout != nullptr && layout->templates.size() == 1 &&
         std::ranges::count(layout->specs, SlotKind::kText, &SlotSpec::kind) == 0;
}

// Of all ways to write `text` in upper and lower case, the least that is not below `bound`.
std::optional<std::string> first_spelling_from(std::string_view text, std::string_view bound) {
  std::string spelling(text);
  std::ranges::transform(text, spelling.begin(), base::to_upper);
  std::size_t same = 0;
  while (same < std::min(text.size(), bound.size()) &&
         base::to_upper(bound[same]) == spelling[same])
    ++same;
  std::ranges::copy(bound.substr(0, same), spelling.begin());
  if (spelling >= bound) return spelling;
  // As in counting: the last letter that can still rise does so, and those behind it start anew.
  for (std::size_t at = std::min(same + 1, text.size()); at-- > 0;) {
    spelling[at] = base::to_lower(text[at]);
    if (spelling >= bound) return spelling;
    spelling[at] = base::to_upper(text[at]);
  }
  return std::nullopt;
}

// Sets marks[i] if a spelling of `text` may be among the entries from sample[i] to the next.
void mark_stretches(std::span<const std::string_view> sample, std::string_view text,
                    std::vector<bool>& marks) {
  for (auto from = sample.begin(); from != sample.end();) {
    const std::optional<std::string> spelling = first_spelling_from(text, *from);
    if (!spelling) return;
    from = std::upper_bound(from + 1, sample.end(), *spelling);
    marks[static_cast<std::size_t>(from - sample.begin()) - 1] = true;
  }
}

Result<Places> equal_entries(const Texts& entries, std::size_t count,
                             std::span<const std::string> wanted) {
  const auto stride = static_cast<std::size_t>(std::sqrt(count / wanted.size()));
  Places places;
  for (std::size_t at = 0; at < count; at += stride)
    places.push_back(static_cast<std::uint32_t>(at));
  const TextValues sample = TRY(entries.at(places, {}));
  std::vector<bool> marks(places.size());
  for (const std::string& text : wanted) mark_stretches(sample.values, text, marks);
  places.clear();
  for (std::size_t i = 0; i < marks.size(); ++i)
    for (std::size_t at = i * stride; marks[i] && at < std::min((i + 1) * stride, count); ++at)
      places.push_back(static_cast<std::uint32_t>(at));
  const TextValues near = TRY(entries.at(places, {}));
  Places found;
  for (std::size_t i = 0; i < places.size(); ++i) {
    const auto is_it = [&](const std::string& text) {
      return std::ranges::equal(near.values[i], text, {}, base::to_lower, base::to_lower);
    };
    if (std::ranges::any_of(wanted, is_it)) found.push_back(places[i]);
  }
  return found;
}

}  // namespace

bool has_spelling_within(std::string_view text, std::string_view least, std::string_view most) {
  const std::optional<std::string> first = first_spelling_from(text, least);
  return first && *first <= most;
}

Result<std::optional<Places>> search_dictionary(const StoredTexts& stored,
                                                std::span<const std::string> wanted) {
  if (!stored.texts || !stored.texts->has_dictionary() || wanted.empty() ||
      wanted.size() > kWantedMax)
    return std::optional<Places>();
  const Texts& texts = *stored.texts;
  if (texts.dictionary_size() < kSearchedEntriesMin * wanted.size() ||
      !has_direct_access(texts.entries()))
    return std::optional<Places>();
  const Places entries = TRY(equal_entries(texts.entries(), texts.dictionary_size(), wanted));
  if (entries.empty()) return std::optional(Places());
  Places rows = TRY(texts.codes().places_of(entries));
  if (stored.nulls->any()) {
    const Places present = stored.nulls->present_rows();
    for (std::uint32_t& row : rows) row = present[row];
  }
  return std::optional(std::move(rows));
}

}  // namespace lynxdb::segment
