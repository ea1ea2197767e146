// sessionize: a walk in order of time numbers the sessions, and eventstats adds their ends and
// sizes.
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/units.h"
#include "query/engine/operators/operators.h"
#include "query/engine/operators/sorted_walk.h"
#include "query/engine/plan/command_descriptor.h"
#include "query/engine/rows/ordinal.h"
#include "query/engine/rows/row_spool.h"
#include "query/engine/transforms/transforms.h"
#include "query/expression/nodes/field.h"
#include "query/expression/nodes/time_value.h"
#include "query/groups/compile_spec.h"
#include "query/spl2/flow/flow_clauses.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::query {
namespace {

struct SessionizeOptions {
  std::int64_t maxpause_ns = 1'800'000'000'000;
  std::optional<std::int64_t> maxspan_ns;
  std::vector<std::string> by;
};

std::vector<std::string> session_columns() {
  return {"session_id", "session_start", "session_end", "session_events"};
}

// Ids are not unique enough to group by: a null key and an empty one print alike.
const std::string kSessionNumber = "session" + std::string(250, '_');

class SessionWalk final : public SortedWalk {
 public:
  explicit SessionWalk(SessionizeOptions command) : command_(std::move(command)) {}

  event::EventBatch project(const event::EventBatch& rows) const override {
    const std::vector<event::ColumnPtr> columns = resolve_fields(rows, command_.by);
    event::ColumnBuilder keys;
    event::ColumnBuilder labels;
    std::string text;
    for (std::size_t row = 0; row < rows.rows(); ++row) {
      row_key(columns, row, text);
      keys.append_string("k" + text);  // Never a number, so it sorts by its bytes.
      text.clear();
      for (const event::ColumnPtr& column : columns) {
        event::append_text(column->view(row), text);
        text += ',';
      }
      text.back() = '@';
      labels.append_string(text);
    }
    event::EventBatch projection(rows.rows());
    projection.set("key", keys.finish());
    projection.set("label", labels.finish());
    projection.set("time", timestamps_of(resolve_field(rows, event::kTime)));
    return projection;
  }

  Result<> visit(const event::EventBatch& sorted, OrderedResults& results) override {
    const event::Column& keys = **sorted.find("key");
    const event::Column& labels = **sorted.find("label");
    const event::ColumnPtr times = resolve_field(sorted, "time");
    event::ColumnBuilder ids;
    event::ColumnBuilder starts;
    event::ColumnBuilder ones;
    event::ColumnBuilder numbers;
    for (std::size_t row = 0; row < sorted.rows(); ++row) {
      if (times->is_null(row)) {
        for (event::ColumnBuilder* column : {&ids, &starts, &ones, &numbers}) column->append_null();
        continue;
      }
      advance(keys.view(row).as_string(), labels.view(row).as_string(), times->view(row).as_int());
      ids.append_string(id_);
      starts.append_timestamp(start_ns_);
      ones.append_int(1);
      numbers.append_int(number_);
    }
    const std::span<const std::int64_t> ordinals = (*sorted.find(kOrdinalField))->int_values();
    return results.add({ordinals.begin(), ordinals.end()},
                       {ids.finish(), starts.finish(), times, ones.finish(), numbers.finish()});
  }

 private:
  static bool is_further_apart(std::int64_t early_ns, std::int64_t late_ns, std::int64_t limit_ns) {
    return static_cast<std::uint64_t>(late_ns) - static_cast<std::uint64_t>(early_ns) >
           static_cast<std::uint64_t>(limit_ns);
  }

  void advance(std::string_view key, std::string_view label, std::int64_t ns) {
    if (key != key_ || is_further_apart(last_ns_, ns, command_.maxpause_ns) ||
        (command_.maxspan_ns && is_further_apart(start_ns_, ns, *command_.maxspan_ns))) {
      key_ = key;
      id_ = label;
      event::append_timestamp(ns, id_);
      start_ns_ = ns;
      ++number_;
    }
    last_ns_ = ns;
  }

  const SessionizeOptions command_;
  // The open session.
  std::string key_;
  std::string id_;
  std::int64_t start_ns_ = 0;
  std::int64_t last_ns_ = 0;
  std::int64_t number_ = 0;
};

class SessionizeDescriptor final
    : public DescriptorWith<SessionizeOptions, spl2::UsualTraits::kAnnotates> {
 public:
  std::string text() const override {
    std::string result = "sessionize maxpause=" + base::duration_text(arguments.maxpause_ns);
    if (arguments.maxspan_ns) result += " maxspan=" + base::duration_text(*arguments.maxspan_ns);
    return result + " by " + spl2::join_names(arguments.by);
  }
  Visible visible_to_parser() const override { return Visible::kNothing; }

  spl2::FieldUse fields() const override {
    spl2::FieldUse use{.reads = arguments.by, .output = Output::kAdds, .writes = session_columns()};
    use.reads->emplace_back(event::kTime);
    return use;
  }

  Result<OperatorPtr> build_operator(OperatorPtr input, const CompileContext& /*context*/,
                                     Execution& execution) const override {
    SortedWalkSpec spec{"sessionize", {{"key", false, {}}, {"time", false, {}}}, session_columns()};
    spec.outputs.push_back(kSessionNumber);
    OperatorPtr rows = make_sorted_walk(std::move(input), std::make_unique<SessionWalk>(arguments),
                                        std::move(spec), execution);

    // So far, each row has its own time as the end, and counts itself.
    spl2::EventstatsCommand totals;
    totals.aggregates = {TRY(field_call("max", "session_end", "session_end")).aggregate,
                         TRY(field_call("sum", "session_events", "session_events")).aggregate};
    totals.by = {{spl2::field_node(kSessionNumber), kSessionNumber, {}}};
    rows = TRY(make_eventstats(std::move(rows), totals, {}, execution));
    return make_transform_operator(
        std::move(rows), {make_fields({.remove = true, .fields = {{kSessionNumber, false, {}}}})},
        execution);
  }
};

bool parse_sessionize_command(spl2::Context& context, std::string_view word,
                              std::vector<spl2::Command>& commands) {
  spl2::FlowClauses out(context, word, commands);
  SessionizeOptions command;
  const auto read_options = [&] {
    return read_named_options(context, word, {"maxpause", "maxspan"},
                              [&](const std::string& option) {
                                const std::optional<std::int64_t> ns = read_duration(context);
                                if (ns && option == "maxpause") command.maxpause_ns = *ns;
                                if (option == "maxspan") command.maxspan_ns = ns;
                                return ns.has_value();
                              });
  };
  if (!read_options() || !out.expect("by", "sessionize maxpause=30m by user") ||
      !parse_names(context, word, "", command.by) || !read_options())
    return false;
  append_descriptor(context, commands, "sessionize",
                    make_descriptor<SessionizeDescriptor>(std::move(command)));
  return true;
}

}  // namespace

extern constexpr CommandWords kSessionizeWords = {
    {"sessionize", parse_sessionize_command, false, "[maxpause=30m] [maxspan=D] by k, ...", "by a",
     "adds a session id, start, end and size to each event"},
};

}  // namespace lynxdb::query
