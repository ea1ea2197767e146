// lynxdb health: whether a server takes requests; for scripts and probes.
#include <chrono>
#include <optional>
#include <string>

#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "cli/remote/server_failure.h"
#include "cli/remote/server_target.h"
#include "platform/config/setting_keys.h"
#include "platform/config/values.h"

namespace lynxdb::cli {
namespace {

void declare_health_flags(FlagSet& flags, Arguments& arguments) {
  flags.value("--timeout", "DURATION", arguments.timeout, "request timeout (default 5s)");
}

// Where the server that shares this configuration listens, as in a container's health check.
std::optional<std::string> configured_server_url(const config::Settings& settings) {
  const bool has_tls = config::parse_bool(settings.effective("tls.enabled")).value_or(false);
  if (!has_tls && settings.find("listen") == nullptr) return std::nullopt;
  std::optional<config::Address> address = config::parse_address(settings.effective("listen"));
  if (!address || address->port == 0) return std::nullopt;
  if (address->host.empty()) address->host = "localhost";
  if (address->host == "0.0.0.0") address->host = "127.0.0.1";
  if (address->host == "::") address->host = "::1";
  return (has_tls ? "https://" : "http://") + config::address_text(*address);
}

Result<client::HttpClient::Options> health_client_options(const Session& session) {
  client::HttpClient::Options options = TRY(client_options(session));
  const std::optional<std::string> url = configured_server_url(session.settings);
  if (!url || !TRY(server_target(session)).is_default()) return options;
  options.servers = {*url};
  // The certificate rarely names this address, so it goes unchecked and no key is sent.
  options.tls_skip_verify = true;
  options.tls_pins.clear();
  options.token.clear();
  return options;
}

Result<client::Response> ask(const Session& session) {
  client::Request request;
  request.path = "/health";
  request.total_max = TRY(time_limit(session.arguments, std::chrono::seconds(5)));
  client::HttpClient client(TRY(health_client_options(session)));
  return client.send(request);
}

int run_health_command(const Session& session) {
  const client::Response response = TRY(or_failure(session, ask(session)));
  const auto status = json_member(response.body, "status");
  if (!status) return report_refusal(session.console, client::read_server_error(response));
  const int printed =
      print_object(session, response.body.substr(0, response.body.find_last_not_of(" \r\n") + 1));
  if (printed != kExitOk || (response.ok() && *status == "\"ok\"")) return printed;
  const std::string reason = json_string_member(response.body, "reason");
  const std::string why = reason.empty() ? "" : ": " + reason;
  if (response.ok() && *status == "\"degraded\"") {
    session.console.hint("the server is degraded" + why);
    return kExitOk;
  }
  const bool is_starting = *status == "\"starting\"";
  return command_error(session,
                       (is_starting ? "the server is starting" : "the server is unhealthy") + why);
}

}  // namespace

const Command kHealthCommand = {.name = "health",
                                .summary = "check whether a server is accepting requests",
                                .declare_flags = declare_health_flags,
                                .run = run_health_command};

}  // namespace lynxdb::cli
