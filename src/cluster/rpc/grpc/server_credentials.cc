#include "cluster/rpc/grpc/server_credentials.h"

#include <grpc/grpc.h>
#include <grpc/grpc_security.h>

#include <string>
#include <utility>

namespace lynxdb::cluster {
namespace {

// gRPC's C++ interface has no credentials that change; its C interface asks before each handshake.
class RenewedCredentials final : public grpc::ServerCredentials {
 public:
  explicit RenewedCredentials(ClusterTlsPtr tls)
      : tls_(std::move(tls)),
        credentials_(grpc_ssl_server_credentials_create_with_options(
            grpc_ssl_server_credentials_create_options_using_config_fetcher(
                GRPC_SSL_REQUEST_AND_REQUIRE_CLIENT_CERTIFICATE_AND_VERIFY, &fetch, this))) {}
  ~RenewedCredentials() override { grpc_server_credentials_release(credentials_); }

  void SetAuthMetadataProcessor(
      const std::shared_ptr<grpc::AuthMetadataProcessor>& /*processor*/) override {}

 private:
  int AddPortToServer(const std::string& address, grpc_server* server) override {
    return grpc_server_add_http2_port(server, address.c_str(), credentials_);
  }

  static grpc_ssl_certificate_config_reload_status fetch(
      void* self, grpc_ssl_server_certificate_config** config) {
    auto& own = *static_cast<RenewedCredentials*>(self);
    const base::MutexLock lock(own.mutex_);
    // The first call comes when the port opens.
    if (own.shown_ != nullptr) own.tls_->count_handshake();
    TlsMaterialPtr now = own.tls_->now();
    if (now == own.shown_) return GRPC_SSL_CERTIFICATE_CONFIG_RELOAD_UNCHANGED;
    const grpc_ssl_pem_key_cert_pair pair{now->key.c_str(), now->cert_chain.c_str()};
    *config = grpc_ssl_server_certificate_config_create(now->authorities.c_str(), &pair, 1);
    own.shown_ = std::move(now);
    return GRPC_SSL_CERTIFICATE_CONFIG_RELOAD_NEW;
  }

  const ClusterTlsPtr tls_;
  base::Mutex mutex_;
  TlsMaterialPtr shown_ GUARDED_BY(mutex_);
  grpc_server_credentials* const credentials_;
};

}  // namespace

std::shared_ptr<grpc::ServerCredentials> server_credentials(const ClusterTlsPtr& tls) {
  if (tls == nullptr) return grpc::InsecureServerCredentials();
  return std::make_shared<RenewedCredentials>(tls);
}

}  // namespace lynxdb::cluster
