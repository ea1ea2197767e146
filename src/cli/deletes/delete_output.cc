#include "cli/deletes/delete_output.h"

#include <fmt/format.h>

#include <chrono>
#include <thread>
#include <utility>

#include "cli/exit_code.h"
#include "cli/status/readable.h"
#include "platform/base/clock.h"

namespace lynxdb::cli {
namespace {

std::string delete_count_text(const status::Json& count, std::string_view noun) {
  return fmt::format("{:.0f} {}{}", count.number(), noun, count.number() == 1 ? "" : "s");
}

std::string delete_scope_text(const status::Json& entry) {
  std::string text = "  index:   " + status::printable(entry["index"]) + "\n";
  for (const std::string name : {"filter", "from", "to"})
    if (entry[name].has_value())
      text += fmt::format("  {:<8} {}\n", name + ":", status::printable(entry[name]));
  return text;
}

std::string delete_progress_text(const status::Json& entry) {
  std::string text = status::printable(entry["status"]) + ": " +
                     delete_count_text(entry["erased_events"], "event") + " erased";
  if (entry["segments_to_check"].has_value())
    text += ", " + delete_count_text(entry["segments_to_check"], "segment") + " to check";
  for (const status::Json& reason : entry["waiting_for"].items())
    text += "\n  " + status::printable(reason);
  return text;
}

// Of the list `name`. Empty if it has no views.
std::string delete_views_text(const std::string& object, const std::string& name,
                              const std::string& title) {
  if (json_member(object, name) == "null")
    return "The materialised views could not be checked; see `lynxdb status`.\n";
  const status::Json answer(object);
  std::string text;
  for (const status::Json& view : answer[name].items())
    text += fmt::format("  {}: {}\n", status::printable(view["name"]),
                        view["effect"].has_value() ? status::printable(view["effect"])
                                                   : "from " + status::printable(view["from"]) +
                                                         " to " + status::printable(view["to"]));
  if (const status::Json others = answer["other_" + name]; others.number() > 0)
    text += "  " + delete_count_text(others, "view") + " that you may not read\n";
  return text.empty() ? "" : title + ":\n" + text;
}

std::string uncorrected_views_text(const std::string& entry) {
  return delete_views_text(entry, "uncorrected_views",
                           "These views could not be corrected, and may still count the events");
}

std::string delete_receipt_text(const std::string& json) {
  const status::Json entry(json);
  std::string text = fmt::format(
      "Delete {} erased {} at {}, rewriting {} ({}).\n{}  by:      {} at {}\n"
      "Copies may remain in:\n",
      status::printable(entry["id"]), delete_count_text(entry["erased_events"], "event"),
      status::printable(entry["finished_at"]),
      delete_count_text(entry["rewritten_segments"], "segment"),
      status::readable_bytes(entry["rewritten_bytes"].number()), delete_scope_text(entry),
      status::printable(entry["requested_by"]), status::printable(entry["requested_at"]));
  for (const status::Json& place : entry["may_remain_in"].members())
    text += "  - " + status::printable(place) + "\n";
  return text + uncorrected_views_text(json);
}

std::string hidden_matches_text(const status::Json& hidden) {
  std::string text;
  for (const auto& [name, why] : {std::pair("dropped", "dropped with the index"),
                                  std::pair("expired", "expired, but still stored"),
                                  std::pair("deleted", "hidden by another pending delete")})
    if (hidden[name].number() > 0)
      text += fmt::format("  {} {}\n", delete_count_text(hidden[name], "event"), why);
  return text.empty() ? "" : "This includes matches that queries do not show:\n" + text;
}

// Empty if there are none, or the server did not look.
std::string other_indexes_text(const std::string& object) {
  const std::string others = json_member(object, "other_indexes").value_or("[]");
  if (others == "[]") return "";
  if (others == "null")
    return "The other indexes could not be searched, and may also have matches.";
  std::string text = "Other indexes also have matches, which this delete leaves in place:";
  for (const status::Json& other : status::Json(others).items())
    text += "\n  " + status::printable(other["index"]) + ": " +
            delete_count_text(other["matched_events"], "event");
  return text;
}

}  // namespace

std::string delete_preview_text(const std::string& preview) {
  constexpr std::size_t kSampleColumns = 200;
  const status::Json answer(preview);
  std::string text = fmt::format("The filter matches {}. Erasing rewrites {} ({}).\n{}",
                                 delete_count_text(answer["matched_events"], "event"),
                                 delete_count_text(answer["segments_to_rewrite"], "stored segment"),
                                 status::readable_bytes(answer["bytes_to_rewrite"].number()),
                                 delete_scope_text(answer));
  text += hidden_matches_text(answer["hidden_events"]);
  const std::vector<status::Json> samples = answer["samples"].items();
  if (!samples.empty()) text += "Newest matches:\n";
  for (const status::Json& sample : samples)
    text +=
        "  " + status::printable(sample["_time"]) + "  " +
        (sample["_hidden"].has_value() ? "(" + status::printable(sample["_hidden"]) + ") " : "") +
        status::clipped(status::printable(sample["_raw"]), kSampleColumns) + "\n";
  if (const std::string others = other_indexes_text(preview); !others.empty())
    text += others + "\n";
  return text + delete_views_text(preview, "views", "These views read the index");
}

std::string delete_status_text(const std::string& entry) {
  const status::Json json(entry);
  const std::string id = status::printable(json["id"]);
  const std::string state = status::printable(json["status"]);
  if (state == "erased") return delete_receipt_text(entry);
  if (state == "undone") return "Delete " + id + " was undone. Its events are visible again.\n";
  const std::string hidden = json["uncounted"].has_value()
                                 ? "all matching events, which have not been counted"
                                 : delete_count_text(json["matched_events"], "event");
  std::string text = fmt::format("Delete {} hides {}.\n{}", id, hidden, delete_scope_text(json));
  text += uncorrected_views_text(entry);
  const bool is_due = status::time_ns_of(json["erase_at"]) <= base::real_clock().wall_ns();
  if (state == "hidden" && !is_due)
    return text + fmt::format(
                      "They will be erased at {}. To undo this before then, run: lynxdb deletes {} "
                      "--undo\n",
                      status::printable(json["erase_at"]), id);
  return text + fmt::format("{}\nTo follow the erasure, run: lynxdb deletes {} --wait\n",
                            delete_progress_text(json), id);
}

int show_delete(const Session& session, ServerReply outcome) {
  for (const status::Json& node : status::Json(outcome.meta)["silent_nodes"].items())
    session.console.hint("node " + status::printable(node) +
                         " did not answer; it applies this on its return");
  const std::string path = "/api/v1/deletes/" + json_string_member(outcome.data, "id");
  const std::string others = other_indexes_text(outcome.meta);
  std::string shown;
  while (session.arguments.own<DeleteFlags>().wait_for_erasure &&
         !json_member(outcome.data, "finished_at")) {
    const std::string progress = delete_progress_text(status::Json(outcome.data));
    if (std::exchange(shown, progress) != progress) session.console.note(progress);
    std::this_thread::sleep_for(std::chrono::seconds(1));
    outcome = TRY(get_from_server(session, path));
  }
  const int code = session.arguments.format ? print_object(session, outcome.data)
                                            : print_text(session, delete_status_text(outcome.data));
  if (!others.empty()) session.console.print(others);
  return code;
}

}  // namespace lynxdb::cli
