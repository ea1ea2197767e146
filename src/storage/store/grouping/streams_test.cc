// Mixed events are split by what tells their programs apart, whatever it is called. Uniform ones
// stay together. Merges of grouped segments keep every row and its place in the order.
#include "storage/store/grouping/streams.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <random>
#include <set>

#include "storage/segment/log_positions.h"
#include "storage/segment/segment_writer.h"
#include "storage/segment/stripes.h"
#include "storage/store/compaction/merge_layers.h"
#include "storage/store/compaction/segment_merge.h"
#include "storage/store/grouping/stream_map.h"

namespace lynxdb::storage {
namespace {

using Labels = std::map<std::string, std::string>;
using ReaderPtr = std::shared_ptr<const segment::SegmentReader>;

std::string letters_of(std::size_t number) {
  std::string word = "w";
  for (; number > 0; number /= 26) word += static_cast<char>('a' + number % 26);
  return word + "x";
}

class MixedEvents {
 public:
  // `labels(program, row)` gives an event's other fields.
  MixedEvents(std::size_t programs, std::size_t shapes_each,
              const std::function<Labels(std::size_t, std::size_t row)>& labels) {
    constexpr std::size_t kRows = 20'000;
    std::mt19937 random(1);
    std::map<std::string, event::ColumnBuilder> columns;
    for (std::uint32_t row = 0; row < kRows; ++row) {
      const std::size_t program = programs_.emplace_back(random() % programs);
      Labels fields = labels(program, row);
      fields["said"] = letters_of(program * 1000 + random() % shapes_each) + " took 5 ms";
      for (const auto& [name, value] : fields) {
        columns[name].append_nulls(row - columns[name].size());
        columns[name].append_string(value);
      }
      rows_.push_back({-std::int64_t{row}, 0, row});
    }
    batch_ = event::EventBatch(kRows);
    for (auto& [name, column] : columns) {
      column.append_nulls(kRows - column.size());
      batch_.set(name, column.finish());
    }
  }

  std::vector<StreamRows> split(const Grouping& grouping = {},
                                ShapeAsKey shape = ShapeAsKey::kYes) const {
    const event::EventBatch* const batch = &batch_;
    return split_into_streams({&batch, 1}, rows_, grouping, 8192, shape);
  }

  // The share of rows that are of their row group's commonest program.
  double purity(const std::vector<StreamRows>& streams) const {
    std::size_t pure = 0;
    for (const StreamRows& stream : streams) {
      std::map<std::size_t, std::size_t> counts;
      std::size_t most = 0;
      for (const RowRef& row : stream.rows) most = std::max(most, ++counts[programs_[row.row]]);
      pure += most;
    }
    return static_cast<double>(pure) / static_cast<double>(rows_.size());
  }

