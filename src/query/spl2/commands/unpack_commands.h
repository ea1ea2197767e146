// unpack_FORMAT, parse, json and pack_json (docs/guide/parse.md); see CommandParser.
#pragma once

#include <string_view>
#include <vector>

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

bool parse_unpack_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_parse_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_json_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_pack_command(Context& context, std::string_view word, std::vector<Command>& commands);

// Whether `word`, which has just been read, begins `FORMAT(f)`. That is short for `parse
// FORMAT(f)`.
bool at_format_call(const Context& context, std::string_view word);
bool parse_format_call(Context& context, std::string_view word, std::vector<Command>& commands);

}  // namespace lynxdb::spl2
