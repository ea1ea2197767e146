#include "storage/segment/encoding/template_matcher.h"

#include <algorithm>
#include <utility>

#include "platform/base/text_words.h"
#include "storage/segment/encoding/floats.h"
#include "storage/segment/encoding/json_arrays.h"

namespace lynxdb::segment {
namespace {

// What is kept of templates, and how many parts may fail on a text, before parsing it is the better
// way.
constexpr std::size_t kPartsInAllMax = 262'144;
constexpr std::size_t kOthersMax = 128;
constexpr std::size_t kMissesMax = 1024;
constexpr std::size_t kNoEnd = std::string_view::npos;
// How far before a value it may be that another column's text begins.
constexpr std::size_t kBackMax = 64;
// Where so many values in a row were no references, only one of kLookEvery is looked at.
constexpr std::uint32_t kPlainValuesMin = 256;
constexpr std::uint32_t kLookEvery = 32;

LYNXDB_INLINE bool stands_at(std::string_view text, std::size_t at, std::string_view what) {
  return text.size() - at >= what.size() && base::same_text({text.data() + at, what.size()}, what);
}

std::size_t end_of(bool taken, const Token& token) { return taken ? token.end : kNoEnd; }

}  // namespace

TemplateMatcher::TemplateMatcher(const TemplateRules& rules, const Siblings& siblings)
    : rules_(rules), siblings_(siblings) {
  for (const event::ColumnPtr& column : siblings.columns) strings_.emplace_back(*column);
  by_first_byte_.fill(kNoPart);
}

void TemplateMatcher::set_literal(Part& part, std::string_view literal) {
  part.literal = literal;
  const std::string_view head = literal.substr(0, part.head.size());
  std::ranges::copy(head, part.head.begin());
  part.head_mask = static_cast<std::uint16_t>((1U << head.size()) - 1);
}

std::uint32_t TemplateMatcher::add_part(const Part& part) {
  parts_.push_back(part);
  set_literal(parts_.back(), part.literal);
  return static_cast<std::uint32_t>(parts_.size() - 1);
}

void TemplateMatcher::split(std::uint32_t at, std::size_t size) {
  Part rest = parts_[at];
  Part shared{.step = Step::kNothing, .other = rest.other, .literal = {}, .spec = {}};
  set_literal(shared, rest.literal.substr(0, size));
  rest.literal.remove_prefix(size);
  rest.other = kNoPart;
  shared.next = add_part(rest);
  parts_[at] = shared;
}

// What is frequent is mostly met early, so new parts go to the back.
std::uint32_t TemplateMatcher::place(std::uint32_t& root, std::uint32_t before, Part part) {
  std::uint32_t last = kNoPart;
  std::size_t others = 0;
  for (std::uint32_t at = before == kNoPart ? root : parts_[before].next; at != kNoPart;) {
    const Part& known = parts_[at];
    const auto shared = static_cast<std::size_t>(
        std::ranges::mismatch(known.literal, part.literal).in1 - known.literal.begin());
    const bool shares_all = shared == known.literal.size();
    if (shares_all && shared == part.literal.size() && known.step == part.step &&
        known.spec == part.spec && known.rule == part.rule)
      return at;
    if (shared == 0) {
      if (++others == kOthersMax) return kNoPart;
      last = std::exchange(at, known.other);
      continue;
    }
    if (!shares_all || known.step != Step::kNothing) split(at, shared);
    part.literal.remove_prefix(shared);
    at = parts_[at].next;
    others = 0;
  }
  const std::uint32_t added = add_part(part);
  if (last != kNoPart)
    parts_[last].other = added;
  else
    (before == kNoPart ? root : parts_[before].next) = added;
  return added;
}

void TemplateMatcher::learn(std::uint32_t number, std::string_view text,
                            std::span<const Piece> pieces) {
  if (number < known_.size() && known_[number]) return;
  if (parts_.size() + pieces.size() >= kPartsInAllMax) return;
  known_.resize(std::max<std::size_t>(known_.size(), number + std::size_t{1}));
  known_[number] = true;
  values_.resize(std::max(values_.size(), pieces.size()));
  const bool begins_fixed = pieces.empty() ? !text.empty() : pieces.front().token.begin > 0;
  std::uint32_t& root = by_first_byte_[begins_fixed ? static_cast<unsigned char>(text[0]) : 256];
  std::uint32_t before = kNoPart;
  std::size_t end = 0;
  for (const Piece& piece : pieces) {
    const std::string_view literal = text.substr(end, piece.token.begin - end);
    before = place(root, before,
                   {.step = step_of(piece.spec, text[piece.token.begin]),
                    .back = static_cast<std::uint8_t>(std::min(literal.size(), kBackMax)),
                    .literal = literal,
                    .spec = piece.spec,
                    .rule = is_reference(piece.spec.kind) ? nullptr : rules_.find(piece.context)});
    if (before == kNoPart) return;
    end = piece.token.end;
  }
  place(root, before,
        {.step = Step::kEnd, .number = number, .literal = text.substr(end), .spec = {}});
}

TemplateMatcher::Step TemplateMatcher::step_of(const SlotSpec& spec, char first) const {
  if (!is_reference(spec.kind)) return first == '[' ? Step::kArray : Step::kValue;
  if (!strings_[spec.sibling].any()) return Step::kSameNumber;
  return spec.kind == SlotKind::kSameJson ? Step::kSameJson : Step::kSameString;
}

std::optional<std::uint32_t> TemplateMatcher::match(std::string_view text, std::size_t row) {
  row_ = siblings_.row(row);
  noted_ = false;
  if (!text.empty()) {
    const std::uint32_t first = by_first_byte_[static_cast<unsigned char>(text.front())];
    if (const auto number = match_from(first, text)) return number;
  }
  return match_from(by_first_byte_[256], text);
}

LYNXDB_INLINE bool TemplateMatcher::has_literal(const Part& part, std::string_view text,
                                                std::size_t at) {
  if (text.size() - at < part.head.size()) return stands_at(text, at, part.literal);
  if ((base::short_different(&text[at], part.head.data()) & part.head_mask) != 0) return false;
  return part.literal.size() <= part.head.size() || stands_at(text, at, part.literal);
}

LYNXDB_INLINE std::size_t TemplateMatcher::take_string(const Part& part, std::string_view text,
                                                       std::size_t at) const {
  const std::string_view value = strings_[part.spec.sibling].at(row_);
  if (value.empty() || value.size() > text.size() - at) return kNoEnd;
  // Mostly a field that was cut out of this text.
  const bool is_same = value.data() == text.data() + at || stands_at(text, at, value);
  return is_same ? at + value.size() : kNoEnd;
}

std::size_t TemplateMatcher::take_json(const Part& part, std::string_view text, std::size_t at) {
  const std::string_view value = strings_[part.spec.sibling].at(row_);
  if (value.empty()) return kNoEnd;
  scratch_.clear();
  event::append_json_string(value, scratch_);
  if (scratch_.size() == value.size() + 2) return kNoEnd;  // It is kSameText.
  const std::string_view inner = std::string_view(scratch_).substr(1, scratch_.size() - 2);
  return stands_at(text, at, inner) ? at + inner.size() : kNoEnd;
}

LYNXDB_INLINE std::size_t TemplateMatcher::take(Part& part, std::string_view text, std::size_t at,
                                                DraftValue& value) {
  Token token{.kind = part.spec.kind, .size = part.spec.size, .begin = at};
  if (!known_values_.take(text, part.rule, token)) return kNoEnd;
  const bool looks = ++part.plain_values < kPlainValuesMin || part.plain_values % kLookEvery == 0;
  if (looks && may_be_reference(part, text, token)) {
    part.plain_values = 0;
    return kNoEnd;
  }
  value = draft_value(token);
  return token.end;
}

std::optional<std::uint32_t> TemplateMatcher::match_from(std::uint32_t first,
                                                         std::string_view text) {
  Part* const parts = parts_.data();
  Fork* fork = forks_.data();
  std::uint32_t values = 0;
  std::size_t at = 0;
  std::size_t misses = 0;
  for (std::uint32_t tried = first; misses < kMissesMax;) {
    if (tried == kNoPart) {
      if (fork == forks_.data()) break;
      --fork;
      tried = fork->part;
      values = fork->values;
      at = fork->at;
    }
    Part& part = parts[tried];
    const std::size_t begin = at + part.literal.size();
    std::size_t end = kNoEnd;
    if (has_literal(part, text, at)) {
      switch (part.step) {
        case Step::kEnd:
          if (begin != text.size()) break;
          value_count_ = values;
          return part.number;
        case Step::kNothing:
          end = begin;
          break;
        case Step::kValue:
          end = take(part, text, begin, values_[values]);
          break;
        case Step::kArray:
          end = member_array_end(text, begin).value_or(kNoEnd);
          if (end != kNoEnd) values_[values] = draft_value({.begin = begin, .end = end});
          break;
        case Step::kSameString:
          end = take_string(part, text, begin);
          break;
        case Step::kSameJson:
          end = take_json(part, text, begin);
          break;
        case Step::kSameNumber:
          end = take_number(part, text, begin);
          break;
      }
    }
    if (end == kNoEnd) {
      ++misses;
      tried = part.other;
      continue;
    }
    if (part.other != kNoPart && fork != forks_.data() + forks_.size())
      *fork++ = {part.other, values, at};
    values += part.step == Step::kValue || part.step == Step::kArray ? 1 : 0;
    at = end;
    tried = part.next;
  }
  return std::nullopt;
}

void TemplateMatcher::note_first_bytes() {
  if (noted_) return;
  noted_ = true;
  for (const char c : first_bytes_set_) first_bytes_[static_cast<unsigned char>(c)] = false;
  first_bytes_set_.clear();
  for (const std::uint32_t sibling : rules_.texts) {
    const std::string_view other = strings_[sibling].at(row_);
    if (other.size() < kSameTextMin) continue;
    first_bytes_[static_cast<unsigned char>(other.front())] = true;
    first_bytes_set_.push_back(other.front());
  }
}

// Whether the parser might have found in the row's other columns what is a value here, or has it
// in its middle: a number within a path.
bool TemplateMatcher::may_be_reference(const Part& part, std::string_view text, Token token) {
  if (!rules_.texts.empty()) {
    note_first_bytes();
    std::size_t at = token.begin;
    while (token.begin - at < part.back && text[at - 1] != ' ') --at;
    for (; at <= token.begin; ++at) {
      if (!first_bytes_[static_cast<unsigned char>(text[at])]) continue;
      if (at > 0 && is_word_char(text[at - 1]) && is_word_char(text[at])) continue;
      for (const std::uint32_t sibling : rules_.texts) {
        const std::string_view other = strings_[sibling].at(row_);
        if (other.size() >= kSameTextMin && stands_at(text, at, other) &&
            same_text(text, at, other))
          return true;
      }
    }
  }
  if (part.rule == nullptr || !part.rule->sibling) return false;
  const event::ColumnPtr& column = siblings_.columns[*part.rule->sibling];
  return same_value(text, token, column->view(row_)).has_value();
}

std::size_t TemplateMatcher::take_number(const Part& part, std::string_view text, std::size_t at) {
  const event::Column& column = *siblings_.columns[part.spec.sibling];
  Token token{.size = part.spec.size, .begin = at};
  if (column.kind() == event::Kind::kInt && !column.is_null(row_)) {
    return end_of(part.spec.kind == SlotKind::kSameText && KnownValues::take_integer(text, token) &&
                      token.number == column.int_values()[row_],
                  token);
  }
  const event::ValueView value = column.view(row_);
  switch (value.type()) {
    case event::Type::kInt:
      if (part.spec.kind != SlotKind::kSameText) return kNoEnd;
      return end_of(KnownValues::take_integer(text, token) && token.number == value.as_int(),
                    token);
    case event::Type::kFloat:
      if (part.spec.kind == SlotKind::kSameDecimal) {
        return end_of(KnownValues::take_decimal(text, token) &&
                          as_decimal(value.as_float(), part.spec.size) == token.number,
                      token);
      }
      scratch_.clear();
      event::append_text(value, scratch_);
      if (part.spec.kind != SlotKind::kSameText || !stands_at(text, at, scratch_)) {
        return kNoEnd;
      }
      return at + scratch_.size();
    case event::Type::kTimestamp:
      if (part.spec.kind != SlotKind::kSameTime) return kNoEnd;
      return end_of(known_values_.take_time(text, token) && token.number == value.as_int(), token);
    default:
      return kNoEnd;
  }
}

}  // namespace lynxdb::segment
