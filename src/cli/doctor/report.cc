#include "cli/doctor/report.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "data/event/json_writer.h"

namespace lynxdb::cli::doctor {
namespace {

std::string shell_word(const std::string& word) {
  const auto is_plain = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
           std::string_view("/._-:,=@").find(c) != std::string_view::npos;
  };
  if (!word.empty() && std::ranges::all_of(word, is_plain)) return word;
  std::string quoted = "'";
  for (const char c : word) quoted += c == '\'' ? "'\\''" : std::string(1, c);
  return quoted + "'";
}

}  // namespace

std::string with_hint(const Error& error) {
  return error.suggestion.empty() ? error.message : error.message + " (" + error.suggestion + ")";
}

std::string row_of(const Check& check) {
  constexpr std::array<std::string_view, 4> kVerdicts = {"ok", "warning", "failed", "skipped"};
  event::JsonObject out;
  out.member("check", check.name);
  out.member("status", kVerdicts.at(static_cast<std::size_t>(check.verdict)));
  out.member("detail", check.detail);
  return out.finish();
}

std::string repair_command(const Session& session, const node::Repair& repair) {
  const Arguments& given = session.arguments;
  const auto& own = given.own<DoctorFlags>();
  std::string command = "lynxdb " + repair.command;
  const std::string_view placeholder = node::kBackupLocation;
  if (const auto at = command.find(placeholder); at != std::string::npos && own.repair)
    command.replace(at, placeholder.size(), shell_word(*own.repair));
  if (const std::string& path = session.settings.config_path(); !path.empty())
    command += " --config " + shell_word(path);
  if (!repair.calls_server) return command;
  if (given.server) command += " --server " + shell_word(*given.server);
  if (given.profile) command += " --profile " + shell_word(*given.profile);
  return given.tls_skip_verify ? command + " --tls-skip-verify" : command;
}

int print_report(const Session& session, const Report& report) {
  const auto options = writer_options(session);
  const bool is_for_people =
      options && options->terminal && options->format == output::OutputFormat::kAuto;
  std::vector<std::string> rows;
  for (const Check& check : report.checks) rows.push_back(row_of(check));
  std::string text;  // A table would break the command across lines.
  if (const auto& repair = report.repair)
    for (const auto& [name, detail] : {std::pair("problem", repair->problem),
                                       {"before", repair->before},
                                       {"command", repair_command(session, *repair)},
                                       {"loses", repair->loses},
                                       {"after", repair->after}}) {
      if (detail.empty()) continue;
      if (is_for_people)
        text += fmt::format("  {:<9}{}\n", name, detail);
      else
        rows.push_back(row_of({std::string("repair_") + name, Verdict::kWarning, detail}));
    }
  if (const int printed = print_rows(session, rows); printed != kExitOk) return printed;
  if (!text.empty() && !print_data(session.console, "\nRepair\n" + text)) return kExitFailure;
  const bool has_failed = std::ranges::count(report.checks, Verdict::kFailed, &Check::verdict) > 0;
  return has_failed ? kExitFailure : kExitOk;
}

}  // namespace lynxdb::cli::doctor
