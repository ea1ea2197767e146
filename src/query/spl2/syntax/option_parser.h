// Options `name=value` of commands, and their values.
#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

inline constexpr const char* kAlignTimeAlternative =
    "eval _time = _time - SECONDS before it, and eval _time = _time + SECONDS after it";

// Does `name =` stand at the cursor?
bool at_option(Context& context);

// Reads `name =`; the name in lower case. nullopt, with an error recorded, if `command` has no such
// option or has it already.
std::optional<std::string> read_option_name(Context& context, std::string_view command,
                                            std::initializer_list<std::string_view> known);

// Reads all options at the cursor. `read_option` gets the name of each, and reads its value.
bool read_named_options(Context& context, std::string_view command,
                        std::initializer_list<std::string_view> known,
                        const std::function<bool(const std::string&)>& read_option);

struct OptionValue {
  std::string text;
  bool quoted = false;
  Span span;
};

// A string, or the text up to a space, comma, bracket or `|`. All of these record an error.
std::optional<OptionValue> read_value(Context& context);
// `what`: the number's name in errors.
std::optional<std::uint64_t> read_count(Context& context, std::uint64_t min = 0,
                                        std::string_view what = "the number");
bool read_text(Context& context, std::string& text);
bool read_bool(Context& context, bool& value);
std::optional<std::int64_t> read_duration(Context& context);
std::optional<TimeSpan> read_time_span(Context& context);
// A duration or a number.
bool read_bin_span(Context& context, BinCommand& command);
// The value of tz=.
bool read_zone(Context& context, std::string& zone);
// What a command without tz= has: the zone of the query.
void complete_zone(Context& context, std::string& zone);

}  // namespace lynxdb::spl2
