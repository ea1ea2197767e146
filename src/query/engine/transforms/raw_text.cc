#include "query/engine/transforms/raw_text.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "data/event/attached_fields.h"
#include "platform/base/utf8.h"
#include "query/engine/transforms/scalar_condition.h"
#include "query/engine/transforms/term_literals.h"
#include "query/engine/transforms/text_pattern.h"
#include "query/spl2/search/escapes.h"

namespace lynxdb::query {
namespace {

// Lines of one input chunk lie behind each other with at most CR LF between them. Anything further
// apart may be another allocation and is never read across.
constexpr std::uintptr_t kGapBytesMax = 2;

std::uintptr_t address(const char* p) { return reinterpret_cast<std::uintptr_t>(p); }

bool follows(std::string_view previous, std::string_view next) {
  const std::uintptr_t end = address(previous.data()) + previous.size();
  return !previous.empty() && !next.empty() && address(next.data()) >= end &&
         address(next.data()) - end <= kGapBytesMax;
}

// Marks the rows of `lines` that contain the needle; they lie in one piece of memory, `first` is
// the number of the first. One search over all of them: rare needles cost nothing per row.
void mark_adjacent(std::span<const std::string_view> lines, std::size_t first,
                   const base::SubstringFinder& finder, RowMask& found) {
  const char* begin = lines.front().data();
  const std::string_view text(
      begin, static_cast<std::size_t>(lines.back().data() + lines.back().size() - begin));
  const std::size_t needle_bytes = finder.needle().size();
  std::size_t line = 0;
  std::size_t from = 0;
  while (line < lines.size()) {
    const std::size_t hit = finder.find(text, from);
    if (hit == base::SubstringFinder::npos) return;
    const auto end_of = [&](std::size_t i) {
      return static_cast<std::size_t>(lines[i].data() - begin) + lines[i].size();
    };
    while (line < lines.size() && end_of(line) <= hit) ++line;
    if (line == lines.size()) return;
    const auto line_begin = static_cast<std::size_t>(lines[line].data() - begin);
    // A hit that reaches over the end of its line, or begins in a gap, is none.
    if (hit < line_begin || hit + needle_bytes > end_of(line)) {
      from = hit + 1;
      continue;
    }
    found.set(first + line);
    from = end_of(line);
    ++line;
  }
}

void keep_containing(std::span<const std::string_view> lines, const base::SubstringFinder& finder,
                     RowMask& mask) {
  RowMask missing = mask;
  RowMask found(mask.rows(), false);
  for (std::size_t begin = 0; begin < lines.size();) {
    std::size_t end = begin + 1;
    while (end < lines.size() && follows(lines[end - 1], lines[end])) ++end;
    mark_adjacent(lines.subspan(begin, end - begin), begin, finder, found);
    begin = end;
  }
  missing.subtract(found);
  mask.subtract(missing);
}

bool may_be_in_number(const std::string& piece) {
  return piece.find_first_not_of("0123456789.+-eE") == std::string::npos;
}

bool has_rare_controls(const std::string& piece) {
  return piece.find_first_of("\b\f") != std::string::npos;
}

class RawTextMatcher final : public SearchMatcher, private ScalarCondition {
 public:
  RawTextMatcher(const spl2::SearchPattern& pattern, TextTerm term)
      : pattern_(pattern, term == TextTerm::kExactCase ? base::LetterCase::kExact
                                                       : base::LetterCase::kIgnoreAscii),
        term_(term),
        may_match_numbers_(std::ranges::all_of(pattern.pieces, may_be_in_number)),
        has_escapable_(needs_decoding(pattern)),
        decodes_(has_escapable_ || (has_boundaries() && pattern.rules.decodes_escapes() &&
                                    std::ranges::all_of(pattern.pieces, base::is_utf8))),
        has_rare_controls_(std::ranges::any_of(pattern.pieces, has_rare_controls)) {
    if (!has_escapable_) return;
    const auto kind =
        term == TextTerm::kExactCase ? spl2::SearchKind::kCase : spl2::SearchKind::kText;
    if (const std::string part = verbatim_part(pattern, kind); !part.empty())
      verbatim_.emplace(part, base::LetterCase::kIgnoreAscii);
    std::vector<Literals> sets;
    if (kind == spl2::SearchKind::kCase || !needs_folding(pattern))
      sets = term_literals(pattern, kind).sets;
    else if (!has_boundaries())
      for (std::string& mark : escape_marks(pattern.pieces)) sets.push_back({std::move(mark)});
    for (const Literals& set : sets) {
      std::vector<base::SubstringFinder>& finders = signs_.emplace_back();
      for (const std::string& literal : set)
        finders.emplace_back(literal, base::LetterCase::kIgnoreAscii);
    }
  }

