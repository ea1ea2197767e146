// The root exception of a stack trace, which tells apart failures that log the same first line.
#pragma once

#include <string>
#include <string_view>
#include <utility>

namespace lynxdb::patterns {

// The innermost exception's name without its package; empty unless `text` has a stack trace.
std::string_view root_exception(std::string_view text);
// The same, but empty if the first line names it already.
std::string_view hidden_root_exception(std::string_view text);

// "charge failed ← SocketTimeoutException"
std::string with_exception(std::string_view pattern, std::string_view exception);
// The inverse. The exception is empty if there is none.
std::pair<std::string_view, std::string_view> split_exception(std::string_view pattern);

}  // namespace lynxdb::patterns
