#include "server/auth/people.h"

#include <algorithm>
#include <utility>

#include "platform/base/text.h"
#include "platform/config/values.h"
#include "services/auth/person.h"

namespace lynxdb::server {
namespace {

constexpr std::size_t kSignInThreads = 4;
constexpr std::size_t kSignInsWaitingMax = 64;

// One of two would be the client's own.
Result<> check_sent_once(const Headers& headers, const std::string& name) {
  const auto is_it = [&](const auto& field) {
    return base::equal_ignoring_case(field.first, name);
  };
  if (std::ranges::count_if(headers.all(), is_it) < 2) return {};
  return Error{ErrorCode::kForbidden, "the request has the header " + name + " twice",
               "the proxy must replace that header, not add to it"};
}

}  // namespace

bool SignInSetup::has_issued(const metadata::ApiKey& key) const {
  const std::string mark = auth::provider_mark_of(key);
  if (mark.empty() && !auth::is_session(key)) return !config.proxy.user_header.empty();
  return provider != nullptr && (mark.empty() || mark == auth::provider_mark(config.oidc.issuer));
}

std::string_view SignInSetup::named_by_proxy(const Request& head) const {
  if (config.proxy.user_header.empty()) return "";
  const std::optional<base::IpAddress> peer = base::parse_ip_address(head.peer);
  const bool is_trusted =
      peer && std::ranges::any_of(config.proxy.networks, [&](const base::IpNetwork& network) {
        return network.admits(*peer);
      });
  return is_trusted ? head.headers.get(config.proxy.user_header) : "";
}

Result<std::vector<std::string>> SignInSetup::groups_by_proxy(const Request& head) const {
  TRY(check_sent_once(head.headers, config.proxy.user_header));
  TRY(check_sent_once(head.headers, config.proxy.groups_header));
  return config::split_list(head.headers.get(config.proxy.groups_header));
}

Result<metadata::ApiKeyPtr> SignInSetup::key_by_proxy(const Request& head,
                                                      const auth::RoleSet& roles) const {
  const std::vector<std::string> groups = TRY(groups_by_proxy(head));
  metadata::ApiKey key =
      TRY(auth::rights_of(named_by_proxy(head), groups, rules, /*omits_groups=*/false, &roles));
  key.id = std::string(auth::kProxyMark) + key.name;
  return metadata::ApiKeyPtr(std::make_shared<metadata::ApiKey>(std::move(key)));
}

void People::configure(const config::SignInConfig& config) {
  const auto setup = std::make_shared<SignInSetup>();
  setup->config = config;
  for (const std::string& text : config.groups)
    if (auto rule = config::parse_group_rule(text)) setup->rules.push_back(*std::move(rule));
  if (!config.oidc.issuer.empty())
    setup->provider = std::make_unique<signin::Provider>(config.oidc, transport_, clock_);
  const base::MutexLock lock(mutex_);
  setup_ = setup;
  if (setup->provider == nullptr) return;
  if (work_ == nullptr)
    work_ = std::make_unique<base::ThreadPool>(kSignInThreads, kSignInsWaitingMax);
  work_->try_submit([this, setup] {
    if (const auto tried = setup->provider->begin(); !tried)
      log_(base::Severity::kWarning, "nobody can sign in for now: " + tried.error().one_line());
  });
}

std::shared_ptr<const SignInSetup> People::setup() const {
  const base::MutexLock lock(mutex_);
  return setup_;
}

bool People::submit(std::function<void()> work) {
  const base::MutexLock lock(mutex_);
  return work_ != nullptr && work_->try_submit(std::move(work));
}

void People::stop() {
  transport_.stop();
  std::unique_ptr<base::ThreadPool> ending;  // Waited for without the lock.
  const base::MutexLock lock(mutex_);
  ending.swap(work_);
}

}  // namespace lynxdb::server
