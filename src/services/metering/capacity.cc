#include "services/metering/capacity.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "node_load.pb.h"

namespace lynxdb::metering {
namespace {

constexpr const char* kLoadKind = "_load";
constexpr int kLoadStepPercent = 5;  // Smaller changes are not worth a change of the metadata.
constexpr int kSaturatedPercent = 80;
constexpr int kBusyPercent = 50;

wire::NodeLoad stored_load(const metadata::State& state, std::string_view node) {
  wire::NodeLoad load;
  const metadata::RecordPtr record = state.records.find(kLoadKind, node);
  return record != nullptr && load.ParseFromString(record->body) ? load : wire::NodeLoad();
}

// Of the running nodes with this role. One that has just started counts as idle.
std::pair<int, int> mean_cpu_and_queue(const metadata::State& state, metadata::Role role) {
  int cpu = 0;
  int queued = 0;
  int nodes = 0;
  const auto add = [&](const wire::NodeLoad& load) {
    cpu += load.cpu_percent();
    queued += load.queued_percent();
    ++nodes;
  };
  if (state.nodes.empty()) add(stored_load(state, LoadWatch::kSingleServer));
  for (const auto& [id, node] : state.nodes)
    if (!node.fenced && node.has(role)) add(stored_load(state, node.name));
  return {cpu / std::max(nodes, 1), queued / std::max(nodes, 1)};
}

}  // namespace

void LoadWatch::start() {
  sampler_.start([this] {
    sample(base::real_clock().monotonic());
    return kPeriod;
  });
}

void LoadWatch::sample(base::Clock::Monotonic now) {
  readings_.emplace_back(now, read_());
  wire::NodeLoad load;
  if (readings_.size() > kPeriods) {
    const auto [began, first] = readings_.front();
    readings_.pop_front();
    const Reading& last = readings_.back().second;
    const double quota_seconds = last.cores * std::chrono::duration<double>(now - began).count();
    load.set_cpu_percent(
        static_cast<int>(100 * (last.cpu_seconds - first.cpu_seconds) / quota_seconds));
    const auto has_queue = [](const auto& reading) { return reading.second.has_queue; };
    load.set_queued_percent(
        static_cast<int>(100 * std::ranges::count_if(readings_, has_queue) / kPeriods));
  }
  const metadata::StatePtr state = metadata_.state();
  const wire::NodeLoad stored = stored_load(*state, node_);
  const int change = std::max(std::abs(load.cpu_percent() - stored.cpu_percent()),
                              std::abs(load.queued_percent() - stored.queued_percent()));
  if (change < kLoadStepPercent || state->feature_level < base::FeatureLevel::kLevel11) return;
  const metadata::Record record{
      .kind = kLoadKind, .name = node_, .body = load.SerializeAsString(), .is_transient = true};
  (void)change_records(metadata_, {{.record = record}});  // Or the next sample will.
}

void write_capacity(event::JsonWriter& out, const metadata::State& state,
                    bool is_compaction_behind) {
  const int ingest_cpu = mean_cpu_and_queue(state, metadata::Role::kIngest).first;
  const auto [query_cpu, queued] = mean_cpu_and_queue(state, metadata::Role::kQuery);
  bool needs_node = false;
  out.name("capacity").begin_object().name("signs").begin_array();
  const auto add = [&](std::string_view cause, std::string_view sign, const std::string& role,
                       int cpu) {
    // Only queued queries get here with idle cores.
    const char* advice = cpu < kBusyPercent    ? "raise query.max_concurrent"
                         : state.nodes.empty() ? "add cores, or move to a cluster"
                                               : "add a node with that role, or more cores";
    needs_node |= cpu >= kBusyPercent;
    out.begin_object().member("cause", cause);
    out.member("message",
               fmt::format("over the last 15 minutes, {}{} used {}% of the available CPU", sign,
                           state.nodes.empty() ? "this server" : "the " + role + " nodes", cpu));
    out.member("advice", advice).end_object();
  };
  if (const int cpu = std::max(ingest_cpu, query_cpu); cpu >= kSaturatedPercent)
    add("cpu", "", cpu == ingest_cpu ? "ingest" : "query", cpu);
  if (is_compaction_behind && ingest_cpu >= kBusyPercent)
    add("compaction_backlog", "compaction was behind and ", "ingest", ingest_cpu);
  if (queued >= kBusyPercent)
    add("queued_queries", fmt::format("queries were queued {}% of the time and ", queued), "query",
        query_cpu);
  out.end_array().member("needs_node", needs_node).end_object();
}

}  // namespace lynxdb::metering
