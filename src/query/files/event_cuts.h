// Where an input may be cut so that no event falls apart, and what its pieces must know of the
// rest.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "data/event/parse/event_parser.h"
#include "data/event/parse/input_traits.h"
#include "platform/base/result.h"
#include "query/files/byte_stream.h"
#include "query/files/chunk_buffer.h"
#include "query/files/input_file.h"

namespace lynxdb::query {

// Cuts one input after the other, each from its beginning to its end. Belongs to one thread at a
// time.
class EventCuts {
 public:
  // What is read of an input to learn its traits.
  static constexpr std::size_t kSampleBytes = std::size_t{64} << 10U;

  // `parser`: as for the parser of the events, with the projection of the query.
  explicit EventCuts(const event::ParserOptions& parser);

  // Begins another input: `sample` are its first lines.
  void begin(std::string_view sample, std::optional<std::int64_t> written_ns,
             std::string_view name);
  // Of an input that is not cut, of which `lines` are all.
  void begin_whole(std::string_view lines, std::optional<std::int64_t> written_ns,
                   std::string_view name);
  // `input` is seekable.
  Result<> begin(const std::shared_ptr<InputFile>& input,
                 const Cancellation& cancellation = Cancellation());

  // A stream that begins with times of day alone has its dates only when find_dates() has read all
  // of it, opened once more; or as much as there is of a pipe.
  bool needs_dates() const { return traits_->has_clocks && wants_time_; }
  Result<> find_dates(ByteStream& input);
  void find_dates(std::string_view lines);

  // Of the input that was begun last.
  const std::shared_ptr<const event::InputTraits>& traits() const { return traits_; }

  // The place to cut a file near `wanted`, behind `begin`, where it was cut before. An event that
  // goes on for more than the limit of a line is cut all the same.
  Result<std::uint64_t> cut(const InputFile& file, std::uint64_t begin, std::uint64_t wanted);
  // A stream was cut before these lines.
  void pass(const TextChunk& lines);
  // The time of the last event before the last cut; it may be missing where nobody asks for it.
  std::optional<std::int64_t> time_before() const { return time_before_; }

 private:
  struct Lines {
    std::uint64_t at = 0;
    std::string_view text{};  // Empty: nobody needs to look at them.
  };

  Result<Lines> lines_from(const InputFile& file, std::uint64_t begin, std::uint64_t offset);
  Result<Lines> cut_event(const InputFile& file, std::uint64_t begin, std::uint64_t wanted);
  bool shares_times() const { return wants_time_ && traits_->first_time_ns.has_value(); }
  Result<std::string_view> text_at(const InputFile& file, std::uint64_t offset, std::size_t bytes);

  const event::ParserOptions options_;
  const bool wants_time_;
  event::TimeProbe probe_;
  std::shared_ptr<const event::InputTraits> traits_;
  std::optional<std::int64_t> time_before_;
  TextChunk passed_;  // Of a stream: what was cut last.
  std::string text_;
};

}  // namespace lynxdb::query
