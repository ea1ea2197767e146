// Sockets and OpenSSL contexts for what talks to a cluster port without gRPC. Include in .cc files
// only.
#pragma once

#include <netdb.h>
#include <openssl/ssl.h>

#include <chrono>
#include <string>

#include "cluster/rpc/cluster_tls.h"
#include "platform/base/c_ptr.h"

namespace lynxdb::cluster {

using TlsContext = base::CPtr<SSL_CTX, SSL_CTX_free>;

// For either side. It shows the node's certificate and knows the authorities, but verifies nothing
// until that is asked for.
TlsContext tls_context_of(const TlsMaterial& tls);
// Whoever is called must have a certificate for that name or address.
void expect_name(SSL* session, const std::string& host);

void set_socket_option(int socket, int level, int name, int value);
// Of each blocking read and write. 0: none.
void set_socket_timeout(int socket, std::chrono::milliseconds timeout);
// A blocking socket with that timeout, connected to the first address that answers; or -1.
int connect_socket(const addrinfo* first, std::chrono::milliseconds timeout);

}  // namespace lynxdb::cluster
