#include "query/spl2/commands/unpack_commands.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "data/formats/formats.h"
#include "platform/base/suggest.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/expressions/expression_parser.h"
#include "query/spl2/expressions/regex_scan.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

constexpr std::string_view kUnpackPrefix = "unpack_";

// `a, b` or `(a, b)`.
bool read_unpacked_names(Context& context, std::vector<std::string>& names) {
  const bool has_parentheses = context.cursor.accept('(');
  do {
    if (!read_field(context, names.emplace_back()) || !context.allows_names(names.size()))
      return false;
  } while (context.cursor.accept(','));
  return !has_parentheses || context.cursor.accept(')') || context.fail_here("expected ',' or ')'");
}

bool read_unpack_option(Context& context, std::string_view word, UnpackCommand& command) {
  const Span span = context.token_span();
  const std::optional<std::string> name =
      read_option_name(context, word,
                       {"field", "fields", "prefix", "keep_original", "tz", "delim", "assign",
                        "quote", "pairdelim", "kvdelim", "header", "pattern"});
  if (!name) return false;
  if (*name == "field") return read_field(context, command.field);
  if (*name == "fields") return read_unpacked_names(context, command.fields);
  if (*name == "prefix") return read_text(context, command.prefix);
  if (*name == "keep_original") return read_bool(context, command.keep_original);
  if (*name == "tz") return read_zone(context, command.zone);
  const formats::Format* format = formats::find_format(command.format);
  if (format == nullptr || std::ranges::count(format->options, *name) == 0)
    return context.fail(span, fmt::format("{} has no option '{}'", command.format, *name));
  return read_text(context, command.options.emplace_back(*name, "").second);
}

// The options and Flow's words for them, in any order.
bool read_unpack_modifiers(Context& context, std::string_view word, UnpackCommand& command) {
  Cursor& cursor = context.cursor;
  while (!context.at_command_end()) {
    bool is_read = true;
    if (at_option(context)) {
      is_read = read_unpack_option(context, word, command);
    } else if (cursor.accept_keyword("from")) {
      is_read = read_field(context, command.field);
    } else if (cursor.accept_keyword("fields") || cursor.accept_keyword("extract")) {
      is_read = read_unpacked_names(context, command.fields);
    } else if (cursor.accept_keyword("as")) {
      is_read = read_field(context, command.prefix);
      command.prefix += '.';
    } else if (cursor.accept_keyword("keep_original") || cursor.accept_keyword("if_missing")) {
      command.keep_original = true;
    } else {
      return context.fail_here("expected an option",
                               fmt::format("unpack_{} field=message prefix=p.", command.format));
    }
    if (!is_read) return false;
  }
  return true;
}

bool add_unpack(Context& context, Span span, UnpackCommand command,
                std::vector<Command>& commands) {
  if (const auto parser = formats::make_parser(command.format, command.options); !parser)
    return context.fail(span, parser.error().message, parser.error().suggestion);
  if (command.zone.empty()) command.zone = context.options.log_zone;
  context.needs = std::max(context.needs, base::FeatureLevel::kShipperEvents);
  std::string name = std::string(kUnpackPrefix) + command.format;
  commands.push_back({.node = std::move(command), .name = std::move(name)});
  return true;
}

void rename_group(std::string& regex, const std::string& group, const std::string& opening) {
  for (const std::string& written : {"(?P<" + group + ">", "(?<" + group + ">"})
    if (const std::size_t at = regex.find(written); at != std::string::npos)
      regex.replace(at, written.size(), opening);
}

// With modifiers, rex fills temporary fields, which eval then merges into the wanted ones.
bool add_regex_parse(Context& context, RexCommand rex, const UnpackCommand& modifiers,
                     std::vector<Command>& commands) {
  if (!check_regex(context, rex.regex, rex.regex_span)) return false;
  Rewriter out(context, commands);
  const Names groups = scan_regex(rex.regex).groups;
  if (groups.empty())
    return context.fail(rex.regex_span, "the regex needs a named group", "(?<name>...)");
  for (const std::string& name : modifiers.fields)
    if (std::ranges::count(groups, name) == 0)
      return context.fail(rex.regex_span, fmt::format("the regex has no group '{}'", name));
  const bool is_direct = modifiers.prefix.empty() && !modifiers.keep_original;
  EvalCommand merge;
  for (const std::string& group : groups) {
    if (!modifiers.fields.empty() && std::ranges::count(modifiers.fields, group) == 0) {
      rename_group(rex.regex, group, "(?:");
      continue;
    }
    rex.groups.push_back(is_direct ? group : "_parsed_" + group);
    if (is_direct) continue;
    rename_group(rex.regex, group, "(?P<" + rex.groups.back() + ">");
    const std::string target = modifiers.prefix + group;
    std::vector<ExprPtr> choices{out.field(rex.groups.back()), out.field(target)};
    if (modifiers.keep_original) std::ranges::reverse(choices);
    merge.assignments.push_back({target, out.call("coalesce", std::move(choices)), out.span()});
  }
  rex.field = modifiers.field;
  rex.ascii_words = has_ascii_words(context);
  out.add("rex", rex);
  if (is_direct) return true;
  out.add("eval", std::move(merge));
  out.remove(rex.groups);
  return true;
}

