#include "services/catalog/document.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/node/node.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <utility>

#include "data/event/parse/json_escapes.h"
#include "platform/base/suggest.h"
#include "platform/base/utf8.h"

namespace lynxdb::catalog {
namespace {

constexpr std::size_t kDepthMax = 32;
constexpr std::size_t kTreeBytesMax = std::size_t{8} << 20U;

std::string_view take_line(std::string_view& text) {
  const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
  text.remove_prefix(line.size());
  return line;
}

// The value of a leading \uXXXX, or 0.
unsigned escaped_code_unit(std::string_view text) {
  return static_cast<unsigned>(std::max(event::json_code_unit(text.begin(), text.end()), 0));
}

// JSON writes characters above U+FFFF as surrogate pairs, which yaml-cpp rejects.
std::string join_surrogate_pairs(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\r\n\xEF\xBB\xBF");
  if (first == std::string_view::npos || text[first] != '{') return std::string(text);
  std::string joined;
  while (!text.empty()) {
    const unsigned high = escaped_code_unit(text) - 0xD800;
    const unsigned low = high < 0x400 ? escaped_code_unit(text.substr(6)) - 0xDC00 : 0x400;
    const std::string_view next = text.substr(0, low < 0x400 ? 12 : text[0] == '\\' ? 2 : 1);
    joined +=
        low < 0x400 ? fmt::format("\\U{:08X}", 0x10000 + (high << 10U) + low) : std::string(next);
    text.remove_prefix(next.size());
  }
  return joined;
}

// Uses parser events because yaml-cpp's own tree allows cycles and has no limits. Throwing is the
// only way to stop the parser.
class TreeBuilder final : public YAML::EventHandler {
 public:
  explicit TreeBuilder(std::size_t first_line) : first_line_(first_line) {}

  std::size_t line_at(const YAML::Mark& mark) const {
    return first_line_ + static_cast<std::size_t>(std::max(mark.line, 0));
  }
  Node take_root() { return std::move(root_); }

  void OnDocumentStart(const YAML::Mark& mark) override {
    mark_ = mark;
    // At a stray comma, yaml-cpp reports empty documents forever.
    if (mark.pos == std::exchange(document_start_, mark.pos)) fail("unexpected character");
  }
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    add(make(Node::Type::kNull, mark), anchor);
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    mark_ = mark;
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end()) fail("an alias cannot refer to its own parent");
    charge(found->second, open_.size());
    add(found->second, YAML::NullAnchor);
  }
  void OnScalar(const YAML::Mark& mark, const std::string& /*tag*/, YAML::anchor_t anchor,
                const std::string& value) override {
    Node node = make(Node::Type::kScalar, mark);
    node.text = value;
    add(std::move(node), anchor);
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string& /*tag*/, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value /*style*/) override {
    open_.push_back({make(Node::Type::kList, mark), anchor});
  }
  void OnMapStart(const YAML::Mark& mark, const std::string& /*tag*/, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value /*style*/) override {
    open_.push_back({make(Node::Type::kMap, mark), anchor});
  }
  void OnSequenceEnd() override { close(); }
  void OnMapEnd() override { close(); }

 private:
  struct Collection {
    Node node;
    YAML::anchor_t anchor;
    std::optional<Node> pending_key{};
    std::set<std::string> keys{};
  };

  [[noreturn]] void fail(const std::string& why) const { throw YAML::ParserException(mark_, why); }

  Node make(Node::Type type, const YAML::Mark& mark) {
    mark_ = mark;
    Node node{.type = type, .line = line_at(mark)};
    charge(node, open_.size());
    return node;
  }

  void charge(const Node& node, std::size_t depth) {
    if (depth > kDepthMax) fail("the document is nested too deeply");
    bytes_ += sizeof(Node) + node.key.size() + node.text.size();
    if (bytes_ > kTreeBytesMax) fail("the document expands to too many values");
    for (const Node& child : node.children) charge(child, depth + 1);
  }

  void close() {
    Collection done = std::move(open_.back());
    open_.pop_back();
    add(std::move(done.node), done.anchor);
  }

  void add(Node node, YAML::anchor_t anchor) {
    if (anchor != YAML::NullAnchor) {
      charge(node, 0);
      anchors_[anchor] = node;
    }
    if (!open_.empty()) return add_child(open_.back(), std::move(node));
    if (node.type == Node::Type::kNull) return;
    if (root_.type != Node::Type::kNull) fail("expected one document, but found a second");
    root_ = std::move(node);
  }

