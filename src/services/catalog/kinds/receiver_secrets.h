// Takes the secrets out of a receiver's document, and puts the stored ones back for placeholders.
#pragma once

#include <string>
#include <string_view>

#include "services/catalog/kind.h"

namespace lynxdb::catalog {

// Kind::seal. Both texts are written anew, because a comment may hold a secret too. A placeholder
// is refused unless the type and the URL are written as they are shown.
Result<Sealed> seal_receiver(std::string_view text, std::string_view stored);

// A file of definitions without its receivers, for the audit log.
std::string without_receivers(std::string_view file);

// The part before the path, which is all that is shown of a URL.
std::string_view url_origin(std::string_view url);

}  // namespace lynxdb::catalog
