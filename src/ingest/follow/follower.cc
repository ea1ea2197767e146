#include "ingest/follow/follower.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "ingest/progress/progress_file.h"
#include "platform/base/check.h"
#include "platform/base/random_id.h"

namespace lynxdb::follow {
namespace {

constexpr std::size_t kRoundBytes = std::size_t{4} << 20U;
constexpr std::size_t kRoundBatchesMax = 256;
constexpr std::chrono::seconds kLastEventWait{1};
// A buffered writer can leave half a line for a long time.
constexpr std::chrono::hours kIncompleteLineWait{1};

// Their records are not lines, so a position cannot be saved between them.
bool needs_whole_file(input::Kind kind) {
  using enum input::Kind;
  return kind == kArray || kind == kDocuments || kind == kJournal || kind == kEventXml ||
         kind == kEventText;
}

std::vector<Position> positions_in(const progress::Progress& saved) {
  std::vector<Position> positions;
  for (const progress::Position& one : saved.positions()) positions.push_back(from_message(one));
  return positions;
}

}  // namespace

Result<std::unique_ptr<Follower>> Follower::open(Options options, io::FileSystem& state_files,
                                                 const base::Clock& clock) {
  auto saved =
      TRY(progress::load(state_files, options.state_path, progress::read_old_positions,
                         "restore it, or delete it to send all files again from the start"));
  if (!saved) saved.emplace().set_since_ns(clock.wall_ns());
  return std::unique_ptr<Follower>(new Follower(std::move(options), state_files, clock, *saved));
}

Follower::Follower(Options options, io::FileSystem& state_files, const base::Clock& clock,
                   const progress::Progress& saved)
    : options_(std::move(options)),
      state_files_(state_files),
      clock_(clock),
      since_ns_(saved.since_ns()),
      tracker_(options_.files, clock, since_ns_, positions_in(saved)) {
  for (const progress::Batch& batch : saved.pending()) pending_.push_back(from_message(batch));
  for (const progress::Fragment& fragment : saved.fragments())
    fragments_[fragment.family()] = {.fragment = fragment, .since = clock.monotonic()};
}

Result<bool> Follower::poll() {
  tracker_.scan();
  if (tracker_.take_changed()) is_saved_ = false;
  const bool has_more = !pending_.empty() || collect();
  TRY(save());
  return has_more;
}

void Follower::acknowledge(std::size_t count) {
  LYNXDB_CHECK(count <= pending_.size());
  pending_.erase(pending_.begin(), pending_.begin() + static_cast<std::ptrdiff_t>(count));
  if (count > 0) is_saved_ = false;
}

Result<> Follower::save() {
  if (is_saved_) return {};
  progress::Progress state;
  state.set_since_ns(since_ns_);
  for (const Position& one : tracker_.positions()) to_message(one, *state.add_positions());
  for (const Batch& batch : pending_) to_message(batch, *state.add_pending());
  for (const auto& [family, waiting] : fragments_) *state.add_fragments() = waiting.fragment;
  TRY(progress::replace(state_files_, options_.state_path, state));
  is_saved_ = true;
  return {};
}

std::vector<std::string> Follower::unreadable() const {
  std::vector<std::string> all = tracker_.unreadable();
  if (!skipped_line_.empty()) all.push_back(skipped_line_);
  return all;
}

// Files take turns, so that a busy one cannot starve the others.
bool Follower::collect() {
  std::vector<TrackedFile>& files = tracker_.files();
  const auto is_unpacking = [](const TrackedFile& tracked) {
    return tracked.is_compressed && tracked.file != nullptr;
  };
  // Decompressors are large, so only one file has one at a time.
  bool has_unpacker = std::ranges::any_of(files, is_unpacking);
  std::size_t bytes = 0;
  for (std::size_t idle = 0; idle < files.size();) {
    if (bytes >= kRoundBytes || pending_.size() >= kRoundBatchesMax) return true;
    TrackedFile& tracked = files[turn_++ % files.size()];
    ++idle;
    if (tracked.is_compressed && has_unpacker && !is_unpacking(tracked)) continue;
    const Result<std::size_t> read = read_from(tracked);
    tracked.is_failing = !read.has_value() && read.error().code != ErrorCode::kNotFound;
    if (!read.has_value()) {
      tracker_.report(tracked.position.source, read.error());
      // Damaged data stays damaged until the file changes.
      if (read.error().code == ErrorCode::kCorruption) {
        tracked.exhausted = Flush::kEverything;
        tracked.damage = "cannot read " + tracked.position.source + ": " + read.error().message;
      }
    } else if (*read > 0) {
      bytes += *read;
      idle = 0;
    }
    tracker_.release(tracked);
    if (tracked.is_compressed) has_unpacker = is_unpacking(tracked);
  }
  send_overdue_fragments();
  return false;
}

Flush Follower::flush_for(const TrackedFile& tracked, const FileInfo& info) const {
  const std::chrono::nanoseconds idle(clock_.monotonic() - tracked.changed_at);
  const std::chrono::nanoseconds age(clock_.wall_ns() - info.modified_ns);
  if (tracked.is_compressed) return Flush::kEverything;
  if (idle < kSettleTime) return idle < kLastEventWait ? Flush::kNothing : Flush::kLastEvent;
  return tracked.is_rotated || age >= kIncompleteLineWait ? Flush::kEverything : Flush::kWholeLines;
}

// A rotated file that was read to its end can disappear without a warning.
void Follower::note_if_finished(TrackedFile& tracked, Flush flush) {
  Position& position = tracked.position;
  const std::uint64_t size = tracked.info->size_bytes;
  const bool is_at_end = size == (tracked.is_compressed ? position.packed_bytes : position.offset);
  if (is_at_end) tracked.exhausted = flush;
  if (tracked.is_compressed) return;
  const std::uint64_t finished_bytes = is_at_end && tracked.is_superseded ? size : 0;
  if (std::exchange(position.packed_bytes, finished_bytes) != finished_bytes) is_saved_ = false;
}

// Opens the file and updates its layout. False if it has to wait.
Result<bool> Follower::prepare(TrackedFile& tracked) {
  if (waits_for_predecessor(tracked)) return false;
  LogFile& file = *TRY(tracker_.acquire(tracked));
  TRY(update_layout(file, tracked.position, options_.reading, tracked.layout));
  if (options_.reading.joins_lines && needs_whole_file(tracked.layout.shape.kind))
    return Error{ErrorCode::kCorruption,
                 "--follow cannot split " + description(tracked.layout.shape) +
                     " into events; send the file without --follow, or add --lines to make each "
                     "line an event"};
  return !waits_for_predecessor(tracked);
}

// The number of bytes consumed.
Result<std::size_t> Follower::read_from(TrackedFile& tracked) {
  if (!tracked.is_wanted || !tracked.info) return std::size_t{0};
  const FileInfo info = *tracked.info;
  Position& position = tracked.position;
  const Flush flush = flush_for(tracked, info);
  note_if_finished(tracked, flush);
  if (tracked.exhausted >= flush && !is_overdue(tracked)) return std::size_t{0};
  if (!TRY(prepare(tracked))) {
    // Its predecessor may need the one decompressor.
    if (tracked.is_compressed) tracker_.close(tracked);
    return std::size_t{0};
  }

  LogFile& file = *tracked.file;
  const Unfinished unfinished = unfinished_for(tracked);
  Chunk chunk =
      TRY(read_chunk(file, position, tracked.layout, flush, unfinished, options_.reading));
  if (TRY(file.info()).size_bytes != info.size_bytes && flush != Flush::kNothing)
    return std::size_t{0};  // It is not quiet after all.
  if (chunk.is_held)
    tracked.held_since = tracked.held_since.value_or(clock_.monotonic());
  else
    tracked.held_since.reset();
  const std::size_t bytes = chunk.next.offset - position.offset;
  const std::int64_t written_ns =
      chunk.text.empty() ? 0 : TRY(tracked.times.written_ns(file, chunk, tracked.layout));
  if (bytes == 0) {
    tracked.exhausted = flush;
    if (!tracked.is_compressed) return bytes;
    chunk.next.packed_bytes = info.size_bytes;
  } else {
    tracked.exhausted.reset();
    carry(tracked, unfinished, chunk);
  }
  warn_about(tracked, chunk);
  if (chunk.has_invalid_bytes && !std::exchange(tracked.has_invalid_bytes, true))
    options_.files.warn(position.source + ": " +
                        input::invalid_bytes_hint(tracked.layout.shape.encoding));
  Labels labels;
  if (std::string jump = tracked.times.clock_jump(chunk.text, written_ns, probe_); !jump.empty())
    labels.emplace_back(event::kClockJumpHeader, std::move(jump));
  add_batch({.source = position.source,
             .begin = position.offset,
             .end = chunk.next.offset,
             .modified_ns = written_ns,
             .labels = std::move(labels),
             .text = std::move(chunk.text)});
  position = std::move(chunk.next);
  tracked.layout.columns = std::move(chunk.columns);
  tracked.layout.table = std::move(chunk.table);
  is_saved_ = false;
  return bytes;
}

void Follower::warn_about(const TrackedFile& tracked, const Chunk& chunk) {
  const Position& position = tracked.position;
  if (chunk.next.in_long_line && !position.in_long_line) {
    skipped_line_ = position.source + ": the line at byte " + std::to_string(position.offset) +
                    " is longer than 64 MB, and is skipped";
    options_.files.warn(skipped_line_);
  }
  if (chunk.is_forced)
    options_.files.warn(position.source + ": the event at byte " + std::to_string(position.offset) +
                        " was not completed in time and is sent as it is");
}

void Follower::add_batch(Batch batch) {
  if (batch.text.empty()) return;
  batch.id = "follow-" + base::random_id();
  batch.created_ns = clock_.wall_ns();
  const Labels usual = options_.labels_of(batch.source);
  batch.labels.insert(batch.labels.begin(), usual.begin(), usual.end());
  pending_.push_back(std::move(batch));
}

}  // namespace lynxdb::follow
