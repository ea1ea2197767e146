#include "cli/dashboards/panel_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <optional>
#include <vector>

#include "cli/remote/server_call.h"
#include "cli/status/readable.h"
#include "platform/base/json.h"
#include "platform/base/text.h"
#include "query/output/number_text.h"
#include "query/output/utf8.h"
#include "query/spl2/expansion/variables.h"

namespace lynxdb::cli {
namespace {

constexpr std::size_t kShownRowsMax = 20;
constexpr std::size_t kLabelWidthMax = 32;

// Cells are JSON text.
struct PanelTable {
  std::vector<std::string> columns;
  std::vector<std::vector<std::string>> rows;
};

std::string panel_cell_text(const std::string& json) {
  if (json == "null") return "-";
  return json.starts_with('"') ? visible_text(base::Json(json).text()) : json;
}

std::optional<double> cell_number(const std::string& json) {
  char* end = nullptr;
  const double number = std::strtod(json.c_str(), &end);
  return end != json.c_str() ? std::optional(number) : std::nullopt;
}

std::string figure_text(double number, std::string_view unit) {
  if (unit == "bytes") {
    constexpr std::array<std::string_view, 6> kUnits = {"B", "KB", "MB", "GB", "TB", "PB"};
    std::size_t power = 0;
    for (; std::abs(number) >= 1024 && power + 1 < kUnits.size(); ++power) number /= 1024;
    return fmt::format("{:.{}f} {}", number, power == 0 ? 0 : 1, kUnits.at(power));
  }
  const std::string digits =
      output::with_thousands_separators(output::rounded_number(fmt::format("{}", number)));
  if (unit == "percent") return digits + "%";
  return unit.empty() ? digits : digits + " " + visible_text(unit);
}

std::string figure_text(const std::string& json, std::string_view unit) {
  const std::optional<double> number = cell_number(json);
  return number ? figure_text(*number, unit) : panel_cell_text(json);
}

// Pads or cuts them all to one width, and returns it.
std::size_t align_labels(std::vector<std::string>& labels) {
  std::size_t width = 1;
  for (const std::string& label : labels) width = std::max(width, output::display_width(label));
  width = std::min(width, kLabelWidthMax);
  for (std::string& label : labels) {
    label = status::clipped(label, width);
    label.append(width - output::display_width(label), ' ');
  }
  return width;
}

std::size_t room_beside(std::size_t used, std::size_t width) {
  constexpr std::size_t kRoomMin = 10;
  return std::max(width, used + kRoomMin) - used;
}

bool has_numbers_after_first_column(const PanelTable& table) {
  return table.columns.size() > 1 && std::ranges::all_of(table.rows, [](const auto& row) {
           return std::all_of(row.begin() + 1, row.end(),
                              [](const auto& cell) { return cell == "null" || cell_number(cell); });
         });
}

std::string stat_text(const PanelTable& table, std::string_view unit) {
  std::string line;
  for (std::size_t i = 0; i < table.columns.size(); ++i)
    line += "  " + (table.columns.size() > 1 ? table.columns[i] + " " : "") +
            figure_text(table.rows.front()[i], unit);
  return line + "\n";
}

std::string bars_text(const PanelTable& table, std::string_view unit, std::size_t width) {
  std::vector<std::string> labels;
  std::vector<std::string> figures;
  double largest = 0;
  for (const auto& row : table.rows) {
    labels.push_back(panel_cell_text(row[0]));
    figures.push_back(figure_text(row[1], unit));
    largest = std::max(largest, cell_number(row[1]).value_or(0));
  }
  const std::size_t figure_width = std::ranges::max(figures, {}, &std::string::size).size();
  const std::size_t room = room_beside(align_labels(labels) + figure_width + 6, width);
  std::string lines;
  for (std::size_t i = 0; i < labels.size(); ++i) {
    const double value = cell_number(table.rows[i][1]).value_or(0);
    const double length = value > 0 ? std::ceil(value / largest * static_cast<double>(room)) : 0;
    lines += fmt::format("  {}  {:>{}}  ", labels[i], figures[i], figure_width);
    for (std::size_t cell = 0; cell < static_cast<std::size_t>(length); ++cell) lines += "█";
    lines += '\n';
  }
  return lines;
}

// Each character shows the largest of `step` buckets, so that no spike disappears.
std::string sparkline(const PanelTable& table, std::size_t column, std::size_t step,
                      std::optional<double>& largest) {
  constexpr std::array<std::string_view, 8> kBlocks = {"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
  std::vector<std::optional<double>> points((table.rows.size() + step - 1) / step);
  double floor = 0;
  for (std::size_t i = 0; i < table.rows.size(); ++i) {
    const std::optional<double> value = cell_number(table.rows[i][column]);
    points[i / step] = std::max(points[i / step], value);
    largest = std::max(largest, value);
    floor = std::min(floor, value.value_or(0));
  }
  const double range = largest.value_or(0) / 2 - floor / 2;  // Halves cannot overflow.
  std::string line;
  for (const std::optional<double>& point : points) {
    const double share = point && range > 0 ? (*point / 2 - floor / 2) / range : 0;
    line += point ? kBlocks.at(static_cast<std::size_t>(std::ceil(share * 7))) : " ";
  }
  return line;
}

std::string series_text(const PanelTable& table, std::string_view unit, std::string_view interval,
                        std::size_t width) {
  constexpr std::size_t kFigureWidth = 22;
  std::vector<std::string> labels(table.columns.begin() + 1, table.columns.end());
  const std::size_t room = room_beside(align_labels(labels) + kFigureWidth, width);
  std::string lines;
  for (std::size_t i = 0; i < labels.size(); ++i) {
    std::optional<double> largest;
    const std::string line =
        sparkline(table, i + 1, (table.rows.size() + room - 1) / room, largest);
    lines += fmt::format("  {}  {}  max {}\n", labels[i], line,
                         largest ? figure_text(*largest, unit) : "-");
  }
  return lines + fmt::format("  {} to {}{}\n", panel_cell_text(table.rows.front()[0]),
                             panel_cell_text(table.rows.back()[0]),
                             interval.empty() ? "" : fmt::format(", per {}", interval));
}

std::string indented(std::string_view text) {
  std::string lines;
  while (!text.empty()) lines.append("  ").append(base::take_until(text, '\n')).append("\n");
  return lines;
}

// Events as their lines; other rows as a table.
std::string rows_text(Session session, std::vector<std::string> objects, bool as_lines,
                      bool has_more) {
  has_more = has_more || objects.size() > kShownRowsMax;
  objects.resize(std::min(objects.size(), kShownRowsMax));
  session.streams.output_width = room_beside(2, session.streams.output_width);
  std::string text;
  if (as_lines && json_member(objects.front(), "_raw")) {
    for (const std::string& event : objects) {
      const std::string raw = json_string_member(event, "_raw");
      text += status::clipped(json_string_member(event, "_time").substr(0, 19) + "Z  " +
                                  visible_text(raw.substr(0, raw.find('\n'))),
                              session.streams.output_width) +
              "\n";
    }
  } else {
    session.arguments.format = "table";
    session.captured = &text;
    print_rows(session, objects);
  }
  return indented(text) + (has_more ? "  … more rows; --format json shows up to 1,000\n" : "");
}

std::string data_text(const Session& session, const dashboards::Panel& panel, std::string_view type,
                      const std::string& data) {
  const bool has_more = json_member(data, "has_more") == "true";
  if (const auto events = json_member(data, "events"))
    return *events == "[]" ? "  no events\n"
                           : rows_text(session, json_elements(*events), type != "table", has_more);
  PanelTable table;
  const std::vector<std::string> names = json_items(data, "columns");
  for (const std::string& name : names) table.columns.push_back(panel_cell_text(name));
  for (const std::string& row : json_items(data, "rows"))
    table.rows.emplace_back(json_elements(row)).resize(names.size(), "null");
  if (table.rows.empty() || names.empty()) return "  no events\n";

  const std::size_t width = session.streams.output_width;
  const bool is_chart = (type == "line" || type == "area" || type == "bar") && !has_more &&
                        has_numbers_after_first_column(table);
  if (type == "stat" && table.rows.size() == 1) return stat_text(table, panel.unit);
  if (is_chart && table.columns.front() == "_time")
    return series_text(table, panel.unit, json_string_member(data, "interval"), width);
  if (is_chart && table.rows.size() <= kShownRowsMax) return bars_text(table, panel.unit, width);
  std::vector<std::string> objects;
  for (const auto& row : table.rows) {
    std::string& object = objects.emplace_back();
    for (std::size_t i = 0; i < names.size(); ++i)
      object += (i == 0 ? "{" : ",") + names[i] + ":" + row[i];
    object += '}';
  }
  return rows_text(session, std::move(objects), false, has_more);
}

}  // namespace

std::string heading_text(const Session& session, std::string_view text) {
  const bool is_bold = session.streams.output_is_terminal && session.streams.color_wanted &&
                       !session.arguments.no_color;
  return is_bold ? "\x1b[1m" + visible_text(text) + "\x1b[0m" : visible_text(text);
}

std::string panel_text(const Session& session, const dashboards::Panel& panel,
                       std::string_view result) {
  const std::string& title = panel.title.empty() ? panel.query : panel.title;
  const std::string heading = title.empty() ? "" : heading_text(session, title) + "\n";
  if (panel.is_text()) return heading + indented(visible_text(panel.text, "\n"));
  if (const auto error = json_member(result, "error")) {
    const std::string hint = json_string_member(*error, "suggestion");
    return heading + indented(visible_text("error: " + json_string_member(*error, "message") +
                                               (hint.empty() ? "" : "\nhint: " + hint),
                                           "\n"));
  }
  const std::string type =
      panel.type.empty() ? json_string_member(result, "panel_type") : panel.type;
  std::string text = data_text(session, panel, type, json_member(result, "data").value_or("{}"));
  const std::string meta = json_member(result, "meta").value_or("{}");
  for (const std::string& json : json_items(meta, "hints")) {
    const std::string hint = panel_cell_text(json);
    if (session.arguments.verbose || spl2::is_variable_hint(hint)) text += "  hint: " + hint + "\n";
  }
  return heading + text;
}

}  // namespace lynxdb::cli
