// The files of the web page, as the build has put them into the program (cmake/Page.cmake).
#pragma once

#include <span>
#include <string_view>

namespace lynxdb::server {

struct PageFile {
  std::string_view name;
  std::string_view bytes;
};

// index.html, the manual's HTML files, and files with a hash of their content in the name. Each may
// also be there as NAME.gz and NAME.br.
// None when the program was built without the page.
std::span<const PageFile> page_files();

}  // namespace lynxdb::server
