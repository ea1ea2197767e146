// Descriptors of the commands whose parsers are in query/spl2, because other words expand to them.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string>
#include <utility>

#include "platform/base/shortcuts.h"
#include "platform/base/units.h"
#include "query/engine/operators/format.h"
#include "query/engine/operators/operators.h"
#include "query/engine/plan/command_descriptor.h"
#include "query/engine/run/lookup_session.h"
#include "query/engine/transforms/transforms.h"
#include "query/execution/error_place.h"
#include "query/expression/compile.h"
#include "query/expression/nodes/field.h"
#include "query/spl2/commands/lookup_syntax.h"
#include "query/spl2/printer.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/globs.h"

namespace lynxdb::query {
namespace {

class FillnullDescriptor final
    : public DescriptorWith<spl2::FillnullCommand, spl2::UsualTraits::kSetsFields> {
  std::string text() const override {
    const std::string text = "fillnull value=" + spl2::literal_text(arguments.value) +
                             (arguments.fills_empty ? "" : " emptyfields=false");
    return arguments.fields.empty() ? text : text + " " + spl2::join_names(arguments.fields);
  }
  // Without a list of fields, it must first see which fields any row has.
  spl2::Traits traits() const override {
    return arguments.fields.empty() ? spl2::UsualTraits::kAnnotates : DescriptorWith::traits();
  }
  spl2::FieldUse fields() const override {
    if (arguments.fields.empty()) return {.output = Output::kAdds};
    return {arguments.fields, arguments.fields, Output::kAdds, arguments.fields};
  }
  // It fills each column from that column alone.
  FieldSet fields_before(FieldSet needed) const override {
    if (arguments.fields.empty() && base::is_enabled(base::Shortcut::kLateFields)) return needed;
    return DescriptorWith::fields_before(std::move(needed));
  }
  Visible visible_to_parser() const override { return Visible::kColumns; }
  bool is_repeatable(bool /*has_stored_time*/) const override { return true; }
  Result<TransformPtr> build_transform(const CompileContext& /*context*/) const override {
    return make_fillnull(arguments);
  }
  Result<OperatorPtr> build_operator(OperatorPtr input, const CompileContext& /*context*/,
                                     Execution& execution) const override {
    return make_fillnull_all(std::move(input), arguments, execution);
  }
};

class FormatDescriptor final
    : public DescriptorWith<spl2::FormatCommand, spl2::UsualTraits::kReshapes> {
  std::string text() const override {
    return arguments.returned.empty() ? format_text() : return_text();
  }
  std::string format_text() const {
    const spl2::FormatCommand plain;
    std::string text = "format";
    if (arguments.rows_max != 0) text += fmt::format(" maxresults={}", arguments.rows_max);
    if (arguments.list_separator != plain.list_separator)
      text += " mvsep=" + spl2::in_quotes(arguments.list_separator);
    if (arguments.if_empty != plain.if_empty)
      text += " emptystr=" + spl2::in_quotes(arguments.if_empty);
    for (const std::string& mark : arguments.marks)
      if (arguments.marks != plain.marks) text += " " + spl2::in_quotes(mark);
    return text;
  }
  std::string return_text() const {
    Names parts;
    for (const auto& [field, name] : arguments.returned) {
      std::string prefix = name.empty() ? "$" : "";
      if (!name.empty() && name != field) prefix = spl2::list_name(name) + "=";
      parts.push_back(prefix + spl2::list_name(field));
    }
    return fmt::format("return {} {}", arguments.rows_max, fmt::join(parts, ", "));
  }
  spl2::FieldUse fields() const override {
    spl2::FieldUse use{.output = Output::kFixed, .writes = {"search"}, .keeps_keys = true};
    if (!arguments.returned.empty()) use.reads.emplace();
    for (const auto& each : arguments.returned) use.reads->push_back(each.field);
    return use;
  }
  Visible visible_to_parser() const override { return Visible::kColumns; }
  Result<OperatorPtr> build_operator(OperatorPtr input, const CompileContext& /*context*/,
                                     Execution& execution) const override {
    return make_format(std::move(input), arguments, execution);
  }
};

class GlobRenameDescriptor final
    : public DescriptorWith<spl2::GlobRenameCommand, spl2::UsualTraits::kSetsFields> {
  std::string text() const override {
    return fmt::format("rename {} AS {}", spl2::in_quotes(arguments.from),
                       spl2::in_quotes(arguments.to));
  }
  // With several stars, the old name cannot be derived from the new one.
  FieldSet fields_before(FieldSet needed) const override {
    if (std::ranges::count(arguments.to, '*') > 1) return FieldSet::everything();
    const std::string prefix = arguments.to.substr(0, arguments.to.find('*'));
    const std::string suffix = arguments.to.substr(prefix.size() + 1);
    const std::size_t fixed = prefix.size() + suffix.size();
    FieldSet before = needed;
    if (needed.all()) before.add_pattern(arguments.from);
    for (const std::string& name : needed.names())
      for (const std::string& stored : stored_fields_of(name))
        if (stored.size() >= fixed && stored.starts_with(prefix) && stored.ends_with(suffix))
          before.add(spl2::fill_glob(arguments.from,
                                     {stored.substr(prefix.size(), stored.size() - fixed)}));
    return before;
  }
  Result<TransformPtr> build_transform(const CompileContext& /*context*/) const override {
    return make_glob_rename(arguments);
  }
};

class IplocationDescriptor final
    : public DescriptorWith<spl2::IplocationCommand, spl2::UsualTraits::kSetsFields> {
  std::string text() const override { return spl2::command_text(arguments); }
  spl2::FieldUse fields() const override {
    return {
        .reads = Names{arguments.field}, .output = Output::kMayAdd, .writes = arguments.fields()};
  }
  Result<TransformPtr> build_transform(const CompileContext& context) const override {
    return placed(make_iplocation(arguments, context.lookups), context.command_span);
  }
};

class MakeresultsDescriptor final
    : public DescriptorWith<spl2::MakeresultsCommand, spl2::UsualTraits::kReshapes> {
  std::string text() const override { return fmt::format("makeresults count={}", arguments.count); }
  spl2::FieldUse fields() const override {
    return {.reads = Names(), .output = Output::kFixed, .writes = {"_time"}, .keeps_keys = true};
  }
  bool makes_rows() const override { return true; }
  Visible visible_to_parser() const override { return Visible::kColumns; }
  Result<OperatorPtr> build_operator(OperatorPtr /*input*/, const CompileContext& /*context*/,
                                     Execution& execution) const override {
    return make_makeresults(arguments.count, execution);
  }
};

class SetFieldDescriptor final
    : public DescriptorWith<spl2::SetFieldCommand, spl2::UsualTraits::kSetsFields> {
  std::string text() const override {
    return fmt::format("eval {} = {}", arguments.name, spl2::to_text(*arguments.value));
  }
  spl2::FieldUse fields() const override {
    FieldSet read = fields_of(*arguments.name_expr);
    read.add(fields_of(*arguments.value));
    return {.reads = list_of(read)};
  }
  Result<TransformPtr> build_transform(const CompileContext& context) const override {
    ExpressionPtr name = TRY(compile(*arguments.name_expr, context.now_ns));
    return make_set_field(std::move(name),
                          TRY(compile(*arguments.value, context.now_ns, context.upstream_columns)));
  }
};

class TransactionDescriptor final
    : public DescriptorWith<spl2::TransactionCommand, spl2::UsualTraits::kReshapes> {
  static std::string condition_text(const spl2::TransactionCommand::Condition& condition) {
    if (condition.expr) return fmt::format("eval({})", spl2::to_text(*condition.expr));
    return fmt::format("({})", spl2::to_text(*condition.search));
  }
  std::string text() const override {
    const spl2::TransactionCommand& c = arguments;
    std::string text = "transaction " + spl2::join_names(c.fields);
    if (c.maxspan_ns) text += " maxspan=" + base::duration_text(*c.maxspan_ns);
    if (c.maxpause_ns) text += " maxpause=" + base::duration_text(*c.maxpause_ns);
    if (c.maxevents != spl2::kNoLimit) text += fmt::format(" maxevents={}", c.maxevents);
    if (c.keeps_unstarted) text += " keepevicted=true";
    if (c.as_splunk) text += " rules=splunk";
    if (c.lists_all) text += " mvlist=true";
    for (std::size_t i = 0; i < c.listed.size(); ++i)
      text += (i == 0 ? " mvlist=" : ", ") + spl2::in_quotes(c.listed[i]);
    if (c.null_text != "NULL") text += " nullstr=" + spl2::in_quotes(c.null_text);
    if (c.startswith) text += " startswith=" + condition_text(*c.startswith);
    if (c.endswith) text += " endswith=" + condition_text(*c.endswith);
    return text;
  }
  spl2::FieldUse fields() const override {
    FieldSet read = FieldSet::of(arguments.fields);
    read.add(event::kTime);
    for (const auto& condition : {arguments.startswith, arguments.endswith}) {
      if (condition && condition->search) read.add(fields_of(*condition->search));
      if (condition && condition->expr) read.add(fields_of(*condition->expr));
    }
    return {.reads = list_of(read),
            .output = Output::kMerges,
            .writes = {"duration", "eventcount", "earliest_time", "latest_time", "closed"}};
  }
  Visible visible_to_parser() const override { return Visible::kNothing; }
  Result<OperatorPtr> build_operator(OperatorPtr input, const CompileContext& context,
                                     Execution& execution) const override {
    return make_transaction(std::move(input), arguments, context, execution);
  }
};

class UnrollDescriptor final
    : public DescriptorWith<spl2::UnrollCommand, spl2::UsualTraits::kMultipliesRows> {
  std::string text() const override { return "unroll " + spl2::list_name(arguments.field); }
  // Objects in the list become fields named `f.key`, so the output is unknown.
  spl2::FieldUse fields() const override { return {.reads = Names{arguments.field}}; }
  bool may_change(const FieldSet& read) const override { return read.may_read(arguments.field); }
  Visible visible_to_parser() const override { return Visible::kInput; }
  bool is_repeatable(bool /*has_stored_time*/) const override { return true; }
  Result<TransformPtr> build_transform(const CompileContext& /*context*/) const override {
    return make_unroll(arguments);
  }
};

class XyseriesDescriptor final
    : public DescriptorWith<spl2::XyseriesCommand, spl2::UsualTraits::kReshapes> {
  std::string text() const override {
    return fmt::format("xyseries {} {} {}", spl2::list_name(arguments.x),
                       spl2::list_name(arguments.y), spl2::list_name(arguments.value));
  }
  spl2::FieldUse fields() const override {
    return {.reads = Names{arguments.x, arguments.y, arguments.value},
            .output = Output::kPivots,
            .keys = {arguments.x}};
  }
  Result<OperatorPtr> build_operator(OperatorPtr input, const CompileContext& /*context*/,
                                     Execution& execution) const override {
    return make_xyseries(std::move(input), arguments, execution);
  }
};

}  // namespace
}  // namespace lynxdb::query

