// The support archive of `lynxdb doctor --bundle`. It takes only what is known to hold no secret
// and nothing from an event, so a new text setting, check or metric label is left out by default.
#pragma once

#include <string>
#include <string_view>

#include "cli/doctor/report.h"

namespace lynxdb::cli::doctor {

// The value of a setting, or stars.
std::string shareable_setting(std::string_view key, const std::string& value);
// The samples whose labels do not come from events or users.
std::string shareable_metrics(const std::string& metrics);
// A server's JSON about its cluster, with stars for free text such as the messages of problems.
std::string shareable_status(std::string_view json);

// Writes a new .tar.gz file. Errors: kConflict, it exists; kIo.
Result<> write_bundle(const Session& session, const Report& report, const std::string& path);

}  // namespace lynxdb::cli::doctor
