#include "services/catalog/splunk_conf.h"

#include <algorithm>
#include <map>

#include "data/event/value.h"
#include "platform/base/percent_encoding.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"

namespace lynxdb::catalog {
namespace {

using Stanza = std::map<std::string, std::string>;

// Takes one line off `text`. A backslash at its end continues it.
std::string take_conf_line(std::string_view& text) {
  std::string line;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    line += text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    if (line.ends_with('\r')) line.pop_back();
    if (!line.ends_with('\\')) break;
    line.back() = '\n';
  }
  return line;
}

std::map<std::string, Stanza> read_stanzas(std::string_view text) {
  if (text.starts_with(base::kByteOrderMark)) text.remove_prefix(base::kByteOrderMark.size());
  std::map<std::string, Stanza> stanzas;
  Stanza* stanza = &stanzas["default"];
  while (!text.empty()) {
    const std::string whole = take_conf_line(text);
    const std::string_view line = base::trim(whole, " \t\r");
    const std::size_t equals = line.find('=');
    if (line.starts_with('[') && line.ends_with(']'))
      stanza = &stanzas[std::string(line.substr(1, line.size() - 2))];
    else if (!line.starts_with('#') && equals != std::string_view::npos)
      (*stanza)[std::string(base::trim(line.substr(0, equals), " \t\r"))] =
          base::trim(line.substr(equals + 1), " \t\r");
  }
  stanzas.erase("default");
  return stanzas;
}

bool is_switched_on(Stanza& stanza, const std::string& key) {
  const std::string& value = stanza[key];
  return value == "1" || value == "true" || value == "True" || value == "t";
}

// A JSON string is valid YAML.
std::string conf_member(std::string_view key, std::string_view value) {
  std::string line = std::string(key) + ": ";
  event::append_json_string(value, line);
  return line + '\n';
}

std::string tag_documents(const std::map<std::string, Stanza>& stanzas) {
  std::map<std::string, std::string> tags;
  for (const auto& [pair, stanza] : stanzas)
    for (const auto& [tag, state] : stanza) {
      if (state != "enabled") continue;
      // The stanzas of tags.conf are URL-encoded.
      event::append_json_string(base::percent_decode(pair), tags[tag].append("  - "));
      tags[tag] += '\n';
    }
  std::string documents;
  for (const auto& [tag, values] : tags)
    documents.append("---\n").append(conf_member("tag", tag)).append("values:\n").append(values);
  return documents;
}

}  // namespace

bool is_splunk_conf(std::string_view path) {
  return path.ends_with("macros.conf") || path.ends_with("eventtypes.conf") ||
         path.ends_with("tags.conf");
}

std::string splunk_conf_documents(std::string_view path, std::string_view text,
                                  std::vector<std::string>& skipped) {
  std::map<std::string, Stanza> stanzas = read_stanzas(text);
  if (path.ends_with("tags.conf")) return tag_documents(stanzas);
  const bool has_macros = path.ends_with("macros.conf");
  const std::string body = has_macros ? "definition" : "search";
  std::string documents;
  for (auto& [name, stanza] : stanzas) {
    if (is_switched_on(stanza, "disabled")) continue;
    if (is_switched_on(stanza, "iseval") || !stanza.contains(body)) {
      skipped.push_back("[" + name + "] is skipped: " +
                        (stanza.contains(body) ? "iseval is not supported" : "it has no " + body));
      continue;
    }
    documents += "---\n" + conf_member(has_macros ? "macro" : "eventtype", name);
    for (const std::string key : {has_macros ? "args" : "tags", "description"})
      if (!stanza[key].empty()) documents += conf_member(key, stanza[key]);
    documents += conf_member(body, stanza[body]);
  }
  return documents;
}

}  // namespace lynxdb::catalog
