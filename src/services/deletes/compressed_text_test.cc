// Text is found in whole zstd frames wherever they lie, and broken frames are skipped.
#include "services/deletes/compressed_text.h"

#include <gtest/gtest.h>
#include <zstd.h>

#include <string>

namespace lynxdb::deletes {
namespace {

// Long and skewed enough for the literals to be entropy coded.
std::string frame_around(const std::string& word) {
  std::string plain;
  for (int i = 0; i < 2000; ++i) plain += std::to_string(i * i) + (i == 1000 ? word : " ");
  std::string frame(ZSTD_compressBound(plain.size()), '\0');
  frame.resize(ZSTD_compress(frame.data(), frame.size(), plain.data(), plain.size(), 1));
  return frame;
}

TEST(CompressedText, FindsWhatAPlainSearchMisses) {
  const std::string bytes = "head" + frame_around("other") + "\1" + frame_around("hunter2") + "end";
  ASSERT_EQ(bytes.find("hunter2"), std::string::npos);
  EXPECT_TRUE(embedded_frames_have_text(bytes, "hunter2"));
  EXPECT_FALSE(embedded_frames_have_text(bytes, "hunter3"));
}

TEST(CompressedText, ACutFrameHidesNoLaterOne) {
  const std::string frame = frame_around("hunter2");
  for (const std::size_t size : {std::size_t{4}, std::size_t{9}, frame.size() / 2}) {
    EXPECT_FALSE(embedded_frames_have_text(frame.substr(0, size), "hunter2"));
    EXPECT_TRUE(embedded_frames_have_text(frame.substr(0, size) + frame, "hunter2"));
  }
}

}  // namespace
}  // namespace lynxdb::deletes
