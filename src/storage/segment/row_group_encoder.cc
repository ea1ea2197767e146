#include "storage/segment/row_group_encoder.h"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "platform/base/thread.h"
#include "storage/segment/log_positions.h"
#include "storage/segment/row_group_codec.h"
#include "storage/segment/stripes.h"
#include "storage/segment/value_index.h"

namespace lynxdb::segment {
namespace {

using event::Column;
using event::EventBatch;
using event::Field;
using event::Kind;

bool holds_strings(const Column& column) {
  return column.kind() == Kind::kString || column.kind() == Kind::kDictionary;
}

// The first rows tell how long strings are: short ones are found in long ones.
std::size_t text_bytes(const Column& column) {
  constexpr std::size_t kSample = 256;
  std::size_t bytes = 0;
  for (std::size_t row = 0; row < std::min(kSample, column.size()); ++row) {
    bytes += column.view(row).as_string().size();
  }
  return bytes;
}

// Fields with strings, each before those that may refer to it.
std::vector<std::size_t> text_order(const EventBatch& batch) {
  std::vector<std::pair<std::size_t, std::size_t>> order;  // Length, field.
  for (std::size_t i = 0; i < batch.field_count(); ++i) {
    const Field& field = batch.fields()[i];
    if (!holds_strings(*field.column)) continue;
    const std::size_t length = field.name == event::kRaw ? SIZE_MAX : text_bytes(*field.column);
    order.emplace_back(length, i);
  }
  std::sort(order.begin(), order.end());
  std::vector<std::size_t> fields;
  for (const auto& [length, field] : order) fields.push_back(field);
  return fields;
}

// Texts are searched for what other columns hold. Where there are very many, those that few rows
// have cost more time than they save room.
bool is_worth_a_look(const Column& column, std::size_t columns) {
  constexpr std::size_t kManyColumns = 256;
  constexpr std::size_t kFewRows = 100;  // One of so many.
  return columns <= kManyColumns ||
         (column.size() - column.null_count()) * kFewRows >= column.size();
}

// Each field may refer to those before it.
std::vector<std::size_t> encoding_order(const EventBatch& batch) {
  std::vector<std::size_t> order;
  for (std::size_t i = 0; i < batch.field_count(); ++i)
    if (!holds_strings(*batch.fields()[i].column)) order.push_back(i);
  for (const std::size_t i : text_order(batch)) order.push_back(i);
  return order;
}

// Of each field, or null. Those of other fields are dropped.
std::vector<TemplateMemory*> memories_of(const EventBatch& batch, TemplateMemories* memories) {
  // Each memory lists the other columns.
  constexpr std::size_t kColumnsMax = 512;
  std::vector<TemplateMemory*> of_field(batch.field_count());
  if (memories == nullptr) return of_field;
  TemplateMemories before = std::exchange(*memories, {});
  if (batch.field_count() > kColumnsMax) return of_field;
  for (std::size_t i = 0; i < batch.field_count(); ++i) {
    const Field& field = batch.fields()[i];
    if (holds_strings(*field.column))
      of_field[i] = &((*memories)[field.name] = std::move(before[field.name]));
  }
  return of_field;
}

// Whether the first and the last third of the strings have ranges that do not overlap. Then the
// next row group is likely to have another range too, which it has not with interleaved counters.
bool moves_one_way(const Column& column) {
  using Range = std::optional<std::pair<std::string_view, std::string_view>>;
  const std::size_t values = column.size() - column.null_count();
  Range first;
  Range last;
  std::size_t seen = 0;
  column.null_bitmap().for_each_present(column.size(), [&](std::size_t row) {
    const std::size_t third = 3 * seen++ / values;
    if (third == 1) return;
    const std::string_view text = column.view(row).as_string();
    Range& range = third == 0 ? first : last;
    if (!range)
      range.emplace(text, text);
    else if (text < range->first)
      range->first = text;
    else if (text > range->second)
      range->second = text;
  });
  return first && last && (first->second < last->first || last->second < first->first);
}

// Strings that count upwards, such as serial ids or the time as text, and take fewer bits than an
// index of them would. Readers skip such chunks by their bounds.
bool is_ruled_out_by_bounds(const Field& field, const EncodedChunk& chunk,
                            const EventBatch& batch) {
  constexpr std::size_t kIndexBitsMin = 10;
  const auto holds_times = [&](const std::string& name) {
    return (*batch.find(name))->kind() == Kind::kTimestamp;
  };
  const ChunkStats& stats = chunk.stats;
  const std::uint64_t different =
      stats.distinct > 0 ? stats.distinct : stats.rows - stats.null_count;
  return holds_strings(*field.column) && 8 * chunk.bytes.size() < kIndexBitsMin * different &&
         std::ranges::all_of(chunk.needs, holds_times) && moves_one_way(*field.column);
}

// Of one thread; quickest when it is asked for ascending places.
class FieldEncoder {
 public:
  FieldEncoder(const EventBatch& batch, std::span<const std::size_t> order,
               const FieldOptions& options)
      : batch_(batch), order_(order), options_(options), siblings_(batch.rows()) {}

