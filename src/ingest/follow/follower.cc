#include "ingest/follow/follower.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "platform/base/random_id.h"
#include "platform/io/whole_file.h"

namespace lynxdb::follow {
namespace {

constexpr std::size_t kRoundBytes = std::size_t{4} << 20U;
constexpr std::size_t kRoundBatchesMax = 256;
constexpr std::uint64_t kStateBytesMax = std::uint64_t{512} << 20U;
constexpr std::chrono::seconds kLastEventWait{1};
// A buffered writer can leave half a line for a long time.
constexpr std::chrono::hours kIncompleteLineWait{1};

bool is_read_as_lines(input::Kind kind) {
  using enum input::Kind;
  return kind == kArray || kind == kDocuments || kind == kJournal || kind == kEventXml;
}

}  // namespace

Result<std::unique_ptr<Follower>> Follower::open(Options options, io::FileSystem& state_files,
                                                 const base::Clock& clock) {
  const Result<std::string> bytes = io::read_file(state_files, options.state_path, kStateBytesMax);
  if (!bytes.has_value() && bytes.error().code != ErrorCode::kNotFound) return bytes.error();
  Result<State> state = State{.since_ns = clock.wall_ns()};
  if (bytes.has_value()) state = decode_state(*bytes);
  if (!state.has_value()) {
    state.error().suggestion = "restore it, or delete it to send all files again from the start";
    return std::move(state).error().in(options.state_path);
  }
  return std::unique_ptr<Follower>(
      new Follower(std::move(options), state_files, clock, *std::move(state)));
}

Follower::Follower(Options options, io::FileSystem& state_files, const base::Clock& clock,
                   State state)
    : options_(std::move(options)),
      state_files_(state_files),
      clock_(clock),
      since_ns_(state.since_ns),
      tracker_(options_.files, clock, state.since_ns, std::move(state.positions)),
      pending_(std::move(state.pending)) {}

Result<bool> Follower::poll() {
  tracker_.scan();
  if (tracker_.take_changed()) is_saved_ = false;
  const bool has_more = !pending_.empty() || collect();
  TRY(save());
  return has_more;
}

void Follower::acknowledge(std::size_t count) {
  pending_.erase(pending_.begin(), pending_.begin() + static_cast<std::ptrdiff_t>(count));
  if (count > 0) is_saved_ = false;
}

Result<> Follower::save() {
  if (is_saved_) return {};
  const State state{.since_ns = since_ns_, .positions = tracker_.positions(), .pending = pending_};
  TRY(io::replace_file(state_files_, options_.state_path, encode_state(state)));
  is_saved_ = true;
  return {};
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
    if (!read.has_value()) {
      tracker_.report(tracked.position.source, read.error());
      // Damaged data stays damaged until the file changes.
      if (read.error().code == ErrorCode::kCorruption) tracked.exhausted = Flush::kEverything;
    } else if (*read > 0) {
      bytes += *read;
      idle = 0;
    }
    tracker_.release(tracked);
    if (tracked.is_compressed) has_unpacker = is_unpacking(tracked);
  }
  return false;
}

Flush Follower::flush_for(const TrackedFile& tracked, const FileInfo& info) const {
  const std::chrono::nanoseconds idle(clock_.monotonic() - tracked.changed_at);
  const std::chrono::nanoseconds age(clock_.wall_ns() - info.modified_ns);
  if (tracked.is_compressed) return Flush::kEverything;
  if (idle < kSettleTime) return idle < kLastEventWait ? Flush::kNothing : Flush::kLastEvent;
  return tracked.is_rotated || age >= kIncompleteLineWait ? Flush::kEverything : Flush::kWholeLines;
}

// The number of bytes consumed.
Result<std::size_t> Follower::read_from(TrackedFile& tracked) {
  if (!tracked.is_wanted || !tracked.info) return std::size_t{0};
  const FileInfo info = *tracked.info;
  Position& position = tracked.position;
  const Flush flush = flush_for(tracked, info);
  if (info.size_bytes == (tracked.is_compressed ? position.packed_bytes : position.offset))
    tracked.exhausted = flush;
  if (tracked.exhausted >= flush) return std::size_t{0};

  LogFile& file = *TRY(tracker_.acquire(tracked));
  Chunk chunk = TRY(read_chunk(file, position, tracked.layout, flush, options_.reading));
  if (TRY(file.info()).size_bytes != info.size_bytes && flush != Flush::kNothing)
    return std::size_t{0};  // It is not quiet after all.
  const std::size_t bytes = chunk.next.offset - position.offset;
  if (bytes == 0) {
    tracked.exhausted = flush;
    if (!tracked.is_compressed) return bytes;
    chunk.next.packed_bytes = info.size_bytes;
  }
  if (position.offset == 0 && is_read_as_lines(tracked.layout.shape.kind))
    options_.files.warn(position.source + " looks like " + description(tracked.layout.shape) +
                        ", which --follow sends line by line");
  if (chunk.has_cut_line)
    options_.files.warn(position.source + ": the line at byte " + std::to_string(position.offset) +
                        " is longer than 4 MB; the rest of it is skipped");
  if (!chunk.text.empty())
    pending_.push_back({.id = "follow-" + base::random_id(),
                        .source = position.source,
                        .begin = position.offset,
                        .end = chunk.next.offset,
                        .modified_ns = chunk.next.modified_ns,
                        .created_ns = clock_.wall_ns(),
                        .labels = options_.labels_of(position.source),
                        .text = std::move(chunk.text)});
  position = std::move(chunk.next);
  is_saved_ = false;
  return bytes;
}

}  // namespace lynxdb::follow
