// Transfers end when cancelled and use only HTTP; response headers are normalised and bounded.
// The tests of s3 and notify run whole requests through these classes.
#include "platform/curl/handles.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace lynxdb::curl {
namespace {

using namespace std::chrono_literals;
using HeaderPairs = std::vector<std::pair<std::string, std::string>>;

// The kernel accepts connections to this socket, but nothing answers them.
class SilentServer : public testing::Test {
 protected:
  void SetUp() override {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    auto* const generic = reinterpret_cast<sockaddr*>(&address);
    socklen_t size = sizeof address;
    ASSERT_EQ(::bind(listener_, generic, size), 0);
    ASSERT_EQ(::listen(listener_, 1), 0);
    ASSERT_EQ(::getsockname(listener_, generic, &size), 0);
    authority_ = "127.0.0.1:" + std::to_string(ntohs(address.sin_port));
  }
  void TearDown() override { ::close(listener_); }

  void prepare(const std::string& scheme, const std::string& path) {
    easy_.reset_for_http(scheme + "://" + authority_ + path);
    easy_.set(CURLOPT_PROXY, "");
    easy_.set_timeouts(60s, 60s);
  }

  int listener_ = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  std::string authority_;
  Easy easy_;
  Multi multi_;
};

TEST_F(SilentServer, ReceivesTheRequestAsWrittenUntilItIsCancelled) {
  prepare("http", "/a/../b");
  List headers;
  headers.add("X-One: 1");
  headers.add("X-Two: 2");
  easy_.set(CURLOPT_HTTPHEADER, headers.get());
  easy_.set_body("the body");
  int connection = -1;
  std::string request;
  const auto has_arrived = [&] {
    if (connection < 0) connection = ::accept(listener_, nullptr, nullptr);
    std::array<char, 1024> buffer{};
    const ssize_t size =
        connection < 0 ? 0 : ::recv(connection, buffer.data(), buffer.size(), MSG_DONTWAIT);
    if (size > 0) request.append(buffer.data(), static_cast<std::size_t>(size));
    return request.ends_with("\r\n\r\nthe body");
  };
  EXPECT_EQ(multi_.perform(easy_, 5ms, has_arrived), CURLE_ABORTED_BY_CALLBACK);
  if (connection >= 0) ::close(connection);
  EXPECT_TRUE(request.starts_with("POST /a/../b HTTP/1.1\r\n")) << request;
  EXPECT_NE(request.find("\r\nX-One: 1\r\nX-Two: 2\r\n"), std::string::npos) << request;
  EXPECT_EQ(easy_.status(), 0);
}

TEST_F(SilentServer, MakesATransferTimeOut) {
  prepare("http", "/");
  easy_.set_timeouts(60s, 20ms);
  EXPECT_EQ(multi_.perform(easy_, 5ms, [] { return false; }), CURLE_OPERATION_TIMEDOUT);
}

TEST_F(SilentServer, IsNotAskedInAnotherProtocol) {
  prepare("ftp", "/");
  EXPECT_EQ(multi_.perform(easy_, 5ms, [] { return false; }), CURLE_UNSUPPORTED_PROTOCOL);
}

TEST(HeaderCollector, KeepsTheHeadersOfTheLastResponse) {
  HeaderCollector collector;
  HeaderPairs headers;
  for (const char* line : {"HTTP/1.1 100 Continue\r\n", "Early: 1\r\n", "\r\n",
                           "HTTP/1.1 200 OK\r\n", "ETag: \t\"A: b\" \r\n", "Empty:\r\n", "\r\n"})
    EXPECT_TRUE(collector.add(line, headers));
  EXPECT_EQ(headers, (HeaderPairs{{"etag", "\"A: b\""}, {"empty", ""}}));
}

TEST(HeaderCollector, CountsInterimResponsesTowardsItsLimit) {
  HeaderCollector collector;
  HeaderPairs headers;
  EXPECT_TRUE(collector.add(std::string(HeaderCollector::kBytesMax - 5, 'a'), headers));
  EXPECT_TRUE(collector.add("HTTP/", headers));
  EXPECT_FALSE(collector.add(":", headers));
  EXPECT_TRUE(headers.empty());
}

}  // namespace
}  // namespace lynxdb::curl
