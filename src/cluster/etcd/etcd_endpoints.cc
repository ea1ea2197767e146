#include "cluster/etcd/etcd_endpoints.h"

#include "platform/curl/url.h"

namespace lynxdb::cluster {
namespace {

Result<EtcdEndpoint> parse_endpoint(const std::string& text, bool has_certificates) {
  const char* const scheme = has_certificates ? "https://" : "http://";
  const auto url = curl::split_url(text.find("://") == std::string::npos ? scheme + text : text);
  if (!url || url->has_more || !url->path.empty())
    return Error{ErrorCode::kInvalidArgument,
                 "cluster.etcd.endpoints: '" + text + "' is not the address of an etcd member",
                 "write each as http://host:2379 or https://host:2379"};
  return EtcdEndpoint{url->host + ":" + (url->port.empty() ? "2379" : url->port), url->tls};
}

}  // namespace

Result<std::vector<EtcdEndpoint>> parse_endpoints(const EtcdOptions& options) {
  if (options.endpoints.empty()) {
    return Error{ErrorCode::kInvalidArgument, "cluster.metadata is etcd, but no etcd is named",
                 "set cluster.etcd.endpoints, such as [\"http://etcd-1:2379\"]"};
  }
  const bool has_certificates = !options.ca_file.empty() || !options.cert_file.empty();
  std::vector<EtcdEndpoint> endpoints;
  for (const std::string& text : options.endpoints)
    endpoints.push_back(TRY(parse_endpoint(text, has_certificates)));
  return endpoints;
}

}  // namespace lynxdb::cluster
