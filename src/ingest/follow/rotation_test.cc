// Rotated files are found under any name nearby, other logs are left alone, and a possible loss is
// reported.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "ingest/follow/follower_testing.h"
#include "ingest/follow/nearby_files.h"
#include "platform/base/bytes.h"
#include "platform/base/hash.h"
#include "platform/io/whole_file.h"

namespace lynxdb::follow {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::UnorderedElementsAre;
using ::testing::UnorderedElementsAreArray;

class RotationTest : public FollowerTest {
 public:
  void SetUp() override {
    FollowerTest::SetUp();
    pattern = "app.log";
  }

  std::string next_line() { return "2026-01-15 10:30:00 INFO request " + std::to_string(count++); }
  void write(const std::string& name = "app.log") {
    expected.push_back(next_line());
    append(name, expected.back() + "\n");
  }
  void write_unexpected(const std::string& name) { append(name, next_line() + "\n"); }
  void follow_and_stop() {
    start();
    run_for(12s);
    follower.reset();
  }
  void write_many(const std::string& name = "app.log") {
    for (int i = 0; i < 10; ++i) write(name);
  }
  void point(const std::string& link, const std::string& target) {
    fs::remove(path(link));
    fs::create_symlink(target, path(link));
  }
  void backdate(const std::string& name) {
    fs::last_write_time(path(name), fs::file_time_type::clock::now() - 1min);
  }
  void write_zip(const std::string& name) { append(name, "PK\3\4" + std::string(26, '\0')); }
  static auto missed(const std::string& name) {
    return AllOf(HasSubstr("may have been missed"), HasSubstr(name));
  }
  void expect_all_lines() { EXPECT_THAT(lines(), UnorderedElementsAreArray(expected)); }

