#include "cli/resume/resume_job.h"

#include <fmt/format.h>

#include <utility>

#include "cli/remote/server_call.h"
#include "cli/remote/server_target.h"
#include "ingest/progress/progress_file.h"
#include "platform/base/hash.h"
#include "platform/base/units.h"

namespace lynxdb::cli {
namespace {

Result<std::chrono::nanoseconds> ask_dedup_window(const client::HttpClient::Options& to) {
  const client::Response reply = TRY(client::HttpClient(to).send(
      {.path = "/api/v1/shippers?limit=1", .total_max = std::chrono::seconds(10)}));
  const auto meta = json_member(reply.body, "meta");
  if (const auto window =
          base::parse_duration_setting(json_string_member(meta.value_or(""), "dedup_window")))
    return std::chrono::nanoseconds(*window);
  return Error{
      ErrorCode::kUnavailable,
      fmt::format("cannot ask /api/v1/shippers whether a retry is safe: status {}", reply.status)};
}

}  // namespace

Result<std::string> state_directory(const Session& session, std::string_view kind) {
  const std::string given = session.arguments.own<ResumeFlags>().state_directory.value_or("");
  return given.empty() ? progress::default_directory(kind) : given;
}

void declare_unconfirmed_flag(FlagSet& flags, Arguments& arguments) {
  flags.value("--unconfirmed", "ACTION", arguments.declare<ResumeFlags>().unconfirmed,
              "resend or skip an interrupted batch that is too old to retry safely");
}

Result<ResumeJob> open_resume_job(const Session& session, std::string_view kind,
                                  std::string_view identity) {
  ResumableReader::Options options;
  if (const std::optional<std::string>& action = session.arguments.own<ResumeFlags>().unconfirmed) {
    if (action != "resend" && action != "skip")
      return Error{ErrorCode::kInvalidArgument,
                   "--unconfirmed must be resend or skip, not '" + *action + "'"};
    options.unconfirmed = action == "skip" ? Unconfirmed::kSkip : Unconfirmed::kResend;
  }
  const client::HttpClient::Options server = TRY(client_options(session));
  options.dedup_window = [server] { return ask_dedup_window(server); };
  // Both hashes stay the same across releases.
  options.directory = TRY(state_directory(session, kind)) +
                      fmt::format("/{:08x}{:08x}", base::fnv32a(identity), base::crc32c(identity));
  io::DirectoryLock lock = TRY(progress::lock_directory(
      options.directory, "the same command is already running; wait for it, or stop it"));
  return ResumeJob{std::move(lock), std::move(options)};
}

}  // namespace lynxdb::cli
