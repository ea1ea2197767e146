// Groups of LogQL rules, which Loki knows by their tenant, namespace and name.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "services/catalog/definition.h"

namespace lynxdb::catalog {

inline constexpr std::array<std::string_view, 3> kRuleFileKeys = {"dialect", "namespace", "tenant"};
inline constexpr std::string_view kDefaultRuleNamespace = "default";

struct LokiPlace {
  std::optional<std::string> tenant{};  // Nullopt: its rules read the events of all tenants.
  std::string space{kDefaultRuleNamespace};
  std::string group{};

  // `GROUP`, `NAMESPACE:GROUP` or `TENANT:NAMESPACE:GROUP`. A name with a colon or a percent sign
  // in the first form can equal another place's.
  std::string definition_name() const;
  friend bool operator==(const LokiPlace&, const LokiPlace&) = default;
};

// Of the result of group_of(). Nullopt unless its dialect is LogQL. Errors: kInvalidArgument.
Result<std::optional<LokiPlace>> read_loki_place(const Node& group);
// Of a whole document. Also nullopt if it is invalid.
std::optional<LokiPlace> loki_place_of(const Node& document);
// For Kind::qualified_name.
std::string qualified_group_name(const Node& document, const std::string& written);

// Gives a group that names no dialect that of `file`. A LogQL group then also takes the file's name
// as its default namespace, as in Loki, so that equal names in other files do not replace it.
void set_default_dialect(const SourceFile& file, Node& document, std::string& text);

// Reads the body of a request to Loki's ruler, and fills in `place.group`. Errors:
// kInvalidArgument, with a line of the body.
Result<Definition> read_ruler_group(std::string_view body, LokiPlace& place);
// The result of group_of() as Loki's ruler returns it, and such a tree as text.
Node ruler_group(Node group);
std::string ruler_yaml(const Node& tree);

}  // namespace lynxdb::catalog
