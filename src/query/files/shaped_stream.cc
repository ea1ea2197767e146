#include "query/files/shaped_stream.h"

#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <utility>

#include "data/input/nul_runs.h"
#include "platform/base/utf8.h"

namespace lynxdb::query {
namespace {

// Whether the whole lines of `start` are UTF-8, and more than ASCII.
bool has_utf8_text(std::string_view start) {
  const std::string_view lines = start.substr(0, start.rfind('\n') + 1);
  return base::is_utf8(lines) && std::ranges::any_of(lines, base::is_continuation);
}

// An input whose beginning was read, made into lines if it needs that.
class ShapedStream final : public ByteStream {
 public:
  ShapedStream(Beginning beginning, std::unique_ptr<ByteStream> input, ShapeOptions options)
      : options_(std::move(options)),
        encoding_(beginning.shape.encoding),
        input_(std::move(input)),
        converter_(beginning.shape.is_plain()
                       ? nullptr
                       : input::make_converter(beginning.shape, options_.needles)),
        made_(std::move(beginning.text)),
        has_ended_(beginning.is_all) {
    if (converter_ == nullptr) return;
    const std::string text = std::exchange(made_, {});
    if (encoding_.newline() == "\n" && !encoding_.is_utf8() && options_.tell && has_utf8_text(text))
      options_.tell("some input looks like UTF-8, but is read as " + std::string(encoding_.name()) +
                    "; check --encoding");
    converter_->take(text, made_);
    if (has_ended_) converter_->end(made_);
  }

  Result<std::size_t> read(std::span<char> out) override {
    while (given_ == made_.size()) {
      if (has_ended_) {
        TRY(tell_trouble());
        return std::size_t{0};
      }
      if (converter_ == nullptr) {
        std::string().swap(made_);
        given_ = 0;
        return input_->read(out);
      }
      TRY(make_more());
    }
    const std::size_t n = made_.copy(out.data(), out.size(), given_);
    given_ += n;
    return n;
  }
  bool ready() const override { return given_ < made_.size() || has_ended_ || input_->ready(); }

  // Instead of read(), if the beginning is all of the input.
  Result<std::string> take_all() {
    TRY(tell_trouble());
    return std::move(made_);
  }

 private:
  Result<> make_more() {
    constexpr std::size_t kPieceBytes = std::size_t{256} << 10U;
    piece_.resize(kPieceBytes);
    const std::size_t n = TRY(input_->read(piece_));
    made_.clear();
    given_ = 0;
    has_ended_ = n == 0;
    if (has_ended_)
      converter_->end(made_);
    else
      converter_->take(std::string_view(piece_).substr(0, n), made_);
    tell_of_bytes();
    return is_strict() ? tell_trouble() : Result<>();
  }

  bool is_strict() const { return options_.is_strict || !options_.tell; }

  void tell_of_bytes() {
    if (converter_ == nullptr || !converter_->met_invalid_bytes() || !options_.tell) return;
    if (!std::exchange(has_told_of_bytes_, true))
      options_.tell(input::invalid_bytes_hint(encoding_));
  }

  Result<> tell_trouble() {
    tell_of_bytes();
    const input::Trouble trouble = converter_ == nullptr ? input::Trouble() : converter_->trouble();
    if (trouble.places == 0) return {};
    if (is_strict()) return Error{ErrorCode::kParse, trouble.first};
    const auto tell = std::exchange(options_.tell, [](const std::string&) {});
    if (!trouble.loss.empty() && options_.tell_loss) {
      options_.tell_loss(options_.name + ": " + trouble.loss);
      return {};
    }
    tell(options_.name + ": " + trouble.first +
         (trouble.places > 1 ? " (the first of " + std::to_string(trouble.places) + ")" : ""));
    return {};
  }

