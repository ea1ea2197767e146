// An event is kept whole or refused, and a line gives the same fields inside any wrapper.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "data/event/parse/parse_testing.h"

namespace lynxdb::event {
namespace {

// `count` members, from `"f0":0` on.
std::string wide_object(int count) {
  std::string object;
  for (int i = 0; i < count; ++i) object += fmt::format("{}\"f{}\":{}", i == 0 ? '{' : ',', i, i);
  return object + '}';
}

ParserOptions options_of_server() {
  ParserOptions options = testing::options_for();
  options.is_for_storage = true;
  options.cells_max = std::size_t{2} << 20U;
  options.oldest_ns = options.oldest_guess_ns = testing::kReceipt - 7 * 86'400'000'000'000;
  return options;
}

TEST(WholeEvents, KeepEveryMemberUpToTheLimit) {
  const ParsedChunk chunk = testing::parse(wide_object(10'000), options_of_server());
  EXPECT_EQ(testing::field(chunk.batch, "f9999"), "9999");
  EXPECT_EQ(chunk.counts.errors, 0U);
}

TEST(WholeEvents, KeepLongLinesNamesAndLabels) {
  const std::string name(1024, 'n');
  const std::string host(4096, 'h');
  const std::string line = fmt::format(R"({{"body":"{}","{}":1,"host":"{}"}})",
                                       std::string(std::size_t{3} << 20U, 'x'), name, host);
  const ParsedChunk chunk = testing::parse(line, options_of_server());
  EXPECT_EQ(testing::field(chunk.batch, name), "1");
  EXPECT_EQ(testing::field(chunk.batch, kHost), '"' + host + '"');
}

TEST(WholeEvents, KeepEveryParameterOfAUrl) {
  std::string line = "GET /a?k=0";
  for (int i = 0; i < 100; ++i) line += fmt::format("&k{0}={0}", i);
  EXPECT_EQ(testing::field_of(line + " k5=own", "k99"), "99");
  EXPECT_EQ(testing::field_of(line + " k5=own", "k5"), "\"own\"");
}

TEST(WholeEvents, AreStoredEvenIfAKeyOrAHostIsTooLongForItsRole) {
  const std::string text(5000, 'x');
  for (const std::string name : {"host", "source"}) {
    const ParsedChunk chunk = testing::parse(
        "{\"" + name + "\":\"" + text + "\",\"" + text + "\":1}\n", options_of_server());
    ASSERT_EQ(chunk.batch.rows(), 1U);
    EXPECT_EQ((*chunk.batch.find("line." + name))->view(0).as_string(), text);
    const ColumnPtr* const label = chunk.batch.find(name == "host" ? kHost : kSource);
    EXPECT_TRUE(label == nullptr || (*label)->is_null(0));
  }
}

TEST(WholeEvents, RefuseOnlyTheEventThatExceedsALimit) {
  ParserOptions options = options_of_server();
  options.format = Format::kJson;
  options.fields_max = 50;
  options.returns_oversized = true;
  for (const std::string& unfit :
       {wide_object(51), R"({"event":"a","fields":{")" + std::string(1025, 'n') + "\":1}}",
        R"({"event":"a","sourcetype":")" + std::string(4097, 's') + "\"}"}) {
    const ParsedChunk chunk =
        testing::parse("{\"n\":0}\nbroken\n" + unfit + "\n{\"n\":3}\nbroken\n", options);
    ASSERT_EQ(chunk.errors.size(), 3U);
    EXPECT_EQ(chunk.errors[1].line, 2U);
    EXPECT_EQ(chunk.errors[1].code, "EVENT_TOO_LARGE");
    // No setting lets the other two in.
    EXPECT_EQ(chunk.oversized, std::vector(unfit == wide_object(51) ? 1U : 0U, unfit));
    EXPECT_EQ(chunk.counts.events, 2U);
    EXPECT_EQ(testing::fields_of(chunk.batch, 1), "n=3");
    EXPECT_EQ(chunk.batch.find("f0"), nullptr);
  }
}

TEST(WholeEvents, AProjectionFindsItsFieldInAnEventOfAnyWidth) {
  ParserOptions options = testing::options_for();
  options.projection = {.all = false, .fields = {"f49999", "_time"}};
  std::string line = wide_object(50'000);
  line.insert(line.size() - 1, R"(,"eventTime":"2026-01-05T00:00:00Z")");
  EXPECT_EQ(testing::field_of(line, "f49999", options), "49999");
  EXPECT_EQ(testing::field_of(line, kTime, options), "\"2026-01-05T00:00:00Z\"");
}

TEST(WholeEvents, AWideEventAfterManyOthersBeginsTheNextBatch) {
  std::string lines;
  for (int i = 0; i < 200'000; ++i) lines += "{\"n\":1}\n";
  lines += wide_object(500) + "\n{\"n\":2}\n";
  const auto [text, owner] = testing::chunk_of(lines);
  EventParser parser(options_of_server());
  const ParsedChunk first = parser.parse(text, owner);
  EXPECT_EQ(first.counts.events, 200'000U);
  EXPECT_EQ(first.counts.errors, 0U);
  EXPECT_EQ(first.batch.find("f0"), nullptr);
  const ParsedChunk second = parser.parse(first.rest, owner, {.is_rest = true});
  EXPECT_EQ(testing::field(second.batch, "f499"), "499");
  EXPECT_EQ(testing::field(second.batch, "n", 1), "2");
}

TEST(WholeEvents, AnArrayWithTooManyNamesForOneBatchMakesSeveral) {
  std::string array;
  for (int i = 0; i < 40'000; ++i)
    array += fmt::format("{}{{\"k{}\":\"v\"}}", i == 0 ? '[' : ',', i);
  ParserOptions options = options_of_server();
  options.format = Format::kJson;
  const auto [text, owner] = testing::chunk_of(array + ']');
  EventParser parser(options);
  std::size_t rows = 0;
  for (std::string_view rest = text; !rest.empty();) {
    const ParsedChunk chunk = parser.parse(rest, owner, {.is_rest = rows > 0});
    ASSERT_EQ(testing::field(chunk.batch, fmt::format("k{}", rows)), "\"v\"");
    rows += chunk.batch.rows();
    rest = chunk.rest;
  }
  EXPECT_EQ(rows, 40'000U);
}

TEST(WholeEvents, AnExpiredGuessIsKeptAsTheOriginalTime) {
  for (const char* line : {"login of amy at 2020-01-01T00:00:00Z", "since=2020-01-01T00:00:00Z",
                           R"({"event":"saved at 2020-01-01T00:00:00Z","fields":{}})"}) {
    const EventBatch batch = testing::parse(line, options_of_server()).batch;
    EXPECT_EQ(testing::field(batch, kTime), "\"2026-01-15T10:30:00Z\"") << line;
    EXPECT_EQ(testing::field(batch, "_original_time"), "\"2020-01-01T00:00:00Z\"") << line;
  }
  EXPECT_EQ(testing::field_of("since=2020-01-01T00:00:00Z ts=2026-01-14T00:00:00Z",
                              "_original_time", options_of_server()),
            "null");
}

TEST(WholeEvents, AWrapperWithoutATimeDoesNotHideThatOfItsLine) {
  EXPECT_EQ(testing::field_of(R"({"stream":"stdout","log":"2020-01-01 00:00:00 INFO old"})", kTime,
                              options_of_server()),
            "\"2020-01-01T00:00:00Z\"");
}

TEST(WholeEvents, AnObjectThatMayBeAnEnvelopeIsReadBothWays) {
  EXPECT_EQ(testing::fields_of(R"({"event":"login","host":"a"})"), R"(event="login")");
  EXPECT_EQ(testing::fields_of(R"({"event":"n=1"})"), R"(event="n=1" n=1)");
  EXPECT_EQ(testing::fields_of(R"({"event":{"n":1}})"), R"(event="{\"n\":1}" n=1)");
  EXPECT_EQ(testing::fields_of(R"({"event":"n=1","fields":{}})"), "n=1");
  EXPECT_EQ(testing::fields_of(R"({"event":"lap","time":"12ms"})"), R"(event="lap" time="12ms")");
  EXPECT_EQ(testing::field_of(R"({"event":"click","index":3})", kIndex), "\"main\"");
}

TEST(WholeEvents, ARecordHasItsFieldsInsideAnyWrapper) {
  struct Case {
    std::string text;
    std::string name;
    std::string value;
  };
  const Case cases[] = {
      {"<Event><System><EventID>4625</EventID></System><EventData><Data Name='User'>bob</Data>"
       "</EventData></Event>",
       "User", "\"bob\""},
      {"2 123456789010 eni-1 10.0.0.1 10.0.0.2 1 22 6 2 42 1768470000 1768470060 ACCEPT OK",
       "dstport", "22"},
      {"Log Name: Security\nEvent ID: 4625\nDescription:\nfailed user=bob", "EventID", "4625"},
      {R"({"textPayload":"failed user=bob"})", "user", "\"bob\""}};
  for (const Case& one : cases) {
    std::string quoted;
    append_json_string(one.text, quoted);
    for (const std::string& line : {R"({"fields":{"a":1},"event":)" + quoted + "}",
                                    R"({"stream":"stdout","log":)" + quoted + "}"})
      EXPECT_EQ(testing::field_of(line, one.name), one.value) << line;
  }
  EXPECT_EQ(testing::field_of("<14>1 - dc1 app - - - " + cases[0].text, "EventID"), "4625");
  EXPECT_EQ(testing::fields_of("<Event user='bob'>saved</Event>"), R"(user="bob")");
}

}  // namespace
}  // namespace lynxdb::event
