#include "query/scan/finalists.h"

#include <algorithm>
#include <utility>

#include "query/scan/jobs_ahead.h"

namespace lynxdb::scan {
namespace {

// The units belong to one segment.
Result<ReaderPtr> reopen_units(SegmentOpener& opener, const std::vector<Unit*>& units) {
  std::vector<std::size_t> row_groups;
  for (const Unit* unit : units) row_groups.push_back(unit->row_group);
  std::ranges::sort(row_groups);
  const metadata::SegmentEntry& entry = *units.front()->entry;
  const HeadPtr head = TRY(opener.head(entry));
  return opener.open(entry, head, row_groups);
}

}  // namespace

void Finalists::add_wave(std::span<const Unit> units, RowsByUnit best) {
  best_ = std::move(best);
  std::map<std::uint32_t, Unit>& added = waves_.emplace_back();
  for (auto at = best_.lower_bound(first_number_); at != best_.end(); ++at) {
    Unit& unit = added[at->first] = units[at->first - first_number_];
    if (!unit.is_staged) unit.reader.reset();
  }
  first_number_ += static_cast<std::uint32_t>(units.size());
  for (auto& wave : waves_)
    std::erase_if(wave, [&](const auto& numbered) { return !best_.contains(numbered.first); });
  std::erase_if(waves_, [](const auto& wave) { return wave.empty(); });
}

Result<Finalists::OfWave> Finalists::take_wave(SegmentOpener& opener, FetchAccount& account,
                                               std::function<bool()> must_stop) {
  OfWave wave;
  for (auto& [number, unit] : waves_.front()) {
    wave.rows.emplace(static_cast<std::uint32_t>(wave.units.size()), std::move(best_.at(number)));
    wave.units.push_back(std::move(unit));
  }
  waves_.pop_front();

  std::map<metadata::SegmentId, std::vector<Unit*>> by_id;
  for (Unit& unit : wave.units)
    if (unit.tail == nullptr && !unit.is_staged) by_id[unit.entry->id].push_back(&unit);
  std::vector<std::vector<Unit*>> segments;
  for (auto& [id, units] : by_id) segments.push_back(std::move(units));
  JobsAhead<ReaderPtr> readers(opener.remote(), account, std::move(must_stop), segments.size(),
                               [&](std::size_t i) { return reopen_units(opener, segments[i]); });
  for (const std::vector<Unit*>& units : segments) {
    Result<ReaderPtr> reader = readers.next();
    if (!reader) return opener.failed(std::move(reader).error(), units.front()->object_key);
    for (Unit* unit : units) unit->reader = *reader;
  }
  return wave;
}

}  // namespace lynxdb::scan
