// lynxdb login, logout: a key is checked and kept for later commands, or forgotten.
#include <termios.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <iostream>

#include "cli/command.h"
#include "cli/keys/saved_logins.h"
#include "cli/remote/server_call.h"
#include "cli/remote/server_failure.h"
#include "cli/remote/server_target.h"
#include "platform/client/certificate.h"

namespace lynxdb::cli {
namespace {

struct LogoutFlags {
  bool all = false;
};

termios terminal_before{};

// The last word of a line: the server prints some before its key. A terminal is asked first.
std::string read_word(std::string_view prompt, bool is_secret) {
  const bool is_terminal = ::tcgetattr(STDIN_FILENO, &terminal_before) == 0;
  if (is_terminal && is_secret) {
    ::signal(SIGINT, [](int) {
      ::tcsetattr(STDIN_FILENO, TCSANOW, &terminal_before);
      ::_exit(kExitInterrupted);
    });
    termios silent = terminal_before;
    silent.c_lflag = (silent.c_lflag & ~tcflag_t{ECHO}) | ECHONL;
    ::tcsetattr(STDIN_FILENO, TCSANOW, &silent);
  }
  if (is_terminal) std::cerr << prompt;
  std::string line;
  std::getline(std::cin, line);
  if (is_terminal) ::tcsetattr(STDIN_FILENO, TCSANOW, &terminal_before);
  // As editors of Windows save it.
  if (line.starts_with("\xef\xbb\xbf")) line.erase(0, 3);
  line.erase(line.find_last_not_of(" \t\r") + 1);
  return line.substr(line.find_last_of(" \t") + 1);
}

Result<std::string> given_key(const Session& session) {
  const char* variable = std::getenv("LYNXDB_TOKEN");
  std::string token = session.arguments.token.value_or("");
  if (token.empty() && (variable == nullptr || session.streams.input == InputKind::kData))
    token = read_word("API key: ", true);
  if (token.empty() && variable != nullptr) token = variable;
  if (!token.empty()) return token;
  return Error{ErrorCode::kInvalidArgument, "no key was given",
               "type it when asked, or run lynxdb login < FILE"};
}

// "" where the system's authorities vouch for the server.
Result<std::string> accepted_pin(const Session& session, const std::string& server) {
  const std::optional<client::Certificate> certificate = TRY(client::untrusted_certificate(server));
  if (!certificate) return std::string();
  session.console.print(server +
                        " presents a certificate that this machine does not trust, SHA-256\n  " +
                        certificate->fingerprint);
  if (session.arguments.yes || (::isatty(STDIN_FILENO) == 1 &&
                                read_word("Trust it from now on? [y/N] ", false).starts_with('y')))
    return certificate->pin;
  return Error{ErrorCode::kUnavailable, "the certificate was not accepted",
               "if that is the SHA-256 of the server's certificate, add --yes"};
}

// Notes the certificates in `logins`, and asks whose key it is.
Result<client::Response> try_key(const Session& session, SavedLogins& logins) {
  client::HttpClient::Options options = TRY(client_options(session));
  for (const std::string& server : options.servers) {
    const Login* known = logins.of_server(server);
    Login login = known != nullptr ? *known : Login{.url = server};
    if (login.pin.empty() && !options.tls_skip_verify)
      login.pin = TRY(accepted_pin(session, server));
    logins.put(std::move(login));
  }
  if (!options.tls_skip_verify) options.tls_pins = logins.of_servers(options.servers).pin;
  return client::HttpClient(std::move(options))
      .send({.path = "/api/v1/auth/status", .total_max = std::chrono::seconds(30)});
}

// A saved profile has a key of its own, so that two of them may name one server.
bool holds_key_for(const Login& login, const ServerTarget& target, const SavedLogins& logins) {
  if (logins.of_profile(target.profile) != nullptr) return login.profile == target.profile;
  return login.profile.empty() && std::ranges::count(target.servers, login.url) > 0;
}

Result<int> log_in(Session session) {
  const ServerTarget target = TRY(server_target(session));
  if (const auto* token = session.settings.find("profiles." + target.profile + ".token"))
    return Error{ErrorCode::kInvalidArgument, "the key of this profile is set in " + token->origin,
                 "change or remove it there"};
  session.arguments.token = TRY(given_key(session));
  SavedLogins logins = TRY(SavedLogins::load());
  const client::Response response = TRY(try_key(session, logins));
  if (!response.ok())
    return int{report_refusal(session.console, client::read_server_error(response))};
  const std::string key =
      json_member(json_member(response.body, "data").value_or("{}"), "key").value_or("null");
  if (key == "null") {
    session.console.error("the API key is not valid",
                          "the server answers only because auth.mode is observe");
    return int{kExitAccess};
  }
  for (Login& login : logins.all)
    if (holds_key_for(login, target, logins)) login.token = *session.arguments.token;
  TRY(logins.save());
  session.console.note("logged in to " + target.servers.front() + " with the key '" +
                       json_string_member(key, "name") + "' (scope " +
                       json_string_member(key, "scope") + ")");
  return int{kExitOk};
}

Result<int> log_out(Session session) {
  const ServerTarget target = TRY(server_target(session));
  SavedLogins logins = TRY(SavedLogins::load());
  bool had_key = false;
  for (Login& login : logins.all) {
    const bool is_meant =
        login.profile == target.profile &&
        (!login.profile.empty() || std::ranges::count(target.servers, login.url) > 0);
    if (!is_meant && !session.arguments.own<LogoutFlags>().all) continue;
    had_key = had_key || !login.token.empty();
    login.token = login.pin = "";
  }
  std::erase_if(logins.all, [](const Login& login) {
    return login.profile.empty() && login.token.empty() && login.pin.empty();
  });
  TRY(logins.save());
  session.console.note(had_key ? "logged out; a key stays valid until it is revoked"
                               : "no key was saved");
  return int{kExitOk};
}

template <const Command& Own, Result<int> (*Action)(Session)>
int run_with_logins(const Session& session) {
  if (!session.arguments.positionals.empty())
    return wrong_arguments(
        session, Own,
        std::string(Own.name) + " takes no arguments: name the server with --server URL");
  const Result<int> code = Action(session);
  return code ? *code : report_failure(session.console, code.error());
}

void declare_login_flags(FlagSet& flags, Arguments& arguments) {
  flags.toggle("--yes,-y", arguments.yes, "trust a self-signed certificate without asking");
}

void declare_logout_flags(FlagSet& flags, Arguments& arguments) {
  flags.toggle("--all", arguments.declare<LogoutFlags>().all,
               "remove the saved keys of all servers and profiles");
}

}  // namespace

const Command kLoginCommand = {"login",
                               "",
                               "",
                               "verify an API key and save it for later commands",
                               declare_login_flags,
                               run_with_logins<kLoginCommand, log_in>,
                               true};
const Command kLogoutCommand = {"logout",
                                "",
                                "",
                                "remove a saved API key",
                                declare_logout_flags,
                                run_with_logins<kLogoutCommand, log_out>,
                                true};

}  // namespace lynxdb::cli
