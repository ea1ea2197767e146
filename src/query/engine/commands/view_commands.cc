#include "query/engine/commands/view_commands.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>

#include "query/engine/plan/command_descriptor.h"
#include "query/engine/rows/from_function.h"
#include "query/spl2/printer.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::query {
namespace {

std::string view_command_word(const ViewCommand& command) {
  if (command.verb == ViewCommand::Verb::kMaterialize) return "materialize";
  return command.verb == ViewCommand::Verb::kViews ? "views" : "dropview";
}

class ViewDescriptor final : public CommandDescriptor {
 public:
  ViewDescriptor(ViewCommand command, Result<event::EventBatch> answer)
      : command_(std::move(command)), answer_(std::move(answer)) {}

  const ViewCommand& command() const { return command_; }

  std::string text() const override {
    return view_command_word(command_) +
           (command_.name.empty() ? "" : " " + spl2::in_quotes(command_.name)) +
           (command_.retention ? " retention=" + spl2::in_quotes(*command_.retention) : "");
  }
  spl2::Traits traits() const override {
    spl2::Traits traits = spl2::UsualTraits::kReshapes;
    if (command_.writes() && !answer_) traits.effect = spl2::Traits::Effect::kWrites;
    return traits;
  }
  spl2::FieldUse fields() const override {
    return {.output = spl2::FieldUse::Output::kFixed, .writes = command_.columns()};
  }
  Result<OperatorPtr> build_operator(OperatorPtr /*input*/, const CompileContext& /*context*/,
                                     Execution& /*execution*/) const override {
    // The error waits for the first read, so that `explain` and editors accept the query.
    return make_operator([rows = answer_]() mutable -> NextBatch {
      if (!rows) return rows.error();
      if (rows->rows() == 0) return std::nullopt;
      return std::exchange(*rows, {});
    });
  }

 private:
  const ViewCommand command_;
  const Result<event::EventBatch> answer_;
};

bool read_view_options(spl2::Context& context, std::string_view word, ViewCommand& command) {
  const auto read_option = [&](const std::string& option) {
    if (option == "retention") return read_text(context, command.retention.emplace());
    context.hint(context.token_span(), "partition_by has no effect: views are stored by time");
    while (read_value(context))
      if (!context.cursor.accept(',')) return true;
    return false;
  };
  if (command.verb == ViewCommand::Verb::kMaterialize)
    return read_named_options(context, word, {"retention", "partition_by"}, read_option);
  return command.verb == ViewCommand::Verb::kDrop ||
         read_named_options(context, word, {"retention"}, read_option);
}

template <ViewCommand::Verb kVerb>
bool parse_view_command(spl2::Context& context, std::string_view word,
                        std::vector<spl2::Command>& commands) {
  const spl2::Span span = context.cursor.span_from(context.cursor.position() - word.size());
  ViewCommand command{.verb = kVerb};
  if (!context.at_command_end() && !at_option(context) && !read_text(context, command.name))
    return false;
  if (!read_view_options(context, word, command)) return false;
  const auto fail = [&](std::string_view rule) {
    return context.fail(span, fmt::format("{} {}", word, rule));
  };
  if (command.writes() && command.name.empty()) return fail("needs the name of a view");
  if (context.brackets > 0 || context.in_cte) return fail("cannot be in a subsearch or a $name");
  if (kVerb != ViewCommand::Verb::kMaterialize && !context.starts_pipeline)
    return fail("must be the first command");
  // So that no other part of the query can fail once the change is made.
  if (command.writes() && context.cursor.peek() == '|')
    return fail("changes a view, so it must be the last command");
  if (command.writes() && !context.cte_names.empty()) return fail("cannot be used with $names");
  append_descriptor(context, commands, std::string(word),
                    std::make_shared<ViewDescriptor>(command, misplaced_view_command(command)));
  return true;
}

}  // namespace

std::vector<std::string> ViewCommand::columns() const {
  if (verb == Verb::kDrop) return {"name", "status"};
  return {"name",   "status", "version",         "retention", "rows", "storage_bytes",
          "lag_ms", "shared", "overflow_events", "query",     "error"};
}

std::string ViewCommand::effect() const {
  if (verb == Verb::kDrop)
    return fmt::format("dropview deletes the view '{}' and its history", name);
  return fmt::format("{} the view '{}'{}",
                     verb == Verb::kViews ? "views changes" : "materialize creates or replaces",
                     name, retention ? " with a retention of " + *retention : "");
}

const ViewCommand* as_view_command(const spl2::Command& command) {
  const auto* descriptor = dynamic_cast<const ViewDescriptor*>(find_descriptor(command));
  return descriptor == nullptr ? nullptr : &descriptor->command();
}

const spl2::Command* find_view_command(const spl2::Query& query) {
  const auto found = std::ranges::find_if(query.main->commands, as_view_command);
  return found == query.main->commands.end() ? nullptr : &*found;
}

std::string text_before_view_command(const spl2::Query& query) {
  spl2::Pipeline before = *query.main;
  before.commands.erase(std::ranges::find_if(before.commands, as_view_command),
                        before.commands.end());
  return spl2::to_text(before);
}

spl2::Query with_view_answer(spl2::Query query, event::EventBatch rows) {
  const std::vector<spl2::Command>& written = query.main->commands;
  const auto command = std::ranges::find_if(written, as_view_command);
  auto pipeline = std::make_shared<spl2::Pipeline>();
  // It takes the place of the source, which the caller may have no right to read.
  pipeline->commands.push_back({.node = spl2::MakeresultsCommand{0}, .name = "makeresults"});
  pipeline->commands.insert(pipeline->commands.end(), command, written.end());
  pipeline->commands[1].node = spl2::DescriptorCommand{
      std::make_shared<ViewDescriptor>(*as_view_command(*command), std::move(rows))};
  query.main = std::move(pipeline);
  return query;
}

Error misplaced_view_command(const ViewCommand& command) {
  return {ErrorCode::kInvalidArgument,
          view_command_word(command) + " runs only on a server, as a query of its own",
          "use lynxdb mv, lynxdb query without files, or POST /api/v1/query"};
}

extern constexpr CommandWords kViewWords = {
    {"materialize", parse_view_command<ViewCommand::Verb::kMaterialize>, false,
     "NAME [retention=D]", "mv_a", "stores the query before it as a materialised view"},
    {"views", parse_view_command<ViewCommand::Verb::kViews>, false, "[NAME [retention=D]]", "",
     "lists materialised views, or sets the retention of one"},
    {"dropview", parse_view_command<ViewCommand::Verb::kDrop>, false, "NAME", "mv_a",
     "deletes a materialised view and its history"},
};

}  // namespace lynxdb::query