 private:
  event::EventBatch batch_;
  std::vector<RowRef> rows_;
  std::vector<std::size_t> programs_;
};

std::string scattered(std::size_t row, std::size_t values) {
  return std::to_string(row * 7919 % 10'007 % values);
}

TEST(Streams, FindTheFieldThatNamesTheProgram) {
  for (const char* name : {"app", "origine"}) {
    const MixedEvents events(12, 40, [&](std::size_t program, std::size_t row) {
      return Labels{{name, letters_of(program)}, {"host", scattered(row, 30)}};
    });
    EXPECT_EQ(events.split().size(), 12U) << name;
    EXPECT_EQ(events.purity(events.split()), 1) << name;
    EXPECT_TRUE(events.split({.is_on = false}).empty());
  }
}

TEST(Streams, JoinTheHostsThatRunOneProgram) {
  const MixedEvents events(8, 30, [](std::size_t program, std::size_t row) {
    return Labels{{"host", "ip-" + scattered(row, 60) + std::to_string(program)}};
  });
  EXPECT_LE(events.split().size(), 12U);
  EXPECT_GT(events.purity(events.split()), 0.95);
}

TEST(Streams, SeparateEventsWithDifferentFields) {
  const MixedEvents events(5, 30, [](std::size_t program, std::size_t row) {
    return Labels{{letters_of(program), std::to_string(row)}};
  });
  EXPECT_EQ(events.purity(events.split()), 1);
}

TEST(Streams, MergesFallBackOnShapesWhenThereAreMany) {
  const auto none = [](std::size_t, std::size_t) { return Labels(); };
  EXPECT_GT(MixedEvents(10, 60, none).split().size(), 8U);
  EXPECT_TRUE(MixedEvents(10, 60, none).split({}, ShapeAsKey::kNo).empty());
  EXPECT_TRUE(MixedEvents(10, 10, none).split().empty());
}

TEST(Streams, LeaveServicesThatLogAlikeTogether) {
  const MixedEvents events(1, 60, [](std::size_t, std::size_t row) {
    return Labels{{"service", scattered(row, 10)}, {"pod", scattered(row, 900)}};
  });
  EXPECT_TRUE(events.split().empty());
}

TEST(Streams, KeepTheSpansOfATraceTogether) {
  const MixedEvents events(8, 6, [](std::size_t program, std::size_t row) {
    return Labels{{"service", letters_of(program)}, {"trace", fmt::format("{:032x}", row / 5)}};
  });
  EXPECT_TRUE(events.split().empty());
}

TEST(Streams, AreFewEvenForThousandsOfPods) {
  const MixedEvents events(4, 1, [](std::size_t program, std::size_t row) {
    return Labels{{"pod", letters_of(program) + scattered(row, 2000)}};
  });
  const auto streams = events.split({.fields = {"pod"}});
  EXPECT_LE(streams.size(), kStreamsMax);
  EXPECT_GT(events.purity(streams), 0.9);
  EXPECT_TRUE(events.split({.fields = {"missing"}}).empty());
}

// Rows are known by their log offset.
class SegmentOfMerge final : public MergeSink {
 public:
  SegmentOfMerge(std::span<const ReaderPtr> inputs, std::size_t row_group_rows)
      : inputs_(inputs),
        writer_(sink_, {.segment_id = "s", .index = "main", .row_group_rows = row_group_rows}) {}

  Result<> add(const event::EventBatch& batch) override {
    for (const std::int64_t offset : (*batch.find(segment::kLogOffset))->int_values())
      added.push_back(offset);
    return writer_.add(batch);
  }
  Result<> cut() override { return writer_.cut(); }
  Result<> begin_stripe() override { return writer_.begin_stripe(); }
  Result<> end_stripe() override { return writer_.end_stripe(); }
  Result<> copy(std::size_t input, std::size_t row_group,
                const event::Column* tie_breaks) override {
    ++copies;
    stacked_copies += tie_breaks != nullptr ? 1 : 0;
    return writer_.copy_row_group(inputs_[input], row_group, tie_breaks);
  }
  Result<std::optional<segment::RowIds>> kept_rows(std::size_t input, std::size_t group) override {
    if (dropped.empty()) return std::optional<segment::RowIds>();
    event::EventBatch batch = TRY(inputs_[input]->read(group, inputs_[input]->field_names(group)));
    segment::RowIds rows;
    for (std::uint32_t row = 0; row < batch.rows(); ++row)
      if (!dropped.contains((*batch.find(segment::kLogOffset))->int_values()[row]))
        rows.push_back(row);
    return rows.size() == batch.rows() ? std::nullopt : std::optional(rows);
  }
  std::string finish() {
    EXPECT_TRUE(writer_.finish({}));
    return sink_.take();
  }

  std::set<std::int64_t> dropped;
  std::vector<std::int64_t> added;
  std::size_t copies = 0;
  std::size_t stacked_copies = 0;

 private:
  std::span<const ReaderPtr> inputs_;
  segment::StringSink sink_;
  segment::SegmentWriter writer_;
};

std::vector<ReaderPtr> open_all(const std::vector<std::string>& segments) {
  std::vector<ReaderPtr> readers;
  for (const std::string& bytes : segments)
    readers.push_back(
        *segment::SegmentReader::open(std::make_shared<segment::MemoryByteSource>(bytes)));
  return readers;
}

using TimedOffsets = std::vector<std::pair<std::int64_t, std::int64_t>>;

constexpr std::int64_t kHourNs = 3'600'000'000'000;

// The log offsets in the order that docs/formats/segment.md gives to a segment's rows.
std::vector<std::int64_t> offsets_in_query_order(const segment::SegmentReader& reader) {
  std::vector<std::array<std::int64_t, 5>> rows;
  std::int64_t stripe = 0;
  for (std::size_t group = 0; group < reader.footer().row_groups.size(); ++group) {
    stripe += reader.footer().row_groups[group].continues_stripe ? 0 : 1;
    event::EventBatch batch = *reader.read(group, reader.field_names(group));
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      const auto number = [&](std::string_view name) {
        return batch.find(name) == nullptr ? 0 : (*batch.find(name))->int_values()[row];
      };
      rows.push_back({-number(event::kTime), stripe, number(segment::kTieBreak), std::ssize(rows),
                      number(segment::kLogOffset)});
    }
  }
  std::ranges::sort(rows);
  std::vector<std::int64_t> offsets;
  for (const auto& row : rows) offsets.push_back(row.back());
  return offsets;
}

std::vector<std::int64_t> newest_offsets_first(TimedOffsets all,
                                               const std::set<std::int64_t>& dropped) {
  std::ranges::sort(all, std::greater<>());
  std::vector<std::int64_t> offsets;
  for (const auto& [time, offset] : all)
    if (!dropped.contains(offset)) offsets.push_back(offset);
  return offsets;
}

// Rows at `span` different times, from `start` on, in steps of `step_ns`.
struct SegmentTimes {
  std::size_t rows = 0;
  std::size_t start = 0;
  std::size_t span = 0;
  std::int64_t step_ns = 1;
};

// Times repeat, also between segments, which may or may not overlap.
SegmentTimes random_times(std::mt19937& random, std::int64_t step_ns) {
  return {1 + random() % 700, 10 * (random() % 8), random() % 2 == 0 ? 11 : 1 + random() % 30,
          step_ns};
}

// Appends its rows to `all`.
std::string random_segment(std::mt19937& random, const SegmentTimes& plan, TimedOffsets& all) {
  const std::size_t first = all.size();
  for (std::size_t rows = plan.rows; rows > 0; --rows)
    all.emplace_back(static_cast<std::int64_t>(plan.start + random() % plan.span) * plan.step_ns,
                     all.size());
  const auto own = std::span(all).subspan(first);
  std::ranges::sort(own, std::greater<>());
  std::vector<std::int64_t> times;
  std::vector<std::int64_t> offsets;
  std::vector<std::int64_t> apps;
  for (const auto& [time, offset] : own) {
    times.push_back(time);
    offsets.push_back(offset);
    apps.push_back(time % 7 == 0 ? 0 : static_cast<std::int64_t>(random() % 5));
  }
  event::EventBatch batch(own.size());
  batch.set(event::kTime, event::Column::timestamps(times));
  batch.set("app", event::Column::ints(apps));
  batch.set(segment::kLogPartition, event::Column::constant(event::Value::integer(0), own.size()));
  batch.set(segment::kLogOffset, event::Column::ints(offsets));
  segment::StringSink sink;
  segment::SegmentWriter writer(sink, {.segment_id = "s", .index = "main", .row_group_rows = 7});
  EXPECT_TRUE(writer.add(batch) && writer.finish({}));
  return sink.take();
}

TEST(Streams, MergesKeepTheOrderOfTiesWhileTheyRegroupCopyAndDrop) {
  std::size_t grouped_copies = 0;
  std::size_t stacked_copies = 0;
  for (unsigned seed = 0; seed < 60; ++seed) {
    std::mt19937 random(seed);
    TimedOffsets all;
    std::set<std::int64_t> dropped;
    const auto merged = [&](const std::vector<std::string>& inputs) {
      const auto readers = open_all(inputs);
      SegmentOfMerge sink(readers, 32);
      sink.dropped = dropped;
      const MergeGrouping grouping{{.fields = {"app"}}, std::size_t{2000} << (random() % 5)};
      EXPECT_TRUE(merge_segments(readers, 32, sink, grouping));
      grouped_copies += sink.copies - sink.stacked_copies;
      stacked_copies += sink.stacked_copies;
      return sink.finish();
    };
    std::vector<std::string> segments;
    const std::int64_t step_ns = seed % 2 == 0 ? 1 : kHourNs;
    for (int i = 0; i < 4; ++i)
      segments.push_back(merged({random_segment(random, random_times(random, step_ns), all)}));
    for (unsigned i = 0; i < seed % 3 * 20; ++i)
      dropped.insert(static_cast<std::int64_t>(random() % all.size()));
    segments = {merged({merged({segments[0], segments[1]}), segments[2], segments[3]})};
    const auto readers = open_all(segments);
    EXPECT_TRUE(segment::has_grouped_stripes(readers[0]->footer()));

    // With such large row groups nothing is copied, so add() sees every row.
    SegmentOfMerge flat(readers, segment::kRowGroupRowsMax);
    ASSERT_TRUE(merge_segments(readers, segment::kRowGroupRowsMax, flat));
    const std::vector<std::int64_t> expected = newest_offsets_first(all, dropped);
    ASSERT_EQ(flat.added, expected) << "seed " << seed;
    ASSERT_EQ(offsets_in_query_order(*readers[0]), expected) << "seed " << seed;
  }
  EXPECT_GT(grouped_copies, 100U);
  EXPECT_GT(stacked_copies, 100U);
}

// Three large grouped segments, each `shift` steps later than the one before.
class OverlappingFlushes {
 public:
  OverlappingFlushes(std::size_t shift, std::int64_t step_ns) {
    std::mt19937 random(1);
    std::vector<std::string> flushes;
    for (std::size_t i = 0; i < 3; ++i) {
      segments_ = {random_segment(random, {kRowsEach, i * shift, 50, step_ns}, all_)};
      merge();
      flushes.push_back(segments_.front());
    }
    segments_ = flushes;
  }

