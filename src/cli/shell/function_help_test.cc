// Every function and aggregate has help, taken from its own row of the manual.
#include "cli/shell/function_help.h"

#include <gmock/gmock.h>

#include "query/spl2/parser.h"

namespace lynxdb::cli {
namespace {

using ::testing::HasSubstr;

TEST(FunctionHelp, KnowsEveryName) {
  for (const std::string_view name : spl2::function_names())
    EXPECT_THAT(help_on_function(name), HasSubstr(std::string(name)));
  for (const std::string_view name : spl2::aggregate_names())
    EXPECT_THAT(help_on_function(name), HasSubstr("an aggregate")) << name;
}

TEST(FunctionHelp, IsPlainText) {
  EXPECT_EQ(help_on_function("NULLIF"),
            "nullif(a, b): null if they are equal, else a\n"
            "  example: nullif(\"-\", \"-\") = null\n");
  EXPECT_THAT(help_on_function("dc"), HasSubstr("values, exact up to a million; 0"));
  EXPECT_THAT(help_on_function("ifnull"), HasSubstr("coalesce(v, ...)"));
  EXPECT_THAT(help_on_function("p95"), HasSubstr("percN(f)"));
  for (const char* word : {"", "wanted", "`", "f"}) EXPECT_EQ(help_on_function(word), "") << word;
}

}  // namespace
}  // namespace lynxdb::cli
