#include "storage/backup/merge_inputs.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>
#include <variant>

#include "consensus/metadata/arrival.h"
#include "consensus/metadata/deletes.h"
#include "platform/base/random_id.h"
#include "storage/backup/transfer.h"

namespace lynxdb::backup {
namespace {

bool may_contain(const metadata::SegmentEntry& whole, const metadata::SegmentEntry& input) {
  const auto is_inside = [&](const metadata::SegmentPart& part) {
    const auto outer =
        std::ranges::find(whole.parts, part.partition, &metadata::SegmentPart::partition);
    return outer != whole.parts.end() && outer->offsets.begin <= part.offsets.begin &&
           outer->offsets.end >= part.offsets.end && outer->rows >= part.rows;
  };
  return whole.index == input.index && whole.rows >= input.rows &&
         whole.time_min_ns <= input.time_min_ns && whole.time_max_ns >= input.time_max_ns &&
         (metadata::is_summarized(whole) || std::ranges::all_of(input.parts, is_inside));
}

// Moves the input's rows out of `rest`. Where `rest` has been summarized, so is the input.
void subtract_input(metadata::SegmentEntry& rest, metadata::SegmentEntry& input) {
  rest.rows -= input.rows;
  for (metadata::SegmentPart& part : input.parts) {
    const auto outer =
        std::ranges::find(rest.parts, part.partition, &metadata::SegmentPart::partition);
    const bool is_counted = outer != rest.parts.end() && outer->offsets.begin <= part.offsets.begin;
    part.rows = is_counted ? std::min(part.rows, outer->rows) : 0;
    if (is_counted) outer->rows -= part.rows;
  }
  for (auto* parts : {&rest.parts, &input.parts})
    std::erase_if(*parts, [](const metadata::SegmentPart& part) { return part.rows == 0; });
}

// Keys are never used twice: the old one may be queued for deletion.
std::string fresh_segment_key(const metadata::SegmentEntry& segment) {
  return fmt::format("{}/l{}-{}{}", segment.object_key.substr(0, segment.object_key.rfind('/')),
                     segment.level, base::random_id(),
                     metadata::segment_key_suffix(metadata::arrival_of(segment)));
}

}  // namespace

std::vector<metadata::SegmentEntry> inputs_of_merge(const metadata::SegmentEntry& merged,
                                                    const metadata::State& state,
                                                    const metadata::State& earlier) {
  std::vector<metadata::SegmentEntry> inputs;
  if (earlier.records.revision(metadata::kDeletesKind) !=
      state.records.revision(metadata::kDeletesKind))
    return inputs;
  metadata::SegmentEntry rest = merged;
  for (const auto& entry : earlier.segments) {
    const metadata::SegmentEntry& old = *entry.second;
    if (!may_contain(rest, old) || state.segments.contains(old.id)) continue;
    if (metadata::is_summarized(old) && !metadata::is_summarized(merged)) continue;
    const auto may_have_it = [&](const auto& other) {
      return other.first != merged.id && may_contain(*other.second, old);
    };
    if (std::any_of(state.segments.lower_bound(earlier.next_segment_id), state.segments.end(),
                    may_have_it))
      continue;
    subtract_input(rest, inputs.emplace_back(old));
  }
  return inputs;
}

std::string MergeInputs::note_key(const metadata::SegmentEntry& lost) const {
  const metadata::StatePtr state = metadata_.state();
  return fmt::format("manifests/{}.inputs-{}-{}", state->cluster_id, lost.id.value(),
                     state->records.revision(metadata::kDeletesKind));
}

Result<std::vector<metadata::SegmentEntry>> MergeInputs::find(const metadata::SegmentEntry& lost) {
  metadata::ReplaceSegments note{{lost.id}, {}};
  if (lost.level == 0) return note.added;
  const std::string key = note_key(lost);
  if (const auto info = objects_.head(key)) {
    const auto stored =
        metadata::decode_command(TRY(objects_.get(key, {.size = info->size_bytes})));
    const auto* const noted = stored ? std::get_if<metadata::ReplaceSegments>(&*stored) : nullptr;
    if (noted != nullptr) return noted->added;
  } else if (info.error().code != ErrorCode::kNotFound) {
    return info.error();
  }
  if (const metadata::StatePtr earlier = TRY(archive_.before(lost.id)))
    note.added = inputs_of_merge(lost, *metadata_.state(), *earlier);
  std::string bytes;
  metadata::encode(metadata::Command(note), bytes);
  // A store that refuses writes can still be verified, and the next check tries again.
  if (!note.added.empty()) (void)objects_.put(key, bytes);
  return note.added;
}

Result<std::uint64_t> MergeInputs::count(const metadata::SegmentEntry& lost) {
  std::uint64_t events = 0;
  for (const metadata::SegmentEntry& input : TRY(find(lost))) {
    const auto info = objects_.head(input.object_key);
    if (!info && info.error().code != ErrorCode::kNotFound) return info.error();
    if (info && info->size_bytes == input.size_bytes) events += input.rows;
  }
  return events;
}

Result<metadata::SegmentPtr> MergeInputs::take_back(const metadata::SegmentPtr& lost) {
  metadata::ReplaceSegments command{{lost->id}, {}};
  metadata::SegmentEntry rest = *lost;
  Progress unused;
  for (metadata::SegmentEntry& input : TRY(find(*lost))) {
    const Object object = object_of(input);
    if (TRY(check_object(object, objects_, object.key, unused)) != Fault::kNone) continue;
    input.object_key = fresh_segment_key(input);
    TRY(copy_object(object, chunks_of(objects_, object.key), objects_, input.object_key, unused));
    subtract_input(rest, input);
    command.added.push_back(std::move(input));
  }
  if (command.added.empty()) return lost;
  // The rows of a replacement must add up. At level 0, nobody looks for the inputs of this entry.
  rest.level = 0;
  rest.object_key = fresh_segment_key(rest);
  if (rest.rows > 0) command.added.push_back(rest);
  const metadata::StatePtr state = TRY(metadata_.propose(command));
  for (auto at = state->segments.lower_bound(lost->id); at != state->segments.end(); ++at)
    if (at->second->object_key == rest.object_key) return at->second;
  return metadata::SegmentPtr();
}

void MergeInputs::forget(const metadata::SegmentEntry& lost) {
  if (lost.level > 0) (void)objects_.remove(std::array{note_key(lost)});
}

}  // namespace lynxdb::backup
