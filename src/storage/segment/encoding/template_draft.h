// Texts that have been cut into templates and values, before it is known which of the values vary.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <tuple>
#include <unordered_map>
#include <vector>

#include "storage/segment/encoding/template_format.h"
#include "storage/segment/encoding/template_parser.h"

namespace lynxdb::segment {

// A number, or where in its text a value of another kind stands.
using DraftValue = std::int64_t;

constexpr bool is_number_slot(SlotKind kind) { return kind != SlotKind::kText && !is_hex(kind); }

inline DraftValue draft_value(const Token& token) {
  if (is_number_slot(token.kind)) return token.number;
  return static_cast<DraftValue>(token.begin << 32U | (token.end - token.begin));
}

inline std::string_view token_of(DraftValue value, std::string_view text) {
  return {text.data() + (value >> 32U), static_cast<std::uint32_t>(value)};
}

// Borrows all texts that it is given, which are below 2 GB each.
class TemplateDraft {
 public:
  struct Template {
    std::string_view example;  // What its pieces are of.
    std::uint32_t first_piece = 0;
    std::uint32_t pieces = 0;
    std::uint32_t first_cell = 0;
    std::uint32_t cells = 0;
    std::uint32_t rows = 0;
    std::uint32_t constant_cells = 0;
  };
  // A piece that is no reference.
  struct Cell {
    DraftValue of_example = 0;
    bool is_number = false;
    bool varies = false;  // A row has another value than the example.
  };

  explicit TemplateDraft(std::size_t templates_max) : templates_max_(templates_max) {}

  // The number of the template that `pieces` make of `text`. Nullopt: it is new, and there is no
  // room for it.
  std::optional<std::uint32_t> template_of(std::string_view text, std::span<const Piece> pieces);
  // `values`: one for each cell of the template.
  void add_row(std::uint32_t number, std::string_view text, std::span<const DraftValue> values);
  // As one slot of text. There is always room for that.
  void add_whole_row(std::string_view text);
  // Keeps the templates.
  void forget_rows();

  std::span<const Template> templates() const { return templates_; }
  std::span<const Piece> pieces_of(const Template& of) const {
    return std::span(pieces_).subspan(of.first_piece, of.pieces);
  }
  std::span<const Cell> cells_of(const Template& of) const {
    return std::span(cells_).subspan(of.first_cell, of.cells);
  }
  std::span<const std::uint32_t> codes() const { return codes_; }  // The template of each row.
  std::span<const DraftValue> values() const { return values_; }   // Row by row.

 private:
  bool is_same(const Template& known, std::string_view text, std::span<const Piece> pieces) const;
  bool make_room(std::string_view text, std::span<const Piece> pieces);
  std::uint32_t add_template(std::string_view text, std::span<const Piece> pieces);

  const std::size_t templates_max_;
  std::vector<Template> templates_;
  std::vector<Piece> pieces_;
  std::vector<Cell> cells_;
  std::unordered_map<std::uint64_t, std::uint32_t> by_hash_;
  std::optional<std::uint32_t> of_whole_rows_;
  std::set<std::tuple<std::uint32_t, SlotKind, std::uint8_t>> references_;
  std::size_t table_bytes_ = 0;
  std::vector<std::uint32_t> codes_;
  std::vector<DraftValue> values_;
};

}  // namespace lynxdb::segment
