// The manual page lynxdb(1), generated from the command table: `lynxdb help --man`.
#pragma once

#include <string>

namespace lynxdb::cli {

// In roff. The same for every run of one build.
std::string man_page();

}  // namespace lynxdb::cli
