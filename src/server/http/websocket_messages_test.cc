// Only a whole opening handshake is accepted, and messages come out as they went in.
#include "server/http/websocket_messages.h"

#include <gtest/gtest.h>

#include <map>

namespace lynxdb::server {
namespace {

Request upgrade_with(const std::string& name = "", const std::string& value = "") {
  const std::map<std::string, std::string> usual = {
      {"connection", "keep-alive, Upgrade"},
      {"upgrade", "WebSocket"},
      {"sec-websocket-version", "13"},
      {"sec-websocket-key", "dGhlIHNhbXBsZSBub25jZQ=="}};
  Request request;
  for (const auto& [field, text] : usual) request.headers.add(field, field == name ? value : text);
  return request;
}

TEST(WebSocketMessages, AHandshakeNeedsAllItsHeaders) {
  EXPECT_FALSE(check_websocket_upgrade(upgrade_with()));
  EXPECT_TRUE(check_websocket_upgrade(upgrade_with("connection", "upgraded")));
  EXPECT_TRUE(check_websocket_upgrade(upgrade_with("upgrade", "h2c,")));
  EXPECT_TRUE(check_websocket_upgrade(upgrade_with("sec-websocket-version", "8")));
  EXPECT_TRUE(check_websocket_upgrade(upgrade_with("sec-websocket-key", "")));
  Request head = upgrade_with();
  head.method = Method::kHead;
  EXPECT_TRUE(check_websocket_upgrade(head));
}

TEST(WebSocketMessages, MessagesKeepTheirBoundsAndAReasonEndsAtAWholeCharacter) {
  std::string written;
  append_text_message("a\nb", written);
  append_text_message("", written);
  append_close_message(CloseCode::kInternalError, std::string(122, 'x') + "é", written);
  std::string_view records = written;
  EXPECT_EQ(take_websocket_message(records).text, "a\nb");
  EXPECT_EQ(take_websocket_message(records).close_code, 0);
  const WebSocketMessage last = take_websocket_message(records);
  EXPECT_EQ(last.close_code, 1011);
  EXPECT_EQ(last.text, std::string(122, 'x'));
  EXPECT_EQ(records, "");
}

}  // namespace
}  // namespace lynxdb::server
