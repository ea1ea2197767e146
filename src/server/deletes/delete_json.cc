#include "server/deletes/delete_json.h"
#include "consensus/metadata/views.h"

#include <limits>
#include <string_view>
#include <utility>

#include "consensus/metadata/immutable.h"
#include "server/deletes/delete_views.h"
#include "services/auth/audit_log.h"

namespace lynxdb::server {
namespace {

using metadata::DeletePhase;

// The server cannot reach these, or cannot tell which of their contents came from the events.
constexpr std::pair<std::string_view, std::string_view> kPlacesBeyondErasure[] = {
    {"backups",
     "backups and exports made before the erasure; restoring one brings the events back"},
    {"bucket_versions",
     "old object versions, replicas and unfinished multipart uploads in the object store"},
    {"etcd_history",
     "with etcd, the filter stays in its history until compaction and defragmentation"},
    {"lookups", "lookup tables that were filled from the events"},
    {"copies", "events that `collect` or an ingest pipeline wrote to other indexes"},
    {"alerts",
     "alert messages that were already sent, and the counts, numeric values and label hashes of "
     "alerts"},
    {"definitions", "texts that people wrote into alert rules, silences and other definitions"},
    {"errors", "the server's own log"},
    {"queries", "saved searches and shell histories"},
    {"disks", "removed nodes and freed disk blocks"},
    {"senders", "the original logs, which count as new events if they are sent again"},
};

std::string_view delete_status(const metadata::Delete& entry) {
  if (entry.is_undone) return "undone";
  switch (entry.phase) {
    case DeletePhase::kHidden:
      return "hidden";
    case DeletePhase::kRewriting:
      return "rewriting";
    case DeletePhase::kPurging:
      return "purging";
    case DeletePhase::kScrubbing:
      return "scrubbing";
    case DeletePhase::kDone:
      break;
  }
  return "erased";
}

std::string unclean_node_text(const metadata::UncleanNode& node) {
  const std::string who = node.name.empty() ? "the server" : "node " + node.name;
  if (node.is_down) return who + " is down; start it, or remove it from the cluster";
  return who + (node.problem.empty() ? " is cleaning up" : ": " + node.problem);
}

void write_delete_progress(event::JsonWriter& out, const metadata::State& state,
                           const metadata::Delete& entry) {
  if (entry.hides_events())
    out.member("segments_to_check", unchecked_segments(state, entry).size());
  out.name("waiting_for").begin_array();
  if (const std::string problem = delete_note(state, entry.id).problem; !problem.empty())
    out.string(problem);
  if (entry.needs_nodes())
    for (const metadata::UncleanNode& node : unclean_nodes(state, entry))
      out.string(unclean_node_text(node));
  out.end_array();
}

}  // namespace

void write_delete_filter(event::JsonWriter& out, const metadata::DeleteFilter& filter) {
  if (!filter.text.empty()) out.member("filter", filter.text);
  if (filter.from_ns != std::numeric_limits<std::int64_t>::min())
    out.member("from", event::ValueView::timestamp(filter.from_ns));
  if (filter.to_ns != std::numeric_limits<std::int64_t>::max())
    out.member("to", event::ValueView::timestamp(filter.to_ns));
}

std::string delete_json(const metadata::State& state, const metadata::Delete& entry,
                        DeleteDetail detail, const auth::Caller* caller) {
  const bool is_done = entry.phase == DeletePhase::kDone;
  event::JsonObject out;
  out.member("id", entry.id).member("index", entry.filter.index);
  out.member("status", delete_status(entry));
  write_delete_filter(out, entry.filter);
  out.member("requested_by", entry.requested_by);
  out.member("requested_at", event::ValueView::timestamp(entry.filter.now_ns));
  if (!entry.is_undone) out.member("erase_at", event::ValueView::timestamp(entry.erase_at_ns));
  if (is_done) out.member("finished_at", event::ValueView::timestamp(entry.finished_ns));
  out.member("matched_events", entry.is_uncounted ? entry.erased_events : entry.matched_events);
  if (entry.is_uncounted && (entry.hides_events() || entry.is_undone))
    out.member("uncounted", true);
  out.member("erased_events", entry.erased_events);
  out.member("rewritten_segments", entry.rewritten_segments);
  out.member("rewritten_bytes", entry.rewritten_bytes);
  if (!is_done) write_delete_progress(out, state, entry);
  if (!entry.is_undone && detail == DeleteDetail::kFull)
    write_uncorrected_views(out, state.records, caller, entry.id);
  if (is_done && !entry.is_undone && detail == DeleteDetail::kFull) {
    out.name("may_remain_in").begin_object();
    for (const auto& [place, description] : kPlacesBeyondErasure) out.member(place, description);
    for (const std::string_view index : {auth::kAuditIndex, auth::kAlertsIndex})
      if (is_immutable(state.records, index)) out.member(index, "its records, which are immutable");
    if (!metadata::view_records(state.records).empty())
      out.member("views",
                 "views that group by a list: buckets with expired events still count a deleted "
                 "event under the list's other elements");
    out.end_object();
  }
  return out.finish();
}

}  // namespace lynxdb::server
