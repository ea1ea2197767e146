#include "cli/deletes/find_text.h"

#include <fmt/format.h>

#include <vector>

#include "cli/backup/location.h"
#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "data/event/json_writer.h"
#include "services/deletes/text_finder.h"

namespace lynxdb::cli {
namespace {

constexpr std::string_view kBucketScheme = "s3://";
constexpr std::uint64_t kFindingsListedMax = 100'000;

}  // namespace

int find_stored_text(const Session& session, const std::string& text) {
  if (session.arguments.positionals.empty() || text.empty())
    return wrong_arguments(session, kVerifyCommand,
                           "--find needs a text, and directories or s3://BUCKET/PREFIX to search");
  std::uint64_t files = 0;
  std::uint64_t found = 0;
  std::uint64_t undecoded = 0;
  std::vector<std::string> rows;
  deletes::DoubtfulFiles doubtful([&](const deletes::FileFinding& file) {
    ++undecoded;
    session.console.print("warning: " + file.name + " was not decoded: " + file.undecoded);
  });
  const auto note = [&](const deletes::FileFinding& file) {
    ++files;
    doubtful.add(file);
    if (!file.has_text || ++found > kFindingsListedMax) return;
    event::JsonWriter out(rows.emplace_back());
    out.begin_object().member("file", file.name).member("format", file.format).end_object();
  };
  // Buckets come last, so that cache blocks are seen before their objects.
  for (const std::string& path : session.arguments.positionals)
    if (!path.starts_with(kBucketScheme))
      TRY(or_usage_error(session, deletes::find_text_in_path(io::posix(), path, text, note)));
  for (const std::string& url : session.arguments.positionals) {
    if (!url.starts_with(kBucketScheme)) continue;
    const std::string place = url.substr(kBucketScheme.size());
    const auto objects = TRY(or_usage_error(session, open_bucket(session, place)));
    TRY(or_usage_error(session, deletes::find_text_in_objects(*objects, text, note)));
  }
  doubtful.finish();
  session.console.note(fmt::format("found the text in {} of {} files", found, files));
  if (found > rows.size())
    session.console.print(fmt::format("warning: only the first {} are listed", rows.size()));
  if (undecoded > 0)
    (void)command_error(
        session,
        fmt::format("{} of the {} files could not be decoded, so they may still hold the text",
                    undecoded, files),
        "for a cache block, also name the bucket that has its object");
  if (rows.empty()) return undecoded == 0 ? kExitOk : kExitUndecided;
  const int code = print_rows(session, rows);
  return code == kExitOk ? kExitFailure : code;
}

}  // namespace lynxdb::cli
