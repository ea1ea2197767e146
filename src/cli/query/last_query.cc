#include "cli/query/last_query.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <system_error>

#include "cli/user_files.h"
#include "data/event/value.h"
#include "platform/base/json.h"

namespace lynxdb::cli {
namespace {

namespace fs = std::filesystem;

// "" when there is no home.
std::string state_path() { return user_file("XDG_DATA_HOME", ".local/share", "last"); }

void add_member(std::string& json, std::string_view name, const std::optional<std::string>& value) {
  if (!value) return;
  json += ",\"" + std::string(name) + "\":";
  event::append_json_string(*value, json);
}

std::string to_json(const std::string& text, const Arguments& arguments) {
  std::string json = "{\"query\":";
  event::append_json_string(text, json);
  add_member(json, "since", arguments.since);
  add_member(json, "from", arguments.from);
  add_member(json, "to", arguments.to);
  add_member(json, "server", arguments.server);
  add_member(json, "profile", arguments.profile);
  add_member(json, "tz", arguments.zone);
  add_member(json, "dialect", arguments.dialect);
  add_member(json, "index", arguments.index);
  add_member(json, "source", arguments.source);
  add_member(json, "sourcetype", arguments.sourcetype);
  add_member(json, "encoding", arguments.encoding);
  if (!arguments.time_fields.empty())
    add_member(json, "time_fields", fmt::format("{}", fmt::join(arguments.time_fields, ",")));
  if (arguments.lines) json += ",\"lines\":true";
  json += ",\"files\":[";
  for (std::size_t i = 0; i < arguments.files.size(); ++i) {
    std::error_code ignored;
    if (i > 0) json += ',';
    event::append_json_string(fs::absolute(arguments.files[i], ignored).string(), json);
  }
  return json + "]}\n";
}

std::optional<std::string> member(const base::Json& object, const char* name) {
  return object[name].is_string() ? std::optional(object[name].text()) : std::nullopt;
}

}  // namespace

void remember_query(const std::string& text, const Arguments& arguments) {
  const std::string path = state_path();
  if (path.empty() || std::ranges::find(arguments.files, "-") != arguments.files.end()) return;
  // Queries may hold what is nobody else's business. None fails because it cannot be remembered.
  (void)write_private_file(path, to_json(text, arguments));
}

Result<LastQuery> remembered_query() {
  const std::string path = state_path();
  std::ifstream file(path);
  if (path.empty() || !file) return Error{ErrorCode::kNotFound, "no query was run yet"};
  std::ostringstream content;
  content << file.rdbuf();
  const base::Json root(content.str());
  LastQuery last;
  if (!member(root, "query")) return Error{ErrorCode::kCorruption, path + " cannot be read"};
  last.text = *member(root, "query");
  last.since = member(root, "since");
  last.from = member(root, "from");
  last.server = member(root, "server");
  last.profile = member(root, "profile");
  last.to = member(root, "to");
  last.zone = member(root, "tz");
  last.dialect = member(root, "dialect");
  last.index = member(root, "index");
  last.source = member(root, "source");
  last.sourcetype = member(root, "sourcetype");
  last.encoding = member(root, "encoding");
  if (const auto names = member(root, "time_fields")) last.time_fields = {*names};
  last.lines = root["lines"].is_true();
  last.files = root["files"].texts();
  return last;
}

}  // namespace lynxdb::cli
