// All that the search for leads assumes about names and English words. The rest is statistics.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace lynxdb::query::leads {

using WordSet = std::set<std::string>;

// What the name of a field says, in any case and with any prefix, as in `http.statusCode`.
bool names_duration(std::string_view field);
bool names_status(std::string_view field);
// Also a partition or a worker: something that has a steady share of the work.
bool names_machine(std::string_view field);
// The id of a request, trace or span.
bool names_request(std::string_view field);
// Its numbers identify something, like a port or a partition.
bool names_label(std::string_view field);

// Adds the words that could tie two messages together, in lower case. Compounds such as `db_user`
// are also added in parts. Plain numbers, placeholders and filler words are left out.
void add_words(std::string_view text, WordSet& words);
// The same words, perhaps repeated. Each is valid during its call.
void for_each_word(std::string_view text, const std::function<void(std::string_view)>& take);
// Whether one of them says that something was changed, as "deployed" does.
bool tells_of_change(const WordSet& words);

// A line of a stack trace that was shipped as an event of its own.
bool is_stack_frame(std::string_view message);

// At most 300 bytes, in whole characters.
std::string_view shortened(std::string_view text);
// A message for a narrow column: without the time, level, logger and ids at its start. A long
// failure begins with its innermost cause, as in "disk full ← cannot save the order".
std::string gist_of(std::string_view message, bool is_failure);

// The last duration in a message, such as "1.5 s".
std::optional<double> milliseconds_in(std::string_view message);

}  // namespace lynxdb::query::leads
