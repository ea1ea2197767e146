#include "services/dashboards/dashboard.h"

#include <fmt/format.h>

#include "data/event/json_writer.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/lexer.h"

namespace lynxdb::dashboards {
namespace {

void write_variable_json(const Variable& variable, event::JsonWriter& out) {
  out.name(variable.name).begin_object().name("default").raw(value_json(variable.value));
  if (!variable.values.empty()) {
    out.name("values").begin_array();
    for (const spl2::Literal& value : variable.values) out.raw(value_json(value));
    out.end_array();
  }
  if (!variable.label.empty()) out.member("label", variable.label);
  out.end_object();
}

void write_thresholds_json(const Thresholds& thresholds, event::JsonWriter& out) {
  out.name("thresholds").begin_object();
  if (thresholds.warn) out.name("warn").raw(fmt::to_string(*thresholds.warn));
  if (thresholds.critical) out.name("critical").raw(fmt::to_string(*thresholds.critical));
  if (thresholds.below) out.member("below", true);
  out.end_object();
}

void write_panel_json(const Panel& panel, event::JsonWriter& out) {
  out.begin_object().member("title", panel.title);
  out.member(panel.is_text() ? "text" : "query", panel.is_text() ? panel.text : panel.query);
  out.member("width", panel.width).member("height", panel.height);
  if (!panel.type.empty()) out.member("type", panel.type);
  if (!panel.unit.empty()) out.member("unit", panel.unit);
  if (panel.thresholds.is_set()) write_thresholds_json(panel.thresholds, out);
  if (panel.sparkline) out.member("sparkline", true);
  if (panel.compare) out.member("compare", true);
  if (!panel.description.empty()) out.member("description", panel.description);
  if (!panel.comment.empty()) out.member("comment", panel.comment);
  out.end_object();
}

}  // namespace

spl2::Variables Dashboard::default_variables() const {
  spl2::Variables defaults;
  for (const Variable& variable : variables) defaults[variable.name] = variable.value;
  return defaults;
}

spl2::Literal typed_value(std::string_view text) {
  if (text == "true" || text == "false") return text == "true";
  const std::optional<spl2::Literal> number = spl2::parse_number(text);
  return number && spl2::literal_text(*number) == text ? *number : std::string(text);
}

std::string value_json(const spl2::Literal& value) {
  const auto* text = std::get_if<std::string>(&value);
  if (text == nullptr) return spl2::literal_text(value);
  return event::json_form(event::ValueView::string(*text));
}

std::string to_json(const Dashboard& dashboard) {
  event::JsonObject out;
  out.member("dashboard", dashboard.name).member("title", dashboard.title);
  out.member("description", dashboard.description).member("since", dashboard.since);
  out.member("refresh", dashboard.refresh).member("comment", dashboard.comment);
  if (dashboard.dialect != spl2::Dialect::kLynx)
    out.member("dialect", spl2::dialect_name(dashboard.dialect));
  out.name("filters").strings(dashboard.filters).name("variables").begin_object();
  for (const Variable& variable : dashboard.variables) write_variable_json(variable, out);
  out.end_object().name("panels").begin_array();
  for (const Panel& panel : dashboard.panels) write_panel_json(panel, out);
  out.end_array();
  return out.finish();
}

}  // namespace lynxdb::dashboards
