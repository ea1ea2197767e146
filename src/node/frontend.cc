#include "node/frontend.h"

#include <utility>

#include "services/host/services.h"

namespace lynxdb::node {

Frontend::Frontend() = default;
Frontend::~Frontend() = default;

Result<std::unique_ptr<Frontend>> Frontend::start(const config::ServerConfig& config,
                                                  services::ServiceParts service_parts,
                                                  const server::ServerParts& server_parts,
                                                  std::unique_ptr<server::Listener> listener) {
  std::unique_ptr<Frontend> frontend(new Frontend());
  frontend->services_ = std::make_unique<services::Services>(config, std::move(service_parts));
  frontend->services_->start(config);
  frontend->server_ =
      TRY(server::Server::start(config, *frontend->services_, server_parts, std::move(listener)));
  frontend->services_->start_duties();
  return frontend;
}

Result<std::string> Frontend::receive(std::string_view message) const {
  return services_->messenger.receive(message);
}

Result<> Frontend::reload(const config::ServerConfig& config) {
  TRY(server_->reload(config));
  services_->reload(config);
  return {};
}

void Frontend::stop(std::chrono::nanoseconds grace) {
  server_->stop(grace);
  services_->stop(grace);
}

}  // namespace lynxdb::node
