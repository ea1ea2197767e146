#include "query/scan/extremes.h"

#include <algorithm>
#include <map>
#include <string>

#include "platform/base/shortcuts.h"
#include "query/expression/nodes/field.h"
#include "query/scan/row_group_lookup.h"

namespace lynxdb::scan {
namespace {

using event::Type;
using event::Value;

// Whether its values sort as its bounds say. Texts that are numbers do not.
bool has_ordered_bounds(const segment::ColumnChunk& chunk) {
  if (chunk.min.type() != chunk.type || chunk.max.type() != chunk.type) return false;
  if (chunk.type != Type::kString)
    return chunk.type == Type::kInt || chunk.type == Type::kFloat || chunk.type == Type::kTimestamp;
  const std::string& low = chunk.min.as_string();
  const std::string& high = chunk.max.as_string();
  return low <= high && (low >= ":" || (low >= "/" && high < "0"));
}

// The chunk has a value that is at least as good. The bound of a long text is its first bytes, of
// which the last is one higher in an upper bound.
Value certain_value(const segment::ColumnChunk& chunk, bool is_max) {
  const Value& bound = is_max ? chunk.max : chunk.min;
  if (chunk.type != Type::kString) return bound;
  std::string text = bound.as_string();
  if (text.size() > segment::ChunkStats::kCutBoundBytes) return bound;
  const auto last = static_cast<unsigned char>(text.back());
  if (is_max ? last == 0 : text.size() < segment::ChunkStats::kCutBoundBytes) return bound;
  if (!is_max && last == 0xff) return chunk.max;
  text.back() = static_cast<char>(is_max ? last - 1 : last + 1);
  return Value::string(std::max(text, chunk.min.as_string()));
}

bool is_wholly_read(const Unit& unit) {
  const segment::RowGroup& group = unit.reader->footer().row_groups[unit.row_group];
  return unit.deletes == nullptr && unit.time.covers({group.time_min_ns, group.time_max_ns});
}

// Values are compared within one type only: how min and max rank types is theirs to know.
class KnownBest {
 public:
  KnownBest(const query::ScanExtreme& extreme, std::span<const Unit> units)
      : extreme_(extreme),
        has_stand_ins_(extreme.field == event::kIndex ||
                       query::stored_fields_of(extreme.field).size() > 1) {
    for (const Unit& unit : units) {
      if (unit.reader == nullptr || !is_wholly_read(unit)) continue;
      const segment::ColumnChunk* chunk = chunk_of(unit, extreme.field);
      if (chunk == nullptr || !has_ordered_bounds(*chunk)) continue;
      const Best certain{certain_value(*chunk, extreme.is_max), chunk};
      Best& best = best_.try_emplace(chunk->type, certain).first->second;
      if (is_better(certain.value, best.value)) best = certain;
    }
  }

  bool beats(const Unit& unit) const {
    if (unit.reader == nullptr || best_.empty()) return false;
    const segment::ColumnChunk* chunk = chunk_of(unit, extreme_.field);
    if (has_stand_ins_ && (chunk == nullptr || chunk->null_count > 0)) return false;
    if (chunk == nullptr || chunk->null_count == unit.rows) return true;
    const auto best = best_.find(chunk->type);
    if (best == best_.end() || best->second.chunk == chunk || !has_ordered_bounds(*chunk))
      return false;
    const Value& bound = extreme_.is_max ? chunk->max : chunk->min;
    // Equal floats may be written differently: 1.5 and 1.50.
    return chunk->type == Type::kFloat ? is_better(best->second.value, bound)
                                       : !is_better(bound, best->second.value);
  }

 private:
  struct Best {
    Value value;
    const segment::ColumnChunk* chunk = nullptr;  // That has it.
  };

  bool is_better(const Value& a, const Value& b) const {
    const int order = event::sort_compare(a, b);
    return extreme_.is_max ? order > 0 : order < 0;
  }

  const query::ScanExtreme& extreme_;
  const bool has_stand_ins_;  // Where it is null, its value may come from elsewhere.
  std::map<Type, Best> best_;
};

}  // namespace

std::size_t drop_units_without(std::span<const query::ScanExtreme> extremes,
                               std::vector<Unit>& units) {
  std::vector<KnownBest> known;
  for (const query::ScanExtreme& extreme : extremes) known.emplace_back(extreme, units);
  const std::size_t dropped = std::erase_if(units, [&](const Unit& unit) {
    return !known.empty() &&
           std::ranges::all_of(known, [&](const KnownBest& best) { return best.beats(unit); });
  });
  if (dropped > 0) base::note_taken(base::Shortcut::kExtremes);
  return dropped;
}

}  // namespace lynxdb::scan
