// outputlookup replaces, appends and merges as documented, and a write that fails changes nothing.
#include "query/lookups/directory.h"

#include <gmock/gmock.h>

#include <filesystem>
#include <thread>

#include "query/execution/testing/batch_source.h"
#include "query/lookups/testing.h"
#include "query/spl2/parser.h"

namespace lynxdb::lookups {
namespace {

using base::testing::outcome_of;
using ::testing::HasSubstr;

struct TableDirectory : testing::TemporaryDirectory {
  // Writes the rows of `csv`, each in a batch of its own.
  Result<> output(const std::string& arguments, const std::string& csv,
                  bool is_cancelled = false) const {
    const auto parsed = std::get<spl2::Query>(spl2::parse("| outputlookup " + arguments));
    const spl2::Command& command = parsed.main->commands.back();
    std::vector<event::EventBatch> batches;
    WrittenRows rows{
        .open = [&] { return std::make_shared<query::testing::BatchSource>(batches); }};
    for (const event::EventBatch& block : TRY(testing::blocks_of(**testing::csv_table(csv)))) {
      add_column_names(block, rows.columns);
      for (std::size_t row = 0; row < block.rows(); ++row) batches.push_back(block.slice(row, 1));
    }
    rows.count = batches.size();
    testing::TestQuery query;
    if (is_cancelled) query.execution.cancellation.cancel();
    const auto writer = directory_writer(path);
    TRY(writer->check(command));
    return writer->write_table(std::get<spl2::OutputLookupCommand>(command.node), rows,
                               query.execution);
  }
  std::string input(const std::string& name, std::size_t memory_bytes = 1'000'000) const {
    testing::TestQuery query(memory_bytes);
    return testing::table_text(directory_tables(path, "")->open(name, query.execution));
  }
  std::vector<std::string> files() const {
    std::vector<std::string> names;
    for (const auto& file : std::filesystem::directory_iterator(path))
      names.push_back(file.path().filename());
    return names;
  }
};

TEST(TableDirectory, WritesTheNextVersionAsItsOptionsSay) {
  struct Case {
    std::string arguments;
    std::string rows;
    std::string expected;
  };
  const std::string old = "k|v / 1 10 / 2 20 / 1 11 / null 30";
  const Case cases[] = {{"t", "a,_raw\n5,x\n", "a / 5"},
                        {"max=2 t", "a\n5\n6\n7\n", "a / 5 / 6"},
                        {"append=true t", "v,k\n40,4\n", old + " / 4 40"},
                        {"append=true t", "w\n7\n",
                         "k|v|w / 1 10 null / 2 20 null / 1 11 null / null 30 null / null null 7"},
                        {"append=true key_field=k t", "k,v\n3,31\n1,12\n,40\n1,13\n3,32\n",
                         "k|v / 1 13 / 2 20 / null 30 / 3 32 / null 40"},
                        {"append=true key_field=k t", "v\n40\n", old + " / null 40"},
                        {"t", "", "k|v"},
                        {"append=true t", "", old},
                        {"override_if_empty=false t", "", old},
                        {"new", "", ""},
                        {"create_empty=false new", "", "no table"},
                        {"append=true new.csv.gz", "a\n5\n", "a / 5"}};
  for (const Case& each : cases) {
    const TableDirectory directory;
    directory.write("t.csv", "k,v\n1,10\n2,20\n1,11\n,30\n");
    EXPECT_EQ(outcome_of(directory.output(each.arguments, each.rows)), "ok");
    const std::string table = each.arguments.substr(each.arguments.rfind(' ') + 1);
    EXPECT_EQ(directory.input(table), each.expected) << each.rows;
  }
}

TEST(TableDirectory, AFailedWriteLeavesTheTableAndNoOtherFile) {
  const TableDirectory directory;
  directory.write("t.csv", "a\n1\n");
  std::string wide = "c0";
  for (std::size_t i = 1; i < kColumnsMax; ++i) wide += ",c" + std::to_string(i);
  EXPECT_THAT(outcome_of(directory.output("append=true t", wide + "\n1\n")),
              HasSubstr("at most 1000 columns"));
  EXPECT_THAT(outcome_of(directory.output("t", "_raw\nx\n")), HasSubstr("no column"));
  EXPECT_THAT(outcome_of(directory.output("t", "a\n2\n", true)), HasSubstr("cancelled"));
  for (const std::string name : {"sub/t", "t t"}) {
    EXPECT_THAT(outcome_of(directory.output('"' + name + '"', "a\n2\n")), HasSubstr("table name"));
    EXPECT_THAT(directory.input(name), HasSubstr("table name"));
  }
  EXPECT_THAT(outcome_of(directory_writer(directory.path)
                             ->check({.node = spl2::CollectCommand{}, .name = "collect"})),
              HasSubstr("on a server"));
  EXPECT_EQ(directory.input("t"), "a / 1");

  directory.write("t.csv", "a\n1,2\n");
  EXPECT_THAT(outcome_of(directory.output("append=true t", "a\n2\n")), HasSubstr("line 2"));
  EXPECT_THAT(directory.files(), ::testing::ElementsAre("t.csv"));
}

TEST(TableDirectory, KeepsAFilesCompressionAndPermissions) {
  namespace fs = std::filesystem;
  const TableDirectory directory;
  const std::string text(2000, 'x');
  ASSERT_TRUE(directory.output("t.csv.gz", "a\n" + text));
  const std::string file = directory.path + "/t.csv.gz";
  fs::permissions(file, fs::perms::owner_read | fs::perms::owner_write);
  ASSERT_TRUE(directory.output("append=true t", "a\n2\n"));
  EXPECT_EQ(directory.input("t"), "a / \"" + text + "\" / 2");
  EXPECT_LT(fs::file_size(file), 200U);
  EXPECT_EQ(fs::status(file).permissions(), fs::perms::owner_read | fs::perms::owner_write);
  EXPECT_THAT(directory.input("t", 1000), ::testing::StartsWith("out_of_budget"));

  // A file without the ending can be read, but is neither listed nor overwritten.
  const std::string bare = directory.write("notes", "a\r1\r");
  EXPECT_EQ(directory.input("notes"), "a / 1");
  EXPECT_THAT(directory_tables(directory.path, "")->names(), ::testing::ElementsAre("t"));
  ASSERT_TRUE(directory.output("notes", "b\n22\n"));
  EXPECT_EQ(directory.input("notes"), "b / 22");
  EXPECT_EQ(fs::file_size(bare), 4U);
}

TEST(TableDirectory, ConcurrentAppendsLoseNoRow) {
  const TableDirectory directory;
  const auto append = [&] {
    for (int i = 0; i < 5; ++i) EXPECT_TRUE(directory.output("append=true t", "a\n1"));
  };
  std::thread other(append);
  append();
  other.join();
  EXPECT_EQ(std::ranges::count(directory.input("t"), '1'), 10);
}

}  // namespace
}  // namespace lynxdb::lookups
