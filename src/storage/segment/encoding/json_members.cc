#include "storage/segment/encoding/json_members.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "platform/base/text_words.h"
#include "storage/segment/encoding/floats.h"
#include "storage/segment/encoding/json_arrays.h"
#include "storage/segment/encoding/slot_text.h"

namespace lynxdb::segment {
namespace {

constexpr std::size_t kNoMatch = std::string_view::npos;
// An optional string takes three parts.
constexpr std::size_t kMemberPartsMax = 3;

// Where the value ends that begins at `at`: at its closing quote, if it is a string.
std::size_t member_value_end(std::string_view text, std::size_t at, bool is_quoted) {
  if (!is_quoted) {
    if (const auto end = member_array_end(text, at)) return *end;
    while (at < text.size() && text[at] != ',' && text[at] != '}') ++at;
    return at;
  }
  while (at < text.size() && text[at] != '"') at += text[at] == '\\' ? 2 : 1;
  return std::min(at, text.size());
}

struct SplitLine {
  struct Member {
    std::string_view prefix;
    std::string_view value;
  };
  std::size_t row = 0;
  std::vector<Member> members{};
  std::string_view tail{};
};

// Nested objects are flattened: their names and braces are part of the prefixes.
SplitLine split_members(std::string_view text, std::size_t row) {
  SplitLine line{.row = row};
  std::size_t end = 0;
  for (std::size_t at = text.find("\":"); at != kNoMatch; at = text.find("\":", at)) {
    at += text.substr(at + 2).starts_with(' ') ? 3 : 2;
    if (at == text.size() || line.members.size() == kTemplatePartsMax) break;
    if (text[at] == '{') continue;
    const bool is_quoted = text[at] == '"';
    const std::size_t begin = at + (is_quoted ? 1 : 0);
    at = member_value_end(text, begin, is_quoted);
    line.members.push_back({text.substr(end, begin - end), text.substr(begin, at - begin)});
    end = at = std::min(at + (is_quoted ? 1 : 0), text.size());
  }
  line.tail = text.substr(end);
  return line;
}

// What the parser would make a template of.
std::uint64_t shape_of_line(const SplitLine& line) {
  std::uint64_t hash = 0;
  for (const auto& [prefix, value] : line.members)
    hash = hash * 31 + base::text_hash(prefix) + (value == "true" ? 1 : 0);
  return hash;
}

// Empty unless most lines have a shape of their own.
std::vector<SplitLine> varied_sample(std::span<const std::string_view> texts) {
  constexpr std::size_t kFirstLook = 32;
  constexpr std::size_t kRowsMax = 256;
  constexpr std::size_t kBytesMax = std::size_t{512} << 10U;
  std::vector<SplitLine> sample;
  std::unordered_set<std::uint64_t> shapes;
  std::size_t bytes = 0;
  // A prime stride spreads each beginning of the sample over all rows.
  constexpr std::size_t kStride = 1'000'003;
  for (std::size_t i = 0; i < std::min(kRowsMax, texts.size()) && bytes < kBytesMax; ++i) {
    const std::size_t row = i * kStride % texts.size();
    if (!texts[row].starts_with('{')) {
      if (i >= 4 + 2 * sample.size()) return {};
      continue;
    }
    bytes += texts[row].size();
    shapes.insert(shape_of_line(sample.emplace_back(split_members(texts[row], row))));
    if (sample.size() >= kFirstLook && 2 * shapes.size() < sample.size()) return {};
  }
  return sample.size() < kFirstLook / 2 || 2 * shapes.size() < sample.size()
             ? std::vector<SplitLine>()
             : sample;
}

struct MemberSightings {
  std::string_view prefix;
  std::vector<std::pair<std::size_t, std::string_view>> values{};  // Each with its row.
};

// An order of all members that each line follows. Two members that have not yet met in a line are
// in no particular order, and change places when a line asks for it.
class MemberOrder {
 public:
  // False if it contradicts earlier lines, or there are too many members.
  bool add(const SplitLine& line) {
    std::vector<std::size_t> of_line;
    for (const SplitLine::Member& member : line.members) {
      const std::size_t number = number_of(member.prefix, line.row);
      if (members_.size() > kTemplatePartsMax) return false;
      if (!of_line.empty() && !put_behind(of_line.back(), number)) return false;
      of_line.push_back(number);
    }
    for (std::size_t i = 0; i < of_line.size(); ++i)
      members_[of_line[i]].seen.values.emplace_back(line.row, line.members[i].value);
    return true;
  }

  std::vector<MemberSightings> take() {
    std::vector<MemberSightings> all;
    for (const std::size_t number : order_)
      if (!members_[number].seen.values.empty()) all.push_back(std::move(members_[number].seen));
    return all;
  }

 private:
  struct Member {
    MemberSightings seen;
    std::size_t place = 0;  // In order_.
    std::size_t last_row = SIZE_MAX;
    std::vector<std::size_t> followers{};
  };

