#include "query/engine/operators/event_sample.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "platform/base/hash.h"

namespace lynxdb::query {
namespace {

// A sample is "s", the event's hash, and a pair of hashes for each field, all in hexadecimal.
constexpr std::size_t kSampleHeadDigits = 17;
constexpr std::size_t kSampleHashDigits = 6;
constexpr std::size_t kSampleFieldsMax = 128;

std::string short_hash(std::string_view text) {
  return fmt::format("{:06x}", base::crc32c(text) >> 8U);
}

std::uint64_t cell_hash(event::ValueView value) {
  constexpr std::size_t kBytesMax = 128;
  if (value.type() == event::Type::kString)
    return base::crc32c(value.as_string().substr(0, kBytesMax));
  return value.type() == event::Type::kList ? 1 : static_cast<std::uint64_t>(value.as_int());
}

std::string sample_text(const NamedColumns& fields, std::size_t row, std::uint64_t hash) {
  std::vector<std::string> pairs;
  for (const auto& [name, column] : fields)
    if (!column->is_null(row))
      pairs.push_back(short_hash(name) + short_hash(event::text(column->view(row))));
  std::ranges::sort(pairs);
  pairs.resize(std::min(pairs.size(), kSampleFieldsMax));
  std::string text = fmt::format("s{:016x}", hash);
  for (const std::string& pair : pairs) text += pair;
  return text;
}

}  // namespace

event::EventBatch EventSampler::offer(const NamedColumns& fields, const event::Column& times,
                                      const std::vector<std::uint8_t>& is_selected) {
  constexpr std::size_t kSideSlots = kSampleSlots / 2;
  std::vector<std::uint64_t> hashes(is_selected.size());
  const auto mix_in = [&](const event::Column& column, std::uint64_t seed) {
    for (std::size_t row = 0; row < hashes.size(); ++row)
      if (!column.is_null(row)) hashes[row] += base::mix64(seed ^ cell_hash(column.view(row)));
  };
  mix_in(times, 0);
  for (const auto& [name, column] : fields)
    if (!name.starts_with('_'))  // A file and an index of the same events get the same sample.
      mix_in(*column, std::uint64_t{base::crc32c(name)} << 32U);
  const auto slot_of = [&](std::size_t row) {
    return hashes[row] % kSideSlots + (is_selected[row] != 0 ? 0 : kSideSlots);
  };
  std::vector<std::size_t> best(kSampleSlots, hashes.size());  // The row for each slot.
  for (std::size_t row = 0; row < hashes.size(); ++row) {
    std::size_t& held = best[slot_of(row)];
    if (held == hashes.size() || hashes[row] < hashes[held]) held = row;
  }
  std::vector<std::size_t> winners;
  {
    const base::MutexLock lock(mutex_);
    for (std::size_t slot = 0; slot < kSampleSlots; ++slot) {
      const std::size_t row = best[slot];
      if (row == hashes.size() || hashes[row] >= lowest_[slot]) continue;
      lowest_[slot] = hashes[row];
      winners.push_back(row);
    }
  }
  std::vector<std::int64_t> slots;
  event::ColumnBuilder samples;
  for (const std::size_t row : winners) {
    slots.push_back(static_cast<std::int64_t>(slot_of(row)));
    samples.append_string(sample_text(fields, row, hashes[row]));
  }
  event::EventBatch rows(winners.size());
  rows.set("value", event::Column::ints(std::move(slots)));
  rows.set("sample", samples.finish());
  return rows;
}

void EventSample::add(std::size_t slot, std::string_view sample) {
  if (slot >= kSampleSlots || sample.size() < kSampleHeadDigits) return;
  (slot < kSampleSlots / 2 ? selected_ : others_).set(slot);
  events_.emplace_back(slot, sample.substr(kSampleHeadDigits));
}

EventSample::Occurrences EventSample::find(std::string_view field, std::string_view value) const {
  const std::string field_hash = short_hash(field);
  const std::string value_hash = short_hash(value);
  Occurrences found;
  for (const auto& [slot, pairs] : events_) {
    std::size_t at = pairs.find(field_hash);
    while (at != std::string::npos && at % (2 * kSampleHashDigits) != 0)
      at = pairs.find(field_hash, at + 1);
    if (at == std::string::npos) continue;
    found.with_field.set(slot);
    found.with_value[slot] =
        pairs.compare(at + kSampleHashDigits, kSampleHashDigits, value_hash) == 0;
  }
  return found;
}

void EventSample::set_sizes(double selected, double others) {
  selected_weight_ = selected / std::max(1.0, static_cast<double>(selected_.count()));
  others_weight_ = others / std::max(1.0, static_cast<double>(others_.count()));
}

double EventSample::events_in(const Slots& slots) const {
  return selected_weight_ * static_cast<double>((slots & selected_).count()) +
         others_weight_ * static_cast<double>((slots & others_).count());
}

bool EventSample::coincide(const Occurrences& a, const Occurrences& b) const {
  constexpr std::size_t kEvidenceMin = 3;
  constexpr double kOverlapMin = 0.8;
  const Slots both = a.with_value & b.with_value;
  if (both.count() < kEvidenceMin) return false;
  const double common = events_in(both);
  if (common >= kOverlapMin * events_in(a.with_value | b.with_value)) return true;
  // One field may also occur in services that lack the other: correlate them where both occur.
  const Slots comparable = a.with_field & b.with_field;
  const double all = events_in(comparable);
  const double with_a = events_in(a.with_value & comparable);
  const double with_b = events_in(b.with_value & comparable);
  const double spread = std::sqrt(with_a * (all - with_a) * with_b * (all - with_b));
  return spread > 0 && all * common - with_a * with_b >= kOverlapMin * spread &&
         3 * common >= std::max(events_in(a.with_value), events_in(b.with_value));
}

}  // namespace lynxdb::query
