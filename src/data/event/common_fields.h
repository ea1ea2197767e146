// Where events say their service, their message and their HTTP status, whoever shipped them. The
// computed fields `_service`, `_message` and `_error` read these (docs/guide/levels.md). A test
// compares the page's copy, web/src/search/events/common_fields.ts.
#pragma once

#include <array>
#include <string_view>

#include "platform/base/ascii.h"

namespace lynxdb::event {

inline constexpr std::string_view kComputedError = "_error";
inline constexpr std::string_view kComputedService = "_service";
inline constexpr std::string_view kComputedMessage = "_message";
inline constexpr std::array kComputedFields = {kComputedError, kComputedService, kComputedMessage};

// The first that is not empty names the service. Without one, `_source` does.
inline constexpr auto kServiceFields =
    std::to_array<std::string_view>({"service",
                                     "service.name",
                                     "service_name",
                                     "resource.attributes.service.name",
                                     "app",
                                     "app_name",
                                     "k8s.container.name",
                                     "kubernetes.container_name",
                                     "kubernetes.container.name",
                                     "k8s_container_name",
                                     "resource.attributes.k8s.container.name",
                                     "container_name",
                                     "container.name",
                                     "CONTAINER_NAME",
                                     "container",
                                     "application",
                                     "appname",
                                     "program",
                                     "SYSLOG_IDENTIFIER",
                                     "log.syslog.appname",
                                     "process.name"});

// The first that an event has is its message. Without one, `_raw` is.
inline constexpr auto kMessageFields = std::to_array<std::string_view>(
    {"message", "msg", "log", "MESSAGE", "Message", "body", "Body"});
// Within a message that is a JSON object. There `body` is more often that of a request.
inline constexpr auto kInnerMessageFields =
    std::to_array<std::string_view>({"message", "msg", "log", "MESSAGE", "Message"});

// 500 to 599 in any of them is an error.
inline constexpr auto kStatusFields = std::to_array<std::string_view>(
    {"status", "status_code", "statusCode", "http.response.status_code", "http.status_code",
     "http_status", "response_code", "res.statusCode", "httpRequest.status", "elb_status_code",
     "sc_status", "DownstreamStatus"});

// One of kComputedFields that the text has as a word, or "". Nodes below feature level 10 would
// take it for a missing field.
inline std::string_view computed_field_in(std::string_view text) {
  const auto is_in_word = [text](std::size_t at) {
    return at < text.size() && (base::is_alphanumeric(text[at]) || text[at] == '_');
  };
  for (const std::string_view name : kComputedFields)
    for (auto at = text.find(name); at != std::string_view::npos; at = text.find(name, at + 1))
      if ((at == 0 || !is_in_word(at - 1)) && !is_in_word(at + name.size())) return name;
  return {};
}

}  // namespace lynxdb::event
