// Recognises texts of templates that were met before: whether the literals stand where they did and
// the values between them are what the slots take. That is several times as fast as looking for
// values anew (template_parser.h), and most rows of a log look like an earlier one. Templates that
// begin alike share these parts in a tree, so a text is read once however many there are.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/byte_block.h"
#include "storage/segment/encoding/known_values.h"
#include "storage/segment/encoding/row_strings.h"
#include "storage/segment/encoding/siblings.h"
#include "storage/segment/encoding/template_draft.h"
#include "storage/segment/encoding/template_format.h"
#include "storage/segment/encoding/template_parser.h"
#include "storage/segment/encoding/template_rules.h"

namespace lynxdb::segment {

// Belongs to one thread. Borrows rules, what siblings show and the texts it learns from. Its memory
// is bounded, whatever it is given to learn.
class TemplateMatcher {
 public:
  TemplateMatcher(const TemplateRules& rules, const Siblings& siblings);

  // `text` has the template `number`, and these pieces. What is known already is not learned twice.
  void learn(std::uint32_t number, std::string_view text, std::span<const Piece> pieces);

  // The template of `text`, the value of `row`. Then rendering it with values() and the row's
  // siblings gives `text`, and the parser would hardly ever have found more references in it.
  // Nullopt: ask the parser.
  std::optional<std::uint32_t> match(std::string_view text, std::size_t row);
  // Of the pieces of the last match that are no references.
  std::span<const DraftValue> values() const { return {values_.data(), value_count_}; }

 private:
  static constexpr std::uint32_t kNoPart = 0xffffffffU;

  // What stands behind a literal.
  enum class Step : std::uint8_t {
    kEnd,
    kNothing,
    kValue,
    kArray,
    kSameString,
    kSameJson,
    kSameNumber
  };
  // A literal and the slot behind it, the literal that ends a template, or a beginning that several
  // literals share. Parts that may stand in the same place begin with different bytes, or none.
  struct Part {
    std::array<char, base::kShortBlockBytes> head{};  // Of the literal.
    std::uint16_t head_mask = 0;                      // A bit for each of its bytes there.
    Step step = Step::kEnd;
    std::uint8_t back = 0;         // How much of the whole literal may be the start of a reference.
    std::uint32_t next = kNoPart;  // The likeliest of those that may follow.
    std::uint32_t other = kNoPart;  // What may stand here instead.
    std::uint32_t number = 0;       // Of an end: its template.
    std::string_view literal;
    SlotSpec spec;
    const TokenRule* rule = nullptr;  // How the parser takes tokens here; not of references.
    std::uint32_t plain_values = 0;   // Since the last that might have been a reference.
  };
  // Where matching goes on when the part that was taken leads nowhere.
  struct Fork {
    std::uint32_t part = 0;
    std::uint32_t values = 0;
    std::size_t at = 0;
  };

  // Finds the part behind `before`, or behind `root` if that is kNoPart, and adds it if it is new.
  // kNoPart when there are too many others in its place.
  std::uint32_t place(std::uint32_t& root, std::uint32_t before, Part part);
  std::uint32_t add_part(const Part& part);
  // Makes the first `size` bytes of its literal a part of their own.
  void split(std::uint32_t at, std::size_t size);
  static void set_literal(Part& part, std::string_view literal);
  std::optional<std::uint32_t> match_from(std::uint32_t first, std::string_view text);
  Step step_of(const SlotSpec& spec, char first) const;
  static bool has_literal(const Part& part, std::string_view text, std::size_t at);
  // Where the value that stands at `at` ends; kNoEnd when it is none for the part.
  std::size_t take(Part& part, std::string_view text, std::size_t at, DraftValue& value);
  std::size_t take_string(const Part& part, std::string_view text, std::size_t at) const;
  std::size_t take_json(const Part& part, std::string_view text, std::size_t at);
  std::size_t take_number(const Part& part, std::string_view text, std::size_t at);
  void note_first_bytes();
  bool may_be_reference(const Part& part, std::string_view text, Token token);

  const TemplateRules& rules_;
  const Siblings siblings_;
  std::vector<RowStrings> strings_;  // Of all siblings.
  std::vector<Part> parts_;
  // First parts by the first byte of the texts; the last: of any first byte.
  std::array<std::uint32_t, 257> by_first_byte_{};
  std::array<Fork, 64> forks_;           // Further ones are not tried.
  std::vector<bool> known_;              // By number.
  std::size_t row_ = 0;                  // Of the siblings.
  bool noted_ = false;                   // first_bytes_ is of row_.
  std::array<bool, 256> first_bytes_{};  // Of the texts that may be referred to.
  std::string first_bytes_set_;
  std::vector<DraftValue> values_;  // With room for the longest template.
  std::size_t value_count_ = 0;
  KnownValues known_values_;
  std::string scratch_;
};

}  // namespace lynxdb::segment
