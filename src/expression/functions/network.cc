// cidrmatch.
#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "expression/functions/call.h"
#include "expression/functions/function.h"
#include "expression/nodes/nodes.h"
#include "expression/nodes/values.h"

namespace lynxdb::query {

using event::ColumnBuilder;
using event::ValueView;

namespace {

using Arguments = std::span<const ValueView>;

struct Address {
  std::array<unsigned char, 16> bytes{};
  int bits = 0;  // 32 or 128; 0 = no address.
};

Address parse_address(std::string_view text) {
  Address address;
  std::array<char, INET6_ADDRSTRLEN> terminated{};
  if (text.empty() || text.size() >= terminated.size()) return address;
  std::copy(text.begin(), text.end(), terminated.begin());
  if (text.find('\0') != std::string_view::npos) return address;
  if (::inet_pton(AF_INET, terminated.data(), address.bytes.data()) == 1)
    address.bits = 32;
  else if (::inet_pton(AF_INET6, terminated.data(), address.bytes.data()) == 1)
    address.bits = 128;
  return address;
}

// 10.0.0.0/8, 2001:db8::/32; an address alone is a network of one.
struct Network {
  Address address;
  int prefix_bits = 0;

  bool contains(std::string_view text) const {
    const Address other = parse_address(text);
    if (other.bits != address.bits) return false;
    const auto whole = static_cast<std::size_t>(prefix_bits / 8);
    if (!std::equal(other.bytes.begin(), other.bytes.begin() + whole, address.bytes.begin()))
      return false;
    const int rest = prefix_bits % 8;
    if (rest == 0) return true;
    const unsigned mask = 0xff00U >> static_cast<unsigned>(rest) & 0xffU;
    return ((other.bytes[whole] ^ address.bytes[whole]) & mask) == 0;
  }
};

std::optional<Network> parse_network(std::string_view text) {
  const std::size_t slash = text.find('/');
  Network network{.address = parse_address(text.substr(0, slash))};
  if (network.address.bits == 0) return std::nullopt;
  network.prefix_bits = network.address.bits;
  if (slash == std::string_view::npos) return network;
  const std::string_view prefix = text.substr(slash + 1);
  const char* end = prefix.data() + prefix.size();
  const auto [stop, error] = std::from_chars(prefix.data(), end, network.prefix_bits);
  if (error != std::errc{} || stop != end || network.prefix_bits < 0 ||
      network.prefix_bits > network.address.bits)
    return std::nullopt;
  return network;
}

// f(text) for the value, or for each element of a list.
template <typename F>
void for_each_text(ValueView value, F&& f) {
  std::string scratch;
  if (value.type() != event::Type::kList) return f(text_of(value, scratch));
  for (std::size_t i = 0; i < value.list_size(); ++i) f(text_of(value.list_at(i), scratch));
}

// The first argument: one network, or a list of them, in which text that is none does not count.
std::vector<Network> parse_networks(ValueView value) {
  std::vector<Network> networks;
  for_each_text(value, [&](std::string_view text) {
    if (const auto network = parse_network(text)) networks.push_back(*network);
  });
  return networks;
}

Result<ExpressionPtr> build_cidrmatch(FunctionArguments arguments, const FunctionContext& context) {
  std::vector<Network> literal;
  if (const auto value = constant_argument(arguments, 0); value && !value->is_null()) {
    literal = parse_networks(*value);
    if (literal.empty())
      return context.at_argument(0, {ErrorCode::kInvalidArgument,
                                     "cidrmatch(): '" + event::text(*value) + "' is not a network",
                                     "cidrmatch(\"10.0.0.0/8\", client_ip)"});
  }
  const auto row = [literal](Arguments values, ColumnBuilder& out) {
    const std::vector<Network> computed =
        literal.empty() ? parse_networks(values[0]) : std::vector<Network>();
    const std::vector<Network>& networks = literal.empty() ? computed : literal;
    if (networks.empty()) return out.append_null();
    std::string scratch;
    const std::string_view address = text_of(values[1], scratch);
    out.append_bool(std::ranges::any_of(
        networks, [&](const Network& network) { return network.contains(address); }));
  };
  return make_call(std::move(arguments), {.row = row, .lists = ListMode::kAny, .list_argument = 1});
}

constexpr std::array kNetworkFunctions = {Function{"cidrmatch", 2, 2, build_cidrmatch}};

}  // namespace

std::span<const Function> network_functions() { return kNetworkFunctions; }

}  // namespace lynxdb::query
