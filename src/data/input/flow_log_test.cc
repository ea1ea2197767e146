// Flow logs of AWS, with a header and without.
#include "data/input/flow_log.h"

#include <gtest/gtest.h>

#include "data/input/shape_testing.h"

namespace lynxdb::input {
namespace {

constexpr std::string_view kHeader =
    "version account-id interface-id srcaddr dstaddr srcport dstport protocol packets bytes start "
    "end action log-status\n";
constexpr std::string_view kLine =
    "2 123456789010 eni-12 172.31.16.139 172.31.16.21 20641 22 6 20 4249 1418530010 1418530070 "
    "ACCEPT OK\n";
constexpr std::string_view kEvent =
    "{\"_time\":\"1418530010\",\"version\":2,\"account_id\":123456789010,\"interface_id\":\"eni-"
    "12\","
    "\"srcaddr\":\"172.31.16.139\",\"dstaddr\":\"172.31.16.21\",\"srcport\":20641,\"dstport\":22,"
    "\"protocol\":6,\"packets\":20,\"bytes\":4249,\"start\":1418530010,\"end\":1418530070,"
    "\"action\":\"ACCEPT\",\"log_status\":\"OK\"}\n";

TEST(FlowLog, HasTheSameFieldsWithoutAHeader) {
  EXPECT_EQ(kind_of(kLine), Kind::kFlowLog);
  EXPECT_EQ(lines_of(kLine), kEvent);
  EXPECT_EQ(lines_of(std::string(kHeader) + std::string(kLine)), kEvent);
  EXPECT_EQ(lines_of("2 1 eni-12 - - - - - - - 1431280876 1431280934 - NODATA\n"),
            "{\"_time\":\"1431280876\",\"version\":2,\"account_id\":1,\"interface_id\":\"eni-12\","
            "\"start\":1431280876,\"end\":1431280934,\"log_status\":\"NODATA\"}\n");
}

TEST(FlowLog, MayHaveColumnsOfItsOwn) {
  EXPECT_EQ(
      lines_of("srcaddr dstaddr start\n10.0.0.1 10.0.0.2 1418530010\n"
               "dstaddr srcaddr\n10.0.0.3 10.0.0.4\nstopped\n"),
      "{\"_time\":\"1418530010\",\"srcaddr\":\"10.0.0.1\",\"dstaddr\":\"10.0.0.2\","
      "\"start\":1418530010}\n{\"dstaddr\":\"10.0.0.3\",\"srcaddr\":\"10.0.0.4\"}\nstopped\n");
}

TEST(FlowLog, IsNoOtherLog) {
  for (const std::string_view text :
       {"2 errors in the last minute\n", "starting server\n", "version 2 srcaddr\n"})
    EXPECT_EQ(kind_of(text), Kind::kLines) << text;
}

}  // namespace
}  // namespace lynxdb::input
