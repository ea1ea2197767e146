// Fills a directory store with a year of segments, for year.py. Their entries pass through the real
// state machine with a part for every partition. Their files are sparse and cannot be queried.
//
//   synthetic_year DIRECTORY SEGMENTS PARTITIONS
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string>

#include "consensus/metadata/command.h"
#include "platform/base/clock.h"

namespace lynxdb::metadata {
namespace {

constexpr std::string_view kClusterId = "0123456789abcdef0123456789abcdef";
constexpr std::uint64_t kIndexes = 10;
constexpr std::uint64_t kRowsPerPart = 20'000;
constexpr std::uint64_t kSegmentsPerCommand = 500;
constexpr std::int64_t kDayNs = 86'400'000'000'000;

struct Year {
  std::filesystem::path directory;
  std::uint64_t segments = 0;
  std::uint64_t partitions = 0;
  std::int64_t begin_ns = base::real_clock().wall_ns() - 367 * kDayNs;
};

void create_file(const std::filesystem::path& path, std::string_view bytes) {
  std::filesystem::create_directories(path.parent_path());
  std::ofstream(path, std::ios::binary) << bytes;
}

SegmentEntry create_segment(const Year& year, std::uint64_t number) {
  const std::int64_t step_ns = 365 * kDayNs / static_cast<std::int64_t>(year.segments);
  SegmentEntry segment;
  segment.index = number % kIndexes == 0 ? "main" : fmt::format("service{}", number % kIndexes);
  segment.time_min_ns = year.begin_ns + static_cast<std::int64_t>(number) * step_ns;
  segment.time_max_ns = segment.time_min_ns + step_ns;
  segment.object_key = fmt::format("segments/{}/{}/{:010}/l2-{:032x}.lsg", kClusterId,
                                   segment.index, segment.time_max_ns / kDayNs, number);
  segment.size_bytes = 1U << 16U;
  segment.rows = kRowsPerPart * year.partitions;
  segment.level = 2;
  const OffsetRange offsets{number * kRowsPerPart, (number + 1) * kRowsPerPart};
  for (std::uint32_t i = 0; i < year.partitions; ++i)
    segment.parts.push_back({PartitionId(i), offsets, kRowsPerPart});
  create_file(year.directory / segment.object_key, "");
  std::filesystem::resize_file(year.directory / segment.object_key, segment.size_bytes);
  return segment;
}

Result<> generate(const Year& year) {
  const CreateCluster create{std::string(kClusterId), static_cast<std::uint32_t>(year.partitions)};
  State state = TRY(apply_command({}, create));
  state = TRY(apply_command(state, RaiseFeatureLevel{base::kNewestFeatureLevel}));
  for (std::uint64_t first = 0; first < year.segments; first += kSegmentsPerCommand) {
    const std::uint64_t end = std::min(first + kSegmentsPerCommand, year.segments);
    CommitFlush flush;
    for (std::uint64_t i = first; i < end; ++i) flush.segments.push_back(create_segment(year, i));
    for (std::uint32_t i = 0; i < year.partitions; ++i)
      flush.partitions.push_back({PartitionId(i), 1, first * kRowsPerPart, end * kRowsPerPart});
    state = TRY(apply_command(state, std::move(flush)));
  }
  std::string bytes;
  encode(state, bytes);
  create_file(year.directory / fmt::format("manifests/{}/{:020}", kClusterId, state.version),
              bytes);
  return {};
}

}  // namespace
}  // namespace lynxdb::metadata

int main(int argc, char** argv) {
  if (argc != 4) {
    fmt::print(stderr, "usage: synthetic_year DIRECTORY SEGMENTS PARTITIONS\n");
    return 2;
  }
  const auto done =
      lynxdb::metadata::generate({argv[1], std::stoull(argv[2]), std::stoull(argv[3])});
  if (!done) fmt::print(stderr, "{}\n", done.error().message);
  return done ? 0 : 1;
}
