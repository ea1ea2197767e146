#include "cli/demo/picture.h"

#include <fmt/format.h>

#include <algorithm>

#include "query/output/number_text.h"
#include "query/output/utf8.h"

namespace lynxdb::cli {
namespace {

using output::with_thousands_separators;

std::string cell_text(const base::Json& cell) {
  if (cell.is_number() && cell.source().find_first_of(".eE") != std::string_view::npos)
    return fmt::format("{:.1f}", cell.number());
  return cell.text(cell.compact());
}

void add_line(std::string& text, std::string_view line, std::size_t width) {
  line = output::prefix_of_width(line, width);
  while (line.ends_with(' ')) line.remove_suffix(1);
  text.append(line);
  text += '\n';
}

std::uint64_t count_in(const base::Json& object, std::string_view name) {
  return object[name].count().value_or(0);
}

std::string cluster_line(const base::Json& cluster) {
  const base::Json partitions = cluster["partitions"];
  std::string line = fmt::format("Cluster: {}, {}, {}", cluster["status"].text(),
                                 output::counted(cluster["nodes"].items().size(), "node"),
                                 output::counted(count_in(partitions, "total"), "partition"));
  if (const std::uint64_t count = count_in(partitions, "leaderless"); count > 0)
    line += fmt::format(", {} without leader", count);
  if (const std::uint64_t count = count_in(partitions, "under_replicated"); count > 0)
    line += fmt::format(", {} with too few replicas", count);
  return line;
}

std::string count_line(const DemoPicture::Count& count) {
  std::string verdict = "no events lost or duplicated";
  if (count.found < count.acknowledged)
    verdict = with_thousands_separators(count.acknowledged - count.found) + " are MISSING";
  if (count.found > count.acknowledged)
    verdict = with_thousands_separators(count.found - count.acknowledged) + " are TOO MANY";
  std::string line = fmt::format("Found:   {} of {}: {}", with_thousands_separators(count.found),
                                 with_thousands_separators(count.acknowledged), verdict);
  if (count.age > std::chrono::seconds(2))
    line += fmt::format(" ({} ago)", output::duration_text(count.age));
  return line;
}

// Numbers to the right, as people read them; columns two spaces apart.
void add_table(std::string& text, const TablePicture& table, std::size_t width) {
  std::vector<std::size_t> widths;
  for (const std::string& column : table.columns) widths.push_back(column.size());
  for (const auto& row : table.rows)
    for (std::size_t i = 0; i < std::min(row.size(), widths.size()); ++i)
      widths[i] = std::max(widths[i], row[i].size());
  const auto add_row = [&](const std::vector<std::string>& row) {
    std::string line;
    for (std::size_t i = 0; i < std::min(row.size(), widths.size()); ++i)
      line += i == 0 ? fmt::format("  {:<{}}", row[i], widths[i])
                     : fmt::format("  {:>{}}", row[i], widths[i]);
    add_line(text, line, width);
  };
  add_row(table.columns);
  for (const auto& row : table.rows) add_row(row);
}

TablePicture node_table(const base::Json& cluster) {
  TablePicture table;
  table.columns = {"node", "state", "leads", "follows", "lag", "metadata", "address"};
  for (const base::Json& node : cluster["nodes"].items()) {
    const std::string name = node["node_id"].text();
    const auto figure = [&](std::string_view of) { return std::to_string(count_in(node, of)); };
    table.rows.push_back({name, node["state"].text(), figure("partitions_led"),
                          figure("partitions_followed"), figure("lag_events"),
                          name == cluster["meta_leader"].text() ? "leads" : "",
                          node["http_address"].text()});
  }
  std::ranges::sort(table.rows);
  return table;
}

}  // namespace

std::optional<base::Json> read_cluster_picture(std::string_view json) {
  const base::Json data = base::Json(json)["data"];
  return data["nodes"].is_array() ? std::optional(data) : std::nullopt;
}

std::optional<TablePicture> read_table_picture(std::string_view json) {
  const base::Json data = base::Json(json)["data"];
  if (!data["columns"].is_array() || !data["rows"].is_array()) return std::nullopt;
  TablePicture table;
  table.columns = data["columns"].texts();
  for (const base::Json& row : data["rows"].items()) {
    if (!row.is_array()) return std::nullopt;
    auto& texts = table.rows.emplace_back();
    for (const base::Json& cell : row.items()) texts.push_back(cell_text(cell));
  }
  return table;
}

std::string picture_text(const DemoPicture& picture, std::size_t width) {
  std::string text;
  add_line(text, "", width);
  if (picture.cluster) {
    add_line(text, cluster_line(*picture.cluster), width);
    add_table(text, node_table(*picture.cluster), width);
    add_line(text, "", width);
  }
  if (!picture.trouble.empty()) add_line(text, "Nobody answers: " + picture.trouble, width);
  std::string sent =
      fmt::format("Ingest:  {:.0f} events/s, {} acknowledged", picture.events_per_second,
                  with_thousands_separators(picture.acknowledged));
  if (picture.retries > 0) sent += ", " + fmt::format("{} sent again", picture.retries);
  add_line(text, sent, width);
  if (picture.count) add_line(text, count_line(*picture.count), width);
  add_line(text, "", width);
  if (!picture.query.empty()) {
    add_line(text, "Query:   " + picture.query, width);
    add_line(text, "         " + picture.query_note, width);
    add_table(text, picture.answer, width);
  }
  return text;
}

}  // namespace lynxdb::cli
