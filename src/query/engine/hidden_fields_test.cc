// Which columns a name hides, and what is left of a row.
#include "query/engine/hidden_fields.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "query/execution/testing/batch_builder.h"

namespace lynxdb::query {
namespace {

TEST(HiddenColumns, AreThoseOfTheNameBelowItAndJsonTextAboveIt) {
  using enum HiddenFields::Effect;
  const HiddenFields hidden(std::vector<std::string>{"user", "items[0].pin", "tok*"});
  for (const char* field : {"user", "user.email", "items.pin", "token", "_raw", "_source.user"})
    EXPECT_EQ(hidden.effect_on(field), kAll) << field;
  for (const char* field : {"User", "username", "items.name", "item", "_time"})
    EXPECT_EQ(hidden.effect_on(field), kNone) << field;
  EXPECT_EQ(hidden.effect_on("items"), kJsonOnly);
  EXPECT_EQ(hidden.effect_on("@message"), kLinesOnly);
  EXPECT_EQ(HiddenFields(std::vector<std::string>{"_source.pin"}).effect_on("pin"), kAll);
  EXPECT_EQ(HiddenFields(std::vector<std::string>()).effect_on("_raw"), kNone);
}

TEST(HiddenColumns, LeaveARowItsOwnLineOnlyIfSomePartHidesNothingInIt) {
  const HiddenFields card(std::vector<std::string>{"card"});
  const HiddenFields nothing(std::vector<std::string>{});
  RowMask second(2, false);
  second.set(1);
  const std::vector<VisibleRows> parts = {{RowMask(2, true), &card}, {second, &nothing}};
  const event::EventBatch shown =
      hide_fields(testing::batch_of_json({R"({"_raw":"paid c1","n":1,"card":"c1"})",
                                          R"({"_raw":"paid c2","n":2,"card":"c2"})"}),
                  parts, true);
  EXPECT_TRUE((*shown.find("card"))->is_null(0));
  EXPECT_EQ((*shown.find("card"))->view(1).as_string(), "c2");
  EXPECT_EQ((*shown.find("_raw"))->view(0).as_string(), R"({"n":1})");
  EXPECT_EQ((*shown.find("_raw"))->view(1).as_string(), "paid c2");
}

TEST(HiddenColumns, IncludeTheSecondNameOfAHitsMemberInThatHitOnly) {
  for (const char* pattern : {"attributes.ssn", "attributes.*", "attributes", "*.ssn"}) {
    SCOPED_TRACE(pattern);
    const HiddenFields hidden(std::vector<std::string>{pattern});
    EXPECT_NE(hidden.effect_on("ssn"), HiddenFields::Effect::kNone);
    const std::vector<VisibleRows> parts = {{RowMask(2, true), &hidden}};
    const event::EventBatch shown =
        hide_fields(testing::batch_of_json({R"({"attributes.ssn":"s1","ssn":"s1","n":1})",
                                            R"({"attributes.ssn":"s3","ssn":"s2","n":2})"}),
                    parts, true);
    EXPECT_EQ((*shown.find("_raw"))->view(0).as_string(), R"({"n":1})");
    EXPECT_EQ((*shown.find("_raw"))->view(1).as_string(), R"({"n":2,"ssn":"s2"})");
  }
  const HiddenFields all(std::vector<std::string>{"attributes"});
  const std::vector<VisibleRows> row = {{RowMask(1, true), &all}};
  const event::EventBatch hit = testing::batch_of_json(
      {R"({"attributes.hostname":"h","host":"h","attributes.line.a":1,"line.a":1})"});
  EXPECT_EQ(hide_fields(hit, row, false).field_count(), 0U);
  for (const char* pattern : {"attributes.ssn", "message", "_source"})
    EXPECT_EQ(HiddenFields(std::vector<std::string>{pattern}).effect_on("n"),
              HiddenFields::Effect::kNone)
        << pattern;
}

TEST(HiddenColumns, IncludeTheCopiesOfOverriddenValues) {
  const HiddenFields hidden(std::vector<std::string>{"user", "ten*"});
  for (const char* copy : {"otel.resource.user.email", "otel.scope.attributes.user", "ddtags.user",
                           "label.tenant", "user_extracted", "user_extracted_extracted"})
    EXPECT_EQ(hidden.effect_on(copy), HiddenFields::Effect::kAll) << copy;
  for (const char* other : {"otel.resource.env", "resource.user", "label.user"})
    EXPECT_EQ(hidden.effect_on(other), HiddenFields::Effect::kNone) << other;
}

TEST(HiddenColumns, IncludeABuiltInFieldWhereItIsACopy) {
  const auto shows = [](const char* pattern, const char* field, const char* row) {
    const HiddenFields hidden(std::vector<std::string>{pattern});
    const std::vector<VisibleRows> parts = {{RowMask(1, true), &hidden}};
    return hide_fields(testing::batch_of_json({row}), parts, false).find(field) != nullptr;
  };
  EXPECT_FALSE(shows("hostname", "host", R"({"hostname":"h","host":"h"})"));
  EXPECT_FALSE(shows("hostname", "host", R"({"hostname":["h"],"host":"h"})"));
  EXPECT_FALSE(shows("Comp*", "host", R"({"Computer":"h","host":"h"})"));
  EXPECT_FALSE(shows("MACHINE-name", "host", R"({"MACHINE-name":"h","host":"h"})"));
  for (const char* pattern : {"MACH*", "*-name", "M*E-*"})
    EXPECT_FALSE(shows(pattern, "host", R"({"MACHINE-name":"h","host":"h"})")) << pattern;
  for (const char* pattern : {"attributes", "attr*", "attributes.COMP*", "*.COMPUTER"})
    EXPECT_FALSE(shows(pattern, "host", R"({"attributes.COMPUTER":"h","host":"h"})")) << pattern;
  EXPECT_TRUE(shows("mach*", "host", R"({"MACHINE-name":"h","host":"h"})"));
  EXPECT_TRUE(shows("MACH*", "host", R"({"MACHINE-id":"h","host":"h"})"));
  EXPECT_FALSE(HiddenFields(std::vector<std::string>{"card*"}).has_first_names());
  EXPECT_FALSE(shows("log*", "_source", R"({"logGroup":"g","_source":"g"})"));
  EXPECT_FALSE(shows("EntryType", "level", R"({"EntryType":1,"level":"error"})"));
  EXPECT_FALSE(shows("kubernetes", "host", R"({"kubernetes.host":"h","host":"h"})"));
  EXPECT_FALSE(shows("service.name", "_source", R"({"service.name":"s","_source":"s"})"));
  EXPECT_FALSE(shows("severity_text", "level", R"({"severity_text":"WARN","level":"warn"})"));
  EXPECT_FALSE(shows("severity", "level", R"({"severity":3,"level":"err"})"));
  EXPECT_TRUE(shows("hostname", "host", R"({"hostname":"other","host":"h"})"));
  EXPECT_TRUE(shows("hostname", "host", R"({"host":"h"})"));
  EXPECT_TRUE(shows("severity", "level", R"({"severity":"high","level":"info"})"));
  EXPECT_TRUE(shows("card", "host", R"({"card":"h","host":"h"})"));
  EXPECT_FALSE(HiddenFields(std::vector<std::string>{"card"}).has_first_names());
}

TEST(HiddenColumns, IncludeTheLinesFromWhichAHiddenFieldIsParsed) {
  const HiddenFields hidden(std::vector<std::string>{"card", "client_ip"});
  EXPECT_EQ(hidden.effect_on("line.card"), HiddenFields::Effect::kAll);
  const auto is_shown = [&](const std::string& line) {
    event::EventBatch batch(1);
    batch.set("log", event::Column::constant(event::Value::string(line), 1));
    const std::vector<VisibleRows> parts = {{RowMask(1, true), &hidden}};
    return hide_fields(batch, parts, false).find("log") != nullptr;
  };
  std::string wide = "{";
  for (int i = 0; i < 1000; ++i) wide += "\"f" + std::to_string(i) + "\":1,";
  EXPECT_FALSE(is_shown(wide + R"("card":1})"));
  for (const char* line :
       {"paid card=1", R"({"c\u0061rd":{"n":1}})", R"(<b> paid {"card":1})",
        R"(<3 left {"card":1})", "Jan 15 10:30:00 card=1 a: b", R"({"msg":"paid card=1"})",
        "GET /pay?card=1", "\x1b[1mcard\x1b[0m=1",
        R"(10.0.0.7 - - [15/Jan/2026:10:30:00 +0000] "GET /a HTTP/1.1" 200 512)"})
    EXPECT_FALSE(is_shown(line)) << line;
  for (const char* line : {"the card was declined", "cards=2", R"({"msg":"paid"})", ""})
    EXPECT_TRUE(is_shown(line)) << line;
}

}  // namespace
}  // namespace lynxdb::query
