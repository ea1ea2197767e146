// Reads the next whole events of a growing file.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "data/input/shape.h"
#include "ingest/follow/log_file.h"
#include "ingest/follow/state.h"
#include "platform/base/result.h"

namespace lynxdb::follow {

// Longer lines are cut, and longer events are split.
inline constexpr std::size_t kEventBytesMax = std::size_t{4} << 20U;

// What to take from the end of a file, which its writer may not have finished.
enum class Flush : std::uint8_t {
  kNothing,     // The last event may get more lines.
  kLastEvent,   // Unless an incomplete line follows it.
  kWholeLines,  // All but an incomplete line.
  kEverything,
};

// What the beginning of a file says about the rest.
struct Layout {
  input::Shape shape{};
  std::string header{};  // The lines that name a table's columns, in UTF-8.
  bool is_final = false;
};

struct ReadOptions {
  std::size_t lines_max = 5000;                     // Exceeded to finish an event.
  std::size_t bytes_max = std::size_t{512} << 10U;  // The same.
  bool joins_lines = true;
  input::Kinds kinds = input::Kinds::kAll;
};

struct Cut {
  std::size_t bytes = 0;  // Consumed; 0 if there is nothing to take yet.
  std::string text{};     // Lines in UTF-8. Empty if the bytes hold no event.
  bool in_long_line = false;
};

struct Window {
  std::string_view bytes;  // From the file's position on.
  bool is_start = false;   // Of the file.
  bool is_end = false;     // Of the file.
  bool is_largest = false;
  bool in_long_line = false;
};

Layout layout_of(std::string_view start, std::string_view path, input::Kinds kinds);
Cut cut_events(const Window& window, const Layout& layout, Flush flush, const ReadOptions& options);

struct Chunk {
  Position next;  // Has the old offset if there is nothing to take yet.
  std::string text{};
  bool has_cut_line = false;
};

// Errors: those of the file, and kNotFound if it no longer continues `position`.
Result<Chunk> read_chunk(LogFile& file, const Position& position, Layout& layout, Flush flush,
                         const ReadOptions& options);

}  // namespace lynxdb::follow
