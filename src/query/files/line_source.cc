#include "query/files/line_source.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "data/event/attached_fields.h"
#include "data/event/label_fields.h"
#include "query/files/byte_stream.h"
#include "query/files/chunk_buffer.h"
#include "query/files/event_cuts.h"
#include "query/files/field_sample.h"
#include "query/files/file_source.h"
#include "query/files/input_file.h"
#include "query/files/shaped_stream.h"
#include "query/files/stream_source.h"

namespace lynxdb::query {
namespace {

// Small enough that the text stays in a core's own cache while it is parsed, large enough that what
// each batch costs by itself does not show.
constexpr std::size_t kChunkBytes = 512U << 10U;
constexpr std::size_t kChunkBytesMin = 64U << 10U;
// First chunk of a query that wants few rows; each later one is twice as large.
constexpr std::size_t kFirstChunkBytes = 16U << 10U;
// Chunks a worker should get even of a small file, so that no worker is idle for long at its end.
constexpr std::size_t kChunksPerWorker = 4;
// Rows times columns of a batch. Events fill a chunk with fewer, unless most fields are in few
// events: then the chunk becomes several batches, because columns are dense.
constexpr std::size_t kCellsMax = 256U << 10U;
// Numbers of batches are left free for the parts of each chunk: it has fewer lines than that.
constexpr unsigned kPartBits = 20;
static_assert(kChunkBytes < (1U << kPartBits));

// What went less than well with lines, added up over all chunks.
struct Complaints {
  event::ParseCounts counts;
  std::string first_error;

  void add(const event::ParsedChunk& chunk) {
    counts += chunk.counts;
    if (first_error.empty() && !chunk.errors.empty()) {
      first_error = chunk.errors.front().code + ": " + chunk.errors.front().message;
    }
  }
  bool any() const {
    return (counts.truncated | counts.misfits | counts.fields_dropped | counts.names_refused |
            counts.labels_cut | counts.errors | counts.untimed | counts.undecided_dates |
            counts.dateless_times | counts.unknown_zones | counts.broken_json) != 0;
  }
};

std::string count_of(std::uint64_t n, std::string_view what) {
  return std::to_string(n) + " " + std::string(what) + (n == 1 ? "" : "s");
}

bool is_ascii(std::string_view text) {
  return std::ranges::none_of(text, [](char c) { return static_cast<unsigned char>(c) >= 0x80; });
}

class LineSource : public Source {
 public:
  LineSource(LineInput input, const ScanRequest& request, Execution& execution);
  Result<> measure_inputs();

  Result<std::optional<event::EventBatch>> next() override;
  void stop() override { cancellation_.cancel(); }
  Progress progress() const override;
  std::vector<std::string> known_fields() const override { return sample_.names(parser_options_); }
  event::EventBatch first_events() const override { return sample_.events(parser_options_); }

 private:
  // Lines for one worker: read already, or a range that the worker reads itself.
  struct Task {
    std::uint64_t sequence = 0;  // Of the batch that comes next from it.
    std::size_t path = 0;
    std::shared_ptr<InputFile> file{};
    FileRange range{};
    TextChunk chunk{};
    bool is_rest = false;  // Its lines are what an earlier batch left.
    std::shared_ptr<const event::InputTraits> traits{};
    std::optional<std::int64_t> time_before_ns{};
  };

  Result<std::optional<Task>> next_task() EXCLUDES(mutex_);
  std::optional<Task> take_rest() EXCLUDES(rests_mutex_);
  void keep_rest(Task task, std::string_view lines) EXCLUDES(rests_mutex_);
  Result<> open_next_input() REQUIRES(mutex_);
  Result<std::optional<Task>> cut_range() REQUIRES(mutex_);
  Result<std::optional<Task>> read_stream() REQUIRES(mutex_);
  Result<> find_dates() REQUIRES(mutex_);
  std::size_t next_chunk_bytes() REQUIRES(mutex_);

  Result<event::EventBatch> parse(Task task);
  std::unique_ptr<event::EventParser> take_parser(std::size_t path) EXCLUDES(parsers_mutex_);
  void give_back(std::size_t path, std::unique_ptr<event::EventParser> parser)
      EXCLUDES(parsers_mutex_);
  std::size_t parser_key(std::size_t path) const { return wants_source_ ? path : 0; }