namespace lynxdb::spl2 {

CommandNode::CommandNode(FillnullCommand command)
    : variant(DescriptorCommand{
          query::make_descriptor<query::FillnullDescriptor>(std::move(command))}) {}
CommandNode::CommandNode(FormatCommand command)
    : variant(
          DescriptorCommand{query::make_descriptor<query::FormatDescriptor>(std::move(command))}) {}
CommandNode::CommandNode(GlobRenameCommand command)
    : variant(DescriptorCommand{
          query::make_descriptor<query::GlobRenameDescriptor>(std::move(command))}) {}
CommandNode::CommandNode(IplocationCommand command)
    : variant(DescriptorCommand{
          query::make_descriptor<query::IplocationDescriptor>(std::move(command))}) {}
CommandNode::CommandNode(MakeresultsCommand command)
    : variant(DescriptorCommand{query::make_descriptor<query::MakeresultsDescriptor>(command)}) {}
CommandNode::CommandNode(SetFieldCommand command)
    : variant(DescriptorCommand{
          query::make_descriptor<query::SetFieldDescriptor>(std::move(command))}) {}
CommandNode::CommandNode(TransactionCommand command)
    : variant(DescriptorCommand{
          query::make_descriptor<query::TransactionDescriptor>(std::move(command))}) {}
CommandNode::CommandNode(UnrollCommand command)
    : variant(
          DescriptorCommand{query::make_descriptor<query::UnrollDescriptor>(std::move(command))}) {}
CommandNode::CommandNode(XyseriesCommand command)
    : variant(DescriptorCommand{
          query::make_descriptor<query::XyseriesDescriptor>(std::move(command))}) {}

}  // namespace lynxdb::spl2
