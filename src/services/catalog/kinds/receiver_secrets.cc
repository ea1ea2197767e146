#include "services/catalog/kinds/receiver_secrets.h"

#include <yaml-cpp/emitter.h>

#include "platform/config/setting_keys.h"

namespace lynxdb::catalog {
namespace {

constexpr std::string_view kSecretPlaceholder = "<secret>";
constexpr std::size_t kReceiverBytesMax = std::size_t{16} << 10U;

void emit_receiver_node(const Node& node, YAML::Emitter& out) {
  const std::string& text = node.text;
  if (node.type == Node::Type::kScalar) {
    // The emitter's blocks keep only texts of this shape unchanged.
    if (text.ends_with('\n') && !text.ends_with("\n\n") && text.front() > ' ' &&
        !text.contains('\r'))
      out << YAML::Literal;
    out << text;
    return;
  }
  const bool is_map = node.type == Node::Type::kMap;
  out << (is_map ? YAML::BeginMap : YAML::BeginSeq);
  for (const Node& child : node.children)
    emit_receiver_node(child, is_map ? out << child.key : out);
  out << (is_map ? YAML::EndMap : YAML::EndSeq);
}

// Empty for null.
std::string receiver_yaml(const Node* node) {
  YAML::Emitter out;
  if (node != nullptr) emit_receiver_node(*node, out);
  return out.c_str();
}

bool is_secret_setting(const std::string& key) {
  return key == "headers" ||
         config::shown_value("alerts.receivers.name." + key, "shown") != "shown";
}

Node without_secret(Node node, bool is_url) {
  for (Node& child : node.children) child = without_secret(child, is_url);
  const std::string origin(url_origin(node.text));
  if (!is_url)
    node.text = kSecretPlaceholder;
  else if (node.text.size() > origin.size() + 1)
    node.text = origin + "/" + std::string(kSecretPlaceholder);
  return node;
}

Node without_secrets(Node document) {
  for (Node& node : document.children)
    if (is_secret_setting(node.key)) node = without_secret(node, node.key.starts_with("url"));
  return document;
}

// True if `node` had a placeholder.
Result<bool> restore_secret(Node& node, const Node* stored, bool is_url) {
  bool has_restored = false;
  if (node.type == Node::Type::kMap) {
    for (Node& child : node.children)
      has_restored |=
          TRY(restore_secret(child, stored == nullptr ? nullptr : stored->find(child.key), false));
    return has_restored;
  }
  if (!receiver_yaml(&node).contains(kSecretPlaceholder)) return false;
  const Node shown = stored == nullptr ? Node() : without_secret(*stored, is_url);
  if (receiver_yaml(&shown) != receiver_yaml(&node))
    return Error{ErrorCode::kInvalidArgument, "no secret is stored for this value of " + node.key,
                 "write the whole value, without <secret>"};
  node = *stored;
  return true;
}

}  // namespace

Result<Sealed> seal_receiver(std::string_view text, std::string_view stored) {
  const Node written = TRY(parse_document(text));
  const Node before = TRY(parse_document(stored));
  Node whole = written;
  bool keeps_secret = false;
  for (Node& node : whole.children)
    if (is_secret_setting(node.key))
      keeps_secret |= TRY(restore_secret(node, before.find(node.key), node.key.starts_with("url")));
  // Only what is shown is compared, or the answer would confirm a guess of the URL's path.
  const Node shown_before = without_secrets(before);
  for (const char* key : {"type", "url", "urls"})
    if (keeps_secret && receiver_yaml(written.find(key)) != receiver_yaml(shown_before.find(key)))
      return Error{ErrorCode::kInvalidArgument,
                   std::string(key) + " is replaced, so the stored secrets cannot be kept",
                   "replace each <secret> with its value"};
  const Node shown = without_secrets(whole);
  Sealed sealed{receiver_yaml(&shown) + "\n", receiver_yaml(&whole) + "\n",
                receiver_yaml(&shown) != receiver_yaml(&written)};
  if (sealed.secrets.size() <= kReceiverBytesMax) return sealed;
  return Error{ErrorCode::kInvalidArgument, "it is larger than 16 KB", "shorten it"};
}

std::string without_receivers(std::string_view file) {
  if (!file.contains("receiver")) return std::string(file);
  std::string kept;
  for (const DocumentText& document : split_documents(file))
    if (const Result<Node> root = parse_document(document.text, 1, file.size());
        root ? root->find("receiver") == nullptr : !document.text.contains("receiver"))
      kept += document.text;
  return kept;
}

std::string_view url_origin(std::string_view url) {
  return url.substr(0, url.find_first_of("/?#", url.find("//") + 2));
}

}  // namespace lynxdb::catalog
