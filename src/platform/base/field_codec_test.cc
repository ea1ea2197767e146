// One layout gives the bytes that field_codec.h describes, and reads only those back.
#include "platform/base/field_codec.h"

#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "platform/base/ids.h"

namespace lynxdb::base {
namespace {

struct CodecSample {
  StrongId<struct CodecSampleTag, std::uint32_t> id{};
  std::uint16_t crc = 0;
  bool is_first = false;
  bool is_second = false;
  std::optional<std::int64_t> time{};
  std::set<std::string> names{};
  std::map<std::uint8_t, std::vector<int>> table{};
  std::string extension{};

  friend bool operator==(const CodecSample&, const CodecSample&) = default;
};

void layout(auto& io, MaybeConst<CodecSample> auto& sample) {
  io(sample.id);
  io.fixed(sample.crc);
  io.flags(sample.is_first, sample.is_second);
  io(sample.time, sample.names, sample.table);
  if (io.has_more(!sample.extension.empty())) io(sample.extension);
}

template <typename T>
std::optional<T> read_whole(std::string_view bytes) {
  ByteReader in(bytes);
  T value = FieldReader{in}.read<T>();
  return in.failed() || in.remaining() > 0 ? std::nullopt : std::optional(std::move(value));
}

TEST(FieldCodec, WritesAndReadsTheDescribedBytes) {
  CodecSample sample{decltype(CodecSample::id)(300), 0x1234, false, true, -1, {"y", "x"}};
  sample.table[7] = {};
  std::string expected = "\xac\x02\x34\x12\x02\x01" + std::string(9, '\xff') + "\x01";
  expected += std::string("\x02\x01x\x01y\x01\x07") + '\0';
  std::string bytes;
  FieldWriter{bytes}(sample);
  EXPECT_EQ(bytes, expected);
  EXPECT_EQ(read_whole<CodecSample>(expected), sample);
  for (std::size_t size = 0; size < expected.size(); ++size)
    EXPECT_FALSE(read_whole<CodecSample>(expected.substr(0, size))) << size;

  sample.extension = "z";
  bytes.clear();
  FieldWriter{bytes}(sample);
  EXPECT_EQ(bytes, expected + "\x01z");
  EXPECT_EQ(read_whole<CodecSample>(bytes), sample);
}

TEST(FieldCodec, RefusesWhatTheWriterCannotHaveWritten) {
  EXPECT_FALSE(read_whole<bool>("\x02").has_value());
  EXPECT_EQ(read_whole<std::uint32_t>("\xff\xff\xff\xff\x0f"), UINT32_MAX);
  EXPECT_FALSE(read_whole<std::uint32_t>("\xff\xff\xff\xff\x10"));
  EXPECT_FALSE(read_whole<std::vector<std::string>>("\xff\xff\xff\xff\x0f"));
  EXPECT_TRUE(read_whole<std::set<int>>("\x02\x01\x02"));
  EXPECT_FALSE(read_whole<std::set<int>>("\x02\x02\x01"));
  EXPECT_FALSE(read_whole<std::set<int>>("\x02\x01\x01"));
}

}  // namespace
}  // namespace lynxdb::base
