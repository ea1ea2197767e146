#include "platform/config/values.h"

#include <cstdlib>

#include "platform/base/numbers.h"
#include "platform/base/text.h"

namespace lynxdb::config {
namespace {

bool is_host(std::string_view host) {
  for (const char c : host)
    if (static_cast<unsigned char>(c) <= ' ' || c == '/' || c == '[' || c == ']') return false;
  return true;
}

// A port that lost its colon, rather than a host of that name.
bool is_number(std::string_view text) {
  return text.find_first_not_of("0123456789") == std::string_view::npos;
}

}  // namespace

std::vector<std::string> split_list(std::string_view text) {
  std::vector<std::string> words;
  while (!text.empty()) {
    const std::string_view word = base::trim(base::take_until(text, ','), " ");
    if (!word.empty()) words.emplace_back(word);
  }
  return words;
}

std::string environment(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

std::optional<Address> parse_address(std::string_view text,
                                     std::optional<std::uint16_t> default_port) {
  std::string_view host = text;
  std::string_view port;
  if (text.starts_with('[')) {
    const std::size_t bracket = text.find(']');
    if (bracket == std::string_view::npos) return std::nullopt;
    host = text.substr(1, bracket - 1);
    port = text.substr(bracket + 1);
  } else {
    host = text.substr(0, text.find(':'));
    port = text.substr(host.size());
  }
  if (!port.empty() && (!base::take_prefix(port, ":") || port.empty())) return std::nullopt;
  if (!is_host(host) || text.empty() || is_number(text)) return std::nullopt;
  const std::optional<std::uint16_t> number =
      port.empty() ? default_port : base::to_number<std::uint16_t>(port);
  if (!number) return std::nullopt;
  return Address{std::string(host), *number};
}

std::string address_text(const Address& address) {
  const bool is_v6 = address.host.find(':') != std::string::npos;
  return (is_v6 ? "[" + address.host + "]" : address.host) + ":" + std::to_string(address.port);
}

}  // namespace lynxdb::config
