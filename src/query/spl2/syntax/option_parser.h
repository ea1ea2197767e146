// Options `name=value` of commands, and their values.
#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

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
                                            const std::vector<std::string_view>& known);

// Reads all options at the cursor. `read_option` gets the name of each, and reads its value.
bool read_named_options(Context& context, std::string_view command,
                        std::initializer_list<std::string_view> known,
                        const std::function<bool(const std::string&)>& read_option);

struct OptionValue {
  std::string text;
  bool quoted = false;
  Span span;
};

// Reads the value of an option. False, with an error recorded, on a mistake.
using OptionReader = std::function<bool(Context&)>;

// An option of a command. The type of `target` says how its value is read; without one, any value
// is accepted and ignored.
struct Option {
  std::string_view name;
  std::variant<std::monostate, bool*, std::string*, std::uint64_t*, std::optional<bool>*,
               std::optional<std::string>*, std::optional<std::uint64_t>*,
               std::optional<OptionValue>*, std::optional<TimeSpan>*, OptionReader>
      target{};
};

// For a value that `read` has to read.
template <typename T>
OptionReader into(T& value, bool (*read)(Context&, T&)) {
  return [&value, read](Context& context) { return read(context, value); };
}

// Reads the `name=value` at the cursor. Errors: those of read_option_name() and of the value.
bool parse_option(Context& context, std::string_view command, std::initializer_list<Option> known);
// The same for all options at the cursor, if any.
bool parse_all_options(Context& context, std::string_view command,
                       std::initializer_list<Option> known);

// A string, or the text up to a space, comma, bracket or `|`. All of these record an error.
std::optional<OptionValue> read_value(Context& context);
// `what`: the number's name in errors.
std::optional<std::uint64_t> read_count(Context& context, std::uint64_t min = 0,
                                        std::string_view what = "the number");
bool read_count_into(Context& context, std::uint64_t& count, std::uint64_t min = 0,
                     std::string_view what = "the number");
// The limit= of charts: `5` or `top5`.
bool read_series_limit(Context& context, std::uint64_t& limit);
bool read_text(Context& context, std::string& text);
bool read_bool(Context& context, bool& value);
std::optional<std::int64_t> read_duration(Context& context);
std::optional<TimeSpan> read_time_span(Context& context);
// A duration or a number.
bool read_bin_span(Context& context, BinCommand& command);
// What a command without tz= has: the zone of the query.
void complete_zone(Context& context, std::string& zone);

}  // namespace lynxdb::spl2
