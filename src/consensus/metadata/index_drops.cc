#include "consensus/metadata/index_drops.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "consensus/metadata/safety_records.h"
#include "platform/base/bytes.h"

namespace lynxdb::metadata {
namespace {

constexpr std::string_view kDropsName = "pending";
constexpr std::uint64_t kDropsVersion = 1;

}  // namespace

std::optional<IndexDrops> decode_drops(std::string_view bytes) {
  base::ByteReader in(bytes);
  if (in.varint() != kDropsVersion) return std::nullopt;
  IndexDrops drops;
  while (in.remaining() > 0 && !in.failed())
    drops.push_back({.index = std::string(in.string()),
                     .below = SegmentId(in.varint()),
                     .until_ns = in.fixed<std::int64_t>(),
                     .is_final = in.varint() == 1});
  if (in.failed()) return std::nullopt;
  return drops;
}

Result<IndexDrops> index_drops(const State& state) {
  const RecordPtr record = state.records.find(kDropsKind, kDropsName);
  if (record == nullptr) return IndexDrops();
  if (auto drops = decode_drops(record->body)) return *std::move(drops);
  return unreadable_record(*record, "queries, backups, compaction and expiry have stopped");
}

RecordChange put_drops(const State& state, const IndexDrops& drops) {
  const RecordPtr before = state.records.find(kDropsKind, kDropsName);
  RecordChange change{.action = RecordChange::Action::kDelete,
                      .record = {.kind = std::string(kDropsKind), .name = std::string(kDropsName)},
                      .expected = before == nullptr ? 0 : before->revision};
  if (drops.empty()) return change;
  change.action = RecordChange::Action::kPut;
  std::string& out = change.record.body;
  base::put_varint(kDropsVersion, out);
  for (const IndexDrop& drop : drops) {
    base::put_string(drop.index, out);
    base::put_varint(drop.below.value(), out);
    base::put_fixed(drop.until_ns, out);
    base::put_varint(drop.is_final ? 1 : 0, out);
  }
  return change;
}

DropFilter::DropFilter(const IndexDrops& drops) {
  for (const IndexDrop& drop : drops) below_[drop.index] = drop.below;
}

bool DropFilter::hides(const SegmentEntry& segment) const {
  const auto below = below_.find(segment.index);
  return below != below_.end() && segment.id < below->second;
}

std::vector<SegmentPtr> dropped_segments(const State& state, const IndexDrops& drops,
                                         std::size_t position) {
  const IndexDrop& drop = drops[position];
  const auto index = state.segments.indexes().find(drop.index);
  if (index == state.segments.indexes().end()) return {};
  SegmentId first;
  for (std::size_t i = 0; i < position; ++i)
    if (drops[i].index == drop.index) first = drops[i].below;
  std::vector<SegmentPtr> segments;
  for (const auto& [key, segment] : index->second.by_end)
    if (first <= key.second && key.second < drop.below) segments.push_back(segment);
  return segments;
}

StatePtr VisibleStates::filter(const State& state) {
  const base::MutexLock lock(mutex_);
  if (visible_ != nullptr &&
      visible_->records.revision(kDropsKind) != state.records.revision(kDropsKind)) {
    visible_ = nullptr;
    all_ = {};
  }
  if (state.records.list(kDropsKind).empty()) return nullptr;
  if (visible_ != nullptr && visible_->version == state.version) return visible_;
  const Result<IndexDrops> stored = index_drops(state);
  if (!stored) return nullptr;
  const IndexDrops& drops = *stored;
  auto next = std::make_shared<State>(state);
  if (visible_ == nullptr) {
    for (std::size_t i = 0; i < drops.size(); ++i)
      for (const SegmentPtr& segment : dropped_segments(state, drops, i))
        next->segments.erase(segment->id);
  } else {
    const DropFilter dropped(drops);
    next->segments = visible_->segments;
    state.segments.changes_since(all_, [&](const SegmentPtr* before, const SegmentPtr* after) {
      if (dropped.hides(after == nullptr ? **before : **after)) return;
      if (after == nullptr) return next->segments.erase((*before)->id);
      next->segments.put(*after);
    });
    const auto summaries = state.segments.summaries();
    if (!std::ranges::equal(summaries, next->segments.summaries()))
      next->segments.set_summaries({summaries.begin(), summaries.end()});
  }
  all_ = state.segments;
  visible_ = std::move(next);
  return visible_;
}

StatePtr VisibleStates::of(const StatePtr& state) {
  const StatePtr visible = filter(*state);
  return visible == nullptr ? state : visible;
}

}  // namespace lynxdb::metadata