  int count = 100;
  std::vector<std::string> expected;
};

TEST_F(RotationTest, OtherLogsWithSimilarNamesAndLinesAreLeftAlone) {
  write();
  follow_and_stop();
  write();
  rename("app.log", "app-2026-01-15-1.log");
  write("app-2026-01-15-2.log");
  write();
  for (const char* name :
       {"app-2.log", "app-2-2026-01-15-1.log", "app2.log", "app-error.log", "app-error.log.1",
        "app-audit-2026-01-15-1.log", "other-2026-01-15-1.log", "../b/app.log", "../b/app.log.1",
        "tenant/app.log", "tenant/old/app-2026-01-15-1.log"})
    write_unexpected(name);
  copy("app-2026-01-15-1.log", "app.log.bak");
  copy("app-2026-01-15-1.log", "app-20260115.log");
  follow_and_stop();
  expect_all_lines();
  EXPECT_THAT(warnings, IsEmpty());
}

TEST_F(RotationTest, ANeighbourWithTheSameBannerDoesNotContinueADeletedLog) {
  append("app.log", "starting\n");
  follow_and_stop();
  for (const char* name : {"app-error.log", "../b/app.log"}) append(name, "starting\nother\n");
  fs::remove(path("app.log"));
  append("app.log", "");
  follow_and_stop();
  EXPECT_THAT(lines(), ElementsAre("starting"));
  EXPECT_THAT(warnings, ElementsAre(HasSubstr("app.log may have been missed")));
}

TEST_F(RotationTest, MatchedLogsWithTheSameBannerAreAllRead) {
  pattern = "*.log";
  append("app.log", "starting\nready\n");
  follow_and_stop();
  append("app-2.log", "starting\nready\n");
  append("app3.log", "starting\n");
  follow_and_stop();
  EXPECT_THAT(lines(),
              UnorderedElementsAreArray({"starting", "ready", "starting", "ready", "starting"}));
}

TEST_F(RotationTest, AMatchedCopyWithACounterIsNotSentAgain) {
  pattern = "*.log";
  for (int i = 0; i < 10; ++i) write();
  follow_and_stop();
  copy("app.log", "app.1.log");
  follow_and_stop();
  expect_all_lines();
}

TEST_F(RotationTest, AMatchedCopyThatAppearsTogetherWithItsOriginalIsNotSentAgain) {
  pattern = "*.log";
  write();
  follow_and_stop();
  rename("app.log", "app-2026-01-15-1.log");
  write();
  copy("app.log", "app-2026-01-15-2.log");
  fs::last_write_time(path("app.log"), fs::file_time_type::clock::now() + 1s);
  follow_and_stop();
  expect_all_lines();
}

TEST_F(RotationTest, TheNewestOfSeveralCopiesContinuesATruncatedLog) {
  write();
  follow_and_stop();
  copy("app.log", "saved");
  write();
  copy("app.log", "../archive/x/unrelated-name");
  fs::last_write_time(path("../archive/x/unrelated-name"), fs::file_time_type::clock::now() + 1s);
  truncate("app.log");
  follow_and_stop();
  expect_all_lines();
  EXPECT_THAT(warnings, IsEmpty());
}

TEST_F(RotationTest, ACopyContinuesAShortLogThatGrewAfterItWasMade) {
  write();
  start();
  run_for(0s);
  step(false);
  write();
  copy("app.log", "app.log.1");
  write_unexpected("app.log");
  step(false);
  truncate("app.log");
  run_for(12s);
  expect_all_lines();
}

TEST_F(RotationTest, RotationsOfALogThatWasLastSeenEmptyAreFound) {
  append("app.log", "");
  follow_and_stop();
  write("old/app.2.log");
  gzip("old/app.2.log");
  write();
  rename("app.log", "old/app.1.log");
  write();
  follow_and_stop();
  expect_all_lines();
  EXPECT_THAT(warnings, IsEmpty());
}

TEST_F(RotationTest, ADaysFileIsFoundAfterItStoppedMatching) {
  pattern = "app-*.log";
  write("app-2026-01-15.log");
  follow_and_stop();
  write("app-2026-01-16.log");
  write("app-2026-01-17.log");
  gzip("app-2026-01-15.log");
  gzip("app-2026-01-16.log");
  follow_and_stop();
  expect_all_lines();
}

TEST_F(RotationTest, ADaysFileIsFoundAfterALinkHasMovedOn) {
  write("w1-2026-01-15.log");
  fs::create_symlink("w1-2026-01-15.log", path("app.log"));
  follow_and_stop();
  write("w1-2026-01-16.log");
  write_unexpected("w2-2026-01-16.log");
  write("w1-2026-01-17.log");
  fs::remove(path("app.log"));
  fs::create_symlink("w1-2026-01-17.log", path("app.log"));
  follow_and_stop();
  expect_all_lines();
}

TEST_F(RotationTest, DatedFoldersAreFoundAfterALinkHasMovedOn) {
  write("1/2026/11/30/w1.log");
  point("app.log", "1/2026/11/30/w1.log");
  follow_and_stop();
  for (const char* day : {"2026/11/30", "2026/12/01", "2026/12/31", "2027/01/30"})
    write("1/" + std::string(day) + "/w1.log");
  gzip("1/2026/12/01/w1.log");
  for (const char* name : {"1/2026/12/31/w2.log", "1/2026/12/31/error.log", "2/2026/12/31/w1.log"})
    write_unexpected(name);
  point("app.log", "1/2027/01/30/w1.log");
  follow_and_stop();
  follow_and_stop();
  expect_all_lines();
  EXPECT_THAT(warnings, IsEmpty());
}

TEST_F(RotationTest, DatedFoldersAreFoundAfterALinkToAFolderHasMovedOn) {
  pattern = "today/app.log";
  write("day-2026-01-15/app.log");
  point("today", "day-2026-01-15");
  follow_and_stop();
  write("day-2026-01-16/app.log");
  write("day-2026-01-17/app.log");
  point("today", "day-2026-01-17");
  follow_and_stop();
  expect_all_lines();
  EXPECT_THAT(warnings, IsEmpty());
}

TEST_F(RotationTest, ALinkDoesNotLeadToTheDaysOfAnotherInstance) {
  write("2026-01-15-w1.log");
  point("app.log", "2026-01-15-w1.log");
  follow_and_stop();
  write("2026-01-16-w1.log");
  write_unexpected("2026-01-16-w2.log");
  write("2026-01-17-w1.log");
  point("app.log", "2026-01-17-w1.log");
  follow_and_stop();
  expect_all_lines();
}

TEST_F(RotationTest, ANumberedFolderThatALinkMayHavePassedIsReported) {
  write("run1/app.log");
  point("app.log", "run1/app.log");
  follow_and_stop();
  write_unexpected("run2/app.log");
  write("run3/app.log");
  point("app.log", "run3/app.log");
  follow_and_stop();
  follow_and_stop();
  expect_all_lines();
  EXPECT_THAT(warnings, ElementsAre(missed("run2/app.log")));
}

TEST_F(RotationTest, ANumberThatLooksLikeAYearIsNoDate) {
  write("worker-2041/app.log");
  point("app.log", "worker-2041/app.log");
  follow_and_stop();
  write_unexpected("worker-2050/app.log");
  write("worker-2077/app.log");
  point("app.log", "worker-2077/app.log");
  follow_and_stop();
  follow_and_stop();
  expect_all_lines();
  EXPECT_THAT(warnings, ElementsAre(missed("worker-2050/app.log")));
}

TEST_F(RotationTest, ADaysFolderIsFoundAfterItsFileStoppedMatching) {
  pattern = "*/app.log";
  write("2026-01-15/app.log");
  follow_and_stop();
  write("2026-01-16/app.log");
  gzip("2026-01-16/app.log");
  write("2026-01-17/app.log");
  follow_and_stop();
  expect_all_lines();
}

TEST_F(RotationTest, MatchedBackupsAreNotSentEvenAfterTheirOriginalIsGone) {
  pattern = "*";
  write();
  copy("app.log", "app.log~");
  write_many();
  follow_and_stop();
  copy("app.log", "app.log.bak");
  write();
  follow_and_stop();
  copy("app.log", "app.bak");
  write();
  copy("app.log", "app.log.1");
  fs::last_write_time(path("app.log.1"), fs::file_time_type::clock::now() + 1s);
  truncate("app.log");
  follow_and_stop();
  expect_all_lines();
  EXPECT_THAT(warnings, IsEmpty());
  fs::remove(path("app.log.1"));
  follow_and_stop();
  expect_all_lines();
}

TEST_F(RotationTest, MatchedCopiesUnderOtherNamesAreSkippedWithAWarning) {
  pattern = "*";
  write_many();
  backdate("app.log");
  start();
  run_for(2s);
  copy("app.log", "x");
  copy("app.log", "y");
  gzip("y");
  run_for(12s);
  write();
  rename("app.log", "app.log.1");
  run_for(12s);
  gzip("app.log.1");
  run_for(12s);
  fs::remove(path("app.log.1.gz"));
  run_for(12s);
  follow_and_stop();
  expect_all_lines();
  EXPECT_THAT(warnings, ::testing::IsSupersetOf({HasSubstr("/x, which looks like a copy"),
                                                 HasSubstr("/y.gz, which looks like a copy")}));
}

TEST_F(RotationTest, ASupposedCopyIsReadFromItsStartOnceItDiffers) {
  pattern = "*";
  write_many();
  backdate("app.log");
  start();
  run_for(2s);
  copy("app.log", "other.log");
  run_for(12s);
  const std::vector<std::string> shared = expected;
  expected.insert(expected.end(), shared.begin(), shared.end());
  write("other.log");
  run_for(12s);
  expect_all_lines();
}

TEST_F(RotationTest, LogsThatShareABannerOrGrowTogetherAreNoCopies) {
  pattern = "*";
  const std::string banner = "built at 10:30:00 " + std::string(400, '=');
  append("a.log", banner + "\n");
  backdate("a.log");
  write_many("b.log");
  backdate("b.log");
  follow_and_stop();
  copy("a.log", "idle.log");
  copy("b.log", "tee.log");
  fs::last_write_time(path("tee.log"), fs::file_time_type::clock::now() + 1min);
  follow_and_stop();
  expected.push_back(banner);
  const std::vector<std::string> once = expected;
  expected.insert(expected.end(), once.begin(), once.end());
  expect_all_lines();
  EXPECT_THAT(warnings, IsEmpty());
}

TEST_F(RotationTest, FilesInBetweenWithOtherFormatsOrNamesAreReported) {
  write();
  follow_and_stop();
  rename("app.log", "archive/app-20260115.log");
  for (const char* name : {"app.log.1.zip", "app.2.7z", "other.log.1.zip", "app.log.idx"})
    write_zip(name);
  write_unexpected("app.old.log");
  write();
  follow_and_stop();
  follow_and_stop();
  expect_all_lines();
  EXPECT_THAT(warnings, UnorderedElementsAre(missed("/app.log.1.zip"), missed("/app.2.7z"),
                                             missed("/app.old.log")));
}

TEST_F(RotationTest, AZipOfTheFileBeingReadIsReportedOnlyTogetherWithAnother) {
  write_many();
  start();
  run_for(12s);
  write_zip("app.1.log.zip");
  fs::remove(path("app.log"));
  write_many();
  run_for(20s);
  EXPECT_THAT(warnings, IsEmpty());
  fs::remove(path("app.1.log.zip"));
  for (const char* name : {"app.2.log.zip", "app.3.log.zip"}) write_zip(name);
  fs::remove(path("app.log"));
  write();
  run_for(20s);
  expect_all_lines();
  EXPECT_THAT(warnings, UnorderedElementsAre(missed("app.2.log.zip"), missed("app.3.log.zip")));
}

TEST_F(RotationTest, OtherNumberedFoldersOfAnArchiveAreNotRead) {
  write();
  follow_and_stop();
  write();
  rename("app.log", "../archive/1/app.log.2");
  write("../archive/1/app.log.1");
  for (const char* name : {"2/app.log", "2/app.log.1", "3/app.log.1"})
    write_unexpected("../archive/" + std::string(name));
  write();
  follow_and_stop();
  expect_all_lines();
  EXPECT_THAT(warnings, ElementsAre(missed("3/app.log.1")));
}

TEST_F(RotationTest, ADistantArchiveIsRememberedOnceAnOpenFileHasMovedThere) {
  write();
  start();
  run_for(2s);
  rename("app.log", "../a/b/c/app.log.1");
  write();
  run_for(12s);
  follower.reset();
  write();
  rename("app.log", "../a/b/c/app.log.2");
  write("../a/b/c/app.log.3");
  write();
  follow_and_stop();
  expect_all_lines();
  EXPECT_THAT(warnings, IsEmpty());
}

TEST_F(RotationTest, AFileThatMayBeAGenerationIsReportedOnceAndNotRead) {
  write();
  follow_and_stop();
  write();
  rename("app.log", "first");
  write_unexpected("second");
  append("notes", "# unrelated\n");
  write();
  follow_and_stop();
  follow_and_stop();
  expect_all_lines();
  EXPECT_THAT(warnings, ElementsAre(AllOf(HasSubstr("may have been missed"), HasSubstr("second"))));
}

TEST_F(RotationTest, AFileThatCannotBeFoundIsReportedOnceEvenAfterACrash) {
  write();
  follow_and_stop();
  write_unexpected("app.log");
  rename("app.log", "../a/b/c/app.log.1");
  write();
  start();
  step();
  follow_and_stop();
  follow_and_stop();
  expect_all_lines();
  EXPECT_THAT(warnings, ElementsAre(HasSubstr("may have been missed")));
}

TEST_F(RotationTest, RotationsThatOutlastAllKnownFilesAreReported) {
  write("app.log.1");
  append("app.log", "");
  follow_and_stop();
  fs::remove(path("app.log.1"));
  write();
  follow_and_stop();
  EXPECT_THAT(warnings, ElementsAre(HasSubstr("may have been missed")));
}

TEST_F(RotationTest, ATruncationWithoutACopyIsReported) {
  write();
  start();
  run_for(2s);
  write_unexpected("app.log");
  truncate("app.log");
  run_for(2s);
  EXPECT_THAT(warnings, ElementsAre(HasSubstr("truncated or replaced after 37 bytes")));
}

TEST_F(RotationTest, DeletingFinishedFilesIsNotReported) {
  for (const char* name : {"app.log", "app.log.1", "app.log.2"}) write(name);
  gzip("app.log.2");
  start();
  run_for(12s);
  fs::remove(path("app.log"));
  write();
  run_for(12s);
  follower.reset();
  fs::remove(path("app.log.1"));
  fs::remove(path("app.log.2.gz"));
  follow_and_stop();
  expect_all_lines();
  EXPECT_THAT(warnings, IsEmpty());
}

TEST_F(RotationTest, AGrowingArchiveDoesNotUseUpTheLimitOnFiles) {
  files_max = 6;
  write();
  start();
  for (int day = 10; day < 20; ++day) {
    run_for(7s);
    clock.advance(kIdleCloseTime);
    step();
    rename("app.log", "old/app.log-202601" + std::to_string(day));
    write();
    fs::last_write_time(path("app.log"), fs::file_time_type::clock::now() + day * 1min);
  }
  run_for(2s);
  expect_all_lines();
  EXPECT_THAT(warnings, IsEmpty());
}

TEST_F(RotationTest, TheSearchIsBounded) {
  for (const char* name :
       {"a", "b", "1/2/3/4/in", "1/2/3/4/5/out", "../1/2/in", "../1/2/3/out", "state/out"})
    append(name, "x");
  fs::create_directory_symlink(root, root / "loop");
  const auto names = [&](std::size_t entries_max) {
    std::multiset<std::string_view> found;
    const auto files = files_near({path("")}, path("state/"), entries_max);
    for (const NearbyFile& file : files) found.insert(file_name_of(file.path));
    return std::vector<std::string>(found.begin(), found.end());
  };
  EXPECT_THAT(names(100), ElementsAre("a", "b", "in", "in"));
  EXPECT_THAT(names(0), ElementsAre("a", "b"));
}

TEST_F(RotationTest, ContinuesFromTheFirstVersionOfTheState) {
  const std::string old_line = next_line() + "\n";
  append("app.log", old_line);
  const FileInfo info = *regular_file_at(path("app.log"));
  std::string state = "LXFOLLO1";
  base::put_fixed(clock.wall_ns(), state);
  state += '\1';
  base::put_string(path("app.log"), state);
  base::put_string(path("app.log"), state);
  for (const std::uint64_t number : {info.id.device, info.id.inode, info.size_bytes})
    base::put_varint(number, state);
  base::put_string(old_line, state);
  base::put_fixed(base::crc32c(old_line), state);
  state += '\0';
  base::put_fixed(info.modified_ns, state);
  state.append(10, '\0');
  base::put_fixed(base::crc32c(state), state);
  ASSERT_TRUE(io::replace_file(disk, "state/positions", state).has_value());
  follow_and_stop();

  write();
  rename("app.log", "old/app.log.1");
  write();
  follow_and_stop();
  expect_all_lines();
}

}  // namespace
}  // namespace lynxdb::follow
