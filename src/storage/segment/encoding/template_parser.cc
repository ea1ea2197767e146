#include "storage/segment/encoding/template_parser.h"

#include "platform/base/hash.h"
#include "storage/segment/encoding/json_arrays.h"

namespace lynxdb::segment {
namespace {

std::uint64_t bit_of_byte(char byte) {
  return std::uint64_t{1} << static_cast<unsigned char>(byte) % 64;
}

}  // namespace

std::uint64_t hash_of_literals(std::string_view text, std::span<const Piece> pieces) {
  std::uint64_t hash = 0;
  std::size_t end = 0;
  for (const Piece& piece : pieces) {
    hash = hash * 31 + base::xxh3(text.substr(end, piece.token.begin - end));
    end = piece.token.end;
  }
  return hash * 31 + base::xxh3(text.substr(end));
}

TemplateParser::TemplateParser(const TemplateRules& rules, const Siblings& siblings)
    : rules_(rules), siblings_(siblings) {
  for (const std::uint32_t sibling : rules.texts) {
    const RowStrings strings(*siblings.columns[sibling]);
    if (strings.any()) text_columns_.push_back({sibling, strings});
  }
  for (const auto& [context, rule] : rules.of_context) {
    if (!rule.text && rule.hex == 0) continue;
    if (context.empty()) {
      has_rule_without_context_ = true;
      continue;
    }
    word_rule_ends_[static_cast<unsigned char>(context.back())] |=
        context.size() == 1 ? UINT64_MAX : bit_of_byte(context[context.size() - 2]);
  }
}

// Spares most words the search for their context and its rule.
bool TemplateParser::may_have_word_rule(std::string_view text, std::size_t at) const {
  if (at == last_end_) return has_rule_without_context_;
  const std::uint64_t before = word_rule_ends_[static_cast<unsigned char>(text[at - 1])];
  return at == 1 ? before != 0 : (before & bit_of_byte(text[at - 2])) != 0;
}

void TemplateParser::take_row(std::size_t row, std::size_t bytes_max) {
  row_ = siblings_.row(row);
  for (const RowText& row_text : row_texts_) by_first_byte_[row_text.first_byte] = 0;
  row_texts_.clear();
  for (const TextColumn& column : text_columns_) {
    const std::string_view text = column.strings.at(row_);
    if (text.size() < kSameTextMin || text.size() > bytes_max) continue;
    const auto list = [&](unsigned char first) {
      row_texts_.push_back({text, column.sibling, by_first_byte_[first], first});
      by_first_byte_[first] = static_cast<std::uint32_t>(row_texts_.size());
    };
    const auto first = static_cast<unsigned char>(text.front());
    list(first);
    // JSON escapes begin with a backslash, whatever they stand for.
    if (first == '"' || first < ' ') list('\\');
  }
}

void TemplateParser::add(const SlotSpec& spec, const Token& token, std::string_view context) {
  pieces_.push_back({spec, token, context});
  last_end_ = token.end;
}

// The longest text that stands there; of equal ones that of the first column.
bool TemplateParser::take_reference(std::string_view text, std::size_t at) {
  const RowText* best = nullptr;
  SameText found;
  for (std::uint32_t i = by_first_byte_[static_cast<unsigned char>(text[at])]; i != 0;) {
    const RowText& row_text = row_texts_[i - 1];
    i = row_text.before;
    if (best != nullptr && row_text.text.size() < best->text.size()) continue;
    if (const auto same = same_text(text, at, row_text.text)) {
      best = &row_text;
      found = *same;
    }
  }
  if (best == nullptr) return false;
  add({found.kind, 0, best->sibling}, {.begin = at, .end = at + found.size}, {});
  return true;
}

std::size_t TemplateParser::take_uuid(std::size_t at, SlotKind kind) {
  for (const std::uint8_t bytes : kUuidGroupBytes) {
    const Token token{.kind = kind, .size = bytes, .begin = at, .end = at + std::size_t{bytes} * 2};
    add({kind, bytes, 0}, token, kUuidContext);
    at = token.end + 1;
  }
  return last_end_;
}

// Gives where to go on, whether one begins at `at` or not.
std::size_t TemplateParser::take_array(std::string_view text, std::size_t at) {
  const std::optional<std::size_t> end = member_array_end(text, at);
  if (!end) return at + 1;
  add({SlotKind::kText, 0, 0}, {.begin = at, .end = *end}, context_of(text, last_end_, at));
  return *end;
}

// Takes what `word` begins with or contains; gives where to go on.
std::size_t TemplateParser::take_word(std::string_view text, const Word& word) {
  if (begins_uuid(text, word, SlotKind::kHex)) return take_uuid(word.begin, SlotKind::kHex);
  if (begins_uuid(text, word, SlotKind::kUpperHex))
    return take_uuid(word.begin, SlotKind::kUpperHex);
  if ((word.classes & kDigitChar) == 0 && !may_have_word_rule(text, word.begin)) return word.end;
  const std::string_view context = context_of(text, last_end_, word.begin);
  const TokenRule* rule = rules_.find(context);
  if (rule != nullptr && rule->text) {
    add({SlotKind::kText, 0, 0}, {.begin = word.begin, .end = word.end}, context);
    return word.end;
  }
  if (rule != nullptr && rule->hex != 0) {
    const auto hex = hex_token(word, rule->hex_kind);
    if (hex && hex->size == rule->hex) {
      add({hex->kind, hex->size, 0}, *hex, context);
      return word.end;
    }
  }
  if ((word.classes & kDigitChar) == 0) return word.end;
  auto token = token_in(text, word);
  if (!token) return word.end;
  if (token->end - token->begin == 2) {
    if (const auto clock = clock_at(text, token->begin)) token = clock;
  }
  // The context of digits within a word includes the letters before them.
  const std::string_view own =
      token->begin == word.begin ? context : context_of(text, last_end_, token->begin);
  rule = token->begin == word.begin ? rule : rules_.find(own);
  SlotSpec spec{token->kind, token->size, 0};
  if (rule != nullptr && rule->sibling) {
    const event::ValueView value = siblings_.columns[*rule->sibling]->view(row_);
    if (auto same = same_value(text, *token, value)) {
      same->sibling = *rule->sibling;
      add(*same, *token, {});
      return token->end;
    }
  }
  if (rule != nullptr && token->kind == SlotKind::kInteger && rule->padded != 0 &&
      token->end - token->begin == rule->padded) {
    spec = {SlotKind::kPadded, rule->padded, 0};
  }
  add(spec, *token, own);
  return token->end;
}

const std::vector<Piece>* TemplateParser::parse(std::string_view text, std::size_t row) {
  pieces_.clear();
  last_end_ = 0;
  take_row(row, text.size());
  for (std::size_t at = 0; at < text.size();) {
    if (pieces_.size() + 1 >= kTemplatePartsMax) return nullptr;
    const bool in_word = at > 0 && is_word_char(text[at - 1]) && is_word_char(text[at]);
    if (by_first_byte_[static_cast<unsigned char>(text[at])] != 0 && !in_word &&
        take_reference(text, at)) {
      at = last_end_;
      continue;
    }
    if (!is_word_char(text[at])) {
      at = text[at] == '[' && rules_.takes_arrays ? take_array(text, at) : at + 1;
      continue;
    }
    at = take_word(text, word_at(text, at));
  }
  // A UUID at the end adds several at once.
  return pieces_.size() < kTemplatePartsMax ? &pieces_ : nullptr;
}

}  // namespace lynxdb::segment
