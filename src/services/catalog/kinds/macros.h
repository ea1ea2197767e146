// The kinds `macro`, `eventtype` and `tag`: texts that queries call by name.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "query/spl2/definitions.h"
#include "services/catalog/definition.h"

namespace lynxdb::auth {
struct Visibility;
}  // namespace lynxdb::auth

namespace lynxdb::catalog {

extern const Kind kMacroKind;
extern const Kind kEventTypeKind;
extern const Kind kTagKind;

using QueryDefinitionsPtr = std::shared_ptr<const spl2::Definitions>;

bool is_query_definition(const Kind& kind);

// For the rules of one audience: its own, and those that unrestricted callers share. Other teams
// must not be able to change a rule. Never null. What this version cannot read is left out.
QueryDefinitionsPtr query_definitions(const metadata::Records& records, std::string_view audience);
// For a caller's queries.
QueryDefinitionsPtr visible_query_definitions(
    const metadata::Records& records, const auth::Visibility& visibility,
    const std::function<bool(const metadata::Record&)>& is_wanted = {});
// Those among `definitions`, on top of `base`, which may be null.
QueryDefinitionsPtr query_definitions(std::span<const Definition> definitions,
                                      const QueryDefinitionsPtr& base);
// Changes whenever one of them does.
std::uint64_t query_definitions_revision(const metadata::Records& records);
// The audiences whose query_definitions() may differ between an earlier and a later version.
std::set<std::string> audiences_with_new_macros(const metadata::Records& before,
                                                const metadata::Records& after);

// The value of a `dialect` key, or the default if `node` is null.
Result<spl2::Dialect> read_dialect_key(const Node* node);

}  // namespace lynxdb::catalog