  // A prefix that a line has twice stands for two members.
  std::size_t number_of(std::string_view prefix, std::size_t row) {
    std::vector<std::size_t>& numbers = by_prefix_[prefix];
    for (const std::size_t number : numbers)
      if (std::exchange(members_[number].last_row, row) != row) return number;
    numbers.push_back(members_.size());
    members_.push_back({.seen = {prefix}, .place = order_.size(), .last_row = row});
    order_.push_back(numbers.back());
    return numbers.back();
  }

  // Moves `second`, and all that must follow it, behind `first`. False if that is among them.
  bool put_behind(std::size_t first, std::size_t second) {
    const std::size_t begin = members_[second].place;
    const std::size_t end = members_[first].place + 1;
    if (begin < end) {
      std::vector<bool> moves(members_.size());
      moves[second] = true;
      std::vector<std::size_t> staying;
      std::vector<std::size_t> moving;
      for (const std::size_t number : std::span(order_).subspan(begin, end - begin)) {
        (moves[number] ? moving : staying).push_back(number);
        if (!moves[number]) continue;
        for (const std::size_t follower : members_[number].followers) moves[follower] = true;
      }
      if (moves[first]) return false;
      std::ranges::copy(moving, std::ranges::copy(staying, &order_[begin]).out);
      for (std::size_t place = begin; place < end; ++place) members_[order_[place]].place = place;
    }
    std::vector<std::size_t>& followers = members_[first].followers;
    if (std::ranges::count(followers, second) == 0) followers.push_back(second);
    return true;
  }

