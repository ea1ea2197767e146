// Functions and aggregates that give another result in Splunk. In the dialect, calls of them are
// marked `as_splunk`, and such calls print as `splunk_NAME(...)`, which any dialect reads back.
#pragma once

#include <string>
#include <string_view>

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

inline constexpr std::string_view kSplunkVariantPrefix = "splunk_";

// NAME of `splunk_NAME` if it has such a variant. Other names are returned as they are.
std::string_view without_variant_prefix(std::string_view name);

// These choose the variant in Splunk's dialect.
void choose_variant(const Context& context, Expr& call);
void choose_variant(const Context& context, Aggregate& aggregate);

// Splunk's strptime() takes a missing year, or a missing date, from the current time. Gives the
// format of that part with a space after it, or "" if `format` lacks neither.
std::string missing_date_format(std::string_view format);

// Whether the expression is written as one that is true or false.
bool is_written_condition(const Expr& expr);

}  // namespace lynxdb::spl2
