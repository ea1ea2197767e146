// What a request says and what it is answered with: plain data, without sockets.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::auth {
class Caller;
}

namespace lynxdb::server {

class Delivery;   // shippers/delivery.h
struct ApiError;  // errors.h

enum class Method : std::uint8_t { kGet, kHead, kPost, kPut, kPatch, kDelete, kOptions, kOther };
std::string_view to_string(Method method);
Method method_named(std::string_view name);

// Header fields in order. Names compare without case.
class Headers {
 public:
  void add(std::string_view name, std::string_view value) { fields_.emplace_back(name, value); }
  // The first of that name.
  std::optional<std::string_view> find(std::string_view name) const;
  std::string_view get(std::string_view name) const { return find(name).value_or(""); }
  const std::vector<std::pair<std::string, std::string>>& all() const { return fields_; }

 private:
  std::vector<std::pair<std::string, std::string>> fields_;
};

// Names and values from the query string, or from a path pattern; decoded.
class Parameters {
 public:
  void add(std::string name, std::string value) {
    values_.emplace_back(std::move(name), std::move(value));
  }
  // The first of that name.
  const std::string* find(std::string_view name) const;
  std::string_view get(std::string_view name) const;
  const std::vector<std::pair<std::string, std::string>>& all() const { return values_; }

 private:
  std::vector<std::pair<std::string, std::string>> values_;
};

Parameters parse_query_string(std::string_view text);

// The parsers read up to this many bytes beyond a body.
inline constexpr std::size_t kBodyPaddingBytes = 64;

struct Request {
  Method method = Method::kGet;
  std::string method_text;
  std::string path;  // As sent (segments are decoded by the router), without query string.
  Parameters query;
  Headers headers;
  std::string client;            // IP address.
  std::string peer;              // That of the connection's other end, which may be a proxy.
  std::string id;                // X-Request-ID: the client's, or made here.
  std::uint64_t connection = 0;  // Equal for the requests of one connection. 0: unknown.
  Parameters path_parameters;
  std::shared_ptr<auth::Caller> caller;  // Null: keys are off, or its route is open to all.
  // It may remove data as far as its key allows, if any (auth/local_caller.h).
  bool is_trusted = false;
  // Never null; kBodyPaddingBytes zero bytes follow the body itself, whose size is body_bytes.
  std::shared_ptr<std::string> body = std::make_shared<std::string>(kBodyPaddingBytes, '\0');
  std::size_t body_bytes = 0;
  bool too_large = false;  // Larger than the route takes: only to be refused in detail.
  bool is_grpc = false;
  std::shared_ptr<Delivery> delivery;  // Null unless shippers use its route.

  std::string_view body_view() const { return std::string_view(*body).substr(0, body_bytes); }
};

// Splits "path?query", with or without "http://host" before it, into the request.
// Errors: kInvalidArgument when the target is neither.
Result<> set_target(std::string_view target, Request& request);

class BodyStream;  // body_stream.h

inline constexpr std::string_view kJson = "application/json; charset=utf-8";
inline constexpr std::string_view kNdjson = "application/x-ndjson; charset=utf-8";
inline constexpr std::string_view kPlainText = "text/plain; charset=utf-8";

struct Response {
  int status = 200;
  std::string content_type{kJson};
  Headers headers{};
  std::string body{};
  // When set, the body is what comes out of it, chunked; `body` is not used.
  std::shared_ptr<BodyStream> stream{};
  bool close = false;                       // The connection ends behind it.
  std::shared_ptr<const ApiError> error{};  // The refusal that the body expresses, if known.
  std::shared_ptr<const void> memory{};     // What the body is charged to, until it is sent.
};

std::string_view reason_phrase(int status);

}  // namespace lynxdb::server
