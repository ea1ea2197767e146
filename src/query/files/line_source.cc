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
#include "data/event/parse/label_column.h"
#include "data/input/exact_format.h"
#include "platform/base/byte_block.h"
#include "query/files/byte_stream.h"
#include "query/files/chunk_buffer.h"
#include "query/files/event_cuts.h"
#include "query/files/field_sample.h"
#include "query/files/file_source.h"
#include "query/files/input_file.h"
#include "query/files/members.h"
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
};

std::string count_of(std::uint64_t n, std::string_view what) {
  return std::to_string(n) + " " + std::string(what) + (n == 1 ? "" : "s");
}

// Parsers give this source to events that name none, so that one parser serves many small files.
constexpr std::string_view kSourceOfFile = "\x01";

void set_file_source(event::EventBatch& batch, const std::string& source) {
  const event::ColumnPtr* const found = batch.find(event::kSource);
  if (found == nullptr) return;
  if ((*found)->kind() == event::Kind::kDictionary && (*found)->dictionary()->size() == 1 &&
      (*found)->dictionary()->string_values()[0] == kSourceOfFile)
    return batch.set(event::kSource,
                     event::Column::constant(event::Value::string(source), batch.rows()));
  const event::ColumnPtr given = event::flatten(*found);
  if (given->kind() != event::Kind::kString) return;
  event::LabelColumn sources;
  for (const std::string_view value : given->string_values())
    sources.append(value == kSourceOfFile ? source : value);
  if (sources.size() > 0) batch.set(event::kSource, sources.finish());
}

class LineSource : public Source {
 public:
  LineSource(LineInput input, const ScanRequest& request, Execution& execution);
  ~LineSource() override;

  Result<std::optional<event::EventBatch>> next() override;
  void stop() override { cancellation_.cancel(); }
  Progress progress() const override;
  std::vector<std::string> known_fields() const override { return sample_.names(parser_options_); }
  event::EventBatch first_events() const override { return sample_.events(parser_options_); }

 private:
  // Lines for one worker: read already, or a range that the worker reads itself.
  struct Task {
    std::uint64_t sequence = 0;  // Of the batch that comes next from it.
    std::size_t member = 0;      // Its number.
    std::string source{};
    std::optional<Member> whole{};  // A small member, whose format the worker detects.
    std::shared_ptr<InputFile> file{};
    FileRange range{};
    TextChunk chunk{};
    bool is_export = false;
    bool is_rest = false;  // Its lines are what an earlier batch left.
    std::shared_ptr<const event::InputTraits> traits{};
    std::optional<std::int64_t> time_before_ns{};
  };

  // What a worker needs for one task.
  struct Tools {
    event::EventParser parser;
    std::optional<EventCuts> cuts{};
  };

  ShapeOptions shape_options(std::string name) const;
  Result<std::optional<Task>> next_task() EXCLUDES(mutex_);
  std::optional<Task> take_rest() EXCLUDES(rests_mutex_);
  void keep_rest(Task task, std::string_view lines) EXCLUDES(rests_mutex_);
  Result<std::optional<Task>> cut_task() REQUIRES(mutex_);
  Result<std::optional<Task>> open_next_member() REQUIRES(mutex_);
  void note_progress() REQUIRES(mutex_);
  Result<std::optional<Task>> cut_range() REQUIRES(mutex_);
  Result<std::optional<Task>> read_stream() REQUIRES(mutex_);
  Result<> find_dates() REQUIRES(mutex_);
  std::size_t next_chunk_bytes() REQUIRES(mutex_);

  Result<> prepare_whole(Task& task, Tools& tools) const;
  Result<event::EventBatch> parse(Task task, event::EventParser& parser);
  std::unique_ptr<Tools> take_tools() EXCLUDES(tools_mutex_);
  void give_back(std::unique_ptr<Tools> tools) EXCLUDES(tools_mutex_);

  void complain(const event::ParsedChunk& chunk) EXCLUDES(complaints_mutex_);
  // The last one out, when the input has ended and every task is done, tells about the lines.
  void release_token();
  void add_hints() EXCLUDES(complaints_mutex_);
  void tell_unread(std::string what) const;
  void tell_refused_lines() REQUIRES(complaints_mutex_);

