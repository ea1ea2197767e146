#include "tests/oracle/oracle.h"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>

#include "query/spl2/descriptor.h"
#include "tests/oracle/commands.h"

namespace lynxdb::oracle {
namespace {

bool keeps_input_order(const spl2::Command& command) {
  if (const auto* fillnull = spl2::arguments_of<spl2::FillnullCommand>(command))
    return !fillnull->fields.empty();
  const std::set<std::string> names = {"search", "where", "regex", "eval", "fields", "table",
                                       "rename", "rex",   "bin",   "head", "tail",   "dedup"};
  return names.contains(command.name);
}

bool makes_groups(const spl2::Command& command) {
  return std::holds_alternative<spl2::StatsCommand>(command.node) ||
         std::holds_alternative<spl2::TimechartCommand>(command.node) ||
         std::holds_alternative<spl2::TopCommand>(command.node);
}

class Evaluator {
 public:
  Evaluator(const Rows& events, const Context& context)
      : events_(events), context_(context), step_context_(context) {}

  void define(const spl2::Cte& cte) { ctes_[cte.name] = pipeline(*cte.pipeline, events_); }

  // `around`: what a subsearch without FROM reads.
  Rows pipeline(const spl2::Pipeline& pipeline, const Rows& around) {
    const bool outer_reads_events = reads_events_;
    if (!pipeline.sources.empty())
      reads_events_ = std::ranges::none_of(pipeline.sources, &spl2::SourceName::cte);
    bool is_in_input_order = reads_events_;
    bool is_later_first = context_.newest_first;  // Among events of one moment.
    Rows rows;
    Rows source;
    for (const spl2::SourceName& name : pipeline.sources) {
      const Rows& from = name.cte ? ctes_.at(name.name) : events_;
      source.insert(source.end(), from.begin(), from.end());
    }
    if (pipeline.sources.empty()) source = around;
    rows = source;
    for (const spl2::Command& command : pipeline.commands) {
      // Of two events of one moment, the one that arrived later is the newer one.
      const auto* sort = std::get_if<spl2::SortCommand>(&command.node);
      if (is_in_input_order && sort != nullptr && sort->keys.back().field == "_time" &&
          sort->keys.back().descending != context_.newest_first) {
        std::ranges::reverse(rows);
        is_later_first = !is_later_first;
      }
      step_context_.newest_first = is_later_first;
      if (std::holds_alternative<spl2::ReverseCommand>(command.node))
        is_later_first = !is_later_first;
      if (makes_groups(command)) is_later_first = false;
      is_in_input_order = is_in_input_order && keeps_input_order(command);
      rows = std::visit([&](const auto& node) { return step(node, std::move(rows), source); },
                        command.node);
    }
    reads_events_ = outer_reads_events;
    return rows;
  }

 private:
  Rows step(const spl2::AppendCommand& command, Rows rows, const Rows& source) {
    const Rows more = pipeline(*command.sub, source);
    rows.insert(rows.end(), more.begin(), more.end());
    return rows;
  }
  Rows step(const spl2::MultisearchCommand& command, const Rows&, const Rows& source) {
    Rows rows;
    for (const spl2::PipelinePtr& sub : command.subs) {
      const Rows more = pipeline(*sub, source);
      rows.insert(rows.end(), more.begin(), more.end());
    }
    return rows;
  }
  Rows step(const spl2::JoinCommand& command, const Rows& rows, const Rows& source) {
    return join(command, rows, pipeline(*command.sub, source));
  }
  Rows step(const spl2::DescriptorCommand& node, const Rows& rows, const Rows& source) {
    const spl2::Command command{.node = node, .name = ""};
    if (const auto* fillnull = spl2::arguments_of<spl2::FillnullCommand>(command))
      return step(*fillnull, rows, source);
    if (const auto* transaction = spl2::arguments_of<spl2::TransactionCommand>(command))
      return step(*transaction, rows, source);
    if (const auto* unroll = spl2::arguments_of<spl2::UnrollCommand>(command))
      return step(*unroll, rows, source);
    if (const auto* xyseries = spl2::arguments_of<spl2::XyseriesCommand>(command))
      return step(*xyseries, rows, source);
    std::abort();
  }
  template <typename Command>
  Rows step(const Command& command, const Rows& rows, const Rows&) {
    // tests/cluster/log_commands.py has its own reference for the others, and none of them is
    // generated.
    if constexpr (requires { run(command, rows, context_); })
      return run(command, rows, step_context_);
    std::abort();
  }

  const Rows& events_;
  const Context& context_;
  Context step_context_;  // As the running command sees its rows.
  std::map<std::string, Rows> ctes_;
  bool reads_events_ = true;
};

}  // namespace

Rows answer(const spl2::Query& query, const Rows& events, const Context& context) {
  Evaluator evaluator(events, context);
  for (const spl2::Cte& cte : query.ctes) evaluator.define(cte);
  return evaluator.pipeline(*query.main, events);
}

}  // namespace lynxdb::oracle
