#include "storage/segment/encoding/template_rules.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <tuple>
#include <unordered_set>

#include "platform/base/hash.h"
#include "storage/segment/encoding/floats.h"
#include "storage/segment/encoding/json_arrays.h"
#include "storage/segment/encoding/template_parser.h"
#include "storage/segment/encoding/template_words.h"

namespace lynxdb::segment {
namespace {

constexpr std::size_t kContextBytesMax = 16;

bool ends_context(char c) { return c == ' ' || c == ',' || c == '\t' || c == '{' || c == '['; }

// What was seen behind one context.
struct Sightings {
  std::size_t tokens = 0;
  std::map<std::uint32_t, std::size_t> same_as;  // Columns: how often they had the same value.
  std::map<std::uint8_t, std::size_t> padded;    // Numbers with zeros ahead, by their digits.
  std::map<std::pair<std::uint8_t, SlotKind>, std::size_t> hex;
};

bool is_number(event::Type type) {
  return type == event::Type::kInt || type == event::Type::kFloat ||
         type == event::Type::kTimestamp;
}

constexpr std::size_t kLearnedRowsMin = 64;

// Each row of the sample is parsed twice and compared with all its other columns: of long or wide
// rows there are fewer.
std::size_t affordable_rows(std::span<const std::string_view> values, const Siblings& siblings) {
  constexpr std::size_t kRowsMax = 1000;
  constexpr std::size_t kBytes = std::size_t{192} << 10U;
  constexpr std::size_t kCells = 20'000;
  std::size_t bytes = 0;
  std::size_t seen = 0;
  for (std::size_t row = 0; row < values.size(); row += values.size() / kLearnedRowsMin + 1, ++seen)
    bytes += values[row].size();
  const std::size_t rows =
      std::min(kBytes * seen / (bytes + 1), kCells / (siblings.columns.size() + 1));
  return std::min(std::clamp(rows, kLearnedRowsMin, kRowsMax), values.size());
}

// Small chunks get a smaller sample, or learning would cost more than encoding them.
std::vector<std::size_t> sample_of(std::size_t all_rows, std::size_t rows_max) {
  constexpr std::size_t kRowsPerSampled = 64;
  const std::size_t rows =
      std::max(kLearnedRowsMin, std::min(rows_max, all_rows / kRowsPerSampled));
  std::vector<std::size_t> sample;
  const std::size_t stride = std::max<std::size_t>(1, all_rows / rows);
  for (std::size_t row = 0; row < all_rows; row += stride) sample.push_back(row);
  return sample;
}

// --- Strings -------------------------------------------------------------------------------------

TemplateRules looking_for_all_texts(const Siblings& siblings) {
  TemplateRules rules;
  for (std::uint32_t i = 0; i < siblings.columns.size(); ++i) {
    const event::Kind kind = siblings.columns[i]->kind();
    if (kind == event::Kind::kString || kind == event::Kind::kDictionary) rules.texts.push_back(i);
  }
  return rules;
}

// The columns of strings that are worth looking for.
std::vector<std::uint32_t> found_texts(std::span<const std::string_view> values,
                                       std::span<const std::size_t> sample,
                                       const Siblings& siblings) {
  const TemplateRules candidates = looking_for_all_texts(siblings);
  if (candidates.texts.empty()) return {};
  std::vector<std::size_t> hits(siblings.columns.size());
  TemplateParser parser(candidates, siblings);
  for (const std::size_t row : sample) {
    const auto* pieces = parser.parse(values[row], row);
    if (pieces == nullptr) continue;
    for (const Piece& piece : *pieces) {
      if (is_reference(piece.spec.kind)) ++hits[piece.spec.sibling];
    }
  }
  std::vector<std::uint32_t> found;
  for (const std::uint32_t i : candidates.texts) {
    if (hits[i] > sample.size() / 100) found.push_back(i);
  }
  return found;
}

// --- Numbers -------------------------------------------------------------------------------------

struct RowNumber {
  std::uint32_t sibling;
  event::ValueView value;
};

void numbers_of(const Siblings& siblings, std::size_t row, std::vector<RowNumber>& numbers) {
  numbers.clear();
  for (std::uint32_t i = 0; i < siblings.columns.size(); ++i) {
    const event::ValueView value = siblings.columns[i]->view(siblings.row(row));
    if (is_number(value.type())) numbers.push_back({i, value});
  }
}

void look_at(const Token& token, std::string_view text, std::span<const RowNumber> numbers,
             Sightings& seen) {
  ++seen.tokens;
  if (token.zeros_ahead) ++seen.padded[token.size];
  if (is_hex(token.kind)) ++seen.hex[{token.size, token.kind}];
  if (is_hex(token.kind) || token.kind == SlotKind::kText) return;
  for (const auto& [sibling, value] : numbers) {
    if (same_value(text, token, value)) ++seen.same_as[sibling];
  }
}

template <typename Key>
std::optional<Key> most_frequent(const std::map<Key, std::size_t>& counts, std::size_t least) {
  std::optional<Key> best;
  for (const auto& [key, count] : counts) {
    if (count < least) continue;
    if (!best || counts.at(*best) < count) best = key;
  }
  return best;
}

TokenRule rule_for(const Sightings& seen) {
  TokenRule rule;
  // Numbers are equal by chance now and then; a column that is repeated is so nearly always.
  rule.sibling = most_frequent(seen.same_as, std::max<std::size_t>(3, seen.tokens * 6 / 10));
  rule.padded = most_frequent(seen.padded, std::max<std::size_t>(2, seen.tokens / 100)).value_or(0);
  if (const auto hex = most_frequent(seen.hex, std::max<std::size_t>(2, seen.tokens / 4)))
    std::tie(rule.hex, rule.hex_kind) = *hex;
  return rule;
}

// Gives the number of templates that the sample had before.
std::size_t learn_numbers(std::span<const std::string_view> values,
                          std::span<const std::size_t> sample, const Siblings& siblings,
                          TemplateRules& rules) {
  TextMap<Sightings> sightings;
  std::unordered_set<std::uint64_t> templates;
  TemplateParser parser(rules, siblings);
  std::vector<RowNumber> numbers;
  for (const std::size_t row : sample) {
    const auto* pieces = parser.parse(values[row], row);
    if (pieces == nullptr) continue;
    templates.insert(hash_of_literals(values[row], *pieces));
    const auto may_be_number = [](const Piece& piece) {
      const SlotKind kind = piece.spec.kind;
      return !is_reference(kind) && !is_hex(kind) && kind != SlotKind::kText;
    };
    if (std::ranges::any_of(*pieces, may_be_number)) numbers_of(siblings, row, numbers);
    for (const Piece& piece : *pieces) {
      if (is_reference(piece.spec.kind)) continue;
      look_at(piece.token, values[row], numbers, sightings[std::string(piece.context)]);
    }
  }
  for (const auto& [context, seen] : sightings) {
    TokenRule& rule = rules.of_context[context];
    if (!rule.text) rule = rule_for(seen);
  }
  return templates.size();
}

// In how many ways the rows' arrays differ, other than by their digits.
std::size_t kinds_of_arrays(std::span<const std::string_view> values,
                            std::span<const std::size_t> sample) {
  std::unordered_set<std::uint64_t> kinds;
  for (const std::size_t row : sample) {
    const std::string_view text = values[row];
    std::uint64_t hash = 0;
    for (std::size_t at = text.find('['); at != std::string_view::npos; at = text.find('[', at)) {
      const std::size_t end = member_array_end(text, at).value_or(at);
      for (const char c : text.substr(at, end - at))
        if (char_class(c) != kDigitChar) hash = hash * 131 + static_cast<unsigned char>(c);
      at = std::max(end, at + 1);
    }
    kinds.insert(hash);
  }
  return kinds.size();
}

}  // namespace

bool TextsLook::resembles(const TextsLook& other) const {
  // Above what differs between two samples of the same texts.
  constexpr double kShareMax = 0.1;
  constexpr double kDifferentMax = 0.2;
  return std::abs(referred - other.referred) <= kShareMax &&
         std::abs(in_values - other.in_values) <= kShareMax &&
         std::abs(different - other.different) <= kDifferentMax;
}

TextsLook look_of_texts(std::span<const std::string_view> values, const Siblings& siblings) {
  constexpr std::size_t kRows = 96;
  constexpr std::size_t kRowBytesMax = 1024;
  const TemplateRules rules = looking_for_all_texts(siblings);
  TemplateParser parser(rules, siblings);
  std::unordered_set<std::uint64_t> templates;
  std::size_t rows = 0;
  std::size_t bytes = 1;
  std::size_t referred = 0;
  std::size_t in_values = 0;
  for (std::size_t row = 0; row < values.size(); row += values.size() / kRows + 1, ++rows) {
    const std::string_view text = values[row].substr(0, kRowBytesMax);
    const auto* pieces = parser.parse(text, row);
    if (pieces == nullptr) continue;
    bytes += text.size();
    templates.insert(hash_of_literals(text, *pieces));
    for (const Piece& piece : *pieces)
      (is_reference(piece.spec.kind) ? referred : in_values) += piece.token.end - piece.token.begin;
  }
  const auto share = [](std::size_t part, std::size_t all) {
    return static_cast<double>(part) / static_cast<double>(all);
  };
  return {share(referred, bytes), share(in_values, bytes), share(templates.size(), rows)};
}

std::string_view context_of(std::string_view text, std::size_t from, std::size_t token) {
  const std::size_t least =
      std::max(from, token > kContextBytesMax ? token - kContextBytesMax : std::size_t{0});
  std::size_t begin = token;
  // A lone separator says nothing: the word before it counts as well.
  while (begin > least && ends_context(text[begin - 1])) --begin;
  while (begin > least && !ends_context(text[begin - 1])) --begin;
  return text.substr(begin, token - begin);
}

std::optional<SameText> same_text(std::string_view text, std::size_t at, std::string_view value) {
  const std::string_view from = text.substr(at);
  const auto ends_word = [&](std::size_t size) {
    return size >= from.size() || !is_word_char(from[size]) || !is_word_char(from[size - 1]);
  };
  const std::size_t both = std::min(from.size(), value.size());
  std::size_t same = 0;
  while (same < both && from[same] == value[same]) ++same;
  if (same == value.size()) {
    if (value.empty() || !ends_word(same)) return std::nullopt;
    return SameText{SlotKind::kSameText, same};
  }
  // Where an escape begins, the rest may still be the value as JSON has it.
  const char c = value[same];
  // A backslash is the same as the first of the two that JSON has for it.
  const bool special = c == '"' || c == '\\' || static_cast<unsigned char>(c) < ' ' ||
                       (same > 0 && value[same - 1] == '\\');
  if (!special || same >= from.size() || from[same] != '\\') return std::nullopt;
  std::string escaped;
  event::append_json_string(value, escaped);
  const std::string_view inner = std::string_view(escaped).substr(1, escaped.size() - 2);
  if (!from.starts_with(inner) || !ends_word(inner.size())) return std::nullopt;
  return SameText{SlotKind::kSameJson, inner.size()};
}

std::optional<SlotSpec> same_value(std::string_view text, const Token& token,
                                   event::ValueView value) {
  switch (value.type()) {
    case event::Type::kInt:
      if (token.kind != SlotKind::kInteger || value.as_int() != token.number) return std::nullopt;
      return SlotSpec{SlotKind::kSameText, 0, 0};
    case event::Type::kFloat: {
      if (token.kind == SlotKind::kDecimal &&
          as_decimal(value.as_float(), token.size) == token.number) {
        return SlotSpec{SlotKind::kSameDecimal, token.size, 0};
      }
      if (token.kind != SlotKind::kInteger || as_decimal(value.as_float(), 0) != token.number) {
        return std::nullopt;
      }
      std::string written;
      event::append_text(value, written);
      if (written != text.substr(token.begin, token.end - token.begin)) return std::nullopt;
      return SlotSpec{SlotKind::kSameText, 0, 0};
    }
    case event::Type::kTimestamp:
      if (token.kind != SlotKind::kTime || value.as_int() != token.number) return std::nullopt;
      return SlotSpec{SlotKind::kSameTime, token.size, 0};
    default:
      return std::nullopt;
  }
}

TemplateRules learn_rules(std::span<const std::string_view> values, const Siblings& siblings) {
  const std::size_t rows_max = affordable_rows(values, siblings);
  const std::vector<std::size_t> sample = sample_of(values.size(), rows_max);
  TemplateRules rules;
  rules.texts = found_texts(values, sample, siblings);
  constexpr std::size_t kRowsPerUsualTemplate = 16;
  // A small sample has nearly as many of the common templates as a large one.
  const std::size_t usual = std::min(rows_max / kRowsPerUsualTemplate, sample.size() / 3);
  std::size_t templates = learn_numbers(values, sample, siblings, rules);
  if (templates > usual && kinds_of_arrays(values, sample) > usual / 2 + 1) {
    rules.takes_arrays = true;
    templates = learn_numbers(values, sample, siblings, rules);
  }
  if (templates > usual && learn_varying_words(values, sample, siblings, rules))
    learn_numbers(values, sample, siblings, rules);
  rules.of_context[std::string(kUuidContext)].uuid = true;
  return rules;
}

}  // namespace lynxdb::segment
