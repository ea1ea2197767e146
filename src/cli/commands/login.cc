// lynxdb login, logout: a key or a session is checked and kept for later commands, or forgotten.
#include <fmt/ranges.h>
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
#include "platform/base/json.h"
#include "platform/client/certificate.h"
#include "services/auth/person.h"

namespace lynxdb::cli {
namespace {

struct LoginFlags {
  bool sso = false;
};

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

// Notes the certificates in `logins` first.
Result<client::Response> get_trusting(const Session& session, SavedLogins& logins,
                                      const std::string& path) {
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
      .send({.path = path, .total_max = std::chrono::seconds(30)});
}

// The session travels from the browser to the terminal by hand. No link can deliver it, so a forged
// one gains nothing. Gives whether there is a link.
Result<bool> offer_sign_in(const Session& session, SavedLogins& logins, const std::string& server) {
  const client::Response ways = TRY(get_trusting(session, logins, "/api/v1/auth/sign-in"));
  std::string page = json_string_member(json_member(ways.body, "data").value_or("{}"), "page");
  if (page.empty() && !session.arguments.own<LoginFlags>().sso) return false;
  if (page.empty()) page = server + "/ui/";
  session.console.print("To sign in to " + server +
                        ", open this page in any browser and paste its code:\n  " + page +
                        "#page=login");
  return true;
}

Result<std::string> given_key(const Session& session, SavedLogins& logins,
                              const std::string& server) {
  const bool sso = session.arguments.own<LoginFlags>().sso;
  const char* variable = sso ? nullptr : std::getenv("LYNXDB_TOKEN");
  const bool is_piped = session.streams.input == InputKind::kData;
  std::string token = session.arguments.token.value_or("");
  if (token.empty() && (variable == nullptr || is_piped)) {
    const bool has_link =
        (sso || ::isatty(STDIN_FILENO) == 1) && TRY(offer_sign_in(session, logins, server));
    token = read_word(has_link ? "Code or API key: " : "API key: ", true);
  }
  if (token.empty() && variable != nullptr) token = variable;
  if (!token.empty()) return token;
  return Error{ErrorCode::kInvalidArgument, "no key was given",
               "type it when asked, or run lynxdb login < FILE"};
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
  SavedLogins logins = TRY(SavedLogins::load());
  session.arguments.token = TRY(given_key(session, logins, target.servers.front()));
  const client::Response response = TRY(get_trusting(session, logins, "/api/v1/auth/status"));
  if (!response.ok())
    return int{report_refusal(session.console, client::read_server_error(response))};
  const std::string key =
      json_member(json_member(response.body, "data").value_or("{}"), "key").value_or("null");
  if (key == "null") {
    session.console.error("the API key is not valid",
                          "the server answers only because auth.mode is observe");
    return int{kExitAccess};
  }
  const metadata::ApiKey known{.id = json_string_member(key, "id"),
                               .name = json_string_member(key, "name")};
  for (Login& login : logins.all) {
    if (!holds_key_for(login, target, logins)) continue;
    login.token = *session.arguments.token;
    login.is_session = auth::is_session(known);
  }
  TRY(logins.save());
  // An API key has either roles or a scope.
  const std::vector<std::string> roles = base::Json(key)["roles"].texts();
  const std::string rights = roles.empty() ? "scope " + json_string_member(key, "scope")
                                           : fmt::format("role {}", fmt::join(roles, ", role "));
  const std::string who =
      auth::is_person(known)
          ? " as " + known.name + " until " + json_string_member(key, "expires_at")
          : " with the key '" + known.name + "' (" + rights + ")";
  session.console.note("logged in to " + target.servers.front() + who);
  return int{kExitOk};
}

// Whether the session is over.
bool end_saved_session(Session session, const Login& login) {
  session.arguments.server = login.url;
  session.arguments.profile.reset();
  session.arguments.token = login.token;
  Result<client::HttpClient::Options> options = client_options(session);
  if (!options) return false;
  const auto answer = client::HttpClient(*std::move(options))
                          .send({.method = "DELETE",
                                 .path = "/api/v1/auth/session",
                                 .total_max = std::chrono::seconds(30)});
  return answer && (answer->ok() || answer->status == 401);
}

Result<int> log_out(Session session) {
  const ServerTarget target = TRY(server_target(session));
  SavedLogins logins = TRY(SavedLogins::load());
  bool had_key = false;
  bool stays_valid = false;
  for (Login& login : logins.all) {
    const bool is_meant =
        login.profile == target.profile &&
        (!login.profile.empty() || std::ranges::count(target.servers, login.url) > 0);
    if (!is_meant && !session.arguments.own<LogoutFlags>().all) continue;
    had_key = had_key || !login.token.empty();
    if (!login.token.empty() && !(login.is_session && end_saved_session(session, login)))
      stays_valid = true;
    login.token = login.pin = "";
    login.is_session = false;
  }
  std::erase_if(logins.all, [](const Login& login) {
    return login.profile.empty() && login.token.empty() && login.pin.empty();
  });
  TRY(logins.save());
  session.console.note(stays_valid ? "logged out; a key stays valid until it expires or is revoked"
                       : had_key   ? "logged out, and the session has ended"
                                   : "no key was saved");
  return int{kExitOk};
}

template <const Command& Own, Result<int> (*Action)(Session)>
int run_with_logins(const Session& session) {
  if (!session.arguments.positionals.empty())
    return wrong_arguments(
        session, Own,
        std::string(Own.name) + " takes no arguments: name the server with --server URL");
  return TRY(or_failure(session, Action(session)));
}

void declare_login_flags(FlagSet& flags, Arguments& arguments) {
  flags.toggle("--yes,-y", arguments.yes, "trust a self-signed certificate without asking");
  flags.toggle("--sso", arguments.declare<LoginFlags>().sso,
               "print the link for signing in, also without a terminal or behind a proxy");
}

void declare_logout_flags(FlagSet& flags, Arguments& arguments) {
  flags.toggle("--all", arguments.declare<LogoutFlags>().all,
               "remove the saved keys of all servers and profiles");
}

}  // namespace

const Command kLoginCommand = {.name = "login",
                               .summary = "sign in, or save an API key, for later commands",
                               .declare_flags = declare_login_flags,
                               .run = run_with_logins<kLoginCommand, log_in>,
                               .checks_arguments = true};
const Command kLogoutCommand = {.name = "logout",
                                .summary = "sign out, or remove a saved API key",
                                .declare_flags = declare_logout_flags,
                                .run = run_with_logins<kLogoutCommand, log_out>,
                                .checks_arguments = true};

}  // namespace lynxdb::cli
