// A follower delivers every line once, whatever rotations and crashes happen between its steps.
#include "ingest/follow/follower.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <random>

#include "ingest/follow/follower_testing.h"

namespace lynxdb::follow {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::UnorderedElementsAre;

TEST_F(FollowerTest, AnIncompleteLineWaitsUntilItEndsOrTheFileIsRotated) {
  append("a.log", "one\ntw");
  start();
  run_for(60s);
  EXPECT_THAT(lines(), ElementsAre("one"));
  append("a.log", "o\nthree");
  run_for(60s);
  EXPECT_THAT(lines(), ElementsAre("one", "two"));
  rename("a.log", "a.old");
  run_for(6s);
  EXPECT_THAT(lines(), ElementsAre("one", "two", "three"));
}

TEST_F(FollowerTest, BatchesEndBetweenEvents) {
  reading.lines_max = 1;
  append("a.log", "2026-01-15 10:30:00 ERROR failed\njava.io.IOException: disk\n");
  start();
  step();
  append("a.log", "\tat A.run(A.java:1)\n2026-01-15 10:30:01 INFO done\n");
  run_for(2s);
  EXPECT_THAT(texts, ElementsAre("2026-01-15 10:30:00 ERROR failed\njava.io.IOException: disk\n"
                                 "\tat A.run(A.java:1)\n",
                                 "2026-01-15 10:30:01 INFO done\n"));
}

TEST_F(FollowerTest, OtherContentInTheSameInodeIsReadFromTheStart) {
  const std::string banner(2 * kHeadBytes, '#');
  append("a.log", banner + "\nold\n");
  start();
  run_for(2s);
  follower.reset();
  truncate("a.log");
  append("a.log", banner + "\nnew and longer\n");
  start();
  run_for(2s);
  EXPECT_THAT(lines(), ElementsAre(banner, "old", banner, "new and longer"));
}

TEST_F(FollowerTest, ACopyIsNotSentAgainWhileOrAfterItsOriginalIsTruncated) {
  append("a.log", "one\n");
  start();
  run_for(2s);
  copy("a.log", "a.log.1");
  append("a.log", "after the copy\n");
  run_for(20s);
  truncate("a.log");
  append("a.log", "two\n");
  run_for(20s);
  EXPECT_THAT(lines(), ElementsAre("one", "after the copy", "two"));
}

TEST_F(FollowerTest, AFileThatIsCompressedUnderAnotherNameIsNotSentAgain) {
  append("a.log", "one\n");
  start();
  step();
  rename("a.log", "a.log.1");
  copy("a.log.1", "a.log.2");
  gzip("a.log.2");
  run_for(2s);
  fs::remove(path("a.log.1"));
  run_for(20s);
  EXPECT_THAT(lines(), ElementsAre("one"));
}

TEST_F(FollowerTest, ADeletedFileIsReadToItsEnd) {
  append("a.log", "one\n");
  start();
  run_for(2s);
  append("a.log", "two\n");
  fs::remove(path("a.log"));
  append("a.log", "three\n");
  run_for(10s);
  EXPECT_THAT(lines(), UnorderedElementsAre("one", "two", "three"));
}

TEST_F(FollowerTest, OldRotationsExcludedFilesAndBinaryFilesAreLeftOut) {
  append("a.log.1", "old\n");
  fs::last_write_time(path("a.log.1"), fs::file_time_type::clock::now() - 1h);
  append("a.log", "new\n");
  append("skipped.log", "skipped\n");
  append("wtmp.log", std::string_view("\2\0\0\0abcdef\0\0\0reboot\0\0\0linux\0\0\n", 28));
  start();
  run_for(10s);
  EXPECT_THAT(lines(), ElementsAre("new"));
  EXPECT_THAT(warnings, ElementsAre(HasSubstr("wtmp.log, which is not text")));
}

TEST_F(FollowerTest, RecordsOfSeveralLinesAreRefusedUnlessLinesAreAskedFor) {
  const std::string long_line = R"({"a":")" + std::string(100'000, 'x') + "\"}";
  append("long.log", long_line + "\n");
  append("indented.log", "{\n\"a\":1\n}\n");
  start();
  run_for(10s);
  append("indented.log", "{\n\"a\":2\n}\n");
  run_for(10s);
  EXPECT_THAT(lines(), ElementsAre(long_line));
  EXPECT_THAT(warnings, ElementsAre(HasSubstr("indented.log: --follow cannot split")));
  EXPECT_EQ(follower->unreadable(), warnings);

  reading.joins_lines = false;
  start();
  run_for(10s);
  EXPECT_THAT(lines(), ElementsAre(long_line, "{", "\"a\":1", "}", "{", "\"a\":2", "}"));
}

