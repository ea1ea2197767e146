#include "server/query/query_request.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "data/event/json_object.h"
#include "data/event/time/time_zone.h"
#include "platform/base/numbers.h"
#include "platform/base/suggest.h"
#include "server/query/json_values.h"

namespace lynxdb::server {
namespace {

constexpr std::array<std::string_view, 19> kKnown = {"q",
                                                     "query",
                                                     "from",
                                                     "earliest",
                                                     "to",
                                                     "latest",
                                                     "limit",
                                                     "offset",
                                                     "wait",
                                                     "format",
                                                     "profile",
                                                     "variables",
                                                     "partial_results",
                                                     "tz",
                                                     "exact",
                                                     "dialect",
                                                     "max_value_bytes",
                                                     "cache",
                                                     "escape_formulas"};

// A parameter is text; a member of a body has a type of its own.
struct Field {
  std::string name;
  event::Value value;
  bool is_text = false;
  std::string json{};  // Of a member.
};

std::string text_of(const Field& field) { return event::text(field.value); }

Error wrong(const Field& field, std::string_view expected) {
  return Error{ErrorCode::kInvalidArgument, field.name + " must be " + std::string(expected)};
}

Result<std::uint64_t> read_count(const Field& field) {
  const std::string text = text_of(field);
  std::uint64_t count = 0;
  const bool is_number = field.is_text || field.value.type() == event::Type::kInt;
  if (!is_number || !base::read_number(text, count))
    return wrong(field, "a non-negative whole number");
  return count;
}

Result<std::string> read_text(const Field& field) {
  if (field.value.type() != event::Type::kString) return wrong(field, "text");
  return field.value.as_string();
}

// Times may be epoch numbers.
Result<std::string> read_time(const Field& field) {
  if (field.value.type() == event::Type::kBool) return wrong(field, "a time");
  return text_of(field);
}

Result<std::optional<std::chrono::nanoseconds>> read_wait(const Field& field) {
  std::optional<std::chrono::nanoseconds> wait;
  const std::string text = text_of(field);
  if (field.value.is_null() || (field.is_text && text == "null")) return wait;
  double seconds = 0;
  constexpr double kLongest = 1e6;
  const bool is_number = field.is_text || field.value.type() == event::Type::kInt ||
                         field.value.type() == event::Type::kFloat;
  if (!is_number || !base::read_number(text, seconds) || seconds < 0 || seconds > kLongest)
    return wrong(field, "null or a number of seconds");
  wait = std::chrono::nanoseconds(std::llround(seconds * 1e9));
  return wait;
}

Result<bool> read_flag(const Field& field) {
  if (!field.is_text && field.value.type() == event::Type::kBool) return field.value.as_bool();
  const std::string text = text_of(field);
  if (field.is_text && (text == "true" || text == "1")) return true;
  if (field.is_text && (text == "false" || text == "0")) return false;
  return wrong(field, "true or false");
}

Result<queries::ResultFormat> read_format(const Field& field) {
  constexpr std::array<std::string_view, 5> kFormats = {"json", "ndjson", "csv", "tsv", "raw"};
  const std::string name = text_of(field);
  for (std::size_t i = 0; i < kFormats.size(); ++i)
    if (name == kFormats[i]) return static_cast<queries::ResultFormat>(i);
  Error error = wrong(field, "one of: json, ndjson, csv, tsv, raw");
  if (const auto nearest = base::suggest(name, kFormats))
    error.suggestion = "did you mean " + *nearest + "?";
  return error;
}

Result<> set_field(const Field& field, QueryRoute route, QueryRequest& out) {
  const std::string& name = field.name;
  if (route == QueryRoute::kStream && (name == "limit" || name == "offset" || name == "wait"))
    return Error{ErrorCode::kInvalidArgument, "a stream has no " + name,
                 "use `| head N`, or POST /api/v1/query"};
  if (name == "q" || name == "query") {
    if (route == QueryRoute::kSaved)
      return Error{ErrorCode::kInvalidArgument, "a saved search has its own q", "leave it out"};
    out.text = TRY(read_text(field));
  } else if (name == "from" || name == "earliest") {
    out.from = TRY(read_time(field));
  } else if (name == "to" || name == "latest") {
    out.to = TRY(read_time(field));
  } else if (name == "limit") {
    out.limit = TRY(read_count(field));
  } else if (name == "offset") {
    out.offset = TRY(read_count(field));
  } else if (name == "max_value_bytes") {
    out.value_bytes_max = TRY(read_count(field));
  } else if (name == "wait") {
    out.wait = TRY(read_wait(field));
  } else if (name == "format") {
    out.format = TRY(read_format(field));
    out.has_format = true;
  } else if (name == "escape_formulas") {
    out.escapes_formulas = TRY(read_flag(field));
  } else if (name == "variables") {
    out.variables = TRY(read_variables(field.json));
  } else if (name == "dialect") {
    out.dialect = TRY(read_dialect(TRY(read_text(field))));
  } else if (name == "cache") {
    out.uses_cache = TRY(read_flag(field));
  } else if (name == "profile") {
    return Error{ErrorCode::kInvalidArgument, name + " is not available in this version"};
  } else if (name == "exact") {
    if (route != QueryRoute::kStream)
      return Error{ErrorCode::kInvalidArgument, "only a stream can be exact",
                   "use POST /api/v1/query/stream"};
    out.exact = TRY(read_flag(field));
  } else if (name == "tz") {
    out.zone = TRY(read_text(field));
    TRY(event::TimeZone::named(out.zone));
  } else if (name == "partial_results") {
    out.partial_results = TRY(read_flag(field));
  }
  return {};
}

// Two spellings of one field.
Result<> check_spellings(const std::vector<event::JsonMember>& members) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 3> kSame = {
      {{"q", "query"}, {"from", "earliest"}, {"to", "latest"}}};
  const auto has = [&](std::string_view name) {
    return std::ranges::find(members, name, &event::JsonMember::name) != members.end();
  };
  for (const auto& [name, other] : kSame)
    if (has(name) && has(other))
      return Error{ErrorCode::kInvalidArgument, "'" + std::string(name) + "' and '" +
                                                    std::string(other) +
                                                    "' are the same field: give one of them"};
  return {};
}

Result<std::vector<Field>> fields_of(const Request& request) {
  std::vector<Field> fields;
  if (request.method != Method::kPost) {
    for (const auto& [name, value] : request.query.all())
      fields.push_back({name, event::Value::string(value), true});
    return fields;
  }
  std::vector<event::JsonMember> members =
      TRY(event::read_known_members(request.body_view(), kKnown));
  TRY(check_spellings(members));
  for (event::JsonMember& member : members) {
    const bool is_structure = member.json.starts_with('{') || member.json.starts_with('[');
    if (is_structure && member.name != "variables")
      return Error{ErrorCode::kInvalidArgument, member.name + " must be a single value"};
    // A null is as good as absent.
    if (!member.value.is_null() || is_structure)
      fields.push_back(
          {std::move(member.name), std::move(member.value), false, std::move(member.json)});
  }
  return fields;
}

}  // namespace

