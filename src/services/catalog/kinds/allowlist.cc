#include "services/catalog/kinds/allowlist.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "platform/base/text.h"
#include "platform/base/wildcard.h"
#include "platform/config/receiver_values.h"
#include "platform/config/setting_keys.h"
#include "platform/config/values.h"
#include "platform/curl/url.h"
#include "services/auth/audience.h"
#include "services/catalog/kinds/receiver.h"
#include "services/notify/address_guard.h"

namespace lynxdb::catalog {
namespace {

// A star stands for whole labels, or `*example.com` would allow `badexample.com`.
bool is_host_pattern(const std::string& text) {
  const std::string rest = text == "*" ? "any" : text.substr(text.starts_with("*.") ? 2 : 0);
  const std::optional<curl::Url> url = curl::split_url("http://" + rest);
  return url && url->authority() == rest && !rest.contains('*');
}

Result<std::vector<std::string>> read_allowed(const Node& document, const std::string& key,
                                              bool (*is_valid)(const std::string&),
                                              const std::string& example) {
  const Node* const node = document.find(key);
  if (node == nullptr) return std::vector<std::string>();
  std::vector<std::string> items = config::split_list(TRY(joined_text(*node)));
  if (!items.empty() && std::ranges::all_of(items, is_valid)) return items;
  return node->error("invalid " + key, "write a list such as " + example);
}

Result<Allowlist> read_allowlist(const Node& document) {
  TRY(document.allow_keys(
      {"allowlist", "teams", "hosts", "networks", "use_proxy", "mail_domains", "mail_server"}));
  const auto is_network = [](const std::string& text) {
    return base::parse_ip_network(text).has_value();
  };
  Allowlist list{
      .teams = TRY(read_allowed(
          document, "teams", [](const std::string&) { return true; }, "[payments]")),
      .hosts = TRY(read_allowed(document, "hosts", is_host_pattern,
                                R"([hooks.slack.com, "*.example.com", "10.1.2.3:8080"])")),
      .guard = {TRY(read_allowed(document, "networks", is_network, "[10.1.0.0/16]"))},
      .mail_domains =
          TRY(read_allowed(document, "mail_domains", is_host_pattern, "[example.com]"))};
  if (const Node* const node = document.find("use_proxy")) {
    const std::optional<bool> uses_proxy = config::parse_bool(node->text);
    if (!uses_proxy) return node->error("use_proxy must be true or false");
    list.guard.uses_proxy = *uses_proxy;
  }
  if (const Node* const node = document.find("mail_server")) list.mail_server = TRY(node->scalar());
  if (list.mail_domains.empty() != list.mail_server.empty() ||
      (list.hosts.empty() && list.mail_domains.empty()))
    return document.error("an allowlist needs `hosts`, or `mail_domains` with `mail_server`",
                          "mail_server names an email receiver of the server's configuration");
  return list;
}

Result<> check_allowlist(const Node& document, Warnings& /*warnings*/) {
  TRY(read_allowlist(document));
  return {};
}

bool has_allowed_name(std::span<const std::string> patterns, const std::string& name) {
  return std::ranges::any_of(patterns, [&](const std::string& pattern) {
    return base::matches_wildcards(base::lower_case(pattern), base::lower_case(name));
  });
}

Error not_on_allowlist(const std::string& what, const std::string& key) {
  return {ErrorCode::kForbidden, what + " is not allowed",
          "ask an administrator to add it to the `" + key + "` of an allowlist"};
}

Result<config::AddressGuard> allow_url(std::span<const Allowlist> lists, const curl::Url& url) {
  const std::string with_port =
      url.port.empty() ? url.host + (url.tls ? ":443" : ":80") : url.authority();
  const std::string bare(base::trim(url.host, "[]"));
  const std::optional<base::IpAddress> address = base::parse_ip_address(bare);
  config::AddressGuard guard;
  bool is_listed = false;
  for (const Allowlist& list : lists) {
    if (!has_allowed_name(list.hosts, url.host) && !has_allowed_name(list.hosts, with_port))
      continue;
    is_listed = true;
    guard.networks.append_range(list.guard.networks);
    guard.uses_proxy |= list.guard.uses_proxy;
    // An address that is listed as a host needs no network.
    if (address && (std::ranges::contains(list.hosts, url.host) ||
                    std::ranges::contains(list.hosts, with_port)))
      guard.networks.push_back(bare);
  }
  if (!is_listed) return not_on_allowlist("the host " + url.authority(), "hosts");
  if (address && !notify::may_connect(guard, *address))
    return not_on_allowlist("the address " + bare, "networks");
  return guard;
}

// One mail goes through one server: that of the first list with all of the recipients' domains.
Result<> allow_mail(std::vector<Allowlist> lists,
                    std::span<const config::ReceiverConfig> configured,
                    config::ReceiverConfig& receiver) {
  for (const std::string& mailbox : receiver.to) {
    const std::string address = config::parse_mailbox(mailbox)->address;
    const std::string domain = address.substr(address.find('@') + 1);
    // Some servers relay a%b@c and b!a@c to b.
    if (address.find_first_of("%!") != std::string::npos)
      return Error{ErrorCode::kForbidden, "a recipient has % or !", "use a plain address"};
    std::erase_if(
        lists, [&](const Allowlist& list) { return !has_allowed_name(list.mail_domains, domain); });
    if (lists.empty()) return not_on_allowlist("the mail domain " + domain, "mail_domains");
  }
  const auto server =
      std::ranges::find(configured, lists.front().mail_server, &config::ReceiverConfig::name);
  if (server == configured.end() || server->type != config::ReceiverType::kEmail)
    return Error{ErrorCode::kForbidden,
                 "the mail server '" + lists.front().mail_server + "' is not configured",
                 "ask an administrator to add an email receiver of that name to every node's file"};
  const config::ReceiverConfig own = std::exchange(receiver, *server);
  std::tie(receiver.name, receiver.audience, receiver.to, receiver.teams) =
      std::tie(own.name, own.audience, own.to, own.teams);
  return {};
}

}  // namespace

const Kind kAllowlistKind = {
    .name = "allowlist", .check = check_allowlist, .preview = preview_receivers};

std::vector<Allowlist> stored_allowlists(const metadata::Records& records) {
  std::vector<Allowlist> lists;
  for (const metadata::RecordPtr& record : records.list(kAllowlistKind.name)) {
    const Result<Node> document = parse_document(record->body);
    const Result<Allowlist> list = document ? read_allowlist(*document) : document.error();
    lists.push_back(list ? *list
                         : Allowlist{.problem = "an administrator must apply the allowlist '" +
                                                record->name + "' again, as it is unreadable"});
  }
  return lists;
}

Result<> apply_allowlists(std::vector<Allowlist> lists,
                          std::span<const config::ReceiverConfig> configured,
                          config::ReceiverConfig& receiver) {
  std::erase_if(lists, [&](const Allowlist& list) {
    return !auth::is_open_to_audience(list.teams, *receiver.audience);
  });
  if (receiver.type == config::ReceiverType::kEmail)
    return allow_mail(std::move(lists), configured, receiver);
  // The URLs share one guard, and a name must not resolve to what only another URL may reach.
  bool has_name = false;
  bool are_alike = true;
  for (const std::string& text : receiver.urls) {
    const curl::Url url = *curl::split_url(text);
    const config::AddressGuard own = TRY(allow_url(lists, url));
    has_name |= !base::parse_ip_address(base::trim(url.host, "[]"));
    if (!receiver.guard) receiver.guard = own;
    if (own == *receiver.guard) continue;
    are_alike = false;
    receiver.guard->networks.append_range(own.networks);
  }
  if (are_alike || !has_name) return {};
  return Error{ErrorCode::kForbidden, "the urls are allowed to reach different networks",
               "use only addresses, or only names from the same allowlists"};
}

}  // namespace lynxdb::catalog