  void filter(const event::EventBatch& batch, RowMask& mask) const override {
    const event::ColumnPtr* raw = batch.find(event::kRaw);
    if (raw == nullptr) return mask.keep_stretch(0, 0);
    const event::ColumnPtr* attached = batch.find(event::kAttachedValues);
    if (attached == nullptr) return keep_matching(**raw, mask);
    RowMask others = mask;
    keep_matching(**raw, mask);
    others.subtract(mask);
    keep_passing(**attached, *this, others);
    mask.unite(others);
  }

 private:
  void keep_matching(const event::Column& column, RowMask& mask) const {
    const bool is_numeric =
        column.kind() == event::Kind::kInt || column.kind() == event::Kind::kFloat;
    if (is_numeric && !may_match_numbers_) return mask.keep_stretch(0, 0);
    // Searching all lines at once pays while most of them are wanted.
    const bool together = column.kind() == event::Kind::kString && mask.count() * 2 > mask.rows();
    const base::SubstringFinder* required = pattern_.required();
    if (together && has_escapable_) {
      keep_present(column, mask);
      keep_candidates(column.string_values(), mask);
    } else if (together && required != nullptr) {
      keep_present(column, mask);
      keep_containing(column.string_values(), *required, mask);
      if (!has_boundaries() && pattern_.is_plain()) return;
    }
    keep_passing(column, *this, mask);
  }

  // Of a term that may be escaped.
  void keep_candidates(std::span<const std::string_view> lines, RowMask& mask) const {
    static const base::SubstringFinder kBackslash("\\");
    if (verbatim_) return keep_containing(lines, *verbatim_, mask);
    if (pattern_.required() == nullptr) return;
    RowMask escaped = mask;
    keep_containing(lines, kBackslash, escaped);
    keep_containing(lines, *pattern_.required(), mask);
    mask.unite(escaped);
  }

  bool has_boundaries() const { return term_ == TextTerm::kTerm || term_ == TextTerm::kWord; }

  bool is_in(std::string_view text) const {
    if (term_ == TextTerm::kWord) return pattern_.contained_as_word(text);
    return term_ == TextTerm::kTerm ? pattern_.contained_as_term(text)
                                    : pattern_.contained_in(text);
  }

  // Far quicker than decoding.
  bool may_be_in_decoded(std::string_view text) const {
    if (text.find('\\') == std::string_view::npos) return false;
    if (!has_escapable_) return pattern_.contained_in(text);
    const auto is_there = [&](const base::SubstringFinder& each) { return each.contains(text); };
    const auto are_there = [&](const auto& set) { return std::ranges::all_of(set, is_there); };
    return (!verbatim_ || is_there(*verbatim_)) &&
           (signs_.empty() || std::ranges::any_of(signs_, are_there));
  }

  // Each layer halves the runs of backslashes, so there are few.
  bool is_in_decoded(std::string_view text) const {
    thread_local std::string layer;
    thread_local std::string next;
    while (true) {
      if (text.find("\\x") != std::string_view::npos && spl2::decode_byte_escapes(text, next) &&
          is_in(next))
        return true;
      if (!spl2::decode_json_escapes(text, has_rare_controls_, next)) return false;
      layer.swap(next);
      text = layer;
      if (is_in(text)) return true;
    }
  }

  bool text(std::string_view text) const override {
    return is_in(text) || (decodes_ && may_be_in_decoded(text) && is_in_decoded(text));
  }

  WildcardPattern pattern_;
  TextTerm term_;
  bool may_match_numbers_;
  bool has_escapable_;  // In the term itself.
  bool decodes_;        // Also for the characters beside it.
  bool has_rare_controls_;
  std::optional<base::SubstringFinder> verbatim_;
  // Unless empty: a match in decoded text needs all of one of these.
  std::vector<std::vector<base::SubstringFinder>> signs_;
};

}  // namespace

SearchMatcherPtr text_matcher(const spl2::SearchPattern& pattern, TextTerm term) {
  return std::make_shared<RawTextMatcher>(pattern, term);
}

}  // namespace lynxdb::query
