// CEF and LEEF: a header between bars, then pairs.
#include <map>

#include "data/event/parse/key_value.h"
#include "data/event/parse/security_header.h"
#include "data/formats/readers.h"
#include "platform/base/text.h"

namespace lynxdb::formats {
namespace {

// From `CEF:` or `LEEF:` on. Devices put all kinds of prefixes in front of it.
std::string_view from_marker(std::string_view text, std::string_view marker) {
  constexpr std::size_t kPrefixBytesMax = 512;
  const std::size_t at = text.substr(0, kPrefixBytesMax).find(marker);
  if (at == std::string_view::npos || text.starts_with('{')) return {};
  const auto header = event::find_security_header(text.substr(at));
  return header && header->end > 0 && header->begin == 0 ? text.substr(at) : std::string_view();
}

void add_security_header(std::string_view text, std::span<const std::string_view> names,
                         Fields& fields) {
  std::size_t at = text.find(':') + 1;
  std::string value;
  for (const std::string_view name : names) {
    for (value.clear(); at < text.size() && text[at] != '|'; ++at) {
      if (text.substr(at, 2) == "\\|" || text.substr(at, 2) == "\\\\") ++at;
      value += text[at];
    }
    ++at;
    if (!fields.wants(name)) continue;
    const std::string_view kept = fields.arena().copy(base::trim(value));
    if (name == "severity")
      fields.add_typed(name, kept);
    else
      fields.add_text(name, kept);
  }
}

// With `has_labels`, `cs1Label=zone cs1=eu` also gives zone.
void add_extensions(std::string_view text, bool has_labels, Fields& fields) {
  constexpr std::string_view kLabel = "Label";
  std::map<std::string_view, event::ValueView> values;
  std::vector<event::KeyValue> labels;
  event::KeyValueScanner pairs(text);
  while (const std::optional<event::KeyValue> pair = pairs.next()) {
    if (is_absent(pair->text)) continue;
    const event::ValueView value = event::typed_value(*pair, fields.arena());
    fields.add(pair->key, value);
    if (!has_labels) continue;
    if (pair->key.ends_with(kLabel))
      labels.push_back(*pair);
    else
      values.emplace(pair->key, value);
  }
  for (const event::KeyValue& label : labels) {
    const auto value = values.find(label.key.substr(0, label.key.size() - kLabel.size()));
    if (value != values.end()) fields.add(label.text, value->second);
  }
}

}  // namespace

bool read_cef(std::string_view text, Fields& fields) {
  static constexpr std::string_view kNames[] = {"cef_version",    "device_vendor", "device_product",
                                                "device_version", "signature_id",  "name",
                                                "severity"};
  text = from_marker(text, "CEF:");
  if (text.empty()) return false;
  add_security_header(text, kNames, fields);
  add_extensions(text, true, fields);
  return true;
}

bool read_leef(std::string_view text, Fields& fields) {
  static constexpr std::string_view kNames[] = {"leef_version", "device_vendor", "device_product",
                                                "device_version", "event_id"};
  text = from_marker(text, "LEEF:");
  if (text.empty()) return false;
  add_security_header(text, kNames, fields);
  add_extensions(text, false, fields);
  return true;
}

}  // namespace lynxdb::formats
