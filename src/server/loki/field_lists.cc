// The endpoints detected_fields and detected_field/NAME/values, which read the newest lines.
#include <fmt/format.h>

#include <string>
#include <utility>
#include <vector>

#include "query/logql/stages/detected_fields.h"
#include "server/loki/loki_query.h"

namespace lynxdb::server {
namespace {

Result<std::size_t> detected_limit(const LokiParameters& parameters) {
  const std::size_t older_name = TRY(parameters.count("field_limit", 1000));
  const std::size_t limit = TRY(parameters.count("limit", older_name));
  TRY(check_loki_size(0, limit));
  return limit;
}

Result<std::vector<logql::DetectedField>> detect_fields(const LokiQuery& query,
                                                        logql::DetectedFields::Options options) {
  const LokiRange range = TRY(query.range());
  const std::size_t lines = TRY(query.parameters.lines("line_limit", query.scope.options));
  const logql::LogQuery logs = TRY(query.log_query());
  const std::string text = TRY(query::logql_entries_text(logs, query.scope));
  logql::DetectedFields fields(std::move(options));
  std::size_t bytes = 0;
  const auto take = [&](const event::EventBatch& batch, std::size_t row) -> Result<bool> {
    const LokiEntry entry = TRY(loki_entry(batch, row));
    bytes += entry.line.size();
    TRY(check_loki_size(bytes));
    fields.add(entry.line, entry.labels);
    return true;
  };
  TRY(query.run(fmt::format("{} | head {}", text, lines), range, take));
  return fields.fields();
}

void write_detected_field(const logql::DetectedField& field, event::JsonWriter& out) {
  out.begin_object().member("label", field.label).member("type", field.type);
  out.member("cardinality", field.cardinality).name("parsers");
  if (field.parsers.empty())
    out.null();  // This is how Drilldown recognises structured metadata.
  else
    out.strings(field.parsers);
  if (!field.json_path.empty()) out.name("jsonPath").strings(field.json_path);
  out.end_object();
}

}  // namespace

Result<std::string> loki_detected_fields(const LokiQuery& query) {
  const std::size_t limit = TRY(detected_limit(query.parameters));
  const auto fields = TRY(detect_fields(query, {.fields_max = limit}));
  if (fields.empty()) return std::string("{}");
  event::JsonObject out;
  out.name("fields").begin_array();
  for (const logql::DetectedField& field : fields) write_detected_field(field, out);
  out.end_array().member("limit", limit);
  return out.finish();
}

Result<std::string> loki_detected_values(const LokiQuery& query) {
  const std::size_t limit = TRY(detected_limit(query.parameters));
  const std::string name(query.request.path_parameters.get("name"));
  const auto fields = TRY(detect_fields(query, {.values_max = limit, .only_label = name}));
  if (fields.empty() || fields.front().values.empty()) return std::string("{}");
  event::JsonObject out;
  out.name("values").strings(fields.front().values);
  out.member("limit", limit);
  return out.finish();
}

}  // namespace lynxdb::server
