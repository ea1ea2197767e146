#include "query/logql/stored/required_texts.h"

#include <algorithm>
#include <utility>

#include "platform/base/ascii.h"
#include "query/expression/patterns/regex_tree.h"

namespace lynxdb::logql {
namespace {

using query::RegexTree;

// Alternatives that the query lists cost it nothing extra, unlike those made by multiplying.
constexpr std::size_t kListedTextsMax = 256;
constexpr std::size_t kCombinedTextsMax = 8;

// Nesting is bounded by parse_regex().
class TextFinder {
 public:
  // A tree does not tell which characters beyond ASCII a class has.
  explicit TextFinder(bool has_classes) : has_classes_(has_classes) {}

  RequiredTexts find(const RegexTree& tree) const {
    switch (tree.kind) {
      case RegexTree::Kind::kBytes:
        return {.whole = of_character(tree)};
      case RegexTree::Kind::kAssertion:
        return {.whole = TextChoice{""}};
      case RegexTree::Kind::kChoice:
        return of_choice(tree);
      case RegexTree::Kind::kRepeat:
        return tree.min == 0 ? RequiredTexts() : RequiredTexts{.parts = parts_of(tree.parts[0])};
      case RegexTree::Kind::kGroup:
      case RegexTree::Kind::kSequence:
        return of_sequence(tree);
    }
    return {};
  }

 private:
  std::optional<TextChoice> of_character(const RegexTree& tree) const {
    RegexTree ascii = tree;
    ascii.wide = false;
    const std::optional<char> byte = ascii.only_byte(/*any_case=*/true);
    if (!byte) return std::nullopt;
    if (!tree.wide) return TextChoice{std::string(1, *byte)};
    // Without regard to case, these two also match the Kelvin sign and the long s.
    if (has_classes_ || tree.bytes.count() != 2) return std::nullopt;
    if (base::to_lower(*byte) == 'k') return TextChoice{"k", "\u212a"};
    if (base::to_lower(*byte) == 's') return TextChoice{"s", "\u017f"};
    return std::nullopt;
  }

  static std::vector<TextChoice> as_parts(RequiredTexts texts) {
    if (texts.whole) texts.parts.push_back(*std::move(texts.whole));
    std::erase_if(texts.parts, [](const TextChoice& each) { return shortest_bytes(each) == 0; });
    return std::move(texts.parts);
  }
  std::vector<TextChoice> parts_of(const RegexTree& tree) const { return as_parts(find(tree)); }

  RequiredTexts of_choice(const RegexTree& tree) const {
    TextChoice all;
    bool is_whole = true;
    for (const RegexTree& branch : tree.parts) {
      const RequiredTexts texts = find(branch);
      is_whole = is_whole && texts.whole;
      if (!texts.whole && texts.parts.empty()) return {};
      const TextChoice& best =
          texts.whole ? *texts.whole : *std::ranges::max_element(texts.parts, {}, shortest_bytes);
      all.insert(all.end(), best.begin(), best.end());
      if (all.size() > kListedTextsMax) return {};
    }
    if (is_whole) return {.whole = std::move(all)};
    return {.parts = as_parts({.whole = std::move(all)})};
  }

  RequiredTexts of_sequence(const RegexTree& tree) const {
    std::vector<TextChoice> parts;
    TextChoice run{""};
    bool is_whole = true;
    for (const RegexTree& part : tree.parts) {
      RequiredTexts next = find(part);
      if (next.whole && extend(run, *next.whole)) continue;
      is_whole = false;
      parts.push_back(std::exchange(run, next.whole.value_or(TextChoice{""})));
      parts.insert(parts.end(), next.parts.begin(), next.parts.end());
    }
    if (is_whole) return {.whole = std::move(run)};
    return {.parts = as_parts({.whole = std::move(run), .parts = std::move(parts)})};
  }

  // False if that would make too many.
  static bool extend(TextChoice& run, const TextChoice& next) {
    if (next.size() == 1) {
      for (std::string& text : run) text += next.front();
      return true;
    }
    if (run.size() > 1 && run.size() * next.size() > kCombinedTextsMax) return false;
    TextChoice longer;
    for (const std::string& text : run)
      for (const std::string& end : next) longer.push_back(text + end);
    run = std::move(longer);
    return true;
  }

  const bool has_classes_;
};

}  // namespace

RequiredTexts required_texts(std::string_view regex) {
  const std::optional<RegexTree> tree = query::parse_regex(regex, /*ascii_words=*/true);
  if (!tree) return {};
  return TextFinder(regex.find('[') != std::string_view::npos).find(*tree);
}

std::size_t shortest_bytes(const TextChoice& choice) {
  return choice.empty() ? 0 : std::ranges::min_element(choice, {}, &std::string::size)->size();
}

}  // namespace lynxdb::logql
