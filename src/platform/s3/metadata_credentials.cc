// Credentials that the machine is given: by EC2's metadata service, by ECS's and EKS's agents.
#include <fmt/format.h>

#include "platform/base/percent_encoding.h"
#include "platform/s3/credential_json.h"
#include "platform/s3/credential_source.h"
#include "platform/s3/profile_file.h"
#include "platform/s3/uri.h"

namespace lynxdb::s3 {
namespace {

HttpRequest metadata_request(std::string method, std::string url, Headers headers) {
  return {.method = std::move(method),
          .url = std::move(url),
          .headers = std::move(headers),
          .response_bytes_max = 64U << 10U,
          .connect_max = std::chrono::seconds(1),
          .total_max = std::chrono::seconds(5),
          .direct = true};  // The address means something on this machine only.
}

bool is_transient_status(int status) { return status >= 500 || status == 429 || status == 408; }

Error bad_status(std::string_view who, int status) {
  return Error{is_transient_status(status) ? ErrorCode::kUnavailable : ErrorCode::kInvalidArgument,
               fmt::format("{} answers {}", who, status)};
}

// Nothing when this is no EC2 instance: nobody takes the request, or somebody who does not know
// IMDSv2. Other failures are errors that the client retries.
Result<std::optional<std::string>> instance_token(SourceContext& context, const std::string& root) {
  HttpRequest request = metadata_request("PUT", root + "/latest/api/token",
                                         {{"X-aws-ec2-metadata-token-ttl-seconds", "21600"}});
  // Short enough for all attempts to end while `lynxdb doctor` still waits.
  request.total_max = std::chrono::milliseconds(1'500);
  bool was_sent = false;
  request.was_sent = &was_sent;
  auto response = context.http->send(request);
  if (!response) {
    Error error = std::move(response).error();
    if (error.code == ErrorCode::kCancelled) return error;
    if (!was_sent && !context.has_instance_token) return std::nullopt;
    // With a hop limit of 1, a container can connect, but the token never reaches it.
    error.suggestion =
        "in a container on EC2, raise the instance's HttpPutResponseHopLimit to 2; elsewhere, "
        "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";
    return std::move(error).in("EC2 metadata");
  }
  if (is_transient_status(response->status)) return bad_status("EC2 metadata", response->status);
  if (response->status != 200 || response->body.empty()) return std::nullopt;
  context.has_instance_token = true;
  return std::move(response->body);
}

Result<HttpResponse> get_metadata(const SourceContext& context, std::string_view who,
                                  std::string url, Headers headers) {
  auto response = context.http->send(metadata_request("GET", std::move(url), std::move(headers)));
  if (!response) return std::move(response).error().in(who);
  return response;
}

FoundCredentials get_credentials(const SourceContext& context, std::string_view who,
                                 std::string url, Headers headers) {
  const HttpResponse response = TRY(get_metadata(context, who, std::move(url), std::move(headers)));
  if (response.status != 200) return bad_status(who, response.status);
  return TRY(parse_credential_json(response.body));
}

// Secrets in plain text go to this machine's agents alone.
Result<> check_safe(const std::string& text) {
  const Url url = TRY(parse_url(text.substr(0, text.find('?'))));
  const bool is_agent =
      url.host == "169.254.170.2" || url.host == "169.254.170.23" || url.host == "[fd00:ec2::23]";
  if (url.tls || is_agent || curl::is_loopback_host(url.host)) return {};
  return Error{ErrorCode::kInvalidArgument,
               "AWS_CONTAINER_CREDENTIALS_FULL_URI is neither https nor this machine's agent"};
}

}  // namespace

FoundCredentials instance_credentials(SourceContext& context) {
  if (context.environment("AWS_EC2_METADATA_DISABLED") == "true") return std::nullopt;
  const Url endpoint = TRY(parse_url(
      context.environment("AWS_EC2_METADATA_SERVICE_ENDPOINT").value_or("http://169.254.169.254")));
  const std::string root = endpoint.origin() + endpoint.path;
  const auto token = TRY(instance_token(context, root));
  if (!token) return std::nullopt;
  const Headers headers = {{"X-aws-ec2-metadata-token", *token}};
  const std::string roles = root + "/latest/meta-data/iam/security-credentials/";
  const HttpResponse role = TRY(get_metadata(context, "EC2 metadata", roles, headers));
  if (role.status == 404) return std::nullopt;  // An instance without a role.
  if (role.status != 200) return bad_status("EC2 metadata", role.status);
  const std::string name = role.body.substr(0, role.body.find_first_of("\r\n"));
  return get_credentials(context, "EC2 metadata", roles + base::percent_encode(name), headers);
}

FoundCredentials container_credentials(const SourceContext& context) {
  auto url = context.environment("AWS_CONTAINER_CREDENTIALS_FULL_URI");
  if (const auto path = context.environment("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"))
    url = "http://169.254.170.2" + *path;
  if (!url) return std::nullopt;
  TRY(check_safe(*url));
  std::string token = context.environment("AWS_CONTAINER_AUTHORIZATION_TOKEN").value_or("");
  if (const auto file = context.environment("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"))
    token = TRY(read_small_file(*context.file_system, *file));
  token = token.substr(0, token.find_first_of("\r\n"));
  Headers headers;
  if (!token.empty()) headers.emplace_back("Authorization", token);
  return get_credentials(context, "container credentials", *url, std::move(headers));
}

}  // namespace lynxdb::s3
