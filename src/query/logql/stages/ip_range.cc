#include "query/logql/stages/ip_range.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>

#include "platform/base/ascii.h"
#include "platform/base/hex.h"
#include "query/logql/stages/compiled_stage.h"

namespace lynxdb::logql::stages {
namespace {

using base::IpAddress;

bool is_in_order(const IpAddress& low, const IpAddress& high) {
  return low.bits == high.bits && low.number <= high.number;
}

bool is_ipv4_character(char c) { return base::is_digit(c) || c == '.'; }
bool is_ipv6_character(char c) { return base::is_hex_digit(c) || c == '.' || c == ':'; }

bool may_begin_ipv4(std::string_view text) {
  return text.size() > 3 && base::is_digit(text[0]) &&
         (text[1] == '.' || text[2] == '.' || text[3] == '.');
}

bool may_begin_ipv6(std::string_view text) {
  std::size_t digits = 0;
  while (digits < std::min<std::size_t>(text.size(), 4) && base::is_hex_digit(text[digits]))
    ++digits;
  return text.substr(digits).starts_with(digits > 0 ? ":" : "::");
}

// The run of characters at the start of `text` that could be an address; empty if none begins.
std::string_view address_candidate(std::string_view text) {
  if (may_begin_ipv4(text))
    return {text.begin(), std::ranges::find_if_not(text, is_ipv4_character)};
  if (may_begin_ipv6(text))
    return {text.begin(), std::ranges::find_if_not(text, is_ipv6_character)};
  return {};
}

}  // namespace

Result<IpRange> IpRange::parse(std::string_view text) {
  if (const std::size_t dash = text.find('-'); dash != std::string_view::npos) {
    const std::optional<IpAddress> first = base::parse_ip_address(text.substr(0, dash));
    const std::optional<IpAddress> last = base::parse_ip_address(text.substr(dash + 1));
    if (first && last && is_in_order(*first, *last)) return IpRange(*first, *last);
  } else if (const std::optional<base::IpNetwork> network = base::parse_ip_network(text)) {
    return IpRange(network->address, network->last());
  }
  return stage_error(fmt::format("ip() does not accept '{}'", text),
                     "write an address, a range such as 10.0.0.1-10.0.0.9, or a network such as "
                     "10.0.0.0/8");
}

bool IpRange::contains(std::string_view candidate) const {
  const std::optional<IpAddress> address = base::parse_ip_address(candidate);
  return address && is_in_order(first_, *address) && is_in_order(*address, last_);
}

bool IpRange::occurs_in(std::string_view text) const {
  for (std::size_t at = 0; at < text.size(); ++at) {
    const bool continues_number =
        at > 0 && base::is_digit(text[at - 1]) && base::is_digit(text[at]);
    if (!is_ipv6_character(text[at]) || continues_number) continue;
    const std::string_view candidate = address_candidate(text.substr(at));
    if (!candidate.empty() && contains(candidate)) return true;
    at += candidate.size();
  }
  return false;
}

}  // namespace lynxdb::logql::stages
