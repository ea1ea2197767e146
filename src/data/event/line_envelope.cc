#include "data/event/line_envelope.h"

#include "data/event/parse/json_reader.h"
#include "platform/base/text_search.h"

namespace lynxdb::event {

std::optional<std::string_view> line_in_envelope(std::string_view text, Arena& arena) {
  static const base::SubstringFinder kLogName(R"("log")");
  JsonReader reader(text);
  if (!reader.take('{') || !kLogName.contains(text)) return std::nullopt;
  std::optional<JsonString> log;
  bool is_from_container = false;
  for (bool has_more = true; has_more; has_more = reader.take(',')) {
    JsonString name;
    reader.skip_spaces();
    if (reader.peek() != '"' || !reader.read_name(name)) return std::nullopt;
    is_from_container = is_from_container || name.raw == "stream" || name.raw == "kubernetes";
    const bool is_log = name.raw == "log" && reader.peek() == '"';
    if (!(is_log ? reader.read_string(log.emplace()) : reader.skip_value())) return std::nullopt;
    reader.skip_spaces();
  }
  if (!log || !is_from_container || !reader.take('}') || !reader.at_end()) return std::nullopt;
  const std::string_view line = unescaped(*log, arena);
  return line.substr(0, line.find_last_not_of("\r\n") + 1);
}

}  // namespace lynxdb::event
