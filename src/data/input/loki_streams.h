// What Loki says to a query, and takes from its clients: the lines of one stream.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace lynxdb::input {

// Appends an event for each entry of `stream`: `{"stream":{...},"values":[["ns","line"],...]}` in
// valid JSON. The labels, and what Loki keeps beside a line, become fields. Beyond `bytes_max`
// events are without the labels; then the answer is false.
bool append_entries(std::string_view stream, std::size_t bytes_max, std::string& out);

}  // namespace lynxdb::input
