#include "query/files/stream_source.h"

#include <algorithm>
#include <chrono>
#include <cstring>
#include <string_view>
#include <thread>
#include <utility>

#include "data/input/nul_runs.h"
#include "platform/base/utf8.h"

namespace lynxdb::query {
namespace {

constexpr std::size_t kStepBytes = 64U << 10U;

}  // namespace

LineStream::LineStream(std::unique_ptr<ByteStream> input, std::size_t line_bytes_max,
                       std::size_t longest_line_bytes, ChunkBufferPool& pool)
    : input_(std::move(input)),
      line_bytes_max_(line_bytes_max),
      longest_line_bytes_(longest_line_bytes),
      pool_(pool),
      buffer_(pool.take()) {}

// Reads once, up to `room_end` of the buffer.
Result<> LineStream::read_more(std::size_t room_end) {
  if (room_end > buffer_->capacity()) buffer_->grow(std::max(room_end, size_ * 2), size_);
  const std::size_t n = TRY(input_->read({buffer_->data() + size_, room_end - size_}));
  ended_ = n == 0;
  const std::string_view fresh(buffer_->data() + size_, n);
  const std::size_t at = fresh.rfind('\n');
  if (at != std::string_view::npos) lines_end_ = size_ + at + 1;
  size_ += n;
  return {};
}

// The buffer holds the beginning of a line that is too long already: closes it there and drops what
// follows up to its end.
Result<> LineStream::skip_rest_of_line() {
  ChunkBufferPtr scratch = pool_.take(kStepBytes);
  while (!ended_) {
    const std::size_t n = TRY(input_->read({scratch->data(), kStepBytes}));
    ended_ = n == 0;
    const std::string_view text(scratch->data(), n);
    const std::size_t at = text.find('\n');
    if (at == std::string_view::npos) continue;
    const std::string_view rest =
        text.substr(at);  // Its LF and what belongs to the lines after it.
    buffer_->grow(size_ + rest.size(), size_);
    std::memcpy(buffer_->data() + size_, rest.data(), rest.size());
    lines_end_ = size_ + rest.rfind('\n') + 1;
    size_ += rest.size();
    return {};
  }
  return {};
}

Result<> LineStream::read_to_line_end(std::size_t bytes_wanted) {
  while (lines_end_ == 0 && !ended_) {
    size_ -= input::spare_nuls({buffer_->data(), size_});
    if (size_ > longest_line_bytes_ + 2) return skip_rest_of_line();
    TRY(read_more(std::max(bytes_wanted, size_ + kStepBytes)));
  }
  return {};
}

// The bytes before `end` as a chunk; the rest moves to a new buffer.
std::optional<TextChunk> LineStream::cut(std::size_t end) {
  const std::size_t rest = size_ - end;
  ChunkBufferPtr next = pool_.take(rest);
  std::memcpy(next->data(), buffer_->data() + end, rest);
  const ChunkBufferPtr filled = std::exchange(buffer_, std::move(next));
  TextChunk chunk{.owner = filled, .lines = {filled->data(), end}};
  size_ = rest;
  lines_end_ = std::string_view(buffer_->data(), size_).rfind('\n') + 1;
  if (!started_ && chunk.lines.starts_with(base::kByteOrderMark))
    chunk.lines.remove_prefix(base::kByteOrderMark.size());
  started_ = true;
  return chunk;
}

Result<std::string_view> LineStream::look(std::size_t bytes) {
  TRY(read_to_line_end(bytes));
  while (!ended_ && size_ < bytes && comes_soon()) TRY(read_more(bytes));
  return std::string_view(buffer_->data(), ended_ ? size_ : lines_end_);
}

bool LineStream::comes_soon() const {
  constexpr std::chrono::milliseconds kPatience(200);
  constexpr std::chrono::milliseconds kStep(5);
  for (std::chrono::milliseconds waited(0); waited < kPatience; waited += kStep) {
    if (input_->ready()) return true;
    std::this_thread::sleep_for(kStep);
  }
  return false;
}

// The end of the last event that is there as a whole.
Result<std::size_t> LineStream::read_to_event_end() {
  while (!ended_ && starts_.joins() && lines_end_ <= line_bytes_max_) {
    const std::size_t last = starts_.last_start({buffer_->data(), lines_end_});
    if (last > 0) return last;
    if (!comes_soon()) break;
    TRY(read_more(size_ + kStepBytes));
  }
  if (ended_) return size_;
  if (lines_end_ <= line_bytes_max_ || !starts_.joins()) return lines_end_;
  // It is cut where the parser cuts it.
  const std::string_view lines(buffer_->data(), lines_end_);
  return static_cast<std::size_t>(starts_.take(lines, line_bytes_max_).next - lines.data());
}

Result<std::optional<TextChunk>> LineStream::next(std::size_t bytes_wanted) {
  TRY(read_to_line_end(bytes_wanted));
  while (!ended_ && size_ < bytes_wanted && input_->ready()) TRY(read_more(bytes_wanted));
  const std::size_t end = TRY(read_to_event_end());
  if (end == 0) return std::optional<TextChunk>();
  return cut(end);
}

}  // namespace lynxdb::query
