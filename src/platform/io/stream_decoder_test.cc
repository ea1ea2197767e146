// A decoder stops at the end of each stream and reports damage. The tests of query/files and of
// server/http cover every format.
#include "platform/io/stream_decoder.h"

#include <gtest/gtest.h>

#include <string>

namespace lynxdb::io {
namespace {

TEST(StreamDecoder, StopsAfterEachStreamAndRefusesWhatIsNotOne) {
  const std::string stored("\x01\x02\x00\xfd\xffhi", 7);  // One final block, not compressed.
  const std::string bytes = stored + stored + "\x07";
  const auto decoder = StreamDecoder::open(StreamFormat::kRawDeflate, 0);
  std::string_view in = bytes;
  std::string out(8, '\0');
  EXPECT_EQ(decoder->decode(in, out).value(), 2U);
  EXPECT_TRUE(decoder->is_between_streams());
  EXPECT_EQ(decoder->decode(in, std::span(out).subspan(2, 1)).value(), 1U);
  EXPECT_FALSE(decoder->is_between_streams());
  EXPECT_EQ(decoder->decode(in, std::span(out).subspan(3)).value(), 1U);
  EXPECT_EQ(out.substr(0, 4), "hihi");
  EXPECT_EQ(decoder->decode(in, out).error().message, "has damaged deflate data");
}

}  // namespace
}  // namespace lynxdb::io
