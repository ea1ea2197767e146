#include "platform/config/receiver_settings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>
#include <utility>

#include "platform/base/ascii.h"
#include "platform/base/suggest.h"
#include "platform/base/text.h"
#include "platform/config/receiver_values.h"
#include "platform/config/setting_keys.h"
#include "platform/config/values.h"

namespace lynxdb::config {
namespace {

constexpr std::size_t kReceiversMax = 100;  // Each has a thread.
constexpr std::size_t kReceiverNameMax = 64;
constexpr const char* kMailboxExample = "expected a value such as ops@example.com";

// In the order of ReceiverType.
constexpr std::array<std::string_view, 9> kReceiverTypes = {
    "webhook",   "alertmanager", "email",    "slack",     "teams",
    "pagerduty", "discord",      "telegram", "prometheus"};
static_assert(kReceiverTypes[static_cast<std::size_t>(ReceiverType::kPrometheus)] == "prometheus");

constexpr std::array<std::string_view, 21> kReceiverSettings = {
    "type",        "url",         "url_file",         "urls",      "token",
    "token_file",  "routing_key", "routing_key_file", "bot_token", "bot_token_file",
    "username",    "password",    "password_file",    "ca_file",   "chat_id",
    "from",        "to",          "require_tls",      "teams",     "body",
    "content_type"};

// These are maps, so their keys go on with a dot and a name.
constexpr std::string_view kHeadersSetting = "headers.";
constexpr std::string_view kExternalLabelsSetting = "external_labels.";

bool is_plain_name(const std::string& name) {
  return !name.empty() && std::ranges::all_of(name, [](char c) {
    return base::is_alphanumeric(c) || c == '-' || c == '_';
  });
}

bool is_free_header(const std::string& name) {
  constexpr auto kTaken = std::to_array<std::string_view>(
      {"authorization", "content-encoding", "content-length", "content-type", "expect",
       "idempotency-key", "transfer-encoding"});
  return is_plain_name(name) && !std::ranges::contains(kTaken, name);
}

bool is_prometheus_label(const std::string& name) {
  return !name.empty() && !base::is_digit(name.front()) &&
         std::ranges::all_of(name, [](char c) { return base::is_alphanumeric(c) || c == '_'; });
}

// Reads one receiver, and notes which of its settings its type has used.
class ReceiverReader {
 public:
  // `file` is the configuration, or null for a definition.
  ReceiverReader(const std::string& name, const ReceiverValues& values, const Settings* file)
      : values_(values),
        file_(file),
        prefix_(file == nullptr ? "" : std::string(kReceiverPrefix) + name + ".") {
    receiver_.name = name;
  }

  Result<ReceiverConfig> read() {
    TRY(read_type());
    if (file_ == nullptr && receiver_.type == ReceiverType::kEmail) {
      TRY(read_defined_mail());
    } else {
      TRY(read_urls());
      TRY(read_details());
    }
    TRY(read_teams());
    TRY(read_maps());
    if (const std::string file = take("ca_file"); !file.empty()) receiver_.ca_file = located(file);
    for (const std::string_view setting : kReceiverSettings)
      if (find(setting) != nullptr && !used_.contains(setting))
        return invalid(setting, "does not apply to type " + take("type"), "remove it");
    return receiver_;
  }

 private:
  const ReceiverSetting* find(std::string_view setting) const {
    const auto found = values_.find(setting);
    return found == values_.end() ? nullptr : &found->second;
  }

  std::string take(const std::string& setting) {
    used_.insert(setting);
    return find(setting) == nullptr ? "" : find(setting)->text;
  }

  // A missing setting is reported at another line of the same receiver.
  Error invalid(std::string_view setting, const std::string& why, std::string remedy = "") const {
    const ReceiverSetting* value = find(setting);
    if (value == nullptr) value = &values_.begin()->second;
    Error error{ErrorCode::kInvalidArgument, prefix_ + std::string(setting) + " " + why,
                std::move(remedy)};
    return file_ == nullptr ? std::move(error).at_line(value->line)
                            : std::move(error).in(value->origin);
  }

