#include "query/files/field_sample.h"

#include <algorithm>
#include <unordered_set>
#include <utility>

#include "data/input/exact_format.h"

namespace lynxdb::query {

void FieldSample::take(std::size_t input, std::uint64_t sequence, std::string_view lines,
                       const std::shared_ptr<const event::InputTraits>& traits) {
  constexpr std::size_t kBytes = 16U << 10U;
  // Later inputs share the last entry, so there is a sample even if the first ones are empty.
  FirstLines& kept = inputs_[std::min(input, inputs_.size() - 1)];
  if (sequence >= kept.sequence.load(std::memory_order_relaxed)) return;
  // Whole lines, one at least.
  const std::size_t last = lines.substr(0, kBytes).rfind('\n');
  const std::size_t end = last != std::string_view::npos ? last : lines.find('\n');
  auto copy = std::make_shared<std::string>(lines.substr(0, end));
  copy->reserve(copy->size() + event::EventParser::kPaddingBytes);
  const base::MutexLock lock(mutex_);
  if (sequence >= kept.sequence.load()) return;
  kept.sequence = sequence;
  kept.lines = std::move(copy);
  kept.traits = traits;
}

std::vector<std::string> FieldSample::names(event::ParserOptions options) const {
  std::vector<std::string> names;
  std::unordered_set<std::string> seen;
  for (const event::EventBatch& batch : parse(std::move(options)))
    for (const event::Field& field : batch.fields())
      if (seen.insert(field.name).second) names.push_back(field.name);
  return names;
}

event::EventBatch FieldSample::events(event::ParserOptions options) const {
  constexpr std::size_t kEventsMax = 100;
  std::vector<event::EventBatch> batches = parse(std::move(options));
  for (event::EventBatch& batch : batches)
    batch = batch.slice(0, std::min(batch.rows(), kEventsMax));
  return event::concat(batches);
}

std::vector<event::EventBatch> FieldSample::parse(event::ParserOptions options) const {
  options.projection = {};
  options.raw_contains.clear();
  options.attached = event::AttachedColumn::kNone;
  std::vector<event::EventBatch> batches;
  const base::MutexLock lock(mutex_);
  for (const FirstLines& kept : inputs_) {
    if (kept.lines == nullptr) continue;
    if (input::holds_export(*kept.lines, options)) {
      batches.push_back(input::parse_exact_lines(*kept.lines, options).batch);
      continue;
    }
    event::EventParser parser(options);
    batches.push_back(
        parser.parse(*kept.lines, kept.lines, {.is_rest = true, .traits = kept.traits.get()})
            .batch);
  }
  return batches;
}

}  // namespace lynxdb::query
