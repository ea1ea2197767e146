// convert: an eval for each of its conversions.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/expansion/deferred.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/expressions/splunk_variants.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/globs.h"
#include "query/spl2/syntax/name_patterns.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

class Convert {
 public:
  Convert(Context& context, std::vector<Command>& commands)
      : context_(context), commands_(commands), out_(context, commands) {}

  bool parse() {
    while (!context_.at_command_end() || conversions_.empty())
      if (!(at_option(context_) ? read_format() : read_conversion())) return false;
    Names excluded;
    for (Conversion& each : conversions_) {
      each.columns = matching_columns(context_, commands_, {each.field});
      if (each.function == "none")
        excluded.insert(excluded.end(), each.columns.begin(), each.columns.end());
      if (!context_.allows_names(each.columns.size())) return false;
    }
    for (const Conversion& each : conversions_)
      for (const std::string& name : each.columns)
        if (std::ranges::count(excluded, name) == 0 && !add(each, name)) return false;
    return true;
  }

 private:
  struct Conversion {
    Span span;
    std::string function;
    std::string format;  // Empty if no timeformat= precedes it.
    FieldName field{};
    std::string alias{};
    Names columns{};
  };

  bool read_format() {
    context_.seen_options.clear();
    return parse_option(context_, "convert", {{"timeformat", &format_}});
  }

  bool read_conversion() {
    Cursor& cursor = context_.cursor;
    const std::string_view word = cursor.peek_word();
    Conversion conversion{cursor.span(cursor.position(), cursor.position() + word.size()),
                          to_lower(word), format_};
    cursor.seek(cursor.position() + word.size());
    if (!cursor.accept('(')) return context_.fail_here("expected '('", "convert ctime(field)");
    std::optional<FieldName> name = read_name_pattern(context_);
    if (!name) return false;
    conversion.field = *name;
    if (!cursor.accept(')')) return context_.fail_here("expected ')'");
    if (!context_.at_command_end() && cursor.accept_keyword("as")) {
      if (name = read_name_pattern(context_); !name) return false;
      conversion.alias = name->name;
    }
    cursor.accept(',');
    conversions_.push_back(std::move(conversion));
    return context_.allows_names(conversions_.size());
  }

  bool add(const Conversion& conversion, const std::string& name) {
    ExprPtr value = converted(conversion, out_.field(name));
    if (!value)
      return context_.fail(conversion.span,
                           fmt::format("convert has no function '{}'", conversion.function),
                           "auto, ctime, dur2sec, memk, mktime, mstime, num, rmcomma or rmunit");
    std::string target = conversion.alias.empty() ? name : conversion.alias;
    if (conversion.field.glob && !conversion.alias.empty())
      target = fill_glob(conversion.alias, *match_glob(conversion.field.name, name));
    if (conversion.function != "ctime") {
      out_.eval(target, std::move(value));
      return true;
    }
    if (target == "_time" && !context_.splunk())
      return context_.fail(conversion.span, "_time cannot hold text",
                           "convert ctime(_time) AS time");
    out_.set_text(target, std::move(value));
    return true;
  }

  // Null if there is no such function.
  ExprPtr converted(const Conversion& conversion, const ExprPtr& field) const {
    const std::string& function = conversion.function;
    const std::string& format = conversion.format.empty() ? format_ : conversion.format;
    std::vector<ExprPtr> time = {field, out_.value(format.empty() ? "%m/%d/%Y %H:%M:%S" : format)};
    if (!context_.options.zone.empty()) time.push_back(out_.value(context_.options.zone));
    if (function == "ctime") return out_.call("strftime", std::move(time));
    if (function == "mktime") return epoch_of_text(std::move(time));
    if (function == "rmcomma") return number_in(field, ",", "");
    if (function == "rmunit") return number_in(field, R"(^\s*([-+]?[\d.]+).*)", "$1");
    if (function == "dur2sec" && context_.rules().dur2sec_reads_units())
      return out_.call("coalesce", {seconds_in(field), out_.call("toseconds", {field})});
    if (function == "dur2sec" || function == "mstime") return seconds_in(field);
    if (function == "memk") return kilobytes_in(field);
    if (function != "num" && function != "auto") return nullptr;
    ExprPtr number = out_.call("tonumber", {field});
    if (context_.splunk())
      number =
          out_.call("coalesce", {number, number_in(field, ",", ""), seconds_in(field),
                                 number_in(field, R"(^\s*([-+]?[\d.]+)\s*[a-zA-Z%]+$)", "$1")});
    return function == "num" ? number : out_.call("coalesce", {number, field});
  }

  // `arguments`: those of strptime(), with a literal format.
  ExprPtr epoch_of_text(std::vector<ExprPtr> arguments) const {
    const std::string format = std::get<std::string>(arguments[1]->literal);
    if (const std::string missing = missing_date_format(format);
        context_.splunk() && !missing.empty()) {
      std::vector<ExprPtr> today = arguments;
      today[0] = out_.call("now", {});
      today[1] = out_.value(missing);
      arguments[0] =
          out_.binary(out_.call("strftime", std::move(today)), Op::kConcat, arguments[0]);
      arguments[1] = out_.value(missing + format);
    }
    return out_.call("tonumber", {out_.call("strptime", std::move(arguments))});
  }

  ExprPtr number_in(const ExprPtr& field, const char* regex, std::string replacement) const {
    return out_.call(
        "tonumber",
        {out_.call("replace", {field, out_.value(regex), out_.value(std::move(replacement))})});
  }

  // [D+][[HH:]MM:]SS[.fff]
  ExprPtr seconds_in(const ExprPtr& field) const {
    constexpr const char* kDuration =
        R"(^\s*(?:(\d+)\+)?(?:(?:(\d+):)?(\d+):)?(\d+(?:\.\d+)?)\s*$)";
    ExprPtr sum = number_in(field, kDuration, "${4}");
    int group = 1;
    for (const std::int64_t unit_s : {86'400, 3'600, 60}) {
      const ExprPtr part = number_in(field, kDuration, fmt::format("0${{{}}}", group++));
      sum = out_.binary(sum, Op::kAdd, out_.binary(part, Op::kMul, out_.value(unit_s)));
    }
    return out_.call("case", {out_.call("match", {field, out_.value(kDuration)}), sum});
  }

  ExprPtr kilobytes_in(const ExprPtr& field) const {
    const auto has_unit = [&](const char* regex) {
      return out_.call("match", {field, out_.value(regex)});
    };
    const ExprPtr factor = out_.call("case", {has_unit("(?i)g"), out_.value(1024 * 1024),
                                              has_unit("(?i)m"), out_.value(1024), out_.value(1)});
    return out_.binary(number_in(field, R"((?i)\s*[kmg]b?\s*$)", ""), Op::kMul, factor);
  }

  Context& context_;
  std::vector<Command>& commands_;
  Rewriter out_;
  std::string format_;
  std::vector<Conversion> conversions_;
};

}  // namespace

bool parse_convert_command(Context& context, std::string_view, std::vector<Command>& commands) {
  return Convert(context, commands).parse();
}

}  // namespace lynxdb::spl2
