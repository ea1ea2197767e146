// Stored texts for a reader that only matches patterns in them. Of each text no more is built than
// the window in which its template lets a match lie (match_walk.h); rows with the same window share
// it, so that the reader matches it once. Values outside of the windows are not read.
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

// The columns that texts refer to, by the numbers that they have there. Their rows are those that
// are wanted.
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
  using Numbers = std::vector<std::uint32_t>;

  // `positions`: of the texts that are wanted, ascending; nullopt for all.
  TextWindows(const Texts& texts, const MatchSieve& sieve, WindowSiblings& siblings,
              std::optional<Numbers> positions);

  Result<TextEffect> effect();
  // `rows`: the row of each text among those of the siblings; empty when text i is row i.
  Result<CodedTexts> windows(std::span<const std::uint32_t> rows);

 private:
  // Finds the templates or the entries that matter. Of many, these are the ones that are used.
  Result<> choose();
  // Which of those each text has.
  Result<Numbers> codes();
  Result<const TextValues*> plain_texts();
  Result<> find_slot_effects();
  Result<TextEffect> slot_effect(std::size_t slot);
  Result<CodedTexts> template_windows(std::span<const std::uint32_t> rows);
  // Adds the windows of the texts at `places`. `whole`: the windows with all their skipped slots.
  Result<> render(std::span<const TemplateParts> windows, std::span<const TemplateParts> whole,
                  std::span<const std::uint32_t> places, std::span<const std::uint32_t> codes,
                  std::span<const std::uint32_t> rows, CodedTexts& out);

  const Texts& texts_;
  const MatchSieve& sieve_;
  const base::MatchAutomaton& automaton_;
  WindowSiblings& siblings_;
  const TemplateLayout* layout_;  // Of templates.
  const std::optional<Numbers> positions_;
  std::optional<Numbers> codes_;          // Where only those were chosen that are used.
  std::vector<TemplateView> templates_;   // That were chosen.
  std::unique_ptr<TextWindows> entries_;  // Of a dictionary.
  std::optional<TextValues> plain_;       // Of blocks.
  std::vector<TextEffect> slot_effects_;
  std::vector<SlotData> slots_;
};

}  // namespace lynxdb::segment
