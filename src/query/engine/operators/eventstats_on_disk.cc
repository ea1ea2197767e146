#include "query/engine/operators/eventstats_on_disk.h"

#include <utility>
#include <vector>

#include "platform/base/check.h"
#include "query/engine/rows/ordered_results.h"
#include "query/execution/budget_error.h"
#include "query/execution/expression_memory.h"
#include "query/groups/partitioned_rows.h"

namespace lynxdb::query {
namespace {

// 32^6 parts. What does not fit then is a few groups with huge states.
constexpr unsigned kSpreadsMax = 5;
// In a route, beside the part: an earlier row is of the same event.
constexpr unsigned kRepeatsEvent = 0x80;
static_assert(kGroupPartitions <= kRepeatsEvent);

Result<> with_command(Result<> written, const AggregationSpec& spec) {
  if (!written) return std::move(written).error().in(spec.command);
  return {};
}

// Calls work(rows) for each block of a file of GroupRows, until it gives false; whether none did.
template <typename Work>
Result<bool> for_each_block(SpillFile& file, const AggregationSpec& spec, Execution& execution,
                            Work&& work) {
  TRY(file.rewind());
  while (const std::optional<std::string> block = TRY(file.next_bytes())) {
    TRY(execution.cancellation.check());
    if (!TRY(work(TRY(GroupRows::decode(spec, *block))))) return false;
  }
  return true;
}

}  // namespace

EventstatsOnDisk::EventstatsOnDisk(std::shared_ptr<const AggregationSpec> spec,
                                   Execution& execution, unsigned depth)
    : spec_(std::move(spec)), execution_(execution), depth_(depth) {}

Result<std::unique_ptr<SpillFile>> EventstatsOnDisk::new_file() const {
  auto file = SpillFile::create(execution_.spill);
  if (!file) return std::move(file).error().in(spec_->command);
  return file;
}

Result<> EventstatsOnDisk::add(const GroupRows& rows) {
  PartitionedRows partitioned(rows, 0, depth_);
  std::string routes(rows.size, 0);
  std::string block;
  for (std::size_t p = 0; p < kGroupPartitions; ++p) {
    if (partitioned.size(p) == 0) continue;
    for (const std::uint32_t row : partitioned.rows_of(p)) routes[row] = static_cast<char>(p);
    if (parts_[p].file == nullptr) parts_[p].file = TRY(new_file());
    block.clear();
    partitioned.of(p).encode(*spec_, block);
    TRY(with_command(parts_[p].file->append_bytes(block), *spec_));
  }
  // Deeper down every row gets a result: the level above counts them off.
  for (std::size_t row = 1; depth_ == 0 && row < rows.batch_rows.size(); ++row)
    if (rows.batch_rows[row] == rows.batch_rows[row - 1])
      routes[row] = static_cast<char>(static_cast<unsigned>(routes[row]) | kRepeatsEvent);
  if (routes_ == nullptr) routes_ = TRY(new_file());
  return with_command(routes_->append_bytes(routes), *spec_);
}

Result<> EventstatsOnDisk::finish() {
  LYNXDB_CHECK(routes_ != nullptr);
  for (Part& part : parts_)
    if (part.file != nullptr) TRY(part.file->finish());
  for (Part& part : parts_)
    if (part.file != nullptr) part.file = TRY(results_of(*part.file));
  return routes_->finish();
}

Result<std::unique_ptr<SpillFile>> EventstatsOnDisk::results_of(SpillFile& rows) {
  std::unique_ptr<SpillFile> out = TRY(new_file());
  if (!TRY(compute_in_memory(rows, *out))) TRY(compute_in_parts(rows, *out));
  TRY(out->finish());
  return out;
}

Result<bool> EventstatsOnDisk::compute_in_memory(SpillFile& rows, SpillFile& out) {
  const ExpressionMemory scope(execution_);  // For interrupted().
  GroupSet groups(spec_);
  base::MemoryReservation memory(execution_.memory);
  const bool fits =
      TRY(for_each_block(rows, *spec_, execution_, [&](const GroupRows& some) -> Result<bool> {
        groups.add(some, 0, some.size);
        return hold_groups(groups.size(), groups.memory_bytes(), memory, execution_);
      }));
  TRY(execution_.cancellation.check());
  if (fits) TRY(write_results(groups, rows, out));
  if (fits || (groups.size() > 1 && depth_ < kSpreadsMax)) return fits;
  return out_of_memory(execution_.memory, spec_->command);
}

Result<> EventstatsOnDisk::write_results(GroupSet& groups, SpillFile& rows, SpillFile& out) {
  std::vector<ColumnPtr> results;
  for (std::size_t i = 0; i < spec_->calls.size(); ++i)
    results.push_back(groups.states(i).finish(execution_.hints));
  (void)TRY(for_each_block(rows, *spec_, execution_, [&](const GroupRows& some) -> Result<bool> {
    const std::vector<std::uint32_t> picks = groups.groups_of(some);
    for (std::size_t begin = 0, size = 0; begin < picks.size(); begin += size) {
      size = rows_to_take(results, picks, begin);
      EventBatch batch(size);
      for (std::size_t i = 0; i < results.size(); ++i)
        batch.set(std::to_string(i), event::take(results[i], std::span(picks).subspan(begin, size)),
                  true);
      batch.set_ordered(true);  // Fields keep their places.
      TRY(with_command(out.append(batch), *spec_));
    }
    return true;
  }));
  return {};
}

Result<> EventstatsOnDisk::compute_in_parts(SpillFile& rows, SpillFile& out) {
  EventstatsOnDisk parts(spec_, execution_, depth_ + 1);
  (void)TRY(for_each_block(rows, *spec_, execution_, [&](const GroupRows& some) -> Result<bool> {
    TRY(parts.add(some));
    return true;
  }));
  TRY(parts.finish());
  while (const std::optional<EventBatch> results = TRY(parts.next()))
    TRY(with_command(out.append(*results), *spec_));
  return {};
}

Result<std::optional<EventBatch>> EventstatsOnDisk::next() {
  while (true) {
    TRY(execution_.cancellation.check());
    if (routes_left_.empty()) {
      std::optional<std::string> routes = TRY(routes_->next_bytes());
      if (!routes) return std::optional<EventBatch>();
      routes_left_ = *std::move(routes);
    }
    if (EventBatch results = TRY(follow_routes()); results.rows() > 0)
      return std::optional(std::move(results));
  }
}

// As far as one batch of each part reaches: lists may be long.
Result<EventBatch> EventstatsOnDisk::follow_routes() {
  const auto part_of = [](char route) { return static_cast<unsigned char>(route) % kRepeatsEvent; };
  std::array<std::uint32_t, kGroupPartitions> counts{};
  std::size_t end = 0;
  for (; end < routes_left_.size(); ++end) {
    const std::size_t p = part_of(routes_left_[end]);
    if (parts_[p].results.rows() == 0) {
      std::optional<EventBatch> results = TRY(parts_[p].file->next());
      LYNXDB_CHECK(results.has_value());
      parts_[p].results = *std::move(results);
    }
    if (counts[p] == parts_[p].results.rows()) break;
    ++counts[p];
  }
  std::vector<EventBatch> pieces;
  std::array<std::uint32_t, kGroupPartitions> places{};
  for (std::uint32_t p = 0, rows = 0; p < kGroupPartitions; rows += counts[p++]) {
    places[p] = rows;
    if (counts[p] == 0) continue;
    EventBatch& results = parts_[p].results;
    pieces.push_back(results.slice(0, counts[p]));
    results = results.slice(counts[p], results.rows() - counts[p]);
  }
  std::vector<std::uint32_t> order;
  order.reserve(end);
  for (const char route : std::string_view(routes_left_).substr(0, end)) {
    const std::uint32_t place = places[part_of(route)]++;
    if (static_cast<unsigned char>(route) < kRepeatsEvent) order.push_back(place);
  }
  routes_left_.erase(0, end);
  return event::concat(pieces).take(order);
}

}  // namespace lynxdb::query
