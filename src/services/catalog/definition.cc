#include "services/catalog/definition.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <utility>

#include "consensus/metadata/records.h"
#include "platform/base/stop_scope.h"
#include "platform/base/suggest.h"
#include "platform/base/utf8.h"
#include "services/catalog/kinds/alerts.h"
#include "services/catalog/kinds/loki_groups.h"
#include "services/catalog/list_items.h"

namespace lynxdb::catalog {
namespace {

constexpr std::size_t kNameBytesMax = 255;
constexpr std::size_t kErrorsMax = 100;

std::string suggest_kind(Kinds kinds, std::string_view written) {
  std::vector<std::string_view> names;
  for (const Kind& kind : kinds) names.push_back(kind.name);
  if (const auto nearest = base::suggest(written, names)) return "did you mean " + *nearest + "?";
  return fmt::format("valid kinds: {}", fmt::join(names, ", "));
}

// A name is one segment of a URL.
Result<std::string> read_name(const Kind& kind, const Node& root, const Node& node) {
  std::string name = TRY(node.scalar());
  if (kind.qualified_name != nullptr && !name.empty()) name = kind.qualified_name(root, name);
  const auto is_forbidden = [&kind](unsigned char c) {
    return c < ' ' || c == 0x7F || (c == '/' && !kind.allows_slashes);
  };
  if (name.empty() || name.size() > kNameBytesMax || name == "." || name == ".." ||
      std::ranges::any_of(name, is_forbidden) || !base::is_utf8(name))
    return node.error("invalid name", "use 1 to 255 bytes, without slashes or control characters");
  return name;
}

// Editors can jump to "PATH:3: ...".
std::string located(std::string_view path, std::size_t line, std::string_view message) {
  return fmt::format("{}:{}: {}", path, line, message);
}

Error too_many_of(const Kind& kind, std::string_view path, std::size_t line) {
  return {ErrorCode::kConflict,
          located(path, line,
                  fmt::format("the '{}' quota is exceeded: at most {} entries", kind.name,
                              metadata::kRecordsPerKindMax)),
          "apply fewer"};
}

// yaml-cpp lets the end of the text close a quote, which then swallows all later keys. An end
// marker makes that an error. Stored texts were accepted without this check, and still load.
Result<> check_quotes_are_closed(const Node& root, const std::string& text) {
  constexpr std::string_view kEnd = "\n...\n";
  if (parse_document(text + std::string(kEnd), 1, text.size() + kEnd.size())) return {};
  const Node* last = &root;
  while (!last->children.empty()) last = &last->children.back();
  return last->error("invalid YAML: a quote is never closed", "add the closing quote");
}

// Where a definition begins. The line is 0 if it came alone, and not from a file.
struct Origin {
  const SourceFile& file;
  std::size_t line = 0;
};

Result<Definition> checked_definition(const Kind& kind, Node root, const Node& name,
                                      std::string text, const Origin& origin) {
  const SourceFile& file = origin.file;
  if (!file.dialect.empty() && kind.name == kAlertsKind.name) set_default_dialect(file, root, text);
  // Keys may have been added to it.
  if (text.size() > kDocumentBytesMax) return parse_document(text, root.line).error();
  TRY(check_quotes_are_closed(root, text));
  Definition definition{&kind, TRY(read_name(kind, root, name)), std::move(text)};
  Warnings warnings;
  TRY(kind.check(root, warnings));
  for (const Warning& warning : warnings)
    definition.warnings.push_back(
        origin.line == 0
            ? warning.message()
            : located(file.path, warning.line == 0 ? origin.line : warning.line, warning.text));
  return definition;
}

Result<Definition> read_list_item(const Kind& kind, const Node& root, std::string text,
                                  const Origin& origin) {
  const Node* const found = root.find(kind.list_key);
  if (found == nullptr)
    return root.error(fmt::format("expected a `{}:` line", kind.list_key), "check the indentation");
  const Node& list = *found;
  if (list.type != Node::Type::kList || list.children.size() != 1)
    return list.error(fmt::format("'{}' must be a list with one item", kind.list_key),
                      "start each item with `- name:`; `lynxdb apply` takes files with several");
  const Node* const name = list.children.front().find("name");
  if (name == nullptr) return list.children.front().error("'name' is missing", "add `name: NAME`");
  return checked_definition(kind, root, *name, std::move(text), origin);
}

Result<Definition> read_whole_document(Kinds kinds, const DocumentText& document,
                                       const Origin& origin) {
  const Node root = TRY(parse_document(document.text, document.first_line));
  for (const Node& member : root.children) {
    const auto kind = std::ranges::find(kinds, member.key, &Kind::name);
    if (kind == kinds.end()) continue;
    return checked_definition(*kind, root, member, std::string(document.text), origin);
  }
  for (const Kind& kind : kinds)
    if (!kind.list_key.empty() && root.find(kind.list_key) != nullptr)
      return read_list_item(kind, root, std::string(document.text), origin);
  if (root.find("apiVersion") != nullptr)
    return root.error("this is a Kubernetes object, not a definition",
                      "save the rules under its `data` or `spec` in a file of their own");
  return root.error("a definition needs a `KIND: NAME` line",
                    suggest_kind(kinds, root.children.empty() ? "" : root.children.front().key));
}

// Loki keeps each tenant's rules in a directory, so their files and groups often share names.
std::string remedy_for_repeated(const Definition& definition) {
  const Result<Node> document = parse_document(definition.text);
  if (definition.kind->name != kAlertsKind.name || !document || !loki_place_of(*document))
    return "remove one of them";
  return "rename one of them, or give each file a `tenant:` or `namespace:` line";
}

struct FoundDefinition {
  std::size_t line;
  Result<Definition> definition;
};

// One definition, or one for each item of a kind's list.
std::vector<FoundDefinition> read_definitions(Kinds kinds, const DocumentText& document,
                                              const SourceFile& file) {
  // A role has a list of `groups` too.
  const auto names_its_kind = [&](const ListItem& item) {
    return item.root && std::ranges::any_of(kinds, [&](const Kind& kind) {
             return item.root->find(kind.name) != nullptr;
           });
  };
  std::vector<FoundDefinition> found;
  for (const Kind& kind : kinds) {
    if (kind.list_key.empty()) continue;
    std::vector<ListItem> items = split_list_items(document, kind.list_key, kind.file_keys);
    if (std::ranges::any_of(items, names_its_kind)) continue;
    for (ListItem& item : items)
      found.push_back({item.line, item.root ? read_list_item(kind, *item.root, std::move(item.text),
                                                             {file, item.line})
                                            : item.root.error()});
  }
  if (found.empty())
    found.push_back(
        {document.first_line, read_whole_document(kinds, document, {file, document.first_line})});
  return found;
}

}  // namespace

Result<const Kind*> find_kind(Kinds kinds, std::string_view name) {
  const auto found = std::ranges::find(kinds, name, &Kind::name);
  if (found != kinds.end()) return &*found;
  return Error{ErrorCode::kNotFound, fmt::format("unknown kind '{}'", name),
               suggest_kind(kinds, name)};
}

Result<Definition> read_definition(Kinds kinds, const DocumentText& document) {
  return read_whole_document(kinds, document, {SourceFile{}});
}

Error abandoned_request() { return {ErrorCode::kCancelled, "the request was abandoned"}; }

CheckedFiles check_files(Kinds kinds, std::span<const SourceFile> files) {
  CheckedFiles checked;
  std::map<std::string, std::string> places;
  std::map<std::string_view, std::size_t> counts;
  const auto add = [&](const std::string& path, FoundDefinition& found) -> Result<> {
    Definition definition = TRY(std::move(found.definition));
    const auto [first, is_new] =
        places.try_emplace(fmt::format("{} '{}'", definition.kind->name, definition.name),
                           fmt::format("{}:{}", path, found.line));
    if (!is_new)
      return Error{ErrorCode::kInvalidArgument,
                   first->first + " is already defined at " + first->second,
                   remedy_for_repeated(definition)};
    checked.definitions.push_back(std::move(definition));
    return {};
  };
  for (const SourceFile& file : files) {
    for (const DocumentText& document : split_documents(file.text)) {
      if (base::must_stop()) return {.definitions = {}, .errors = {abandoned_request()}};
      for (FoundDefinition& found : read_definitions(kinds, document, file)) {
        if (found.definition &&
            ++counts[found.definition->kind->name] > metadata::kRecordsPerKindMax) {
          checked.errors.push_back(too_many_of(*found.definition->kind, file.path, found.line));
          return checked;
        }
        const Result<> added = add(file.path, found);
        if (added) continue;
        const Error& error = added.error();
        checked.errors.emplace_back(ErrorCode::kInvalidArgument,
                                    error.line == 0
                                        ? located(file.path, found.line, error.message)
                                        : located(file.path, error.line, error.reason()),
                                    error.suggestion);
        if (checked.errors.size() == kErrorsMax) return checked;
      }
    }
  }
  return checked;
}

}  // namespace lynxdb::catalog
