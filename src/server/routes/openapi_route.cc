#include "server/routes/openapi_route.h"

#include "server/http/exchange.h"

namespace lynxdb::server {
namespace {

void send_openapi_document(const ExchangePtr& exchange) {
  exchange->respond({.content_type = "application/yaml", .body = std::string(openapi_document())});
}

}  // namespace

void add_openapi_route(Router& router) {
  // Needs no key: the document is the same on every server, and explains how to authenticate.
  router.add({.method = Method::kGet,
              .pattern = "/api/v1/openapi.yaml",
              .needs = auth::Permission::kNone,
              .handler = send_openapi_document,
              .parameters = std::vector<std::string_view>()});
}

}  // namespace lynxdb::server