  void add_child(Collection& parent, Node node) const {
    if (parent.node.type == Node::Type::kMap && !parent.pending_key) {
      if (node.type != Node::Type::kScalar) fail("a key must be plain text");
      if (!parent.keys.insert(node.text).second) fail("duplicate key '" + node.text + "'");
      parent.pending_key = std::move(node);
      return;
    }
    if (parent.pending_key) {
      node.key = std::move(parent.pending_key->text);
      node.line = parent.pending_key->line;
      parent.pending_key.reset();
    }
    parent.node.children.push_back(std::move(node));
  }

  const std::size_t first_line_;
  YAML::Mark mark_;
  int document_start_ = -1;
  std::size_t bytes_ = 0;
  std::vector<Collection> open_;
  std::map<YAML::anchor_t, Node> anchors_;
  Node root_{.line = first_line_};
};

}  // namespace

const Node* Node::find(std::string_view name) const {
  const auto found = std::ranges::find(children, name, &Node::key);
  return type == Type::kMap && found != children.end() ? &*found : nullptr;
}

Result<std::string> Node::scalar() const {
  if (type == Type::kScalar) return text;
  return error(key.empty() ? "expected a single value" : "'" + key + "' needs a single value",
               "quote values that begin with [, { or #");
}

Result<> Node::allow_keys(std::initializer_list<std::string_view> names) const {
  const std::vector<std::string_view> known(names);
  const std::string listed = fmt::format("valid keys: {}", fmt::join(known, ", "));
  if (type != Type::kMap) return error("expected `key: value` lines", listed);
  for (const Node& child : children) {
    if (std::ranges::find(known, child.key) != known.end()) continue;
    const auto nearest = base::suggest(child.key, known);
    return child.error("unknown key '" + child.key + "'",
                       nearest ? "did you mean " + *nearest + "?" : listed);
  }
  return {};
}

Error Node::error(std::string_view message, std::string remedy) const {
  return Error{ErrorCode::kInvalidArgument, std::string(message), std::move(remedy)}.at_line(line);
}

std::string Warning::message() const {
  return line == 0 ? text : fmt::format("line {}: {}", line, text);
}

Error without_line(const Error& error) {
  if (error.line == 0) return error;
  return {error.code, std::string(error.reason()), error.suggestion};
}

Result<Node> parse_document(std::string_view text, std::size_t first_line, std::size_t bytes_max) {
  Node place{.line = first_line};
  if (text.size() > bytes_max)
    return place.error(fmt::format("the definition is larger than {} KB", bytes_max / 1024),
                       "split it into several");
  for (std::string_view rest = text; !rest.empty(); ++place.line) {
    const std::string_view line = take_line(rest);
    if (!base::is_utf8(line) || line.find('\0') != std::string_view::npos)
      return place.error("invalid UTF-8", "save the file as UTF-8");
  }
  TreeBuilder builder(first_line);
  try {
    std::istringstream stream(join_surrogate_pairs(text));
    YAML::Parser parser(stream);
    while (parser.HandleNextDocument(builder)) {
    }
  } catch (const YAML::Exception& failure) {
    place.line = builder.line_at(failure.mark);
    return place.error(
        fmt::format("invalid YAML: {} (column {})", failure.msg,
                    std::max(failure.mark.column, 0) + 1),
        "indent with spaces, not tabs, and quote values that begin with | * ! { or contain \": \"");
  }
  return builder.take_root();
}

std::vector<DocumentText> split_documents(std::string_view file) {
  constexpr std::string_view kBlank = " \t\r\n";
  std::vector<DocumentText> documents;
  std::optional<DocumentText> next = DocumentText{file, 1};  // Until it proves to have content.
  if (file.starts_with(base::kByteOrderMark)) file.remove_prefix(base::kByteOrderMark.size());
  for (std::size_t number = 1; !file.empty(); ++number) {
    const DocumentText here{file, number};
    std::string_view line = take_line(file);
    if (line.starts_with("---") && (line.size() == 3 || line.find_first_of(kBlank) == 3)) {
      if (!next) next = here;
      line.remove_prefix(3);
    }
    const std::size_t first = line.find_first_not_of(kBlank);
    if (!next || first == std::string_view::npos || line[first] == '#' || line[0] == '%') continue;
    if (!documents.empty()) documents.back().text.remove_suffix(next->text.size());
    documents.push_back(*std::exchange(next, std::nullopt));
  }
  return documents;
}

}  // namespace lynxdb::catalog
