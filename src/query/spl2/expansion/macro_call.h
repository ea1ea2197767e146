// The text of one call, `name(a, "b")`, and what it stands for.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "query/spl2/definitions.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

struct MacroCall {
  std::string name;
  std::vector<std::string> arguments;  // As written, without the space around them.
  bool has_parentheses = false;
};

using Replacements = std::vector<std::pair<std::string, std::string>>;

// nullopt if the text as a whole is not a call.
std::optional<MacroCall> read_macro_call(std::string_view text);
// The end of the call that starts at `position` of a longer text.
std::size_t macro_call_end(std::string_view text, std::size_t position);

// Null if none has that name and number of parameters.
const Macro* find_macro(const ParseOptions& options, const MacroCall& call);
// Arguments are matched by position, or by name as in `limit=5`. Quotes around one are removed.
Replacements macro_arguments(const Macro& macro, const MacroCall& call);
// Replaces each `$name$`. Stops once the result is longer than `bytes_max`.
std::string with_replacements(std::string_view text, const Replacements& replacements,
                              std::size_t bytes_max);

// The error for a call that find_macro() does not know.
Failure fail_undefined_macro(Context& context, std::string_view call, Span span);

}  // namespace lynxdb::spl2
