#include "query/logql/stages/line_state.h"

#include <algorithm>
#include <bit>

#include "platform/base/text_hash.h"

namespace lynxdb::logql::stages {

LineState::LineState(Entry& line_entry, event::Arena& line_arena)
    : entry(line_entry), arena(line_arena), buffers_(buffers_of_thread()) {
  buffers_.lost_stream_names.clear();
}

LineState::Buffers& LineState::buffers_of_thread() {
  static thread_local Buffers buffers;
  return buffers;
}

bool LineState::has_room(std::string_view error) {
  constexpr std::size_t kCopiedBytesMax = std::size_t{16} << 20U;
  if (arena.memory_bytes() - arena_bytes_before_ <= kCopiedBytesMax) return true;
  set_error(error, "the values extracted from this line take more than 16 MB");
  return false;
}

std::uint32_t& LineState::slot_of(std::string_view name) {
  std::vector<std::uint32_t>& slots = buffers_.slots;
  const std::size_t mask = slots.size() - 1;
  std::size_t at = base::text_hash(name) & mask;
  while (slots[at] != 0 && entry.labels[slots[at] - 1].name != name) at = (at + 1) & mask;
  return slots[at];
}

Label* LineState::find_in_index(std::string_view name) {
  Labels& labels = entry.labels;
  if (indexed_ == 0 || labels.size() * 2 > buffers_.slots.size()) {
    buffers_.slots.assign(std::bit_ceil(labels.size() * 4), 0);
    indexed_ = 0;
  }
  for (; indexed_ < labels.size(); ++indexed_)
    slot_of(labels[indexed_].name) = static_cast<std::uint32_t>(indexed_ + 1);
  const std::uint32_t slot = slot_of(name);
  return slot == 0 ? nullptr : &labels[slot - 1];
}

bool LineState::is_reserved(std::string_view name, const Label* found) const {
  if (found != nullptr && found->kind == LabelClass::kStream) return !found->is_derived;
  const std::vector<std::string_view>& lost = buffers_.lost_stream_names;
  return is_error_label(name) || std::ranges::find(lost, name) != lost.end();
}

void LineState::assign(Label* found, std::string_view name, std::string_view value) {
  if (found == nullptr) return entry.labels.push_back({name, value, LabelClass::kParsed});
  note_lost(*found);
  found->value = value;
  found->kind = LabelClass::kParsed;
  found->is_derived = false;
}

void LineState::add_field(std::string_view name, std::string_view value, bool replaces_parsed) {
  Label* found = find_to_change(name);
  if (is_reserved(name, found)) {
    const std::size_t size = name.size() + event::kOverriddenMetadataSuffix.size();
    char* const longer = arena.allocate(size);
    std::ranges::copy(event::kOverriddenMetadataSuffix, std::ranges::copy(name, longer).out);
    name = {longer, size};
    found = find_to_change(name);
  }
  if (found == nullptr || found->is_derived ||
      (replaces_parsed && found->kind == LabelClass::kParsed))
    assign(found, name, value);
}

void LineState::set_error(std::string_view error, std::string_view details) {
  set(kErrorLabel, error);
  if (!details.empty()) set(kErrorDetailsLabel, details);
}

}  // namespace lynxdb::logql::stages
