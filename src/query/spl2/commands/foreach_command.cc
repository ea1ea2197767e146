// foreach: repeats a template of commands for each field, or for each element of a list.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/expansion/deferred.h"
#include "query/spl2/expansion/generated.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/globs.h"
#include "query/spl2/syntax/name_patterns.h"
#include "query/spl2/syntax/option_parser.h"
#include "query/spl2/traits.h"

namespace lynxdb::spl2 {
namespace {

class Foreach {
 public:
  Foreach(Context& context, std::vector<Command>& commands)
      : context_(context), commands_(commands), dialect_(context.dialect) {}

  bool parse() {
    while (context_.cursor.peek() != '[' && !context_.at_command_end())
      if (!(at_option(context_) ? read_option() : read_name_patterns(context_, "", fields_)))
        return false;
    if (fields_.empty() || context_.at_command_end())
      return context_.fail_here("foreach needs fields and a template in brackets",
                                "foreach a* [eval <<FIELD>> = '<<FIELD>>' * 2]");
    const std::size_t start = context_.cursor.position();
    const std::optional<std::string_view> text = read_bracketed(context_);
    if (!text) return false;
    place_ = context_.cursor.span_from(start);
    template_ = text->substr(Cursor(*text).after_space(0));
    if (template_.starts_with('|')) template_.remove_prefix(1);
    return mode_ == "multifield" ? repeat_for_fields() : repeat_for_elements();
  }

 private:
  static constexpr const char* kItems = "_foreach_items";
  static constexpr const char* kItem = "_foreach_item";

  bool read_option() {
    const std::optional<std::string> name =
        read_option_name(context_, "foreach",
                         {"mode", "fieldstr", "matchstr", "matchseg1", "matchseg2", "matchseg3",
                          "itemstr", "iterstr"});
    if (!name) return false;
    const std::optional<OptionValue> value = read_value(context_);
    if (!value) return false;
    if (value->text.empty()) return context_.fail(value->span, *name + " cannot be empty");
    if (*name != "mode") {
      tokens_[*name] = value->text;
      return true;
    }
    mode_ = to_lower(value->text);
    if (mode_ == "multifield" || mode_ == "multivalue" || mode_ == "json_array" ||
        mode_ == "auto_collections")
      return true;
    return context_.fail(value->span, fmt::format("unknown mode '{}'", value->text),
                         "multifield, multivalue or json_array");
  }

  std::string instance_for(const std::string& name) {
    Names segments;
    for (const FieldName& pattern : fields_) {
      std::optional<Names> found = pattern.glob ? match_glob(pattern.name, name) : std::nullopt;
      if (found && segments.empty()) segments = *std::move(found);
    }
    std::vector<Substitution> substitutions{
        {tokens_["fieldstr"], name},
        {tokens_["matchstr"], fmt::format("{}", fmt::join(segments, ""))}};
    segments.resize(3);
    for (std::size_t i = 0; i < segments.size(); ++i)
      substitutions.push_back({tokens_[fmt::format("matchseg{}", i + 1)], segments[i]});
    return substitute(template_, substitutions, SubstituteAs::kNames);
  }

  bool repeat_for_fields() {
    const Names names = matching_columns(context_, commands_, fields_);
    if (!context_.allows_names(names.size())) return false;
    std::string text;
    for (const std::string& name : names) {
      text += "| " + instance_for(name) + "\n";
      if (text.size() > 8 * context_.options.query_bytes_max) break;  // add_generated refuses it.
    }
    const std::size_t first = commands_.size();
    if (!text.empty() && !add_generated(context_, place_, text, commands_, dialect_)) return false;
    for (std::size_t i = first; i < commands_.size(); ++i)
      if (!check_repeatable(commands_[i])) return false;
    return true;
  }

  // Which indexes a query reads and what it writes must not depend on field names in the data.
  bool check_repeatable(const Command& command) {
    if (std::holds_alternative<DeferredCommand>(command.node) ||
        (!traits_of(command).writes() && subsearches_of(command).empty()))
      return true;
    return context_.fail(place_, fmt::format("foreach cannot repeat {}", command.name),
                         "commands such as eval, rename or rex");
  }

  // The list is first copied to a column of its own, whose longest value the engine measures.
  bool repeat_for_elements() {
    if (fields_.size() > 1 || fields_.front().glob)
      return context_.fail(fields_.back().span, fmt::format("mode={} accepts one field", mode_));
    if (fields_.front().name == kItems) return unroll_elements();
    const std::string field = expression_name(fields_.front().name);
    const std::string array = fmt::format("json_extract({}, \"[*]\")", field);
    const std::string items = mode_ == "multivalue" ? field
                              : mode_ == "json_array"
                                  ? array
                                  : fmt::format("coalesce({}, {})", array, field);
    return add_generated(
        context_, place_,
        fmt::format("eval {0} = {1} | {2}foreach mode=multivalue itemstr={3} iterstr={4} "
                    "{0} [{5}\n] | fields - {0}, {6}",
                    kItems, items, context_.splunk() ? "splunk " : "",
                    in_quotes(tokens_["itemstr"]), in_quotes(tokens_["iterstr"]), template_, kItem),
        commands_);
  }

  bool unroll_elements() {
    const InputFacts& facts = input_facts(context_, {.columns = true});
    const auto longest = facts.longest_lists.find(kItems);
    const std::size_t count = longest == facts.longest_lists.end() ? 1 : longest->second;
    if (count > context_.options.names_max)
      return context_.fail(
          place_,
          fmt::format("foreach accepts lists of up to {} elements", context_.options.names_max),
          "mvmap(), or mvexpand and stats");
    for (std::size_t i = 0; i < count; ++i)
      if (!add_element(i)) return false;
    return true;
  }

  bool add_element(std::size_t index) {
    std::vector<Command> parsed;
    const std::string text = substitute(
        template_, {{tokens_["itemstr"], kItem}, {tokens_["iterstr"], std::to_string(index)}},
        SubstituteAs::kNames);
    if (!add_generated(context_, place_, text, parsed, dialect_)) return false;
    const auto* eval = parsed.size() == 1 ? std::get_if<EvalCommand>(&parsed[0].node) : nullptr;
    if (eval == nullptr || !parsed[0].inner.empty())
      return context_.fail(place_, "foreach repeats only eval for the elements");
    Rewriter out(context_, commands_);
    out.eval(kItem,
             out.call("mvindex", {out.field(kItems), out.value(static_cast<std::int64_t>(index))}));
    const ExprPtr is_past_end = out.call("isnull", {out.field(kItem)});
    for (const auto& each : eval->assignments)
      out.eval(each.field, out.call("if", {is_past_end, out.field(each.field), each.expr}));
    return true;
  }

  Context& context_;
  std::vector<Command>& commands_;
  const Dialect dialect_;
  std::string mode_ = "multifield";
  std::vector<FieldName> fields_;
  std::string_view template_;
  Span place_;
  std::map<std::string, std::string> tokens_{
      {"fieldstr", "<<FIELD>>"},      {"matchstr", "<<MATCHSTR>>"},
      {"matchseg1", "<<MATCHSEG1>>"}, {"matchseg2", "<<MATCHSEG2>>"},
      {"matchseg3", "<<MATCHSEG3>>"}, {"itemstr", "<<ITEM>>"},
      {"iterstr", "<<ITER>>"}};
};

}  // namespace

bool parse_foreach_command(Context& context, std::string_view, std::vector<Command>& commands) {
  return Foreach(context, commands).parse();
}

}  // namespace lynxdb::spl2
