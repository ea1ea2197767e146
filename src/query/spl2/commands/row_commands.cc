#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/commands/dedup_options.h"
#include "query/spl2/expansion/deferred.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/expressions/expression_parser.h"
#include "query/spl2/flow/flow_clauses.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

// `N`, `limit=N` or, as in a shell, `-n N`; `count` is left alone if neither is there.
bool parse_row_count(Context& context, std::string_view word, std::uint64_t& count) {
  if (context.at_command_end()) return true;
  if (at_option(context)) {
    const Span span = context.token_span();
    if (!read_option_name(context, word, {"limit"})) return false;
    context.hint(span, fmt::format("limit= is not needed: write {} N", word));
  }
  Cursor& cursor = context.cursor;
  if (cursor.peek() == '-' && cursor.at(cursor.position() + 1) == 'n')
    cursor.seek(cursor.position() + 2);
  if (cursor.peek() == '-' && is_digit(cursor.at(cursor.position() + 1))) {
    const std::string_view digits = cursor.word_at(cursor.position() + 1);
    return context.fail(cursor.span(cursor.position(), cursor.position() + 1 + digits.size()),
                        fmt::format("expected a whole number, not '-{}'", digits),
                        fmt::format("{} {}", word, digits));
  }
  return read_count_into(context, count);
}

// The sign in front of a sort key; a space may follow it.
bool accept_sign(Cursor& cursor, bool& descending) {
  const char c = cursor.peek();
  if (c != '-' && c != '+') return false;
  cursor.accept(c);
  descending = c == '-';
  return true;
}

// What a sort needs before and behind it.
struct SortHelpers {
  Rewriter out;
  Names made{};
};

bool compute_sorted_call(Context& context, SortHelpers& helpers, std::string& name) {
  const ExprPtr call =
      parse_call(context, call_name_end(context.cursor, context.cursor.position()));
  if (!call) return false;
  name = helpers.made.emplace_back(fmt::format("_sort_key{}", helpers.made.size()));
  helpers.out.eval(name, call);
  return true;
}

// A field, a call, or Splunk's num(f), auto(f), str(f) and ip(f).
bool parse_sorted_field(Context& context, SortHelpers& helpers, std::string& name) {
  Cursor& cursor = context.cursor;
  const std::string kind = to_lower(cursor.peek_word());
  const std::size_t end = cursor.position() + kind.size();
  if (cursor.at(end) != '(' || (kind != "num" && kind != "auto" && kind != "str" && kind != "ip"))
    return at_scalar_call(context) ? compute_sorted_call(context, helpers, name)
                                   : read_field(context, name);
  cursor.seek(end + 1);
  if (!read_field(context, name)) return false;
  if (!cursor.accept(')')) return context.fail_here("expected ')'");
  if (kind == "num" || kind == "auto") return true;
  Rewriter& out = helpers.out;
  ExprPtr text = out.binary(out.value("_"), Op::kConcat, out.field(name));
  if (kind == "ip") {  // Three digits for each part.
    text = out.call("replace", {text, out.value(R"((\d+))"), out.value("00$1")});
    text = out.call("replace", {text, out.value(R"(0*(\d{3}))"), out.value("$1")});
  }
  name = helpers.made.emplace_back(fmt::format("_sort_key{}", helpers.made.size()));
  out.eval(name, std::move(text));
  return true;
}

bool parse_sort_key(Context& context, SortHelpers& helpers, SortKey& key) {
  Cursor& cursor = context.cursor;
  const std::size_t start = (cursor.skip_space(), cursor.position());
  const bool sign = accept_sign(cursor, key.descending);
  if (!parse_sorted_field(context, helpers, key.field)) return false;
  key.of_levels = context.level_fields.contains(key.field);
  if (!sign && !context.at_command_end() && !context.splunk()) {
    if (cursor.accept_keyword("desc"))
      key.descending = true;
    else
      cursor.accept_keyword("asc");
  }
  key.span = cursor.span_from(start);
  return true;
}

// In Splunk, a final `desc` or `d` reverses all keys. Elsewhere it belongs to its key.
void accept_reversal(Context& context, std::vector<SortKey>& keys) {
  Cursor& cursor = context.cursor;
  const std::size_t start = cursor.position();
  const std::string word = to_lower(cursor.peek_word());
  if (word != "desc" && word != "d" && word != "asc") return;
  cursor.accept_keyword(word);
  const bool is_final = context.at_command_end() || at_option(context);
  if (!is_final &&
      (word == "d" || (cursor.peek() != ',' && !is_space(cursor.at(cursor.position() - 1)))))
    return cursor.seek(start);
  if (word == "asc") return;
  for (SortKey& key : std::span(keys).last(is_final ? keys.size() : 1))
    key.descending = !key.descending;
}

// Splunk's `head (CONDITION)`: the rows before the first one for which it does not hold.
bool parse_head_while(Context& context, std::vector<Command>& commands) {
  Rewriter out(context, commands);
  ExprPtr condition;
  std::optional<std::uint64_t> limit;
  bool keeps_last = false;
  bool null_holds = false;
  while (!context.at_command_end()) {
    if (context.cursor.peek() == '(' && !condition) {
      if (condition = parse_expression(context); !condition) return false;
      continue;
    }
    if (!(at_option(context)
              ? parse_option(context, "head",
                             {{"limit", &limit}, {"keeplast", &keeps_last}, {"null", &null_holds}})
              : read_count_into(context, limit.emplace())))
      return false;
  }
  if (limit || !condition) out.add("head", HeadCommand{limit.value_or(HeadCommand().count)});
  if (!condition) return true;
  const ExprPtr holds = out.call("coalesce", {condition, out.value(null_holds)});
  const ExprPtr fails = out.call("if", {holds, out.value({}), out.value(1)});
  out.add("streamstats", StreamstatsCommand{.current = !keeps_last,
                                            .aggregates = {out.aggregate("sum", fails, "_failed")},
                                            .by = {}});
  out.where(out.call("isnull", {out.field("_failed")}));
  out.remove({"_failed"});
  return true;
}

