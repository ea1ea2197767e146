// Where the system says that a host:port lies. Include in .cc files only.
#pragma once

#include <netdb.h>

#include <memory>
#include <string>

namespace lynxdb::cluster {

struct FreeAddresses {
  void operator()(addrinfo* first) const { ::freeaddrinfo(first); }
};

struct Resolved {
  std::string host;                                // Without brackets.
  std::unique_ptr<addrinfo, FreeAddresses> first;  // Null: no port, or no such name.
};

// For connections. May ask a name server.
Resolved resolve(const std::string& address);

}  // namespace lynxdb::cluster