std::vector<std::string_view> query_parameters(std::string_view more) {
  std::vector<std::string_view> names = {
      "q|query", "from|earliest",  "to|latest",       "limit", "offset",          "wait",
      "format",  "profile",        "partial_results", "tz",    "max_value_bytes", "cache",
      "dialect", "escape_formulas"};
  if (!more.empty()) names.push_back(more);
  return names;
}

Result<QueryRequest> read_query_request(const Request& request, QueryRoute route) {
  QueryRequest out;
  const bool is_saved = route == QueryRoute::kSaved;
  if (!is_saved || request.body_bytes > 0)
    for (const Field& field : TRY(fields_of(request))) TRY(set_field(field, route, out));
  if (!is_saved && out.text.find_first_not_of(" \t\r\n") == std::string::npos)
    return Error{ErrorCode::kInvalidArgument, "q is missing",
                 "send {\"q\": \"level=error | stats count\"}"};
  if (!out.has_format &&
      request.headers.get("Accept").find("application/x-ndjson") != std::string_view::npos)
    out.format = queries::ResultFormat::kNdjson;
  out.keeps_range = request.headers.get("X-Keep-Range") == "true";
  out.has_local_times = request.headers.get("X-Local-Times") == "true" && !out.zone.empty();
  out.wants_only_lines = request.headers.get("X-Lines-Only") == "true" && !out.exact;
  if (out.escapes_formulas && out.format != queries::ResultFormat::kCsv &&
      out.format != queries::ResultFormat::kTsv)
    return Error{ErrorCode::kInvalidArgument, "escape_formulas is only for csv and tsv",
                 "set format to csv"};
  if (out.exact && out.dialect == spl2::Dialect::kLogql)
    return Error{ErrorCode::kInvalidArgument, "LogQL rewrites events, so its export is not exact",
                 "select the events in SPL2"};
  return out;
}

Result<queries::TimeBounds> bounds_of(const queries::QueryContext& context,
                                      const QueryRequest& request, const spl2::Query& query) {
  queries::TimeBounds bounds = TRY(context.time_bounds(request.from, request.to, request.zone));
  if (!request.keeps_range)
    TRY(query::yield_to_own_range(query, context.now_ns(), bounds.from_ns, bounds.to_ns));
  return bounds;
}

Result<spl2::Dialect> read_dialect(std::string_view name) {
  if (const std::optional<spl2::Dialect> dialect = spl2::dialect_named(name)) return *dialect;
  return Error{ErrorCode::kInvalidArgument, "dialect must be splunk, logql or lynxdb"};
}

spl2::ParseOptions with_request(spl2::ParseOptions options, const QueryRequest& request) {
  options.zone = request.zone;
  options.variables = request.variables;
  options.dialect = request.dialect.value_or(spl2::Dialect::kLynx);
  return options;
}

void prepare_context(queries::QueryContext& context, const QueryRequest& request) {
  context.set_partial_results(request.partial_results.value_or(context.limits().partial_results));
  if (!request.uses_cache) context.set_cache_use(query::CacheUse::kOff);
}

Result<> set_query_member(event::JsonMember member, QueryRequest& request) {
  if (member.json == "null") return {};
  if (member.value.is_null() && member.name != "variables")
    return Error{ErrorCode::kInvalidArgument, member.name + " must be a single value"};
  return set_field({std::move(member.name), std::move(member.value), false, std::move(member.json)},
                   QueryRoute::kQuery, request);
}

std::string_view content_type_of(queries::ResultFormat format) {
  constexpr auto kTypes =
      std::to_array<std::string_view>({kJson, kNdjson, "text/csv; charset=utf-8",
                                       "text/tab-separated-values; charset=utf-8", kPlainText});
  return kTypes.at(static_cast<std::size_t>(format));
}

}  // namespace lynxdb::server