bool parse_sort_keys(Context& context, std::vector<Command>& commands) {
  SortHelpers helpers{Rewriter(context, commands)};
  std::vector<SortKey> keys;
  Cursor& cursor = context.cursor;
  bool after_comma = false;
  const bool has_lone_minus = cursor.peek() == '-' && is_space(cursor.at(cursor.position() + 1));
  do {
    SortKey key;
    if (context.splunk() && has_lone_minus && !keys.empty() && cursor.peek() != '-' &&
        cursor.peek() != '+')
      return context.fail(context.token_span(), "it is unclear whether the minus covers this key",
                          "give each key its own sign, as in sort -a, -b or sort -a, +b");
    if (!parse_sort_key(context, helpers, key)) return false;
    if (!keys.empty() && !after_comma) context.hint(key.span, "separate sort keys with commas");
    keys.push_back(std::move(key));
    if (!context.allows_names(keys.size())) return false;
    if (context.splunk()) accept_reversal(context, keys);
    after_comma = cursor.accept(',');
  } while (!context.at_command_end() && !at_option(context));
  helpers.out.add("sort", SortCommand{std::move(keys)});
  if (!helpers.made.empty()) helpers.out.remove(helpers.made);
  return true;
}

}  // namespace

bool parse_head_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  std::uint64_t count = 10;
  const std::size_t start = context.cursor.position();
  const auto at_condition = [&] {
    return word == "head" && (context.cursor.peek() == '(' ||
                              (at_option(context) && !context.cursor.next_is("limit")));
  };
  if (!at_condition() && !parse_row_count(context, word, count)) return false;
  if (at_condition()) {
    context.cursor.seek(start);
    context.seen_options.clear();
    return parse_head_while(context, commands);
  }
  if (word == "tail")
    commands.push_back({.node = TailCommand{count}, .name = "tail"});
  else
    commands.push_back({.node = HeadCommand{count}, .name = "head"});
  return true;
}

// `sort 10 -f` is `sort -f | head 10`; 0 means all.
bool parse_sort_command(Context& context, std::string_view, std::vector<Command>& commands) {
  Cursor& cursor = context.cursor;
  std::optional<std::uint64_t> limit;
  if (is_digit(cursor.peek()) && std::ranges::all_of(cursor.peek_word(), is_digit)) {
    const Span span = context.token_span();
    limit = read_count(context);
    if (!limit) return false;
    cursor.accept(',');
    context.hint(span, *limit == 0
                           ? "sort 0 is not needed: sort keeps all rows"
                           : fmt::format("sort {0} is read as sort ... | head {0}", *limit));
  }
  if (context.at_command_end()) return context.fail_here("sort needs a field", "sort -field");
  if (cursor.next_is("by") && is_space(cursor.at(cursor.position() + 2))) {
    if (!context.splunk()) context.hint(context.token_span(), "sort takes its fields without 'by'");
    cursor.accept_keyword("by");
  }
  const auto read_limit = [&] {
    return !at_option(context) || parse_option(context, "sort", {{"limit", &limit}});
  };
  if (!read_limit() || !parse_sort_keys(context, commands) || !read_limit()) return false;
  if (limit.value_or(0) > 0) commands.push_back({.node = HeadCommand{*limit}, .name = "head"});
  return true;
}

bool parse_dedup_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  DedupCommand command;
  if (is_digit(context.cursor.peek()) &&
      !read_count_into(context, command.count, 1, "the number of rows that dedup keeps per key"))
    return false;
  DedupOptions options;
  if (!read_dedup_options(context, options) ||
      !parse_names(context, word, "sortby", command.fields) ||
      !read_dedup_options(context, options))
    return false;
  if (context.cursor.accept_keyword("sortby")) {
    if (context.at_command_end())
      command.fields.emplace_back("sortby");
    else if (!parse_sort_keys(context, commands))
      return false;
  }
  if (!read_dedup_options(context, options)) return false;
  add_dedup(context, std::move(command), options, commands);
  return true;
}

bool parse_uniq_command(Context& context, std::string_view, std::vector<Command>& commands) {
  if (!context.at_command_end())
    return context.fail(context.token_span(), "uniq takes no arguments",
                        "dedup field, or stats count by field");
  constexpr const char* kRow = "_whole_row";
  Rewriter out(context, commands);
  std::vector<ExprPtr> cells;
  for (const std::string& name : input_columns(context, commands))
    if (name != "_id") cells.push_back(out.field(name));
  out.eval(kRow, out.call("json_array", std::move(cells)));
  DedupOptions options;
  options.is_consecutive = true;
  add_dedup(context, {.fields = {kRow}}, options, commands);
  out.remove({kRow});
  return true;
}

bool parse_reverse_command(Context&, std::string_view, std::vector<Command>& commands) {
  commands.push_back({.node = ReverseCommand{}, .name = "reverse"});
  return true;
}

}  // namespace lynxdb::spl2
