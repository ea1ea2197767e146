// What scalar functions give: the usual case, its corners, null, wrong types and lists, on
// typed, mixed and null-ridden columns alike.
#include "query/expression/functions/function.h"

#include <arpa/inet.h>

#include <cmath>
#include <random>

#include "query/expression/functions/testing.h"

namespace lynxdb::query::function_tests {
namespace {

using event::Value;
using ::testing::HasSubstr;

TEST(If, TakesTheSecondUnlessTheConditionIsTrue) {
  expect_results({{"if(i > 40, \"hi\", \"lo\")", "\"hi\""},
                  {"if(i > 50, \"hi\", \"lo\")", "\"lo\""},
                  {"if(missing > 1, \"hi\", \"lo\")", "\"lo\""},
                  {"if(i, f, s)", "2.5"},
                  {"if(empty, 1, missing)", "null"},
                  {"if(yes, missing, 1)", "null"}},
                 row());
}

TEST(Case, TakesTheFirstTrueCondition) {
  expect_results({{"case(i < 10, \"a\", i < 50, \"b\", true, \"c\")", "\"b\""},
                  {"case(i < 10, \"a\", i < 20, \"b\")", "null"},
                  {"case(i < 10, \"a\", f)", "2.5"},
                  {"case(missing, 1, 2)", "2"},
                  {"case(i > 1, missing, 2)", "null"}},
                 row());
}

TEST(Case, MayHaveMoreBranchesThanAByteCounts) {
  std::string text = "case(";
  for (int i = 0; i < 300; ++i)
    text += "x = " + std::to_string(i) + ", " + std::to_string(i * 10) + ", ";
  text += "-1)";
  const ExpressionPtr expression = compiled(text);
  event::EventBatch batch(4);
  batch.set("x", event::Column::ints({0, 130, 299, 300}));
  const event::ColumnPtr result = expression->evaluate(batch);
  EXPECT_EQ(
      json(result->view(0)) + json(result->view(1)) + json(result->view(2)) + json(result->view(3)),
      "013002990-1");
}

TEST(Floor, AndCeilOfAColumnAreRightAtHalvesAndBeyond51Bits) {
  const auto small = event::Column::floats({-2.5, -1.5, -1, -1e-300, -0.0, 0.5, 1.5, 2.000001});
  EXPECT_EQ(results_of("floor(x)", small), "-3 -2 -1 -1 0 0 1 2 ");
  EXPECT_EQ(results_of("ceil(x)", small), "-2 -1 -1 0 0 1 2 3 ");
  for (const double x : {0x1p51 - 0.25, 0x1p51 + 0.5, -0x1p51 - 0.5, -0x1.8p53, 0x1p62})
    EXPECT_EQ(results_of("floor(x)", event::Column::floats({x})),
              std::to_string(static_cast<std::int64_t>(std::floor(x))) + " ");
}

TEST(Coalesce, TakesTheFirstThatIsNotNull) {
  expect_results({{"coalesce(missing, absent, i)", "42"},
                  {"coalesce(empty, i)", "\"\""},
                  {"coalesce(missing)", "null"},
                  {"coalesce(missing, 1.5)", "1.5"}},
                 row());
}

TEST(NullFunctions, TestAndMakeNulls) {
  expect_results({{"nullif(i, 42)", "null"},
                  {"nullif(i, 1)", "42"},
                  {"nullif(missing, 1)", "null"},
                  {"nullif(i, \"42\")", "null"},
                  {"null()", "null"},
                  {"isnull(missing)", "true"},
                  {"isnull(empty)", "false"},
                  {"isnotnull(i)", "true"},
                  {"isnotnull(missing)", "false"}},
                 row());
}

TEST(ToNumber, ReadsNumbersInAnyBase) {
  expect_results({{"tonumber(num)", "12.5"},
                  {"tonumber(\" +7 \")", "7"},
                  {"tonumber(s)", "null"},
                  {"tonumber(hex, 16)", "255"},
                  {"tonumber(\"-101\", 2)", "-5"},
                  {"tonumber(hex, 10)", "null"},
                  {"tonumber(\"zz\", 36)", "1295"},
                  {"tonumber(hex, 8)", "null"},
                  {"tonumber(yes)", "1"},
                  {"tonumber(i)", "42"},
                  {"tonumber(missing)", "null"},
                  {"tonumber(empty)", "null"},
                  {"tonumber(\"0x1f\")", "null"},
                  {"tonumber(\"0x1f\", 16)", "31"},
                  {"tonumber(\"inf\")", "null"},
                  {"tonumber(l)", "[10,9]"},
                  {"tonumber(iso)", "null"},
                  {"tonumber(\"8000000000000000\", 16)", "9223372036854775808"},
                  {"tonumber(\"-8000000000000000\", 16)", "-9223372036854775808"}},
                 row());
}

TEST(ToString, GivesTheTextForm) {
  expect_results({{"tostring(i)", "\"42\""},
                  {"tostring(f)", "\"2.5\""},
                  {"tostring(yes)", "\"true\""},
                  {"tostring(t)", "\"2026-01-15T10:30:00.123456789Z\""},
                  {"tostring(missing)", "null"},
                  {"tostring(one)", "\"Solo\""},
                  {"tostring(n)", "\"[1,-2.5,\\\"x\\\"]\""},
                  {"tostring(3.0)", "\"3\""}},
                 row());
}

TEST(ToBool, TakesNumbersAndNames) {
  expect_results({{"tobool(\"TRUE\")", "true"},
                  {"tobool(\"false\")", "false"},
                  {"tobool(0)", "false"},
                  {"tobool(i)", "true"},
                  {"tobool(\"0\")", "false"},
                  {"tobool(s)", "null"},
                  {"tobool(missing)", "null"},
                  {"tobool(yes)", "true"}},
                 row());
}

TEST(TypeTests, AreNeverNull) {
  expect_results({{"isnum(i)", "true"},
                  {"isnum(f)", "true"},
                  {"isnum(num)", "false"},
                  {"isnum(missing)", "false"},
                  {"isint(i)", "true"},
                  {"isint(f)", "false"},
                  {"isint(missing)", "false"},
                  {"isstr(s)", "true"},
                  {"isstr(i)", "false"},
                  {"isstr(missing)", "false"},
                  {"isbool(yes)", "true"},
                  {"isbool(i)", "false"},
                  {"isbool(missing)", "false"},
                  {"ismv(l)", "true"},
                  {"ismv(i)", "false"},
                  {"ismv(missing)", "false"}},
                 row());
}

TEST(TypeOf, NamesTheType) {
  expect_results({{"typeof(i)", "\"int\""},
                  {"typeof(f)", "\"float\""},
                  {"typeof(s)", "\"string\""},
                  {"typeof(yes)", "\"bool\""},
                  {"typeof(t)", "\"timestamp\""},
                  {"typeof(l)", "\"list\""},
                  {"typeof(missing)", "\"null\""}},
                 row());
}

TEST(Rounding, KeepsWholeResultsAsInts) {
  expect_results({{"abs(neg)", "7"},
                  {"abs(nf)", "2.5"},
                  {"abs(num)", "12.5"},
                  {"abs(s)", "null"},
                  {"abs(missing)", "null"},
                  {"typeof(abs(least))", "\"float\""},
                  {"abs(n)", "[1,2.5]"},
                  {"ceil(f)", "3"},
                  {"ceil(nf)", "-2"},
                  {"ceiling(f)", "3"},
                  {"ceil(missing)", "null"},
                  {"ceiling(s)", "null"},
                  {"floor(f)", "2"},
                  {"floor(nf)", "-3"},
                  {"floor(i)", "42"},
                  {"floor(missing)", "null"},
                  {"typeof(floor(f))", "\"int\""},
                  {"typeof(floor(huge))", "\"float\""},
                  {"round(f)", "3"},
                  {"round(nf)", "-3"},
                  {"round(2.4999)", "2"},
                  {"round(3.14159, 2)", "3.14"},
                  {"round(1250, -2)", "1300"},
                  {"round(-1250, -2)", "-1300"},
                  {"round(1234.5, -2)", "1200"},
                  {"typeof(round(f))", "\"int\""},
                  {"typeof(round(i, 1))", "\"float\""},
                  {"round(missing)", "null"},
                  {"round(f, missing)", "null"},
                  {"round(s)", "null"},
                  {"round(most, -30)", "0"},
                  {"typeof(round(most, -1))", "\"float\""},
                  {"round(f, 400)", "2.5"},
                  {"round(yes)", "1"},
                  // As their texts say, whatever binary makes of them.
                  {"round(1.005, 2)", "1.01"},
                  {"round(2.675, 2)", "2.68"},
                  {"round(-1.005, 2)", "-1.01"},
                  {"round(1.0049999999999999, 2)", "1.01"},  // The same number as 1.005.
                  {"round(0.285, 2)", "0.29"},
                  {"round(1.115, 2)", "1.12"},
                  {"round(8.345, 2)", "8.35"},
                  {"round(0.5, 0)", "1"},
                  {"round(9.995, 2)", "10"},
                  {"round(99.95, 1)", "100"},
                  {"round(0.05, 1)", "0.1"},
                  {"round(0.04, 1)", "0"},
                  {"round(0.004, 1)", "0"},
                  {"round(5e-9, 8)", "1e-08"},
                  {"round(4503599627370.4985, 3)", "4503599627370.498"},
                  {"round(1e300, 5)", "1e+300"},
                  {"round(123456789012345680000, -5)", "123456789012345700352"},
                  {"round(1e23, -2)", "1e+23"},
                  {"round(5e22, -23)", "1e+23"},
                  {"round(1234.5678, 30)", "1234.5678"}},
                 row());
}

TEST(Powers, GiveNullOutsideTheirDomain) {
  expect_results({{"sqrt(16)", "4"},
                  {"sqrt(neg)", "null"},
                  {"sqrt(missing)", "null"},
                  {"exp(0)", "1"},
                  {"exp(1e6)", "null"},
                  {"exp(s)", "null"},
                  {"ln(1)", "0"},
                  {"ln(0)", "null"},
                  {"ln(neg)", "null"},
                  {"log(1000)", "3"},
                  {"log(8, 2)", "3"},
                  {"log(0)", "null"},
                  {"log(8, 1)", "null"},
                  {"log(8, -2)", "null"},
                  {"log(missing)", "null"},
                  {"round(log(81, 3), 6)", "4"},
                  {"pow(2, 10)", "1024"},
                  {"pow(f, 2)", "6.25"},
                  {"pow(-8, 0.5)", "null"},
                  {"pow(0, -1)", "null"},
                  {"pow(missing, 2)", "null"},
                  {"pow(2, missing)", "null"},
                  {"pow(huge, 2)", "null"}},
                 row());
}

TEST(MaxMin, FollowTheSortOrderAndSkipNulls) {
  expect_results({{"max(i, f, num)", "42"},
                  {"min(i, f, num)", "2.5"},
                  {"max(missing, 3)", "3"},
                  {"min(missing)", "null"},
                  {"max(3, s)", "3"},
                  {"min(\"10\", 9)", "9"},
                  {"max(l)", "\"10\""},
                  {"min(l)", "\"9\""},
                  {"max(yes, 0)", "0"}},
                 row());
}

TEST(TimeFunctions, FormatParseAndFloor) {
  expect_results({{"now()", "\"2026-01-15T10:30:00Z\""},
                  {"time() = now()", "true"},
                  {"typeof(now())", "\"timestamp\""},
                  {"strftime(t, \"%Y-%m-%d %H:%M:%S.%3N\")", "\"2026-01-15 10:30:00.123\""},
                  {"strftime(i, \"%s\")", "\"42\""},
                  {"strftime(iso, \"%F\")", "\"2026-01-15\""},
                  {"strftime(missing, \"%F\")", "null"},
                  {"strftime(t, missing)", "null"},
                  {"strftime(s, \"%F\")", "null"},
                  {"strptime(\"15/01/2026\", \"%d/%m/%Y\")", "\"2026-01-15T00:00:00Z\""},
                  {"strptime(s, \"%F\")", "null"},
                  {"strptime(missing, \"%F\")", "null"},
                  {"time_bucket(t, \"1h\")", "\"2026-01-15T10:00:00Z\""},
                  {"time_bucket(iso, \"1d\")", "\"2026-01-15T00:00:00Z\""},
                  {"time_bucket(1768473000, \"1w\")", "\"2026-01-12T00:00:00Z\""},
                  {"time_bucket(t, \"1mon\")", "\"2026-01-01T00:00:00Z\""},
                  {"time_bucket(missing, \"1h\")", "null"},
                  {"time_bucket(s, \"1h\")", "null"},
                  {"relative_time(t, \"-1d@d\")", "\"2026-01-14T00:00:00Z\""},
                  {"relative_time(missing, \"-1d\")", "null"},
                  {"relative_time(t, s)", "null"},
                  {"relative_time(iso, \"+1h\")", "\"2026-01-15T11:30:00Z\""}},
                 row());
}

TEST(CidrMatch, KnowsBothFamilies) {
  expect_results({{"cidrmatch(\"10.0.0.0/8\", ip)", "true"},
                  {"cidrmatch(\"10.2.0.0/16\", ip)", "false"},
                  {"cidrmatch(\"10.1.2.0/23\", ip)", "true"},
                  {"cidrmatch(\"10.1.3.9/23\", ip)", "true"},
                  {"cidrmatch(\"11.0.0.0/7\", ip)", "true"},
                  {"cidrmatch(\"10.1.2.0/30\", ip)", "true"},
                  {"cidrmatch(\"10.1.2.4/30\", ip)", "false"},
                  {"cidrmatch(\"0.0.0.0/0\", ip)", "true"},
                  {"cidrmatch(\"0.0.0.0/0\", ip6)", "false"},
                  {"cidrmatch(\"2001:db8::/33\", ip6)", "true"},
                  {"cidrmatch(\"2001:db9::/32\", ip6)", "false"},
                  {"cidrmatch(\"10.1.2.3\", ip)", "true"},
                  {"cidrmatch(\"10.0.0.0/8\", s)", "false"},
                  {"cidrmatch(\"10.0.0.0/8\", missing)", "null"},
                  {"cidrmatch(ip, ip)", "true"},
                  {"cidrmatch(s, ip)", "null"},
                  {"cidrmatch(\"10.0.0.0/8\", mvappend(\"x\", ip))", "true"},
                  {"cidrmatch(split(\"10.2.0.0/16,10.1.0.0/16\", \",\"), ip)", "true"},
                  {"cidrmatch(mvappend(\"10.2.0.0/16\", ip), ip)", "true"},
                  {"cidrmatch(mvappend(s, \"10.2.0.0/16\"), ip)", "false"},
                  {"cidrmatch(mvappend(s, s), ip)", "null"},
                  {"cidrmatch(mvappend(ip, ip6), mvappend(s, ip6))", "true"}},
                 row());
}

TEST(CidrMatch, TakesTheAddressesThatInetPtonTakes) {
  const std::vector<std::string> parts = {"0",  "7",  "10", "255", "256", "1000",
                                          "00", "07", "",   " 1",  "1a",  "-1"};
  std::mt19937 random(1);
  std::vector<std::string> addresses(3000);
  std::string wanted;
  for (std::string& address : addresses) {
    for (std::size_t left = random() % 8 == 0 ? random() % 6 : 4; left > 0; --left)
      address += parts[random() % (random() % 4 == 0 ? parts.size() : 4)] + (left > 1 ? "." : "");
    in_addr parsed{};
    wanted +=
        ::inet_pton(AF_INET, address.c_str(), &parsed) == 1 && ntohl(parsed.s_addr) >> 25U == 5
            ? "true "
            : "false ";
  }
  EXPECT_EQ(results_of("cidrmatch(\"10.0.0.0/7\", x)",
                       event::Column::strings({addresses.begin(), addresses.end()}, {})),
            wanted);
}

TEST(Round, TakesHalvesOfAColumnAwayFromZero) {
  EXPECT_EQ(results_of("round(x)", event::Column::floats({0.5, 1.5, 2.5, -0.5, -1.5, -2.5,
                                                          0.49999999999999994, -0.3, 2.51})),
            "1 2 3 -1 -2 -3 0 0 3 ");
  EXPECT_EQ(results_of("round(x)", event::Column::floats({0x1p51 - 0.5, -0x1p51 - 0.5})),
            "2251799813685248 -2251799813685249 ");
}

TEST(Strftime, TellsNeighboursInOneSecondApartOnlyByFractions) {
  const event::ColumnPtr times =
      event::Column::timestamps({61'000'000'000, 60'900'000'000, 60'100'000'000, 1, -1});
  EXPECT_EQ(results_of("strftime(x, \"%M:%S\")", times),
            R"("01:01" "01:00" "01:00" "00:00" "59:59" )");
  EXPECT_EQ(results_of("strftime(x, \"%3N\")", times), R"("000" "900" "100" "000" "999" )");
}

TEST(Lists, AreCountedJoinedAndCut) {
  expect_results({{"mvcount(l)", "5"},
                  {"mvcount(i)", "1"},
                  {"mvcount(missing)", "0"},
                  {"mvjoin(l, \",\")", "\"b,a,b,10,9\""},
                  {"mvjoin(n, \"-\")", "\"1--2.5-x\""},
                  {"mvjoin(i, \",\")", "\"42\""},
                  {"mvjoin(missing, \",\")", "null"},
                  {"mvdedup(l)", "[\"b\",\"a\",\"10\",\"9\"]"},
                  {"mvdedup(i)", "42"},
                  {"mvdedup(missing)", "null"},
                  {"mvappend(i, l, missing)", "[42,\"b\",\"a\",\"b\",\"10\",\"9\"]"},
                  {"mvappend(missing)", "null"},
                  {"mvappend(1, \"a\")", "[1,\"a\"]"},
                  {"mvindex(l, 0)", "\"b\""},
                  {"mvindex(l, -1)", "\"9\""},
                  {"mvindex(l, 5)", "null"},
                  {"mvindex(l, -6)", "null"},
                  {"mvindex(l, 1, 2)", "[\"a\",\"b\"]"},
                  {"mvindex(l, -2, -1)", "[\"10\",\"9\"]"},
                  {"mvindex(l, 3, 1)", "null"},
                  {"mvindex(l, 3, 99)", "[\"10\",\"9\"]"},
                  {"mvindex(i, 0)", "42"},
                  {"mvindex(missing, 0)", "null"},
                  {"mvindex(l, s)", "null"},
                  {"mvindex(l, most)", "null"},
                  {"mvindex(l, least)", "null"},
                  {"mvindex(l, least, most)", "[\"b\",\"a\",\"b\",\"10\",\"9\"]"},
                  {"mvfind(l, \"^1\")", "3"},
                  {"mvfind(l, \"zz\")", "null"},
                  {"mvfind(missing, \"a\")", "null"},
                  {"mvfind(i, \"4\")", "0"},
                  {"mvsort(l)", "[\"9\",\"10\",\"a\",\"b\",\"b\"]"},
                  {"mvsort(n)", "[-2.5,1,\"x\"]"},
                  {"mvsort(i)", "42"},
                  {"mvsort(missing)", "null"}},
                 row());
}

TEST(Functions, RefuseLiteralsThatCannotWork) {
  EXPECT_THAT(refusal("cidrmatch(\"10.0.0.0/33\", ip)"), HasSubstr("network"));
  EXPECT_THAT(refusal("replace(s, \"(\", \"\")"), HasSubstr("regex"));
  EXPECT_THAT(refusal("time_bucket(t, \"5 parsecs\")"), HasSubstr("span"));
  EXPECT_THAT(refusal("relative_time(t, \"yesterday-ish\")"), HasSubstr("yesterday-ish"));
  EXPECT_THAT(refusal("json_extract(j, \"a[\")"), HasSubstr("path"));
  EXPECT_THAT(refusal("json_object(\"a\")"), HasSubstr("pairs"));
  EXPECT_THAT(refusal("substr(s)"), HasSubstr("argument"));
  EXPECT_THAT(refusal("mvfind(l, \"(\")"), HasSubstr("regex"));
}

TEST(Functions, OfDictionaryColumnsStayDictionaries) {
  event::EventBatch batch(3);
  batch.set("s", event::Column::dictionary({1, 0, 1}, event::Column::strings({"a", "A"}, {})));
  const event::ColumnPtr lower = compiled("lower(s)")->evaluate(batch);
  EXPECT_EQ(lower->kind(), event::Kind::kDictionary);
  EXPECT_EQ(lower->dictionary()->size(), 1U);
  EXPECT_EQ(lower->value(0), Value::string("a"));
}

}  // namespace
}  // namespace lynxdb::query::function_tests
