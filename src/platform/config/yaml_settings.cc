#include "platform/config/yaml_settings.h"

#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/text.h"
#include "platform/base/utf8.h"

namespace lynxdb::config {
namespace {

constexpr int kNestingMax = 16;

Error wrong(const std::string& path, std::size_t line, const std::string& what,
            std::string remedy = "") {
  return Error{ErrorCode::kInvalidArgument, path + ":" + std::to_string(line) + ": " + what,
               std::move(remedy)};
}

std::size_t line_of(const YAML::Node& node) {
  const int line = node.Mark().line;
  return line < 0 ? 1 : static_cast<std::size_t>(line) + 1;
}

class Flattener {
 public:
  Flattener(const std::string& path, std::vector<YamlSetting>& out) : path_(path), out_(out) {}

  Result<> add_map(const YAML::Node& map, const std::string& prefix, int depth) {
    if (depth > kNestingMax) return wrong(path_, line_of(map), "nested too deeply");
    for (const auto& pair : map) {
      const std::size_t line = line_of(pair.first);
      if (!pair.first.IsScalar()) return wrong(path_, line, "a key must be a scalar");
      const std::string key = prefix + pair.first.Scalar();
      // `a: {b: 1}` and `a.b: 1` are the same key.
      const auto [before, is_new] = lines_.try_emplace(key, line);
      if (!is_new)
        return wrong(
            path_, line,
            "the key '" + key + "' was already set on line " + std::to_string(before->second));
      TRY(add(key, pair.second, line, depth));
    }
    return {};
  }

 private:
  Result<> add(const std::string& key, const YAML::Node& value, std::size_t line, int depth) {
    if (value.IsMap()) return add_map(value, key + ".", depth + 1);
    std::string text;
    if (value.IsScalar()) text = value.Scalar();
    if (value.IsSequence()) text = TRY(joined(value, line));
    out_.push_back({key, std::move(text), line, value.IsNull()});
    return {};
  }

  Result<std::string> joined(const YAML::Node& list, std::size_t line) const {
    std::string text;
    for (const YAML::Node& item : list) {
      if (!item.IsScalar()) return wrong(path_, line, "a list can contain only scalars");
      if (!text.empty()) text += ',';
      text += item.Scalar();
    }
    return text;
  }

  const std::string& path_;
  std::vector<YamlSetting>& out_;
  std::map<std::string, std::size_t> lines_;  // Of the keys so far, those with keys below them too.
};

// By way of read(), which says what went wrong: a directory can be opened, too.
Result<std::string> read_file(const std::string& path) {
  std::ifstream file(path);
  std::string text;
  std::array<char, 4096> part;
  while (file && (file.read(part.data(), part.size()), file.gcount() > 0)) {
    text.append(part.data(), static_cast<std::size_t>(file.gcount()));
  }
  if (!file.is_open() || file.bad()) {
    return Error{ErrorCode::kIo, "cannot read " + path + ": " + std::strerror(errno)};
  }
  return text;
}

Result<> check_utf8(const std::string& path, std::string_view text) {
  for (std::size_t line = 1; !text.empty(); ++line)
    if (!base::is_utf8(base::take_until(text, '\n')))
      return wrong(path, line, "the file is not UTF-8");
  return {};
}

// yaml-cpp lets the end of the text close a quote, which then swallows all later settings. An end
// marker makes that an error. `text` is otherwise valid.
bool has_unclosed_quote(const std::string& text) {
  try {
    YAML::Load(text + "\n...\n");
    return false;
  } catch (const YAML::Exception&) {
    return true;
  }
}

Result<std::vector<YamlSetting>> parse_settings(const std::string& path, const std::string& text) {
  std::vector<YamlSetting> settings;
  try {
    const std::vector<YAML::Node> documents = YAML::LoadAll(text);
    if (documents.empty()) return settings;
    if (documents.size() > 1)
      return wrong(path, static_cast<std::size_t>(documents[1].Mark().line) + 1,
                   "found a second YAML document: settings must be in a single document");
    const YAML::Node& root = documents.front();
    if (root.IsNull()) return settings;
    if (!root.IsMap()) return wrong(path, 1, "expected `key: value` lines");
    TRY(Flattener(path, settings).add_map(root, "", 0));
    if (has_unclosed_quote(text))
      return wrong(path, settings.empty() ? 1 : settings.back().line,
                   "invalid YAML: a quote is never closed", "add the closing quote");
  } catch (const YAML::Exception& e) {
    return wrong(
        path, static_cast<std::size_t>(std::max(e.mark.line, 0)) + 1,
        "invalid YAML: " + e.msg + " (column " + std::to_string(std::max(e.mark.column, 0) + 1) +
            ")",
        "indent with spaces, not tabs, and quote values that begin with | * ! { or contain \": \"");
  }
  return settings;
}

}  // namespace

Result<> read_yaml_settings(const std::string& path,
                            const std::function<Result<>(const YamlSetting&)>& add) {
  const std::string text = TRY(read_file(path));
  TRY(check_utf8(path, text));
  for (const YamlSetting& setting : TRY(parse_settings(path, text))) TRY(add(setting));
  return {};
}

}  // namespace lynxdb::config
