// Adapts hits to Grafana's logs panel, which merges their fields with columns of its own.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "query/elastic/answers/document.h"

namespace lynxdb::elastic {

// Only the logs panel asks for this highlight tag.
inline constexpr std::string_view kGrafanaHighlightTag = "@HIGHLIGHT@";

using FieldNames = std::set<std::string, std::less<>>;

// Moves fields that would overwrite the panel's columns under kOriginalPrefix, and makes `level`
// agree with `_level`.
void adapt_to_log_row(Document& document);

// Adds the fields with a decimal, such as 1.10, that Grafana would respell. All values of these
// must be sent as text, because a column of the panel has one type.
void add_spelled_fields(const event::EventBatch& batch, FieldNames& names);

}  // namespace lynxdb::elastic
