// Names the cause of an error in a YAML text, where the parser or a later check sees only its
// effect: merge keys, tabs, and characters that come with text copied from a web page.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "platform/base/result.h"

namespace lynxdb::config {

struct YamlLines {
  std::size_t text_first = 1;  // The number of the text's first line.
  // The part of the text that failed.
  std::size_t first = 0;
  std::size_t last = SIZE_MAX;
};

// Replaces `error` if the failed part of `text` has such a mistake. Both errors begin with `place`
// and a line number; any other error is returned as it is. Accepts any bytes, in linear time.
Error explain_yaml_error(const Error& error, std::string_view text, std::string_view place,
                         const YamlLines& lines = {});

// Describes the character at the start of `text` if it only looks like a space, or is invisible.
// Empty otherwise.
std::string_view false_space_name(std::string_view text);

// What to do about a message of the YAML parser.
std::string yaml_syntax_remedy(std::string_view message);

}  // namespace lynxdb::config
