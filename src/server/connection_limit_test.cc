// All listeners together stay below the file limit, and reaching the limit is reported.
#include "server/connection_limit.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>

namespace lynxdb::server {
namespace {

using ::testing::HasSubstr;

config::ServerConfig with_all_listeners() {
  config::ServerConfig config;
  config.http.max_connections = 10'000;
  for (auto* address : {&config.syslog.tcp, &config.syslog.tls, &config.gelf.tcp,
                        &config.fluent.listen, &config.otlp.grpc_listen})
    *address = config::Address{"127.0.0.1", 1};
  return config;
}

TEST(ConnectionLimit, ALowFileLimitIsSharedAndHalfOfItReserved) {
  config::ServerConfig config;
  config.http.max_connections = 10'000;
  EXPECT_EQ(ConnectionLimit(config, 1024).per_listener(), 512U);
  EXPECT_EQ(ConnectionLimit(with_all_listeners(), 1024).per_listener(), 85U);
  EXPECT_EQ(ConnectionLimit(with_all_listeners(), 4).per_listener(), 1U);
}

TEST(ConnectionLimit, TheAdvisedFileLimitEndsTheWarning) {
  EXPECT_THAT(ConnectionLimit(with_all_listeners(), 64'095).warning(), HasSubstr("at least 64096"));
  const ConnectionLimit enough(with_all_listeners(), 64'096);
  EXPECT_EQ(enough.warning(), "");
  EXPECT_EQ(enough.per_listener(), 10'000U);
  EXPECT_EQ(enough.advice(), "raise http.max_connections");
}

TEST(ConnectionLimit, ReachingItIsAProblemForAMinute) {
  base::ManualClock clock(0);
  ConnectionLimit limit(with_all_listeners(), 1024, clock);
  EXPECT_FALSE(limit.problem());
  limit.note_reached();
  clock.advance(std::chrono::seconds(59));
  ASSERT_TRUE(limit.problem());
  EXPECT_THAT(limit.problem()->advice, HasSubstr("LimitNOFILE"));
  clock.advance(std::chrono::seconds(1));
  EXPECT_FALSE(limit.problem());
}

}  // namespace
}  // namespace lynxdb::server
