#include "services/alerts/state.h"

#include <zstd.h>

#include <algorithm>
#include <utility>

#include "platform/base/bytes.h"
#include "platform/base/field_codec.h"
#include "platform/base/random_id.h"

namespace lynxdb::alerts {
namespace {

constexpr char kStateVersion = 1;
constexpr std::size_t kStateBytesMax = std::size_t{64} << 20U;

}  // namespace

static void layout(auto& io, base::MaybeConst<Alert> auto& alert) {
  io(alert.keys, alert.labels, alert.annotations, alert.value, alert.count, alert.active_ns,
     alert.fired_ns, alert.seen_ns, alert.absent_ns, alert.notified_ns, alert.ended_ns,
     alert.from_ns, alert.to_ns);
}

static void layout(auto& io, base::MaybeConst<Notice> auto& notice) {
  io(notice.id, notice.receiver, notice.kind, notice.created_ns, notice.alerts);
}

static void layout(auto& io, base::MaybeConst<TimeRange> auto& range) {
  io(range.first_ns, range.last_ns);
}

static void layout(auto& io, base::MaybeConst<ReportedPeriod> auto& period) {
  io(period.keys_hash, period.ticks);
}

static void layout(auto& io, base::MaybeConst<State> auto& state) {
  io(state.id_prefix, state.notices_made, state.is_event_rule, state.was_evaluated, state.tick_ns,
     state.cursor, state.alerts, state.outbox, state.receivers, state.stale_ticks, state.replaying,
     state.reported, state.last_fired_ns, state.late_events, state.failures, state.broken_ns,
     state.error, state.delivery_errors);
}

State initial_state(const Rule& rule, std::int64_t now_ns, query::LogPosition log_end) {
  return {.id_prefix = base::random_id().substr(0, 16),
          .is_event_rule = rule.is_event_rule(),
          .tick_ns = rule.due_tick(now_ns) - rule.interval_ns,
          .cursor = std::move(log_end)};
}

// Compressed, because the alerts of one rule and their copies in the outbox are nearly alike.
std::string encode_state(const State& state) {
  std::string plain;
  base::FieldWriter writer{plain};
  writer(state);
  const bool has_lists = !state.earlier_reads.empty() || !state.deferred.empty();
  const bool has_more = state.dropped_ticks > 0 || has_lists;
  if (!state.reads.empty() || has_more) writer(state.reads);
  if (has_more) writer(state.dropped_ticks, state.dropped_ns);
  if (has_lists) writer(state.earlier_reads);
  if (!state.deferred.empty()) writer(state.deferred);
  std::string bytes(1 + ZSTD_compressBound(plain.size()), kStateVersion);
  const std::size_t size =
      ZSTD_compress(&bytes[1], bytes.size() - 1, plain.data(), plain.size(), 1);
  LYNXDB_CHECK(ZSTD_isError(size) == 0);
  return bytes.substr(0, 1 + size);
}

Result<State> decode_state(std::string_view bytes) {
  const Error damaged{ErrorCode::kCorruption, "the stored state of an alert rule is damaged"};
  if (bytes.empty()) return damaged;
  if (bytes.front() != kStateVersion) return base::too_new("the stored state of an alert rule");
  bytes.remove_prefix(1);
  const auto size = ZSTD_getFrameContentSize(bytes.data(), bytes.size());
  if (size > kStateBytesMax) return damaged;
  std::string plain(size, '\0');
  if (ZSTD_decompress(plain.data(), plain.size(), bytes.data(), bytes.size()) != size)
    return damaged;
  base::ByteReader in(plain);
  base::FieldReader reader{in};
  State state;
  reader(state);
  if (in.remaining() > 0) reader(state.reads);
  if (in.remaining() > 0) reader(state.dropped_ticks, state.dropped_ns);
  if (in.remaining() > 0) reader(state.earlier_reads);
  if (in.remaining() > 0) reader(state.deferred);
  const auto is_unknown = [](const Notice& notice) { return notice.kind > Notice::Kind::kBroken; };
  if (in.failed() || std::ranges::any_of(state.outbox, is_unknown)) return damaged;
  return state;
}

}  // namespace lynxdb::alerts
