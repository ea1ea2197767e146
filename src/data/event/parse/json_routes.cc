#include "data/event/parse/json_routes.h"

#include <simdjson.h>

#include "data/event/parse/json_scan.h"

namespace lynxdb::event {
namespace {

constexpr std::size_t kRouteMembersMax = 4096;
constexpr std::size_t kRouteBytesMax = std::size_t{1} << 20U;
// With more ways on from one value, the full parser's table of names is quicker.
constexpr std::size_t kWaysMax = 32;

}  // namespace

void JsonRoutes::forget() {
  steps_.clear();
  first_ = kNone;
  bytes_.clear();
  members_.clear();
  numbers_.clear();
}

// False when a name is known with another nesting.
bool JsonRoutes::number_members(const JsonLayout& layout, std::vector<std::uint32_t>& numbers) {
  for (std::size_t i = 0; i < layout.names_.size(); ++i) {
    const auto [known, is_new] =
        numbers_.try_emplace(layout.names_[i], static_cast<std::uint32_t>(members_.size()));
    if (is_new) members_.push_back({layout.names_[i], layout.nestings_[i]});
    if (members_[known->second].nesting != layout.nestings_[i]) return false;
    numbers.push_back(known->second);
  }
  return true;
}

void JsonRoutes::add_step(std::uint32_t& first, const JsonLayout& layout, std::size_t literal,
                          std::uint32_t member) {
  const JsonLayout::Literal& from = layout.literals_[literal];
  const std::string_view padded =
      std::string_view(layout.bytes_)
          .substr(from.offset, (from.whole_blocks + 1) * base::kBlockBytes);
  std::uint32_t* link = &first;
  for (std::size_t ways = 0; *link != kNone; link = &steps_[*link].other) {
    const JsonLayout::Literal& known = steps_[*link].literal;
    const bool is_known =
        known.size == from.size && bytes_.compare(known.offset, padded.size(), padded) == 0;
    if (is_known || ++ways == kWaysMax) return;
  }
  *link = static_cast<std::uint32_t>(steps_.size());
  Step step{.literal = from, .member = member};
  step.literal.offset = static_cast<std::uint32_t>(bytes_.size());
  if (member != kNone) {
    step.next = members_[member].first;
    step.may_be_envelope = members_[member].nesting.may_be_envelope;
  }
  steps_.push_back(step);
  bytes_ += padded;
}

bool JsonRoutes::learn(const JsonLayout& layout) {
  const bool is_full = members_.size() > kRouteMembersMax || bytes_.size() > kRouteBytesMax;
  if (is_full) forget();
  std::vector<std::uint32_t> numbers;
  if (number_members(layout, numbers)) {
    // From the end, so that each step knows where the next ones begin.
    for (std::size_t i = numbers.size() + 1; i-- > 0;)
      add_step(i == 0 ? first_ : members_[numbers[i - 1]].first, layout, i,
               i == numbers.size() ? kNone : numbers[i]);
  }
  last_lines_.resize(members_.size());
  values_.resize(members_.size() + 1);
  return !is_full;
}

template <bool Avx2>
LYNXDB_INLINE const char* JsonRoutes::match_inlined(const char* line) {
  const std::uint64_t this_line = ++lines_;
  const Step* const steps = steps_.data();
  const char* const bytes = bytes_.data();
  std::uint64_t* const last_lines = last_lines_.data();
  Value* value = values_.data();
  const char* p = line;
  base::ByteBlock seen{};
  bool may_be_envelope = true;
  for (std::uint32_t at = first_; at != kNone;) {
    const Step& step = steps[at];
    at = step.other;
    if (!JsonLayout::literal_fits<Avx2>(bytes, step.literal, p)) continue;
    const char* const begin = p + step.literal.size;
    if (step.member == kNone) {
      count_ = static_cast<std::size_t>(value - values_.data());
      const bool is_valid = !has_non_ascii(seen) ||
                            simdjson::validate_utf8(line, static_cast<std::size_t>(begin - line));
      return is_valid && !may_be_envelope && count_ <= fields_max_ ? begin : nullptr;
    }
    const char* const end = scan_value<Avx2>(begin, value->slice, seen);
    if (end == nullptr) continue;
    if (last_lines[step.member] == this_line) return nullptr;
    last_lines[step.member] = this_line;
    value++->member = step.member;
    may_be_envelope &= step.may_be_envelope;
    p = end;
    at = step.next;
  }
  return nullptr;
}

LYNXDB_TARGET_AVX2 const char* JsonRoutes::match_avx2(const char* line) {
  return match_inlined<true>(line);
}

std::optional<JsonRoutes::Match> JsonRoutes::match(const char* line) {
  const char* const end = base::has_avx2() ? match_avx2(line) : match_inlined<false>(line);
  if (end == nullptr) return std::nullopt;
  return Match{.line_end = end, .values = {values_.data(), count_}};
}

}  // namespace lynxdb::event
