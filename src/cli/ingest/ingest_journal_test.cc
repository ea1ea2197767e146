// A run finds what interrupted runs have sent, in either format, until a run completes those files.
#include "cli/ingest/ingest_journal.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <vector>

namespace lynxdb::cli {
namespace {

class Journals : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_NE(::mkdtemp(directory_.data()), nullptr); }
  void TearDown() override { std::filesystem::remove_all(directory_); }

  IngestJournal start() {
    IngestJournal journal(directory_, [](const std::string& text) { ADD_FAILURE() << text; });
    EXPECT_TRUE(journal.load());
    return journal;
  }

  static std::vector<progress::SentFile> alone(std::uint64_t key, std::uint64_t end) {
    std::vector<progress::SentFile> files(1);
    files[0].set_key(key);
    files[0].set_run("run");
    files[0].add_ends(end);
    return files;
  }

  static std::vector<progress::SentFile> bundle(std::initializer_list<std::uint64_t> keys) {
    std::vector<progress::SentFile> files;
    for (const std::uint64_t key : keys) {
      files.emplace_back().set_key(key);
      files.back().set_bundle(9);
    }
    return files;
  }

  void copy_recorded(const std::string& name, const std::string& to) {
    std::filesystem::copy_file(LYNXDB_SOURCE_DIR "/fuzz/corpus/progress/0.11.0-" + name,
                               directory_ + "/" + to);
  }
  std::vector<std::string> names() { return *io::posix().list(directory_); }

  std::string directory_ = ::testing::TempDir() + "journals-XXXXXX";
};

TEST_F(Journals, KeepTheEndsOfEveryAttemptUntilTheFileIsComplete) {
  ASSERT_TRUE(start().add(alone(1, 10)));
  ASSERT_TRUE(start().add(alone(1, 20)));
  ASSERT_TRUE(start().add(alone(2, 5)));
  IngestJournal run = start();
  EXPECT_THAT(run.take(1).alone.value().ends(), ::testing::UnorderedElementsAre(10, 20));
  ASSERT_TRUE(run.complete());
  EXPECT_FALSE(start().take(1).alone);
  EXPECT_THAT(names(), ::testing::ElementsAre(".lock", "0000000000000002"));
}

TEST_F(Journals, OfARunningProcessAreLeftAlone) {
  IngestJournal running = start();
  ASSERT_TRUE(running.add(alone(1, 10)));
  IngestJournal other = start();
  EXPECT_FALSE(other.take(1).alone);
  ASSERT_TRUE(other.add(alone(1, 10)));
  ASSERT_TRUE(other.complete());
  EXPECT_THAT(names(), ::testing::ElementsAre(".lock", "0000000000000001"));
}

TEST_F(Journals, ForgetTheFilesThatABundleWasStoredWithout) {
  for (const bool lacks_missing : {false, true}) {
    ASSERT_TRUE(start().add(bundle({1, 2})));
    IngestJournal second = start();
    EXPECT_TRUE(second.take(1).bundled);
    EXPECT_FALSE(second.was_committed(9));
    ASSERT_TRUE(second.commit(9, lacks_missing));
    IngestJournal third = start();
    EXPECT_TRUE(third.was_committed(9));
    EXPECT_TRUE(third.take(1).bundled);
    EXPECT_EQ(third.take(2).bundled.has_value(), !lacks_missing);
    ASSERT_TRUE(third.complete());
    EXPECT_THAT(names(), ::testing::ElementsAre(".lock"));
  }
}

TEST_F(Journals, OfTheLastReleaseAreResumedAndConvertedWhenTheyChange) {
  copy_recorded("journal", "00000000000000ab");
  copy_recorded("bundles", "x.bundles");
  {
    IngestJournal run = start();
    EXPECT_EQ(run.take(0xab).alone.value().run(), "18f7e548c1efbe08f43c236367b1c6dc");
    EXPECT_TRUE(run.was_committed(0x3c858e0d3bb154df));
    ASSERT_TRUE(run.commit(0x88dd4daa85714d5d, false));
    ASSERT_TRUE(run.add(alone(0xab, 7)));
  }
  EXPECT_THAT(names(), ::testing::Contains("x"));
  EXPECT_THAT(names(), ::testing::Not(::testing::Contains("x.bundles")));
  EXPECT_EQ(std::ifstream(directory_ + "/00000000000000ab").get(), 'L');
  EXPECT_TRUE(start().was_committed(0x88dd4daa85714d5d));
}

TEST_F(Journals, ThatCannotBeReadOnlyWarnARunOfOtherFiles) {
  ASSERT_TRUE(start().add(alone(2, 5)));
  std::ofstream(directory_ + "/0000000000000001") << "damaged";
  std::ofstream(directory_ + "/notes.txt") << "not a journal";
  int warnings = 0;
  IngestJournal run(directory_, [&](const std::string&) { ++warnings; });
  ASSERT_TRUE(run.load());
  EXPECT_TRUE(run.take(2).alone);
  EXPECT_TRUE(run.add(alone(2, 9)) && run.complete());
  EXPECT_EQ(warnings, 2);
  EXPECT_THAT(names(), ::testing::ElementsAre(".lock", "0000000000000001", "notes.txt"));
}

TEST_F(Journals, ThatAreDamagedStopARunOfTheirFileUntilTheyExpire) {
  const std::string path = directory_ + "/0000000000000001";
  std::ofstream(path) << "damaged";
  IngestJournal run(directory_, {});
  ASSERT_TRUE(run.load());
  EXPECT_EQ(run.add(alone(1, 10)).error().message, path + " is damaged");
  std::filesystem::last_write_time(
      path, std::filesystem::file_time_type::clock::now() - std::chrono::hours(25));
  start();
  EXPECT_THAT(names(), ::testing::ElementsAre(".lock"));
}

TEST_F(Journals, ThatCannotBeCreatedCostOneWarning) {
  std::ofstream(directory_ + "/file") << "no directory";
  int warnings = 0;
  IngestJournal run(directory_ + "/file/below", [&](const std::string&) { ++warnings; });
  EXPECT_TRUE(run.load() && run.add(alone(1, 1)) && run.add(bundle({2})) && run.commit(9, false));
  EXPECT_TRUE(run.complete());
  EXPECT_EQ(warnings, 1);
  EXPECT_FALSE(run.can_resume());
}

}  // namespace
}  // namespace lynxdb::cli
