// Writes YAML the way people do, so that a changed text gives a small diff. yaml-cpp's emitter
// would put most queries in double quotes and escape the quotes inside them. Any UTF-8 reads back
// as it was. Replay of the metadata log writes saved searches with it, so the output must not
// change.
#pragma once

#include <string>
#include <string_view>

namespace lynxdb::base {

// On one line, quoted only where the text needs it. `in_list`: between [ and ].
std::string yaml_scalar(std::string_view text, bool in_list = false);
// `KEY: TEXT` and a newline, quoted or as a block only where the text needs it.
std::string yaml_member(std::string_view indent, std::string_view key, std::string_view text);
// Each line of `text` behind `prefix`. Empty lines get no trailing space.
std::string prefixed_lines(std::string_view text, std::string_view prefix);

}  // namespace lynxdb::base
