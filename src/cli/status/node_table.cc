#include "cli/status/node_table.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "query/output/utf8.h"

namespace lynxdb::cli::status {
namespace {

struct NodeColumn {
  std::string_view title;
  int rank;  // The highest is dropped first.
  bool is_detail = false;
};

constexpr std::array<NodeColumn, 14> kNodeColumns = {{{"NODE", 0},
                                                      {"STATE", 0},
                                                      {"ZONE", 2},
                                                      {"ROLES", 6},
                                                      {"LEADS", 1},
                                                      {"FOLLOWS", 2},
                                                      {"LAG", 3},
                                                      {"UPLOADS", 4},
                                                      {"DISK", 1},
                                                      {"UNFLUSHED", 8, true},
                                                      {"WAL", 9, true},
                                                      {"CERT", 5, true},
                                                      {"VERSION", 5},
                                                      {"HTTP", 7, true}}};
using NodeCells = std::array<std::string, kNodeColumns.size()>;

std::string state_cell(const Json& node, std::int64_t now_ns) {
  std::string state = printable(node["state"]);
  const std::optional<std::int64_t> heard_ns = time_ns_of(node["last_heard"]);
  if (state != "silent" || !heard_ns) return state;
  return state + " " + readable_seconds(static_cast<double>(now_ns - *heard_ns) / 1e9);
}

std::string roles_cell(const Json& node) {
  std::vector<std::string> roles;
  for (const Json& role : node["roles"].items()) roles.push_back(printable(role));
  return roles.size() == 3 ? "all" : joined(roles, ",");
}

std::string uploads_cell(const Json& uploads) {
  if (!uploads.has_value()) return "";
  if (uploads["pending"].number() == 0) return "0";
  return readable_count(uploads["pending"].number()) + " (" +
         readable_bytes(uploads["pending_bytes"].number()) + ")";
}

NodeCells cells_of(const Json& node, std::int64_t now_ns) {
  const auto shown = [&](std::string_view name, std::string (*format)(double)) {
    return node[name].has_value() ? format(node[name].number()) : "";
  };
  const double disk_bytes = node["disk"]["total_bytes"].number();
  return {printable(node["node_id"]),
          state_cell(node, now_ns),
          printable(node["zone"]),
          roles_cell(node),
          shown("partitions_led", readable_count),
          shown("partitions_followed", readable_count),
          shown("lag_events", readable_count),
          uploads_cell(node["uploads"]),
          disk_bytes > 0 ? readable_percent(100 * node["disk"]["used_bytes"].number() / disk_bytes)
                         : "",
          shown("unflushed_events", readable_count),
          shown("wal_bytes", readable_bytes),
          shown("certificate_days_left",
                [](double days) { return days < 0 ? "expired" : readable_count(days) + "d"; }),
          printable(node["version"]),
          printable(node["http_address"])};
}

}  // namespace

NodeTable node_table(const std::vector<Json>& nodes, std::int64_t now_ns, std::size_t width,
                     bool is_detailed) {
  constexpr std::size_t kGap = 2;
  std::vector<NodeCells> rows(1);
  for (const Json& node : nodes) rows.push_back(cells_of(node, now_ns));
  std::array<std::size_t, kNodeColumns.size()> widths{};
  std::vector<std::size_t> shown;
  std::size_t total = 0;
  for (std::size_t i = 0; i < kNodeColumns.size(); ++i) {
    for (const NodeCells& row : rows)
      widths[i] = std::max(widths[i], output::display_width(row[i]));
    if (widths[i] == 0 || (kNodeColumns[i].is_detail && !is_detailed)) continue;
    rows[0][i] = kNodeColumns[i].title;
    widths[i] = std::max(widths[i], rows[0][i].size()) + kGap;
    total += widths[i];
    shown.push_back(i);
  }
  NodeTable table;
  while (total > width + kGap && shown.size() > 2) {
    const auto least =
        std::ranges::max_element(shown, {}, [](std::size_t i) { return kNodeColumns[i].rank; });
    table.hidden_columns.emplace_back(kNodeColumns[*least].title);
    total -= widths[*least];
    shown.erase(least);
  }
  for (const NodeCells& row : rows) {
    std::string line;
    for (const std::size_t i : shown) {
      const std::string cell = row[i].empty() ? "-" : row[i];
      line += cell;
      if (i != shown.back()) line.append(widths[i] - output::display_width(cell), ' ');
    }
    table.lines.push_back(clipped(line, width));
  }
  return table;
}

}  // namespace lynxdb::cli::status
