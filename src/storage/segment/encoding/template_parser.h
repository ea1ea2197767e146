// Takes one text apart into literals and values.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "storage/segment/encoding/row_strings.h"
#include "storage/segment/encoding/siblings.h"
#include "storage/segment/encoding/template_format.h"
#include "storage/segment/encoding/template_rules.h"
#include "storage/segment/encoding/template_tokens.h"

namespace lynxdb::segment {

// Strings of other columns that are shorter are found everywhere, and not looked for.
inline constexpr std::size_t kSameTextMin = 3;

// A value in a text, and how it is taken.
struct Piece {
  SlotSpec spec;
  Token token;
  std::string_view context;  // Numbers and texts behind the same words share a slot.
};

// Texts with the same literals between their pieces have the same.
std::uint64_t hash_of_literals(std::string_view text, std::span<const Piece> pieces);

// Belongs to one thread. Borrows rules and siblings.
class TemplateParser {
 public:
  TemplateParser(const TemplateRules& rules, const Siblings& siblings);

  // The pieces of `text`, the value of `row`, front to back without overlap. Valid until the next
  // call. Nullptr when there are more than kTemplatePartsMax - 1.
  const std::vector<Piece>* parse(std::string_view text, std::size_t row);

 private:
  void take_row(std::size_t row, std::size_t bytes_max);
  bool take_reference(std::string_view text, std::size_t at);
  std::size_t take_array(std::string_view text, std::size_t at);
  std::size_t take_uuid(std::size_t at, SlotKind kind);
  std::size_t take_word(std::string_view text, const Word& word);
  bool may_have_word_rule(std::string_view text, std::size_t at) const;
  void add(const SlotSpec& spec, const Token& token, std::string_view context);

  const TemplateRules& rules_;
  const Siblings siblings_;
  std::size_t row_ = 0;
  struct RowText {
    std::string_view text;
    std::uint32_t sibling;
    std::uint32_t before;  // Another with this first byte, as in by_first_byte_.
    unsigned char first_byte;
  };
  struct TextColumn {
    std::uint32_t sibling;
    RowStrings strings;
  };
  std::vector<TextColumn> text_columns_;
  std::vector<RowText> row_texts_;
  std::array<std::uint32_t, 256> by_first_byte_{};  // The last of row_texts_, from 1; 0: none.
  // Of the contexts whose rules take words without digits: their last bytes, and for those that
  // have more, the bytes before these.
  std::array<std::uint64_t, 256> word_rule_ends_{};
  bool has_rule_without_context_ = false;
  std::vector<Piece> pieces_;
  std::size_t last_end_ = 0;
};

}  // namespace lynxdb::segment
