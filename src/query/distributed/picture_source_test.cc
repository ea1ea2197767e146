// A query over a picture whose events several nodes hold gives what it gives over the same events
// in one place: also when nodes are lost before, in and behind the middle of their answers.
#include "query/distributed/picture_source.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <limits>
#include <map>

#include "data/event/batch_codec.h"
#include "data/event/parse/event_parser.h"
#include "platform/base/mutex.h"
#include "query/distributed/share_runner.h"
#include "query/execution/cpu_share.h"
#include "query/execution/spill.h"
#include "query/scan/store_source.h"
#include "query/spl2/parser.h"
#include "storage/segment/segment_writer.h"
#include "storage/store/memtable.h"

namespace lynxdb::distributed {
namespace {

using metadata::NodeId;
using storage::TailBatchPtr;

constexpr std::int64_t kStartSeconds = 1'768'473'000;
const storage::RetentionBorder kNoBorder{std::numeric_limits<std::int64_t>::min(), {}};

std::string line(int seconds, int n) {
  return "{\"_time\":" + std::to_string(kStartSeconds + seconds) + ",\"n\":" + std::to_string(n) +
         ",\"level\":\"" + (n % 5 == 0 ? "error" : "info") + "\",\"host\":\"h" +
         std::to_string(n % 7) + "\"}\n";
}

event::EventBatch parse(const std::string& lines) {
  event::ParserOptions options;
  event::EventParser parser(options);
  const auto text =
      std::make_shared<std::string>(lines + std::string(event::EventParser::kPaddingBytes, '\n'));
  return parser.parse(std::string_view(*text).substr(0, lines.size()), text).batch;
}

TailBatchPtr batch_of(std::uint32_t partition, metadata::Offset base, int begin, int step) {
  std::string lines;
  for (int i = 0; i < 500; ++i) lines += line(begin + i * step, begin + i * step);
  return storage::make_tail_batch(metadata::PartitionId(partition), base,
                                  std::make_shared<const event::EventBatch>(parse(lines)));
}

// Of the same time as the tails, with several events a second; `n` tells them from those.
constexpr int kStoredFrom = 1'000'000;

event::EventBatch stored_events(int segment) {
  std::string lines;
  for (int i = 5999; i >= 0; --i) lines += line(i / 2, kStoredFrom + segment * 10'000 + i);
  return parse(lines);
}

std::size_t rows_in(const std::string& frame_bytes) {
  const Result<Frame> frame = decode_frame(frame_bytes);
  LYNXDB_CHECK(frame.has_value());
  if (frame->kind != FrameKind::kRows) return 0;
  const auto batch =
      event::decode(frame->payload, std::make_shared<const std::string>(frame_bytes));
  LYNXDB_CHECK(batch.has_value());
  return batch->rows();
}

// The frames of one share, worked out at once; perhaps not all of them.
class Stream final : public cluster::ShareStream {
 public:
  Stream(std::vector<std::string> frames, std::optional<Error> failure)
      : frames_(std::move(frames)), failure_(std::move(failure)) {}
  Result<std::optional<std::string>> next() override {
    if (at_ < frames_.size()) return std::optional(frames_[at_++]);
    if (failure_) return *failure_;
    return std::optional<std::string>();
  }
  void cancel() override {}

 private:
  std::vector<std::string> frames_;
  std::optional<Error> failure_;
  std::size_t at_ = 0;
};

class FakeNodes final : public Nodes {
 public:
  // Node 1 is the one that is asked. Each holds a partition.
  FakeNodes() {
    for (std::uint32_t node = 1; node <= 3; ++node)
      tails_[node] = {batch_of(node, 0, static_cast<int>(node), 3),
                      batch_of(node, 500, static_cast<int>(node) + 1500, 3)};
  }

  std::unique_ptr<cluster::ShareStream> run_share(NodeId at, std::uint64_t hold,
                                                  std::string request, Deadline deadline) override {
    const base::MutexLock lock(mutex_);  // Shares ask again on threads of their own.
    std::vector<std::string> frames;
    ++calls;
    if (busy_times > 0) {
      --busy_times;
      return std::make_unique<Stream>(std::vector<std::string>(),
                                      Error{ErrorCode::kOverloaded, "too many queries"});
    }
    requested.push_back(must(decode_share_request(request)));
    const auto frames_until = dies_after.find(at.value());
    const std::size_t most = frames_until == dies_after.end() ? 1U << 20U : frames_until->second;
    const cluster::ShareOutput out{.send =
                                       [&](const std::string& frame) {
                                         if (frames.size() < most) frames.push_back(frame);
                                         rows_sent += rows_in(frame);
                                         return true;
                                       },
                                   .cancelled = [] { return false; }};
    const auto done =
        runner_.run(tails_.at(static_cast<std::uint32_t>(hold)), request, deadline, out);
    std::optional<Error> failure;
    if (!done) failure = done.error();
    if (frames_until != dies_after.end()) failure = Error{ErrorCode::kUnavailable, "it died"};
    return std::make_unique<Stream>(std::move(frames), failure);
  }

  Result<std::vector<cluster::LeaderTail>> hold_again(metadata::Version,
                                                      const std::vector<cluster::HeldPart>& parts,
                                                      Deadline) override {
    ++held_again;
    if (nobody_leads) return Error{ErrorCode::kUnavailable, "no node leads it"};
    std::vector<cluster::LeaderTail> tails;
    for (const cluster::HeldPart& part : parts)
      tails.push_back(tail_of(part.partition.value(), successor == 1, successor));
    return tails;
  }
  void release(const cluster::LeaderTail&) override { ++released; }

  cluster::LeaderTail tail_of(std::uint32_t partition, bool is_own, std::uint32_t leader) const {
    cluster::LeaderTail tail;
    tail.node = NodeId(leader);
    tail.is_own = is_own;
    tail.hold.id = partition;
    tail.hold.parts = {{metadata::PartitionId(partition), {0, 1000}}};
    tail.hold.rows = 1000;
    tail.hold.indexes = {"main"};
    if (is_own) tail.hold.batches = tails_.at(partition);
    return tail;
  }

  // Segments that every node can read, so many that each node gets some.
  void store_segments() {
    for (std::uint32_t i = 1; i <= 6; ++i) {
      segment::StringSink sink;
      segment::SegmentWriter writer(sink, {.segment_id = "s", .index = "main"});
      const event::EventBatch events = stored_events(static_cast<int>(i));
      LYNXDB_CHECK(writer.add(events).has_value());
      const auto info = writer.finish(
          {{.partition = 10 + i, .begin = 0, .end = events.rows(), .rows = events.rows()}});
      LYNXDB_CHECK(info.has_value());
      metadata::SegmentEntry entry;
      entry.id = metadata::SegmentId(i);
      entry.object_key = "segment" + std::to_string(i);
      entry.size_bytes = info->size_bytes;
      entry.rows = info->rows;
      entry.index = "main";
      entry.time_min_ns = info->time_min_ns;
      entry.time_max_ns = info->time_max_ns;
      stored.put(std::make_shared<metadata::SegmentEntry>(entry));
      bytes_[entry.object_key] = sink.take();
    }
  }

  std::vector<TailBatchPtr> all() const {
    std::vector<TailBatchPtr> all;
    for (const auto& [node, tail] : tails_) all.insert(all.end(), tail.begin(), tail.end());
    return all;
  }
  scan::SegmentOpener& segments() { return segments_; }

  std::map<std::uint32_t, std::size_t> dies_after;  // Frames of that node's answers.
  std::uint32_t successor = 1;
  bool nobody_leads = false;
  int busy_times = 0;
  int held_again = 0;
  std::atomic<int> calls{0};
  std::atomic<int> released{0};
  std::size_t rows_sent = 0;
  std::vector<ShareRequest> requested;
  metadata::Segments stored;
  query::CpuShare* cpu = nullptr;  // Of the node that is asked.
  bool makes_groups = true;        // False: rows come where groups could.

 private:
  base::Mutex mutex_;

  static ShareRequest must(Result<ShareRequest> request) {
    LYNXDB_CHECK(request.has_value());
    return *std::move(request);
  }

  std::map<std::uint32_t, std::vector<TailBatchPtr>> tails_;
  std::map<std::string, std::string> bytes_;  // Of segments.
  scan::SegmentOpener segments_{
      [this](const metadata::SegmentEntry& entry) -> Result<std::shared_ptr<segment::ByteSource>> {
        return std::shared_ptr<segment::ByteSource>(
            std::make_shared<segment::MemoryByteSource>(bytes_.at(entry.object_key)));
      }};
  ShareRunner runner_{segments_,
                      {.threads = 1,
                       .memory_bytes = 1U << 30U,
                       .spill_directory = "/tmp",
                       .spill_bytes_max = 1U << 30U}};
};

std::shared_ptr<Picture> picture_of(FakeNodes& nodes, bool partial = false) {
  auto state = std::make_shared<metadata::State>();
  state->version = 5;
  for (std::uint32_t node = 1; node <= 3; ++node) {
    metadata::NodeEntry& entry = state->nodes[NodeId(node)];
    entry.id = NodeId(node);
    entry.name = "node-" + std::to_string(node);
    entry.fenced = false;
    entry.roles = static_cast<std::uint8_t>(metadata::Role::kQuery);
  }
  state->segments = nodes.stored;
  cluster::ClusterPicture picture{.state = state, .tails = {}, .missing = {}};
  for (std::uint32_t node = 1; node <= 3; ++node)
    picture.tails.push_back(nodes.tail_of(node, node == 1, node));
  storage::ReadView local(state, {}, picture.tails.front().hold.batches, kNoBorder, nullptr);
  return std::make_shared<Picture>(
      std::move(picture), std::move(local), nodes, nodes.segments(),
      PictureOptions{.own_name = "node-1", .partial = partial, .spread_rows_min = 1});
}

using Rows = std::vector<std::string>;

Result<Rows> run(const std::string& text, query::OpenSource open, bool describes_shards,
                 base::FeatureLevel level = base::kNewestFeatureLevel,
                 query::CpuShare* cpu = nullptr) {
  spl2::ParseOptions parse_options;
  parse_options.level = level;
  auto parsed = spl2::parse(text, parse_options);
  query::QueryOptions options;
  options.newest_first = true;
  options.describes_shards = describes_shards;
  options.cpu = cpu;
  options.spill_directory = "/tmp";
  const auto running = TRY(
      query::start(std::make_shared<const spl2::Query>(std::move(std::get<spl2::Query>(parsed))),
                   options, std::move(open)));
  Rows rows;
  while (const auto batch = TRY(running->next())) {
    for (std::size_t row = 0; row < batch->rows(); ++row) {
      std::map<std::string, std::string> cells;
      for (const event::Field& field : batch->fields())
        if (!field.column->view(row).is_null())
          cells[std::string(field.name)] = event::text(field.column->view(row));
      std::string line;
      for (const auto& [name, value] : cells) line += name + "=" + value + " ";
      rows.push_back(line);
    }
  }
  return rows;
}

Result<Rows> over_nodes(const std::string& text, FakeNodes& nodes, bool partial = false,
                        base::FeatureLevel level = base::kNewestFeatureLevel) {
  const auto picture = picture_of(nodes, partial);
  return run(
      text,
      [&](const auto& names, query::ScanRequest request, query::Execution& execution) {
        if (!nodes.makes_groups) request.shard_text.clear();
        return open_picture(picture, names, request, execution);
      },
      true, level, nodes.cpu);
}

Rows in_one_place(const std::string& text, FakeNodes& nodes) {
  auto state = std::make_shared<metadata::State>();
  state->segments = nodes.stored;
  const storage::ReadView view(state, {}, nodes.all(), kNoBorder, nullptr);
  event::ScanCounters counters;
  auto rows = run(
      text,
      [&](const auto& names, const query::ScanRequest& request, query::Execution& execution) {
        return scan::open_store_source(view, nodes.segments(), names, request, execution, counters);
      },
      false);
  LYNXDB_CHECK(rows.has_value());
  return *rows;
}

Rows in_one_place(const std::string& text) {
  FakeNodes nodes;
  return in_one_place(text, nodes);
}

const std::vector<std::string> kTexts = {
    "| stats count, sum(n), dc(host), max(n) by level",
    "| stats count",
    "level=error | eval k=n%3 | stats count by k, host",
    "| timechart span=10m count by level",
    "| top 3 host",
    "| table n, host",
    "level=error | table n",
    "| head 5 | table n",
    "| stats first(n), last(n), list(n) by level",
    "| dedup host | table n, host",
    "level=error | head 3 | append [ | stats count ]",
    "level=error n>100 | eval k=n%3 | head 40 | table n, k",
    "level=nothing | stats count",
    "level=error | sort host, -n | head 5 | table n",
    "| eval k=n%13 | sort -k | tail 40 | table n",
    "| reverse | head 9 | table n",
    "| sort -n | dedup host | table n",
    "| stats values(host), mode(host), sumsq(n) by level",
    "| eventstats avg(n) AS a by host | where n > a | stats count by level",
};

TEST(PictureSource, AProfileCountsTheRowsOfAllNodes) {
  FakeNodes nodes;
  const std::size_t all = over_nodes("| table _time", nodes).value().size();
  const std::string filter = "| eval odd = n % 2 | where odd < 1 ";
  const std::size_t kept = over_nodes(filter + "| table _time", nodes).value().size();
  const auto picture = picture_of(nodes, false);
  query::QueryOptions options;
  options.newest_first = true;
  options.describes_shards = true;
  const auto running =
      query::start(
          std::make_shared<const spl2::Query>(
              std::get<spl2::Query>(spl2::parse(filter + "| stats count by level"))),
          options,
          [&](const auto& names, const query::ScanRequest& request, query::Execution& execution) {
            return open_picture(picture, names, request, execution);
          })
          .value();
  while (running->next().value()) {
  }
  const std::vector<query::StepProfile> steps = running->profile();
  ASSERT_EQ(steps.size(), 4U);
  EXPECT_EQ(steps[0].rows_out, all);
  EXPECT_EQ(steps[2].rows_in, all);
  EXPECT_EQ(steps[2].rows_out, kept);
  EXPECT_EQ(steps[3].rows_in, kept);
}

TEST(PictureSource, FragmentsStartInTheLaneOfTheirQuery) {
  for (const bool is_heavy : {false, true}) {
    query::CpuShare cpu;
    if (is_heavy) cpu.make_heavy();
    FakeNodes nodes;
    nodes.cpu = &cpu;
    ASSERT_TRUE(over_nodes("| stats count by level", nodes).has_value());
    ASSERT_EQ(nodes.requested.size(), 2U);
    for (const ShareRequest& request : nodes.requested) EXPECT_EQ(request.is_heavy, is_heavy);
  }
}

// The query is at the limit of the light lane, so any turn makes it heavy.
TEST(PictureSource, SortsAndJoinsOfManyRowsTakeTurns) {
  const auto takes_turns = [](const std::string& text) {
    query::CpuShare cpu;
    cpu.add(query::CpuShare::kLightMax);
    EXPECT_TRUE(run(text, nullptr, false, base::kNewestFeatureLevel, &cpu).has_value()) << text;
    return cpu.is_heavy();
  };
  EXPECT_FALSE(takes_turns("| makeresults count=100 | sort _time"));
  EXPECT_FALSE(takes_turns("| makeresults count=20000"));
  EXPECT_TRUE(takes_turns("| makeresults count=20000 | sort _time"));
  EXPECT_TRUE(takes_turns("| makeresults | join _time [ | makeresults count=20000 ]"));
}

TEST(PictureSource, PlanningManySegmentsTakesTurns) {
  FakeNodes nodes;
  nodes.store_segments();
  const auto takes_turns = [&](std::uint32_t segments) {
    auto state = std::make_shared<metadata::State>();
    for (std::uint32_t i = 1; i <= segments; ++i) {
      auto entry = std::make_shared<metadata::SegmentEntry>(*nodes.stored.begin()->second);
      entry->id = metadata::SegmentId(i);
      state->segments.put(entry);
    }
    query::CpuShare cpu;
    cpu.add(query::CpuShare::kLightMax);
    query::SpillSpace spill("", 0);
    query::Execution execution(1U << 30U, spill);
    execution.cpu = &cpu;
    event::ScanCounters counters;
    EXPECT_TRUE(scan::open_store_source({state, {}, {}, kNoBorder, nullptr}, nodes.segments(),
                                        {"main"}, {}, execution, counters, scan::KeepOrder::kNo)
                    .has_value());
    return cpu.is_heavy();
  };
  EXPECT_FALSE(takes_turns(10));
  EXPECT_TRUE(takes_turns(100));
}

TEST(PictureSource, GivesWhatOnePlaceGives) {
  for (const std::string& text : kTexts) {
    FakeNodes nodes;
    const auto rows = over_nodes(text, nodes);
    ASSERT_TRUE(rows.has_value()) << text << ": " << rows.error().message;
    EXPECT_EQ(*rows, in_one_place(text)) << text;
    EXPECT_GE(nodes.calls, 2) << text;
    EXPECT_EQ(nodes.released, 3) << text;
  }
}

TEST(PictureSource, ALostNodeIsReplacedByWhoLeadsNextAndNoRowComesTwice) {
  for (const std::uint32_t successor : {1U, 3U}) {
    for (const std::size_t frames : {0U, 1U, 2U}) {
      for (const std::string& text : kTexts) {
        FakeNodes nodes;
        nodes.dies_after[2] = frames;
        nodes.successor = successor;
        const auto rows = over_nodes(text, nodes);
        ASSERT_TRUE(rows.has_value()) << text << ": " << rows.error().message;
        EXPECT_EQ(*rows, in_one_place(text)) << text << " after " << frames;
      }
    }
  }
}

TEST(PictureSource, ANodeThatIsBusyIsAskedUntilItHasTime) {
  for (const std::string& text : kTexts) {
    FakeNodes nodes;
    nodes.busy_times = 3;
    const auto rows = over_nodes(text, nodes);
    ASSERT_TRUE(rows.has_value()) << text << ": " << rows.error().message;
    EXPECT_EQ(*rows, in_one_place(text)) << text;
    EXPECT_EQ(nodes.held_again, 0) << text;
  }
}

TEST(PictureSource, ATailThatEveryLeaderFailsAtEndsTheQuery) {
  for (const std::string text : {"| stats count", "| table n"}) {
    FakeNodes nodes;
    nodes.dies_after = {{2, 0}, {3, 0}};
    nodes.successor = 3;
    const auto rows = over_nodes(text, nodes);
    ASSERT_FALSE(rows.has_value());
    EXPECT_EQ(rows.error().code, ErrorCode::kUnavailable);
    EXPECT_LE(nodes.held_again, 10);
  }
}

TEST(PictureSource, WhenNobodyLeadsTheQueryEndsUnlessItTakesLess) {
  FakeNodes nodes;
  nodes.dies_after[2] = 0;
  nodes.nobody_leads = true;
  const auto strict = over_nodes("| stats count", nodes);
  ASSERT_FALSE(strict.has_value());
  EXPECT_EQ(strict.error().code, ErrorCode::kUnavailable);
  EXPECT_THAT(strict.error().message, ::testing::HasSubstr("node-2 was lost"));

  const auto partial = over_nodes("| stats count", nodes, true);
  ASSERT_TRUE(partial.has_value()) << partial.error().message;
  EXPECT_THAT(*partial, ::testing::ElementsAre("count=2000 "));
}

TEST(PictureSource, ALostNodesSegmentsAreReadOnWhereItStopped) {
  for (const std::string text :
       {"n>=0 | table n", "n>=0 | stats count, sum(n), max(n) by host",
        "n>=0 | where n%97=len(host) | head 900 | table n",
        "n>=0 | sort -host | head 900 | table n", "n>=0 | sort level | dedup 2 host | table n"}) {
    FakeNodes nodes;
    nodes.store_segments();
    nodes.makes_groups = false;
    const Rows expected = in_one_place(text, nodes);
    for (const std::uint32_t successor : {1U, 3U}) {
      for (const std::size_t frames : {0U, 1U, 2U}) {
        nodes.successor = successor;
        nodes.dies_after[2] = frames;
        const auto rows = over_nodes(text, nodes);
        ASSERT_TRUE(rows.has_value()) << text << ": " << rows.error().message;
        EXPECT_EQ(*rows, expected) << text << " after " << frames;
      }
    }
  }
}

TEST(PictureSource, WhenATailIsLostForGoodAllRowsOfSegmentsStillCome) {
  FakeNodes nodes;
  nodes.store_segments();
  const auto stored_only = [](const Rows& rows) {
    Rows stored;
    for (const std::string& row : rows)
      if (std::stoi(row.substr(row.find("n=") + 2)) >= kStoredFrom) stored.push_back(row);
    return stored;
  };
  const Rows all = in_one_place("n>=0 | table n", nodes);
  nodes.dies_after[2] = 1;
  nodes.nobody_leads = true;
  const auto rows = over_nodes("n>=0 | table n", nodes, true);
  ASSERT_TRUE(rows.has_value()) << rows.error().message;
  for (const ShareRequest& request : nodes.requested) EXPECT_FALSE(request.segments.empty());
  EXPECT_LT(rows->size(), all.size());
  EXPECT_EQ(stored_only(*rows), stored_only(all));
}

TEST(PictureSource, OnlyWhatAQueryNeedsTravels) {
  FakeNodes nodes;
  ASSERT_TRUE(over_nodes("level=error | table n", nodes).has_value());
  ASSERT_EQ(nodes.requested.size(), 2U);
  EXPECT_FALSE(nodes.requested.front().scan.all_fields);
  EXPECT_THAT(nodes.requested.front().scan.fields, ::testing::UnorderedElementsAre("level", "n"));
  EXPECT_EQ(nodes.requested.front().scan.filter_text, "search level=error");
  EXPECT_EQ(nodes.requested.front().scan.shard_text, "");

  nodes.requested.clear();
  ASSERT_TRUE(over_nodes("level=error | stats count by host", nodes).has_value());
  EXPECT_EQ(nodes.requested.front().scan.shard_text, "search level=error | stats count by host");
}

TEST(PictureSource, NodesAreSentAllThatTheFloorKnowsAtTheLevelOfTheQuery) {
  for (const std::string text :
       {"stats values(host) by level", R"(timechart span=1d tz="Europe/Berlin" count)",
        "search _level=error | stats count by _service", "stats sum(toseconds(n))"}) {
    for (const auto level :
         {spl2::kViewLevel, base::kFloorFeatureLevel, base::kNewestFeatureLevel}) {
      FakeNodes nodes;
      EXPECT_EQ(over_nodes("| " + text, nodes, false, level).value(), in_one_place("| " + text))
          << text;
      EXPECT_EQ(nodes.requested.front().scan.shard_text, text);
      EXPECT_EQ(nodes.requested.front().scan.level, level);
    }
  }
}

TEST(PictureSource, OfTheNewestFewThatPassNoMoreTravel) {
  FakeNodes nodes;
  const auto rows = over_nodes("level=error | head 7 | table n", nodes);
  ASSERT_TRUE(rows.has_value()) << rows.error().message;
  EXPECT_EQ(rows->size(), 7U);
  EXPECT_EQ(nodes.rows_sent, 2U * 7U);
}

TEST(PictureSource, OfTheFirstFewOfASortNoMoreTravel) {
  for (const std::string text : {"n>0 | sort -n | head 7", "n>0 | tail 7"}) {
    FakeNodes nodes;
    nodes.store_segments();
    EXPECT_EQ(*over_nodes(text, nodes), in_one_place(text, nodes));
    EXPECT_EQ(nodes.rows_sent, 2U * 7U) << text;
  }
}

TEST(PictureSource, BesideNamedRowsTheNewestThatPassAreNotTheNewestOfAll) {
  const std::string text =
      "$x = FROM main | where n<20; FROM $x, main | where level=\"error\" | head 30 | table n";
  FakeNodes nodes;
  const auto rows = over_nodes(text, nodes);
  ASSERT_TRUE(rows.has_value()) << rows.error().message;
  EXPECT_EQ(*rows, in_one_place(text));
}

// An operator above that has all of the memory writes to disk once it gets the next rows.
TEST(ShareRunner, HasPlacesForLiveTailsWhenQueriesHoldAllOfTheirs) {
  scan::SegmentOpener segments({});
  ShareRunner runner(segments,
                     {.running_max = 1, .memory_bytes = 1U << 30U, .spill_directory = ""});
  const auto run_share = [&](const ShareRequest& request, const std::function<void()>& meanwhile) {
    const auto send = [&](const std::string& /*frame*/) {
      meanwhile();
      return true;
    };
    return runner.run({}, encode(request), std::chrono::steady_clock::now() + std::chrono::hours(1),
                      {.send = send, .cancelled = [] { return false; }});
  };
  const ShareRequest of_query;
  ShareRequest of_tail;
  of_tail.scan.window = query::LogWindow{{0}, {1}};
  EXPECT_TRUE(run_share(of_query, [&] {
    EXPECT_EQ(run_share(of_query, [] {}).error().code, ErrorCode::kOverloaded);
    EXPECT_TRUE(run_share(of_tail, [] {}));
  }));
  EXPECT_TRUE(run_share(of_query, [] {}));
}

TEST(PictureSource, RowsOfOthersComeHoweverFullTheQuerysMemoryIs) {
  FakeNodes nodes;
  const auto picture = picture_of(nodes);
  auto parsed = spl2::parse("| table n, host, _raw");
  query::QueryOptions options;
  options.newest_first = true;
  options.describes_shards = true;
  options.memory_limit_bytes = 1;
  options.spill_directory = "/tmp";
  const auto running = query::start(
      std::make_shared<const spl2::Query>(std::move(std::get<spl2::Query>(parsed))), options,
      [&](const auto& names, const query::ScanRequest& request, query::Execution& execution) {
        return open_picture(picture, names, request, execution);
      });
  ASSERT_TRUE(running.has_value());
  std::size_t rows = 0;
  Result<std::optional<event::EventBatch>> batch = (*running)->next();
  for (; batch && *batch; batch = (*running)->next()) rows += (*batch)->rows();
  ASSERT_TRUE(batch.has_value()) << batch.error().message;
  EXPECT_EQ(rows, in_one_place("| table n").size());
}

}  // namespace
}  // namespace lynxdb::distributed
