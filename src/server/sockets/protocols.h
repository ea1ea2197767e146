// The protocols of src/ingest/protocols, as ports use them.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "server/sockets/session.h"

namespace lynxdb::server::sockets {

std::unique_ptr<Session> make_syslog_session(Link& link);
std::unique_ptr<DatagramReader> make_syslog_reader();

std::unique_ptr<Session> make_gelf_session(Link& link);
std::unique_ptr<DatagramReader> make_gelf_reader();

// What a sender that was let in may do. Empty functions: all, and for good.
struct Admission {
  std::function<Result<>(std::string_view source)> check_source{};
  std::function<bool()> still_holds{};
  std::function<bool()> is_in_doubt{};  // still_holds cannot tell for now.
  metadata::ApiKeyPtr key{};
};

struct FluentAccess {
  std::string shared_key;  // Empty: there is no handshake, and all are let in.
  std::function<bool()> asks_for_key;
  // `api_key` is the sender's user name.
  std::function<Result<Admission>(std::string_view api_key, const std::string& peer)> admit;
};

// `access` must outlive the session.
std::unique_ptr<Session> make_fluent_session(Link& link, const FluentAccess& access);

}  // namespace lynxdb::server::sockets