  std::string located(const std::string& path) const {
    return std::filesystem::path(file_->config_path()).parent_path() / path;
  }

  // `setting`, or the contents of `setting`_file.
  Result<std::string> secret(const std::string& setting, bool is_required) {
    const std::string text = take(setting);
    const std::string file = take(setting + "_file");
    if (!text.empty() && !file.empty())
      return invalid(setting, "conflicts with " + setting + "_file", "keep one of them");
    if (text.empty() && file.empty() && is_required)
      return invalid(setting, "is missing",
                     "set " + setting + (file_ == nullptr ? "" : " or " + setting + "_file"));
    if (text.find_first_of("\r\n") != std::string::npos)
      return invalid(setting, "must be a single line");
    if (file.empty()) return text;
    Result<std::string> contents = read_secret_file(located(file));
    if (contents) return contents;
    receiver_.error = setting + "_file: " + contents.error().message;
    return std::string();
  }

  Result<> read_type() {
    const std::string type = take("type");
    const auto* const found = std::ranges::find(kReceiverTypes, type);
    if (found != kReceiverTypes.end()) {
      receiver_.type = static_cast<ReceiverType>(found - kReceiverTypes.begin());
      return {};
    }
    return invalid("type", type.empty() ? "is missing" : "is not a type of receiver",
                   fmt::format("expected one of: {}", fmt::join(kReceiverTypes, " ")));
  }

  std::string_view default_url() const {
    if (receiver_.type == ReceiverType::kPagerDuty)
      return "https://events.pagerduty.com/v2/enqueue";
    return receiver_.type == ReceiverType::kTelegram ? "https://api.telegram.org" : "";
  }

  Result<> read_urls() {
    std::vector<std::string>& urls = receiver_.urls;
    if (receiver_.type == ReceiverType::kAlertmanager) urls = split_list(take("urls"));
    const std::string setting = urls.empty() ? "url" : "urls";
    const std::string url = TRY(secret("url", urls.empty() && default_url().empty()));
    const bool is_from_file = !take("url_file").empty();
    if (!urls.empty() && (is_from_file || !url.empty()))
      return invalid("urls", "conflicts with url and url_file", "keep one of them");
    if (!receiver_.error.empty()) return {};
    if (urls.empty()) urls.emplace_back(url.empty() ? default_url() : url);
    const std::string scheme = receiver_.type == ReceiverType::kEmail ? "smtp" : "http";
    if (std::ranges::all_of(urls, [&](const auto& one) { return is_url_of(scheme, one); }))
      return {};
    const std::string expected =
        "a URL that starts with " + scheme + ":// or " + scheme + "s:// and has no spaces";
    if (!is_from_file) return invalid(setting, "must be " + expected);
    receiver_.error = "url_file: " + located(take("url_file")) + " must contain " + expected;
    return {};
  }

  Result<> read_http_login() {
    receiver_.token = TRY(secret("token", false));
    TRY(read_login());
    if (receiver_.token.empty() || receiver_.username.empty()) return {};
    return invalid("username", "conflicts with token", "keep one of them");
  }

  Result<> read_body() {
    receiver_.body = take("body");
    const std::string type = take("content_type");
    if (type.empty()) return {};
    if (receiver_.body.empty()) return invalid("content_type", "needs a body", "set body");
    constexpr auto kTypes =
        std::to_array<std::string_view>({"application/json", "application/json-patch+json",
                                         "application/x-www-form-urlencoded", "text/plain"});
    if (std::ranges::count(kTypes, type) == 0)
      return invalid("content_type", "is not supported",
                     fmt::format("expected one of: {}", fmt::join(kTypes, " ")));
    receiver_.content_type = type;
    return {};
  }

  Result<> read_details() {
    switch (receiver_.type) {
      case ReceiverType::kWebhook:
        TRY(read_body());
        return read_http_login();
      case ReceiverType::kAlertmanager:
      case ReceiverType::kPrometheus:
        return read_http_login();
      case ReceiverType::kEmail:
        TRY(read_login());
        return read_mail();
      case ReceiverType::kPagerDuty:
        receiver_.token = TRY(secret("routing_key", true));
        return {};
      case ReceiverType::kTelegram:
        receiver_.token = TRY(secret("bot_token", true));
        receiver_.chat_id = take("chat_id");
        if (!receiver_.chat_id.empty()) return {};
        return invalid("chat_id", "is missing", "set it to the chat's number or @name");
      default:
        return {};
    }
  }

