// The lines of an input, whatever form its bytes have (data/input/shape.h).
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "data/event/parse/event_parser.h"
#include "data/input/shape.h"
#include "query/files/byte_stream.h"
#include "query/files/chunk_buffer.h"
#include "query/files/input_file.h"

namespace lynxdb::query {

struct ShapeOptions {
  input::Kinds kinds = input::Kinds::kAll;
  std::string name;            // For errors; a path says what to expect, too.
  bool expects_table = false;  // Whatever the name says.
  // What the input held that its form does not allow, once, at its end. Without it that is an
  // error, kParse.
  std::function<void(std::string)> tell{};
  bool is_strict = false;      // That is an error all the same; `tell` hears only of invalid bytes.
  input::Encoding encoding{};  // The one that the user named.
  // If set, it hears of data that was left out, in place of `tell`.
  std::function<void(std::string)> tell_loss{};
  std::vector<std::string> needles{};  // As in input::make_converter().
};

// What may be found in input of which the user says that it has this format.
input::Kinds kinds_of(event::Format format);

// What was read of an input to see what it is.
struct Beginning {
  std::string text{};
  bool is_all = false;
  input::Shape shape{};
};

// Waits for as much of `input`, which is not compressed, as it takes to tell what it is: of a log,
// one line. Errors: kIo for files without text.
Result<Beginning> read_beginning(ByteStream& input, const ShapeOptions& options);

// Lines of `input`, of which `beginning` was read.
std::unique_ptr<ByteStream> convert_lines(Beginning beginning, std::unique_ptr<ByteStream> input,
                                          ShapeOptions options);

// Both.
Result<std::unique_ptr<ByteStream>> open_lines_of(std::unique_ptr<ByteStream> input,
                                                  ShapeOptions options);

// Of an input that begins with `start`. Errors: as above.
Result<input::Shape> shape_of(std::string_view start, bool is_all, const ShapeOptions& options);

// The lines of an input that is in memory as a whole.
Result<TextChunk> lines_of_text(std::string text, ShapeOptions options);

// Lines of Windows-1252 among them in UTF-8, and without runs of NULs (data/input/nul_runs.h).
// `met_invalid` is set if some line is not UTF-8.
TextChunk in_utf8(TextChunk chunk, bool* met_invalid = nullptr);
// Only the latter, which is enough to count events.
TextChunk without_nul_runs(TextChunk chunk);

}  // namespace lynxdb::query
