#include "platform/s3/credential_chain.h"

#include <utility>

#include "platform/s3/profile_file.h"

namespace lynxdb::s3 {

bool CredentialChain::is_valid() const {
  if (!current_ || refused_) return false;
  return !current_->expires_ns || clock_.wall_ns() < *current_->expires_ns;
}

bool CredentialChain::wants_refresh() const {
  if (!is_valid()) return true;
  return current_->expires_ns && clock_.wall_ns() >= *current_->expires_ns - kRefreshAheadNs &&
         clock_.monotonic() >= no_refresh_before_;
}

Result<Credentials> CredentialChain::get() {
  {
    const base::MutexLock lock(mutex_);
    while (refreshing_ && !is_valid()) refreshed_.wait(mutex_);
    if (refreshing_ || !wants_refresh()) return *current_;
    refreshing_ = true;
  }
  Result<Credentials> fresh = ask();
  const base::MutexLock lock(mutex_);
  refreshing_ = false;
  refreshed_.notify_all();
  if (fresh) {
    current_ = *fresh;
    refused_ = false;
    no_refresh_before_ = {};
    return fresh;
  }
  if (!is_valid()) return fresh;
  no_refresh_before_ = clock_.monotonic() + kRetryAfter;
  return *current_;
}

void CredentialChain::refuse(const Credentials& refused) {
  const base::MutexLock lock(mutex_);
  refused_ = refused_ || (current_ && current_->access_key_id == refused.access_key_id &&
                          current_->secret_access_key == refused.secret_access_key &&
                          current_->session_token == refused.session_token);
}

Result<Credentials> CredentialChain::ask() {
  std::string asked;
  for (const auto& source : sources_) {
    FoundCredentials found = source.fetch();
    if (!found) return std::move(found).error().in("S3 credentials (" + source.name + ")");
    if (*found) return std::move(**found);
    asked += (asked.empty() ? "" : ", ") + source.name;
  }
  return Error{ErrorCode::kInvalidArgument, "no S3 credentials; looked at: " + asked,
               "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, write a profile to "
               "~/.aws/credentials, or give the machine a role"};
}

std::vector<CredentialSource> default_sources(const SourceContext& context) {
  std::vector<CredentialSource> sources = {
      {"environment", std::bind_front(environment_credentials, context)},
      {"profile", std::bind_front(profile_credentials, context)},
      {"web identity", std::bind_front(web_identity_credentials, context)},
      {"container", std::bind_front(container_credentials, context)},
      {"EC2 instance", std::bind_front(instance_credentials, context)}};
  // Otherwise the keys would hide the role that is to be assumed with them.
  const auto profile = read_profile(*context.file_system, context.environment);
  if (profile && profile->asked_for && profile->value("credential_source") == "Environment")
    sources.erase(sources.begin());
  return sources;
}

}  // namespace lynxdb::s3
