// Words that are near each other, and words that are nearly the same.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <span>

#include "query/elastic/json.h"
#include "query/elastic/query/regex_pieces.h"

namespace lynxdb::elastic {
namespace {

// The regular expressions grow quickly with all of these.
constexpr std::size_t kFuzzyCharactersMax = 20;
constexpr std::size_t kEditsMax = 2;
constexpr std::size_t kSlopMax = 50;
constexpr std::size_t kPlacementsMax = 20'000;
constexpr std::size_t kNearBytesMax = 64U << 10U;

// `any` is what an edit may put in.
std::string with_edits(std::span<const std::string> rest, std::size_t edits, std::string_view any) {
  if (edits == 0) return fmt::format("{}", fmt::join(rest, ""));
  if (rest.empty()) return fmt::format("{}{{0,{}}}", any, edits);
  std::string choices =
      fmt::format("{0}{1}|{2}{3}|{2}?{4}", rest[0], with_edits(rest.subspan(1), edits, any), any,
                  with_edits(rest, edits - 1, any), with_edits(rest.subspan(1), edits - 1, any));
  if (rest.size() > 1)
    choices += "|" + rest[1] + rest[0] + with_edits(rest.subspan(2), edits - 1, any);
  return "(?:" + choices + ")";
}

std::vector<std::string> words_of(std::string_view phrase) {
  std::vector<std::string> words(1);
  for (const std::string_view character : characters_of(phrase)) {
    if (is_word_character(character) || character.size() > 2)
      words.back() += character;
    else if (!words.back().empty())
      words.emplace_back();
  }
  if (words.back().empty()) words.pop_back();
  return words;
}

std::string other_words(std::size_t least, std::size_t most) {
  if (most == 0) return " ";
  return fmt::format(" (?:{}+ ){{{},{}}}", kWordCharacter, least, most);
}

// The ways to place the words, each moved right by up to `slop`. Those that differ only in the
// distance of the last word are one: the text before it, the word, and how far it may be.
class Placements {
 public:
  explicit Placements(const std::vector<std::string>& words) : words_(words) {}

  void add(const std::vector<std::size_t>& moves) {
    std::map<std::size_t, const std::string*> places;
    for (std::size_t i = 0; i < words_.size(); ++i) places[i + moves[i]] = &words_[i];
    if (places.size() < words_.size()) return;
    std::string before = *places.begin()->second;
    for (auto place = std::next(places.begin()); place != places.end(); ++place) {
      const std::size_t gap = place->first - std::prev(place)->first - 1;
      if (std::next(place) != places.end()) {
        before += other_words(gap, gap) + *place->second;
        continue;
      }
      auto& [least, most] = gaps_.try_emplace({before, *place->second}, gap, gap).first->second;
      least = std::min(least, gap);
      most = std::max(most, gap);
    }
  }

  std::string regex() const {
    std::string text;
    for (const auto& [words, gap] : gaps_) {
      if (!text.empty()) text += '|';
      for (const char c : words.first + other_words(gap.first, gap.second) + words.second)
        text += c == ' ' ? kBetweenWords : std::string_view(&c, 1);
    }
    return text;
  }

 private:
  const std::vector<std::string>& words_;
  std::map<std::pair<std::string, std::string>, std::pair<std::size_t, std::size_t>> gaps_;
};

// Counts like an odometer; false after the last.
bool advance_moves(std::vector<std::size_t>& moves, std::size_t slop) {
  for (std::size_t& move : moves) {
    if (move++ < slop) return true;
    move = 0;
  }
  return false;
}

}  // namespace

Result<std::string> near_regex(std::string_view phrase, std::size_t slop) {
  const std::vector<std::string> words = words_of(phrase);
  if (slop == 0 || words.size() < 2) return text_regex(phrase, Extent::kWords);
  const Error too_many =
      invalid(fmt::format("{} words within {} positions can be arranged in too many ways",
                          words.size(), slop),
              "use fewer words or a smaller distance, or join the words with AND");
  if (slop > kSlopMax || phrase.size() > 256) return too_many;
  Placements placements(words);
  std::vector<std::size_t> moves(words.size());
  std::size_t tried = 0;
  do {
    if (++tried > kPlacementsMax) return too_many;
    if (std::ranges::min(moves) == 0) placements.add(moves);
  } while (advance_moves(moves, slop));
  const std::string inner = placements.regex();
  if (inner.size() > kNearBytesMax) return too_many;
  return anchored(inner, Extent::kWords);
}

Result<std::string> fuzzy_regex(std::string_view word, std::optional<std::size_t> edits,
                                Extent extent) {
  std::vector<std::string> characters;
  for (const std::string_view character : characters_of(word))
    characters.push_back(literal_regex(character));
  if (characters.size() > kFuzzyCharactersMax)
    return invalid(fmt::format("a fuzzy word has at most {} characters", kFuzzyCharactersMax));
  if (edits > kEditsMax) return invalid("a fuzzy word differs by 0, 1 or 2 characters");
  const std::size_t by_length = characters.size() < 3 ? 0 : characters.size() < 6 ? 1 : 2;
  const std::string_view any = extent == Extent::kWords ? kWordCharacter : ".";
  return anchored(with_edits(characters, edits.value_or(by_length), any), extent);
}

}  // namespace lynxdb::elastic
