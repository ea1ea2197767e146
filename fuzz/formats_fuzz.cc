// Any bytes as a line of every format, and as a pattern. Asking for one field finds the value that
// asking for all of them finds.
#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "data/formats/formats.h"
#include "platform/base/check.h"

namespace lynxdb::formats {
namespace {

void check_parser(const Parser& parser, std::string_view text) {
  const Selection everything;
  Fields all(everything);
  const bool fits = parser(text, all);
  LYNXDB_CHECK(fits || all.size() == 0);
  if (all.size() == 0) return;
  for (const Field& field : all.all()) LYNXDB_CHECK(!field.value.to_value().is_null());

  const Field& wanted = all.all()[text.size() % all.size()];
  const Selection one{std::string(wanted.name)};
  Fields narrow(one);
  LYNXDB_CHECK(parser(text, narrow));
  LYNXDB_CHECK(std::ranges::any_of(narrow.all(), [&](const Field& field) {
    return field.name == wanted.name && field.value.to_value() == wanted.value.to_value();
  }));
}

std::vector<Parser> built_in_parsers() {
  std::vector<Parser> parsers;
  for (const Format& format : all_formats())
    if (format.name != "pattern") parsers.push_back(*make_parser(format.name));
  return parsers;
}

// The first line is the option and the rest is the text.
void check_options(std::string_view text) {
  const std::size_t end = text.find('\n');
  if (end == std::string_view::npos) return;
  const std::string value(text.substr(0, end));
  for (const Format& format : all_formats())
    for (const std::string_view option : format.options)
      if (const auto parser = make_parser(format.name, {{std::string(option), value}}))
        check_parser(*parser, text.substr(end + 1));
}

}  // namespace
}  // namespace lynxdb::formats

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const auto parsers = lynxdb::formats::built_in_parsers();
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (const auto& parser : parsers) lynxdb::formats::check_parser(parser, text);
  lynxdb::formats::check_options(text);
  return 0;
}