  Result<> read_maps() {
    for (const auto& [setting, value] : values_) {
      if (setting.starts_with(kHeadersSetting)) TRY(add_header(setting, value.text));
      if (setting.starts_with(kExternalLabelsSetting)) TRY(add_external_label(setting, value.text));
    }
    return {};
  }

  Result<> add_header(const std::string& setting, const std::string& value) {
    const std::string name = base::lower_case(setting.substr(kHeadersSetting.size()));
    if (receiver_.type == ReceiverType::kEmail)
      return invalid(setting, "does not apply to type email", "remove it");
    // Host would choose another site at an allowed address.
    if (!is_free_header(name) || (file_ == nullptr && name == "host"))
      return invalid(setting, "is not a header that can be set",
                     "use token or username to sign in; LynxDB sets the content headers");
    if (value.empty() || value.find_first_of("\r\n") != std::string::npos)
      return invalid(setting, "must be a single line");
    receiver_.headers[name] = value;
    return {};
  }

  Result<> add_external_label(const std::string& setting, const std::string& value) {
    const std::string name = setting.substr(kExternalLabelsSetting.size());
    if (receiver_.type != ReceiverType::kAlertmanager)
      return invalid(setting, "applies only to type alertmanager",
                     "set `labels` in the rule groups");
    if (!is_prometheus_label(name))
      return invalid(setting, "is not a label name",
                     "use letters, digits and _, and no digit first");
    receiver_.external_labels[name] = value;
    return {};
  }

  // An empty list must not open the receiver to everyone.
  Result<> read_teams() {
    receiver_.teams = split_list(take("teams"));
    if (find("teams") == nullptr ||
        (!receiver_.teams.empty() && std::ranges::all_of(receiver_.teams, is_plain_name)))
      return {};
    return invalid("teams", "must list the names of teams",
                   "write teams: [payments], or remove it to let every rule notify the receiver");
  }

  Result<> read_login() {
    receiver_.username = take("username");
    receiver_.password = TRY(secret("password", !receiver_.username.empty()));
    if (receiver_.password.empty() || !receiver_.username.empty()) return {};
    return invalid("username", "is missing", "a password needs a username");
  }

  Result<> read_defined_mail() {
    for (const char* setting : {"url", "from", "username", "password", "require_tls"})
      if (find(setting) != nullptr)
        return invalid(setting, "comes from the administrator's mail server", "set only `to`");
    return read_recipients();
  }

  Result<> read_recipients() {
    receiver_.to = split_list(take("to"));
    const auto is_mailbox = [](const auto& text) { return parse_mailbox(text).has_value(); };
    if (receiver_.to.empty() || !std::ranges::all_of(receiver_.to, is_mailbox))
      return invalid("to", "must be a mail address or a list of them", kMailboxExample);
    return {};
  }

  Result<> read_mail() {
    receiver_.from = take("from");
    if (!parse_mailbox(receiver_.from))
      return invalid("from", "must be a mail address", kMailboxExample);
    TRY(read_recipients());
    const std::string text = take("require_tls");
    const std::optional<bool> requires_tls = text.empty() ? true : parse_bool(text);
    if (!requires_tls) return invalid("require_tls", "must be true or false");
    receiver_.requires_tls = *requires_tls;
    return {};
  }

