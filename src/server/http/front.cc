#include "server/http/front.h"

#include <fmt/format.h>

#include <algorithm>
#include <random>

#include "platform/base/text.h"
#include "server/doors/firehose.h"
#include "server/http/compression.h"
#include "server/http/errors.h"
#include "server/http/known_parameters.h"
#include "services/auth/token.h"

namespace lynxdb::server {
namespace {

constexpr std::size_t kCompressBytesMin = 1024;
constexpr std::size_t kRequestIdBytesMax = 128;

// A client's id goes into a header and into logs: printable ASCII only.
bool is_request_id(std::string_view id) {
  return !id.empty() && id.size() <= kRequestIdBytesMax && !auth::holds_token(id) &&
         std::ranges::all_of(id, [](char c) { return c > ' ' && c < 0x7f; });
}

Response not_found(std::string_view path, std::string_view nearest) {
  constexpr std::size_t kShownMax = 256;
  return error_response(
      ApiError{.status = 404,
               .code = "NOT_FOUND",
               .message = "no route " + std::string(path.substr(0, kShownMax)),
               .suggestion = nearest.empty() ? "" : "did you mean " + std::string(nearest) + "?"});
}

Response method_not_allowed(const Request& request, std::string_view allowed) {
  Response response = error_response(ApiError{.status = 405,
                                              .code = "METHOD_NOT_ALLOWED",
                                              .message = "no " + request.method_text + " here",
                                              .suggestion = "allowed: " + std::string(allowed)});
  response.headers.add("Allow", allowed);
  return response;
}

void remove_prefix(std::string_view prefix, std::string& path) {
  if (prefix.empty() || !path.starts_with(prefix)) return;
  if (path.size() == prefix.size())
    path = "/";
  else if (path[prefix.size()] == '/')
    path.erase(0, prefix.size());
}

bool is_compressible(std::string_view content_type) {
  return content_type.starts_with("application/") || content_type.starts_with("text/");
}

}  // namespace

std::string make_request_id() {
  static thread_local std::mt19937_64 random(std::random_device{}());
  return fmt::format("{:016x}{:016x}", random(), random());
}

Front::Plan Front::plan(Request& head) const {
  const std::string_view sent_id = head.headers.get("X-Request-ID");
  head.id = is_request_id(sent_id) ? std::string(sent_id) : make_request_id();
  remove_prefix(path_prefix_, head.path);
  reroute_firehose(head);
  if (!is_open_.load()) return closed_(head);
  if (std::optional<Response> file = files_ ? files_(head) : std::nullopt)
    return {.answer = std::move(file)};
  Router::Match match = router_.find(head.method, head.path);
  if (match.route != nullptr) {
    head.path_parameters = std::move(match.parameters);
    if (shutting_down() && match.route->hangs_up) return {.hangs_up = true};
    if (shutting_down() && !match.route->always) {
      Response response = refusal_response(
          match.route->refusal, head,
          {.status = 503, .code = "SHUTTING_DOWN", .message = "the server is shutting down"});
      response.close = true;
      return {.answer = std::move(response)};
    }
    if (guard_.defers && guard_.defers(*match.route)) {
      const ApiError why = api_error({ErrorCode::kUnavailable, "this node is catching up"});
      return {.answer = refusal_response(match.route->refusal, head, why), .may_wait = true};
    }
    std::optional<Response> refusal =
        guard_.admit ? guard_.admit(head, *match.route) : std::nullopt;
    if (tracker_.begin) tracker_.begin(head, match.route);
    if (refusal) {
      // Now, because this refusal may never be sent.
      if (head.delivery != nullptr) tracker_.end(head, *refusal);
      if (refusal->status == 503 && match.route->hangs_up) return {.hangs_up = true};
      const bool may_wait = refusal->status == 503 && match.route->upload;
      return {.answer = std::move(refusal), .may_wait = may_wait};
    }
    if (match.route->parameters)
      if (const auto known = check_parameters(head.query, *match.route->parameters); !known)
        return {.answer = error_response(known.error())};
    return {.route = match.route};
  }
  if (tracker_.begin) tracker_.begin(head, nullptr);
  if (match.allowed.empty() && head.path != "*")
    return {.answer = not_found(head.path, match.nearest)};
  if (head.method == Method::kOptions) {
    Response response;
    response.status = 204;
    response.headers.add("Allow", match.allowed);
    return {.answer = std::move(response)};
  }
  return {.answer = method_not_allowed(head, match.allowed)};
}

void Front::track_refusal(const Request& head, const ApiError& why) const {
  if (is_open_.load() && tracker_.refuse) tracker_.refuse(head, why);
}

void Front::track_refusal(const std::string& peer, const ApiError& why) const {
  Request head;
  head.client = peer;
  track_refusal(head, why);
}

void Front::finish(const Request& request, Response& response) const {
  if (request.delivery != nullptr) tracker_.end(request, response);
  const bool is_for_firehose = convert_for_firehose(request, response);
  if (!request.id.empty()) response.headers.add("X-Request-ID", request.id);
  if (response.status >= 400) response.body = auth::redacted(std::move(response.body));
  if (request.caller != nullptr) {
    response.headers.add("Cache-Control", "no-store");
    response.headers.add("X-Content-Type-Options", "nosniff");
    guard_.audit(request, response);
  }
  add_cors(request, response);
  if (response.stream == nullptr && !is_for_firehose) compress(request, response);
}

bool Front::allows_origin(std::string_view origin) const {
  return std::ranges::any_of(cors_origins_, [&](const std::string& allowed) {
    return allowed == "*" || base::equal_ignoring_case(allowed, origin);
  });
}

void Front::add_cors(const Request& request, Response& response) const {
  if (cors_origins_.empty()) return;
  response.headers.add("Vary", "Origin");
  const std::string_view origin = request.headers.get("Origin");
  if (origin.empty() || !allows_origin(origin)) return;
  response.headers.add("Access-Control-Allow-Origin", origin);
  response.headers.add("Access-Control-Expose-Headers",
                       "X-Request-ID, X-Query-ID, X-Hint, Retry-After");
  if (request.method != Method::kOptions) return;
  response.headers.add("Access-Control-Allow-Methods", "GET, POST, PUT, PATCH, DELETE, OPTIONS");
  const std::string_view wanted = request.headers.get("Access-Control-Request-Headers");
  if (!wanted.empty()) response.headers.add("Access-Control-Allow-Headers", wanted);
  response.headers.add("Access-Control-Max-Age", "600");
}

void Front::compress(const Request& request, Response& response) {
  if (response.body.size() <= kCompressBytesMin || !is_compressible(response.content_type) ||
      response.headers.find("Content-Encoding") ||
      !accepts_gzip(request.headers.get("Accept-Encoding")))
    return;
  response.body = gzip(response.body);
  response.headers.add("Content-Encoding", "gzip");
  response.headers.add("Vary", "Accept-Encoding");
}

}  // namespace lynxdb::server
