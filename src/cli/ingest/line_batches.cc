#include "cli/ingest/line_batches.h"

#include <poll.h>

#include <algorithm>
#include <span>
#include <utility>

#include "data/event/parse/trace_lines.h"
#include "platform/base/clock.h"
#include "query/files/clock_dates.h"

namespace lynxdb::cli {
namespace {

constexpr std::size_t kTraitsBytes = std::size_t{64} << 10U;
constexpr std::size_t kReadBytes = std::size_t{256} << 10U;

}  // namespace

Result<std::optional<LineBatch>> LineBatches::next() {
  if (!traits_) {
    TRY(learn_traits());
    if (options_.cuts_at_level_10) traits_->starts = traits_->starts.at_level_10();
  }
  LineBatch batch;
  batch.body.reserve(last_bytes_ + last_bytes_ / 8);
  while (true) {
    const Taken taken = take_line(batch);
    last_bytes_ = batch.body.size();
    if (taken == Taken::kBatchFull) return std::optional(dated(std::move(batch)));
    if (taken == Taken::kLine) continue;
    if (at_end_) break;
    if (batch.lines() > 0 && !comes_soon()) break;
    TRY(read_more());
  }
  if (batch.lines() == 0) return std::optional<LineBatch>();
  batch.is_last = true;
  return std::optional(dated(std::move(batch)));
}

event::ParserOptions LineBatches::parser_options(const Options& options) {
  event::ParserOptions parser;
  parser.receipt_ns = base::real_clock().wall_ns();
  parser.joins_lines = options.joins_lines;
  if (options.reads_arrays) parser.format = event::Format::kJson;
  return parser;
}

bool LineBatches::is_one_batch() const {
  return at_end_ && buffer_.size() < kTraitsBytes &&
         (buffer_.size() < options_.lines_max ||
          static_cast<std::size_t>(std::ranges::count(buffer_, '\n')) < options_.lines_max);
}

Result<> LineBatches::learn_traits() {
  while (!at_end_ && buffer_.size() < kTraitsBytes && (buffer_.empty() || comes_soon()))
    TRY(append_text());
  searched_ = 0;  // Nobody has taken a line yet.
  // Times only decide where to cut, and a probe for them costs more than a small file.
  if (is_one_batch() && !event::has_clocks_alone(buffer_)) {
    traits_.emplace();
    if (options_.joins_lines && !options_.reads_arrays)
      traits_->starts = event::EventStarts::learn(buffer_);
    return {};
  }
  probe_.emplace(parser_options(options_));
  const std::string_view sample = std::string_view(buffer_).substr(0, kTraitsBytes);
  const std::size_t end = sample.size() < kTraitsBytes ? sample.size() : sample.rfind('\n') + 1;
  traits_ = probe_->traits_of(sample.substr(0, end), options_.written_ns, options_.name);
  return traits_->has_clocks ? find_dates() : Result<>();
}

// Of times of day alone: by the last line, of a pipe by the last that is there.
Result<> LineBatches::find_dates() {
  constexpr std::size_t kPipeBytes = std::size_t{512} << 10U;
  if (options_.open_again) return query::find_dates(*TRY(options_.open_again()), *probe_, *traits_);
  while (!at_end_ && buffer_.size() < kPipeBytes && comes_soon()) TRY(append_text());
  searched_ = 0;
  probe_->set_last_clock(*traits_, *probe_->last_time(buffer_, *traits_, traits_->first_time_ns));
  return {};
}

// The server counts the dates of a batch back from the time when it was written: a moment after its
// last line.
LineBatch LineBatches::dated(LineBatch batch) {
  constexpr std::int64_t kMoment = 1'000'000'000;
  if (probe_) batch.clock_jump = clock_watch_.pass(batch.body, *probe_, *traits_);
  if (!traits_->has_clocks) return batch;
  clock_ns_ =
      probe_->last_time(batch.body, *traits_, clock_ns_ ? clock_ns_ : traits_->first_time_ns);
  batch.written_ns = *clock_ns_ + kMoment;
  return batch;
}

bool LineBatches::begins_event(const LineBatch& batch, std::string_view line) const {
  if (batch.body.empty()) return true;
  const std::size_t before = batch.body.rfind('\n', batch.body.size() - 2) + 1;
  return traits_->starts.begins_behind(std::string_view(batch.body).substr(before), line);
}

// The server reads a batch by itself: it begins with an event, which has a time if others have.
bool LineBatches::may_begin_batch(const LineBatch& batch, std::string_view line) {
  // A crash takes the time of the event before it.
  if (traits_->starts.joins())
    return begins_event(batch, line) && (options_.cuts_at_level_10 || !traits_->first_time_ns ||
                                         event::level_of_crash(line).empty());
  return !traits_->first_time_ns || probe_->begins_with_time(line, *traits_);
}

// Moves the next line of the buffer into the batch; kNoLine when there is no whole one.
LineBatches::Taken LineBatches::take_line(LineBatch& batch) {
  const std::size_t end = buffer_.find('\n', std::max(position_, searched_));
  searched_ = buffer_.size();
  const bool is_last = end == std::string::npos;
  if (is_last && (!at_end_ || position_ == buffer_.size())) return Taken::kNoLine;
  const std::string_view line =
      std::string_view(buffer_).substr(position_, is_last ? std::string::npos : end - position_);
  const bool too_long = passing_over_ || line.size() > options_.line_bytes_max;
  const bool joins = traits_->starts.joins();
  if (!too_long && (!event::is_blank(line) || (joins && batch.lines() > 0))) {
    const bool full = batch.lines() >= 2 * options_.lines_max ||
                      (batch.lines() >= options_.lines_max && may_begin_batch(batch, line)) ||
                      batch.body.size() + line.size() >= options_.batch_bytes_max ||
                      (batch.lines() > 0 && ends_behind(batch.numbers.back()));
    if (full && batch.lines() > 0) {
      searched_ = position_;
      return Taken::kBatchFull;
    }
    if (joins && begins_event(batch, line)) batch.events.push_back(batch.lines());
    batch.body.append(line);
    batch.body += '\n';
    batch.numbers.push_back(line_number_ + 1);
  }
  ++line_number_;
  if (too_long) too_long_.push_back(line_number_);
  passing_over_ = false;
  position_ = is_last ? buffer_.size() : end + 1;
  searched_ = position_;
  return Taken::kLine;
}

Result<> LineBatches::read_more() {
  if (buffer_.size() - position_ > options_.line_bytes_max) {
    passing_over_ = true;
    position_ = buffer_.size();
  }
  buffer_.erase(0, position_);
  position_ = 0;
  searched_ = buffer_.size();
  TRY(append_text());
  // A line that is too long and ends with the file leaves nothing behind to count it by.
  if (at_end_ && passing_over_ && buffer_.empty()) {
    too_long_.push_back(++line_number_);
    passing_over_ = false;
  }
  return {};
}

Result<> LineBatches::append_text() {
  const std::size_t kept = buffer_.size();
  buffer_.resize(kept + read_bytes_);
  const std::size_t n = TRY(input_.read(std::span(buffer_).subspan(kept)));
  buffer_.resize(kept + n);
  if (n == read_bytes_) read_bytes_ = std::min(4 * read_bytes_, kReadBytes);
  at_end_ = n == 0;
  if (options_.reads_arrays && !array_.is_over()) replace_arrays(kept);
  return {};
}

// What was just read stands at `begin` of the buffer; the lines that it makes up take its place.
void LineBatches::replace_arrays(std::size_t begin) {
  const std::string text = buffer_.substr(begin);
  buffer_.resize(begin);
  array_.take(text, buffer_);
  if (at_end_) array_.end(buffer_);
}

bool LineBatches::ends_behind(std::uint64_t line) const {
  return std::ranges::binary_search(options_.ends, line);
}

bool LineBatches::comes_soon() const {
  constexpr int kPatienceMs = 500;
  if (input_.ready()) return true;
  pollfd ready{descriptor_, POLLIN, 0};
  return ::poll(&ready, 1, kPatienceMs) != 0;
}

}  // namespace lynxdb::cli
