// Credentials that somebody wrote down: in the environment, in the files of AWS's tools.
#include "platform/s3/credential_source.h"
#include "platform/s3/profile_file.h"

namespace lynxdb::s3 {
namespace {

// A profile with any of these means to supply the credentials.
constexpr const char* kIdentitySettings[] = {
    "source_profile",     "credential_source",    "role_arn",
    "credential_process", "sso_session",          "sso_start_url",
    "sso_account_id",     "login_session",        "web_identity_token_file",
    "aws_access_key_id",  "aws_secret_access_key"};

Error unusable_profile(const std::string& setting) {
  return Error{ErrorCode::kInvalidArgument,
               "it sets " + setting +
                   ", but LynxDB supports only a pair of keys without a role, or role_arn with "
                   "web_identity_token_file, source_profile or credential_source, without MFA",
               "name another profile in AWS_PROFILE, or set AWS_ACCESS_KEY_ID and "
               "AWS_SECRET_ACCESS_KEY; to use the machine's role, set AWS_CONFIG_FILE and "
               "AWS_SHARED_CREDENTIALS_FILE to /dev/null"};
}

std::optional<Credentials> keys_of(const FoundProfile& profile) {
  Credentials keys{profile.value("aws_access_key_id"), profile.value("aws_secret_access_key"),
                   profile.value("aws_session_token")};
  if (keys.access_key_id.empty() || keys.secret_access_key.empty()) return std::nullopt;
  return keys;
}

FoundCredentials of_profile(SourceContext& context, const FoundProfile& profile, int depth);

FoundCredentials of_parent(SourceContext& context, const std::string& parent, int depth) {
  constexpr int kRolesMax = 5;
  if (depth > kRolesMax)
    return Error{ErrorCode::kInvalidArgument, "a loop, or a chain of more than 5 roles",
                 "end the chain at a profile that has keys or a credential_source"};
  const FoundProfile profile = TRY(read_profile(*context.file_system, context.environment, parent));
  // As in AWS's tools, keys end the chain, so a profile can be its own source.
  if (keys_of(profile)) return keys_of(profile);
  return of_profile(context, profile, depth);
}

FoundCredentials of_source(SourceContext& context, const std::string& source) {
  if (source == "Environment") return environment_credentials(context);
  if (source == "EcsContainer") return container_credentials(context);
  if (source == "Ec2InstanceMetadata") return instance_credentials(context);
  return Error{ErrorCode::kInvalidArgument, "unknown source",
               "use Environment, EcsContainer or Ec2InstanceMetadata"};
}

// The identity that assumes the profile's role.
Result<Credentials> caller_of(SourceContext& context, const FoundProfile& profile, int depth) {
  const std::string parent = profile.value("source_profile");
  const std::string source = profile.value("credential_source");
  if (parent.empty() && source.empty()) return unusable_profile("role_arn");
  if (!parent.empty() && !source.empty())
    return Error{ErrorCode::kInvalidArgument, "it sets source_profile and credential_source",
                 "remove one of them"};
  const std::string setting =
      parent.empty() ? "credential_source " + source : "source_profile " + parent;
  auto caller = parent.empty() ? of_source(context, source) : of_parent(context, parent, depth + 1);
  if (!caller) return std::move(caller).error().in(setting);
  if (*caller) return std::move(**caller);
  return Error{ErrorCode::kInvalidArgument, "it sets " + setting + ", which has no credentials",
               "name the identity that the role trusts"};
}

// Nothing if the profile names no identity. One that we cannot take is an error, because its
// keys or a later source would be a different identity than AWS's tools use.
FoundCredentials of_profile(SourceContext& context, const FoundProfile& profile, int depth) {
  const WebIdentity identity{profile.value("role_arn"), profile.value("web_identity_token_file"),
                             profile.value("role_session_name")};
  if (!identity.role_arn.empty() && !identity.token_file.empty())
    return TRY(assume_role(context, identity));
  if (identity.role_arn.empty() && keys_of(profile)) return keys_of(profile);
  // AWS's SDKs, too, prefer a service account's role to the default profile.
  if (!profile.asked_for && context.environment("AWS_ROLE_ARN") &&
      context.environment("AWS_WEB_IDENTITY_TOKEN_FILE"))
    return std::nullopt;
  if (!identity.role_arn.empty()) {
    if (!profile.value("mfa_serial").empty()) return unusable_profile("mfa_serial");
    const Role role{identity.role_arn, profile.value("external_id"), identity.session_name,
                    profile.value("duration_seconds")};
    const Credentials caller = TRY(caller_of(context, profile, depth));
    return TRY(assume_role(context, role, caller));
  }
  for (const char* setting : kIdentitySettings)
    if (!profile.value(setting).empty()) return unusable_profile(setting);
  return std::nullopt;
}

}  // namespace

FoundCredentials environment_credentials(const SourceContext& context) {
  const auto id = context.environment("AWS_ACCESS_KEY_ID");
  const auto secret = context.environment("AWS_SECRET_ACCESS_KEY");
  if (!id && !secret) return std::nullopt;
  if (!id || !secret)
    return Error{ErrorCode::kInvalidArgument,
                 "only one of AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY is set",
                 "set both, or neither"};
  return Credentials{*id, *secret, context.environment("AWS_SESSION_TOKEN").value_or("")};
}

FoundCredentials profile_credentials(SourceContext& context) {
  const FoundProfile found = TRY(read_profile(*context.file_system, context.environment));
  if (!found.settings && !found.asked_for) return std::nullopt;
  if (!found.settings)
    return Error{ErrorCode::kInvalidArgument,
                 "AWS_PROFILE names the profile \"" + found.name + "\", which no file has",
                 "add it to ~/.aws/credentials, or name another one"};
  FoundCredentials credentials = of_profile(context, found, 0);
  if (!credentials) return std::move(credentials).error().in("\"" + found.name + "\"");
  if (!*credentials && found.asked_for)
    return Error{ErrorCode::kInvalidArgument,
                 "the profile \"" + found.name + "\" has neither keys nor a role",
                 "give it aws_access_key_id and aws_secret_access_key"};
  return credentials;
}

}  // namespace lynxdb::s3
