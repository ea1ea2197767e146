// join and its options. All but `overwrite` and a join without keys become other commands.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "data/event/event_batch.h"
#include "platform/base/suggest.h"
#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/expansion/generated.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"
#include "query/spl2/syntax/pipeline_parser.h"

namespace lynxdb::spl2 {
namespace {

constexpr std::array<std::string_view, 4> kJoinTypes{"inner", "left", "outer", "full"};

class JoinParser {
 public:
  JoinParser(Context& context, std::vector<Command>& commands)
      : context_(context), commands_(commands), start_(context.token_span()) {
    command_.overwrite = context.splunk();
    command_.matches_max = context.splunk() ? 1 : 0;
  }

  bool parse() {
    while (!context_.at_command_end())
      if (!read_part()) return false;
    if (!command_.sub)
      return context_.fail_here("join needs a subsearch in brackets", "join field [ ... ]");
    sub_ = *command_.sub;
    if (!pairs_.empty() && !add_aliases()) return false;
    if (command_.fields.empty()) find_common_fields();
    hint_at_differences();
    if (uses_time_) return add_timed_join();
    if (command_.matches_max > 0 && !command_.fields.empty())
      Rewriter(context_, sub_.commands)
          .add("dedup", DedupCommand{std::exchange(command_.matches_max, 0), command_.fields});
    add_join();
    return true;
  }

 private:
  bool read_part() {
    Cursor& cursor = context_.cursor;
    if (at_option(context_)) return read_option() && (cursor.accept(','), true);
    if (cursor.peek() == '[') {
      if (command_.sub)
        return context_.fail(context_.token_span(), "join accepts only one subsearch");
      const std::vector<std::string> seen = context_.seen_options;
      command_.sub = parse_subsearch(context_);
      context_.seen_options = seen;
      return command_.sub != nullptr;
    }
    if (!aliases_[0].empty() && !aliases_[1].empty() && cursor.accept_keyword("where"))
      return read_pairs();
    if (!command_.fields.empty())
      return context_.fail_here("unexpected text in join", "join field [ ... ]");
    return parse_names(context_, "join", "", command_.fields);
  }

  bool read_option() {
    return parse_option(context_, "join",
                        {{"type", [this](Context&) { return read_type(); }},
                         {"max", &command_.matches_max},
                         {"overwrite", &command_.overwrite},
                         {"usetime", &uses_time_},
                         {"earlier", &is_earlier_},
                         {"left", &aliases_.front()},
                         {"right", &aliases_.back()}});
  }

  bool read_type() {
    const std::optional<OptionValue> value = read_value(context_);
    if (!value) return false;
    const std::string type = to_lower(value->text);
    if (std::ranges::count(kJoinTypes, type) == 0)
      return context_.fail(value->span, fmt::format("unknown join type '{}'", value->text),
                           base::suggest(type, kJoinTypes).value_or("inner, left, outer or full"));
    if (type == "left" || type == "outer") command_.type = JoinCommand::Type::kLeft;
    if (type == "full") command_.type = JoinCommand::Type::kFull;
    return true;
  }

  // L.a = R.b [AND] ...
  bool read_pairs() {
    do {
      std::array<std::string, 2>& pair = pairs_.emplace_back();
      const Span span = context_.token_span();
      if (!read_field(context_, pair[0])) return false;
      if (!context_.cursor.accept('=')) return context_.fail_here("expected '='");
      if (!read_field(context_, pair[1])) return false;
      if (!pair[0].starts_with(aliases_[0] + ".")) std::swap(pair[0], pair[1]);
      if (!pair[0].starts_with(aliases_[0] + ".") || !pair[1].starts_with(aliases_[1] + "."))
        return context_.fail(span, "expected a field of each side",
                             fmt::format("{}.id = {}.id", aliases_[0], aliases_[1]));
      if (!context_.allows_names(pairs_.size())) return false;
      context_.cursor.accept_keyword("and");
    } while (!context_.at_command_end() && context_.cursor.peek() != '[' && !at_option(context_));
    return true;
  }

