#include "services/catalog/kinds/tracing.h"

#include <string>

namespace lynxdb::catalog {
namespace {

Result<> check_tracing(const Node& document, Warnings& /*warnings*/) {
  const std::string example = "for example, url: https://jaeger.example.com/trace/{trace_id}";
  TRY(document.allow_keys({"tracing", "url"}));
  const Node* const node = document.find("url");
  if (node == nullptr) return document.error("a tracing tool needs a `url`", example);
  const std::string url = TRY(node->scalar());
  if (!url.starts_with("http://") && !url.starts_with("https://"))
    return node->error("the URL must begin with http:// or https://", example);
  // Otherwise a log line could choose where the link leads.
  const std::size_t start = url.find("//") + 2;
  const std::string host = url.substr(start, url.find_first_of("/?#", start) - start);
  if (host.empty() || host.find_first_of("{@\\ \t\r\n") != std::string::npos)
    return node->error("the URL needs a fixed host, without credentials", example);
  if (url.find("{trace_id}") == std::string::npos)
    return node->error("the URL lacks {trace_id}", example);
  return {};
}

}  // namespace

const Kind kTracingKind = {
    .name = "tracing", .read = auth::Permission::kQuery, .check = check_tracing};

}  // namespace lynxdb::catalog
