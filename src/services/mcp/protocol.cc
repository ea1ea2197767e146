#include "services/mcp/protocol.h"

#include <absl/strings/escaping.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>

#include "data/event/json_object.h"
#include "data/event/json_writer.h"
#include "platform/base/json.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"
#include "services/mcp/tools.h"

namespace lynxdb::mcp {
namespace {

constexpr std::array<std::string_view, 4> kHandshakeVersions = {"2025-11-25", "2025-06-18",
                                                                "2025-03-26", "2024-11-05"};
constexpr std::string_view kVersionKey = "io.modelcontextprotocol/protocolVersion";
constexpr std::string_view kCapabilitiesKey = "io.modelcontextprotocol/clientCapabilities";
constexpr std::string_view kCacheable = R"(,"ttlMs":300000,"cacheScope":"public")";

constexpr int kParseError = -32700;
constexpr int kInvalidRequest = -32600;
constexpr int kMethodNotFound = -32601;
constexpr int kInvalidParams = -32602;
constexpr int kHeaderMismatch = -32020;
constexpr int kUnsupportedVersion = -32022;

std::string json_string(std::string_view text) {
  return event::json_form(event::ValueView::string(text));
}

// Anything but an object has no members.
class Object {
 public:
  explicit Object(std::string_view json)
      : members_(event::read_json_object(json, event::RepeatedMember::kRefused)) {}

  bool is_valid() const { return members_.has_value(); }
  // Both are empty for a member that is absent.
  std::string_view json(std::string_view name) const {
    const event::JsonMember* member = find(name);
    return member == nullptr ? std::string_view() : member->json;
  }
  std::string_view text(std::string_view name) const {
    const event::JsonMember* member = find(name);
    return member == nullptr ? std::string_view() : member->value.as_string();
  }

 private:
  const event::JsonMember* find(std::string_view name) const {
    if (!members_) return nullptr;
    const auto found = std::ranges::find(*members_, name, &event::JsonMember::name);
    return found == members_->end() ? nullptr : &*found;
  }

  Result<std::vector<event::JsonMember>> members_;
};

// `id` is empty if the request's is unknown. MCP then omits it, where plain JSON-RPC has null.
Reply error_reply(std::string_view id, int status, int code, std::string_view message,
                  std::string_view data = "") {
  return {status, fmt::format(R"({{"jsonrpc":"2.0",{}"error":{{"code":{},"message":{}{}{}}}}})",
                              id.empty() ? "" : fmt::format(R"("id":{},)", id), code,
                              json_string(message), data.empty() ? "" : R"(,"data":)", data)};
}

std::string server_info(std::string_view version) {
  return fmt::format(R"({{"name":"lynxdb","version":{}}})", json_string(version));
}

std::string result_json(std::string_view id, bool is_stateless, std::string_view server_version,
                        std::string members) {
  if (is_stateless)
    members += fmt::format(
        R"(,"resultType":"complete","_meta":{{"io.modelcontextprotocol/serverInfo":{}}})",
        server_info(server_version));
  return fmt::format(R"({{"jsonrpc":"2.0","id":{},"result":{{{}}}}})", id, members);
}

std::string tool_result(const ToolCall& call, std::string_view text, bool is_error) {
  return result_json(call.id, call.is_stateless, call.server_version,
                     fmt::format(R"("content":[{{"type":"text","text":{}}}],"isError":{})",
                                 json_string(text), is_error));
}

// The form in which a client may send any Mcp-Name.
std::string encoded_header(std::string_view text) {
  return "=?base64?" + absl::Base64Escape({text.data(), text.size()}) + "?=";
}

class Request {
 public:
  Request(const Object& message, std::string_view server_version)
      : id_(message.json("id")),
        method_(message.text("method")),
        params_(message.json("params")),
        meta_(params_.json("_meta")),
        is_stateless_(!meta_.json(kVersionKey).empty()),
        server_version_(server_version) {}

  bool may_be_in_batch() const { return !is_stateless_ && method_ != "initialize"; }

  std::optional<Reply> check(const HttpHeaders* headers) const {
    if (is_stateless_) return check_stateless(headers);
    const std::string_view version = headers == nullptr ? "" : headers->version;
    if (method_ == "initialize") return std::nullopt;
    if (version == kStatelessVersion || method_ == "server/discover") return lacks(kVersionKey);
    if (version.empty() || std::ranges::count(kHandshakeVersions, version) > 0) return std::nullopt;
    return unsupported(version);
  }

  Message dispatch() const {
    if (method_ == "tools/call") return tool_call();
    if (method_ == "tools/list")
      return result(fmt::format(R"("tools":{}{})", tools_json(), is_stateless_ ? kCacheable : ""));
    const std::string about = fmt::format(R"("capabilities":{{"tools":{{}}}},"instructions":{})",
                                          json_string(instructions()));
    if (method_ == "server/discover")
      return result(
          fmt::format(R"("supportedVersions":["{}"],{}{})", kStatelessVersion, about, kCacheable));
    if (method_ == "initialize" && !is_stateless_) {
      std::string_view version = params_.text("protocolVersion");
      if (std::ranges::count(kHandshakeVersions, version) == 0) version = kHandshakeVersions[0];
      return result(fmt::format(R"("protocolVersion":"{}","serverInfo":{},{})", version,
                                server_info(server_version_), about));
    }
    if (method_ == "ping" && !is_stateless_) return result("");
    // To a client with a handshake, 404 means that its session has ended.
    return error_reply(id_, is_stateless_ ? 404 : 200, kMethodNotFound,
                       fmt::format("unknown method '{}'", method_));
  }

