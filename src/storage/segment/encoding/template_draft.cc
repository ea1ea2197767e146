#include "storage/segment/encoding/template_draft.h"

#include <algorithm>

#include "platform/base/text_words.h"

namespace lynxdb::segment {
namespace {

// Each needs a slot of its own. The remaining slots are enough for one of each other kind and size.
constexpr std::size_t kReferencesMax = kSlotsMax - 224;
// Of all templates; some 50 MB.
constexpr std::size_t kDraftPiecesMax = std::size_t{1} << 19U;

}  // namespace

bool TemplateDraft::is_same(const Template& known, std::string_view text,
                            std::span<const Piece> pieces) const {
  if (known.pieces != pieces.size()) return false;
  std::size_t end = 0;
  std::size_t known_end = 0;
  for (std::size_t i = 0; i < pieces.size(); ++i) {
    const Piece& other = pieces_[known.first_piece + i];
    if (other.spec != pieces[i].spec ||
        text.substr(end, pieces[i].token.begin - end) !=
            known.example.substr(known_end, other.token.begin - known_end))
      return false;
    end = pieces[i].token.end;
    known_end = other.token.end;
  }
  return text.substr(end) == known.example.substr(known_end);
}

bool TemplateDraft::make_room(std::string_view text, std::span<const Piece> pieces) {
  constexpr std::size_t kPartBytesMax = 8;
  // Any value may turn out to be part of a literal.
  std::size_t bytes = text.size() + kPartBytesMax * (pieces.size() + 2);
  for (const Piece& piece : pieces) {
    if (!is_reference(piece.spec.kind)) continue;
    bytes -= piece.token.end - piece.token.begin;
    const std::tuple key(piece.spec.sibling, piece.spec.kind, piece.spec.size);
    if (references_.size() == kReferencesMax && !references_.contains(key)) return false;
    references_.insert(key);
  }
  // The template of whole rows still fits behind the last.
  if (templates_.size() >= templates_max_ || pieces_.size() + pieces.size() > kDraftPiecesMax ||
      table_bytes_ + bytes + 3 * kPartBytesMax > kTemplateBytesMax)
    return false;
  table_bytes_ += bytes;
  return true;
}

std::uint32_t TemplateDraft::add_template(std::string_view text, std::span<const Piece> pieces) {
  Template added{.example = text,
                 .first_piece = static_cast<std::uint32_t>(pieces_.size()),
                 .pieces = static_cast<std::uint32_t>(pieces.size()),
                 .first_cell = static_cast<std::uint32_t>(cells_.size())};
  pieces_.insert(pieces_.end(), pieces.begin(), pieces.end());
  for (const Piece& piece : pieces) {
    if (is_reference(piece.spec.kind)) continue;
    cells_.push_back({draft_value(piece.token), is_number_slot(piece.spec.kind)});
    added.constant_cells = ++added.cells;
  }
  templates_.push_back(added);
  return static_cast<std::uint32_t>(templates_.size() - 1);
}

std::optional<std::uint32_t> TemplateDraft::template_of(std::string_view text,
                                                        std::span<const Piece> pieces) {
  std::uint64_t hash = hash_of_literals(text, pieces);
  for (const auto& [spec, token, context] : pieces)
    hash = hash * 31 + (static_cast<std::uint64_t>(spec.kind) << 40U |
                        std::uint64_t{spec.size} << 32U | spec.sibling);
  const auto found = by_hash_.find(hash);
  if (found != by_hash_.end() && is_same(templates_[found->second], text, pieces))
    return found->second;
  if (!make_room(text, pieces)) return std::nullopt;
  return by_hash_[hash] = add_template(text, pieces);
}

void TemplateDraft::add_row(std::uint32_t number, std::string_view text,
                            std::span<const DraftValue> values) {
  Template& of = templates_[number];
  ++of.rows;
  codes_.push_back(number);
  for (const DraftValue value : values) values_.push_back(value);
  if (of.constant_cells == 0) return;
  Cell* cell = &cells_[of.first_cell];
  for (const DraftValue value : values) {
    Cell& own = *cell++;
    if (own.varies) continue;
    if (own.is_number
            ? value == own.of_example
            : base::same_text(token_of(value, text), token_of(own.of_example, of.example)))
      continue;
    own.varies = true;
    --of.constant_cells;
  }
}

void TemplateDraft::add_whole_row(std::string_view text) {
  if (!of_whole_rows_) {
    const Piece all{.spec = {}, .token = {}, .context = "a row that fits no template"};
    of_whole_rows_ = add_template({}, {&all, 1});
    cells_.back().varies = true;
    templates_.back().constant_cells = 0;
  }
  const DraftValue value = draft_value({.end = text.size()});
  add_row(*of_whole_rows_, text, {&value, 1});
}

void TemplateDraft::forget_rows() {
  for (Template& each : templates_) each.rows = 0;
  codes_.clear();
  values_.clear();
}

}  // namespace lynxdb::segment
