// What the functions of text give, for any script and for bytes that are no UTF-8.
#include "data/patterns/template.h"
#include "platform/base/hash.h"
#include "query/expression/functions/templates.h"
#include "query/expression/functions/testing.h"

namespace lynxdb::query::function_tests {
namespace {

using event::Value;

TEST(LetterCase, ChangesEveryScriptThatHasOne) {
  expect_results(
      {{"lower(s)", "\"grüße, welt\""},
       {"upper(s)", "\"GRÜßE, WELT\""},
       {"lower(\"ȘƯİȺᲐ𐐀\")", "\"șưiⱥა𐐨\""},
       {"upper(\"șưıⱥἀ𐐨\")", "\"ȘƯIȺἈ𐐀\""},
       {"lower(\"ÄΣЖ\")", "\"äσж\""},
       {"upper(\"äσςж\")", "\"ÄΣΣЖ\""},
       {"upper(i)", "\"42\""},
       {"upper(missing)", "null"},
       {"upper(l)", "[\"B\",\"A\",\"B\",\"10\",\"9\"]"},
       {"lower(\"@AZ[`az{ SIXTEEN BYTES AND MORE: ÄZ THEN ASCII TO THE END Z\")",
        "\"@az[`az{ sixteen bytes and more: äz then ascii to the end z\""},
       {"upper(\"@AZ[`az{ sixteen bytes, then ä\")", "\"@AZ[`AZ{ SIXTEEN BYTES, THEN Ä\""},
       {"len(\"two blocks of sixteen bytes, and ä\")", "34"},
       {"lower(one)", "\"solo\""},
       {"upper(empty)", "\"\""},
       {"len(upper(bad))", "2"}},
      row());
}

TEST(Lower, AndUpperLeaveOverlongFormsOfLettersAlone) {
  expect_results({{"lower(big) = big", "true"}, {"upper(small) = small", "true"}},
                 {{"big", Value::string("\xc1\x81")}, {"small", Value::string("\xc1\xa1")}});
}

TEST(Trim, CutsSpacesOrTheCharactersGiven) {
  expect_results({{"trim(pad)", "\"x y\""},
                  {"ltrim(pad)", "\"x y  \""},
                  {"rtrim(pad)", "\"  x y\""},
                  {"trim(\"xxaxx\", \"x\")", "\"a\""},
                  {"trim(\"äaä\", \"ä\")", "\"a\""},
                  {"trim(missing)", "null"},
                  {"trim(pad, missing)", "null"},
                  {"trim(i)", "\"42\""},
                  {"trim(pad, empty)", "\"  x y  \""},
                  {"ltrim(\"//a/\", \"/\")", "\"a/\""},
                  {"rtrim(one, \"o\")", "\"Sol\""}},
                 row());
}

TEST(Len, CountsCharactersOfTextsThatLieTogetherOrApart) {
  const std::string all = std::string(200, 'a') + "bäc";
  const std::string_view text = all;
  EXPECT_EQ(results_of("len(x)", event::Column::strings({text.substr(0, 3),
                                                         text.substr(3, 197),
                                                         text.substr(200),
                                                         {},
                                                         text.substr(0, 2),
                                                         text},
                                                        {})),
            "3 197 3 0 2 203 ");
}

TEST(Len, CountsCharacters) {
  expect_results({{"len(s)", "11"},
                  {"len(empty)", "0"},
                  {"len(i)", "2"},
                  {"len(missing)", "null"},
                  {"len(l)", "[1,1,1,2,1]"},
                  {"len(\"日本\")", "2"}},
                 row());
}

TEST(Substr, CountsCharactersNearTheBeginningOfLongTexts) {
  const auto texts = event::Column::strings({"abcdefghij", "aäcdefghij", "abcdefgäij", "ab"}, {});
  EXPECT_EQ(results_of("substr(x, 2, 2)", texts), R"("bc" "äc" "bc" "b" )");
  EXPECT_EQ(results_of("substr(x, 7, 2)", texts), R"("gh" "gh" "gä" "" )");
}

TEST(Substr, CountsFromOneOrFromTheEnd) {
  expect_results({{"substr(s, 3, 3)", "\"üße\""},
                  {"substr(s, -4)", "\"Welt\""},
                  {"substr(s, 0, 2)", "\"Gr\""},
                  {"substr(s, 1)", "\"Grüße, Welt\""},
                  {"substr(s, 100)", "\"\""},
                  {"substr(s, -100, 2)", "\"Gr\""},
                  {"substr(s, 2, 0)", "\"\""},
                  {"substr(s, 2, -1)", "\"\""},
                  {"substr(i, 2)", "\"2\""},
                  {"substr(missing, 1)", "null"},
                  {"substr(s, missing)", "null"},
                  {"substr(s, s)", "null"},
                  {"substr(path, 2, 3)", "\"api\""},
                  {"substr(path, most)", "\"\""},
                  {"substr(path, least, most)", "\"/api/v1/users\""},
                  {"substr(l, 1, 1)", "[\"b\",\"a\",\"b\",\"1\",\"9\"]"}},
                 row());
}

TEST(Replace, PutsGroupsInPlaceOfEveryMatch) {
  expect_results({{"replace(path, \"/\", \".\")", "\".api.v1.users\""},
                  {"replace(path, \"v([0-9])\", \"V$1\")", "\"/api/V1/users\""},
                  {"replace(path, \"v([0-9])\", \"V\\1\")", "\"/api/V1/users\""},
                  {"replace(path, \"v(?<n>[0-9])\", \"<${n}>\")", "\"/api/<1>/users\""},
                  {"replace(path, \"zzz\", \"x\")", "\"/api/v1/users\""},
                  {"replace(\"aaa\", \"x*\", \"-\")", "\"-a-a-a-\""},
                  {"replace(missing, \"a\", \"b\")", "null"},
                  {"replace(path, path, \"x\")", "\"x\""},
                  {"replace(path, s . \"(\", \"x\")", "null"},
                  {"replace(i, \"4\", \"5\")", "\"52\""},
                  {"replace(path, \"/\", missing)", "null"},
                  {"replace(l, \"b\", \"c\")", "[\"c\",\"a\",\"c\",\"10\",\"9\"]"},
                  {"replace(\"ü\", \"\", \"-\")", "\"-ü-\""},
                  {"replace(\"a\", \"a\", \"$$1\")", "\"$1\""}},
                 row());
}

TEST(TextConditions, FindParts) {
  expect_results({{"match(path, \"v[0-9]\")", "true"},
                  {"match(path, \"^v\")", "false"},
                  {"match(missing, \"v\")", "null"},
                  {"match(l, \"^1\")", "true"},
                  {"match(i, \"^4\")", "true"},
                  {"match(path, missing)", "null"},
                  {"match(path, mvappend(\"a\", \"b\"))", "null"},
                  {"like(path, mvappend(\"a\", \"b\"))", "null"},
                  {"like(path, l)", "null"},
                  {"like(path, \"/api/%\")", "true"},
                  {"like(path, \"/API/%\")", "false"},
                  {"ilike(path, \"/API/%\")", "true"},
                  {"like(missing, \"%\")", "null"},
                  {"ilike(missing, \"%\")", "null"},
                  {"like(l, \"a\")", "true"},
                  {"startswith(path, \"/api\")", "true"},
                  {"startswith(path, \"api\")", "false"},
                  {"startswith(missing, \"a\")", "null"},
                  {"endswith(path, \"users\")", "true"},
                  {"endswith(path, \"user\")", "false"},
                  {"endswith(l, \"0\")", "true"},
                  {"endswith(missing, \"a\")", "null"},
                  {"contains(path, \"/v1/\")", "true"},
                  {"contains(path, \"V1\")", "false"},
                  {"contains(i, 2)", "true"},
                  {"contains(path, empty)", "true"},
                  {"contains(path, missing)", "null"},
                  {"contains(l, \"z\")", "false"},
                  {"contains(path, path)", "true"}},
                 row());
}

TEST(Split, MakesLists) {
  expect_results({{"split(path, \"/\")", "[\"\",\"api\",\"v1\",\"users\"]"},
                  {"split(\"aüb\", \"\")", "[\"a\",\"ü\",\"b\"]"},
                  {"split(missing, \"/\")", "null"},
                  {"split(\"a::b\", \"::\")", "[\"a\",\"b\"]"},
                  {"split(path, missing)", "null"},
                  {"split(i, 2)", "[\"4\",\"\"]"},
                  {"mvcount(split(path, \"x\"))", "1"}},
                 row());
}

TEST(Split, GivesOnePartAsTheListDoes) {
  std::vector<std::string_view> all = {"", "/", "a", "a/b", "/a//b/", "ü/ö/ä"};
  const event::ColumnPtr strings = event::Column::strings(all, {});
  const std::vector<std::uint32_t> rows = {0, 1, event::kNoRow, 2, 3, 4, 5};
  for (const event::ColumnPtr& column :
       {event::take(strings, rows), event::Column::dictionary({5, 4, 3, 2, 1, 0, 3}, strings),
        event::Column::mixed(
            {texts({"a/b", "", "c"}), Value::integer(7), Value(), texts({"x/y"})})}) {
    for (int index = -6; index <= 6; ++index) {
      const std::string rest = ", " + std::to_string(index) + ")";
      EXPECT_EQ(results_of("mvindex(split(x, \"/\")" + rest, column),
                results_of("mvindex(coalesce(split(x, \"/\"), missing)" + rest, column))
          << index;
    }
  }
}

TEST(Concatenation, JoinsColumnsOfStrings) {
  const event::ColumnPtr strings = event::Column::strings({"a", "", "größe"}, {});
  const std::vector<std::uint32_t> rows = {2, event::kNoRow, 1, 0};
  EXPECT_EQ(results_of("x . \"-\" . x", event::take(strings, rows)),
            "\"größe-größe\" null \"-\" \"a-a\" ");
}

TEST(Concatenation, JoinsFewIntsAsItJoinsEachRow) {
  event::ColumnBuilder ints;
  std::string wanted;
  for (std::int64_t row = 0; row < 400; ++row) {
    const std::int64_t number = row % 5 * 6 - 1;
    ints.append(row % 7 == 0 ? event::ValueView() : event::ValueView::integer(number));
    wanted +=
        row % 7 == 0 ? "null " : '"' + std::to_string(number) + std::to_string(number % 2) + "\" ";
  }
  EXPECT_EQ(results_of("tostring(x) . (x % 2)", ints.finish()), wanted);
}

TEST(TemplatesOfAColumn, AreThoseOfEachTextAlthoughTheyAreRemembered) {
  const std::array pieces = {" ", " ", "#", "##", "####", "x",          "ssh#", "#x#f",
                             ":", ".", "-", ",",  "ms",   " ##:##:## ", "Jan ", "/"};
  const auto memo = hold_template_memo();
  for (std::uint64_t batch = 0; batch < 30; ++batch) {
    event::ColumnBuilder texts;
    for (std::uint64_t row = 1; row <= 2000; ++row) {  // Each shape occurs twice.
      std::string text;
      for (std::uint64_t n = base::mix64(row % 1000 + 1) >> 40U; n != 0; n /= pieces.size())
        text += pieces.at(n % pieces.size());
      std::uint64_t draw = batch * 2000 + row;
      for (char& c : text)
        if (c == '#') c = "0129"[(draw = base::mix64(draw)) % 4];
      texts.append_string(text);
    }
    const event::ColumnPtr column = texts.finish();
    const event::ColumnPtr templates = templates_of(*column);
    for (std::size_t row = 0; row < column->size(); ++row)
      ASSERT_EQ(templates->view(row).as_string(),
                patterns::template_of(column->view(row).as_string()));
  }
}

}  // namespace
}  // namespace lynxdb::query::function_tests
