// context: of events that come newest first, the matches and their neighbours.
#include <algorithm>
#include <deque>
#include <map>
#include <unordered_map>
#include <utility>

#include "query/engine/operators/neighbourhoods.h"
#include "query/engine/operators/operators.h"
#include "query/engine/rows/ordinal.h"
#include "query/engine/rows/row_spool.h"
#include "query/execution/budget_error.h"
#include "query/execution/expression_memory.h"
#include "query/expression/nodes/field.h"

namespace lynxdb::query {
namespace {

// What an event is shows only with the older ones, so all are put aside and read again.
class ContextOperator final : public Operator {
 public:
  ContextOperator(OperatorPtr input, std::vector<TransformPtr> filters,
                  spl2::ContextCommand command, Execution& execution)
      : input_(std::move(input)),
        filters_(std::move(filters)),
        command_(std::move(command)),
        execution_(execution),
        memory_(execution.memory),
        spool_(execution, "context") {}

  Result<std::optional<EventBatch>> next() override {
    if (input_ != nullptr) TRY(consume());
    while (!labels_.empty()) {
      TRY(execution_.cancellation.check());
      EventBatch rows = labelled(*TRY(spool_.next()));
      if (rows.rows() > 0) return std::optional(std::move(rows));
    }
    return std::optional<EventBatch>();
  }

 private:
  struct Label {
    std::string_view role;
    std::uint64_t chunk;
    std::uint64_t distance;  // Events, to its match.
  };
  struct Seen {
    std::uint64_t row;
    std::int64_t ns;
  };
  struct Origin {
    std::deque<Seen> newer;   // The nearest first.
    std::uint64_t chunk = 0;  // Of the last match; 0: there was none.
    std::uint64_t since_match = 0;
    std::int64_t reach_ns = 0;  // Older events are too far from that match.
  };

  Result<> consume() {
    constexpr std::size_t kLabelBytes = 96;
    std::unordered_map<std::string, Origin> origins;
    std::string key;
    std::uint64_t number = 0;
    while (const std::optional<EventBatch> batch = TRY(input_->next())) {
      const std::vector<bool> is_match = TRY(find_matches(*batch));
      const auto keys = resolve_fields(*batch, command_.by);
      const event::ColumnPtr times = resolve_field(*batch, event::kTime);
      for (std::size_t row = 0; row < batch->rows(); ++row) {
        row_key(keys, row, key);
        add(origins[key], {number++, times->view(row).as_int()},
            is_match[row] && ++matches_ <= kContextMatchesMax);
      }
      if (!memory_.resize(labels_.size() * kLabelBytes)) TRY(spool_.spill_all());
      if (!memory_.resize(labels_.size() * kLabelBytes))
        return out_of_memory(execution_.memory, "context");
      TRY(spool_.add(*batch));
    }
    input_.reset();
    return spool_.finish();
  }

  Result<std::vector<bool>> find_matches(EventBatch batch) const {
    std::vector<bool> is_match(batch.rows());
    ExpressionMemory made(execution_);
    set_ordinals(batch, kOrdinalField, 0);
    for (const TransformPtr& filter : filters_)
      if (batch.rows() > 0) batch = TRY(filter->apply(std::move(batch)));
    TRY(made.check("context"));
    if (batch.rows() > 0)
      for (const std::int64_t row : (*batch.find(kOrdinalField))->int_values())
        is_match[static_cast<std::size_t>(row)] = true;
    return is_match;
  }

  void add(Origin& origin, Seen event, bool is_match) {
    if (is_match)
      add_match(origin, event);
    else if (origin.chunk != 0 && ++origin.since_match <= command_.before &&
             event.ns >= origin.reach_ns)
      labels_[event.row] = {"before", origin.chunk, origin.since_match};
    origin.newer.push_front(event);
    if (origin.newer.size() > command_.after + 1) origin.newer.pop_back();
  }

  void add_match(Origin& origin, Seen match) {
    const std::int64_t reach_ns = shifted_time(match.ns, command_.within_ns);
    const auto is_labelled = [&](const Seen& event) { return labels_.contains(event.row); };
    std::size_t after = 0;
    while (after < std::min<std::size_t>(origin.newer.size(), command_.after) &&
           origin.newer[after].ns <= reach_ns)
      ++after;
    const auto untouched = static_cast<std::size_t>(
        std::ranges::find_if(origin.newer, is_labelled) - origin.newer.begin());
    // Events that are out of reach of both matches were not read.
    if (untouched > after || untouched == origin.newer.size() || reach_ns < origin.reach_ns)
      origin.chunk = matches_;
    for (std::size_t i = 0; i < after; ++i) {
      const Label label{"after", origin.chunk, i + 1};
      Label& known = labels_.try_emplace(origin.newer[i].row, label).first->second;
      if (label.distance <= known.distance) known = label;
    }
    labels_[match.row] = {"match", origin.chunk, 0};
    origin.since_match = 0;
    origin.reach_ns = shifted_time(match.ns, -command_.within_ns);
  }

  EventBatch labelled(const EventBatch& batch) {
    std::vector<std::uint32_t> kept;
    std::vector<std::string_view> roles;
    std::vector<std::int64_t> ids;
    for (; !labels_.empty() && labels_.begin()->first < rows_read_ + batch.rows();
         labels_.erase(labels_.begin())) {
      const auto& [row, label] = *labels_.begin();
      kept.push_back(static_cast<std::uint32_t>(row - rows_read_));
      roles.push_back(label.role);
      ids.push_back(ids_.try_emplace(label.chunk, std::ssize(ids_) + 1).first->second);
    }
    rows_read_ += batch.rows();
    EventBatch rows = batch.take(kept);
    std::vector<event::Field> fields = {
        {"context", event::Column::strings(std::move(roles), {}), true},
        {"context_id", event::Column::ints(std::move(ids)), true}};
    for (const std::size_t i : event::print_order(rows)) {
      event::Field& field = fields.emplace_back(rows.fields()[i]);
      if (field.name != "context" && field.name != "context_id") continue;
      while (rows.find(field.name) != nullptr) field.name = "event_" + field.name;
    }
    rows.replace_fields(std::move(fields));
    rows.set_ordered(true);
    return rows;
  }

  OperatorPtr input_;
  const std::vector<TransformPtr> filters_;
  const spl2::ContextCommand command_;
  Execution& execution_;
  base::MemoryReservation memory_;
  BatchSpool spool_;
  std::map<std::uint64_t, Label> labels_;      // By the numbers of rows.
  std::map<std::uint64_t, std::int64_t> ids_;  // Of chunks, in the order in which they come out.
  std::uint64_t matches_ = 0;
  std::uint64_t rows_read_ = 0;
};

}  // namespace

OperatorPtr make_context(OperatorPtr input, std::vector<TransformPtr> filters,
                         const spl2::ContextCommand& command, Execution& execution) {
  return std::make_unique<ContextOperator>(std::move(input), std::move(filters), command,
                                           execution);
}

}  // namespace lynxdb::query
