#include "files/field_sample.h"

#include <algorithm>
#include <utility>

namespace lynxdb::query {

void FieldSample::take(std::uint64_t sequence, std::string_view lines,
                       const std::shared_ptr<const event::InputTraits>& traits) {
  constexpr std::size_t kBytes = 16U << 10U;
  if (sequence >= sequence_.load(std::memory_order_relaxed)) return;
  // Whole lines, one at least.
  const std::size_t last = lines.substr(0, kBytes).rfind('\n');
  const std::size_t end = last != std::string_view::npos ? last : lines.find('\n');
  auto copy = std::make_shared<std::string>(lines.substr(0, end));
  copy->reserve(copy->size() + event::EventParser::kPaddingBytes);
  const base::MutexLock lock(mutex_);
  if (sequence >= sequence_.load()) return;
  sequence_ = sequence;
  lines_ = std::move(copy);
  traits_ = traits;
}

std::vector<std::string> FieldSample::names(event::ParserOptions options) const {
  const event::EventBatch batch = events(std::move(options));
  std::vector<std::string> names;
  for (const event::Field& field : batch.fields()) names.push_back(field.name);
  return names;
}

event::EventBatch FieldSample::events(event::ParserOptions options) const {
  const base::MutexLock lock(mutex_);
  if (lines_ == nullptr) return {};
  options.projection = {};
  options.raw_contains.clear();
  options.attached = event::AttachedColumn::kNone;
  event::EventParser parser(std::move(options));
  return parser.parse(*lines_, lines_, {.is_rest = true, .traits = traits_.get()}).batch;
}

}  // namespace lynxdb::query
