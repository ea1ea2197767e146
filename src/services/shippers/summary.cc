#include "services/shippers/summary.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <ranges>
#include <utility>

#include "data/event/json_writer.h"
#include "platform/base/bytes.h"
#include "platform/base/field_codec.h"

namespace lynxdb::shippers {

static void layout(auto& io, base::MaybeConst<Refusals> auto& refusals) {
  io(refusals.cause, refusals.message, refusals.remedy, refusals.is_retryable, refusals.count,
     refusals.events, refusals.last_seen_ns);
}

static void layout(auto& io, base::MaybeConst<Summary> auto& summary) {
  auto& id = summary.identity;
  io(id.protocol, id.client, id.agent, id.key_id, id.key_name);
  io(summary.events, summary.events_last_minute, summary.refused_events, summary.refused_requests);
  io(summary.first_seen_ns, summary.last_seen_ns, summary.last_accepted_ns);
  io(summary.indexes, summary.sources, summary.refusals, summary.warning);
}

namespace {

void add_summary(Summary& total, const Summary& part) {
  total.events += part.events;
  total.events_last_minute += part.events_last_minute;
  total.refused_events += part.refused_events;
  total.refused_requests += part.refused_requests;
  total.first_seen_ns = std::min(total.first_seen_ns, part.first_seen_ns);
  total.last_seen_ns = std::max(total.last_seen_ns, part.last_seen_ns);
  total.last_accepted_ns = std::max(total.last_accepted_ns, part.last_accepted_ns);
  for (const std::string& name : part.indexes) add_name(total.indexes, name);
  for (const std::string& name : part.sources) add_name(total.sources, name);
  for (const Refusals& refusals : part.refusals) add_refusals(total, refusals);
  if (total.warning.empty()) total.warning = part.warning;
}

event::ValueView text_or_null(std::string_view text) {
  return text.empty() ? event::ValueView() : event::ValueView::string(text);
}

event::ValueView time_or_null(std::int64_t ns) {
  return ns <= 0 ? event::ValueView() : event::ValueView::timestamp(ns);
}

void write_sorted(event::JsonWriter& out, std::vector<std::string> names) {
  std::ranges::sort(names);
  out.strings(names);
}

void write_refusals(event::JsonWriter& out, const Refusals& refusals) {
  out.begin_object().member("cause", refusals.cause).member("message", refusals.message);
  out.member("remedy", refusals.remedy).member("retryable", refusals.is_retryable);
  out.member("count", refusals.count).member("events", refusals.events);
  out.member("last_seen", time_or_null(refusals.last_seen_ns)).end_object();
}

}  // namespace

void add_name(std::vector<std::string>& names, std::string_view name) {
  if (name.empty() || (!names.empty() && names.back() == name)) return;
  std::erase(names, name);
  if (names.size() >= Summary::kNamesMax) names.erase(names.begin());
  names.emplace_back(name);
}

void add_refusals(Summary& summary, Refusals more) {
  std::vector<Refusals>& all = summary.refusals;
  if (const auto same = std::ranges::find(all, more.cause, &Refusals::cause); same != all.end()) {
    if (same->last_seen_ns > more.last_seen_ns) std::swap(*same, more);
    more.count += same->count;
    more.events += same->events;
    all.erase(same);
  }
  const auto older = std::ranges::find_if(
      all, [&more](const Refusals& other) { return other.last_seen_ns <= more.last_seen_ns; });
  all.insert(older, std::move(more));
  if (all.size() > Summary::kCausesMax) all.pop_back();
}

std::string encode_report(const NodeReport& report) {
  std::string out;
  base::FieldWriter{out}(report.node, report.evicted, report.shippers);
  return out;
}

Result<NodeReport> decode_report(std::string_view bytes) {
  base::ByteReader in(bytes);
  NodeReport report;
  base::FieldReader{in}(report.node, report.evicted, report.shippers);
  // Trailing bytes are ignored, so that a later version can append to the report.
  if (in.failed()) return Error{ErrorCode::kCorruption, "malformed shipper report from a node"};
  return report;
}

std::vector<Summary> merge(const std::vector<NodeReport>& reports) {
  std::map<Identity, Summary> totals;
  for (const NodeReport& report : reports) {
    for (const Summary& part : report.shippers) {
      const auto [total, is_new] = totals.try_emplace(part.identity, part);
      if (!is_new) add_summary(total->second, part);
      total->second.nodes.push_back(report.node);
    }
  }
  std::vector merged(std::from_range, totals | std::views::values | std::views::as_rvalue);
  const auto last_refused_ns = [](const Summary& summary) {
    return summary.refusals.empty() ? 0 : summary.refusals.front().last_seen_ns;
  };
  std::ranges::sort(merged, [&](const Summary& a, const Summary& b) {
    if (last_refused_ns(a) != last_refused_ns(b)) return last_refused_ns(a) > last_refused_ns(b);
    return a.identity < b.identity;
  });
  return merged;
}

std::string summary_json(const Summary& summary) {
  const Identity& id = summary.identity;
  const double per_second = static_cast<double>(summary.events_last_minute) / 60;
  event::JsonObject out;
  out.member("protocol", id.protocol).member("client", text_or_null(id.client));
  out.member("agent", text_or_null(id.agent));
  out.member("key", text_or_null(id.key_name)).member("key_id", text_or_null(id.key_id));
  out.member("events", summary.events);
  out.member("events_per_second", std::round(per_second * 100) / 100);
  out.member("refused_events", summary.refused_events);
  out.member("refused_requests", summary.refused_requests);
  out.member("first_seen", time_or_null(summary.first_seen_ns));
  out.member("last_seen", time_or_null(summary.last_seen_ns));
  out.member("last_accepted", time_or_null(summary.last_accepted_ns));
  write_sorted(out.name("indexes"), summary.indexes);
  write_sorted(out.name("sources"), summary.sources);
  write_sorted(out.name("nodes"), summary.nodes);
  if (!summary.warning.empty()) out.member("warning", summary.warning);
  out.name("refusals").begin_array();
  for (const Refusals& refusals : summary.refusals) write_refusals(out, refusals);
  out.end_array();
  return out.finish();
}

}  // namespace lynxdb::shippers
