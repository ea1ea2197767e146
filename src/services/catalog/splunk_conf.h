// Splunk's macros.conf, eventtypes.conf and tags.conf as definition files.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::catalog {

// By the end of the file's name.
bool is_splunk_conf(std::string_view path);

// One document for each macro, event type or tag, from any bytes. What has no equivalent is left
// out, and named in `skipped`.
std::string splunk_conf_documents(std::string_view path, std::string_view text,
                                  std::vector<std::string>& skipped);

}  // namespace lynxdb::catalog