  EncodedChunk encode(std::size_t place, TemplateMemory* memory) {
    const Column& column = *batch_.fields()[order_[place]].column;
    return encode_chunk(
        column, {options_.compression, holds_strings(column) ? &before(place) : nullptr, memory});
  }

 private:
  const EventBatch& before(std::size_t place) {
    if (place < seen_) {
      siblings_ = EventBatch(batch_.rows());
      seen_ = 0;
    }
    for (; seen_ < place; ++seen_) {
      const Field& field = batch_.fields()[order_[seen_]];
      if (field.name != kTieBreak && is_worth_a_look(*field.column, batch_.field_count()))
        siblings_.set(field.name, field.column);
    }
    return siblings_;
  }

  const EventBatch& batch_;
  const std::span<const std::size_t> order_;
  const FieldOptions& options_;
  EventBatch siblings_;
  std::size_t seen_ = 0;
};

}  // namespace

std::vector<EncodedField> encode_fields(const EventBatch& batch, const FieldOptions& options,
                                        const std::function<void()>& beside) {
  const std::vector<std::size_t> order = encoding_order(batch);
  std::vector<EncodedField> fields(order.size());
  const std::vector<TemplateMemory*> memories = memories_of(batch, options.memories);
  std::atomic<std::size_t> next{0};
  // What takes longest begins first: `beside`, then the last field, which has the longest texts.
  const auto work = [&] {
    FieldEncoder encoder(batch, order, options);
    for (std::size_t task = next++; task <= order.size(); task = next++) {
      if (task == 0) {
        beside();
        continue;
      }
      const std::size_t place = task == 1 ? order.size() - 1 : task - 2;
      const Field& from = batch.fields()[order[place]];
      EncodedField& field = fields[order[place]];
      field.chunk = encoder.encode(place, memories[order[place]]);
      if (options.indexes_values && from.name != event::kRaw && from.name != kLogOffset &&
          from.name != kTieBreak && !is_ruled_out_by_bounds(from, field.chunk, batch))
        field.value_index = build_value_index(*from.column, field.chunk.bytes.size());
    }
  };
  std::vector<base::Thread> helpers;
  while (helpers.size() + 1 < options.threads) helpers.emplace_back(work);
  work();
  for (base::Thread& helper : helpers) helper.join();
  return fields;
}

std::vector<EncodedChunk> encode_row_group(const EventBatch& batch, Compression compression) {
  std::vector<EncodedChunk> chunks;
  for (EncodedField& field : encode_fields(batch, {.compression = compression}, [] {}))
    chunks.push_back(std::move(field.chunk));
  return chunks;
}

}  // namespace lynxdb::segment
