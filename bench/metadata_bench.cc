// What one command costs: it makes the next version of the state, beside those that readers keep.
#include <benchmark/benchmark.h>

#include <string>

#include "bench/scale.h"
#include "consensus/metadata/testing.h"

namespace lynxdb::metadata {
namespace {

constexpr Offset kRows = 1000;  // Of each segment.

SegmentEntry segment_at(std::size_t i) {
  return segment_of("segments/cluster/" + std::to_string(i), i * kRows, (i + 1) * kRows);
}

State with_segments(std::size_t count) {
  std::vector<SegmentEntry> segments;
  for (std::size_t i = 0; i < count; ++i) segments.push_back(segment_at(i));
  return *apply_command(created(), flush_of(0, count * kRows, std::move(segments)));
}

void run(benchmark::State& bench, const State& state, const Command& command) {
  for (auto _ : bench) benchmark::DoNotOptimize(apply_command(state, command));
}

void commit_flush(benchmark::State& bench) {
  const std::size_t count = bench::scaled(static_cast<std::size_t>(bench.range(0)));
  run(bench, with_segments(count),
      flush_of(count * kRows, (count + 1) * kRows, {segment_at(count)}));
}

void replace_segments(benchmark::State& bench) {
  const std::size_t count = bench::scaled(static_cast<std::size_t>(bench.range(0)));
  const State state = with_segments(count);
  const std::size_t first = count / 2;
  ReplaceSegments merge;
  for (std::size_t i = first; i < first + 4; ++i) merge.removed.emplace_back(i + 1);
  merge.added = {segment_of("merged", first * kRows, (first + 4) * kRows)};
  run(bench, state, merge);
}

void register_node(benchmark::State& bench) {
  RegisterNode node;
  node.name = "n1";
  node.incarnation = 1;
  node.roles = kAllRoles;
  node.cluster_address = "10.0.0.1:3102";
  run(bench, with_segments(bench::scaled(static_cast<std::size_t>(bench.range(0)))), node);
}

BENCHMARK(commit_flush)->Arg(100)->Arg(10'000)->Arg(100'000);
BENCHMARK(replace_segments)->Arg(100)->Arg(10'000)->Arg(100'000);
BENCHMARK(register_node)->Arg(100)->Arg(10'000)->Arg(100'000);

}  // namespace
}  // namespace lynxdb::metadata
