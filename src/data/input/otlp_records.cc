#include "data/input/otlp_records.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

#include "data/input/json_members.h"
#include "data/input/row_writer.h"

namespace lynxdb::input {
namespace {

bool is_given(std::string_view value) {
  return !value.empty() && value != "null" && value != "\"\"" && value != "\"0\"" && value != "0";
}

void append_attributes(std::string_view attributes, int level, std::string& out);

enum class ValueType : std::uint8_t { kUnknown, kPlain, kNumber, kList, kMap };

ValueType value_type(std::string_view name) {
  const auto is = [name](std::string_view type) {
    if (!name.starts_with(type)) return false;
    const std::string_view rest = name.substr(type.size());
    return rest == "Value" || rest == "_value";
  };
  if (is("string") || is("bool") || is("bytes")) return ValueType::kPlain;
  if (is("int") || is("double")) return ValueType::kNumber;
  if (is("array")) return ValueType::kList;
  return is("kvlist") ? ValueType::kMap : ValueType::kUnknown;
}

void append_any_value(std::string_view any, int level, std::string& out) {
  ValueType type = ValueType::kUnknown;
  std::string_view value = "null";
  for_each_member(any, [&](std::string_view name, std::string_view member) {
    const ValueType named = value_type(name);
    if (named == ValueType::kUnknown || member == "null") return;
    type = named;
    value = member;
  });
  if (type == ValueType::kNumber && value.starts_with('"')) {
    const std::string_view digits = value.substr(1, value.size() - 2);
    out += is_json_number(digits) ? digits : value;
    return;
  }
  const bool is_list = type == ValueType::kList;
  if (level == kOtlpLevelsMax || (!is_list && type != ValueType::kMap)) {
    out += value;
    return;
  }
  const auto [values] = pick(value, {"values"});
  out += is_list ? '[' : '{';
  const std::size_t begin = out.size();
  if (is_list) {
    for_each_element(values, [&](std::string_view element) {
      if (out.size() > begin) out += ',';
      append_any_value(element, level + 1, out);
    });
  } else {
    append_attributes(values, level + 1, out);
  }
  out += is_list ? ']' : '}';
}

void append_name(std::string_view quoted, std::string& out) {
  if (!out.empty() && out.back() != '{') out += ',';
  out.append(quoted).append(":");
}

void append_attributes(std::string_view attributes, int level, std::string& out) {
  for_each_element(attributes, [&](std::string_view attribute) {
    const auto [key, value] = pick(attribute, {"key", "value"});
    if (!key.starts_with('"') || key == "\"\"") return;
    append_name(key, out);
    append_any_value(value, level, out);
  });
}

std::string in_snake_case(std::string_view name) {
  std::string words;
  for (const char c : name) {
    const bool is_capital = c >= 'A' && c <= 'Z';
    if (is_capital) words += '_';
    words += is_capital ? static_cast<char>(c | 0x20) : c;
  }
  return words;
}

// What the time and the names of a record are in its line.
void append_record(std::string_view record, std::string_view resource, std::string_view scope,
                   std::string& out) {
  std::string_view time;
  std::string_view observed;
  std::string_view attributes;
  for_each_member(record, [&](std::string_view name, std::string_view value) {
    if (name == "timeUnixNano" || name == "time_unix_nano") time = value;
    if (name == "observedTimeUnixNano" || name == "observed_time_unix_nano") observed = value;
    if (name == "attributes") attributes = value;
  });
  out += '{';
  if (!is_given(time)) time = observed;
  if (is_given(time)) out.append("\"_time\":").append(time);
  append_members(resource, out);
  append_members(scope, out);
  append_attributes(attributes, 0, out);
  for_each_member(record, [&](std::string_view name, std::string_view value) {
    if (!is_given(value) || name == "attributes" || value == time) return;
    append_name('"' + in_snake_case(name) + '"', out);
    if (name == "body")
      append_any_value(value, 0, out);
    else if (name == "severityNumber")
      out += otlp_severity(value);
    else
      out += value;
  });
  out += "}\n";
}

void append_scope(std::string_view scope, std::string& out) {
  for_each_member(scope, [&](std::string_view name, std::string_view value) {
    if (name == "attributes") append_attributes(value, 0, out);
    if ((name != "name" && name != "version") || !is_given(value)) return;
    begin_member(name == "name" ? kOtlpScopeName : kOtlpScopeVersion, out);
    out += value;
  });
}

bool are_scopes(std::string_view name) {
  constexpr std::array<std::string_view, 3> kNames = {"scopeLogs", "scope_logs",
                                                      "instrumentationLibraryLogs"};
  return std::find(kNames.begin(), kNames.end(), name) != kNames.end();
}

}  // namespace

OtlpGroup read_resource_logs(std::string_view resource_logs) {
  OtlpGroup group;
  for_each_member(resource_logs, [&](std::string_view name, std::string_view value) {
    // For a while both the old and the new name were written, and one of them may be empty.
    if (are_scopes(name) && value != "[]" && value != "null") group.list = value;
    if (name != "resource") return;
    for_each_member(value, [&](std::string_view member, std::string_view attributes) {
      if (member == "attributes") append_attributes(attributes, 0, group.members);
    });
  });
  return group;
}

OtlpGroup read_scope_logs(std::string_view scope_logs) {
  OtlpGroup group;
  for_each_member(scope_logs, [&](std::string_view name, std::string_view value) {
    if (name == "scope" || name == "instrumentationLibrary") append_scope(value, group.members);
    if (name == "logRecords" || name == "log_records" || name == "logs") group.list = value;
  });
  return group;
}

void append_otlp_value(std::string_view any, std::string& out) { append_any_value(any, 0, out); }

void append_otlp_attributes(std::string_view attributes, std::string& members) {
  append_attributes(attributes, 0, members);
}

std::string otlp_severity(std::string_view value) {
  constexpr std::string_view kStart = "\"SEVERITY_NUMBER_";
  constexpr std::array<std::string_view, 6> kLevels = {"TRACE", "DEBUG", "INFO",
                                                       "WARN",  "ERROR", "FATAL"};
  const std::string_view name =
      value.starts_with(kStart) ? value.substr(kStart.size()) : std::string_view();
  for (std::size_t i = 0; i < kLevels.size(); ++i) {
    if (!name.starts_with(kLevels[i])) continue;
    const char step = name[kLevels[i].size()];
    return std::to_string(4 * i + (step >= '2' && step <= '4' ? step - '0' : 1));
  }
  return std::string(value);
}

bool append_log_records(std::string_view resource_logs, std::size_t bytes_max, std::string& out) {
  const std::size_t begin = out.size();
  bool have_all = true;
  const OtlpGroup resource = read_resource_logs(resource_logs);
  for_each_element(resource.list, [&](std::string_view scope_logs) {
    const OtlpGroup scope = read_scope_logs(scope_logs);
    for_each_element(scope.list, [&](std::string_view record) {
      have_all = have_all && out.size() - begin < bytes_max;
      if (have_all)
        append_record(record, resource.members, scope.members, out);
      else
        append_record(record, {}, {}, out);
    });
  });
  return have_all;
}

}  // namespace lynxdb::input
