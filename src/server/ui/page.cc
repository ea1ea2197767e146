#include "server/ui/page.h"

#include <algorithm>
#include <charconv>
#include <ranges>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "platform/base/hash.h"
#include "platform/base/percent_encoding.h"
#include "platform/base/text.h"

namespace lynxdb::server {
namespace {

constexpr std::string_view kPagePath = "/ui/";
constexpr std::string_view kPageIndex = "index.html";
constexpr std::string_view kPagePolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
    "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

// The `q` of `name` in a header such as Accept, in thousandths; 0 when it is not named.
int weight_in(std::string_view header, std::string_view name) {
  std::string list(header);
  std::erase_if(list, [](char c) { return c == ' ' || c == '\t'; });
  for (const auto part : std::views::split(list, ',')) {
    const std::string_view item(part.begin(), part.end());
    if (!base::equal_ignoring_case(item.substr(0, item.find(';')), name)) continue;
    const std::size_t at = item.find(";q=0");
    if (at == std::string_view::npos) return 1000;
    const std::string digits = std::string(item.substr(std::min(at + 5, item.size()))) + "000";
    int weight = 0;
    std::from_chars(digits.data(), digits.data() + 3, weight);
    return weight;
  }
  return 0;
}

bool prefers_html(const Request& request) {
  const std::string_view accept = request.headers.get("Accept");
  // What Java's HttpURLConnection sends for every program that does not say.
  if (accept.starts_with("text/html, image/gif, image/jpeg")) return false;
  return weight_in(accept, "text/html") > weight_in(accept, "application/json");
}

// "?a=b", or "".
std::string query_string_of(const Parameters& parameters) {
  std::string text;
  for (const auto& [name, value] : parameters.all())
    text +=
        (text.empty() ? '?' : '&') + base::percent_encode(name) + '=' + base::percent_encode(value);
  return text;
}

// Relative, so that it leads to the page below any prefix. But a proxy may hand on /prefix as /,
// from where "ui/" would leave the prefix: such proxies name it.
std::string page_location(const Request& request) {
  std::string_view prefix = request.headers.get("X-Forwarded-Prefix");
  if (prefix.ends_with('/')) prefix.remove_suffix(1);
  const bool is_path =
      prefix.starts_with('/') && prefix.find("//") == std::string_view::npos &&
      !prefix.ends_with('/') &&
      std::ranges::all_of(prefix, [](char c) { return c == '/' || base::is_unreserved_in_url(c); });
  return (is_path ? std::string(prefix) + "/ui/" : "ui/") + query_string_of(request.query);
}

Response page_sentence(int status, std::string text) {
  Response response{
      .status = status, .content_type = std::string(kPlainText), .body = std::move(text)};
  response.headers.add("Cache-Control", "no-store");
  return response;
}

Response redirect_to_page(const Request& request) {
  Response response = page_sentence(302, "");
  response.headers.add("Location", page_location(request));
  return response;
}

const PageFile* find_page_file(std::span<const PageFile> files, std::string_view name) {
  const auto found = std::ranges::find(files, name, &PageFile::name);
  return found == files.end() ? nullptr : &*found;
}

// "" of what is not served by its own name.
std::string_view page_file_type(std::string_view name) {
  if (name.ends_with(".html")) return "text/html; charset=utf-8";
  if (name.ends_with(".js")) return "text/javascript; charset=utf-8";
  if (name.ends_with(".css")) return "text/css; charset=utf-8";
  return name.ends_with(".svg") ? "image/svg+xml" : "";
}

void set_packed_body(std::span<const PageFile> files, const PageFile& file, const Request& request,
                     Response& response) {
  for (const auto& [coding, ending] : {std::pair("br", ".br"), {"gzip", ".gz"}}) {
    const PageFile* packed = find_page_file(files, std::string(file.name) + ending);
    if (packed == nullptr || weight_in(request.headers.get("Accept-Encoding"), coding) == 0)
      continue;
    response.headers.add("Content-Encoding", coding);
    response.body = packed->bytes;
    return;
  }
  response.body = file.bytes;
}

Response page_file_response(std::span<const PageFile> files, const PageFile& file,
                            const Request& request) {
  Response response;
  response.content_type = page_file_type(file.name);
  response.headers.add("Content-Security-Policy", kPagePolicy);
  response.headers.add("X-Content-Type-Options", "nosniff");
  response.headers.add("Referrer-Policy", "no-referrer");
  response.headers.add("Vary", "Accept-Encoding");
  if (file.name.ends_with(".html")) {
    const std::string tag = fmt::format("\"{:016x}\"", base::xxh3(file.bytes));
    response.headers.add("Cache-Control", "no-cache");
    response.headers.add("ETag", "W/" + tag);  // Weak: it is that of all codings.
    if (request.headers.get("If-None-Match").find(tag) != std::string_view::npos)
      response.status = 304;
  } else {
    response.headers.add("Cache-Control", "public, max-age=31536000, immutable");
  }
  if (response.status == 200) set_packed_body(files, file, request, response);
  return response;
}

}  // namespace

std::optional<Response> page_response(std::span<const PageFile> files, const Request& request) {
  const std::string_view path = request.path;
  if (request.method != Method::kGet && request.method != Method::kHead) return std::nullopt;
  // HEAD /ui asks whether that index exists.
  if ((path == "/ui" && request.method == Method::kGet) ||
      ((path == "/" || path == "/ui") && prefers_html(request)))
    return redirect_to_page(request);
  if (!path.starts_with(kPagePath)) return std::nullopt;
  if (files.empty() && path == kPagePath)
    return page_sentence(404, "This LynxDB was built without its web page (-DLYNXDB_UI=OFF).\n");
  const std::string_view name = path == kPagePath ? kPageIndex : path.substr(kPagePath.size());
  const PageFile* file = find_page_file(files, name);
  if (file == nullptr || page_file_type(name).empty()) return std::nullopt;
  return page_file_response(files, *file, request);
}

std::optional<Response> disabled_page_response(const Request& request) {
  if (request.method != Method::kGet || (request.path != "/ui" && request.path != kPagePath))
    return std::nullopt;
  return page_sentence(404, "The web interface is disabled on this server (no_ui).\n");
}

std::string page_url(std::string server_url) {
  for (const std::string_view everywhere : {"//0.0.0.0:", "//[::]:"})
    if (const std::size_t at = server_url.find(everywhere); at != std::string::npos)
      server_url.replace(at, everywhere.size(), "//localhost:");
  if (server_url.ends_with('/')) server_url.pop_back();
  return server_url + std::string(kPagePath);
}

}  // namespace lynxdb::server
