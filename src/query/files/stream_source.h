// A stream cut into chunks of whole lines as it arrives.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "data/event/parse/event_starts.h"
#include "platform/base/result.h"
#include "query/files/byte_stream.h"
#include "query/files/chunk_buffer.h"

namespace lynxdb::query {

// Belongs to one thread at a time. Gives complete lines as soon as they are there instead of
// waiting for a full chunk, so that `tail -f | lynxdb query` shows them. A line longer than
// `longest_line_bytes` is kept up to a little more than that (the parser refuses it) and read on to
// its end. Lines are joined up to `line_bytes_max`. Memory: two chunks and the longest line.
class LineStream {
 public:
  // `pool` must outlive the stream.
  LineStream(std::unique_ptr<ByteStream> input, std::size_t line_bytes_max,
             std::size_t longest_line_bytes, ChunkBufferPool& pool);

  // The next lines, about `bytes_wanted` of them at most unless one line is longer; nullopt at the
  // end. Errors: those of the ByteStream, all final.
  Result<std::optional<TextChunk>> next(std::size_t bytes_wanted);

  // The first lines, about `bytes` of them unless they come slowly. To be called before next().
  Result<std::string_view> look(std::size_t bytes);
  // Chunks end where events end. A last event is held back for a moment: more of it may come.
  void set_event_starts(const event::EventStarts& starts) { starts_ = starts; }

 private:
  Result<> read_more(std::size_t room_end);
  Result<> skip_rest_of_line();
  Result<> read_to_line_end(std::size_t bytes_wanted);
  Result<std::size_t> read_to_event_end();
  bool comes_soon() const;
  std::optional<TextChunk> cut(std::size_t end);

  std::unique_ptr<ByteStream> input_;
  const std::size_t line_bytes_max_;
  const std::size_t longest_line_bytes_;
  ChunkBufferPool& pool_;
  ChunkBufferPtr buffer_;  // Holds the beginning of a line (or more) between calls.
  std::size_t size_ = 0;
  std::size_t lines_end_ = 0;  // Behind the last LF.
  event::EventStarts starts_;
  bool started_ = false;
  bool ended_ = false;
};

}  // namespace lynxdb::query
