#include "services/auth/audit_log.h"

#include "data/event/json_writer.h"
#include "data/event/parse/json_reader.h"
#include "ingest/core/lines.h"
#include "platform/base/random_id.h"
#include "services/auth/token.h"

namespace lynxdb::auth {
namespace {

std::string line_of(const AuditRecord& record, std::int64_t time_ns, std::uint64_t count = 0) {
  event::JsonObject out;
  out.member("_time", event::ValueView::timestamp(time_ns));
  for (const auto& [name, text] : record.fields)
    if (!text.empty()) out.member(name, event::with_valid_utf8(redacted(text)));
  for (const auto& [name, number] : record.numbers) out.member(name, number);
  if (record.status != 0) out.member("status", record.status);
  if (count != 0) out.member("count", count);
  return out.finish() + '\n';
}

}  // namespace

AuditLog::AuditLog(ingest::EventSink& sink, const base::Clock& clock, std::string node_name,
                   base::Log log, std::string_view index)
    : clock_(clock),
      node_name_(std::move(node_name)),
      log_(std::move(log)),
      index_(index),
      ingester_(sink, clock, {.line_bytes_max = kWaitingBytesMax}, 1) {}

void AuditLog::add(const AuditRecord& record) {
  const std::string line = line_of(record, clock_.wall_ns());
  {
    const base::MutexLock lock(mutex_);
    if (!is_stopped_ && waiting_.size() + line.size() <= kWaitingBytesMax) {
      waiting_ += line;
      return;
    }
  }
  log_lines(base::Severity::kWarning, line);
}

std::shared_ptr<const AuditLog::Erasures> AuditLog::watch_erasures() const {
  const base::MutexLock lock(erasures_mutex_);
  return erasures_end_;
}

void AuditLog::add(AuditRecord record, const Erasures* since) {
  const base::MutexLock lock(erasures_mutex_);
  for (; since != nullptr && since->redact; since = since->next.get())
    for (auto& [name, text] : record.fields)
      if (name == "query" || name == "parameters") text = since->redact(text);
  add(record);
}

void AuditLog::note_erasure(std::function<std::string(std::string_view)> redact) {
  const auto end = std::make_shared<Erasures>();
  const base::MutexLock lock(erasures_mutex_);
  *std::exchange(erasures_end_, end) = {std::move(redact), end};
  const base::MutexLock tallies_lock(mutex_);
  write_tallies(true);  // Their reasons may quote the values.
}

void AuditLog::add_change(const AuditRecord& record) {
  log_lines(base::Severity::kInfo, line_of(record, clock_.wall_ns()));
  add(record);
}

void AuditLog::add_refusal(AuditRecord record) {
  for (auto& [name, text] : record.fields)
    if (mask_ && name == "reason") text = mask_(text);
  const std::int64_t now_ns = clock_.wall_ns();
  const base::MutexLock lock(mutex_);
  if (tallies_.size() >= kTalliesMax && !tallies_.contains(record))
    record = {.fields = {{"action", "refused"}, {"reason", "too many different refusals to list"}}};
  Tally& tally = tallies_[std::move(record)];
  ++tally.count;
  tally.last_ns = now_ns;
}

void AuditLog::write_tallies(bool are_all_due) {
  const base::Clock::Monotonic now = clock_.monotonic();
  for (auto entry = tallies_.begin(); entry != tallies_.end();) {
    auto& [record, tally] = *entry;
    const bool is_due = are_all_due || !tally.written || now - *tally.written >= kTallyTime;
    if (is_due && tally.count == 0) {
      entry = tallies_.erase(entry);
      continue;
    }
    if (is_due) {
      waiting_ += line_of(record, tally.last_ns, std::exchange(tally.count, 0));
      tally.written = now;
    }
    ++entry;
  }
}

void AuditLog::flush() {
  Batch batch;
  {
    const base::MutexLock lock(mutex_);
    if (is_sending_) return;
    if (batch_.lines.empty()) {
      write_tallies(is_stopped_);
      if (waiting_.empty()) return;
      batch_ = {std::exchange(waiting_, {}), "audit-" + base::random_id()};
    }
    is_sending_ = true;
    batch = batch_;
  }
  ingest::store_lines(ingester_,
                      {.body = ingest::make_body(std::move(batch.lines)),
                       .hints = {.type = ingest::BodyType::kJsonLines},
                       .origin = {.source = index_.substr(1),
                                  .index = index_,
                                  .host = node_name_,
                                  .batch_id = std::move(batch.id)}},
                      [this](const ingest::LinesOutcome& outcome) {
                        std::string lines;
                        {
                          const base::MutexLock lock(mutex_);
                          if (!outcome.refusal || !is_for_now(outcome.refusal->reason)) {
                            lines = std::exchange(batch_, {}).lines;
                            ++finished_batches_;
                          }
                          if (!lines.empty()) is_refused_ = outcome.refusal || outcome.refused > 0;
                          is_sending_ = false;
                          answered_.notify_all();
                        }
                        if (outcome.refusal || outcome.refused > 0)
                          log_lines(base::Severity::kWarning, lines);
                      });
}

bool AuditLog::drain(std::chrono::nanoseconds patience) {
  const auto deadline = std::chrono::steady_clock::now() + patience;
  std::uint64_t wanted = 0;
  {
    const base::MutexLock lock(mutex_);
    wanted = finished_batches_ + (batch_.lines.empty() ? 0 : 1) + (waiting_.empty() ? 0 : 1);
  }
  for (int batch = 0; batch < 2; ++batch) {
    flush();
    const base::MutexLock lock(mutex_);
    while (finished_batches_ < wanted && is_sending_ && answered_.wait_until(mutex_, deadline)) {
    }
    if (finished_batches_ >= wanted) return true;
  }
  return false;
}

void AuditLog::stop(std::chrono::nanoseconds patience) {
  const auto deadline = std::chrono::steady_clock::now() + patience;
  {
    const base::MutexLock lock(mutex_);
    if (std::exchange(is_stopped_, true)) return;
  }
  // The batch that is on its way, the same again if it failed, and what waits behind it.
  for (int batch = 0; batch < 3 && std::chrono::steady_clock::now() < deadline; ++batch) {
    flush();
    const base::MutexLock lock(mutex_);
    while (is_sending_ && answered_.wait_until(mutex_, deadline)) {
    }
  }
  std::string left;
  {
    const base::MutexLock lock(mutex_);
    write_tallies(is_stopped_);
    left = std::exchange(batch_, {}).lines + std::exchange(waiting_, {});
  }
  log_lines(base::Severity::kWarning, left);
}

void AuditLog::log_lines(base::Severity severity, std::string_view lines) const {
  while (!lines.empty()) {
    const std::size_t end = lines.find('\n');
    log_(severity, "audit: " + std::string(lines.substr(0, end)));
    lines.remove_prefix(end + 1);
  }
}

}  // namespace lynxdb::auth