  ShapeOptions options_;
  const input::Encoding encoding_;
  bool has_told_of_bytes_ = false;
  std::unique_ptr<ByteStream> input_;
  std::unique_ptr<input::Converter> converter_;  // None: the bytes are lines.
  std::string piece_;
  std::string made_;       // Lines...
  std::size_t given_ = 0;  // ...and how much of them was read.
  bool has_ended_;
};

// To try each delimiter on a few of them would take longer than to parse them.
bool are_json_objects(std::string_view lines) {
  while (lines.starts_with("{\"")) {
    const std::string_view line = lines.substr(0, lines.find('\n'));
    if (!line.ends_with('}')) return false;
    lines.remove_prefix(std::min(line.size() + 1, lines.size()));
  }
  return lines.empty();
}

TextChunk chunk_with_padding(std::string lines) {
  const std::size_t size = lines.size();
  lines.append(event::EventParser::kPaddingBytes, '\0');
  const auto text = std::make_shared<std::string>(std::move(lines));
  return {.owner = text, .lines = std::string_view(*text).substr(0, size)};
}

}  // namespace

input::Kinds kinds_of(event::Format format) {
  if (format == event::Format::kAuto) return input::Kinds::kAll;
  return format == event::Format::kJson ? input::Kinds::kJson : input::Kinds::kLines;
}

Result<Beginning> read_beginning(ByteStream& input, const ShapeOptions& options) {
  Beginning beginning;
  std::array<char, input::kBeginningBytes> text;
  std::size_t size = 0;
  do {
    const std::size_t n = TRY(input.read(std::span(text).subspan(size)));
    size += n;
    beginning.is_all = n == 0;
    // What is there counts as a whole, however its writer cut it.
    if (!beginning.is_all && size < text.size() && input.ready()) continue;
    beginning.shape = TRY(shape_of({text.data(), size}, beginning.is_all, options));
    if (!beginning.shape.more_could_tell) break;
  } while (!beginning.is_all);
  beginning.text.assign(text.data(), size);
  return beginning;
}

std::unique_ptr<ByteStream> convert_lines(Beginning beginning, std::unique_ptr<ByteStream> input,
                                          ShapeOptions options) {
  return std::make_unique<ShapedStream>(std::move(beginning), std::move(input), std::move(options));
}

Result<std::unique_ptr<ByteStream>> open_lines_of(std::unique_ptr<ByteStream> input,
                                                  ShapeOptions options) {
  Beginning beginning = TRY(read_beginning(*input, options));
  return convert_lines(std::move(beginning), std::move(input), std::move(options));
}

Result<input::Shape> shape_of(std::string_view start, bool is_all, const ShapeOptions& options) {
  const bool is_json = is_all && options.kinds == input::Kinds::kAll && are_json_objects(start);
  Result<input::Shape> shape =
      input::look_at({.text = start,
                      .is_all = is_all,
                      .is_named_table = options.expects_table || input::names_table(options.name),
                      .kinds = is_json ? input::Kinds::kJson : options.kinds,
                      .encoding = options.encoding});
  if (shape.has_value()) return shape;
  Error error = std::move(shape.error()).in(options.name);
  error.code = ErrorCode::kIo;
  return error;
}

Result<TextChunk> lines_of_text(std::string text, ShapeOptions options) {
  input::Shape shape = TRY(shape_of(text, true, options));
  if (!shape.is_plain()) {
    ShapedStream converted({std::move(text), true, std::move(shape)}, nullptr, std::move(options));
    text = TRY(converted.take_all());
  }
  if (text.starts_with(base::kByteOrderMark)) text.erase(0, base::kByteOrderMark.size());
  return chunk_with_padding(std::move(text));
}

TextChunk in_utf8(TextChunk chunk, bool* met_invalid) {
  std::optional<std::string> lines = input::repaired_lines(chunk.lines, met_invalid);
  return lines ? chunk_with_padding(*std::move(lines)) : std::move(chunk);
}

TextChunk without_nul_runs(TextChunk chunk) {
  std::optional<std::string> lines = input::without_nul_runs(chunk.lines);
  return lines ? chunk_with_padding(*std::move(lines)) : std::move(chunk);
}

}  // namespace lynxdb::query