  void complain(const event::ParsedChunk& chunk) EXCLUDES(complaints_mutex_);
  // The last one out, when the input has ended and every task is done, tells about the lines.
  void release_token();
  void add_hints() EXCLUDES(complaints_mutex_);

  const std::vector<std::string> paths_;
  event::ParserOptions parser_options_;
  Execution& execution_;
  Cancellation cancellation_;  // The query's, and stop(): ends a read that waits for input.
  const bool wants_source_;
  const bool wants_text_;      // More than the number of lines.
  const bool searches_ascii_;  // Only lines with some text that is the same in other encodings.
  std::uint64_t bytes_total_ = 0;
  std::size_t chunk_bytes_max_ = kChunkBytes;
  ChunkBufferPool pool_;
  ReadMethodTrial read_method_;
  FieldSample sample_;

  std::atomic<std::uint64_t> events_{0};
  std::atomic<std::uint64_t> bytes_{0};
  std::atomic<std::size_t> tokens_{1};  // Tasks being parsed, and one until the input has ended.

  // Held while a stream is read: nobody else could read it meanwhile. Nothing that a worker needs
  // to deliver what it has may wait for it.
  base::Mutex mutex_;
  std::uint64_t sequence_ GUARDED_BY(mutex_) = 0;
  std::size_t next_path_ GUARDED_BY(mutex_) = 0;
  std::size_t chunk_bytes_ GUARDED_BY(mutex_);
  std::shared_ptr<InputFile> file_ GUARDED_BY(mutex_);  // The plain file being cut, else null.
  std::uint64_t offset_ GUARDED_BY(mutex_) = 0;         // Where its next range begins.
  std::unique_ptr<LineStream> stream_ GUARDED_BY(mutex_);
  std::uint64_t stream_bytes_ GUARDED_BY(mutex_) = 0;  // Of it, counted in bytes_ already.
  std::optional<std::int64_t> stream_written_ns_ GUARDED_BY(mutex_);
  EventCuts cuts_ GUARDED_BY(mutex_);
  bool ended_ GUARDED_BY(mutex_) = false;

  // What batches that ended early left, by sequence: the first of them must be next, for others may
  // wait for it. Not under mutex_, which is held while a stream is read.
  base::Mutex rests_mutex_;
  std::map<std::uint64_t, Task> rests_ GUARDED_BY(rests_mutex_);
  std::atomic<bool> wide_{false};  // There was one: smaller chunks from now on.

  struct IdleParser {
    std::size_t key = 0;
    std::unique_ptr<event::EventParser> parser;
  };
  base::Mutex parsers_mutex_;
  std::vector<IdleParser> parsers_ GUARDED_BY(parsers_mutex_);

