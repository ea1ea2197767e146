// Credentials that somebody wrote down: in the environment, in the files of AWS's tools.
#include "platform/s3/credential_source.h"
#include "platform/s3/profile_file.h"

namespace lynxdb::s3 {
namespace {

class EnvironmentSource final : public CredentialSource {
 public:
  explicit EnvironmentSource(SourceContext context) : context_(std::move(context)) {}

  Result<std::optional<Credentials>> fetch() override {
    const auto id = context_.environment("AWS_ACCESS_KEY_ID");
    const auto secret = context_.environment("AWS_SECRET_ACCESS_KEY");
    if (!id && !secret) return std::optional<Credentials>();
    if (!id || !secret) {
      return Error{ErrorCode::kInvalidArgument,
                   "only one of AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY is set",
                   "set both, or neither"};
    }
    Credentials credentials;
    credentials.access_key_id = *id;
    credentials.secret_access_key = *secret;
    credentials.session_token = context_.environment("AWS_SESSION_TOKEN").value_or("");
    return std::optional<Credentials>(std::move(credentials));
  }

  std::string name() const override { return "environment"; }

 private:
  const SourceContext context_;
};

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

class ProfileSource final : public CredentialSource {
 public:
  explicit ProfileSource(SourceContext context) : context_(std::move(context)) {}

  Result<std::optional<Credentials>> fetch() override {
    const FoundProfile found = TRY(read_profile(*context_.file_system, context_.environment));
    if (!found.settings && !found.asked_for) return std::optional<Credentials>();
    if (!found.settings) {
      return Error{ErrorCode::kInvalidArgument,
                   "AWS_PROFILE names the profile \"" + found.name + "\", which no file has",
                   "add it to ~/.aws/credentials, or name another one"};
    }
    auto credentials = of_profile(found, 0);
    if (!credentials) return std::move(credentials).error().in("\"" + found.name + "\"");
    if (!*credentials && found.asked_for) {
      return Error{ErrorCode::kInvalidArgument,
                   "the profile \"" + found.name + "\" has neither keys nor a role",
                   "give it aws_access_key_id and aws_secret_access_key"};
    }
    return credentials;
  }

  std::string name() const override { return "profile"; }

 private:
  // Nothing if the profile names no identity. One that we cannot take is an error, because its
  // keys or a later source would be a different identity than AWS's tools use.
  Result<std::optional<Credentials>> of_profile(const FoundProfile& profile, int depth) {
    const WebIdentity identity{profile.value("role_arn"), profile.value("web_identity_token_file"),
                               profile.value("role_session_name")};
    if (!identity.role_arn.empty() && !identity.token_file.empty()) {
      return std::optional<Credentials>(TRY(assume_role(context_, identity)));
    }
    if (identity.role_arn.empty() && keys_of(profile)) return keys_of(profile);
    // AWS's SDKs, too, prefer a service account's role to the default profile.
    if (!profile.asked_for && context_.environment("AWS_ROLE_ARN") &&
        context_.environment("AWS_WEB_IDENTITY_TOKEN_FILE")) {
      return std::optional<Credentials>();
    }
    if (!identity.role_arn.empty()) {
      if (!profile.value("mfa_serial").empty()) return unusable_profile("mfa_serial");
      const Role role{identity.role_arn, profile.value("external_id"), identity.session_name,
                      profile.value("duration_seconds")};
      const Credentials caller = TRY(caller_of(profile, depth));
      return std::optional<Credentials>(TRY(assume_role(context_, role, caller)));
    }
    for (const char* setting : kIdentitySettings) {
      if (!profile.value(setting).empty()) return unusable_profile(setting);
    }
    return std::optional<Credentials>();
  }

  // The identity that assumes the profile's role.
  Result<Credentials> caller_of(const FoundProfile& profile, int depth) {
    const std::string parent = profile.value("source_profile");
    const std::string source = profile.value("credential_source");
    if (parent.empty() && source.empty()) return unusable_profile("role_arn");
    if (!parent.empty() && !source.empty())
      return Error{ErrorCode::kInvalidArgument, "it sets source_profile and credential_source",
                   "remove one of them"};
    const std::string setting =
        parent.empty() ? "credential_source " + source : "source_profile " + parent;
    auto caller = parent.empty() ? of_source(source) : of_parent(parent, depth + 1);
    if (!caller) return std::move(caller).error().in(setting);
    if (*caller) return std::move(**caller);
    return Error{ErrorCode::kInvalidArgument, "it sets " + setting + ", which has no credentials",
                 "name the identity that the role trusts"};
  }

  Result<std::optional<Credentials>> of_parent(const std::string& parent, int depth) {
    constexpr int kRolesMax = 5;
    if (depth > kRolesMax)
      return Error{ErrorCode::kInvalidArgument, "a loop, or a chain of more than 5 roles",
                   "end the chain at a profile that has keys or a credential_source"};
    const FoundProfile profile =
        TRY(read_profile(*context_.file_system, context_.environment, parent));
    // As in AWS's tools, keys end the chain, so a profile can be its own source.
    if (keys_of(profile)) return keys_of(profile);
    return of_profile(profile, depth);
  }

  Result<std::optional<Credentials>> of_source(const std::string& source) {
    if (source == "Environment") return environment_source(context_)->fetch();
    if (source == "EcsContainer") return container_source(context_)->fetch();
    if (source == "Ec2InstanceMetadata") return instance_->fetch();
    return Error{ErrorCode::kInvalidArgument, "unknown source",
                 "use Environment, EcsContainer or Ec2InstanceMetadata"};
  }

  const SourceContext context_;
  // Kept, because it remembers whether the metadata service has ever answered.
  const std::unique_ptr<CredentialSource> instance_ = instance_source(context_);
};

}  // namespace

std::unique_ptr<CredentialSource> environment_source(SourceContext context) {
  return std::make_unique<EnvironmentSource>(std::move(context));
}

std::unique_ptr<CredentialSource> profile_source(SourceContext context) {
  return std::make_unique<ProfileSource>(std::move(context));
}

}  // namespace lynxdb::s3