 private:
  std::optional<Reply> check_stateless(const HttpHeaders* headers) const {
    const std::string_view version = meta_.text(kVersionKey);
    const std::string_view name = params_.text("name");
    if (headers != nullptr && (headers->version != version || headers->method != method_ ||
                               (method_ == "tools/call" && headers->name != name &&
                                headers->name != encoded_header(name))))
      return error_reply(id_, 400, kHeaderMismatch,
                         "MCP-Protocol-Version, Mcp-Method and Mcp-Name must match the body");
    if (version != kStatelessVersion) return unsupported(version);
    if (!meta_.json(kCapabilitiesKey).starts_with('{')) return lacks(kCapabilitiesKey);
    return std::nullopt;
  }

  Message tool_call() const {
    const std::string_view name = params_.text("name");
    if (!is_tool(name))
      return error_reply(id_, 200, kInvalidParams, fmt::format("unknown tool '{}'", name));
    std::string_view arguments = params_.json("arguments");
    if (arguments.empty() || arguments == "null") arguments = "{}";
    if (!arguments.starts_with('{'))
      return error_reply(id_, 200, kInvalidParams, "arguments must be an object");
    return ToolCall{std::string(id_), std::string(name), std::string(arguments), is_stateless_,
                    std::string(server_version_)};
  }

  Reply result(std::string members) const {
    return {200, result_json(id_, is_stateless_, server_version_, std::move(members))};
  }
  Reply lacks(std::string_view key) const {
    return error_reply(id_, 400, kInvalidParams, fmt::format("params._meta must have {}", key));
  }
  Reply unsupported(std::string_view version) const {
    event::JsonObject out;
    out.name("supported").begin_array().string(kStatelessVersion);
    for (const std::string_view older : kHandshakeVersions) out.string(older);
    out.end_array().member("requested", version);
    return error_reply(id_, 400, kUnsupportedVersion, "unsupported protocol version", out.finish());
  }

  std::string_view id_;
  std::string_view method_;
  Object params_;
  Object meta_;
  bool is_stateless_;
  std::string_view server_version_;
};

Message read_single(std::string_view text, std::string_view server_version,
                    const HttpHeaders* headers, bool is_in_batch) {
  const Object message(text);
  if (!message.is_valid())
    return error_reply("", 400, is_in_batch ? kInvalidRequest : kParseError,
                       "the message is not a valid JSON object");
  const std::string_view id = message.json("id");
  const std::string_view method = message.text("method");
  const bool has_id = id.find_first_of("\"-0123456789") == 0;
  // A response: answering it could start an endless exchange of errors.
  if (method.empty() && (!message.json("result").empty() || !message.json("error").empty()))
    return Notification{};
  if (message.text("jsonrpc") != "2.0" || method.empty() || (!has_id && !id.empty()))
    return error_reply(has_id ? id : "", 400, kInvalidRequest, "invalid JSON-RPC 2.0 request");
  if (!has_id && method == "notifications/cancelled")
    return Notification{std::string(Object(message.json("params")).json("requestId"))};
  if (!has_id) return Notification{};
  const Request request(message, server_version);
  if (is_in_batch && !request.may_be_in_batch())
    return error_reply(id, 400, kInvalidRequest, "this request cannot be part of a batch");
  if (std::optional<Reply> refusal = request.check(headers)) return *std::move(refusal);
  return request.dispatch();
}

Message read_batch(std::string_view text, std::string_view server_version,
                   const HttpHeaders* headers) {
  // Clients of these versions need not send the header, and on stdio there is none.
  const std::string_view version = headers == nullptr ? "" : headers->version;
  if (!version.empty() && version != "2025-03-26" && version != "2024-11-05")
    return error_reply("", 400, kInvalidRequest,
                       "this protocol version has no batches; send one message at a time");
  const auto parts = base::Json::parse(text, {.children_max = kBatchMessagesMax});
  if (parts ? parts->items().empty() : parts.error().code == ErrorCode::kOutOfBudget)
    return error_reply("", 400, kInvalidRequest,
                       fmt::format("a batch must have 1 to {} messages", kBatchMessagesMax));
  if (!parts) return error_reply("", 400, kParseError, "the batch is not a valid JSON array");
  Batch batch;
  for (const base::Json& part : parts->items()) {
    Message message = read_single(part.source(), server_version, nullptr, true);
    if (auto* reply = std::get_if<Reply>(&message))
      batch.replies.push_back(std::move(reply->json));
    else if (auto* call = std::get_if<ToolCall>(&message))
      batch.calls.push_back({std::move(*call), std::string(part.source())});
    else
      batch.notifications.push_back(std::get<Notification>(std::move(message)));
  }
  return batch;
}

}  // namespace

std::string ToolCall::success(std::string_view text) const {
  return tool_result(*this, text, false);
}

std::string ToolCall::failure(std::string_view message, std::string_view suggestion) const {
  return tool_result(
      *this,
      fmt::format("error: {}{}{}", message, suggestion.empty() ? "" : "\nhint: ", suggestion),
      true);
}

std::string Batch::answer(const std::function<std::string(const Call&)>& run) const {
  std::string json;
  for (const std::string& reply : replies) json += (json.empty() ? "[" : ",") + reply;
  for (const Call& call : calls) json += (json.empty() ? "[" : ",") + run(call);
  return json.empty() ? json : json + "]";
}

Message read_message(std::string_view text, std::string_view server_version,
                     const HttpHeaders* headers) {
  if (text.size() > kMessageBytesMax)
    return error_reply("", 413, kInvalidRequest, "the message is larger than 1 MB");
  if (text.starts_with(base::kByteOrderMark)) text.remove_prefix(base::kByteOrderMark.size());
  text = base::trim(text, " \t\r\n");
  if (text.starts_with('[')) return read_batch(text, server_version, headers);
  return read_single(text, server_version, headers, false);
}

}  // namespace lynxdb::mcp