  base::Mutex complaints_mutex_;
  Complaints complaints_ GUARDED_BY(complaints_mutex_);
};

event::Projection projection_of(const ScanRequest& request) {
  return {.all = request.all_fields,
          .fields = request.all_fields ? std::vector<std::string>{} : request.fields};
}

event::ParserOptions options_for(event::ParserOptions options, const ScanRequest& request) {
  options.projection = projection_of(request);
  options.raw_contains = request.raw_contains;
  std::erase(options.projection.fields, event::kAttachedValues);
  std::erase_if(options.projection.fields, event::is_label_request);
  if (std::ranges::count(request.fields, event::kLabelNames) > 0) {
    options.projection.fields.emplace_back(event::kLabelNames);
    options.attached = event::AttachedColumn::kNames;
  }
  if (std::ranges::count(request.fields, event::kAttachedValues) > 0)
    options.attached = event::AttachedColumn::kValues;
  options.cells_max = kCellsMax;
  return options;
}

LineSource::LineSource(LineInput input, const ScanRequest& request, Execution& execution)
    : paths_(std::move(input.paths)),
      parser_options_(options_for(std::move(input.parser), request)),
      execution_(execution),
      cancellation_(&execution.cancellation),
      wants_source_(projection_of(request).wants(event::kSource)),
      wants_text_(request.all_fields || !request.fields.empty() || !request.raw_contains.empty()),
      searches_ascii_(!request.raw_contains.empty() &&
                      std::ranges::all_of(request.raw_contains, is_ascii)),
      pool_(kChunkBytes + (8U << 10U), 2 * execution.threads + 2),
      chunk_bytes_(request.rows_wanted > 0 ? kFirstChunkBytes : kChunkBytes),
      cuts_(parser_options_) {}

// Total size where all inputs have one; small inputs are cut finer so that every worker gets a
// part.
Result<> LineSource::measure_inputs() {
  bool known = true;
  for (const std::string& path : paths_) {
    TRY(InputFile::probe(path));
    const std::optional<std::uint64_t> size = InputFile::size_of(path);
    known = known && size.has_value();
    bytes_total_ += size.value_or(0);
  }
  if (!known) bytes_total_ = 0;
  if (bytes_total_ > 0) {
    const std::size_t workers = std::max<std::size_t>(execution_.threads, 1);
    chunk_bytes_max_ = std::clamp<std::size_t>(bytes_total_ / (workers * kChunksPerWorker),
                                               kChunkBytesMin, kChunkBytes);
  }
  return {};
}

std::size_t LineSource::next_chunk_bytes() {
  const std::size_t bytes = wide_ ? kChunkBytesMin : std::min(chunk_bytes_, chunk_bytes_max_);
  chunk_bytes_ = std::min(chunk_bytes_ * 2, kChunkBytes);
  return bytes;
}

// --- Which lines next: under the mutex
// ------------------------------------------------------------

// A file of lines is cut anywhere and read by all workers at once; what is made into lines must be
// read from its beginning.
Result<> LineSource::open_next_input() {
  const std::string& path = paths_[next_path_++];
  const auto tell = [this](std::string what) { execution_.hints.add(std::move(what)); };
  std::shared_ptr<InputFile> file = TRY(InputFile::open(path));
  stream_written_ns_ = file->written_ns();
  LineBytes input = TRY(open_line_bytes(std::move(file),
                                        {.kinds = kinds_of(parser_options_.format),
                                         .name = path == "-" ? "stdin" : path,
                                         .tell = tell},
                                        cancellation_));
  if (input.file != nullptr) {
    file_ = std::move(input.file);
    offset_ = 0;
    return cuts_.begin(*file_, cancellation_);
  }
  stream_ =
      std::make_unique<LineStream>(std::move(input.stream), parser_options_.line_bytes_max, pool_);
  stream_bytes_ = 0;
  return {};
}

Result<std::optional<LineSource::Task>> LineSource::cut_range() {
  Task task{.file = file_, .traits = cuts_.traits(), .time_before_ns = cuts_.time_before()};
  const std::uint64_t wanted =
      std::min<std::uint64_t>(offset_ + next_chunk_bytes(), file_->size_bytes());
  task.range = {.begin = offset_, .end = TRY(cuts_.cut(*file_, offset_, wanted))};
  offset_ = task.range.end;
  if (offset_ == file_->size_bytes()) file_ = nullptr;
  return std::optional<Task>(std::move(task));
}

// Of a compressed log without any, which is read twice. Standard input can be read only once.
Result<> LineSource::find_dates() {
  const std::string& path = paths_[next_path_ - 1];
  if (path == "-") {
    cuts_.find_dates(TRY(stream_->look(kChunkBytes)));
    return {};
  }
  const std::unique_ptr<ByteStream> again =
      TRY(open_lines_of(TRY(open_stream(TRY(InputFile::open(path)), cancellation_)),
                        {.kinds = kinds_of(parser_options_.format),
                         .name = path,
                         .tell = [](const std::string& /*known*/) {}}));
  return cuts_.find_dates(*again);
}

Result<std::optional<LineSource::Task>> LineSource::read_stream() {
  if (stream_bytes_ == 0) {
    cuts_.begin(TRY(stream_->look(EventCuts::kSampleBytes)), stream_written_ns_,
                paths_[next_path_ - 1]);
    stream_->set_event_starts(cuts_.traits()->starts);
    if (cuts_.needs_dates()) TRY(find_dates());
  }
  std::optional<TextChunk> chunk = TRY(stream_->next(next_chunk_bytes()));
  bytes_ += stream_->input_bytes() - stream_bytes_;
  stream_bytes_ = stream_->input_bytes();
  if (!chunk) {
    stream_ = nullptr;
    return std::optional<Task>();
  }
  cuts_.pass(*chunk);
  return std::optional<Task>(Task{
      .chunk = std::move(*chunk), .traits = cuts_.traits(), .time_before_ns = cuts_.time_before()});
}

std::optional<LineSource::Task> LineSource::take_rest() {
  const base::MutexLock lock(rests_mutex_);
  if (rests_.empty()) return std::nullopt;
  std::optional<Task> task(std::move(rests_.begin()->second));
  rests_.erase(rests_.begin());
  return task;
}

void LineSource::keep_rest(Task task, std::string_view lines) {
  wide_ = true;
  task.chunk.lines = lines;
  task.is_rest = true;
  ++task.sequence;
  ++tokens_;
  const base::MutexLock lock(rests_mutex_);
  rests_.emplace(task.sequence, std::move(task));
}

Result<std::optional<LineSource::Task>> LineSource::next_task() {
  if (std::optional<Task> rest = take_rest()) {
    TRY(cancellation_.check());
    return rest;
  }
  base::MutexLock lock(mutex_);
  while (!ended_) {
    TRY(cancellation_.check());
    if (file_ == nullptr && stream_ == nullptr) {
      if (next_path_ == paths_.size()) {
        ended_ = true;
        release_token();
        break;
      }
      TRY(open_next_input());
    }
    std::optional<Task> task = file_ != nullptr ? TRY(cut_range()) : TRY(read_stream());
    if (!task) continue;
    task->path = next_path_ - 1;
    task->sequence = sequence_++ << kPartBits;
    ++tokens_;
    return task;
  }
  return std::optional<Task>();
}

// --- Parsing: each worker for itself
// ----------------------------------------------------------------

std::unique_ptr<event::EventParser> LineSource::take_parser(std::size_t path) {
  {
    base::MutexLock lock(parsers_mutex_);
    // Those of earlier inputs will not be needed again (but by a task that is late).
    std::erase_if(parsers_, [&](const IdleParser& idle) { return idle.key < parser_key(path); });
    for (IdleParser& idle : parsers_) {
      if (idle.key != parser_key(path)) continue;
      std::swap(idle, parsers_.back());
      std::unique_ptr<event::EventParser> parser = std::move(parsers_.back().parser);
      parsers_.pop_back();
      return parser;
    }
  }
  event::ParserOptions options = parser_options_;
  options.default_source = paths_[path] == "-" ? "stdin" : paths_[path];
  return std::make_unique<event::EventParser>(std::move(options));
}

void LineSource::give_back(std::size_t path, std::unique_ptr<event::EventParser> parser) {
  base::MutexLock lock(parsers_mutex_);
  parsers_.push_back({.key = parser_key(path), .parser = std::move(parser)});
}

Result<event::EventBatch> LineSource::parse(Task task) {
  const bool reads_range = task.file != nullptr && !task.is_rest;
  const ReadMethod method = reads_range ? read_method_.choose() : ReadMethod::kCopied;
  const auto began = std::chrono::steady_clock::now();
  if (reads_range) {
    task.chunk =
        TRY(read_lines(*task.file, task.range, method, parser_options_.line_bytes_max, pool_));
    bytes_ += task.range.end - task.range.begin;
  }
  const bool may_need_utf8 = wants_text_ && !task.is_rest;
  if (may_need_utf8 && !searches_ascii_) task.chunk = in_utf8(std::move(task.chunk));
  if (!wants_text_ && !task.is_rest) task.chunk = without_nul_runs(std::move(task.chunk));
  event::EventBatch batch;
  std::uint64_t next_sequence = ((task.sequence >> kPartBits) + 1) << kPartBits;
  std::string_view rest;
  if (!task.chunk.lines.empty()) {
    if (wants_text_) sample_.take(task.path, task.sequence, task.chunk.lines, task.traits);
    std::unique_ptr<event::EventParser> parser = take_parser(task.path);
    // Whoever reads the input has seen to what only its beginning may hold.
    const event::ChunkPlace place{
        .is_rest = true, .traits = task.traits.get(), .time_before_ns = task.time_before_ns};
    event::ParsedChunk parsed = parser->parse(task.chunk.lines, task.chunk.owner, place);
    if (may_need_utf8 && searches_ascii_ && parsed.batch.rows() > 0) {
      // In other encodings ASCII is the same: only what was found needs to be read right.
      const char* const before = task.chunk.lines.data();
      task.chunk = in_utf8(std::move(task.chunk));
      if (task.chunk.lines.data() != before)
        parsed = parser->parse(task.chunk.lines, task.chunk.owner, place);
    }
    task.time_before_ns = parsed.last_time_ns;
    give_back(task.path, std::move(parser));
    events_ += parsed.counts.events;
    complain(parsed);
    batch = std::move(parsed.batch);
    rest = parsed.rest;
  }
  if (reads_range) {
    read_method_.took(method, task.range.end - task.range.begin,
                      std::chrono::steady_clock::now() - began);
  }
  if (task.file != nullptr && task.file->shrunk()) {
    return Error{ErrorCode::kIo, task.file->name() + " became shorter while it was read",
                 "run the query again"};
  }
  if (!rest.empty()) next_sequence = task.sequence + 1;
  batch.set_sequence(task.sequence, next_sequence);
  if (!rest.empty()) keep_rest(std::move(task), rest);
  return batch;
}

Result<std::optional<event::EventBatch>> LineSource::next() {
  std::optional<Task> task = TRY(next_task());
  if (!task) return std::optional<event::EventBatch>();
  event::EventBatch batch = TRY(parse(std::move(*task)));
  release_token();
  return batch;
}

Source::Progress LineSource::progress() const {
  return {.events = events_.load(std::memory_order_relaxed),
          .bytes = bytes_.load(std::memory_order_relaxed),
          .bytes_total = bytes_total_,
          .has_ended = tokens_.load(std::memory_order_relaxed) == 0};
}

// --- What to tell the user about lines
// ---------------------------------------------------------------

void LineSource::complain(const event::ParsedChunk& chunk) {
  Complaints complaints;
  complaints.add(chunk);
  if (!complaints.any()) return;
  base::MutexLock lock(complaints_mutex_);
  complaints_.add(chunk);
}

void LineSource::release_token() {
  if (--tokens_ == 0) add_hints();
}

void LineSource::add_hints() {
  base::MutexLock lock(complaints_mutex_);
  const event::ParseCounts& counts = complaints_.counts;
  if (counts.errors > 0) {
    execution_.hints.add(count_of(counts.errors, "line") +
                         " could not be read; the first: " + complaints_.first_error);
  }
  if (counts.untimed > 0) {
    execution_.hints.add(count_of(counts.untimed, "event") +
                         " without a time: they have that of the event before them, else that of "
                         "the file");
  }
  if (counts.undecided_dates > 0) {
    execution_.hints.add(count_of(counts.undecided_dates, "event") +
                         " with a date such as 03/04/2026, where no other line shows which number "
                         "is the month: the first was assumed");
  }
  if (counts.dateless_times > 0) {
    execution_.hints.add(count_of(counts.dateless_times, "event") +
                         " with a time of day and no date: their dates are counted back from the "
                         "file's modification time");
  }
  if (counts.unknown_zones > 0) {
    execution_.hints.add(count_of(counts.unknown_zones, "event") +
                         " with an unknown zone after the time: read in the default zone; name "
                         "theirs with --tz, as in --tz Asia/Bangkok");
  }
  if (counts.truncated > 0) {
    execution_.hints.add(count_of(counts.truncated, "line") + " longer than " +
                         std::to_string(parser_options_.line_bytes_max) +
                         " bytes truncated (_truncated=true)");
  }
  if (counts.misfits > 0) {
    execution_.hints.add(count_of(counts.misfits, "line") +
                         " not in the format asked for, kept as text");
  }
  if (counts.broken_json > 0) {
    execution_.hints.add(count_of(counts.broken_json, "line") +
                         " began with { but could not be read as JSON: kept as text");
  }
  if (counts.labels_cut > 0) {
    execution_.hints.add(count_of(counts.labels_cut, "label") +
                         " (source, sourcetype, index or host) longer than 256 bytes truncated");
  }
  if (counts.fields_dropped > 0) {
    execution_.hints.add(count_of(counts.fields_dropped, "event") + " with more than " +
                         std::to_string(parser_options_.fields_max) +
                         " fields; the rest is only in _raw");
  }
  if (counts.names_refused > 0) {
    execution_.hints.add(count_of(counts.names_refused, "event") +
                         " with field names longer than 256 bytes, or too many different ones;"
                         " those fields are only in _raw");
  }
}

}  // namespace

Result<SourcePtr> open_lines(LineInput input, const ScanRequest& request, Execution& execution) {
  auto source = std::make_shared<LineSource>(std::move(input), request, execution);
  TRY(source->measure_inputs());
  return SourcePtr(std::move(source));
}

}  // namespace lynxdb::query
