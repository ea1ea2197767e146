// cidrmatch, ipmask.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "platform/base/ip_address.h"
#include "platform/base/text_words.h"
#include "query/execution/interrupted.h"
#include "query/expression/functions/call.h"
#include "query/expression/functions/elements.h"
#include "query/expression/functions/function.h"
#include "query/expression/nodes/nodes.h"
#include "query/expression/nodes/values.h"

namespace lynxdb::query {

namespace {

constexpr std::size_t kComparedNetworksMax = 4;

struct Network : base::IpNetwork {
  std::string leading{};  // What all of its addresses begin with: "10.1." of 10.1.16.0/20.
};

// 10.0.0.0/8 for ::ffff:10.0.0.0/104. All of ::ffff:0:0/96 is left alone: it asks whether an
// address is mapped.
std::optional<Network> as_ipv4_network(const Network& network) {
  const int prefix_bits = network.prefix_bits - base::IpAddress::kMappedPrefixBits;
  if (!network.address.is_mapped_ipv4() || prefix_bits <= 0) return std::nullopt;
  return Network{{network.address.unmapped(), prefix_bits}, {}};
}

std::optional<Network> parse_network(std::string_view text) {
  std::optional<base::IpNetwork> network = base::parse_ip_network(text);
  // Only this function takes -0 for a length.
  if (const std::size_t sign = network ? std::string_view::npos : text.find("/-0");
      sign != std::string_view::npos && text.find_last_not_of('0') == sign + 1)
    network = base::parse_ip_network(std::string(text.substr(0, sign)) + "/0");
  if (!network) return std::nullopt;
  std::size_t leading = 0;
  if (network->address.bits == 32 && text.find('/') != std::string_view::npos)
    for (int bits = 8; bits <= std::min(network->prefix_bits, 24); bits += 8)
      leading = text.find('.', leading) + 1;
  return Network{*network, std::string(text.substr(0, leading))};
}

std::vector<std::string_view> parts_between_commas(std::string_view text) {
  std::vector<std::string_view> parts;
  for (std::size_t at = 0; at <= text.size();) {
    parts.push_back(text.substr(at, text.find(',', at) - at));
    at += parts.back().size() + 1;
    while (at < text.size() && text[at] == ' ') ++at;
  }
  return parts;
}

// The first argument: one network, or a list of them, in which text that is none does not count.
std::vector<Network> parse_networks(ValueView value, bool maps_ipv4) {
  std::vector<Network> networks;
  std::string scratch;
  for (std::size_t i = 0; i < element_count(value); ++i)
    for (const std::string_view part : parts_between_commas(text_of(element_at(value, i), scratch)))
      if (const auto network = parse_network(part))
        networks.push_back(maps_ipv4 ? as_ipv4_network(*network).value_or(*network) : *network);
  return networks;
}

bool is_in_any(std::span<const Network> networks, std::string_view text, bool maps_ipv4) {
  // An IPv4 address has only one spelling, and comparing it is much faster than parsing it. Mapped
  // ones begin with zeros.
  const bool may_be_mapped = text.starts_with(':') || text.starts_with('0');
  const auto may_contain = [&](const Network& each) {
    return base::same_text(text.substr(0, each.leading.size()), each.leading);
  };
  if (!may_be_mapped && networks.size() <= kComparedNetworksMax &&
      std::ranges::none_of(networks, may_contain))
    return false;
  const std::optional<base::IpAddress> address = base::parse_ip_address(text);
  if (!address) return false;
  const bool is_mapped = maps_ipv4 && address->is_mapped_ipv4();
  return std::ranges::any_of(networks, [&](const Network& each) {
    return each.contains(*address) || (is_mapped && each.contains(address->unmapped()));
  });
}

ExpressionPtr match_networks(const std::vector<Network>& networks, ExpressionPtr addresses,
                             bool maps_ipv4) {
  const auto row = [networks, maps_ipv4](RowValues values, ColumnBuilder& out) {
    std::string scratch;
    out.append_bool(is_in_any(networks, text_of(values[0], scratch), maps_ipv4));
  };
  const auto whole = [networks, maps_ipv4](const event::Column& column) -> event::ColumnPtr {
    if (column.kind() != event::Kind::kString) return nullptr;
    std::vector<std::uint8_t> result(column.size());
    for (std::size_t i = 0; i < result.size() && (i % 16 != 0 || !interrupted()); ++i)
      result[i] = is_in_any(networks, column.string_values()[i], maps_ipv4) ? 1 : 0;
    return event::Column::bools(std::move(result), column.null_bitmap());
  };
  return make_call({std::move(addresses)}, {.row = row, .whole = whole, .lists = ListMode::kAny});
}

Result<ExpressionPtr> build_cidrmatch(FunctionArguments arguments, const FunctionContext& context) {
  const bool maps_ipv4 = context.rules.maps_ipv4();
  if (const auto value = constant_argument(arguments, 0); value && !value->is_null()) {
    const std::vector<Network> literal = parse_networks(*value, maps_ipv4);
    const bool lacks_one = value->type() == event::Type::kString &&
                           parts_between_commas(value->as_string()).size() > literal.size();
    if (literal.empty() || lacks_one)
      return context.at_argument(0, {ErrorCode::kInvalidArgument,
                                     "cidrmatch(): '" + event::text(*value) + "' is not a network",
                                     "cidrmatch(\"10.0.0.0/8\", client_ip)"});
    return match_networks(literal, std::move(arguments[1]), maps_ipv4);
  }
  const auto row = [maps_ipv4](RowValues values, ColumnBuilder& out) {
    const std::vector<Network> networks = parse_networks(values[0], maps_ipv4);
    if (networks.empty()) return out.append_null();
    std::string scratch;
    out.append_bool(is_in_any(networks, text_of(values[1], scratch), maps_ipv4));
  };
  return make_call(std::move(arguments), {.row = row, .lists = ListMode::kAny, .list_argument = 1});
}

Result<ExpressionPtr> build_ipmask(FunctionArguments arguments, const FunctionContext& context) {
  if (const auto mask = constant_argument(arguments, 0);
      mask && !base::parse_ipv4(event::text(*mask)))
    return context.at_argument(0, {ErrorCode::kInvalidArgument, "ipmask(): invalid IPv4 mask",
                                   "ipmask(\"255.255.255.0\", client_ip)"});
  const auto row = [maps_ipv4 = context.rules.maps_ipv4()](RowValues values, ColumnBuilder& out) {
    const std::optional<std::uint32_t> mask = base::parse_ipv4(event::text(values[0]));
    std::optional<base::IpAddress> address = base::parse_ip_address(event::text(values[1]));
    if (maps_ipv4 && address) address = address->unmapped();
    if (!mask || !address || address->bits != 32) return out.append_null();
    const std::uint32_t bits = *mask & static_cast<std::uint32_t>(address->number >> 96U);
    out.append_string(fmt::format("{}.{}.{}.{}", bits >> 24U, bits >> 16U & 255U, bits >> 8U & 255U,
                                  bits & 255U));
  };
  return make_call(std::move(arguments), {.row = row, .list_argument = 1});
}

constexpr std::array kNetworkFunctions = {Function{"cidrmatch", 2, 2, build_cidrmatch},
                                          Function{"ipmask", 2, 2, build_ipmask}};

}  // namespace

std::span<const Function> network_functions() { return kNetworkFunctions; }

}  // namespace lynxdb::query
