// Reports a fatal signal with a stack trace, and then lets it end the process as usual. Function
// names come from the binary's symbol table, which packages keep. A report holds no data.
#pragma once

#include <string>

namespace lynxdb::cli {

inline constexpr const char* kCrashFile = "crash.log";

// To standard error. Signals that a sanitizer handles are left to it.
void report_crashes();
// Also keeps the newest report in this directory. Call it before starting threads.
void save_crashes_in(const std::string& directory);

}  // namespace lynxdb::cli
