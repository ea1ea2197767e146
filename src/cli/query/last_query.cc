#include "cli/query/last_query.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <system_error>

#include "cli/user_files.h"
#include "data/event/json_writer.h"
#include "data/event/value.h"
#include "platform/base/json.h"

namespace lynxdb::cli {
namespace {

namespace fs = std::filesystem;

// "" when there is no home.
std::string state_path() { return user_file("XDG_DATA_HOME", ".local/share", "last"); }

constexpr std::pair<std::string_view, std::optional<std::string> Arguments::*> kKeptFlags[] = {
    {"since", &Arguments::since},
    {"from", &Arguments::from},
    {"to", &Arguments::to},
    {"server", &Arguments::server},
    {"profile", &Arguments::profile},
    {"tz", &Arguments::zone},
    {"dialect", &Arguments::dialect},
    {"index", &Arguments::index},
    {"source", &Arguments::source},
    {"sourcetype", &Arguments::sourcetype},
    {"encoding", &Arguments::encoding}};

std::string to_json(const std::string& text, const Arguments& arguments) {
  event::JsonObject out;
  out.member("query", text);
  for (const auto& [name, flag] : kKeptFlags)
    if (arguments.*flag) out.member(name, *(arguments.*flag));
  if (!arguments.time_fields.empty())
    out.member("time_fields", fmt::format("{}", fmt::join(arguments.time_fields, ",")));
  if (arguments.lines) out.member("lines", true);
  out.name("files").begin_array();
  std::error_code ignored;
  for (const std::string& file : arguments.files) out.string(fs::absolute(file, ignored).string());
  out.end_array();
  return out.finish() + "\n";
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
  if (!root["query"].is_string()) return Error{ErrorCode::kCorruption, path + " cannot be read"};
  LastQuery last{root["query"].text()};
  for (const auto& [name, flag] : kKeptFlags)
    if (root[name].is_string()) last.arguments.*flag = root[name].text();
  if (root["time_fields"].is_string()) last.arguments.time_fields = {root["time_fields"].text()};
  last.arguments.lines = root["lines"].is_true();
  last.arguments.files = root["files"].texts();
  return last;
}

}  // namespace lynxdb::cli
