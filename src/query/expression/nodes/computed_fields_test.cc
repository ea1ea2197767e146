// `_error`, `_service` and `_message` do not depend on how a column is kept, and read only the
// fields that they declare. tests/query/data_computed_fields.test has their meaning in queries.
#include "query/expression/nodes/computed_fields.h"

#include <gmock/gmock.h>

#include "query/expression/nodes/field.h"

namespace lynxdb::query {
namespace {

using event::Column;
using event::EventBatch;
using ::testing::ElementsAre;

std::vector<std::string> computed_texts(const EventBatch& batch, std::string_view name) {
  const event::ColumnPtr column = resolve_field(batch, name);
  std::vector<std::string> texts;
  for (std::size_t row = 0; row < column->size(); ++row)
    texts.push_back(column->is_null(row) ? "null" : event::text(column->view(row)));
  return texts;
}

TEST(ComputedFields, AreTheSameForStringsAndForSmallAndLargeDictionaries) {
  event::NullBitmap last;
  last.set(3);
  const event::ColumnPtr small =
      Column::dictionary({0, 1, 2, 0}, Column::strings({"503", "", R"({"msg":"in"})"}, {}), last);
  const event::ColumnPtr large = Column::dictionary(
      {0, 1, 2, 0}, Column::strings({"503", "", R"({"msg":"in"})", "a", "b"}, {}), last);
  for (const event::ColumnPtr& column : {small, large, event::flatten(small)}) {
    EventBatch batch(4);
    for (const char* name : {"status", "service", "message"}) batch.set(name, column);
    for (const char* name : {"_source", "_raw"})
      batch.set(name, Column::constant(event::Value::string(name), 4));
    EXPECT_THAT(computed_texts(batch, "_error"), ElementsAre("true", "false", "false", "false"));
    EXPECT_THAT(computed_texts(batch, "_service"),
                ElementsAre("503", "_source", R"({"msg":"in"})", "_source"));
    EXPECT_THAT(computed_texts(batch, "_message"), ElementsAre("503", "", "in", "_raw"));
  }
}

TEST(ComputedFields, FillOnlyTheNullsThatNoCommandMade) {
  EventBatch batch(2);
  batch.set("_error", Column::nulls(2));
  EXPECT_THAT(computed_texts(batch, "_error"), ElementsAre("false", "false"));
  batch.set("_error", Column::nulls(2), true);
  EXPECT_THAT(computed_texts(batch, "_error"), ElementsAre("null", "null"));
  batch.replace_fields({{"_error", Column::nulls(2), true, Column::bools({0, 1})}});
  EXPECT_THAT(computed_texts(batch, "_error"), ElementsAre("null", "false"));
}

TEST(ComputedFields, DeclareWhatTheyRead) {
  using ::testing::IsSupersetOf;
  EXPECT_THAT(stored_fields_of("_error"), IsSupersetOf({"_error", "_level", "PRIORITY", "status"}));
  EXPECT_THAT(stored_fields_of("_service"), IsSupersetOf({"_service", "app", "_source"}));
  EXPECT_THAT(stored_fields_of("_message"), IsSupersetOf({"_message", "msg", "_raw"}));
}

TEST(ComputedFields, AreFoundInTextOnlyAsWords) {
  EXPECT_EQ(event::computed_field_in("_error"), "_error");
  EXPECT_EQ(event::computed_field_in("my_service=a OR (`_service`=a)"), "_service");
  EXPECT_EQ(event::computed_field_in("has_error __error__ _messages"), "");
}

}  // namespace
}  // namespace lynxdb::query
