// The finder sees a text in every stored format, and says so when it could not decode a file.
#include "services/deletes/text_finder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "data/event/batch_codec.h"
#include "platform/base/bytes.h"
#include "platform/io/block_file_format.h"
#include "services/deletes/testing.h"

namespace lynxdb::deletes {
namespace {

// It is stored as a number, so only decoding finds these digits.
constexpr std::string_view kCardNumber = "4111111111111111";

event::EventBatch event_with_card() {
  event::EventBatch batch = storage::testing::events({"a"});
  batch.set("card", event::Column::ints({4'111'111'111'111'111}));
  return batch;
}

std::string describe(const FileFinding& file) {
  return std::string(file.format) + (file.has_text ? " found" : "") +
         (file.undecoded.empty() ? "" : " undecoded");
}

TEST(TextFinder, DecodesEachFormatAndReportsDamage) {
  testing::ErasingNode node;
  ASSERT_TRUE(node.store->append_and_wait(storage::testing::request(event_with_card())));
  const std::string log = node.disk.contents("data/wal/" + node.disk.list("data/wal")->back());
  ASSERT_TRUE(node.store->flush_now());
  const std::string segment = node.disk.contents(
      "data/objects/" + node.metadata->state()->segments.begin()->second->object_key);
  std::string batches;
  event::encode(storage::testing::events({"a value with the magic LXB"}), batches);
  event::encode(event_with_card(), batches);
  std::string table = batches + "footer";
  base::put_fixed(std::uint32_t{6}, table);
  table += "crc.LXT\1";
  std::string block = "xBlk12345678";
  base::put_string("segments/key", block);
  block += "12345678";

  const std::pair<std::string, std::string> cases[] = {
      {log, "log found"},
      {segment, "segment found"},
      {batches, "parked found"},
      {table, "lookup found"},
      {block + segment, "cache found"},
      {segment.substr(0, segment.size() - 1), "segment undecoded"},
      {batches.substr(0, batches.size() - 1), "parked undecoded"},
      {"LXB LXT\1", "lookup undecoded"},
      {block + segment.substr(0, 40), "cache undecoded"},
      {"", "bytes"}};
  for (const auto& [bytes, expected] : cases) {
    ASSERT_EQ(bytes.find(kCardNumber), std::string::npos);
    node.disk.set_contents("file", bytes);
    std::vector<std::string> found;
    const OnFile note = [&](const FileFinding& file) { found.push_back(describe(file)); };
    ASSERT_TRUE(find_text_in_path(node.disk, "file", kCardNumber, note)) << expected;
    ASSERT_TRUE(find_text_in_path(node.disk, "file", "4111111111111112", note));
    EXPECT_THAT(found,
                ::testing::ElementsAre(expected, ::testing::Not(::testing::HasSubstr("found"))));
  }
}

TEST(TextFinder, APartOfAnObjectIsDoubtfulUnlessTheWholeWasDecoded) {
  testing::ErasingNode node;
  ASSERT_TRUE(node.store->append_and_wait(storage::testing::request(event_with_card())));
  ASSERT_TRUE(node.store->flush_now());
  const std::string key = node.metadata->state()->segments.begin()->second->object_key;
  const std::string object = "data/objects/" + key;
  const std::string segment = node.disk.contents(object);
  node.disk.set_contents("block",
                         io::encode_block_prefix({key, segment.size()}, 0, segment.substr(0, 40)) +
                             segment.substr(0, 40));
  const auto doubtful = [&](const std::vector<std::string>& paths) {
    std::vector<std::string> names;
    DoubtfulFiles doubts([&](const FileFinding& file) { names.push_back(file.name); });
    const OnFile note = [&](const FileFinding& file) { doubts.add(file); };
    for (const std::string& path : paths)
      EXPECT_TRUE(find_text_in_path(node.disk, path, "absent", note));
    doubts.finish();
    return names;
  };
  EXPECT_THAT(doubtful({"block"}), ::testing::ElementsAre("block"));
  EXPECT_THAT(doubtful({"block", object}), ::testing::IsEmpty());
  EXPECT_THAT(doubtful({object, "block"}), ::testing::IsEmpty());
  node.disk.set_contents(object, segment.substr(0, segment.size() - 1));
  EXPECT_THAT(doubtful({"block", object}), ::testing::ElementsAre(object, "block"));
}

TEST(TextFinder, FindsTextAcrossTheBoundaryOfTwoReads) {
  io::FaultFileSystem disk;
  disk.set_contents("file", std::string((8U << 20U) - 3, '.') + "hunter2");
  std::string found;
  ASSERT_TRUE(find_text_in_path(disk, "file", "hunter2",
                                [&](const FileFinding& file) { found = describe(file); }));
  EXPECT_EQ(found, "bytes found");
}

TEST(TextFinder, ReadsAnObjectThatWasReplacedByAShorterOne) {
  testing::ErasingNode node;
  for (const char* key : {"x/1", "x/2"}) ASSERT_TRUE(node.objects->put(key, "a hunter2"));
  std::vector<std::string> found;
  ASSERT_TRUE(find_text_in_objects(*node.objects, "hunter2", [&](const FileFinding& file) {
    if (!file.has_text) return;
    found.push_back(file.name);
    ASSERT_TRUE(node.objects->put("x/2", "hunter2"));
  }));
  EXPECT_THAT(found, ::testing::ElementsAre("x/1", "x/2"));
}

TEST(TextFinder, SkipsWhatVanishesButFailsOnWhatItCannotRead) {
  testing::ErasingNode node;
  for (const char* key : {"x/1", "x/2", "x/3"}) ASSERT_TRUE(node.objects->put(key, "hunter2"));
  std::vector<std::string> found;
  const OnFile note = [&](const FileFinding& file) {
    if (!file.has_text) return;
    found.push_back(file.name.substr(file.name.size() - 3));
    ASSERT_TRUE(node.objects->remove(std::vector<std::string>{"x/2"}));
  };
  ASSERT_TRUE(find_text_in_objects(*node.objects, "hunter2", note));
  ASSERT_TRUE(node.objects->put("x/2", "hunter2"));
  ASSERT_TRUE(find_text_in_path(node.disk, "data", "hunter2", note));
  EXPECT_THAT(found, ::testing::ElementsAre("x/1", "x/3", "x/1", "x/3"));

  EXPECT_FALSE(find_text_in_path(node.disk, "missing", "hunter2", note));
  EXPECT_FALSE(find_text_in_objects(*node.objects, "hunter2",
                                    [&](const FileFinding&) { node.outage.is_down = true; }));
}

}  // namespace
}  // namespace lynxdb::deletes
