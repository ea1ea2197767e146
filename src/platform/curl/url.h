// URLs, split by libcurl, so that a check sees the host that a transfer will connect to.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace lynxdb::curl {

struct Url {
  bool tls = true;
  std::string host;       // An IPv6 address is in brackets, with its zone if it has one.
  std::string port;       // Empty if none is given.
  std::string path;       // Still encoded, and without slashes at its end.
  bool has_more = false;  // A user, a password, a query or a fragment.

  std::string authority() const { return port.empty() ? host : host + ":" + port; }
  std::string origin() const { return (tls ? "https://" : "http://") + authority(); }
};

// Nullopt unless `text` is an http:// or https:// URL in printable ASCII. Thread-safe. The first
// call loads libcurl, which takes longer than most queries of a file.
std::optional<Url> split_url(std::string_view text);

// localhost, 127.x.y.z or [::1], which no proxy can reach.
bool is_loopback_host(std::string_view host);

}  // namespace lynxdb::curl
