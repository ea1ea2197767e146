#include "cluster/resolve.h"

namespace lynxdb::cluster {

std::string host_of(const std::string& address) {
  const std::string host = address.substr(0, address.rfind(':'));
  return host.starts_with('[') && host.ends_with(']') ? host.substr(1, host.size() - 2) : host;
}

Resolved resolve(const std::string& address) {
  Resolved resolved;
  const std::size_t colon = address.rfind(':');
  if (colon == std::string::npos) return resolved;
  resolved.host = host_of(address);
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* first = nullptr;
  if (::getaddrinfo(resolved.host.c_str(), address.substr(colon + 1).c_str(), &hints, &first) == 0)
    resolved.first.reset(first);
  return resolved;
}

}  // namespace lynxdb::cluster
