#include "ingest/protocols/loki/labels.h"

#include <algorithm>
#include <utility>

#include "platform/base/ascii.h"
#include "platform/base/go_escapes.h"
#include "platform/base/text.h"

namespace lynxdb::protocols::loki {
namespace {

bool take(std::string_view& rest, char c) {
  rest = base::trim_start(rest);
  if (!rest.starts_with(c)) return false;
  rest.remove_prefix(1);
  return true;
}

// Wider than Prometheus's: clients pass on names like `app.kubernetes.io/name`.
std::string_view take_plain_name(std::string_view& rest) {
  rest = base::trim_start(rest);
  const auto* const end = std::ranges::find_if_not(rest, [](char c) {
    return base::is_alphanumeric(c) || c == '_' || c == '.' || c == '-' || c == '/' || c == ':';
  });
  const std::string_view name(rest.begin(), end);
  rest.remove_prefix(name.size());
  return name;
}

bool starts_quoted(std::string_view rest) {
  return rest.starts_with('"') || rest.starts_with('\'') || rest.starts_with('`');
}

bool take_quoted(std::string_view& rest, std::string& out) {
  rest = base::trim_start(rest);
  if (!starts_quoted(rest)) return false;
  const char quote = rest.front();
  rest.remove_prefix(1);
  while (!rest.empty()) {
    const char c = rest.front();
    rest.remove_prefix(1);
    if (c == quote) return true;
    if (c != '\\' || quote == '`')
      out += c;
    else if (!base::take_go_escape(rest, quote, out))
      return false;
  }
  return false;
}

bool take_label(std::string_view& rest, Label& label) {
  label.name = take_plain_name(rest);
  if (label.name.empty() && !take_quoted(rest, label.name)) return false;
  return take(rest, '=') && take_quoted(rest, label.value);
}

// Whether a value may end before this: all labels do, or `, name="` follows.
bool ends_value(std::string_view rest) {
  rest = base::trim_start(rest);
  return rest.empty() ||
         (take(rest, ',') && !take_plain_name(rest).empty() && rest.starts_with("=\""));
}

bool take_unescaped_label(std::string_view& rest, Label& label) {
  label.name = take_plain_name(rest);
  if (label.name.empty() || !take(rest, '=') || !take(rest, '"')) return false;
  std::size_t end = rest.find('"');
  while (end != std::string_view::npos && !ends_value(rest.substr(end + 1)))
    end = rest.find('"', end + 1);
  if (end == std::string_view::npos) return false;
  label.value = rest.substr(0, end);
  rest.remove_prefix(end + 1);
  return true;
}

// `rest` is what stands between the braces.
std::optional<std::vector<Label>> read_list(std::string_view rest,
                                            bool (*take_one)(std::string_view&, Label&)) {
  std::vector<Label> labels;
  for (rest = base::trim_start(rest); !rest.empty(); rest = base::trim_start(rest)) {
    if (labels.size() == kLabelsMax || !take_one(rest, labels.emplace_back())) return std::nullopt;
    if (!take(rest, ',') && !rest.empty()) return std::nullopt;
  }
  return labels;
}

}  // namespace

std::optional<std::vector<Label>> read_labels(std::string_view text) {
  text = base::trim_end(text);
  if (!take(text, '{') || !text.ends_with('}')) return std::nullopt;
  text.remove_suffix(1);
  std::optional<std::vector<Label>> labels = read_list(text, take_label);
  return labels ? std::move(labels) : read_list(text, take_unescaped_label);
}

}  // namespace lynxdb::protocols::loki
