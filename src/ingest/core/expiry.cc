#include "ingest/core/expiry.h"

#include <algorithm>
#include <chrono>
#include <span>
#include <string_view>

#include <utility>
#include "data/event/parse/field_edits.h"
#include "data/event/time/timestamp.h"
#include "platform/base/units.h"

namespace lynxdb::ingest {
namespace {

constexpr std::string_view kRemedy =
    "to keep such events, raise `retention` in each server's configuration or its --retention "
    "(0 = forever) and send ";

std::string older_than(const IngestLimits& limits) {
  const retention::Rules& rules = limits.retention->enforced;
  const std::chrono::nanoseconds period = rules.all;
  return "older than the retention of " +
         (rules.by_index.empty() ? base::duration_text(period.count()) : "the index");
}

// Neighbouring rows usually share their index, so the last lookup is reused.
class RowRetention {
 public:
  RowRetention(const event::EventBatch& batch, const retention::Rules& rules)
      : rules_(rules),
        indexes_(rules.by_index.empty() ? nullptr : batch.find(event::kIndex)),
        period_(rules.period_of(index_)) {}

  std::chrono::nanoseconds of(std::size_t row) {
    if (indexes_ == nullptr) return period_;
    const event::ValueView value = (*indexes_)->view(row);
    const std::string_view index =
        value.type() == event::Type::kString ? value.as_string() : "main";
    if (std::exchange(index_, index) != index) period_ = rules_.period_of(index);
    return period_;
  }

 private:
  const retention::Rules& rules_;
  const event::ColumnPtr* const indexes_;
  std::string_view index_ = "main";
  std::chrono::nanoseconds period_;
};

void replace_future_times(event::EventBatch& batch, std::int64_t now_ns,
                          const IngestLimits& limits) {
  const event::ColumnPtr* times = batch.find(event::kTime);
  if (times == nullptr || (*times)->kind() != event::Kind::kTimestamp) return;
  RowRetention periods(batch, limits.retention->configured);
  const std::span<const std::int64_t> claimed = (*times)->int_values();
  const auto escapes_retention = [&](std::size_t row) {
    return claimed[row] - now_ns > event::kClockAheadMaxNs && periods.of(row).count() > 0;
  };
  std::size_t first = 0;
  while (first < claimed.size() && !escapes_retention(first)) ++first;
  if (first == claimed.size()) return;
  std::vector<std::int64_t> kept(claimed.begin(), claimed.end());
  const event::ColumnPtr* sent = batch.find(event::kOriginalTime);  // Of guesses, and of exports.
  event::ColumnBuilder originals;
  for (std::size_t row = 0; row < kept.size(); ++row) {
    if (escapes_retention(row)) {
      originals.append_timestamp(std::exchange(kept[row], now_ns));
    } else {
      originals.append(sent == nullptr ? event::ValueView() : (*sent)->view(row));
    }
  }
  batch.set(event::kOriginalTime, originals.finish());
  batch.set(event::kTime, event::Column::timestamps(std::move(kept)));
}

std::vector<ExpiredRow> expired_rows(const event::EventBatch& batch, std::int64_t now_ns,
                                     const IngestLimits& limits) {
  const event::ColumnPtr* times = batch.find(event::kTime);
  const retention::Rules& rules = limits.retention->enforced;
  RowRetention periods(batch, rules);
  std::vector<ExpiredRow> expired;
  if ((rules.all.count() == 0 && rules.by_index.empty()) || times == nullptr ||
      (*times)->kind() != event::Kind::kTimestamp)
    return expired;
  const std::span<const std::int64_t> ns = (*times)->int_values();
  for (std::uint32_t row = 0; row < ns.size(); ++row) {
    const std::chrono::nanoseconds retention = periods.of(row);
    const std::int64_t since_ns = now_ns - retention.count() - ns[row];
    if (retention.count() > 0 && since_ns > 0) expired.push_back({row, since_ns});
  }
  return expired;
}

}  // namespace

std::vector<ExpiredRow> mark_expired(Ingester& ingester, IngestBatch& batch,
                                     std::int64_t receipt_ns) {
  const IngestLimits limits = ingester.limits();
  replace_future_times(batch.batch, receipt_ns, limits);
  std::vector<ExpiredRow> expired = expired_rows(batch.batch, limits.expiry_ns(receipt_ns), limits);
  std::erase_if(expired, [&batch](const ExpiredRow& one) {
    return std::ranges::binary_search(batch.dropped, one.row);
  });
  if (expired.empty()) return {};
  for (const ExpiredRow& one : expired) batch.expired.push_back(one.row);
  ingester.counters().failed_events += expired.size();
  return expired;
}

std::vector<std::uint32_t> fresh_rows(const IngestBatch& batch) {
  std::vector<std::uint32_t> fresh;
  fresh.reserve(batch.batch.rows() - batch.expired.size());
  auto expired = batch.expired.begin();
  for (std::uint32_t row = 0; row < batch.batch.rows(); ++row)
    if (expired != batch.expired.end() && *expired == row)
      ++expired;
    else
      fresh.push_back(row);
  return fresh;
}

std::uint64_t match_first_try(const Ingested& stored, std::size_t rows,
                              std::vector<ExpiredRow>& expired) {
  std::uint64_t left_out = stored.duplicate_rows.size();
  for (const RefusedRows& refused : stored.refused) left_out += refused.rows.size();
  const std::uint64_t found = stored.stored + left_out;
  if (found <= rows) return rows - found;
  // Whatever expired since the first try did so last.
  const std::size_t since = std::min<std::size_t>(found - rows, expired.size());
  std::ranges::sort(expired, {}, &ExpiredRow::since_ns);
  expired.erase(expired.begin(), expired.begin() + static_cast<std::ptrdiff_t>(since));
  std::ranges::sort(expired, {}, &ExpiredRow::row);
  return 0;
}

std::string expiry_reason(const IngestLimits& limits) {
  return "the event is " + older_than(limits);
}

std::string expiry_refusal(const IngestLimits& limits, std::int64_t time_ns) {
  // Today's seconds, milliseconds and microseconds, read as nanoseconds.
  if (time_ns > 1'000'000'000 && time_ns < 10'000'000'000'000'000)
    return "its time is in 1970, before the retention; check the unit: for Loki and OTLP the time "
           "must be in nanoseconds";
  return expiry_reason(limits) + "; " + std::string(kRemedy) + "this one again";
}

std::string expiry_hint(std::uint64_t expired, const IngestLimits& limits) {
  const bool is_one = expired == 1;
  return std::to_string(expired) + (is_one ? " event is " : " events are ") + older_than(limits) +
         " and not stored; " + std::string(kRemedy) + (is_one ? "only this one" : "only these") +
         " again";
}

std::string first_try_refusal() {
  return "the event was refused when its batch was first received; send it again with another "
         "batch id";
}

std::string first_try_hint(std::uint64_t events) {
  return std::to_string(events) + (events == 1 ? " event was" : " events were") +
         " refused when the batch was first received; send only what was refused again, with "
         "another batch id";
}

}  // namespace lynxdb::ingest
