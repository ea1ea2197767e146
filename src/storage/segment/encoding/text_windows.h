// Stored texts for a reader that only matches patterns in them. Of each text no more is built than
// the window in which its template lets a match lie (match_walk.h); rows with the same window share
// it, so that the reader matches it once.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "data/event/column.h"
#include "platform/base/match_automaton.h"
#include "platform/base/result.h"
#include "storage/segment/encoding/match_walk.h"
#include "storage/segment/encoding/slot_values.h"
#include "storage/segment/encoding/texts.h"

namespace lynxdb::segment {

// Text i is entries[codes[i]]. Entries may repeat, and some may be unused.
struct CodedTexts {
  std::vector<std::string_view> entries;
  std::vector<std::uint32_t> codes;
  std::vector<event::Column::Owner> owners;
};

// The columns that texts refer to, by the numbers that they have there.
class WindowSiblings {
 public:
  virtual ~WindowSiblings() = default;
  virtual Result<TextEffect> effect(std::size_t sibling) = 0;
  // A window for each row; null for a column that is none of strings.
  virtual Result<const CodedTexts*> windows(std::size_t sibling) = 0;
  // Of these rows; of all when none are named.
  virtual Result<event::ColumnPtr> column(std::size_t sibling,
                                          std::span<const std::uint32_t> rows) = 0;
};

// Belongs to one thread, and borrows what it is made of. What it decodes for one answer it keeps
// for the other. Errors: kCorruption, kCancelled.
class TextWindows {
 public:
  TextWindows(const Texts& texts, const MatchSieve& sieve, WindowSiblings& siblings);

  Result<TextEffect> effect();
  // `rows`: the row of each text among those of the siblings; empty when text i is row i.
  Result<CodedTexts> windows(std::span<const std::uint32_t> rows);

 private:
  Result<const TextValues*> plain_texts();
  Result<> find_slot_effects();
  Result<TextEffect> slot_effect(std::size_t slot);
  Result<CodedTexts> template_windows(std::span<const std::uint32_t> rows);
  // Adds the windows of the texts whose template is `rendered`.
  Result<> render(std::span<const TemplateParts> windows, std::span<const std::uint8_t> rendered,
                  std::span<const std::uint32_t> templates, std::span<const std::uint32_t> rows,
                  CodedTexts& out);

  const Texts& texts_;
  const MatchSieve& sieve_;
  const base::MatchAutomaton& automaton_;
  WindowSiblings& siblings_;
  const TemplateLayout* layout_;          // Of templates.
  std::unique_ptr<TextWindows> entries_;  // Of a dictionary.
  std::optional<TextValues> plain_;       // Of blocks.
  std::vector<TextEffect> slot_effects_;
  std::vector<SlotData> slots_;
};

}  // namespace lynxdb::segment
