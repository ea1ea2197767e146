// trace: orders events as call trees. The ids of one trace must fit in memory; the rest spills.
#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "query/engine/operators/operators.h"
#include "query/engine/operators/sorted_walk.h"
#include "query/engine/plan/command_descriptor.h"
#include "query/engine/rows/ordinal.h"
#include "query/engine/rows/row_spool.h"
#include "query/engine/transforms/transforms.h"
#include "query/execution/budget_error.h"
#include "query/expression/nodes/field.h"
#include "query/expression/nodes/time_value.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::query {
namespace {

struct TraceOptions {
  std::string trace_id = "trace_id";
  std::string span_id = "span_id";
  std::string parent_id;  // Empty: the usual ones.

  // An event's parent is the first of these that it has.
  std::vector<std::string> parent_fields() const {
    if (parent_id.empty()) return {"parent_id", "parent_span_id"};
    return {parent_id};
  }
};

// Hidden columns: when the row's trace began, and the row's place in the walk over all trees.
const std::string kTraceStart = "start" + kOrdinalField;
const std::string kTracePlace = "place" + kOrdinalField;

// The events of one trace. Those with the same span id form one span.
class SpanTree {
 public:
  // In order of time. An empty id is none.
  void add(std::string_view span_id, std::string_view parent_id, std::int64_t ordinal) {
    constexpr std::size_t kSpanBytes = sizeof(Node) + 128;  // With its entry in by_id_.
    std::size_t index = nodes_.size();
    if (!span_id.empty()) index = by_id_.try_emplace(std::string(span_id), index).first->second;
    if (index == nodes_.size()) {
      nodes_.emplace_back();
      bytes_ += kSpanBytes + span_id.size() + parent_id.size();
    }
    if (nodes_[index].parent_id.empty()) nodes_[index].parent_id = parent_id;
    nodes_[index].events.push_back(ordinal);
    bytes_ += 2 * sizeof(ordinal);
  }

  std::size_t memory_bytes() const { return bytes_; }

  // Calls emit(ordinal, depth) for each event, depth first.
  template <typename Emit>
  Result<> walk(const Emit& emit) {
    link_parents();
    std::vector<std::pair<std::size_t, std::int64_t>> stack;
    // Backwards, so that the earliest span is taken from the stack first.
    for (std::size_t i = nodes_.size(); i-- > 0;) {
      if (nodes_[i].parent == kNoSpan)
        stack.emplace_back(i, 0);
      else
        nodes_[nodes_[i].parent].children.push_back(i);
    }
    while (!stack.empty()) {
      const auto [index, depth] = stack.back();
      stack.pop_back();
      for (const std::int64_t ordinal : nodes_[index].events) TRY(emit(ordinal, depth));
      for (const std::size_t child : nodes_[index].children) stack.emplace_back(child, depth + 1);
    }
    return {};
  }

 private:
  static constexpr std::size_t kNoSpan = SIZE_MAX;

  struct Node {
    std::string parent_id;
    std::size_t parent = kNoSpan;
    std::vector<std::int64_t> events;
    std::vector<std::size_t> children;
  };

  void link_parents() {
    for (Node& node : nodes_)
      if (const auto parent = by_id_.find(node.parent_id); parent != by_id_.end())
        node.parent = parent->second;
    // A climb that meets its own path has found a cycle, whose earliest span becomes a root.
    std::vector<std::size_t> climbed_from(nodes_.size(), kNoSpan);
    for (std::size_t start = 0; start < nodes_.size(); ++start) {
      std::size_t at = start;
      for (; at != kNoSpan && climbed_from[at] == kNoSpan; at = nodes_[at].parent)
        climbed_from[at] = start;
      if (at == kNoSpan || climbed_from[at] != start) continue;
      std::size_t earliest = at;
      for (std::size_t i = nodes_[at].parent; i != at; i = nodes_[i].parent)
        earliest = std::min(earliest, i);
      nodes_[earliest].parent = kNoSpan;
    }
  }

  std::vector<Node> nodes_;  // By their first events.
  std::unordered_map<std::string, std::size_t> by_id_;
  std::size_t bytes_ = 0;
};

class TraceWalk final : public SortedWalk {
 public:
  TraceWalk(TraceOptions command, Execution& execution)
      : command_(std::move(command)), execution_(execution), memory_(execution.memory) {}

  event::EventBatch project(const event::EventBatch& rows) const override {
    event::EventBatch projection(rows.rows());
    projection.set("trace", ids_of(rows, {command_.trace_id}));
    projection.set("span", ids_of(rows, {command_.span_id}));
    projection.set("parent", ids_of(rows, command_.parent_fields()));
    projection.set("time", timestamps_of(resolve_field(rows, event::kTime)));
    return projection;
  }

