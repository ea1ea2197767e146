#include "server/http/websocket_messages.h"

#include <cstring>

#include "platform/base/text.h"
#include "platform/base/utf8.h"

namespace lynxdb::server {
namespace {

struct RecordHead {
  std::size_t close_code = 0;
  std::size_t text_bytes = 0;
};

void append_record(std::size_t close_code, std::string_view text, std::string& records) {
  const RecordHead head{close_code, text.size()};
  records.append(reinterpret_cast<const char*>(&head), sizeof head).append(text);
}

bool lists_token(const Headers& headers, std::string_view name, std::string_view token) {
  for (const auto& [field, value] : headers.all()) {
    if (!base::equal_ignoring_case(field, name)) continue;
    for (std::string_view rest = value; !rest.empty();)
      if (base::equal_ignoring_case(base::trim(base::take_until(rest, ',')), token)) return true;
  }
  return false;
}

}  // namespace

std::optional<ApiError> check_websocket_upgrade(const Request& request) {
  constexpr std::size_t kKeyBytes = 24;
  if (request.method != Method::kGet || !lists_token(request.headers, "Upgrade", "websocket") ||
      !lists_token(request.headers, "Connection", "upgrade"))
    return ApiError{.message = "this route needs a WebSocket connection",
                    .suggestion = "a proxy must pass on the headers Upgrade and Connection"};
  if (request.headers.get("Sec-WebSocket-Version") != "13")
    return ApiError{.message = "Sec-WebSocket-Version must be 13"};
  if (request.headers.get("Sec-WebSocket-Key").size() != kKeyBytes)
    return ApiError{.message = "Sec-WebSocket-Key must be 16 bytes in base64"};
  return std::nullopt;
}

void append_text_message(std::string_view text, std::string& records) {
  append_record(0, text, records);
}

void append_close_message(CloseCode code, std::string_view reason, std::string& records) {
  constexpr std::size_t kReasonBytesMax = 123;
  reason = reason.substr(0, kReasonBytesMax);
  // Clients discard a reason that is not UTF-8.
  while (!base::is_utf8(reason)) reason.remove_suffix(1);
  append_record(static_cast<std::size_t>(code), reason, records);
}

WebSocketMessage take_websocket_message(std::string_view& records) {
  RecordHead head;
  std::memcpy(&head, records.data(), sizeof head);
  const std::string_view text = records.substr(sizeof head, head.text_bytes);
  records.remove_prefix(sizeof head + text.size());
  return {static_cast<std::uint16_t>(head.close_code), text};
}

}  // namespace lynxdb::server
