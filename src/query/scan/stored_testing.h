// For tests: a store in memory, and queries over it.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>

#include "data/event/attached_fields.h"
#include "data/event/parse/event_parser.h"
#include "query/engine/engine.h"
#include "query/scan/store_source.h"
#include "query/spl2/parser.h"
#include "storage/segment/keys/key_index.h"
#include "storage/segment/segment_writer.h"
#include "storage/segment/stripes.h"
#include "storage/segment/summary/summary.h"

namespace lynxdb::scan::stored_testing {

inline constexpr std::int64_t kSecond = 1'000'000'000;
inline constexpr std::int64_t kStart = 1'768'473'000 * kSecond;

inline event::EventBatch parse(const std::string& lines,
                               event::AttachedColumn attached = event::AttachedColumn::kNone) {
  event::ParserOptions options;
  options.attached = attached;
  options.receipt_ns = kStart;
  event::EventParser parser(options);
  auto text =
      std::make_shared<std::string>(lines + std::string(event::EventParser::kPaddingBytes, '\n'));
  return parser.parse(std::string_view(*text).substr(0, lines.size()), text).batch;
}

inline std::string line(std::int64_t seconds, std::size_t n, std::string_view more = "") {
  return "{\"_time\":" + std::to_string(kStart / kSecond + seconds) +
         ",\"n\":" + std::to_string(n) + std::string(more) + "}\n";
}

inline std::vector<std::uint32_t> newest_first(const event::EventBatch& batch) {
  const event::ColumnPtr time = *batch.find(event::kTime);
  std::vector<std::uint32_t> rows(batch.rows());
  for (std::uint32_t i = 0; i < rows.size(); ++i) rows[i] = i;
  std::sort(rows.begin(), rows.end(), [&](std::uint32_t a, std::uint32_t b) {
    const auto x = time->view(a).as_int();
    const auto y = time->view(b).as_int();
    return x != y ? x > y : a > b;
  });
  return rows;
}

inline Result<> add_streams(const event::EventBatch& sorted, std::size_t streams,
                            segment::SegmentWriter& writer) {
  TRY(writer.begin_stripe());
  for (std::size_t stream = 0; stream < streams; ++stream) {
    std::vector<std::uint32_t> rows;
    for (std::size_t row = stream; row < sorted.rows(); row += streams)
      rows.push_back(static_cast<std::uint32_t>(row));
    event::EventBatch part = sorted.take(rows);
    part.set(segment::kTieBreak, event::Column::ints({rows.begin(), rows.end()}));
    TRY(writer.add(part));
    TRY(writer.cut());
  }
  return writer.end_stripe();
}

// A store put together by hand: stretches of one partition's log, flushed or not.
class Stored {
 public:
  explicit Stored(std::size_t row_group_rows = 100) : row_group_rows_(row_group_rows) {
    state_.cluster_id = "test";
  }

  // With several `streams`, the rows go to these in turns, as one grouped stripe.
  void flushed(const event::EventBatch& batch, const std::string& index = "main",
               std::size_t streams = 1) {
    segment::StringSink sink;
    segment::SegmentWriter writer(
        sink, {.segment_id = "s",
               .index = index,
               .row_group_rows = row_group_rows_,
               .records_attached = batch.find(event::kAttachedNames) != nullptr,
               .key_index = segment::make_key_index_writer({.data_bytes_min = 0}),
               .summary = segment::make_summary_writer()});
    const event::EventBatch sorted = batch.take(newest_first(batch));
    LYNXDB_CHECK(
        (streams == 1 ? writer.add(sorted) : add_streams(sorted, streams, writer)).has_value());
    const auto info = writer.finish(
        {{.partition = 0, .begin = end_, .end = end_ + batch.rows(), .rows = batch.rows()}});
    LYNXDB_CHECK(info.has_value());
    metadata::SegmentEntry entry;
    entry.id = state_.next_segment_id;
    state_.next_segment_id = metadata::SegmentId(entry.id.value() + 1);
    entry.object_key = "segment" + std::to_string(entry.id.value());
    entry.size_bytes = info->size_bytes;
    entry.rows = info->rows;
    entry.index = index;
    entry.time_min_ns = info->time_min_ns;
    entry.time_max_ns = info->time_max_ns;
    state_.segments.put(std::make_shared<metadata::SegmentEntry>(entry));
    bytes_[entry.object_key] = sink.take();
    end_ += batch.rows();
  }

