// A command's name is searched for when there is something to search, and nothing marks the
// command.
#include "cli/app.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>

#include "cli/command.h"
#include "storage/backup/repository.h"

namespace lynxdb::cli {
namespace {

// Works in a new directory with the file app.log.
class CommandWord : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_NE(::mkdtemp(directory_.data()), nullptr);
    std::filesystem::current_path(directory_);
    make_files({"app.log"});
  }

  void TearDown() override {
    std::filesystem::current_path(before_);
    std::filesystem::remove_all(directory_);
  }

  static void make_files(const std::vector<std::string>& names) {
    for (const std::string& name : names) std::ofstream(name) << "a line\n";
  }

  // A line that begins with "| " has a pipe as its input.
  static bool searches(const std::string& line) {
    const bool is_piped = line.starts_with("| ");
    std::istringstream text(line.substr(is_piped ? 2 : 0));
    const std::vector<std::string> words(std::istream_iterator<std::string>(text), {});
    return searches_for_command_word({.input = is_piped ? InputKind::kData : InputKind::kNone},
                                     words);
  }

  static void expect_searches(std::initializer_list<std::string> lines) {
    for (const std::string& line : lines) EXPECT_TRUE(searches(line)) << line;
  }

  static void expect_commands(std::initializer_list<std::string> lines) {
    for (const std::string& line : lines) EXPECT_FALSE(searches(line)) << line;
  }

 private:
  std::filesystem::path before_ = std::filesystem::current_path();
  std::string directory_ = testing::TempDir() + "command-word-XXXXXX";
};

TEST_F(CommandWord, OfTheListedCommandsIsASearchWithInput) {
  std::vector<std::string> searched;
  for (const Command* command : commands()) {
    const std::string word(command->name);
    expect_commands({word, word + " app.log --help", "| " + word + " -h"});
    if (!searches("| " + word)) {
      expect_commands({word + " app.log"});
      continue;
    }
    searched.push_back(word);
    expect_searches({word + " app.log", word + " -f app.log", "-F raw " + word + " app.log",
                     word + " --since 1h app.log", "| " + word + " --analyze full"});
  }
  EXPECT_THAT(searched, testing::UnorderedElementsAre(
                            "alerts", "apply", "backup", "cache", "dashboards", "definitions",
                            "delete", "deletes", "keys", "lookups", "mcp", "mv", "pipelines",
                            "restore", "shippers", "usage", "verify"));
  expect_searches({"dash app.log", "| dash"});
  expect_commands({"auth app.log", "| auth"});
}

TEST_F(CommandWord, IsTheCommandWithAFlagThatASearchDoesNotTake) {
  expect_commands({"| mcp --stdio", "| shippers --refused", "| usage --index web",
                   "| delete a.b --index=web", "| verify --quick", "verify --find x app.log",
                   "| restore --finish", "apply app.log --dry-run", "| apply --prune"});
}

TEST_F(CommandWord, IsTheCommandWithAFlagThatItDeclares) {
  expect_commands({"| verify --server u", "| --server=u usage", "| alerts -p prod",
                   "| deletes --profile prod", "apply app.log --yes", "| definitions --yes",
                   "| mcp --server u"});
  expect_searches({"| keys --server u", "delete app.log -p prod", "| mcp -p prod", "| mv --yes"});
}

TEST_F(CommandWord, IsTheCommandWithAnOperandThatIsNoPath) {
  expect_commands({"| keys list", "| alerts silences", "| deletes del_1", "| pipelines list",
                   "| delete user=42", "lookups put app.log", "| dashboards show web app.log",
                   "dashboards show web -f app.log", "| definitions undo alert a",
                   "| apply rules"});
}

TEST_F(CommandWord, IsTheCommandWithAnActionEvenIfAFileHasThatName) {
  make_files({"list", "clear", "test", "rules.yaml"});
  expect_commands({"alerts list", "mv list", "backup list app.log", "cache clear", "lookups list",
                   "dashboards list", "definitions list", "auth list", "alerts test rules.yaml",
                   "pipelines test rules.yaml app.log"});
  expect_searches({"keys list", "pipelines list", "pipelines test", "pipelines test app.log"});
}

TEST_F(CommandWord, IsTheCommandWithAPathThatItOwns) {
  std::filesystem::create_directory("backups");
  std::filesystem::create_directory("empty");
  make_files({"rules.yaml", "backups/" + std::string(backup::kRepositoryMarker)});
  expect_commands({"| apply rules.yaml", "apply empty", "apply missing.yaml", "| restore backups",
                   "restore s3://bucket/a", "restore ./missing", "restore empty --config c.yaml"});
  expect_searches({"restore empty", "alerts rules.yaml", "alerts s3://bucket/a",
                   "apply missing.log", "usage missing.log"});
}

TEST_F(CommandWord, BeforeTwoDashesIsASearchOnlyWithInputAndAPath) {
  expect_commands({"apply -- .", "| cache -- clear", "| deletes -- del_1"});
  expect_searches({"| usage -- app.log", "| apply -- ."});
}

TEST_F(CommandWord, MayBeOneOfTheFilesOfAGlob) {
  expect_commands({"-f app.log cache error"});
  make_files({"cache"});
  expect_searches({"-f app.log cache error"});
}

}  // namespace
}  // namespace lynxdb::cli
