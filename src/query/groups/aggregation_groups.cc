#include "query/groups/aggregation_groups.h"

#include <algorithm>
#include <atomic>
#include <thread>

#include "query/execution/allocation_meter.h"
#include "query/execution/expression_memory.h"
#include "query/execution/interrupted.h"
#include "query/groups/keys/byte_codec.h"

namespace lynxdb::query {

namespace {

// From here on merging the states of one aggregate takes longer than starting a thread.
constexpr std::size_t kManyGroups = std::size_t{16} << 10U;

// Rows of a batch that are added between two looks at the query; those of lists may be long.
constexpr std::size_t kRowsAtOnce = std::size_t{16} << 10U;
constexpr std::size_t kListsAtOnce = 256;
constexpr std::size_t kLongTextsAtOnce = 16;

// Rows can share one text, of which an aggregate keeps a copy for each group or row.
bool has_long_texts(const event::Column& column, std::size_t first, std::size_t count) {
  constexpr std::size_t kLongTextBytes = 4096;
  std::size_t bits = 0;
  if (column.kind() == event::Kind::kString) {
    for (const std::string_view text : column.string_values().subspan(first, count))
      bits |= text.size();
  } else if (column.kind() == event::Kind::kDictionary) {
    const std::span<const std::string_view> entries = column.dictionary()->string_values();
    if (entries.size() <= count) return has_long_texts(*column.dictionary(), 0, entries.size());
    column.null_bitmap().for_each_present(
        first, count, [&](std::size_t i) { bits |= entries[column.codes()[first + i]].size(); });
  }
  return bits >= kLongTextBytes;
}

std::size_t rows_per_update(const AggregationSpec::Call& call, const event::Column* argument,
                            std::size_t first, std::size_t count) {
  if (argument == nullptr) return kRowsAtOnce;
  if (argument->kind() == event::Kind::kList || argument->kind() == event::Kind::kMixed)
    return kListsAtOnce;
  const bool keeps_texts = call.aggregate.function != "count" && call.aggregate.function != "dc";
  return keeps_texts && has_long_texts(*argument, first, count) ? kLongTextsAtOnce : kRowsAtOnce;
}

}  // namespace

GroupSet::GroupSet(std::shared_ptr<const AggregationSpec> spec)
    : spec_(std::move(spec)), table_(spec_->keys.size()) {
  for (const AggregationSpec::Call& call : spec_->calls) {
    const auto earlier = std::span(spec_->calls).first(states_.size());
    const auto owner = std::ranges::find_if(earlier, [&](const AggregationSpec::Call& other) {
      return can_share_states(other.aggregate, call.aggregate);
    });
    states_.push_back(
        owner == earlier.end()
            ? make_states(call.aggregate)
            : make_shared_states(call.aggregate,
                                 *states_[static_cast<std::size_t>(owner - earlier.begin())]));
    states_.back()->resize(table_.size());
  }
}

void GroupSet::add(const EventBatch& batch) {
  const GroupRows rows(*spec_, batch);
  add(rows, 0, rows.size);
}

void GroupSet::add(const GroupRows& rows, std::size_t begin, std::size_t end) {
  groups_.resize(end - begin);
  // Without keys all are 0, as they were made.
  if (!rows.keys.empty()) table_.assign(rows.keys, begin, groups_);
  const RowOrigin origin{
      .sequence = rows.sequence,
      .time = rows.time.get(),
      .rows = rows.batch_rows,
      .first = begin,
      .newest_first = spec_->newest_first,
      .weights = rows.weights ? rows.weights->int_values() : std::span<const std::int64_t>()};
  for (std::size_t i = 0; i < states_.size(); ++i) {
    states_[i]->resize(table_.size());
    update(i, rows.arguments[i].get(), origin);
  }
}

void GroupSet::update(std::size_t call, const event::Column* argument, RowOrigin origin) const {
  const std::size_t step =
      rows_per_update(spec_->calls[call], argument, origin.first, groups_.size());
  const std::span<const std::uint32_t> groups = groups_;
  for (std::size_t begin = 0; begin < groups.size() && !interrupted_now(); begin += step) {
    states_[call]->update(groups.subspan(begin, std::min(step, groups.size() - begin)), argument,
                          origin);
    origin.first += step;
  }
}

std::vector<std::uint32_t> GroupSet::groups_of(const GroupRows& rows) {
  std::vector<std::uint32_t> groups(rows.size);
  table_.assign(rows.keys, 0, groups);
  return groups;
}

std::vector<std::uint32_t> GroupSet::merge(const GroupSet& other, Execution* execution) {
  std::vector<std::uint32_t> mapping = table_.merge(other.table_);
  if (interrupted()) return mapping;
  std::atomic<std::size_t> next{0};
  const auto work = [&] {
    for (std::size_t i = next++; i < states_.size(); i = next++) {
      states_[i]->resize(table_.size());
      states_[i]->merge(*other.states_[i], mapping);
    }
  };
  std::vector<std::thread> others;
  if (execution != nullptr && other.size() >= kManyGroups)
    for (std::size_t i = 1; i < std::min(execution->threads, states_.size()); ++i)
      others.emplace_back([&, meter = AllocationMeter::current()] {
        const MeterScope metered(meter);
        const ExpressionMemory scope(*execution);  // For interrupted().
        work();
      });
  work();
  for (std::thread& thread : others) thread.join();
  return mapping;
}

void GroupSet::merge_as(std::span<const ColumnPtr> keys, const GroupSet& other) {
  groups_.assign(other.size(), 0);
  const std::span<std::uint32_t> groups = groups_;
  for (std::size_t begin = 0; begin < groups.size() && !interrupted_now(); begin += kRowsAtOnce)
    table_.assign(keys, begin, groups.subspan(begin, std::min(kRowsAtOnce, groups.size() - begin)));
  if (interrupted()) return;
  for (std::size_t i = 0; i < states_.size(); ++i) {
    states_[i]->resize(table_.size());
    states_[i]->merge(*other.states_[i], groups_);
  }
}

void GroupSet::encode(std::uint32_t group, std::string& out) const {
  table_.encode_key(group, out);
  for (const auto& states : states_) states->encode(group, out);
}

Result<> GroupSet::merge_encoded(std::string_view entries) {
  std::vector<std::vector<event::ValueView>> keys(table_.keys());
  std::size_t count = 0;
  std::vector<std::unique_ptr<AggregateStates>> decoded;
  for (const AggregationSpec::Call& call : spec_->calls)
    decoded.push_back(make_states(call.aggregate));
  while (!entries.empty()) {
    ++count;
    for (std::vector<event::ValueView>& values : keys) values.push_back(TRY(get_scalar(entries)));
    for (const auto& states : decoded) TRY(states->decode_append(entries));
    // An entry without key and states has no bytes; nothing can follow it.
    if (spec_->keys.empty() && spec_->calls.empty()) break;
  }
  std::vector<std::uint32_t> mapping(count);
  table_.assign_values(keys, mapping);
  for (std::size_t i = 0; i < states_.size(); ++i) {
    states_[i]->resize(table_.size());
    states_[i]->merge(*decoded[i], mapping);
  }
  return {};
}

EventBatch GroupSet::rows(std::span<const std::uint32_t> groups, Hints& hints,
                          const std::vector<std::string>* only) const {
  const auto wants = [only](const std::string& name) {
    return only == nullptr || std::ranges::contains(*only, name);
  };
  EventBatch batch(groups.size());
  for (std::size_t k = 0; k < spec_->keys.size(); ++k)
    if (const std::string& name = spec_->keys[k].output; wants(name))
      batch.set(name, table_.key_column(k, groups), true);
  for (std::size_t i = 0; i < states_.size(); ++i)
    if (const std::string& name = spec_->calls[i].aggregate.output; wants(name))
      batch.set(name, states_[i]->finish(groups, hints), true);
  batch.set_ordered(true);
  return batch;
}

std::size_t GroupSet::memory_bytes() const {
  std::size_t bytes = table_.memory_bytes();
  for (const auto& states : states_) bytes += states->memory_bytes();
  return bytes;
}

}  // namespace lynxdb::query
