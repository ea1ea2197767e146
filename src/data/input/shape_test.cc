// What an input is, told by its beginning.
#include "data/input/shape.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lynxdb::input {
namespace {

using ::testing::HasSubstr;

Shape after(std::string_view text) { return *look_at({.text = text}); }

// Whoever follows a log sees its lines at once.
TEST(Shapes, WaitOnlyForWhatMayBeMore) {
  for (const std::string_view text : {"a log\n", "{\"a\":1}\n", "[INFO] x\n"}) {
    EXPECT_FALSE(after(text).more_could_tell) << text;
    EXPECT_TRUE(after(text).is_plain()) << text;
  }
  for (const std::string_view text :
       {"", "{\n", "[\n", "#Software: x\n", "time,user\n", "__CUR", "<Ev"})
    EXPECT_TRUE(after(text).more_could_tell) << text;
}

TEST(Shapes, OfJsonLinesAreLinesButATableMayHaveSomeAsTitles) {
  std::string objects;
  for (int i = 0; i < 20; ++i) objects += "{\"a\":1,\"b\":2}\n";
  EXPECT_EQ(after(objects).kind, Kind::kLines);
  EXPECT_EQ(after("{\"a\":1}\n{\"b\":2}\nname,age,city\namy,31,Rome\nbob,42,Oslo\n").kind,
            Kind::kTable);
}

TEST(Shapes, AreToldToPeople) {
  EXPECT_EQ(description(after("a;b\nx;1,5\ny;2,5\n")),
            "a table with semicolons and decimal commas");
  EXPECT_EQ(description(after("\xff\xfe"
                              "a")),
            "UTF-16, lines");
}

TEST(Shapes, OfFilesWithoutTextSayHowToReadThem) {
  const auto workbook = look_at({.text = std::string("PK\x03\x04") + "........xl/workbook.xml"});
  ASSERT_FALSE(workbook.has_value());
  EXPECT_EQ(workbook.error().message, "this is an Excel workbook (.xlsx), not text");
  EXPECT_THAT(workbook.error().suggestion, HasSubstr("CSV"));
  EXPECT_THAT(look_at({.text = {"ElfFile\0 ", 9}}).error().suggestion, HasSubstr("wevtutil"));
}

TEST(Shapes, MayBeKnownByTheNameOfTheFile) {
  EXPECT_TRUE(names_table("a/b.CSV.gz"));
  EXPECT_FALSE(names_table("csv"));
  const std::string_view people = "name,city\namy,Berlin\n";
  EXPECT_EQ(look_at({.text = people, .is_all = true})->kind, Kind::kLines);
  EXPECT_EQ(look_at({.text = people, .is_all = true, .is_named_table = true})->kind, Kind::kTable);
  // Programs leave out what is empty at the end of a row.
  const std::string_view releases = "version,name,end\n1.1,Buzz,1997-06-05\n14,Forky\n";
  EXPECT_EQ(look_at({.text = releases, .is_all = true})->kind, Kind::kLines);
  EXPECT_EQ(look_at({.text = releases, .is_all = true, .is_named_table = true})->kind,
            Kind::kTable);
  const std::string_view survey = "Nr.;Full Name;Do you like it?\n1;Amy;no\n";
  EXPECT_EQ(look_at({.text = survey, .is_all = true, .is_named_table = true})->kind, Kind::kTable);
  // A comma without quotes.
  const std::string_view notes = "n,note\n1,a\n2,b\n3,c\n4,late, by post\n5,d\n";
  EXPECT_EQ(look_at({.text = notes, .is_all = true})->kind, Kind::kLines);
  EXPECT_EQ(look_at({.text = notes, .is_all = true, .is_named_table = true})->kind, Kind::kTable);
  for (const std::string_view log :
       {"Failed: no host, 5\nFailed: no port, 6\nDone: ok, 7\n", "user=amy,ok,1\nuser=bo,bad,2\n",
        "The job has ended.,1\nThe job has failed.,2\n"})
    EXPECT_EQ(look_at({.text = log, .is_all = true, .is_named_table = true})->kind, Kind::kLines);
  // Without a header.
  const std::string_view templates = "E2\tinit() ok /etc/a\nE3\tchild in state 6\n";
  EXPECT_EQ(look_at({.text = templates, .is_all = true, .is_named_table = true})->kind,
            Kind::kLines);
}

}  // namespace
}  // namespace lynxdb::input
