#include "cli/demo/picture.h"

#include <fmt/format.h>

#include <algorithm>

#include "platform/base/json.h"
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

std::string cluster_line(const ClusterPicture& cluster) {
  std::string line = fmt::format("Cluster: {}, {}, {}", cluster.status,
                                 output::counted(cluster.nodes.size(), "node"),
                                 output::counted(cluster.partitions, "partition"));
  if (cluster.leaderless > 0) line += fmt::format(", {} without leader", cluster.leaderless);
  if (cluster.under_replicated > 0)
    line += fmt::format(", {} with too few replicas", cluster.under_replicated);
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

TablePicture node_table(const std::vector<NodePicture>& nodes) {
  TablePicture table;
  table.columns = {"node", "state", "leads", "follows", "lag", "metadata", "address"};
  for (const NodePicture& node : nodes)
    table.rows.push_back({node.name, node.state, std::to_string(node.partitions_led),
                          std::to_string(node.partitions_followed), std::to_string(node.lag_events),
                          node.leads_metadata ? "leads" : "", node.url});
  return table;
}

}  // namespace

std::optional<ClusterPicture> read_cluster_picture(std::string_view json) {
  const base::Json data = base::Json(json)["data"];
  if (!data["nodes"].is_array()) return std::nullopt;
  ClusterPicture picture;
  picture.status = data["status"].text();
  const std::string meta_leader = data["meta_leader"].text();
  picture.partitions = data["partitions"]["total"].count().value_or(0);
  picture.leaderless = data["partitions"]["leaderless"].count().value_or(0);
  picture.under_replicated = data["partitions"]["under_replicated"].count().value_or(0);
  for (const base::Json& node : data["nodes"].items()) {
    const std::string name = node["node_id"].text();
    picture.nodes.push_back({.name = name,
                             .url = node["http_address"].text(),
                             .state = node["state"].text(),
                             .leads_metadata = name == meta_leader,
                             .partitions_led = node["partitions_led"].count().value_or(0),
                             .partitions_followed = node["partitions_followed"].count().value_or(0),
                             .lag_events = node["lag_events"].count().value_or(0)});
  }
  std::ranges::sort(picture.nodes, {}, &NodePicture::name);
  return picture;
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
    add_table(text, node_table(picture.cluster->nodes), width);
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
