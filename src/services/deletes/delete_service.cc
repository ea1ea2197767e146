#include "services/deletes/delete_service.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "consensus/metadata/immutable.h"
#include "consensus/metadata/safety_records.h"
#include "consensus/metadata/views.h"
#include "platform/base/random_id.h"
#include "services/auth/audit_log.h"

namespace lynxdb::deletes {
namespace {

constexpr std::chrono::seconds kDeleteFlushTimeout{25};
constexpr std::size_t kDeleteIdDigits = 12;

Error delete_is_past_undo(const metadata::Delete& entry) {
  return Error{
      ErrorCode::kConflict,
      "delete " + entry.id +
          (entry.is_undone ? " was undone" : " can no longer be undone: erasure has begun")};
}

}  // namespace

DeleteService::DeleteService(Parts parts) : parts_(std::move(parts)) {
  parts_.messenger.handle<ApplyDeletes>([this](const ApplyDeletes&) -> Result<messages::Ack> {
    if (!catch_up())
      return Error{ErrorCode::kUnavailable, "this node cannot reach the metadata leader"};
    withdraw_results();
    return messages::Ack();
  });
}

DeleteService::~DeleteService() {
  if (parts_.eraser != nullptr) parts_.eraser->stop();
}

void DeleteService::start() {
  if (parts_.eraser == nullptr) return;
  if (parts_.problems != nullptr)
    problem_check_ = parts_.problems->add_scoped(std::bind_front(&Eraser::check, parts_.eraser));
  parts_.eraser->start({.withdraw_results = [this] { withdraw_results(); },
                        .check_alerts = parts_.check_alerts,
                        .flush = [this]() -> Result<> {
                          TRY(parts_.flush(kDeleteFlushTimeout));
                          return {};
                        },
                        .on_finished = std::bind_front(&DeleteService::report_finished, this),
                        .quotations = parts_.quotations});
}

void DeleteService::stop() {
  problem_check_.reset();
  if (parts_.eraser != nullptr) parts_.eraser->begin_stop();
}

Result<metadata::StatePtr> DeleteService::check_allowed() const {
  catch_up();
  metadata::StatePtr state = parts_.metadata.state();
  if (state->records.list(metadata::kDeletesKind).size() >= metadata::kPendingDeletesMax)
    return Error{ErrorCode::kConflict,
                 fmt::format("at most {} deletes can be pending", metadata::kPendingDeletesMax),
                 "wait for one to finish, and combine filters, as in user_id IN (42, 43)"};
  return state;
}

// A deadline that has passed by both the wall clock and trusted time.
std::int64_t DeleteService::due_now_ns(std::int64_t at_most_ns) const {
  const retention::Now now = parts_.now();
  return std::min({at_most_ns, now.wall_ns, now.trusted_ns});
}

// After the flush, the offsets can never be given to other events, whatever is lost or restored.
Result<metadata::Delete> DeleteService::add(Request request) {
  auto flushed = parts_.flush(kDeleteFlushTimeout);
  if (!flushed) return std::move(flushed).error().in("nothing was deleted");
  metadata::Delete entry{.id = "del_" + base::random_id().substr(0, kDeleteIdDigits),
                         .filter = std::move(request.filter),
                         .requested_by = std::move(request.requested_by),
                         .cluster_id = (*flushed)->cluster_id,
                         .matched_events = request.matched_events.value_or(0)};
  entry.filter.ends = flushed_offsets(**flushed);
  entry.erase_at_ns =
      request.is_immediate
          ? due_now_ns(entry.filter.now_ns)
          : parts_.now().latest_ns() + std::chrono::nanoseconds(metadata::kDeleteUndoTime).count();
  entry.is_immediate = request.is_immediate;
  entry.is_uncounted = !request.matched_events;
  while (true) {
    const metadata::Records records = parts_.metadata.state()->records;
    TRY(check_mutable(records, entry.filter.index));
    const metadata::RecordChange guard = put_immutable_guard(records);
    auto stored = change_records(parts_.metadata, {put_delete(entry), guard});
    if (stored) return entry;
    const bool was_overtaken =
        stored.error().code == ErrorCode::kConflict && catch_up() &&
        put_immutable_guard(parts_.metadata.state()->records).expected != guard.expected;
    if (was_overtaken) continue;
    stored.error().suggestion = "check with `lynxdb deletes` whether " + entry.id + " was recorded";
    return std::move(stored).error();
  }
}

Result<> DeleteService::set_matched_events(const std::string& id, std::uint64_t count) {
  const metadata::Delete before = TRY(find(id));
  if (before.phase != metadata::DeletePhase::kHidden) return {};
  metadata::Delete entry = before;
  entry.matched_events = count;
  entry.is_uncounted = false;
  TRY(change_records(parts_.metadata, {update_delete(before, entry)}));
  return {};
}

Result<std::vector<metadata::Delete>> DeleteService::list() const {
  catch_up();
  const metadata::StatePtr state = parts_.metadata.state();
  TRY(metadata::check_pending_deletes(*state));
  TRY(metadata::check_delete_receipts(*state));
  std::vector<metadata::Delete> all = delete_receipts(*state);
  for (metadata::Delete& entry : pending_deletes(*state)) all.push_back(std::move(entry));
  std::ranges::reverse(all);
  return all;
}

Result<metadata::Delete> DeleteService::find(const std::string& id) const {
  catch_up();  // Compare-and-set keeps a change safe even if this fails.
  const metadata::StatePtr state = parts_.metadata.state();
  if (auto entry = find_delete(*state, id)) return *std::move(entry);
  TRY(metadata::check_pending_deletes(*state));
  TRY(metadata::check_delete_receipts(*state));
  return Error{ErrorCode::kNotFound, "no delete has the id '" + id + "'",
               "list them with `lynxdb deletes`"};
}

Result<DeleteService::Change> DeleteService::undo(const std::string& id) {
  const metadata::Delete before = TRY(find(id));
  metadata::Delete entry = before;
  if (entry.is_undone) return Change{entry, false};
  if (entry.phase != metadata::DeletePhase::kHidden) return delete_is_past_undo(entry);
  entry.is_undone = true;
  entry.forget_filter();
  const auto stored = change_records(parts_.metadata, {update_delete(before, entry)});
  if (stored) return Change{entry, true};
  if (stored.error().code != ErrorCode::kConflict) return stored.error();
  return Error{ErrorCode::kConflict, "delete " + entry.id + " has just changed", "try again"};
}

Result<DeleteService::Change> DeleteService::erase_now(const std::string& id) {
  const metadata::Delete before = TRY(find(id));
  metadata::Delete entry = before;
  if (entry.is_undone) return delete_is_past_undo(entry);
  if (entry.phase != metadata::DeletePhase::kHidden) return Change{entry, false};
  entry.erase_at_ns = due_now_ns(entry.erase_at_ns);
  entry.is_immediate = true;
  TRY(change_records(parts_.metadata, {update_delete(before, entry)}));
  return Change{entry, true};
}

Result<> DeleteService::confirm(const std::string& id) const {
  if (parts_.eraser == nullptr) return {};
  Result<> stored = parts_.eraser->await_in_bucket(TRY(find(id)));
  if (stored) return {};
  stored.error().suggestion = "the change is in effect; see `lynxdb deletes " + id + "`";
  return std::move(stored).error().in("a rebuild could still lose this change to delete " + id);
}

std::vector<std::string> DeleteService::announce() {
  withdraw_results();
  std::vector<std::string> silent_nodes;
  for (const auto& [node, reply] : parts_.messenger.ask_others(ApplyDeletes()))
    if (!reply) silent_nodes.push_back(node);
  return silent_nodes;
}

void DeleteService::withdraw_results() {
  const base::MutexLock lock(mutex_);
  std::set<std::string> pending;
  const metadata::StatePtr state = parts_.metadata.state();
  for (const metadata::Delete& entry : pending_deletes(*state)) {
    if (entry.is_undone) continue;
    pending.insert(entry.id);
    if (!withdrawn_for_.contains(entry.id)) parts_.withdraw_results(entry.filter.index);
    if (entry.phase != metadata::DeletePhase::kScrubbing) continue;
    const std::string stage = entry.id + " scrubbing";
    pending.insert(stage);
    if (withdrawn_for_.contains(stage)) continue;
    // These showed the values until now.
    for (const std::string_view index : {auth::kAuditIndex, auth::kAlertsIndex, auth::kUsageIndex})
      parts_.withdraw_results(std::string(index));
    for (const metadata::RecordPtr& record : metadata::view_records(state->records))
      for (const std::string qualifier : {"", "view."})
        parts_.withdraw_results(qualifier + record->name.substr(0, record->name.find('.')));
  }
  withdrawn_for_ = std::move(pending);
}

void DeleteService::report_finished(const metadata::Delete& entry) const {
  if (entry.is_undone) return;
  parts_.log(base::Severity::kInfo, fmt::format("delete {} has erased {} events of the index {}",
                                                entry.id, entry.erased_events, entry.filter.index));
  parts_.audit_erasure(entry);
}

}  // namespace lynxdb::deletes
