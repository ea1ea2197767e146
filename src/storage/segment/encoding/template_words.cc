#include "storage/segment/encoding/template_words.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "platform/base/hash.h"
#include "storage/segment/encoding/template_parser.h"

namespace lynxdb::segment {
namespace {

// A word of the sample: behind what it stands, and what of it the template keeps.
struct SeenWord {
  std::uint64_t context_hash = 0;
  std::uint64_t kept_hash = 0;
  std::string_view context;
  bool has_long_number = false;
};

// `pieces`: those that end behind the word's beginning.
std::uint64_t hash_of_kept(std::string_view text, const Word& word, std::span<const Piece> pieces,
                           std::string& kept) {
  kept.clear();
  std::size_t at = word.begin;
  for (const Piece& piece : pieces) {
    if (piece.token.begin >= word.end) break;
    kept += text.substr(at, piece.token.begin - at);
    // A word that is a text slot because it looks random tells of others that do not look so.
    kept +=
        piece.spec.kind == SlotKind::kText ? text.substr(word.begin, word.end - word.begin) : "#";
    at = piece.token.end;
  }
  if (at < word.end) kept += text.substr(at, word.end - at);
  return base::xxh3(kept);
}

bool is_long_number(const Piece& piece) {
  constexpr std::size_t kDigitsMin = 8;
  return piece.spec.kind != SlotKind::kText && piece.token.end - piece.token.begin >= kDigitsMin;
}

void add_seen_words(std::string_view text, std::span<const Piece> pieces,
                    std::vector<SeenWord>& seen) {
  std::string kept;
  std::size_t last_end = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (!is_word_char(text[at])) continue;
    const Word word = word_at(text, at);
    at = word.end;
    for (; !pieces.empty() && pieces.front().token.end <= word.begin; pieces = pieces.subspan(1))
      last_end = pieces.front().token.end;
    if (!pieces.empty()) {
      const Piece& next = pieces.front();
      if (next.token.begin + (is_reference(next.spec.kind) ? 0 : 1) <= word.begin) continue;
    }
    const std::string_view context = context_of(text, last_end, word.begin);
    // A space behind a value says nothing of the place: all words would follow from the first.
    if (context == " ") continue;
    const bool has_long_number =
        !pieces.empty() && pieces.front().token.begin < word.end && is_long_number(pieces.front());
    seen.push_back(
        {base::xxh3(context), hash_of_kept(text, word, pieces, kept), context, has_long_number});
  }
}

// A few words that are each met often are what tells messages apart.
bool words_vary(std::size_t words, std::size_t distinct) {
  return (distinct >= 6 && distinct * 5 >= words * 4) || (distinct >= 12 && distinct * 10 >= words);
}

bool learn_words_once(std::span<const std::string_view> values, std::span<const std::size_t> sample,
                      const Siblings& siblings, TemplateRules& rules) {
  constexpr std::size_t kWordsMax = 32'768;
  std::vector<SeenWord> seen;
  TemplateParser parser(rules, siblings);
  for (std::size_t i = 0; i < sample.size() && seen.size() < kWordsMax; ++i) {
    if (const auto* pieces = parser.parse(values[sample[i]], sample[i]))
      add_seen_words(values[sample[i]], *pieces, seen);
  }
  std::ranges::sort(
      seen, {}, [](const SeenWord& word) { return std::pair(word.context_hash, word.kept_hash); });
  bool learned = false;
  for (std::size_t begin = 0, end = 0; begin < seen.size(); begin = end) {
    std::size_t distinct = 1;
    for (++end; end < seen.size() && seen[end].context_hash == seen[begin].context_hash; ++end)
      distinct += seen[end].kept_hash != seen[end - 1].kept_hash ? 1 : 0;
    if (!words_vary(end - begin, distinct)) continue;
    // Other messages may have long numbers in this place, which would take twice the room as words.
    const auto numbers = std::ranges::count(std::span(seen).subspan(begin, end - begin), true,
                                            &SeenWord::has_long_number);
    if (8 * static_cast<std::size_t>(numbers) > end - begin) continue;
    rules.of_context[std::string(seen[begin].context)].text = true;
    learned = true;
  }
  return learned;
}

}  // namespace

// What follows a varying word has a context in common only once that word is a slot.
bool learn_varying_words(std::span<const std::string_view> values,
                         std::span<const std::size_t> sample, const Siblings& siblings,
                         TemplateRules& rules) {
  if (!learn_words_once(values, sample, siblings, rules)) return false;
  learn_words_once(values, sample, siblings, rules);
  return true;
}

}  // namespace lynxdb::segment