  const std::function<void(std::string)> tell_unread_;
  const std::shared_ptr<std::atomic<std::size_t>> files_read_;
  const input::Encoding encoding_;
  event::ParserOptions parser_options_;
  Execution& execution_;
  Cancellation cancellation_;  // The query's, and stop(): ends a read that waits for input.
  const bool wants_text_;      // More than the number of lines.
  const bool searches_ascii_;  // Only lines with some text that is the same in other encodings.
  std::atomic<std::uint64_t> bytes_total_;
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
  std::unique_ptr<Members> members_ GUARDED_BY(mutex_);
  std::size_t members_opened_ GUARDED_BY(mutex_) = 0;
  Member member_ GUARDED_BY(mutex_);           // The large one being read.
  bool is_export_ GUARDED_BY(mutex_) = false;  // Of `member_`.
  std::size_t chunk_bytes_ GUARDED_BY(mutex_);
  std::shared_ptr<InputFile> file_ GUARDED_BY(mutex_);  // The plain file being cut, else null.
  std::uint64_t offset_ GUARDED_BY(mutex_) = 0;         // Where its next range begins.
  std::unique_ptr<LineStream> stream_ GUARDED_BY(mutex_);
  EventCuts cuts_ GUARDED_BY(mutex_);
  bool ended_ GUARDED_BY(mutex_) = false;
  std::optional<Error> failure_ GUARDED_BY(mutex_);  // No worker may read on after it.

  // What batches that ended early left, by sequence: the first of them must be next, for others may
  // wait for it. Not under mutex_, which is held while a stream is read.
  base::Mutex rests_mutex_;
  std::map<std::uint64_t, Task> rests_ GUARDED_BY(rests_mutex_);
  std::atomic<bool> wide_{false};  // There was one: smaller chunks from now on.

  base::Mutex tools_mutex_;
  std::vector<std::unique_ptr<Tools>> tools_ GUARDED_BY(tools_mutex_);

  base::Mutex complaints_mutex_;
  Complaints complaints_ GUARDED_BY(complaints_mutex_);
};

