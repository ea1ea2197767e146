// Chunks and streams become whole messages within bounds, and messages the fields of the guide.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "ingest/protocols/gelf/chunks.h"
#include "ingest/protocols/gelf/frames.h"
#include "ingest/protocols/gelf/messages.h"
#include "ingest/protocols/stored_testing.h"

namespace lynxdb::protocols::gelf {
namespace {

using namespace std::string_view_literals;
using ::testing::ElementsAre;
using testing::Stored;

constexpr Chunks::Time kStart{};

// The message, "" while it is not whole, or "error".
std::string add(Chunks& chunks, char id, int number, int count, std::string_view bytes,
                std::string_view sender = "a") {
  const std::string chunk = "\x1e\x0f" + std::string(8, id) + static_cast<char>(number) +
                            static_cast<char>(count) + std::string(bytes);
  const auto added = chunks.add(sender, chunk, kStart);
  return added ? added->value_or("") : "error";
}

Stored stored(std::string_view json) {
  ingest::Records records({});
  add_message(json, "10.0.0.7", records);
  return Stored(records);
}

TEST(GelfChunks, ComeInAnyOrderAndTwice) {
  Chunks chunks(10'000);
  EXPECT_EQ(add(chunks, 'x', 2, 3, "c"), "");
  EXPECT_EQ(add(chunks, 'x', 0, 3, "a"), "");
  EXPECT_EQ(add(chunks, 'x', 0, 3, "a"), "");
  EXPECT_EQ(add(chunks, 'y', 0, 1, "alone"), "alone");
  EXPECT_EQ(add(chunks, 'x', 1, 3, "?", "another sender"), "");
  EXPECT_EQ(add(chunks, 'x', 1, 3, "b"), "abc");
}

TEST(GelfChunks, ThatCannotBeAreRefused) {
  Chunks chunks(10'000);
  EXPECT_EQ(add(chunks, 'x', 0, 0, ""), "error");
  EXPECT_EQ(add(chunks, 'x', 2, 2, ""), "error");
  EXPECT_EQ(add(chunks, 'x', 0, 129, ""), "error");
  EXPECT_EQ(add(chunks, 'x', 0, 2, ""), "");
  EXPECT_EQ(add(chunks, 'x', 1, 3, ""), "error");
  EXPECT_FALSE(chunks.add("a", "\x1e\x0fshort", kStart).has_value());
}

TEST(GelfChunks, TheOldestAreGivenUpForTimeAndMemory) {
  Chunks chunks(3000);
  for (const char id : {'x', 'y', 'z'}) add(chunks, id, 0, 2, std::string(1000, id));
  EXPECT_EQ(chunks.take_lost(), 1);
  EXPECT_EQ(add(chunks, 'y', 1, 2, "").size(), 1000);
  chunks.expire(kStart + std::chrono::seconds(4));
  EXPECT_EQ(chunks.take_lost(), 0);
  chunks.expire(kStart + std::chrono::seconds(5));
  EXPECT_EQ(chunks.take_lost(), 1);
  EXPECT_EQ(chunks.held_bytes(), 0);
}

TEST(GelfFrames, EndAtNulOrAtALineEndOutsideTheObject) {
  const auto stream =
      "{\n\"a\":\"}\\\"\"\n}\0\0{}\n{\"cut\n{\"far\":\"too long for it\"}\0{\"z\":1}"sv;
  for (std::size_t step = 1; step <= stream.size(); ++step) {
    std::vector<std::string> found;
    const OnFrame keep = [&found](std::string_view text, bool is_too_long) {
      found.emplace_back(is_too_long ? "too long" : text);
    };
    Frames frames(16);
    for (std::size_t at = 0; at < stream.size(); at += step)
      frames.feed(stream.substr(at, step), keep);
    frames.finish(keep);
    EXPECT_THAT(found,
                ElementsAre("{\n\"a\":\"}\\\"\"\n}", "{}", "{\"cut", "too long", "{\"z\":1}"));
  }
}

TEST(GelfMessages, AreToldByTheirFirstBytes) {
  EXPECT_EQ(compression_of("\x1f\x8b\x08"), "gzip");
  EXPECT_EQ(compression_of("\x78\x9c"), "deflate");
  EXPECT_EQ(compression_of("{\"a\":1}"), "");
}

TEST(GelfMessages, OfDockerKeepTheLevelOfTheirLine) {
  const Stored event =
      stored(R"({"version":"1.1","host":"node-1","short_message":"{\"level\":\"error\",\"n\":1}",)"
             R"("timestamp":1768471200.123,"level":6,"_container_name":"shop","_tag":"3f9a"})");
  EXPECT_EQ(event.first("_raw"), R"({"level":"error","n":1})");
  EXPECT_EQ(event.first("_time"), "2026-01-15T10:00:00.123Z");
  EXPECT_EQ(event.first("host"), "node-1");
  EXPECT_EQ(event.first("_source"), "shop");
  EXPECT_EQ(event.first("level"), "error");
  EXPECT_EQ(event.first("severity"), "6");
  EXPECT_EQ(event.first("container_name"), "shop");
  EXPECT_EQ(event.first("version"), "");
}

TEST(GelfMessages, HaveBothTextsInRaw) {
  EXPECT_EQ(stored(R"({"short_message":"failed","full_message":"at a.b"})").first("_raw"),
            "failed\nat a.b");
  EXPECT_EQ(stored(R"({"short_message":"fail","full_message":"failed here"})").first("_raw"),
            "failed here");
}

// Comparing at every place would take minutes.
TEST(GelfMessages, MayHaveLongTextsThatNearlyMatch) {
  ingest::Records records({});
  add_message(R"({"short_message":")" + std::string(2U << 20U, 'a') + R"(b","full_message":")" +
                  std::string(5U << 20U, 'a') + "\"}",
              "10.0.0.7", records);
  EXPECT_EQ(records.size(), 1);
}

TEST(GelfMessages, HaveASeverityHoweverItsNumberIsWritten) {
  for (const std::string level : {"3", "3.0", "\"3\""})
    EXPECT_EQ(stored(R"({"short_message":"a","level":)" + level + "}").first("severity"), "3")
        << level;
  EXPECT_EQ(stored(R"({"short_message":"a","level":50})").first("level"), "50");
}

TEST(GelfMessages, NeedNoneOfTheirMembers) {
  const Stored event = stored("{\"message\":\"caf\xe9\",\n\"__index\":\"x\",\"timestamp\":-1}\0"sv);
  EXPECT_EQ(event.first("message"), "caf\xef\xbf\xbd");
  EXPECT_EQ(event.first("host"), "10.0.0.7");
  EXPECT_EQ(event.first("_source"), "gelf");
  EXPECT_EQ(event.first("_index"), "main");
}

TEST(GelfMessages, ThatAreNoObjectAreRefused) {
  for (const std::string_view text : {"", "[]", "text", R"({"short_message":"hal)"})
    EXPECT_EQ(stored(text).outcome().refused, 1) << text;
}

}  // namespace
}  // namespace lynxdb::protocols::gelf