  // Each side's fields get its alias as a prefix.
  bool add_aliases() {
    for (std::size_t i = 0; i < pairs_.size(); ++i)
      helpers_.push_back(fmt::format("_join_key{}", i));
    command_.fields = helpers_;
    for (std::size_t side = 0; side < 2; ++side) {
      const std::string& alias = aliases_.at(side);
      if (!std::ranges::all_of(alias, is_name_char))
        return context_.fail(start_, fmt::format("invalid alias '{}'", alias), "left=L right=R");
      std::vector<Command>& commands = side == 0 ? commands_ : sub_.commands;
      if (!add_generated(context_, start_, fmt::format("rename * AS {}.*", alias), commands))
        return false;
      Rewriter out(context_, commands);
      for (std::size_t i = 0; i < pairs_.size(); ++i)
        out.eval(helpers_[i], out.field(pairs_[i].at(side)));
    }
    return true;
  }

  Names shared_columns() const {
    Names left = known_columns(commands_).value_or(Names());
    const Names right = known_columns(sub_.commands).value_or(Names());
    std::erase_if(left,
                  [&](const std::string& name) { return std::ranges::count(right, name) == 0; });
    return left;
  }

  // If the text does not show them, the engine finds them in the rows.
  void find_common_fields() {
    command_.fields = shared_columns();
    std::erase_if(command_.fields, [](const std::string& name) {
      return name.starts_with('_') && name != event::kTime;
    });
  }

  void hint_at_differences() {
    if (context_.splunk()) return;
    const auto is_given = [&](std::string_view name) {
      return std::ranges::count(context_.seen_options, name) > 0;
    };
    command_.hints_at_matches = !is_given("max");
    for (const std::string& name : is_given("overwrite") ? Names() : shared_columns())
      if (std::ranges::count(command_.fields, name) == 0)
        context_.hint(start_, fmt::format("both sides of the join have {}, and the left one wins; "
                                          "in Splunk the subsearch does (overwrite=true)",
                                          list_name(name)));
  }

  void add_join() {
    command_.sub = std::make_shared<const Pipeline>(std::move(sub_));
    Rewriter out(context_, commands_);
    out.add("join", command_);
    if (!helpers_.empty() && !uses_time_) out.remove(helpers_);
  }

  // Joins all pairs, and keeps the first ones of each left row whose times are in order.
  bool add_timed_join() {
    if (command_.type != JoinCommand::Type::kInner || command_.fields.empty())
      return context_.fail(
          start_, "usetime=true needs an inner join with a list of fields",
          "append the subsearch, sort by _time and use streamstats last(f) by key");
    const std::uint64_t matches_max = std::exchange(command_.matches_max, 0);
    command_.hints_at_matches = false;
    Rewriter right(context_, sub_.commands);
    right.eval("_right_time", right.field("_time"));
    Rewriter out(context_, commands_);
    out.eval("_left_time", out.field("_time"));
    out.number_rows("_left_row");
    add_join();
    out.where(out.binary(out.field("_right_time"), is_earlier_ ? Op::kLe : Op::kGe,
                         out.field("_left_time")));
    if (matches_max > 0) out.add("dedup", DedupCommand{matches_max, {"_left_row"}});
    helpers_.insert(helpers_.end(), {"_left_time", "_right_time", "_left_row"});
    out.remove(helpers_);
    return true;
  }

  Context& context_;
  std::vector<Command>& commands_;
  Span start_;
  JoinCommand command_;
  Pipeline sub_;
  std::array<std::string, 2> aliases_;  // Left and right.
  std::vector<std::array<std::string, 2>> pairs_;
  Names helpers_;
  bool uses_time_ = false;
  bool is_earlier_ = true;
};

}  // namespace

bool parse_join_command(Context& context, std::string_view, std::vector<Command>& commands) {
  return JoinParser(context, commands).parse();
}

}  // namespace lynxdb::spl2