  Result<> visit(const event::EventBatch& sorted, OrderedResults& results) override {
    const event::ColumnPtr traces = resolve_field(sorted, "trace");
    const event::ColumnPtr spans = resolve_field(sorted, "span");
    const event::ColumnPtr parents = resolve_field(sorted, "parent");
    const event::ColumnPtr times = resolve_field(sorted, "time");
    const std::span<const std::int64_t> ordinals = (*sorted.find(kOrdinalField))->int_values();
    for (std::size_t row = 0; row < sorted.rows(); ++row) {
      if (traces->is_null(row)) {
        TRY(emit(ordinals[row], {}, INT64_MAX, results));
        continue;
      }
      if (traces->view(row).as_string() != trace_id_) {
        TRY(close_trace(results));
        trace_id_ = traces->view(row).as_string();
        start_ns_ = times->is_null(row) ? INT64_MIN : times->view(row).as_int();
      }
      tree_.add(spans->view(row).as_string(), parents->view(row).as_string(), ordinals[row]);
    }
    if (memory_.resize(tree_.memory_bytes())) return {};
    return out_of_memory(execution_.memory, "trace");
  }

  Result<> finish(OrderedResults& results) override {
    TRY(close_trace(results));
    return flush(results);
  }

 private:
  // The first of these fields that is not empty, as text that is no number and so sorts by bytes.
  static event::ColumnPtr ids_of(const event::EventBatch& rows,
                                 const std::vector<std::string>& fields) {
    const std::vector<event::ColumnPtr> columns = resolve_fields(rows, fields);
    event::ColumnBuilder ids;
    std::string id;
    for (std::size_t row = 0; row < rows.rows(); ++row) {
      id = "k";
      for (const event::ColumnPtr& column : columns)
        if (id.size() == 1) event::append_text(column->view(row), id);
      ids.append(id.size() == 1 ? event::ValueView() : event::ValueView::string(id));
    }
    return ids.finish();
  }

  Result<> close_trace(OrderedResults& results) {
    return std::exchange(tree_, {}).walk([&](std::int64_t ordinal, std::int64_t depth) {
      return emit(ordinal, event::ValueView::integer(depth), start_ns_, results);
    });
  }

  Result<> emit(std::int64_t ordinal, event::ValueView depth, std::int64_t start_ns,
                OrderedResults& results) {
    ordinals_.push_back(ordinal);
    depths_.append(depth);
    starts_.append_int(start_ns);
    places_.append_int(next_place_++);
    return ordinals_.size() < kBatchRows ? Result<>() : flush(results);
  }

  Result<> flush(OrderedResults& results) {
    return results.add(std::exchange(ordinals_, {}),
                       {depths_.finish(), starts_.finish(), places_.finish()});
  }

  const TraceOptions command_;
  Execution& execution_;
  base::MemoryReservation memory_;
  // The open trace.
  std::string trace_id_;
  std::int64_t start_ns_ = 0;
  SpanTree tree_;
  // Results that were not handed on yet.
  std::vector<std::int64_t> ordinals_;
  event::ColumnBuilder depths_;
  event::ColumnBuilder starts_;
  event::ColumnBuilder places_;
  std::int64_t next_place_ = 0;
};

class TraceDescriptor final : public DescriptorWith<TraceOptions, spl2::UsualTraits::kReorders> {
 public:
  std::string text() const override {
    return fmt::format(
        "trace trace_id={} span_id={}{}", spl2::list_name(arguments.trace_id),
        spl2::list_name(arguments.span_id),
        arguments.parent_id.empty() ? "" : " parent_id=" + spl2::list_name(arguments.parent_id));
  }
  Visible visible_to_parser() const override { return Visible::kNothing; }

  spl2::FieldUse fields() const override {
    spl2::FieldUse use{
        .reads = arguments.parent_fields(), .output = Output::kAdds, .writes = {"depth"}};
    if (arguments.parent_id.empty()) use.optional_reads = *use.reads;
    use.reads->insert(use.reads->end(),
                      {std::string(event::kTime), arguments.trace_id, arguments.span_id});
    return use;
  }

  Result<OperatorPtr> build_operator(OperatorPtr input, const CompileContext& context,
                                     Execution& execution) const override {
    // Span ids break ties, so that the order does not depend on where events are stored.
    SortedWalkSpec spec{"trace",
                        {{"trace", false, {}},
                         {"time", false, {}},
                         {"span", false, {}},
                         {kOrdinalField, context.newest_first, {}}},
                        {"depth", kTraceStart, kTracePlace}};
    OperatorPtr rows =
        make_sorted_walk(std::move(input), std::make_unique<TraceWalk>(arguments, execution),
                         std::move(spec), execution);
    rows = make_sort(std::move(rows), {{kTraceStart, false, {}}, {kTracePlace, false, {}}},
                     std::nullopt, execution);
    return make_transform_operator(
        std::move(rows),
        {make_fields(
            {.remove = true, .fields = {{kTraceStart, false, {}}, {kTracePlace, false, {}}}})},
        execution);
  }
};

bool parse_trace_command(spl2::Context& context, std::string_view word,
                         std::vector<spl2::Command>& commands) {
  TraceOptions command;
  if (!parse_all_options(context, word,
                         {{"trace_id", spl2::into(command.trace_id, spl2::read_field)},
                          {"span_id", spl2::into(command.span_id, spl2::read_field)},
                          {"parent_id", spl2::into(command.parent_id, spl2::read_field)}}))
    return false;
  append_descriptor(context, commands, "trace",
                    make_descriptor<TraceDescriptor>(std::move(command)));
  return true;
}

}  // namespace

extern constexpr CommandWords kTraceWords = {
    {"trace", parse_trace_command, false, "[trace_id=f] [span_id=f] [parent_id=f]", "",
     "orders spans as call trees and adds their depth"},
};

}  // namespace lynxdb::query