  // Checks the result, and returns how many rows were encoded again.
  std::size_t merge(const std::set<std::int64_t>& dropped = {}) {
    const auto readers = open_all(segments_);
    SegmentOfMerge sink(readers, 32);
    sink.dropped = dropped;
    EXPECT_TRUE(merge_segments(readers, 32, sink, {{.fields = {"app"}}}));
    segments_ = {sink.finish()};
    if (readers.size() > 1 || !dropped.empty())
      EXPECT_EQ(offsets_in_query_order(*open_all(segments_)[0]),
                newest_offsets_first(all_, dropped));
    return sink.added.size();
  }

  static constexpr std::size_t kRowsEach = 500;

 private:
  TimedOffsets all_;
  std::vector<std::string> segments_;
};

TEST(Streams, MergesCopyOverlappingStripesUnlessShortRangesWouldSuffer) {
  constexpr std::size_t kRowsEach = OverlappingFlushes::kRowsEach;
  EXPECT_EQ(OverlappingFlushes(0, 1'000'000'000).merge(), 0U);
  EXPECT_EQ(OverlappingFlushes(47, kHourNs).merge(), 0U);
  EXPECT_EQ(OverlappingFlushes(0, kHourNs).merge(), 3 * kRowsEach);
}

TEST(Streams, MillionsOfRowsOfOneTimeAreNotStacked) {
  std::vector<MergeLayer> layers(4);
  for (MergeLayer& layer : layers) layer.rows = 300'000;
  EXPECT_FALSE(can_stack(layers));
  layers.back().time_min_ns = layers.back().time_max_ns = 1;
  EXPECT_TRUE(can_stack(layers));
  layers.back().tie_max = std::int64_t{1} << 32U;
  EXPECT_FALSE(can_stack(layers));
}

TEST(Streams, SmallStripesAreRegroupedOnlyWithEnoughOtherRows) {
  const auto rewritten_rows = [](std::size_t second_rows) {
    std::mt19937 random(1);
    TimedOffsets all;
    std::size_t rewritten = 0;
    const auto merged = [&](const std::vector<std::string>& inputs) {
      const auto readers = open_all(inputs);
      SegmentOfMerge sink(readers, 512);
      EXPECT_TRUE(merge_segments(readers, 512, sink, {{.fields = {"app"}}}));
      rewritten = sink.added.size();
      return sink.finish();
    };
    const std::string first = merged({random_segment(random, {500, 0, 500}, all)});
    merged({first, merged({random_segment(random, {second_rows, 500, 500}, all)})});
    return rewritten;
  };
  EXPECT_LT(rewritten_rows(20), 100U);
  EXPECT_GT(rewritten_rows(400), 800U);
}

TEST(Streams, AnErasureRewritesOnlyTheLayerOfItsRows) {
  OverlappingFlushes flushes(0, 1);
  flushes.merge();
  const std::size_t rewritten = flushes.merge({700});
  EXPECT_GT(rewritten, 0U);
  EXPECT_LT(rewritten, OverlappingFlushes::kRowsEach);
}

}  // namespace
}  // namespace lynxdb::storage