Failure fail_unknown_format(Context& context, Span span, std::string_view name) {
  std::vector<std::string_view> names{"regex"};
  for (const formats::Format& format : formats::all_formats()) names.push_back(format.name);
  return context.fail(span, fmt::format("unknown format '{}'", name),
                      base::suggest(name, names).value_or("parse regex(f, \"(?<name>...)\")"));
}

// `a.b[0].c`, which is not a field name.
bool read_json_path(Context& context, std::string& path) {
  Cursor& cursor = context.cursor;
  if (!is_name_start(cursor.peek()) && cursor.peek() != '[') return read_field(context, path);
  std::size_t end = cursor.position();
  for (bool is_in_index = false;; ++end) {
    const char c = cursor.at(end);
    if (c == '[' || (c == ']' && is_in_index))
      is_in_index = c == '[';
    else if (!is_name_char(c) && c != '.' && c != '-' && c != '@' && (c != '*' || !is_in_index))
      break;
  }
  path = cursor.text().substr(cursor.position(), end - cursor.position());
  cursor.seek(end);
  return true;
}

}  // namespace

bool parse_unpack_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  const std::size_t start = context.cursor.position() - word.size();
  UnpackCommand command{.format = std::string(word.substr(kUnpackPrefix.size()))};
  return read_unpack_modifiers(context, word, command) &&
         add_unpack(context, context.cursor.span_from(start), std::move(command), commands);
}

bool at_format_call(const Context& context, std::string_view word) {
  return context.cursor.at(context.cursor.position()) == '(' &&
         (word == "regex" || formats::find_format(word) != nullptr);
}

bool parse_format_call(Context& context, std::string_view word, std::vector<Command>& commands) {
  Cursor& cursor = context.cursor;
  const std::size_t start = cursor.position() - word.size();
  UnpackCommand command{.format = std::string(word)};
  const bool takes_text = word == "regex" || word == "pattern";
  std::optional<OptionValue> text;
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
    return add_unpack(context, cursor.span_from(start), std::move(command), commands);
  RexCommand rex;
  rex.regex = text->text;
  rex.regex_span = text->span;
  return add_regex_parse(context, std::move(rex), command, commands);
}

bool parse_parse_command(Context& context, std::string_view /*word*/,
                         std::vector<Command>& commands) {
  Cursor& cursor = context.cursor;
  const std::string format = to_lower(cursor.peek_word());
  if (format.empty()) return context.fail_here("expected a format", "parse json(message)");
  if (format != "regex" && formats::find_format(format) == nullptr)
    return fail_unknown_format(context, context.token_span(), format);
  cursor.seek(cursor.position() + format.size());
  return parse_format_call(context, format, commands);
}

bool parse_json_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  Rewriter out(context, commands);
  UnpackCommand command{.format = "json"};
  if (at_option(context) &&
      !(read_option_name(context, word, {"field"}) && read_field(context, command.field)))
    return false;
  if (context.at_command_end()) return add_unpack(context, out.span(), command, commands);
  EvalCommand eval;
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
  const auto source = std::ranges::find(all, command.field, &EvalCommand::Assignment::field);
  if (source != all.end()) std::rotate(source, source + 1, all.end());
  out.add("eval", std::move(eval));
  return true;
}

bool parse_pack_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  Cursor& cursor = context.cursor;
  PackCommand command;
  if (!cursor.next_is("into") && !parse_field_list(context, true, "into", command.fields))
    return false;
  if (!cursor.accept_keyword("into"))
    return context.fail_here("expected 'into'", fmt::format("{} a, b into packed", word));
  if (!read_field(context, command.target)) return false;
  context.needs = std::max(context.needs, base::FeatureLevel::kShipperEvents);
  commands.push_back({.node = std::move(command), .name = "pack_json"});
  return true;
}

}  // namespace lynxdb::spl2
