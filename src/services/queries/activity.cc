#include "services/queries/activity.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "data/event/json_writer.h"
#include "platform/base/hash.h"
#include "platform/base/json.h"
#include "platform/base/random_id.h"
#include "platform/base/wildcard.h"
#include "services/auth/access.h"
#include "services/auth/caller.h"
#include "services/auth/reads.h"
#include "services/auth/tenant.h"
#include "services/auth/token.h"

namespace lynxdb::queries {
namespace {

// "qry_", random digits, and digits that tell the node, so that others know whom to ask.
constexpr std::size_t kIdStemChars = 4 + 11;

std::string id_with_node(std::string_view stem, std::string_view node) {
  return fmt::format("{}{:05x}", stem, base::xxh3(fmt::format("{}{}", stem, node)) & 0xfffffU);
}

}  // namespace

bool is_activity_of(std::string_view id, std::string_view node) {
  return id == id_with_node(id.substr(0, kIdStemChars), node);
}

Activity::Activity(About about, const Client& client, std::string node, const base::Clock& clock)
    : about_(std::move(about)),
      id_(id_with_node(("qry_" + base::random_id()).substr(0, kIdStemChars), node)),
      node_(std::move(node)),
      client_(client.address),
      tenant_(auth::tenant_of({.caller = client.caller})),
      clock_(clock),
      created_ns_(clock.wall_ns()) {
  if (client.caller == nullptr || client.caller->key() == nullptr) return;
  key_id_ = client.caller->key()->id;
  key_name_ = client.caller->key()->name;
  hides_sizes_ = client.caller->is_filtered();
  if (is_job()) reads_ = auth::encode_reads(auth::Access(client.caller).grants);
}

void Activity::on_cancel(std::function<void()> action) {
  {
    const base::MutexLock lock(mutex_);
    if (status_ != "cancelled") return on_cancel_.push_back(std::move(action));
  }
  action();
}

void Activity::begin() {
  const base::MutexLock lock(mutex_);
  begun_ = clock_.monotonic();
}

void Activity::watch(const QueryView* view) {
  const base::MutexLock lock(mutex_);
  figures_ = figures();
  view_ = view;
}

void Activity::set_rows_total(std::uint64_t rows) {
  const base::MutexLock lock(mutex_);
  rows_total_ = rows;
}

void Activity::set_rows_done(std::uint64_t rows, std::uint64_t rows_next) {
  const base::MutexLock lock(mutex_);
  if (rows_done_ != rows || rows_next_ == 0) rows_read_before_ = figures().scanned;
  rows_done_ = rows;
  rows_next_ = rows_next;
}

void Activity::count_slices_from_now() {
  const base::MutexLock lock(mutex_);
  rows_done_.reset();
  if (view_ == nullptr) return;
  slices_done_before_ = view_->counters().slices_done;
  slices_total_before_ = view_->counters().slices_total;
}

void Activity::add_bytes(std::uint64_t bytes) {
  const base::MutexLock lock(mutex_);
  figures_.bytes += bytes;
}

void Activity::note_read(const std::string& index_pattern) {
  const base::MutexLock lock(mutex_);
  read_patterns_.insert(index_pattern);
}

void Activity::note_delete(const std::string& index) {
  const base::MutexLock lock(mutex_);
  deleted_from_.insert(index);
}

bool Activity::may_show_deleted() const {
  const base::MutexLock lock(mutex_);
  for (const std::string& index : deleted_from_)
    for (const std::string& pattern : read_patterns_)
      if (base::matches_wildcards(pattern, index)) return true;
  return false;
}

void Activity::show(KeptResult partial) {
  const base::MutexLock lock(mutex_);
  if (!ended_) result_ = std::move(partial);
}

bool Activity::end(std::string_view status) {
  if (ended_) return false;
  status_ = status;
  ended_ = clock_.monotonic();
  ended_ns_ = clock_.wall_ns();
  return true;
}

void Activity::complete(KeptResult result, std::string meta) {
  const base::MutexLock lock(mutex_);
  if (!end("complete")) return;
  result_ = std::move(result);
  meta_ = std::move(meta);
}

void Activity::fail(Failure error) {
  const base::MutexLock lock(mutex_);
  if (end("failed")) error_ = std::move(error);
}

void Activity::cancel() {
  std::vector<std::function<void()>> actions;
  {
    const base::MutexLock lock(mutex_);
    if (!end("cancelled")) return;
    actions.swap(on_cancel_);
  }
  for (const auto& action : actions) action();
}

std::optional<base::Clock::Monotonic> Activity::ended() const {
  const base::MutexLock lock(mutex_);
  return ended_;
}

std::size_t Activity::kept_bytes() const {
  const base::MutexLock lock(mutex_);
  return about_.text.size() + result_.bytes;
}

Activity::Figures Activity::figures() const {
  if (view_ == nullptr) return figures_;
  const event::ScanCounters& counters = view_->counters();
  const auto share = [](std::uint64_t part, std::uint64_t all) {
    return all == 0 ? 0 : std::min(1.0, static_cast<double>(part) / static_cast<double>(all));
  };
  const std::uint64_t of_next = std::min(counters.rows_read - rows_read_before_, rows_next_);
  return {.scanned = counters.rows_read,
          .bytes = counters.bytes_read,
          .done = rows_done_ ? share(*rows_done_ + of_next, rows_total_)
                             : share(counters.slices_done - slices_done_before_,
                                     counters.slices_total - slices_total_before_)};
}

void Activity::write_progress(event::JsonWriter& out) const {
  constexpr std::chrono::milliseconds kMs{1};
  const bool is_complete = status_ == "complete";
  const Figures now = figures();
  const double done = is_complete ? 1 : hides_sizes_ ? 0 : now.done;
  const base::Clock::Monotonic until = ended_.value_or(clock_.monotonic());
  out.name("progress").begin_object();
  out.member("phase", is_complete ? "complete"
                      : !begun_   ? "queued"
                      : done < 1  ? "scanning"
                                  : "aggregating");
  out.member("elapsed_ms", (until - created_) / kMs)
      .member("percent", std::floor(done * 1000) / 10);
  if (!hides_sizes_) out.member("scanned", now.scanned).member("bytes", now.bytes);
  if (!hides_sizes_ && is_job()) out.member("total_estimate", std::max(rows_total_, now.scanned));
  if (!ended_ && begun_ && done > 0)
    out.member("eta_ms", std::llround((until - *begun_) * (1 - done) / done / kMs));
  out.end_object();
}

void Activity::write_state(event::JsonWriter& out, std::int64_t ttl_ns) const {
  out.member("status", status_);
  write_progress(out);
  if (!ended_) return;
  out.member(status_ == "complete" ? "completed_at" : std::string(status_) + "_at",
             event::ValueView::timestamp(ended_ns_));
  if (is_job())
    out.member("expires_at",
               event::ValueView::timestamp(ended_ns_ + std::min(ttl_ns, INT64_MAX - ended_ns_)));
  if (status_ != "failed") return;
  out.name("error")
      .begin_object()
      .member("code", error_.code)
      .member("message", auth::redacted(error_.message));
  if (!error_.suggestion.empty()) out.member("suggestion", auth::redacted(error_.suggestion));
  out.end_object();
}

Result<std::string> Activity::json(std::int64_t ttl_ns, std::uint64_t offset,
                                   std::uint64_t limit) const {
  constexpr std::size_t kListedTextBytes = 4096;
  event::JsonObject out;
  if (limit > 0 && !reads_.empty()) {
    const base::MutexLock lock(mutex_);
    out.member("reads", reads_)
        .member("reads_audit", read_patterns_.contains(std::string(auth::kAuditIndex)));
  }
  out.member("type", about_.kind).member("id", id_);
  if (is_job()) out.member("job_id", id_);
  out.member(
      "query",
      auth::redacted(about_.text).substr(0, limit == 0 ? kListedTextBytes : std::string::npos));
  for (const auto& [name, value] :
       {std::pair("from", &about_.from), {"to", &about_.to}, {"key", &key_name_}})
    if (!value->empty()) out.member(name, *value);
  out.member("client", client_)
      .member("node", node_)
      .member("created_at", event::ValueView::timestamp(created_ns_));
  KeptResult result;
  std::string meta;
  {
    const base::MutexLock lock(mutex_);
    write_state(out, ttl_ns);
    if (limit > 0) result = result_;
    meta = meta_;
  }
  if (result.json)
    out.name(meta.empty() ? "partial_results" : "results").raw(TRY(result.json(offset, limit)));
  if (result.json && !meta.empty()) out.name("meta").raw(meta);
  return out.finish();
}

Result<std::string> job_for(const auth::Caller* caller, std::string_view job,
                            base::FeatureLevel level) {
  constexpr std::size_t kJobMembersMax = 100;  // With a limit, no tree is built of the rows.
  const base::Json json = TRY(base::Json::parse(job, {.children_max = kJobMembersMax}));
  const auth::Access access(caller);
  const bool has_rows = json["results"].has_value() || json["partial_results"].has_value();
  // A job that began without a key names no rights, and nor does one on a node of 0.11.0.
  const bool may_see = json["reads"].is_string()
                           ? access.sees_results(json["reads"].text())
                           : !has_rows || access.sees_all || level < base::FeatureLevel::kLevel11;
  if (!may_see || (json["reads_audit"].is_true() && caller != nullptr &&
                   !caller->may(auth::Permission::kAudit)))
    return Error{ErrorCode::kForbidden, "you have lost rights since this job started"};
  event::JsonObject shown;
  for (const base::Json& member : json.members())
    if (member.name() != "reads" && member.name() != "reads_audit")
      shown.name(member.name()).raw(member.source());
  return shown.finish();
}

}  // namespace lynxdb::queries