event::ParserOptions options_for(event::ParserOptions options, const ScanRequest& request) {
  options.projection = {.all = request.all_fields,
                        .fields = request.all_fields ? std::vector<std::string>{} : request.fields};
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
    : tell_unread_(std::move(input.tell_unread)),
      files_read_(std::move(input.files_read)),
      encoding_(input.encoding),
      parser_options_(options_for(std::move(input.parser), request)),
      execution_(execution),
      cancellation_(&execution.cancellation),
      wants_text_(request.all_fields || !request.fields.empty() || !request.raw_contains.empty()),
      searches_ascii_(!request.raw_contains.empty() &&
                      std::ranges::all_of(request.raw_contains, base::is_ascii)),
      bytes_total_(input.listing->size_bytes.value_or(0)),
      pool_(kChunkBytes + (8U << 10U), 2 * execution.threads + 2),
      members_(Members::of(input.listing, cancellation_)),
      chunk_bytes_(request.rows_wanted > 0 ? kFirstChunkBytes : kChunkBytes),
      cuts_(parser_options_) {
  // Small inputs are cut finer, so that every worker gets a part.
  if (bytes_total_ > 0) {
    const std::size_t workers = std::max<std::size_t>(execution_.threads, 1);
    chunk_bytes_max_ = std::clamp<std::size_t>(bytes_total_ / (workers * kChunksPerWorker),
                                               kChunkBytesMin, kChunkBytes);
  }
}

// A query that has enough rows stops early, but they may lack what was skipped up to there.
LineSource::~LineSource() {
  if (!tell_unread_) return;
  {
    const base::MutexLock lock(mutex_);
    if (!ended_ && members_->skipped().unreadable() > 0) tell_unread(members_->skipped().text());
  }
  const base::MutexLock lock(complaints_mutex_);
  if (tokens_ > 0) tell_refused_lines();
}

void LineSource::tell_unread(std::string what) const {
  if (tell_unread_) return tell_unread_(std::move(what));
  execution_.hints.add(std::move(what));
}

ShapeOptions LineSource::shape_options(std::string name) const {
  return {.kinds = kinds_of(parser_options_.format),
          .name = std::move(name),
          .tell = [this](std::string what) { execution_.hints.add(std::move(what)); },
          .encoding = encoding_,
          .tell_loss = tell_unread_,
          .needles = parser_options_.raw_contains};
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
Result<std::optional<LineSource::Task>> LineSource::open_next_member() {
  offset_ = 0;
  std::optional<Member> member = TRY(members_->next());
  if (!member) {
    const SkippedFiles& skipped = members_->skipped();
    if (skipped.unreadable() > 0)
      tell_unread(skipped.text());
    else if (skipped.count() > 0)
      execution_.hints.add(skipped.text());
    ended_ = true;
    note_progress();
    release_token();
    return std::optional<Task>();
  }
  ++members_opened_;
  if (files_read_ != nullptr) *files_read_ = members_opened_;
  if (member->rest == nullptr) {
    member->file = nullptr;
    if (member->start.empty()) return std::optional<Task>();
    return std::optional(Task{.whole = std::move(member)});
  }
  member_ = *std::move(member);
  ShapeOptions options = shape_options(member_.name);
  if (member_.file != nullptr && member_.is_stored && member_.compression == Compression::kNone &&
      TRY(shape_of(member_.start, false, options)).is_plain()) {
    file_ = member_.file;
    is_export_ = input::holds_export(member_.start, parser_options_);
    TRY(cuts_.begin(file_, cancellation_));
    return cut_range();
  }
  stream_ = std::make_unique<LineStream>(
      TRY(open_lines_of(member_.take_bytes(), std::move(options))), parser_options_.line_bytes_max,
      parser_options_.longest_line_bytes(), pool_);
  const std::string_view start = TRY(stream_->look(EventCuts::kSampleBytes));
  is_export_ = input::holds_export(start, parser_options_);
  cuts_.begin(start, member_.written_ns, member_.name);
  stream_->set_event_starts(cuts_.traits()->starts);
  if (cuts_.needs_dates()) TRY(find_dates());
  return read_stream();
}

// Of a file that is cut into ranges, `members_` has read only the start.
void LineSource::note_progress() {
  bytes_ = members_->bytes_read() + offset_ - (offset_ > 0 ? member_.start.size() : 0);
  if (!ended_) bytes_total_ = members_->bytes_total();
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

// Of a compressed log without any, which is read twice. A pipe can be read only once.
Result<> LineSource::find_dates() {
  if (!member_.is_stored) {
    cuts_.find_dates(TRY(stream_->look(kChunkBytes)));
    return {};
  }
  const std::unique_ptr<ByteStream> again =
      TRY(open_lines_of(TRY(members_->read_again()), {.kinds = kinds_of(parser_options_.format),
                                                      .name = member_.name,
                                                      .tell = [](const std::string& /*known*/) {},
                                                      .encoding = encoding_}));
  return cuts_.find_dates(*again);
}

Result<std::optional<LineSource::Task>> LineSource::read_stream() {
  std::optional<TextChunk> chunk = TRY(stream_->next(next_chunk_bytes()));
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
  if (failure_) return *failure_;
  Result<std::optional<Task>> task = cut_task();
  if (!task.has_value()) failure_ = task.error();
  return task;
}

Result<std::optional<LineSource::Task>> LineSource::cut_task() {
  while (!ended_) {
    TRY(cancellation_.check());
    std::optional<Task> task = TRY(file_ != nullptr     ? cut_range()
                                   : stream_ != nullptr ? read_stream()
                                                        : open_next_member());
    if (!task) continue;
    note_progress();
    task->member = members_opened_ - 1;
    task->source = task->whole ? std::move(task->whole->source) : member_.source;
    task->is_export = is_export_;
    task->sequence = sequence_++ << kPartBits;
    ++tokens_;
    return task;
  }
  return std::optional<Task>();
}

// --- Parsing: each worker for itself
// ----------------------------------------------------------------

std::unique_ptr<LineSource::Tools> LineSource::take_tools() {
  {
    const base::MutexLock lock(tools_mutex_);
    if (!tools_.empty()) {
      std::unique_ptr<Tools> tools = std::move(tools_.back());
      tools_.pop_back();
      return tools;
    }
  }
  event::ParserOptions options = parser_options_;
  options.default_source = kSourceOfFile;
  return std::make_unique<Tools>(event::EventParser(std::move(options)));
}

void LineSource::give_back(std::unique_ptr<Tools> tools) {
  const base::MutexLock lock(tools_mutex_);
  tools_.push_back(std::move(tools));
}

Result<> LineSource::prepare_whole(Task& task, Tools& tools) const {
  Member member = *std::exchange(task.whole, std::nullopt);
  task.chunk = TRY(lines_of_text(std::move(member.start), shape_options(member.name)));
  task.is_export = input::holds_export(task.chunk.lines, parser_options_);
  EventCuts& cuts = tools.cuts ? *tools.cuts : tools.cuts.emplace(parser_options_);
  cuts.begin_whole(task.chunk.lines, member.written_ns, member.name);
  task.traits = cuts.traits();
  task.time_before_ns = cuts.time_before();
  return {};
}

Result<event::EventBatch> LineSource::parse(Task task, event::EventParser& parser) {
  const bool reads_range = task.file != nullptr && !task.is_rest;
  const ReadMethod method = reads_range ? read_method_.choose() : ReadMethod::kCopied;
  const auto began = std::chrono::steady_clock::now();
  if (reads_range) {
    task.chunk = TRY(
        read_lines(*task.file, task.range, method, parser_options_.longest_line_bytes(), pool_));
  }
  bool met_invalid = false;
  const bool may_need_utf8 = wants_text_ && !task.is_rest;
  if (may_need_utf8 && !searches_ascii_) task.chunk = in_utf8(std::move(task.chunk), &met_invalid);
  if (!wants_text_ && !task.is_rest) task.chunk = without_nul_runs(std::move(task.chunk));
  event::EventBatch batch;
  std::uint64_t next_sequence = ((task.sequence >> kPartBits) + 1) << kPartBits;
  std::string_view rest;
  if (!task.chunk.lines.empty()) {
    if (wants_text_) sample_.take(task.member, task.sequence, task.chunk.lines, task.traits);
    // Whoever reads the input has seen to what only its beginning may hold.
    const event::ChunkPlace place{
        .is_rest = true, .traits = task.traits.get(), .time_before_ns = task.time_before_ns};
    event::ParsedChunk parsed = task.is_export
                                    ? input::parse_exact_lines(task.chunk.lines, parser_options_)
                                    : parser.parse(task.chunk.lines, task.chunk.owner, place);
    if (may_need_utf8 && searches_ascii_ && !task.is_export && parsed.batch.rows() > 0) {
      // In other encodings ASCII is the same: only what was found needs to be read right.
      const char* const before = task.chunk.lines.data();
      task.chunk = in_utf8(std::move(task.chunk), &met_invalid);
      if (task.chunk.lines.data() != before)
        parsed = parser.parse(task.chunk.lines, task.chunk.owner, place);
    }
    task.time_before_ns = parsed.last_time_ns;
    events_ += parsed.counts.events;
    complain(parsed);
    batch = std::move(parsed.batch);
    if (!task.is_export) set_file_source(batch, task.source);
    rest = parsed.rest;
  }
  if (met_invalid) execution_.hints.add(input::invalid_bytes_hint({}));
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
  std::unique_ptr<Tools> tools = take_tools();
  if (task->whole) TRY(prepare_whole(*task, *tools));
  event::EventBatch batch = TRY(parse(std::move(*task), tools->parser));
  give_back(std::move(tools));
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
  const event::ParseCounts& counts = chunk.counts;
  if ((counts.misfits | counts.errors | counts.untimed | counts.undecided_dates |
       counts.dateless_times | counts.unknown_zones | counts.broken_json) == 0)
    return;
  base::MutexLock lock(complaints_mutex_);
  complaints_.counts += counts;
  if (complaints_.first_error.empty() && !chunk.errors.empty())
    complaints_.first_error = chunk.errors.front().code + ": " + chunk.errors.front().message;
}

void LineSource::release_token() {
  if (--tokens_ == 0) add_hints();
}

void LineSource::tell_refused_lines() {
  if (complaints_.counts.errors == 0) return;
  tell_unread(count_of(complaints_.counts.errors, "line") +
              " could not be read; the first: " + complaints_.first_error);
}

void LineSource::add_hints() {
  base::MutexLock lock(complaints_mutex_);
  const event::ParseCounts& counts = complaints_.counts;
  tell_refused_lines();
  const auto hint = [&](std::uint64_t count, std::string_view what, const char* text) {
    if (count > 0) execution_.hints.add(count_of(count, what) + text);
  };
  hint(counts.untimed, "event",
       " without a time: they have that of the event before them, else that of the file");
  hint(counts.undecided_dates, "event",
       " with a date such as 03/04/2026, where no other line shows which number is the month: "
       "the first was assumed");
  hint(counts.dateless_times, "event",
       " with a time of day and no date: their dates are counted back from the file's "
       "modification time");
  hint(counts.unknown_zones, "event",
       " with an unknown zone after the time: read in the default zone; name theirs with --tz, "
       "as in --tz Asia/Bangkok");
  hint(counts.misfits, "line", " not in the format asked for, kept as text");
  hint(counts.broken_json, "line", " began with { but could not be read as JSON: kept as text");
}

}  // namespace

Result<SourcePtr> open_lines(LineInput input, const ScanRequest& request, Execution& execution) {
  if (input.listing == nullptr)
    input.listing = std::make_shared<Listing>(TRY(list_places(input.paths)));
  return SourcePtr(std::make_shared<LineSource>(std::move(input), request, execution));
}

}  // namespace lynxdb::query
