#include "cluster/resolve.h"

namespace lynxdb::cluster {

Resolved resolve(const std::string& address) {
  Resolved resolved;
  const std::size_t colon = address.rfind(':');
  if (colon == std::string::npos) return resolved;
  resolved.host = address.substr(0, colon);
  if (resolved.host.starts_with('[') && resolved.host.ends_with(']'))
    resolved.host = resolved.host.substr(1, resolved.host.size() - 2);
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* first = nullptr;
  if (::getaddrinfo(resolved.host.c_str(), address.substr(colon + 1).c_str(), &hints, &first) == 0)
    resolved.first.reset(first);
  return resolved;
}

}  // namespace lynxdb::cluster
