#include "services/catalog/splunk_conf.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "data/event/value.h"
#include "platform/base/percent_encoding.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"

namespace lynxdb::catalog {
namespace {

struct Stanza {
  SourceFile* file = nullptr;  // Of its last header.
  std::size_t line = 0;
  std::map<std::string, std::string> values{};

  std::string place() const { return fmt::format("{}:{}", file->path, line); }
  std::string value(const std::string& key) const {
    return values.contains(key) ? values.at(key) : "";
  }
  bool is_switched_on(const std::string& key) const {
    const std::string text = value(key);
    return text == "1" || text == "true" || text == "True" || text == "t";
  }
};

using Stanzas = std::map<std::string, Stanza>;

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

bool is_local_conf(const SourceFile& file) {
  const std::string_view path = file.path;
  const std::string_view directory = path.substr(0, path.rfind('/'));
  return directory == "local" || directory.ends_with("/local");
}

// A JSON string is valid YAML.
std::string conf_member(std::string_view key, std::string_view value) {
  std::string line = std::string(key) + ": ";
  event::append_json_string(value, line);
  return line + '\n';
}

class ConfConverter {
 public:
  ConfReport convert(std::vector<SourceFile>& files) {
    for (const bool is_local : {false, true})
      for (SourceFile& file : files)
        if (is_splunk_conf(file.path) && is_local_conf(file) == is_local) read(file);
    for (const auto& [name, stanza] : macros_)
      add_named(name, stanza, "macro", "args", "definition");
    for (const auto& [name, stanza] : event_types_)
      add_named(name, stanza, "eventtype", "tags", "search");
    add_tags();
    return std::move(report_);
  }

 private:
  // Takes the text out of the file.
  void read(SourceFile& file) {
    const std::string all = std::exchange(file.text, {});
    std::string_view text = all;
    if (text.starts_with(base::kByteOrderMark)) text.remove_prefix(base::kByteOrderMark.size());
    Stanza* stanza = nullptr;  // Null where the keys are ignored.
    for (std::size_t number = 1; !text.empty();) {
      const std::string whole = take_conf_line(text);
      const std::string_view line = base::trim(whole, " \t\r");
      const std::size_t equals = line.find('=');
      if (is_header(line))
        stanza = open_stanza(line, {&file, number});
      else if (stanza != nullptr && !line.starts_with('#') && equals != std::string_view::npos)
        stanza->values[std::string(base::trim(line.substr(0, equals), " \t\r"))] =
            base::trim(line.substr(equals + 1), " \t\r");
      number += 1 + static_cast<std::size_t>(std::ranges::count(whole, '\n'));
    }
  }

  // Also a damaged one, or its keys would overwrite those of the stanza before it.
  static bool is_header(std::string_view line) {
    if (!line.starts_with('[')) return false;
    const std::size_t close = line.rfind(']');
    if (close == std::string_view::npos) return true;
    const std::string_view rest = base::trim(line.substr(close + 1), " \t");
    return rest.empty() || rest.starts_with('#');
  }

  Stanza* open_stanza(std::string_view header, const Stanza& here) {
    const std::size_t close = header.rfind(']');
    if (close == std::string_view::npos) {
      reject(here, std::string(header), "the header has no ]", "close the bracket");
      return nullptr;
    }
    const std::string name(header.substr(1, close - 1));
    if (name == "default") return nullptr;
    const std::string& path = here.file->path;
    Stanzas& stanzas = path.ends_with("macros.conf") ? macros_
                       : path.ends_with("tags.conf") ? tagged_
                                                     : event_types_;
    Stanza& stanza = stanzas.try_emplace(name, here).first->second;
    const bool is_layered = is_local_conf(*here.file) && !is_local_conf(*stanza.file);
    if (stanza.file != here.file && !is_layered && &stanzas != &tagged_)
      report_.warnings.push_back(
          fmt::format("{}: [{}] overrides the stanza at {}; rename one to keep both", here.place(),
                      name, stanza.place()));
    stanza.file = here.file;
    stanza.line = here.line;
    return &stanza;
  }

  void add_named(const std::string& name, const Stanza& stanza, std::string_view kind,
                 const std::string& list, const std::string& body) {
    if (stanza.is_switched_on("disabled")) return;
    const std::string header = "[" + name + "]";
    if (!stanza.values.contains(body))
      return skip(stanza, header, "it has no " + body, "add `" + body + " = TEXT`");
    if (stanza.is_switched_on("iseval"))
      return skip(stanza, header, "iseval is not supported", "write the text that it computes");
    std::string document = conf_member(kind, name);
    for (const std::string& key : {list, std::string("description")})
      if (!stanza.value(key).empty()) document += conf_member(key, stanza.value(key));
    add_if_valid(stanza, header, document + conf_member(body, stanza.value(body)));
  }

  // A stanza of tags.conf is a URL-encoded FIELD=VALUE, and its keys are the tags.
  void add_tags() {
    std::map<std::string, std::pair<const Stanza*, std::string>> tags;
    for (const auto& [name, stanza] : tagged_) {
      const auto is_enabled = [](const auto& tag) { return tag.second == "enabled"; };
      if (std::ranges::none_of(stanza.values, is_enabled)) continue;
      const std::string pair = base::percent_decode(name);
      std::string item = "  - ";
      event::append_json_string(pair, item);
      if (const auto one = read_definition(builtin_kinds(), {"tag: t\nvalues:\n" + item}); !one) {
        reject(stanza, "[" + name + "]", one.error().message, one.error().suggestion);
        continue;
      }
      for (const auto& [tag, state] : stanza.values)
        if (state == "enabled")
          tags.try_emplace(tag, &stanza, "").first->second.second += item + '\n';
    }
    for (const auto& [tag, found] : tags)
      add_if_valid(*found.first, "the tag '" + tag + "'",
                   conf_member("tag", tag) + "values:\n" + found.second);
  }

  void add_if_valid(const Stanza& stanza, const std::string& what, const std::string& members) {
    const std::string document = "---\n" + members;
    const Result<Definition> definition = read_definition(builtin_kinds(), {document});
    if (!definition) {
      const Error error = without_line(definition.error());
      return reject(stanza, what, error.message, error.suggestion);
    }
    // Names that differ only in invalid bytes become the same one.
    if (!added_.insert(fmt::format("{} {}", definition->kind->name, definition->name)).second)
      return reject(stanza, what, "its name is already taken", "save the file as UTF-8");
    stanza.file->text += document;
  }

  void reject(const Stanza& stanza, const std::string& what, std::string_view why,
              std::string_view remedy) {
    skip(stanza, what, why, remedy.empty() ? "correct or remove it" : remedy);
    ++report_.invalid_stanzas;
  }

  void skip(const Stanza& stanza, const std::string& what, std::string_view why,
            std::string_view remedy) {
    report_.warnings.push_back(
        fmt::format("{}: {} is skipped: {}; {}", stanza.place(), what, why, remedy));
  }

  Stanzas macros_;
  Stanzas event_types_;
  Stanzas tagged_;
  std::set<std::string> added_;  // Kind and name.
  ConfReport report_;
};

}  // namespace

bool is_splunk_conf(std::string_view path) {
  return path.ends_with("macros.conf") || path.ends_with("eventtypes.conf") ||
         path.ends_with("tags.conf");
}

ConfReport convert_splunk_confs(std::vector<SourceFile>& files) {
  ConfReport report = ConfConverter().convert(files);
  std::erase_if(
      files, [](const SourceFile& file) { return file.text.empty() && is_splunk_conf(file.path); });
  return report;
}

}  // namespace lynxdb::catalog
