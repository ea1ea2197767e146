// What `lynxdb doctor` finds, and how it is printed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/session.h"
#include "node/repair/repair.h"
#include "platform/config/server_config.h"

namespace lynxdb::cli::doctor {

struct DoctorFlags {
  std::optional<std::string> repair;
  bool bundle = false;
};

enum class Verdict : std::uint8_t { kOk, kWarning, kFailed, kSkipped };

struct Check {
  std::string name;
  Verdict verdict = Verdict::kOk;
  std::string detail;
};

// What a running server said, mostly as JSON; empty where it gave no answer.
struct ServerAnswers {
  std::string health{};
  std::string cluster{};   // Of /cluster/status.
  std::string segments{};  // Of a quick verification.
  std::string salvage{};   // Of /cluster/salvage.
  std::optional<bool> enforces_keys{};
};

struct Report {
  std::vector<Check> checks;
  std::optional<config::ServerConfig> config;  // Absent if it is invalid.
  ServerAnswers server;
  std::optional<node::Repair> repair;
};

std::string with_hint(const Error& error);
std::string row_of(const Check& check);
// The command as a shell takes it, with the flags that name the same node and server.
std::string repair_command(const Session& session, const node::Repair& repair);
// Returns the exit code.
int print_report(const Session& session, const Report& report);

}  // namespace lynxdb::cli::doctor
