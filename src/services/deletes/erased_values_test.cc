// A delete's values are what its filter asks for, unless an earlier event still has them.
#include "services/deletes/erased_values.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <tuple>

#include "services/deletes/testing.h"

namespace lynxdb::deletes {
namespace {

ErasedValues values_of_text(const std::string& text) {
  return ErasedValues::of_filter(
             {.index = "main", .text = text, .level = base::kNewestFeatureLevel})
      .value();
}

TEST(ErasedValues, AreRedactedAsWholeValues) {
  const std::tuple<const char*, const char*, const char*> cases[] = {
      {R"(| search user="ann@x.io")", R"(to=ANN@x.io,ann@x.io joann@x.io)",
       "to=[deleted],[deleted] joann@x.io"},
      {"| search id IN (42, 43)", "id=42 OR id=43 OR id=421",
       "id=[deleted] OR id=[deleted] OR id=421"},
      {"| search hunter2", "pw=xhunter2! next", "pw=[deleted] next"},
      {"| search ann", "ann channel", "[deleted] channel"},
      {"| search user=ann*", R"({"user":"annie"})", R"({"user":"[deleted]"})"},
      {R"(| where lower(user)="ann" OR like(mail, "%@x.io"))", "Ann, bob@x.io",
       "[deleted], [deleted]"},
      {R"(| regex card="^4\d{3}$")", "card=4111 or 41112", "card=[deleted] or 41112"},
      {R"(| where user="DOM\\ann")", R"(user="DOM\\ann")", R"(user="[deleted]")"},
      {R"(| search user="jörg😀@x.io")", R"("j\u00f6rg\ud83d\ude00@x.io")", R"("[deleted]")"},
      {R"(| search user="kim@x.io")", R"(a\nkim@x.io "kim@x\\.io" to%3Dkim%40x.io)",
       R"(a\n[deleted] "[deleted]" to%3D[deleted])"},
      {"| search deleted", "deleted [deleted]", "[deleted] [deleted]"},
      {"| search NOT user=ann AND role!=admin AND n>5", "user=ann role=admin n=5",
       "user=ann role=admin n=5"},
      {R"(| search user=* | regex user=".+")", "user=ann", "user=ann"}};
  for (const auto& [filter, text, expected] : cases) {
    const ErasedValues values = values_of_text(filter);
    EXPECT_EQ(values.redact(text), expected) << filter;
    EXPECT_EQ(values.redact(expected), expected) << filter;
  }
}

TEST(ErasedValues, ACommonWordCountsOnlyInItsOwnField) {
  const auto own = [](std::string_view field) { return field == "level"; };
  const auto other = [](std::string_view /*field*/) { return false; };
  EXPECT_TRUE(values_of_text("| search level=debug").is_in("DEBUG", own, false));
  EXPECT_FALSE(values_of_text("| search level=debug").is_in("debug", other, true));
  EXPECT_FALSE(values_of_text("| search level=debug").is_in("debug mode", own, true));
  const ErasedValues both = values_of_text(R"(| search level=debug user="ann@x.io")");
  EXPECT_FALSE(both.is_in("debug", own, false));
  EXPECT_TRUE(both.is_in("debug", own, true));
  EXPECT_TRUE(both.is_in("mail to ann@x.io", other, false));
}

TEST(ErasedValues, SpareWhatAnEarlierEventStillHas) {
  testing::ErasingNode node;
  node.flush({"ann refused", "bob refused"});
  node.flush({"cy refused"});
  const metadata::DeleteFilter filter = node.filter_for("(ann OR cy) refused");
  node.flush({"ann returns"});
  ErasedValues values = ErasedValues::of_filter(filter).value();
  EXPECT_EQ(values.redact("ann cy refused"), "[deleted] [deleted] [deleted]");
  node.outage.is_down = true;
  EXPECT_FALSE(values.drop_surviving({*node.metadata->state(), node.store->erasure().objects()}));
  node.outage.is_down = false;
  ASSERT_TRUE(values.drop_surviving({*node.metadata->state(), *node.objects}));
  EXPECT_EQ(values.redact("ann cy refused"), "[deleted] [deleted] refused");
}

TEST(ErasedValues, ALabelThatCannotBeFoundOrRedactedFailsTheErasure) {
  testing::ErasingNode node;
  const std::string large = "ann " + std::string(50'000, '!');
  node.flush({large});
  const auto failure_of = [&](const ErasedValues::Label& label) {
    const auto values = ErasedValues::of_labels(node.filter_for("ann"), {&label, 1},
                                                {*node.metadata->state(), *node.objects});
    return values ? "" : values.error().message;
  };
  EXPECT_THAT(failure_of({"id", large}), ::testing::EndsWith("to be redacted"));
  EXPECT_THAT(failure_of({"id", std::string(300'000, '7')}), ::testing::EndsWith("searched for"));
  const ErasedValues::Value invalid{.field = "", .regex = "(", .condition = ""};
  EXPECT_FALSE(values_of_text("| search ann").add({&invalid, 1}));
  for (const char* name :
       {"_time", "_index", "index", "earliest", "latest", "a b", "a*", "'\"`\\", ""})
    for (const char* value : {"v1.2/*", "7", "a\"\\\n$x$ `m`", "10.0.0.0/99"})
      EXPECT_EQ(failure_of({name, value}), "") << name << '=' << value;
}

TEST(ErasedValues, ACommonWordIsEnoughOnceTheOtherConditionsAreOnlyQualifiers) {
  for (const bool has_others : {false, true}) {
    testing::ErasingNode node;
    node.flush({"ann"});
    if (has_others) node.flush({"bob"});
    ErasedValues values = ErasedValues::of_filter(node.filter_for("id=ann _index=main")).value();
    ASSERT_TRUE(values.drop_surviving({*node.metadata->state(), *node.objects}));
    EXPECT_EQ(values.is_in("ann", [](auto field) { return field == "id"; }, false), has_others);
  }
}

}  // namespace
}  // namespace lynxdb::deletes
