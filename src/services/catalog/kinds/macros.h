// The kinds `macro`, `eventtype` and `tag`: texts that queries call by name.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>

#include "query/spl2/definitions.h"
#include "services/catalog/definition.h"

namespace lynxdb::catalog {

extern const Kind kMacroKind;
extern const Kind kEventTypeKind;
extern const Kind kTagKind;

using QueryDefinitionsPtr = std::shared_ptr<const spl2::Definitions>;

bool is_query_definition(const Kind& kind);

// Those of one audience; never null. What this version cannot read is left out.
QueryDefinitionsPtr query_definitions(const metadata::Records& records, std::string_view audience);
// Those among `definitions`, on top of `base`, which may be null.
QueryDefinitionsPtr query_definitions(std::span<const Definition> definitions,
                                      const QueryDefinitionsPtr& base);
// Changes whenever one of them does.
std::uint64_t query_definitions_revision(const metadata::Records& records);

// The value of a `dialect` key, or the default if `node` is null.
Result<spl2::Dialect> read_dialect_key(const Node* node);

}  // namespace lynxdb::catalog
