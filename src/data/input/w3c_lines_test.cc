// Logs whose columns stand in a comment.
#include "data/input/w3c_lines.h"

#include <gtest/gtest.h>

#include "data/input/shape_testing.h"

namespace lynxdb::input {
namespace {

TEST(W3cLines, HaveTheNamesOfTheComment) {
  EXPECT_EQ(lines_of("#Software: IIS\n#Fields: date time cs-method cs(User-Agent) sc-status\n"
                     "2026-01-05 09:00:00 GET Mozilla/5.0+(X11) 200\n"
                     "#Fields: date time sc-status\n2026-01-05 09:00:01 -\n"),
            "{\"_time\":\"2026-01-05T09:00:00Z\",\"date\":\"2026-01-05\",\"time\":\"09:00:00\","
            "\"cs_method\":\"GET\",\"cs_User_Agent\":\"Mozilla/5.0+(X11)\",\"sc_status\":200}\n"
            "{\"_time\":\"2026-01-05T09:00:01Z\",\"date\":\"2026-01-05\",\"time\":\"09:00:01\"}\n");
}

TEST(W3cLines, MayHaveTabsAndCommas) {
  EXPECT_EQ(lines_of("#Version: 1.0\n#Fields: date time c-ip\n2026-01-05\t09:00:00\t10.0.0.1\n"),
            "{\"_time\":\"2026-01-05T09:00:00Z\",\"date\":\"2026-01-05\",\"time\":\"09:00:00\","
            "\"c_ip\":\"10.0.0.1\"}\n");
  EXPECT_EQ(lines_of("#Fields: date-time,data\n2026-01-05T09:00:00.123Z,\"a, b\"\n"),
            "{\"_time\":\"2026-01-05T09:00:00.123Z\",\"date_time\":\"2026-01-05T09:00:00.123Z\","
            "\"data\":\"a, b\"}\n");
  EXPECT_EQ(lines_of("#separator \\x09\n#fields\tts\tid.orig_h\n1768000000.5\t10.0.0.1\n"),
            "{\"ts\":1768000000.5,\"id.orig_h\":\"10.0.0.1\"}\n");
}

TEST(W3cLines, KeepWhatIsNoRow) {
  EXPECT_EQ(lines_of("#Fields: date time\nstopped by hand today\n"), "stopped by hand today\n");
  EXPECT_EQ(kind_of("# a comment\nwords\n"), Kind::kLines);
}

}  // namespace
}  // namespace lynxdb::input
