#include "server/ui/page_files.h"

namespace lynxdb::server {

std::span<const PageFile> page_files() { return {}; }

}  // namespace lynxdb::server
