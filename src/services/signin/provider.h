// OpenID Connect's code flow with PKCE, against one provider.
//
// Nothing is kept between its two steps. The browser holds one secret, the attempt, from which
// state, nonce and code verifier are derived; so any node can finish what another has begun.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/clock.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"
#include "platform/config/server_config.h"
#include "services/signin/answers.h"
#include "services/signin/claims.h"
#include "services/signin/transport.h"

namespace lynxdb::signin {

struct Departure {
  std::string url;      // Where the browser goes.
  std::string attempt;  // What it keeps to itself meanwhile.
};

// What the provider has put into the address that it sent the browser back to.
struct Arrival {
  std::string attempt;
  std::string state{};
  std::string code{};
  std::string issuer{};
  std::string error{};
  std::string error_description{};
};

struct Identity {
  std::string name;
  std::vector<std::string> groups;
  std::string sign_out_url;   // Ends the session at the provider; may be "".
  bool omits_groups = false;  // See Claims.
};

// Thread-safe. Its calls wait for the provider. Errors of all: kUnavailable (no answer), kParse
// (one that makes no sense). No error holds a secret.
class Provider {
 public:
  using Options = config::SignInConfig::Oidc;

  // `transport` and `clock` must outlive it.
  Provider(Options options, Transport& transport, const base::Clock& clock)
      : options_(std::move(options)), transport_(transport), clock_(clock) {}

  Result<Departure> begin();
  // Errors: also kForbidden.
  Result<Identity> finish(const Arrival& arrival);

 private:
  Result<Endpoints> endpoints() EXCLUDES(mutex_);
  Result<std::string> get(const std::string& url, std::string authorization = "");
  Result<Tokens> redeem(const Endpoints& at, const Arrival& arrival);
  Result<Claims> claims_of(const Endpoints& at, const Tokens& tokens, std::string_view attempt);

  const Options options_;
  Transport& transport_;
  const base::Clock& clock_;
  base::Mutex mutex_;
  // A failure is remembered, too: anybody can begin a sign-in.
  std::optional<Result<Endpoints>> discovered_ GUARDED_BY(mutex_);
  base::Clock::Monotonic discovered_until_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::signin