TEST_F(FollowerTest, Utf16AndTablesAreConvertedAfterARestartToo) {
  pattern = "*";
  append("wide.txt", std::string_view("\xff\xfeh\0\x0a\x01\r\0\n\0i\0", 12));
  append("t.csv", "name,note\r\na,\"two\r\n");
  start();
  step();
  append("t.csv", "lines\"\r\n");
  run_for(6s);
  start();
  append("wide.txt", std::string_view("\n\0", 2));
  append("t.csv", "b,c\r\n");
  run_for(2s);
  EXPECT_THAT(lines(), UnorderedElementsAre("hĊ\r", "i", HasSubstr(R"("name":"a","note":"two)"),
                                            R"({"name":"b","note":"c"})"));
}

TEST_F(FollowerTest, ATableTakesItsNewHeaderAlsoAfterARestart) {
  pattern = "*";
  reading.lines_max = 1;
  append("t.csv", "id,user,amount\n1,amy,5\nid,order,user,amount\n2,90,bo,7\n");
  start();
  run_for(2s);
  start();
  append("t.csv", "3,91,cy,9\n");
  run_for(2s);
  EXPECT_THAT(lines(), ElementsAre(R"({"id":1,"user":"amy","amount":5})",
                                   R"({"id":2,"order":90,"user":"bo","amount":7})",
                                   R"({"id":3,"order":91,"user":"cy","amount":9})"));
}

TEST_F(FollowerTest, ALineThatMayBeAHeaderWaitsForTheNextRow) {
  pattern = "*";
  append("t.csv", "id,user\n1,amy\ncity,code,size\n");
  start();
  run_for(10s);
  EXPECT_THAT(lines(), ElementsAre(R"({"id":1,"user":"amy"})"));
  start();
  append("t.csv", "Rome,39,3\nthe,very,last,line\n");
  run_for(10s);
  EXPECT_EQ(lines().back(), R"({"city":"Rome","code":39,"size":3})");
  clock.advance(2h);
  run_for(10s);
  EXPECT_THAT(lines().back(), HasSubstr("very"));
  EXPECT_EQ(lines().size(), 3U);
}

// Release 0.11 sent such a line as a row, and saved the position after it.
TEST_F(FollowerTest, ALineBeforeThePositionCanStillBeAHeaderButIsNeverSentAgain) {
  pattern = "*";
  for (const char* name : {"a.csv", "b.csv"}) append(name, "id,user\n1,amy\ncity,code,size\n");
  start();
  clock.advance(2h);
  run_for(10s);
  ASSERT_EQ(lines().size(), 4U);
  texts.clear();
  start();
  append("a.csv", "Rome,39,3\n");
  append("b.csv", "2,bo\n");
  run_for(10s);
  EXPECT_THAT(lines(), UnorderedElementsAre(R"({"city":"Rome","code":39,"size":3})",
                                            R"({"id":2,"user":"bo"})"));
}

