// Where credentials may come from, each as one source; credential_chain.h asks them in turn.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "platform/base/clock.h"
#include "platform/base/result.h"
#include "platform/io/file.h"
#include "platform/s3/credentials.h"
#include "platform/s3/curl_client.h"
#include "platform/s3/environment.h"

namespace lynxdb::s3 {

// Fresh ones; nothing when the source is not set up. A source that is set up and fails is an
// error, not nothing: else a typing error would end in somebody else's rights.
// Errors: kInvalidArgument (set up wrongly; `suggestion` says what to do), kUnavailable, kTimeout.
using FoundCredentials = Result<std::optional<Credentials>>;

// Used by one thread at a time.
struct CredentialSource {
  std::string name;  // "environment": for messages.
  std::function<FoundCredentials()> fetch;
};

// What sources look at. All outlive them.
struct SourceContext {
  Environment environment;
  io::FileSystem* file_system = &io::posix();
  CurlClient* http = nullptr;
  std::string region;  // The bucket's; STS is asked there unless AWS_REGION is set.
  const base::Clock* clock = &base::real_clock();
  bool has_instance_token = false;  // EC2's metadata service has answered before.
};

// AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN.
FoundCredentials environment_credentials(const SourceContext& context);

// The profile of AWS_PROFILE ("default") in AWS_SHARED_CREDENTIALS_FILE and AWS_CONFIG_FILE
// (~/.aws/credentials, ~/.aws/config): keys, or a role with web_identity_token_file, source_profile
// or credential_source.
FoundCredentials profile_credentials(SourceContext& context);

// AWS_ROLE_ARN by the token in AWS_WEB_IDENTITY_TOKEN_FILE, from STS (AWS_ENDPOINT_URL_STS): what
// Kubernetes gives a service account.
FoundCredentials web_identity_credentials(const SourceContext& context);

// AWS_CONTAINER_CREDENTIALS_FULL_URI or _RELATIVE_URI: ECS, EKS Pod Identity.
FoundCredentials container_credentials(const SourceContext& context);

// The role of an EC2 instance, by IMDSv2 (AWS_EC2_METADATA_SERVICE_ENDPOINT); not with
// AWS_EC2_METADATA_DISABLED=true. Nothing when nobody has ever taken a connection: then this is no
// EC2 instance.
FoundCredentials instance_credentials(SourceContext& context);

// Asks STS for a role; what web identities of the environment and of profiles share.
struct WebIdentity {
  std::string role_arn;
  std::string token_file;
  std::string session_name;
};
Result<Credentials> assume_role(const SourceContext& context, const WebIdentity& identity);

// Asks STS for a role that trusts `caller`. Only `arn` is required.
struct Role {
  std::string arn;
  std::string external_id{};
  std::string session_name{};
  std::string duration_seconds{};
};
Result<Credentials> assume_role(const SourceContext& context, const Role& role,
                                const Credentials& caller);

// `role`, assumed with the credentials of the default sources.
CredentialSource role_source(const SourceContext& context, const Role& role);

}  // namespace lynxdb::s3
