// The certificate of a server that no authority vouches for, so that a person can.
#pragma once

#include <optional>
#include <string>

#include "platform/base/result.h"

namespace lynxdb::client {

struct Certificate {
  std::string fingerprint;  // SHA-256 as the server prints it at its start: "3F:A0:...".
  std::string pin;          // Of its public key, for HttpClient::Options::tls_pins.
};

// Nullopt when the server has no TLS, or the system trusts it. Sends no key. Errors: those of
// HttpClient::send().
Result<std::optional<Certificate>> untrusted_certificate(const std::string& server);

}  // namespace lynxdb::client
