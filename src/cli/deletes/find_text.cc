#include "cli/deletes/find_text.h"

#include <fmt/format.h>

#include <string>
#include <vector>

#include "cli/backup/location.h"
#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "data/event/json_writer.h"
#include "services/deletes/text_finder.h"

namespace lynxdb::cli {
namespace {

Result<> find_text_at(const Session& session, const std::string& location, const std::string& text,
                      const deletes::OnFile& report) {
  constexpr std::string_view kBucket = "s3://";
  if (!location.starts_with(kBucket))
    return deletes::find_text_in_path(io::posix(), location, text, report);
  const auto objects = TRY(open_bucket(session, location.substr(kBucket.size())));
  return deletes::find_text_in_objects(*objects, text, report);
}

}  // namespace

int find_stored_text(const Session& session, const std::string& text) {
  if (session.arguments.positionals.empty() || text.empty())
    return wrong_arguments(session, kVerifyCommand,
                           "--find needs a text, and directories or s3://BUCKET/PREFIX to search");
  std::vector<deletes::FileFinding> files;
  const auto note = [&](const deletes::FileFinding& file) { files.push_back(file); };
  for (const std::string& location : session.arguments.positionals) {
    TRY(or_usage_error(session, find_text_at(session, location, text, note)));
  }
  std::vector<std::string> rows;
  for (const deletes::FileFinding& file : files) {
    if (!file.has_text) continue;
    event::JsonWriter out(rows.emplace_back());
    out.begin_object().member("file", file.name).member("format", file.format).end_object();
  }
  const std::vector<deletes::FileFinding> doubtful = deletes::doubtful_files(files);
  for (const deletes::FileFinding& file : doubtful)
    session.console.print("warning: " + file.name + " was not decoded: " + file.undecoded);
  session.console.note(fmt::format("found the text in {} of {} files", rows.size(), files.size()));
  if (!doubtful.empty())
    (void)command_error(
        session,
        fmt::format("{} of the {} files could not be decoded, so they may still hold the text",
                    doubtful.size(), files.size()),
        "for a cache block, also name the bucket that has its object");
  if (rows.empty()) return doubtful.empty() ? kExitOk : kExitFailure;
  const int code = print_rows(session, rows);
  return code == kExitOk ? kExitFailure : code;
}

}  // namespace lynxdb::cli
