// Temporary credentials of a role, from STS: AssumeRole and AssumeRoleWithWebIdentity.
#include <fmt/format.h>

#include <memory>

#include "platform/base/hex.h"
#include "platform/base/text.h"
#include "platform/s3/aws_domain.h"
#include "platform/s3/credential_chain.h"
#include "platform/s3/credential_source.h"
#include "platform/s3/digest.h"
#include "platform/s3/profile_file.h"
#include "platform/s3/sigv4.h"
#include "platform/s3/uri.h"
#include "platform/s3/xml.h"

namespace lynxdb::s3 {
namespace {

std::string sts_region(const SourceContext& context) {
  // A private network reaches only its own region's STS. Its credentials are valid in every region
  // of the same partition.
  std::string region = context.environment("AWS_REGION")
                           .value_or(context.environment("AWS_DEFAULT_REGION").value_or(""));
  if (region.empty() || aws_domain(region) != aws_domain(context.region) ||
      region.starts_with("us-gov-") != context.region.starts_with("us-gov-"))
    region = context.region;
  return region;
}

// STS is asked again later for what will pass, and never for what will not.
Error refused(const HttpResponse& response, const char* remedy) {
  const ServiceError error = parse_sts_error(response.body);
  std::string message =
      fmt::format("STS answers {} {}: {}", response.status, error.code, error.message);
  // STS gives both while it cannot fetch the identity provider's keys.
  if (error.code == "IDPCommunicationError" || error.code == "InvalidIdentityToken")
    return Error{ErrorCode::kUnavailable, std::move(message),
                 "if this persists, check that the token's issuer is an OIDC provider in IAM, that "
                 "AWS can reach it, and that the token's audience matches"};
  const bool passes =
      response.status >= 500 || response.status == 429 || error.code == "Throttling";
  return Error{passes ? ErrorCode::kUnavailable : ErrorCode::kInvalidArgument, std::move(message),
               passes ? "" : remedy};
}

// The request is signed unless `caller` is null.
Result<Credentials> ask_sts(const SourceContext& context, Query parameters,
                            const Credentials* caller, const char* remedy) {
  const std::string region = sts_region(context);
  const Url endpoint =
      TRY(parse_url(context.environment("AWS_ENDPOINT_URL_STS")
                        .value_or(fmt::format("https://sts.{}.{}", region, aws_domain(region)))));
  parameters.emplace_back("Version", "2011-06-15");
  // In the body, so that no proxy or server writes a token into its log of URLs.
  const std::string body = canonical_query(parameters);
  HttpRequest request;
  request.method = "POST";
  request.url = endpoint.origin() + endpoint.path + "/";
  request.headers = {{"Content-Type", "application/x-www-form-urlencoded"}};
  request.body = body;
  request.total_max = std::chrono::seconds(20);
  if (caller != nullptr) {
    const std::string time = amz_time(context.clock->wall_ns());
    request.headers.emplace_back("Host", endpoint.authority());
    request.headers.emplace_back("x-amz-date", time);
    if (!caller->session_token.empty())
      request.headers.emplace_back("x-amz-security-token", caller->session_token);
    const SignedParts parts{request.method,
                            endpoint.path + "/",
                            {},
                            request.headers,
                            base::to_hex(as_text(sha256(body)))};
    request.headers.emplace_back("Authorization",
                                 authorization(parts, *caller, {region, "sts"}, time));
  }
  request.headers.emplace_back("Accept", "application/xml");
  auto response = context.http->send(request);
  if (!response) return std::move(response).error().in("STS at " + endpoint.origin());
  if (response->status != 200) return refused(*response, remedy);
  return parse_assumed_role(response->body);
}

}  // namespace

Result<Credentials> assume_role(const SourceContext& context, const WebIdentity& identity) {
  auto token = read_small_file(*context.file_system, identity.token_file);
  if (!token) {
    return Error{ErrorCode::kInvalidArgument, "web identity token: " + token.error().message,
                 "AWS_WEB_IDENTITY_TOKEN_FILE must name a file that this process may read"};
  }
  return ask_sts(
      context,
      {{"Action", "AssumeRoleWithWebIdentity"},
       {"RoleArn", identity.role_arn},
       {"RoleSessionName", identity.session_name.empty() ? "lynxdb" : identity.session_name},
       {"WebIdentityToken", std::string(base::trim_end(*token, "\r\n"))}},
      nullptr,
      "check AWS_ROLE_ARN, and that the role's trust policy names this identity provider and "
      "service account");
}

Result<Credentials> assume_role(const SourceContext& context, const Role& role,
                                const Credentials& caller) {
  Query parameters = {
      {"Action", "AssumeRole"},
      {"RoleArn", role.arn},
      {"RoleSessionName", role.session_name.empty() ? "lynxdb" : role.session_name}};
  if (!role.external_id.empty()) parameters.emplace_back("ExternalId", role.external_id);
  if (!role.duration_seconds.empty())
    parameters.emplace_back("DurationSeconds", role.duration_seconds);
  auto assumed = ask_sts(context, std::move(parameters), &caller,
                         "the caller needs sts:AssumeRole, and the role's trust policy must accept "
                         "the caller and the external id");
  if (!assumed) return std::move(assumed).error().in("cannot assume " + role.arn);
  return assumed;
}

CredentialSource role_source(const SourceContext& context, const Role& role) {
  const auto callers = std::make_shared<CredentialChain>(default_sources(context), *context.clock);
  return {"role", [context, role, callers]() -> FoundCredentials {
            const Credentials caller = TRY(callers->get());
            callers->refuse(caller);  // Keys in a file may be rotated before the next call.
            return TRY(assume_role(context, role, caller));
          }};
}

FoundCredentials web_identity_credentials(const SourceContext& context) {
  const auto role = context.environment("AWS_ROLE_ARN");
  const auto token_file = context.environment("AWS_WEB_IDENTITY_TOKEN_FILE");
  if (!token_file) return std::nullopt;
  if (!role)
    return Error{ErrorCode::kInvalidArgument,
                 "AWS_WEB_IDENTITY_TOKEN_FILE is set, but AWS_ROLE_ARN is not",
                 "set AWS_ROLE_ARN to the role to assume"};
  const WebIdentity identity{*role, *token_file,
                             context.environment("AWS_ROLE_SESSION_NAME").value_or("")};
  return TRY(assume_role(context, identity));
}

}  // namespace lynxdb::s3
