#include "storage/segment/row_group_encoder.h"

#include <algorithm>
#include <atomic>
#include <span>
#include <utility>

#include "platform/base/thread.h"
#include "storage/segment/stripes.h"

namespace lynxdb::segment {
namespace {

using event::Column;
using event::EventBatch;
using event::Field;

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
    if (!field.column->holds_strings()) continue;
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
    if (!batch.fields()[i].column->holds_strings()) order.push_back(i);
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
    if (field.column->holds_strings())
      of_field[i] = &((*memories)[field.name] = std::move(before[field.name]));
  }
  return of_field;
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
        column, {options_.compression, column.holds_strings() ? &before(place) : nullptr, memory});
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

std::vector<EncodedChunk> encode_fields(const EventBatch& batch, const FieldOptions& options,
                                        const std::function<void()>& beside) {
  const std::vector<std::size_t> order = encoding_order(batch);
  std::vector<EncodedChunk> fields(order.size());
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
      fields[order[place]] = encoder.encode(place, memories[order[place]]);
    }
  };
  std::vector<base::Thread> helpers;
  while (helpers.size() + 1 < options.threads) helpers.emplace_back(work);
  work();
  for (base::Thread& helper : helpers) helper.join();
  return fields;
}

}  // namespace lynxdb::segment
