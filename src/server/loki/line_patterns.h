// The patterns of log lines, written for LogQL's `|>` filter.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::server {

// A pattern for each line, which `|>` matches against that line. Lines of one kind share a pattern
// unless they differ in their spacing. It is empty if the line has no constant text. Errors: those
// of `check`, which is called now and then.
Result<std::vector<std::string>> line_filter_patterns(std::span<const std::string_view> lines,
                                                      const std::function<Result<>()>& check);

}  // namespace lynxdb::server
