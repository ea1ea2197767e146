// Any bytes as the beginning of a file, or all of it: what it is, the lines that are made of it,
// and what bzip2 and xz unpack.
#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "data/input/shape.h"
#include "platform/base/check.h"
#include "query/files/byte_stream.h"

namespace {

using namespace lynxdb;

class Bytes final : public query::ByteStream {
 public:
  explicit Bytes(std::string_view text) : text_(text) {}
  Result<std::size_t> read(std::span<char> out) override {
    const std::size_t n = text_.copy(out.data(), std::min<std::size_t>(out.size(), 100));
    text_.remove_prefix(n);
    return n;
  }
  bool ready() const override { return true; }

 private:
  std::string_view text_;
};

std::string convert(const input::Shape& shape, std::string_view text, std::size_t piece_bytes) {
  const std::unique_ptr<input::Converter> converter = input::make_converter(shape);
  std::string lines;
  for (std::size_t at = 0; at < text.size(); at += piece_bytes)
    converter->take(text.substr(at, piece_bytes), lines);
  converter->end(lines);
  return lines;
}

// Cut anywhere, it is the same input.
void check_lines(std::string_view text, const input::Beginning& beginning) {
  const auto shape = input::look_at(beginning);
  if (!shape.has_value()) return;
  LYNXDB_CHECK(!input::description(*shape).empty());
  if (shape->is_plain()) return;
  LYNXDB_CHECK(convert(*shape, text, text.size() + 1) == convert(*shape, text, 13));
}

void check_unpacked(std::unique_ptr<query::ByteStream> stream) {
  constexpr std::size_t kBytesMax = std::size_t{1} << 20U;
  std::string out(1000, '\0');
  for (std::size_t total = 0; total < kBytesMax;) {
    const auto n = stream->read(out);
    if (!n.has_value() || *n == 0) return;
    LYNXDB_CHECK(*n <= out.size());
    total += *n;
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  check_lines(text, {.text = text, .is_all = true});
  check_lines(text, {.text = text, .is_all = true, .is_named_table = true});
  check_lines(text, {.text = text.substr(0, size / 2)});
  for (const char* name : {"GB18030", "UTF-16"}) {
    check_lines(text,
                {.text = text, .is_all = true, .encoding = input::Encoding::named(name).value()});
    (void)input::decode_labelled(text, name);
  }
  (void)convert(input::table_shape(text, std::nullopt), text, 1000);
  // They take much memory to begin with.
  if (text.starts_with("BZh"))
    check_unpacked(
        query::open_compressed(query::Compression::kBzip2, std::make_unique<Bytes>(text), "x"));
  if (text.starts_with("\xfd\x37"))
    check_unpacked(
        query::open_compressed(query::Compression::kXz, std::make_unique<Bytes>(text), "x", 27));
  return 0;
}
