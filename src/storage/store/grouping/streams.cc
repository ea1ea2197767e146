#include "storage/store/grouping/streams.h"

#include <algorithm>
#include <numeric>
#include <string>
#include <unordered_map>

#include "platform/base/hash.h"
#include "storage/segment/stripes.h"
#include "storage/store/grouping/row_keys.h"

namespace lynxdb::storage {
namespace {

// Smaller streams cost more in templates, dictionaries and per-query work than they save.
std::size_t stream_rows_min(std::size_t rows, std::size_t row_group_rows) {
  return std::max({row_group_rows / 16, rows / kStreamsMax, std::size_t{1}});
}

// Rare values share a stream with their neighbours by name, such as the pods of one deployment.
StreamNumbers streams_by_fields(RowKeys& keys, std::span<const RowRef> rows,
                                std::span<const std::string> fields, std::size_t rows_min) {
  std::vector<RowKeys::Field> columns;
  for (const std::string& name : fields) {
    columns.push_back(keys.field(name));
    if (const auto target = event::alias_target(name)) columns.push_back(keys.field(*target));
  }
  std::vector<std::uint64_t> hashes(rows.size());
  for (RowKeys::Field& field : columns)
    for (std::size_t i = 0; i < rows.size(); ++i)
      hashes[i] = base::mix64(hashes[i]) + field.hash(rows[i]);
  std::unordered_map<std::uint64_t, std::uint32_t> numbers;
  std::vector<std::size_t> counts;
  std::vector<std::size_t> first_rows;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const auto [entry, is_new] = numbers.try_emplace(hashes[i], counts.size());
    if (is_new) {
      counts.push_back(0);
      first_rows.push_back(i);
    }
    ++counts[entry->second];
    hashes[i] = entry->second;
  }
  constexpr std::size_t kNameBytesMax = 48;
  std::vector<std::string> names(counts.size());
  for (RowKeys::Field& field : columns) {
    for (std::size_t i = 0; i < names.size(); ++i)
      names[i] += event::text(field.value(rows[first_rows[i]])).substr(0, kNameBytesMax) + '\0';
  }
  std::vector<std::uint32_t> order(counts.size());
  std::iota(order.begin(), order.end(), 0U);
  std::ranges::sort(order, {}, [&](std::uint32_t i) -> const auto& { return names[i]; });
  const StreamNumbers of_value = pack_streams(counts, order, rows_min);
  StreamNumbers streams(rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) streams[i] = of_value[hashes[i]];
  return streams;
}

// Equal numbers mean "as stored", so the number grows only where a tie crosses streams.
std::vector<StreamRows> distribute(std::span<const RowRef> rows, const StreamNumbers& numbers,
                                   std::size_t row_group_rows) {
  std::vector<std::size_t> counts(std::ranges::max(numbers) + std::size_t{1});
  for (const std::uint8_t number : numbers) ++counts[number];
  if (std::ranges::count(counts, rows.size()) > 0) return {};
  // Each stream becomes row groups of equal size.
  std::vector<std::size_t> current;
  std::vector<std::size_t> group_rows;
  std::vector<StreamRows> groups;
  for (const std::size_t count : counts) {
    const std::size_t parts = (count + row_group_rows - 1) / row_group_rows;
    current.push_back(groups.size());
    group_rows.push_back(parts == 0 ? 0 : (count + parts - 1) / parts);
    for (std::size_t i = 0; i < parts; ++i) groups.emplace_back().rows.reserve(group_rows.back());
  }
  std::int64_t tie_break = 0;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const std::uint8_t number = numbers[i];
    if (i > 0 && rows[i].time_ns == rows[i - 1].time_ns && number != numbers[i - 1]) ++tie_break;
    if (groups[current[number]].rows.size() == group_rows[number]) ++current[number];
    StreamRows& group = groups[current[number]];
    group.rows.push_back(rows[i]);
    if (tie_break == 0) continue;
    group.tie_breaks.resize(group.rows.size());
    group.tie_breaks.back() = tie_break;
  }
  std::erase_if(groups, [](const StreamRows& group) { return group.rows.empty(); });
  return groups;
}

}  // namespace

Grouping grouping_of(const StoreOptions& options, const metadata::State& state,
                     std::string_view index) {
  return options.grouping ? options.grouping(state.records, index) : Grouping();
}

std::vector<StreamRows> split_into_streams(std::span<const event::EventBatch* const> batches,
                                           std::span<const RowRef> rows, const Grouping& grouping,
                                           std::size_t row_group_rows, ShapeAsKey shape) {
  const std::size_t rows_min = stream_rows_min(rows.size(), row_group_rows);
  if (!grouping.is_on || rows.size() < 2 * rows_min) return {};
  RowKeys keys(batches);
  const StreamNumbers numbers = grouping.fields.empty()
                                    ? choose_streams(keys, rows, rows_min, shape)
                                    : streams_by_fields(keys, rows, grouping.fields, rows_min);
  if (numbers.empty()) return {};
  return distribute(rows, numbers, row_group_rows);
}

StreamRows take_newest(std::span<const event::EventBatch* const> batches,
                       std::span<const RowRef> rows, std::size_t row_group_rows,
                       std::vector<StreamRows>& streams) {
  const std::size_t rows_max = std::min(row_group_rows / 32, rows.size() / 4);
  constexpr std::size_t kFieldsMax = 128;
  if (rows_max == 0 || gather(batches, rows.first(rows_max)).field_count() > kFieldsMax) return {};
  const auto is_newest = [&](const RowRef& row) { return row.time_ns > rows[rows_max].time_ns; };
  for (StreamRows& stream : streams) {
    const auto count = std::ranges::partition_point(stream.rows, is_newest) - stream.rows.begin();
    stream.rows.erase(stream.rows.begin(), stream.rows.begin() + count);
    if (!stream.tie_breaks.empty())
      stream.tie_breaks.erase(stream.tie_breaks.begin(), stream.tie_breaks.begin() + count);
  }
  return {{rows.begin(), std::ranges::partition_point(rows, is_newest)}, {}};
}

event::EventBatch gather_stream(std::span<const event::EventBatch* const> batches,
                                const StreamRows& stream, std::size_t begin) {
  event::EventBatch batch = gather(batches, std::span(stream.rows).subspan(begin));
  if (stream.tie_breaks.empty()) return batch;
  const auto tie_breaks = std::span(stream.tie_breaks).subspan(begin, batch.rows());
  batch.set(segment::kTieBreak, event::Column::ints({tie_breaks.begin(), tie_breaks.end()}));
  return batch;
}

}  // namespace lynxdb::storage
