// What unpack_FORMAT shares with the words that stand for it (unpack_aliases.cc).
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::query {

struct UnpackOptions {
  std::string format;  // A name of formats/formats.h: "json", "kv", "haproxy" ...
  std::string field = "_raw";
  std::vector<std::string> fields{};  // Only these and those nested in them; empty: all.
  std::string prefix{};
  bool keep_original = false;
  std::vector<std::pair<std::string, std::string>> options{};  // The format's own, such as delim.
  std::string zone{};  // Of timestamps without one; empty: UTC.
};

// Reads the options and Flow's words for them, in any order. False, with an error recorded, on a
// mistake.
bool read_unpack_modifiers(spl2::Context& context, std::string_view word, UnpackOptions& command);
// Appends the command exactly as given.
void append_unpack(spl2::Context& context, UnpackOptions command,
                   std::vector<spl2::Command>& commands);
// First checks the format's options, with an error at `span`, and fills in the default zone.
bool append_checked_unpack(spl2::Context& context, spl2::Span span, UnpackOptions command,
                           std::vector<spl2::Command>& commands);

}  // namespace lynxdb::query
