// lynxdb verify: finds missing and damaged segments, and repairs or drops them.
#include <fmt/format.h>

#include <cstdlib>
#include <map>
#include <ranges>
#include <tuple>

#include "cli/backup/location.h"
#include "cli/backup/object_tally.h"
#include "cli/backup/reporting.h"
#include "cli/backup/retrying_client.h"
#include "cli/command.h"
#include "cli/deletes/find_text.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "cli/remote/server_target.h"
#include "consensus/metadata/live_objects.h"
#include "data/event/json_writer.h"
#include "platform/base/percent_encoding.h"
#include "query/output/number_text.h"

namespace lynxdb::cli {
namespace {

struct VerifyFlags {
  bool quick = false;
  std::optional<std::string> repair;
  bool accept_loss = false;
  std::optional<std::string> find_text;
};

std::uint64_t verify_number(std::string_view object, std::string_view name) {
  return std::strtoull(json_member(object, name).value_or("0").c_str(), nullptr, 10);
}

struct DamagedSegment {
  std::string json;  // As the server describes it.
  std::string_view action{};
  std::uint64_t recoverable_events = number("recoverable_events");
  bool has_copy = false;
  bool is_resolved = false;

  std::uint64_t number(std::string_view name) const { return verify_number(json, name); }
  std::string index() const { return json_string_member(json, "index"); }
  bool is_of_view() const {
    return metadata::object_kind(index()) == metadata::ObjectKind::kViewPart;
  }
  std::string path() const { return fmt::format("/segments/{}", number("id")); }
};

// `incomplete` receives the reason if the server could not list all of its objects.
Result<std::vector<DamagedSegment>> find_damage(const Session& session, RetryingClient& api,
                                                std::string& incomplete) {
  const std::string path = fmt::format(
      "/segments/verify?quick={}&index={}&after=", session.arguments.own<VerifyFlags>().quick,
      base::percent_encode(session.arguments.index.value_or("")));
  std::vector<DamagedSegment> damaged;
  backup::Progress progress;
  TransferDisplay display(session, "checked", progress);
  std::uint64_t after = 0;
  do {
    const auto page = json_member(TRY(api.call("POST", path + std::to_string(after))), "data");
    if (!page) return Error{ErrorCode::kIo, "the server's response cannot be read"};
    for (std::string& json : json_items(*page, "problems")) damaged.push_back({std::move(json)});
    progress.objects_done += verify_number(*page, "segments");
    progress.bytes_done += verify_number(*page, "bytes");
    progress.objects_total = progress.objects_done + verify_number(*page, "remaining_segments");
    progress.bytes_total = progress.bytes_done + verify_number(*page, "remaining_bytes");
    incomplete = json_string_member(*page, "incomplete");
    after = verify_number(*page, "last_id");
  } while (progress.objects_done < progress.objects_total);
  display.stop();
  if (session.arguments.index && progress.objects_done == 0 && incomplete.empty())
    return Error{ErrorCode::kNotFound, "index '" + *session.arguments.index + "' has no segments",
                 "`lynxdb indexes` lists the indexes"};
  session.console.note(
      fmt::format("checked {} ({}): {}", output::counted(progress.objects_done, "segment"),
                  rounded_size_text(progress.bytes_done),
                  damaged.empty() ? "no problems" : output::counted(damaged.size(), "problem")));
  return damaged;
}

// A segment that is gone has expired, or an attempt whose response was lost has succeeded.
Result<> resolve_segment(DamagedSegment& segment, std::string_view action,
                         const Result<std::string>& response) {
  if (!response && response.error().code != ErrorCode::kNotFound) return response.error();
  segment.action = response ? action : "already resolved";
  segment.is_resolved = true;
  return {};
}

Result<> upload_replacement(RetryingClient& api, const backup::Repository& repository,
                            const backup::Object& copy, DamagedSegment& segment) {
  const backup::ReadChunk read = repository.chunks(copy);
  for (std::uint64_t offset = 0; offset < copy.size_bytes; offset += backup::kChunkBytes) {
    const std::string part =
        TRY(read({offset, std::min(backup::kChunkBytes, copy.size_bytes - offset)}));
    TRY(api.call("PUT", fmt::format("{}/parts/{}", segment.path(), offset / backup::kChunkBytes),
                 part));
  }
  return resolve_segment(segment, "repaired", api.call("POST", segment.path() + "/repair"));
}

Result<> repair_from_copy(const Session& session, RetryingClient& api,
                          const backup::Repository& repository, const backup::Object& copy,
                          DamagedSegment& segment) {
  segment.has_copy = true;
  segment.recoverable_events = 0;
  segment.action = "would repair";
  if (session.arguments.dry_run) return {};
  return upload_replacement(api, repository, copy, segment);
}

Result<> repair_from_backups(const Session& session, RetryingClient& api,
                             const backup::Repository& repository,
                             std::vector<DamagedSegment>& damaged) {
  // Matched by content, because an earlier repair changes a segment's key.
  using Content = std::tuple<std::string, std::string, std::uint64_t, std::uint64_t>;
  std::multimap<Content, DamagedSegment*> wanted;
  backup::Progress progress;
  for (DamagedSegment& segment : damaged) {
    segment.action = "no intact copy";
    wanted.emplace(Content{segment.index(), json_string_member(segment.json, "from"),
                           segment.number("bytes"), segment.number("crc32c")},
                   &segment);
    ++progress.objects_total;
    progress.bytes_total += segment.number("bytes");
  }
  const TransferDisplay display(session, "repairing", progress);
  const auto lock = TRY(repository.lock_for_reading());
  const auto backups = TRY(repository.list());
  for (const backup::BackupInfo& info : std::views::reverse(backups)) {
    if (wanted.empty() || !info.problem.empty()) continue;
    const backup::Manifest manifest = TRY(repository.read(info.id));
    for (const metadata::SegmentPtr& stored : metadata::live_objects(manifest.state).objects) {
      const std::string from = event::timestamp_text(stored->time_min_ns);
      const auto [first, last] =
          wanted.equal_range({stored->index, from, stored->size_bytes, stored->crc32c});
      if (first == last) continue;
      const backup::Object copy = backup::object_of(*stored);
      if (TRY(repository.check(copy, progress)) != backup::Fault::kNone) continue;
      for (auto match = first; match != last; ++match)
        TRY(repair_from_copy(session, api, repository, copy, *match->second));
      wanted.erase(first, last);
    }
  }
  return {};
}

Result<> drop_lost_segments(const Arguments& arguments, RetryingClient& api,
                            std::vector<DamagedSegment>& damaged) {
  for (DamagedSegment& segment : damaged) {
    if (segment.has_copy || segment.is_of_view()) continue;
    segment.action = "would drop";
    if (!arguments.yes || arguments.dry_run) continue;
    const auto response = api.call("DELETE", segment.path() + "?accept_loss=true");
    TRY(resolve_segment(segment, "dropped", response));
    const std::string data = response ? json_member(*response, "data").value_or("{}") : "{}";
    segment.recoverable_events = json_member(data, "lost_events")
                                     ? segment.number("events") - verify_number(data, "lost_events")
                                     : 0;
  }
  return {};
}

Result<int> report_damage(const Session& session, const std::vector<DamagedSegment>& damaged) {
  std::vector<std::string> rows;
  ObjectTally unresolved;
  std::uint64_t recoverable = 0;
  for (const DamagedSegment& segment : damaged) {
    event::JsonWriter out(rows.emplace_back());
    out.begin_object();
    if (!segment.action.empty()) out.member("action", segment.action);
    for (const char* name : {"problem", "index", "from", "to", "events", "object"})
      out.name(name).raw(json_member(segment.json, name).value_or("null"));
    if (segment.recoverable_events > 0)
      out.member(segment.is_resolved ? "recovered_events" : "recoverable_events",
                 segment.recoverable_events);
    if (!segment.is_resolved) recoverable += segment.recoverable_events;
    out.end_object();
    if (!segment.is_resolved) unresolved.add(segment.index(), segment.number("events"));
  }
  const int code = print_rows(session, rows);
  if (unresolved.total() == 0) return code;
  if (recoverable > 0)
    session.console.note(fmt::format(
        "--accept-loss --yes takes {} back from segments that were merged, and loses only the rest",
        output::counted(recoverable, "event")));
  const Arguments& arguments = session.arguments;
  const auto& own = arguments.own<VerifyFlags>();
  const char* advice = "use --repair BACKUP_LOCATION, or give the data up with --accept-loss";
  if (own.repair) advice = "try another backup location, or add --accept-loss";
  if (own.accept_loss) advice = "nothing was dropped; add --yes to give this data up";
  if (arguments.dry_run) advice = "nothing was changed, because of --dry-run";
  if (unresolved.view_parts == unresolved.total() && !arguments.dry_run)
    advice =
        "use --repair with a backup that has these parts, or give up the view's history with "
        "`lynxdb mv create NAME QUERY --force` and `lynxdb mv backfill NAME`";
  return Error{ErrorCode::kCorruption, unresolved.text() + " cannot be read", advice};
}

Result<int> verify_store(const Session& session) {
  const Arguments& arguments = session.arguments;
  const auto& own = arguments.own<VerifyFlags>();
  std::optional<BackupLocation> location;
  if (own.repair) location = TRY(open_backup_location(session, *own.repair));
  RetryingClient api(TRY(client_options(session)));
  std::string incomplete;
  std::vector<DamagedSegment> damaged = TRY(find_damage(session, api, incomplete));
  if (!incomplete.empty())
    session.console.error("some views or lookup tables were not checked: " + incomplete,
                          "see `lynxdb status`");
  if (damaged.empty()) return incomplete.empty() ? kExitOk : kExitFailure;
  Result<> changed;
  if (location) changed = repair_from_backups(session, api, location->repository, damaged);
  if (changed && own.accept_loss) changed = drop_lost_segments(arguments, api, damaged);
  // After a failure, still show what was done before it.
  for (DamagedSegment& segment : damaged)
    if (!changed && !segment.is_resolved) segment.action = "none";
  Result<int> reported = report_damage(session, damaged);
  TRY(changed);
  if (reported && !incomplete.empty()) return kExitFailure;
  return reported;
}

int run_verify(const Session& session) {
  if (const auto& text = session.arguments.own<VerifyFlags>().find_text)
    return find_stored_text(session, *text);
  if (!session.arguments.positionals.empty())
    return wrong_arguments(session, kVerifyCommand,
                           "verify takes no arguments; check backups with `lynxdb backup verify`");
  return backup_exit_code(session, verify_store(session));
}

void declare_verify_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<VerifyFlags>();
  flags.toggle("--quick", own.quick, "check only that objects exist with the right size");
  flags.value("--index", "NAME", arguments.index,
              "check only this index; _lookups: lookup tables, _views: view parts");
  flags.value("--repair", "LOCATION", own.repair, "replace bad objects from these backups");
  flags.toggle(
      "--accept-loss", own.accept_loss,
      "drop bad segments and lookup tables that were not repaired; a preview without --yes");
  flags.toggle("--yes,-y", arguments.yes, "confirm --accept-loss");
  flags.toggle("--dry-run", arguments.dry_run, "show what would be repaired or dropped");
  flags.value("--find", "TEXT", own.find_text,
              "instead, search the given directories or s3:// locations for this text");
  declare_location_flags(flags, arguments);
}

}  // namespace

const Command kVerifyCommand = {
    .name = "verify",
    .summary = "check and repair segments, lookup tables and view parts",
    .declare_flags = declare_verify_flags,
    .run = run_verify,
    .checks_arguments = true};

}  // namespace lynxdb::cli