  const ReceiverValues& values_;
  const Settings* const file_;
  const std::string prefix_;
  ReceiverConfig receiver_;
  std::set<std::string, std::less<>> used_;
};

bool is_in_receiver_map(std::string_view setting) {
  return setting.starts_with(kHeadersSetting) || setting.starts_with(kExternalLabelsSetting);
}

Result<> check_receiver_name(const std::string& name) {
  if (name.size() > kReceiverNameMax || !is_plain_name(name))
    return Error{ErrorCode::kInvalidArgument, "invalid receiver name '" + name + "'",
                 "use up to 64 letters, digits, - and _"};
  return {};
}

// `key` is the setting as it was written.
Result<> check_receiver_setting(std::string_view key, std::string_view setting) {
  if (setting == "headers" || setting == "external_labels")
    return Error{ErrorCode::kInvalidArgument, std::string(key) + " must be a map",
                 "write it as {NAME: VALUE}"};
  if (is_in_receiver_map(setting) || std::ranges::contains(kReceiverSettings, setting)) return {};
  const auto nearest = base::suggest(setting, kReceiverSettings);
  return Error{ErrorCode::kInvalidArgument, "unknown key '" + std::string(key) + "'",
               nearest ? "did you mean " + *nearest + "?" : ""};
}

}  // namespace

std::string_view to_string(ReceiverType type) {
  return kReceiverTypes.at(static_cast<std::size_t>(type));
}

Result<> check_receiver_key(std::string_view key) {
  const std::string_view rest = key.substr(kReceiverPrefix.size());
  const bool is_in_map = is_in_receiver_map(rest.substr(rest.find('.') + 1));
  const std::size_t dot = is_in_map ? rest.find('.') : rest.rfind('.');
  const std::string name(rest.substr(0, dot));
  if (dot == std::string_view::npos)
    return Error{ErrorCode::kInvalidArgument, std::string(key) + " must be a map of settings",
                 "write, for example, " + name + ": {type: slack, url_file: slack.url}"};
  TRY(check_receiver_name(name));
  return check_receiver_setting(key, rest.substr(dot + 1));
}

bool receiver_key_needs_value(std::string_view key) {
  return key.starts_with(kReceiverPrefix) && key.substr(kReceiverPrefix.size()).ends_with(".teams");
}

Result<std::vector<ReceiverConfig>> read_receivers(const Settings& settings) {
  std::map<std::string, ReceiverValues> named;
  for (const auto& [key, value] : settings.all()) {
    if (!key.starts_with(kReceiverPrefix)) continue;
    const std::string rest = key.substr(kReceiverPrefix.size());
    const std::size_t dot = rest.find('.');
    named[rest.substr(0, dot)][rest.substr(dot + 1)] = {.text = value.text, .origin = value.origin};
    if (named.size() > kReceiversMax)
      return Error{ErrorCode::kInvalidArgument, "alerts.receivers has more than 100 receivers",
                   "send alerts to an Alertmanager and route them there"}
          .in(value.origin);
  }
  std::vector<ReceiverConfig> receivers;
  for (const auto& [name, values] : named)
    receivers.push_back(TRY(ReceiverReader(name, values, &settings).read()));
  return receivers;
}

Result<ReceiverConfig> read_defined_receiver(const std::string& name,
                                             const ReceiverValues& values) {
  for (const auto& [setting, value] : values) {
    Result<> checked = check_receiver_setting(setting, setting);
    if (checked) checked = check_receiver_name(name);
    if (checked && setting.ends_with("_file") && !is_in_receiver_map(setting))
      checked = Error{ErrorCode::kInvalidArgument, "a definition cannot name a file of the server",
                      "write secrets into the definition; they cannot be read back"};
    if (!checked) return std::move(checked).error().at_line(value.line);
  }
  return ReceiverReader(name, values, nullptr).read();
}

Result<> check_alert_urls(const AlertsConfig& alerts, const Settings& settings) {
  const auto invalid = [&](const std::string& key, const std::string& why) {
    return Error{ErrorCode::kInvalidArgument, key + " must be an http:// or https:// URL" + why}.in(
        settings.find(key)->origin);
  };
  if (!alerts.heartbeat_url.empty() && !is_url_of("http", alerts.heartbeat_url))
    return invalid("alerts.heartbeat_url", "");
  const std::string& url = alerts.external_url;
  if (!url.empty() && (!is_url_of("http", url) || url.find_first_of("?#@") != std::string::npos))
    return invalid("http.external_url",
                   " without a query or login, such as https://logs.example.com");
  return {};
}

}  // namespace lynxdb::config