TEST_F(FollowerTest, ATableIsReadInTheZoneThatItsHeaderNames) {
  pattern = "*";
  append("t.csv", "Time (GMT+2),user\n2026-01-15 10:00:00,amy\n");
  start();
  run_for(2s);
  EXPECT_THAT(lines(), ElementsAre(HasSubstr(R"("_time":"2026-01-15 10:00:00 )")));
}

TEST_F(FollowerTest, HolesAreSkippedAndLongLinesAreSentWholeOrReported) {
  const std::string long_line(kEventBytesMax + 9, 'x');
  append("a.log", std::string(5000, '\0') + "one\n" + std::string(kLineBytesMax + 9, 'x') + "\n" +
                      long_line + "\nb\n");
  start();
  run_for(2s);
  EXPECT_TRUE(lines() == (std::vector<std::string>{"one", long_line, "b"}));
  EXPECT_THAT(warnings, ElementsAre(HasSubstr("at byte 5004 is longer than 64 MB")));
  EXPECT_EQ(follower->unreadable(), warnings);
}

TEST_F(FollowerTest, TwoStarsStandForAnyDepth) {
  pattern = "**/*.log";
  for (const char* name : {"a.log", "x/b.log", "x/b.txt", "x/skipped.log"})
    append(name, std::string(name) + "\n");
  start();
  run_for(2s);
  append("x/y/z/c.log", "later\n");
  run_for(2s);
  rename("x/b.log", "x/b.log.1");
  append("x/b.log.1", "rotated\n");
  start();
  run_for(2s);
  EXPECT_THAT(lines(), testing::UnorderedElementsAre("a.log", "x/b.log", "later", "rotated"));
}

TEST_F(FollowerTest, RotatedFilesAreSentOldestFirst) {
  pattern = "*";
  reading.lines_max = 2;
  const std::vector<std::string> names = {"app.log.10", "app.log.2", "app.log.1", "app.log"};
  std::vector<std::string> expected;
  for (const std::string& name : names)
    for (const char* line : {" a", " b", " c"}) expected.push_back(name + line);
  for (std::size_t i = names.size(); i-- > 0;)
    for (std::size_t line = 0; line < 3; ++line) append(names[i], expected[(3 * i) + line] + "\n");
  gzip("app.log.10");
  gzip("app.log.2");
  start();
  run_for(10s);
  EXPECT_EQ(lines(), expected);
}

TEST_F(FollowerTest, ABacklogWithoutDatesIsDatedBackFromItsEnd) {
  reading.lines_max = 2;
  // Every twelve hours.
  for (int day = 0; day < 3; ++day) append("a.log", "06:00:00 INFO up\n18:00:00 INFO down\n");
  start();
  step(false);
  const std::int64_t modified_ns = regular_file_at(path("a.log"))->modified_ns;
  ASSERT_GE(follower->pending().size(), 2U);
  EXPECT_EQ(modified_ns - follower->pending()[0].modified_ns, 2 * event::kNsPerDay);
  EXPECT_EQ(modified_ns - follower->pending()[1].modified_ns, event::kNsPerDay);
}

TEST_F(FollowerTest, W3cRowsKeepTheDayOfTheirHeaderAcrossARestart) {
  append("a.log", "#Date: 2026-02-11 23:00:00\n#Fields: time c-ip\n23:30:00 a\n");
  start();
  run_for(2s);
  append("a.log", "00:30:00 b\n");
  run_for(2s);
  append("a.log", "22:00:00 c\n");
  start();
  run_for(2s);
  EXPECT_THAT(lines(),
              ElementsAre(HasSubstr("2026-02-11T23:30:00Z"), HasSubstr("2026-02-12T00:30:00Z"),
                          HasSubstr("2026-02-12T22:00:00Z")));
}

TEST_F(FollowerTest, FilesAndDescriptorsAreLimited) {
  files_max = 20;
  open_files_max = 3;
  const auto descriptors = [] {
    return std::distance(fs::directory_iterator("/proc/self/fd"), {});
  };
  const auto before = descriptors();
  for (int i = 0; i < 21; ++i) append(std::to_string(i) + ".log", std::to_string(i) + "\n");
  start();
  run_for(2s);
  EXPECT_EQ(lines().size(), 20U);
  EXPECT_LE(descriptors(), before + 3);
  EXPECT_THAT(warnings, ElementsAre(HasSubstr("the limit")));
  fs::remove(path(lines().back() + ".log"));
  run_for(10s);
  EXPECT_EQ(lines().size(), 21U);
}

TEST_F(FollowerTest, NothingIsSentBeforeItIsSaved) {
  append("a.log", "{\"n\":1}\n");
  start();
  disk.set_free_bytes(0);
  EXPECT_FALSE(follower->poll().has_value());
  disk.crash();
  start();
  run_for(2s);
  EXPECT_THAT(lines(), ElementsAre("{\"n\":1}"));
}

class RandomRotationTest : public FollowerTest, public ::testing::WithParamInterface<unsigned> {};

TEST_P(RandomRotationTest, EveryLineArrivesOnce) {
  std::mt19937 random(GetParam());
  pattern = GetParam() % 2 == 0 ? "app.log" : "app.log*";
  open_files_max = GetParam() % 3;
  reading.lines_max = 7;
  std::vector<std::string> written;
  std::vector<std::string> uncompressed;
  append("app.log", "");
  start();
  step();
  for (int turn = 0; turn < 150; ++turn) {
    const std::string rotated = "app.log." + std::to_string(turn);
    switch (random() % 10) {
      case 0:
        rename("app.log", rotated);
        append("app.log", "");
        uncompressed.push_back(rotated);
        break;
      case 1:
        copy("app.log", rotated);
        if (random() % 2 == 0) step();
        truncate("app.log");
        uncompressed.push_back(rotated);
        break;
      case 2:
        if (!uncompressed.empty()) gzip(uncompressed.back());
        if (!uncompressed.empty()) uncompressed.pop_back();
        break;
      case 3:
        disk.stop_after(random() % 6);
        step(false);
        disk.crash_torn(random());
        start();
        break;
      case 4:
      case 5:
        step(random() % 2 == 0);
        clock.advance(700ms);
        break;
      default:
        for (auto count = random() % 20; count > 0; --count) {
          written.push_back("event " + std::to_string(written.size()) + " of the random test");
          append("app.log", written.back() + "\n");
        }
    }
  }
  run_for(15s);
  std::vector<std::string> sent = lines();
  std::ranges::sort(sent);
  std::ranges::sort(written);
  std::vector<std::string> wrong;
  std::ranges::set_symmetric_difference(sent, written, std::back_inserter(wrong));
  EXPECT_THAT(wrong, IsEmpty()) << sent.size() << " sent, " << written.size() << " written";
}

INSTANTIATE_TEST_SUITE_P(Seeds, RandomRotationTest, ::testing::Range(0U, 18U));

TEST(FollowNames, RotationSuffixesAreRecognised) {
  for (const char* name : {"/l/a.log", "/l/a.log.1", "/l/a.log.2.gz", "/l/a.log-2026-01-31.zst"})
    EXPECT_EQ(without_rotation_suffix(name), "/l/a.log");
  for (const char* name : {"/l/0.log", "/l/node1", "/l.1/2026-01-31"})
    EXPECT_EQ(without_rotation_suffix(name), name);
}

}  // namespace
}  // namespace lynxdb::follow