  void unflushed(const event::EventBatch& batch) {
    auto tail = std::make_shared<storage::TailBatch>();
    tail->base_offset = end_;
    tail->rows = batch.rows();
    tail->events = std::make_shared<event::EventBatch>(batch);
    const event::ColumnPtr time = *batch.find(event::kTime);
    tail->time_min_ns = std::numeric_limits<std::int64_t>::max();
    tail->time_max_ns = std::numeric_limits<std::int64_t>::min();
    for (std::size_t i = 0; i < batch.rows(); ++i) {
      tail->time_min_ns = std::min(tail->time_min_ns, time->view(i).as_int());
      tail->time_max_ns = std::max(tail->time_max_ns, time->view(i).as_int());
    }
    tail_.push_back(tail);
    end_ += batch.rows();
  }

  storage::RetentionBorder border{std::numeric_limits<std::int64_t>::min(), {}};

  std::function<std::shared_ptr<segment::ByteSource>(const std::string&)> open_bytes =
      [](const std::string& bytes) { return std::make_shared<segment::MemoryByteSource>(bytes); };

  storage::ReadView view() const {
    return {std::make_shared<metadata::State>(state_), {}, tail_, border, nullptr};
  }

  SegmentOpener& opener() { return opener_; }
  // Its texts, not its footer.
  void damage(const std::string& object_key) { bytes_.at(object_key)[30] ^= 1; }
  // So that it cannot be opened; the second time puts it back.
  void damage_end(const std::string& object_key) { bytes_.at(object_key).back() ^= 0x40; }

 private:
  const std::size_t row_group_rows_;
  metadata::State state_;
  std::map<std::string, std::string> bytes_;
  std::vector<storage::TailBatchPtr> tail_;
  metadata::Offset end_ = 0;
  SegmentOpener opener_{
      [this](const metadata::SegmentEntry& entry) -> Result<std::shared_ptr<segment::ByteSource>> {
        return open_bytes(bytes_.at(entry.object_key));
      }};
};

inline constexpr std::size_t kRoomyBytes = std::size_t{1} << 30U;

struct Answer {
  std::vector<std::string> rows;
  std::vector<std::string> hints;
  std::uint64_t spilled_bytes = 0;
};

// Rows as the query prints them: values of all fields in print order.
inline Answer ask(const std::string& text, query::OpenSource open,
                  std::size_t memory_bytes = kRoomyBytes) {
  auto parsed = spl2::parse(text);
  auto* query = std::get_if<spl2::Query>(&parsed);
  LYNXDB_CHECK(query != nullptr);
  query::QueryOptions options;
  options.threads = 2;
  options.memory_limit_bytes = memory_bytes;
  options.spill_directory = ::testing::TempDir();
  options.now_ns = kStart;
  options.newest_first = true;
  options.describes_shards = true;
  auto running =
      query::start(std::make_shared<spl2::Query>(std::move(*query)), options, std::move(open));
  LYNXDB_CHECK(running.has_value());
  Answer answer;
  while (true) {
    auto batch = (*running)->next();
    EXPECT_TRUE(batch.has_value()) << batch.error().message;
    if (!batch || !*batch) break;
    const event::EventBatch& rows = **batch;
    for (std::size_t row = 0; row < rows.rows(); ++row) {
      std::string printed;
      for (const std::size_t field : event::print_order(rows)) {
        const event::ValueView value = rows.fields()[field].column->view(row);
        if (value.is_null()) continue;
        printed += rows.fields()[field].name + "=" + event::text(value) + " ";
      }
      answer.rows.push_back(printed);
    }
  }
  answer.hints = (*running)->hints();
  answer.spilled_bytes = (*running)->spilled_bytes();
  return answer;
}

inline Answer ask(Stored& stored, const std::string& text, event::ScanCounters& counters,
                  std::size_t memory_bytes = kRoomyBytes) {
  return ask(
      text,
      [&](const auto& names, const auto& request, query::Execution& execution) {
        return open_store_source(stored.view(), stored.opener(), names, request, execution,
                                 counters);
      },
      memory_bytes);
}

inline std::vector<std::string> rows_of(Stored& stored, const std::string& text) {
  event::ScanCounters counters;
  return ask(stored, text, counters).rows;
}

}  // namespace lynxdb::scan::stored_testing
