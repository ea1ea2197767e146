// The self-signed certificates of automatic TLS. One is trusted because it is in the object store,
// so it names no host, has no issuer but itself, and is valid whatever a clock says.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "platform/base/result.h"

using X509 = struct x509_st;  // NOLINT(readability-identifier-naming): OpenSSL's.

namespace lynxdb::cluster {

// The DNS name in every such certificate, which clients expect instead of the host they dialled.
inline constexpr const char* kNodeCertificateName = "lynxdb-node";
inline constexpr std::size_t kNodeCertificateBytesMax = 4096;

struct NodeCertificate {
  std::string id;   // 32 hexadecimal digits derived from the public key; also the common name.
  std::string pem;  // Exactly one certificate.
};

struct NodeKey {
  NodeCertificate certificate;
  std::string private_pem;
};

// A new P-256 key. Errors: kIo, OpenSSL cannot make one.
Result<NodeKey> generate_node_key();
// These ignore anything in `text` but the first PEM block of each kind. Errors: kCorruption.
Result<NodeCertificate> parse_node_certificate(std::string_view text);
Result<NodeKey> parse_node_key(std::string_view text);

// "" if it is some other kind of certificate.
std::string node_certificate_id(X509* certificate);

}  // namespace lynxdb::cluster
