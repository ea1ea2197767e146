// Words that stand for unpack_FORMAT, rex or eval, depending on their arguments: parse, json,
// spath, extract and kv (docs/guide/parse.md).
#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "data/formats/formats.h"
#include "platform/base/suggest.h"
#include "query/engine/commands/unpack.h"
#include "query/engine/plan/command_descriptor.h"
#include "query/expression/nodes/json_path.h"
#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/expressions/expression_parser.h"
#include "query/spl2/expressions/regex_scan.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::query {
namespace {

void rename_group(std::string& regex, const std::string& group, const std::string& opening) {
  for (const std::string& written : {"(?P<" + group + ">", "(?<" + group + ">"})
    if (const std::size_t at = regex.find(written); at != std::string::npos)
      regex.replace(at, written.size(), opening);
}

// With modifiers, rex fills temporary fields, which eval then merges into the wanted ones.
bool add_regex_parse(spl2::Context& context, spl2::RexCommand rex, const UnpackOptions& modifiers,
                     std::vector<spl2::Command>& commands) {
  if (!check_regex(context, rex.regex, rex.regex_span)) return false;
  spl2::Rewriter out(context, commands);
  const spl2::Names groups = spl2::scan_regex(rex.regex).groups;
  if (groups.empty())
    return context.fail(rex.regex_span, "the regex needs a named group", "(?<name>...)");
  for (const std::string& name : modifiers.fields)
    if (std::ranges::count(groups, name) == 0)
      return context.fail(rex.regex_span, fmt::format("the regex has no group '{}'", name));
  const bool is_direct = modifiers.prefix.empty() && !modifiers.keep_original;
  spl2::EvalCommand merge;
  for (const std::string& group : groups) {
    if (!modifiers.fields.empty() && std::ranges::count(modifiers.fields, group) == 0) {
      rename_group(rex.regex, group, "(?:");
      continue;
    }
    rex.groups.push_back(is_direct ? group : "_parsed_" + group);
    if (is_direct) continue;
    rename_group(rex.regex, group, "(?P<" + rex.groups.back() + ">");
    const std::string target = modifiers.prefix + group;
    std::vector<spl2::ExprPtr> choices{out.field(rex.groups.back()), out.field(target)};
    if (modifiers.keep_original) std::ranges::reverse(choices);
    merge.assignments.push_back({target, out.call("coalesce", std::move(choices)), out.span()});
  }
  rex.field = modifiers.field;
  out.add("rex", rex);
  if (is_direct) return true;
  out.add("eval", std::move(merge));
  out.remove(rex.groups);
  return true;
}

spl2::Failure fail_unknown_format(spl2::Context& context, spl2::Span span, std::string_view name) {
  std::vector<std::string_view> names{"regex"};
  for (const formats::Format& format : formats::all_formats()) names.push_back(format.name);
  return context.fail(span, fmt::format("unknown format '{}'", name),
                      base::suggest(name, names).value_or("parse regex(f, \"(?<name>...)\")"));
}

// `a.b[0].c`, which is not a field name.
bool read_json_path(spl2::Context& context, std::string& path) {
  spl2::Cursor& cursor = context.cursor;
  if (!spl2::is_name_start(cursor.peek()) && cursor.peek() != '[') return read_field(context, path);
  std::size_t end = cursor.position();
  for (bool is_in_index = false;; ++end) {
    const char c = cursor.at(end);
    if (c == '[' || (c == ']' && is_in_index))
      is_in_index = c == '[';
    else if (!spl2::is_name_char(c) && c != '.' && c != '-' && c != '@' &&
             (c != '*' || !is_in_index))
      break;
  }
  path = cursor.text().substr(cursor.position(), end - cursor.position());
  cursor.seek(end);
  return true;
}

bool parse_format_call(spl2::Context& context, std::string_view word,
                       std::vector<spl2::Command>& commands) {
  spl2::Cursor& cursor = context.cursor;
  const std::size_t start = cursor.position() - word.size();
  UnpackOptions command{.format = std::string(word)};
  const bool takes_text = word == "regex" || word == "pattern";
  std::optional<spl2::OptionValue> text;
  if (cursor.accept('(')) {
    const bool names_field = cursor.peek() != ')' && !(takes_text && cursor.peek() == '"');
    if (names_field && !read_field(context, command.field)) return false;
    if (takes_text && names_field && !cursor.accept(','))
      return context.fail_here("expected ','", fmt::format("parse {}(f, \"...\")", word));
    if (takes_text) text = read_value(context);
    if (takes_text && !text) return false;
    if (!cursor.accept(')')) return context.fail_here("expected ')'");
  }
  if (word == "regex" && !text)
    return context.fail_here("expected '('", R"re(parse regex(message, "id=(?<id>\d+)"))re");
  if (word == "pattern" && text) {
    command.options.emplace_back("pattern", text->text);
    context.seen_options.emplace_back("pattern");
  }
  if (!read_unpack_modifiers(context, "parse", command)) return false;
  if (word != "regex")
    return append_checked_unpack(context, cursor.span_from(start), std::move(command), commands);
  spl2::RexCommand rex{.regex = text->text, .regex_span = text->span, .rules = context.rules()};
  return add_regex_parse(context, std::move(rex), command, commands);
}

// In the short form `FORMAT(f)`, `word` is the format.
bool parse_parse_command(spl2::Context& context, std::string_view word,
                         std::vector<spl2::Command>& commands) {
  if (word != "parse") return parse_format_call(context, word, commands);
  spl2::Cursor& cursor = context.cursor;
  const std::string format = spl2::to_lower(cursor.peek_word());
  if (format.empty()) return context.fail_here("expected a format", "parse json(message)");
  if (format != "regex" && formats::find_format(format) == nullptr)
    return fail_unknown_format(context, context.token_span(), format);
  cursor.seek(cursor.position() + format.size());
  return parse_format_call(context, format, commands);
}

bool parse_json_command(spl2::Context& context, std::string_view word,
                        std::vector<spl2::Command>& commands) {
  spl2::Rewriter out(context, commands);
  UnpackOptions command{.format = "json"};
  if (at_option(context) &&
      !parse_option(context, word, {{"field", spl2::into(command.field, spl2::read_field)}}))
    return false;
  if (context.at_command_end())
    return append_checked_unpack(context, out.span(), command, commands);
  spl2::EvalCommand eval;
  do {
    std::string path;
    if (!read_json_path(context, path)) return false;
    std::string name = path;
    if (!parse_alias(context, name) || !context.allows_names(eval.assignments.size() + 1))
      return false;
    eval.assignments.push_back(
        {name, out.call("json_extract", {out.field(command.field), out.value(path)}), out.span()});
  } while (context.cursor.accept(','));
  // A result that replaces the source comes last, so that the other paths still see the JSON.
  auto& all = eval.assignments;
  const auto source = std::ranges::find(all, command.field, &spl2::EvalCommand::Assignment::field);
  if (source != all.end()) std::rotate(source, source + 1, all.end());
  out.add("eval", std::move(eval));
  return true;
}

bool parse_spath_command(spl2::Context& context, std::string_view word,
                         std::vector<spl2::Command>& commands) {
  spl2::Rewriter out(context, commands);
  std::string input = "_raw";
  std::string output;
  std::string path;
  const std::initializer_list<spl2::Option> known = {
      {"input", spl2::into(input, spl2::read_field)},
      {"output", spl2::into(output, spl2::read_field)},
      {"path", &path}};
  while (!context.at_command_end() && (path.empty() || at_option(context))) {
    if (!(at_option(context) ? parse_option(context, word, known) : read_text(context, path)))
      return false;
    context.cursor.accept(',');
  }
  if (path.empty() && context.splunk()) {
    const spl2::ExprPtr is_xml =
        out.call("match", {out.field(input), out.value(R"(^\s*<[?A-Za-z].*>)")});
    out.where(out.call("assert", {out.binary(is_xml, spl2::Op::kEq, out.value(false)),
                                  out.value("spath needs a path to read XML")}));
  }
  const bool has_attribute = path.find("{@") != std::string::npos;
  if (path.empty() && input == "_raw" && !context.made_fields.contains(input)) {
    context.hint(
        out.span(),
        "spath is not needed: the members of JSON events are fields already; XML needs a path");
  } else if (path.empty()) {
    append_unpack(context, {.format = "json", .field = input}, commands);
  } else {
    const std::string& target = output.empty() ? path : output;
    spl2::ExprPtr value =
        context.splunk() || has_attribute
            ? out.call("spath", {out.field(input), out.value(path)})
            : out.call("json_extract", {out.field(input), out.value(spath_as_json_path(path))});
    // Splunk leaves the field alone where the path is missing.
    if (context.splunk()) value = out.call("coalesce", {value, out.field(target)});
    out.eval(target, std::move(value));
  }
  return true;
}

bool parse_extract_command(spl2::Context& context, std::string_view word,
                           std::vector<spl2::Command>& commands) {
  if (!context.at_command_end() && !at_option(context)) {
    if (word == "extract" && !context.splunk())
      return parse_fields_command(context, word, commands);
    return context.fail(context.token_span(), "named extractions are not supported",
                        "rex, or an unpack_* command");
  }
  spl2::Rewriter out(context, commands);
  UnpackOptions command{.format = "kv"};
  while (at_option(context)) {
    const auto name = read_option_name(context, word,
                                       {"pairdelim", "kvdelim", "auto", "clean_keys", "limit",
                                        "maxchars", "mv_add", "reload", "segment"});
    std::string value;
    if (!name || !read_text(context, value)) return false;
    if (name->ends_with("delim")) command.options.emplace_back(*name, value);
    const bool is_off = value == "0" || value.starts_with('f') || value.starts_with('F');
    if (*name == "mv_add" && !is_off &&
        !context.allows_difference(out.span(), "extract ignores mv_add", "use rex max_match=0"))
      return false;
    context.cursor.accept(',');
  }
  append_unpack(context, std::move(command), commands);
  return true;
}

}  // namespace

extern constexpr CommandWords kParseWords = {
    {"parse", parse_parse_command, false, "FORMAT(f) [as prefix] [extract (a, ...)] [if_missing]",
     "json(a)", "extracts the fields of a log format, a regex or a pattern"},
    {"json", parse_json_command, false, "[field=f] [PATH [AS g], ...]", "field=a",
     "extracts all members of JSON text, or those at the paths"},
};

extern constexpr CommandWords kExtractWords = {
    {"extract", parse_extract_command, false, "[pairdelim=\";\"] [kvdelim=\":\"]", "a",
     "extracts key-value pairs; with field names, alias of fields"},
    {"kv", parse_extract_command, false, "[pairdelim=\";\"] [kvdelim=\":\"]", "",
     "extracts key-value pairs from _raw"},
};

extern constexpr CommandWords kSpathWords = {
    {"spath", parse_spath_command, false, "[input=f] [output=g] PATH", "output=c a",
     "extracts a value from JSON text"},
};

}  // namespace lynxdb::query
