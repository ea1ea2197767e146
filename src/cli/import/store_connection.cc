#include "cli/import/store_connection.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "cli/import/import_flags.h"
#include "cli/import/store_answers.h"
#include "platform/base/percent_encoding.h"
#include "platform/client/address.h"
#include "platform/s3/digest.h"

namespace lynxdb::cli {
namespace {

// Removes the credentials from `url`.
Result<client::Headers> store_headers(const Arguments& arguments, std::string& url) {
  const char* const variable = std::getenv("LYNXDB_IMPORT_AUTH");
  std::string secret = variable == nullptr ? "" : variable;
  if (const std::size_t end = url.rfind('@'); end != std::string::npos) {
    const std::size_t begin = url.find("://") + 3;
    secret = "Basic " + s3::to_base64(base::percent_decode(url.substr(begin, end - begin)));
    url.erase(begin, end + 1 - begin);
  } else if (secret.find(':') < secret.find(' ')) {
    secret = "Basic " + s3::to_base64(secret);
  }
  client::Headers headers;
  if (!secret.empty()) headers.emplace_back("Authorization", secret);
  const auto& own = arguments.own<ImportFlags>();
  if (own.tenant) headers.emplace_back("X-Scope-OrgID", *own.tenant);
  for (const auto& [name, value] : headers)
    if (std::ranges::any_of(value, [](unsigned char c) { return c < ' '; }))
      return Error{ErrorCode::kInvalidArgument,
                   "--tenant and LYNXDB_IMPORT_AUTH must not contain control characters"};
  return headers;
}

// Loki comes first, because LynxDB answers as both.
Result<std::string> detect_product(const LogStore::Options& options) {
  const client::Response labels = TRY(options.fetch({.path = "/loki/api/v1/labels"}));
  if (answers::at(labels.body, {"status"}) == R"("success")") return std::string("Loki");
  const client::Response root = TRY(options.fetch({.path = "/"}));
  if (answers::at(root.body, {"version", "distribution"}) == R"("opensearch")")
    return std::string("OpenSearch");
  // A user who may read indices need not be allowed to see the version.
  if ((root.status == 403 && root.body.find("cluster:monitor/main") != std::string::npos) ||
      (!answers::at(root.body, {"version", "number"}).empty() &&
       answers::at(root.body, {"lynxdb_version"}).empty()))
    return std::string("Elasticsearch");
  for (const client::Response* response : {&labels, &root}) {
    Result<std::string> body = answers::body_of(*response);
    if (body.has_value()) continue;
    if (body.error().code == ErrorCode::kUnavailable) return body;
    if (body.error().code == ErrorCode::kForbidden)
      return Error{ErrorCode::kForbidden, body.error().message,
                   "set LYNXDB_IMPORT_AUTH to USER:PASSWORD, 'Bearer TOKEN' or 'ApiKey KEY'; "
                   "Loki may also need --tenant"};
  }
  return Error{ErrorCode::kInvalidArgument, "found no Loki, Elasticsearch or OpenSearch",
               "give its base URL, and choose streams or indices with --match"};
}

}  // namespace

Result<StoreConnection> connect_to_store(const Session& session) {
  const Arguments& arguments = session.arguments;
  const auto& own = arguments.own<ImportFlags>();
  std::string url = arguments.positionals.front();
  const client::Headers headers = TRY(store_headers(arguments, url));
  url = TRY(client::parse_servers(url)).front();
  const auto http = std::make_shared<client::HttpClient>(
      client::HttpClient::Options{.servers = {url},
                                  .tls_skip_verify = arguments.tls_skip_verify,
                                  .ca_file = own.ca_file.value_or("")});
  const auto fetch = [http, headers](client::Request request) {
    request.headers.insert(request.headers.end(), headers.begin(), headers.end());
    request.total_max = std::chrono::minutes(5);
    Result<client::Response> response = http->send(request);
    if (!response.has_value() && response.error().code == ErrorCode::kUnavailable)
      response.error().suggestion =
          "check the URL; a private certificate authority needs --ca-file";
    return response;
  };
  LogStore::Options options{
      .fetch = fetch,
      .match = own.match.value_or(""),
      .warn = [console = session.console](const auto& text) { console.note("warning: " + text); }};
  Result<std::string> product = detect_product(options);
  if (!product.has_value()) return std::move(product).error().in(url);
  const bool is_loki = *product == "Loki";
  if (is_loki ? !arguments.time_fields.empty() : own.tenant.has_value())
    return Error{ErrorCode::kInvalidArgument,
                 (is_loki ? "--time-field" : "--tenant") + (" does not apply to " + *product)};
  if (!arguments.time_fields.empty()) options.time_field = arguments.time_fields.front();
  return StoreConnection{(is_loki ? loki_store : elastic_store)(std::move(options)), *product, url};
}

}  // namespace lynxdb::cli
