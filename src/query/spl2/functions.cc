#include "query/spl2/functions.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <span>

#include "query/spl2/expressions/splunk_variants.h"
#include "query/spl2/parser.h"
#include "query/spl2/syntax/ascii_case.h"

namespace lynxdb::spl2 {
namespace {

using enum Signature::Check;
constexpr std::size_t kAny = Signature::kAny;

constexpr std::array kFunctions{
    // Conditions and types.
    Signature{"if", 3, 3},
    Signature{"case", 2, kAny},
    Signature{"coalesce", 1, kAny},
    Signature{"nullif", 2, 2},
    Signature{"in", 2, kAny},
    Signature{"validate", 2, kAny},
    Signature{"searchmatch", 1, 1},
    Signature{"null", 0, 0},
    Signature{"isnull", 1, 1},
    Signature{"isnotnull", 1, 1},
    Signature{"tonumber", 1, 2, kBase, 1},
    Signature{"tostring", 1, 2},
    Signature{"tobool", 1, 1},
    Signature{"isnum", 1, 1},
    Signature{"isint", 1, 1},
    Signature{"isstr", 1, 1},
    Signature{"isbool", 1, 1},
    Signature{"ismv", 1, 1},
    Signature{"typeof", 1, 1},
    // Text.
    Signature{"lower", 1, 1},
    Signature{"upper", 1, 1},
    Signature{"template", 1, 1},
    Signature{"haspattern", 2, 2},
    Signature{"trim", 1, 2},
    Signature{"ltrim", 1, 2},
    Signature{"rtrim", 1, 2},
    Signature{"len", 1, 1},
    Signature{"substr", 2, 3},
    Signature{"replace", 3, 3, kRegex, 1},
    Signature{"match", 2, 2, kRegex, 1},
    Signature{"like", 2, 2},
    Signature{"ilike", 2, 2},
    Signature{"startswith", 2, 2},
    Signature{"endswith", 2, 2},
    Signature{"contains", 2, 2},
    Signature{"split", 2, 2},
    // Numbers.
    Signature{"abs", 1, 1},
    Signature{"ceil", 1, 1},
    Signature{"ceiling", 1, 1},
    Signature{"floor", 1, 1},
    Signature{"sqrt", 1, 1},
    Signature{"exp", 1, 1},
    Signature{"ln", 1, 1},
    Signature{"log", 1, 2},
    Signature{"pow", 2, 2},
    Signature{"round", 1, 2},
    Signature{"max", 1, kAny},
    Signature{"min", 1, kAny},
    Signature{"sum", 1, kAny},
    Signature{"avg", 1, kAny},
    Signature{"exact", 1, 1},
    // Time and addresses.
    Signature{"now", 0, 0},
    Signature{"time", 0, 0},
    Signature{"strftime", 2, 3},
    Signature{"strptime", 2, 3},
    Signature{"time_bucket", 2, 3, kSpan, 1},
    Signature{"relative_time", 2, 2},
    Signature{"cidrmatch", 2, 2},
    // Lists.
    Signature{"mvcount", 1, 1},
    Signature{"mvjoin", 2, 2},
    Signature{"mvdedup", 1, 1},
    Signature{"mvappend", 1, kAny},
    Signature{"mvindex", 2, 3},
    Signature{"mvsort", 1, 1},
    Signature{"mvfilter", 1, 1},
    Signature{"mvfind", 2, 2, kRegex, 1},
    // JSON text.
    Signature{"json_extract", 1, kAny},
    Signature{"json_valid", 1, 1},
    Signature{"json_keys", 1, 2},
    Signature{"json_array_length", 1, 2},
    Signature{"json_type", 1, 2},
    Signature{"json_object", 0, kAny},
    Signature{"json_array", 0, kAny},
    Signature{"json_set", 3, kAny},
    Signature{"json_delete", 2, kAny},
    Signature{"json_remove", 2, 2},
    Signature{"json_merge", 2, 2},
    Signature{"printf", 1, kAny},
    Signature{"urldecode", 1, 1},
    Signature{"urlencode", 1, 1},
    Signature{"sed", 2, 2},
    Signature{"md5", 1, 1},
    Signature{"sha1", 1, 1},
    Signature{"sha256", 1, 1},
    Signature{"sha512", 1, 1},
    Signature{"mvmap", 2, 2},
    Signature{"mvconcat", 2, 2},
    Signature{"sortkey", 1, 1},
    Signature{"mvzip", 2, 3},
    Signature{"mvrange", 2, 3},
    Signature{"mvreverse", 1, 1},
    Signature{"ipmask", 2, 2},
    Signature{"random", 0, 0},
    Signature{"pi", 0, 0},
    Signature{"sin", 1, 1},
    Signature{"cos", 1, 1},
    Signature{"tan", 1, 1},
    Signature{"asin", 1, 1},
    Signature{"acos", 1, 1},
    Signature{"atan", 1, 1},
    Signature{"sinh", 1, 1},
    Signature{"cosh", 1, 1},
    Signature{"tanh", 1, 1},
    Signature{"asinh", 1, 1},
    Signature{"acosh", 1, 1},
    Signature{"atanh", 1, 1},
    Signature{"atan2", 2, 2},
    Signature{"hypot", 2, 2},
    Signature{"bit_and", 2, kAny},
    Signature{"bit_or", 2, kAny},
    Signature{"bit_xor", 2, kAny},
    Signature{"bit_not", 1, 2},
    Signature{"bit_shift_left", 2, 2},
    Signature{"bit_shift_right", 2, 2},
    Signature{"toint", 1, 2, kBase, 1},
    Signature{"todouble", 1, 2, kBase, 1},
    Signature{"isnumeric", 1, 1},
    Signature{"isdouble", 1, 1},
    Signature{"isarray", 1, 1},
    Signature{"isobject", 1, 1},
    Signature{"json", 1, 1},
    Signature{"json_entries", 1, 1},
    Signature{"spath", 2, 2},
    Signature{"json_array_to_mv", 1, 2},
    Signature{"mv_to_json_array", 1, 2},
    Signature{"json_extract_exact", 1, kAny},
    Signature{"json_has_key_exact", 2, 2},
    Signature{"json_set_exact", 3, kAny},
    Signature{"json_append", 3, kAny},
    Signature{"json_extend", 3, kAny},
    Signature{"toseconds", 1, 1},
    Signature{"tobytes", 1, 1},
    Signature{"assert", 2, 2, kNone, 0, base::FeatureLevel::kLevel11},
    Signature{"base64encode", 1, 1, kNone, 0, base::FeatureLevel::kLevel11},
    Signature{"base64decode", 1, 1, kNone, 0, base::FeatureLevel::kLevel11},
    Signature{"base64_encode", 1, 1, kNone, 0, base::FeatureLevel::kLevel11},
    Signature{"base64_decode", 1, 1, kNone, 0, base::FeatureLevel::kLevel11},
};

constexpr std::array<std::string_view, 19> kAggregates{
    "count",          "sum",        "avg",    "mean",     "min",    "max", "dc",
    "distinct_count", "values",     "list",   "stdev",    "stdevp", "var", "varp",
    "perc",           "percentile", "median", "earliest", "latest"};
constexpr std::array<std::string_view, 13> kMoreAggregates{
    "first",       "last", "mode",       "range",      "sumsq",    "estdc",  "earliest_time",
    "latest_time", "rate", "per_second", "per_minute", "per_hour", "per_day"};

struct Missing {
  std::string_view name;
  std::string_view suggestion;  // Of another dialect. Empty: part of the language, but not built.
};

constexpr std::array kMissingFunctions{
    Missing{"sigfig", "round(x, digits)"},
    Missing{"lookup", "the lookup command"},
    Missing{"tomv", "json_array_to_mv(text) or split(text, delimiter)"},
    Missing{"toarray", "mv_to_json_array(list)"},
    Missing{"toobject", "json(text)"},
    Missing{"concat", "a . b"},
    Missing{"length", "len(text)"},
    Missing{"strlen", "len(text)"},
    Missing{"substring", "substr(text, start, length)"},
    Missing{"prefix", "the field's name, since key=value pairs are fields already"},
    Missing{"nvl", "coalesce(a, b)"},
    Missing{"regexp_match", "match(text, regex)"},
    Missing{"eval", "write the expression itself"},
    Missing{"date_trunc", "time_bucket(_time, \"1h\")"},
    Missing{"date_format", "strftime(_time, \"%F\")"},
};

constexpr std::array kMissingAggregates{
    Missing{"estdc_error", "dc(field), which is exact up to a million values"},
    Missing{"rate_avg", "stats rate(field) AS r by series | stats avg(r)"},
    Missing{"rate_sum", "stats rate(field) AS r by series | stats sum(r)"},
    Missing{"variance", "var(field)"},
    Missing{"stddev", "stdev(field)"},
    Missing{"average", "avg(field)"},
};

std::optional<Replacement> find_missing(std::span<const Missing> table, std::string_view kind,
                                        std::string_view name) {
  for (const Missing& missing : table) {
    if (missing.name != name) continue;
    return Replacement{fmt::format("{} '{}' is not supported", kind, name),
                       std::string(missing.suggestion)};
  }
  return std::nullopt;
}

// The N of pN and percN.
std::optional<double> percentile_of(std::string_view name) {
  std::string_view digits;
  if (name.starts_with("exactperc") || name.starts_with("upperperc"))
    digits = name.substr(9);
  else if (name.starts_with("perc"))
    digits = name.substr(4);
  else if (name.starts_with('p'))
    digits = name.substr(1);
  if (digits.empty() || digits.size() > 16) return std::nullopt;
  const auto all_digits = [](std::string_view text) {
    return !text.empty() &&
           std::all_of(text.begin(), text.end(), [](char c) { return c >= '0' && c <= '9'; });
  };
  const std::size_t dot = digits.find('.');
  if (!all_digits(digits.substr(0, dot))) return std::nullopt;
  if (dot != std::string_view::npos && !all_digits(digits.substr(dot + 1))) return std::nullopt;
  const double percentile = std::strtod(std::string(digits).c_str(), nullptr);
  if (percentile > 100) return std::nullopt;
  return percentile;
}

}  // namespace

const Signature* find_function(std::string_view name) {
  name = without_variant_prefix(name);
  const auto found = std::ranges::find(kFunctions, name, &Signature::name);
  return found == kFunctions.end() ? nullptr : &*found;
}

std::optional<NumberStyle> number_style(std::string_view name) {
  const std::string style = to_lower(name);
  if (style == "commas" || style == "comma") return NumberStyle::kCommas;
  if (style == "hex") return NumberStyle::kHex;
  if (style == "binary") return NumberStyle::kBinary;
  if (style == "duration") return NumberStyle::kDuration;
  return std::nullopt;
}

std::optional<Replacement> find_missing_function(std::string_view name) {
  return find_missing(kMissingFunctions, "function", name);
}

std::optional<Replacement> find_missing_aggregate(std::string_view name) {
  return find_missing(kMissingAggregates, "aggregate", name);
}

std::optional<AggregateName> find_aggregate(std::string_view name) {
  const auto known = [&](const auto& names) {
    return std::find(names.begin(), names.end(), name) != names.end();
  };
  if (name == "count")
    return AggregateName{.canonical = "count", .percentile = {}, .arguments_min = 0};
  if (name == "mean") return AggregateName{.canonical = "avg", .percentile = {}};
  if (name == "distinct_count") return AggregateName{.canonical = "dc", .percentile = {}};
  if (name == "median")
    return AggregateName{.canonical = "perc", .percentile = 50, .is_exact = true};
  if (name == "perc" || name == "percentile")
    return AggregateName{
        .canonical = "perc", .percentile = {}, .arguments_min = 2, .arguments_max = 2};
  if (known(kAggregates) || known(kMoreAggregates))
    return AggregateName{.canonical = std::string(name), .percentile = {}};
  if (const std::optional<double> percentile = percentile_of(name))
    return AggregateName{
        .canonical = "perc", .percentile = percentile, .is_exact = name.starts_with("exact")};
  return std::nullopt;
}

std::vector<std::string_view> function_names() {
  std::vector<std::string_view> names;
  for (const Signature& signature : kFunctions) names.push_back(signature.name);
  return names;
}

std::vector<std::string_view> aggregate_names() {
  std::vector<std::string_view> names(kAggregates.begin(), kAggregates.end());
  names.insert(names.end(), kMoreAggregates.begin(), kMoreAggregates.end());
  names.emplace_back("sparkline");
  return names;
}

}  // namespace lynxdb::spl2