  std::vector<Member> members_;
  std::vector<std::size_t> order_;
  std::unordered_map<std::string_view, std::vector<std::size_t>> by_prefix_;
};

// Valid until `scratch` changes. Nullopt if such a reference cannot show the value.
std::optional<std::string_view> referred_text(event::ValueView value, const SlotSpec& spec,
                                              std::string& scratch) {
  if (spec.kind == SlotKind::kSameDecimal) {
    if (value.type() != event::Type::kFloat) return std::nullopt;
    const std::int64_t number = as_decimal(value.as_float(), spec.size).value_or(-1);
    if (number < 0) return std::nullopt;
    scratch.resize(slot_text::kNumberBytesMax);
    return std::string_view(
        scratch.data(),
        slot_text::put_decimal(static_cast<std::uint64_t>(number), spec.size, scratch.data()));
  }
  const bool is_string = value.type() == event::Type::kString;
  if (is_string && spec.kind == SlotKind::kSameText) return value.as_string();
  if (value.is_null() || (!is_string && spec.kind == SlotKind::kSameJson)) return std::nullopt;
  scratch.clear();
  if (!is_string) {
    event::append_text(value, scratch);
    return scratch;
  }
  event::append_json_string(value.as_string(), scratch);
  return std::string_view(scratch).substr(1, scratch.size() - 2);
}

// The kind of reference that its values ask for.
SlotSpec reference_for(const MemberSightings& member) {
  const auto all_are = [&](const auto& test) {
    return std::ranges::all_of(member.values, [&](const auto& seen) { return test(seen.second); });
  };
  if (member.prefix.back() == '"') {
    const bool is_plain =
        all_are([](std::string_view text) { return text.find('\\') == kNoMatch; });
    return {.kind = is_plain ? SlotKind::kSameText : SlotKind::kSameJson};
  }
  const auto fraction_digits = [](std::string_view text) {
    const std::size_t point = text.find_first_not_of("0123456789");
    return point != kNoMatch && text[point] == '.' ? text.size() - point - 1 : 0;
  };
  const std::size_t digits = fraction_digits(member.values.front().second);
  if (digits == 0 || digits > kNumberDigitsMax ||
      !all_are([&](std::string_view text) { return fraction_digits(text) == digits; }))
    return {.kind = SlotKind::kSameText};
  return {.kind = SlotKind::kSameDecimal, .size = static_cast<std::uint8_t>(digits)};
}

std::string_view last_name_in(std::string_view path) {
  return path.substr(path.find_last_of("\".") + 1);
}

using ColumnsByName = std::multimap<std::string_view, std::uint32_t>;

// The column that has the member's values, and has none where the member is missing.
std::optional<SlotSpec> column_of_member(const MemberSightings& member,
                                         std::span<const SplitLine> sample,
                                         const ColumnsByName& columns, const Siblings& siblings) {
  constexpr std::size_t kComparedMax = 8;
  SlotSpec spec = reference_for(member);
  const auto compared =
      std::span(member.values).first(std::min(kComparedMax, member.values.size()));
  const std::string_view name = last_name_in(member.prefix.substr(0, member.prefix.rfind("\":")));
  std::string scratch;
  for (auto [entry, end] = columns.equal_range(name); entry != end; ++entry) {
    spec.sibling = entry->second;
    const event::Column& column = *siblings.columns[spec.sibling];
    // A search cannot look into these without building every line that refers to them.
    if (column.kind() == event::Kind::kList || column.kind() == event::Kind::kMixed) continue;
    const auto has_value = [&](const SplitLine& line) {
      return !column.is_null(siblings.row(line.row));
    };
    const auto is_same = [&](const auto& seen) {
      return referred_text(column.view(siblings.row(seen.first)), spec, scratch) == seen.second;
    };
    if (std::ranges::all_of(compared, is_same) &&
        std::ranges::count_if(sample, has_value) == std::ssize(member.values))
      return spec;
  }
  return std::nullopt;
}

bool has_at(std::string_view text, std::size_t at, std::string_view what) {
  return text.size() - at >= what.size() && base::same_text(text.substr(at, what.size()), what);
}

}  // namespace

std::optional<MemberTemplate> MemberTemplate::learn(std::span<const std::string_view> texts,
                                                    const Siblings& siblings) {
  if (siblings.names.empty()) return std::nullopt;
  std::vector<SplitLine> sample = varied_sample(texts);
  const std::size_t lines = sample.size();
  MemberOrder order;
  std::erase_if(sample, [&](const SplitLine& line) { return !order.add(line); });
  if (sample.empty() || 8 * sample.size() < 7 * lines) return std::nullopt;
  ColumnsByName columns;
  for (std::uint32_t i = 0; i < siblings.names.size(); ++i)
    columns.emplace(last_name_in(siblings.names[i]), i);
  std::vector<Member> members;
  std::size_t references = 0;
  std::size_t parts = 1;
  for (const MemberSightings& seen : order.take()) {
    const std::optional<SlotSpec> spec = column_of_member(seen, sample, columns, siblings);
    const bool is_optional =
        spec ? siblings.columns[spec->sibling]->has_nulls() : seen.values.size() < sample.size();
    members.push_back({seen.prefix, spec.value_or(SlotSpec()), is_optional});
    references += spec ? 1 : 0;
    parts += spec && is_optional ? kMemberPartsMax : 1;
  }
  if (parts > kTemplatePartsMax || 4 * references <= 3 * members.size()) return std::nullopt;
  MemberTemplate learned(std::move(members), sample.front().tail, siblings);
  const auto matched = std::ranges::count_if(
      sample, [&](const SplitLine& line) { return learned.match(texts[line.row], line.row); });
  if (8 * static_cast<std::size_t>(matched) < 7 * lines) return std::nullopt;
  return learned;
}

MemberTemplate::MemberTemplate(std::vector<Member> members, std::string_view tail,
                               const Siblings& siblings)
    : members_(std::move(members)), tail_(tail), siblings_(siblings) {
  for (const Member& member : members_) {
    const std::string_view quote = member.is_quoted() ? "\"" : "";
    if (!is_reference(member.spec.kind) && member.is_optional) {
      add_piece(member.spec, member.prefix);
      continue;
    }
    if (member.is_optional) {
      const auto parts = static_cast<std::uint8_t>(1 + quote.size());
      add_piece({SlotKind::kIfPresent, parts, member.spec.sibling}, {});
    }
    example_ += member.prefix;
    add_piece(member.spec, member.prefix);
    example_ += quote;
    // One that leaves out nothing only ends the literal.
    if (member.is_optional && member.is_quoted()) add_piece({SlotKind::kIfPresent, 0, 0}, {});
  }
  example_ += tail_;
}

void MemberTemplate::add_piece(const SlotSpec& spec, std::string_view context) {
  pieces_.push_back({spec, {.begin = example_.size(), .end = example_.size()}, context});
}

// These two give the end of the member at `at`, or kNoMatch.
std::size_t MemberTemplate::take_reference(const Member& member, std::string_view text,
                                           std::size_t at, std::size_t row) {
  const event::ValueView value = siblings_.columns[member.spec.sibling]->view(row);
  if (value.is_null()) return member.is_optional ? at : kNoMatch;
  if (!has_at(text, at, member.prefix)) return kNoMatch;
  at += member.prefix.size();
  const std::optional<std::string_view> shown = referred_text(value, member.spec, scratch_);
  if (!shown || !has_at(text, at, *shown)) return kNoMatch;
  at += shown->size();
  if (!member.is_quoted()) return at;
  return has_at(text, at, "\"") ? at + 1 : kNoMatch;
}

// An optional member is stored with its name, and is empty where it is missing.
std::size_t MemberTemplate::take_stored(const Member& member, std::string_view text,
                                        std::size_t at) {
  if (!has_at(text, at, member.prefix)) {
    values_.push_back(draft_value({.begin = at, .end = at}));
    return member.is_optional ? at : kNoMatch;
  }
  const std::size_t begin = at + member.prefix.size();
  const std::size_t value_end = member_value_end(text, begin, member.is_quoted());
  const std::size_t end = value_end + (member.is_quoted() ? 1 : 0);
  if (end > text.size()) return kNoMatch;
  values_.push_back(draft_value(member.is_optional ? Token{.begin = at, .end = end}
                                                   : Token{.begin = begin, .end = value_end}));
  return end;
}

bool MemberTemplate::match(std::string_view text, std::size_t row) {
  values_.clear();
  std::size_t at = 0;
  for (const Member& member : members_) {
    at = is_reference(member.spec.kind) ? take_reference(member, text, at, siblings_.row(row))
                                        : take_stored(member, text, at);
    if (at == kNoMatch) return false;
  }
  return text.substr(at) == tail_;
}

}  // namespace lynxdb::segment
