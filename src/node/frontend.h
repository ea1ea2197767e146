// The part of a node that clients see: its services, and the listeners in front of them.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <string_view>

#include "platform/config/server_config.h"
#include "server/server.h"
#include "services/host/service_parts.h"

namespace lynxdb::node {

class Frontend {
 public:
  // Starts the services, then serves at the port of `listener`; null: it listens now.
  // Errors: those of server::Server::start().
  static Result<std::unique_ptr<Frontend>> start(const config::ServerConfig& config,
                                                 services::ServiceParts service_parts,
                                                 const server::ServerParts& server_parts,
                                                 std::unique_ptr<server::Listener> listener);
  ~Frontend();
  Frontend(const Frontend&) = delete;
  Frontend& operator=(const Frontend&) = delete;

  const server::Server& server() const { return *server_; }
  // Handles a message from another node's services. Thread-safe, also after stop().
  Result<std::string> receive(std::string_view message) const;

  // Nothing changes if the certificates cannot be read.
  Result<> reload(const config::ServerConfig& config);
  // Ends the requests within `grace`, then the services. Idempotent.
  void stop(std::chrono::nanoseconds grace);

 private:
  Frontend();

  std::unique_ptr<services::Services> services_;
  std::unique_ptr<server::Server> server_;
};

}  // namespace lynxdb::node
