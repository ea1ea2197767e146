// Rows that are written in the query: `makeresults format=csv data="..."`.
#pragma once

#include <string_view>
#include <vector>

#include "query/spl2/syntax/context.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {

// `format`: csv or json.
bool add_inline_rows(Context& context, std::string_view format, const OptionValue& data,
                     std::vector<Command>& commands);

}  // namespace lynxdb::spl2
