// One entry of the slow query log of MySQL, MariaDB or Percona Server: lines of `# Name: value`,
// then the statement.
#include <algorithm>

#include "data/event/parse/event_starts.h"
#include "data/event/parse/syslog_scan.h"
#include "data/formats/layout.h"
#include "data/formats/readers.h"
#include "platform/base/text.h"

namespace lynxdb::formats {
namespace {

// A value may be missing: `Schema:   QC_hit: No`.
void add_statistics(std::string_view line, Fields& fields) {
  std::string name;
  for (event::skip_spaces(line); !line.empty(); event::skip_spaces(line)) {
    const std::string_view word = event::take_word(line);
    if (word.ends_with(':')) {
      name = snake_case(word);
      if (name == "id" || name == "thread_id") name = "connection_id";
      continue;
    }
    if (fields.wants(name)) fields.add_typed(fields.arena().copy(name), word);
    name.clear();
  }
}

void add_account(std::string_view line, Fields& fields) {
  static const Layout kAccount =
      *compile_layout("<%{user}[%{}]|[%{user}]> @ <<&[>|%{host} >[%{client_ip}]");
  match_layout(kAccount, line, fields);
  if (const std::size_t id = line.rfind(" Id:"); id != std::string_view::npos)
    add_statistics(line.substr(id), fields);
}

// MySQL before 5.7 and MariaDB write `260115  9:00:00`.
void add_slow_time(std::string_view text, Fields& fields) {
  constexpr std::size_t kDateBytes = 6;
  if (text.find(' ') != kDateBytes) return fields.add_timestamp("timestamp", text);
  const std::string_view time = base::trim(text.substr(kDateBytes));
  std::string iso = "20";
  iso.append(text, 0, 2).append("-").append(text, 2, 2).append("-").append(text, 4, 2);
  iso.append(time.find(':') == 1 ? "T0" : "T").append(time);
  fields.add_timestamp("timestamp", fields.arena().copy(iso));
}

// False if the statement begins with this line.
bool read_slow_header(std::string_view line, Fields& fields) {
  constexpr std::string_view kTimestamp = "timestamp=";
  if (line.starts_with("# administrator command:")) return false;
  if (base::take_prefix(line, "# Time:")) {
    add_slow_time(base::trim(line), fields);
  } else if (base::take_prefix(line, "# User@Host:")) {
    add_account(base::trim(line), fields);
  } else if (base::take_prefix(line, "#")) {
    if (!line.starts_with(" explain:")) add_statistics(line, fields);
  } else if (line.ends_with(';') && base::take_prefix(line, "use ")) {
    line.remove_suffix(1);
    if (line.size() > 2 && line.starts_with('`')) line = line.substr(1, line.size() - 2);
    fields.add_text("schema", line);
  } else if (line.starts_with("SET ") && line.ends_with(';') &&
             line.find(kTimestamp) != std::string_view::npos) {
    line.remove_suffix(1);
    fields.add_timestamp("timestamp", line.substr(line.find(kTimestamp) + kTimestamp.size()));
  } else {
    return line.empty();
  }
  return true;
}

// Events that were stored before feature level 9, or joined by a shipper, may end with one.
std::string_view without_banner(std::string_view text) {
  for (std::string_view rest = text; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    if (event::is_mysql_banner(line)) return text.substr(0, text.size() - rest.size());
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
  }
  return text;
}

}  // namespace

bool read_mysql_slow(std::string_view text, Fields& fields) {
  if (!text.starts_with("# Time:") && !text.starts_with("# User@Host:") &&
      !text.starts_with("# Query_time:"))
    return false;
  bool is_last_header = false;
  while (!text.empty() && !is_last_header) {
    const std::string_view line = text.substr(0, text.find('\n'));
    if (!read_slow_header(base::trim(line), fields)) break;
    is_last_header = line.starts_with("SET ");
    text.remove_prefix(std::min(line.size() + 1, text.size()));
  }
  text = base::trim(without_banner(text));
  if (text.ends_with(';')) text.remove_suffix(1);
  fields.add_text("statement", text);
  return true;
}

}  // namespace lynxdb::formats
