#include "cli/terminal/line_prefix.h"

#include <array>

#include "query/expression/patterns/regex.h"

namespace lynxdb::cli {
namespace {

// Group 1 of these two is the seconds.
constexpr std::string_view kLeadingTime =
    R"(^(?:<\d+>(?:1 )?|(?:time|ts|timestamp)=)?["\[]?)"
    R"((?:\d{4}[-/]\d\d[-/]\d\d[T ]|(?:\w{3} )?\w{3} [ \d]\d |\d\d[-/]\w{2,3}[-/]\d{4}[: ]|[IWEF]\d{4} |))"
    R"(\d\d:\d\d:(\d\d)(?:[.,]\d+)?)"
    R"((?:Z| ?[+-]\d\d:?\d\d| (?:UTC|GMT|[A-Z]{1,2}[SD]T|CET))?["\]]?:? +(?:[-|] )?)";
constexpr std::string_view kAccessTime =
    R"((?: - -)? \[\d\d/\w{3}/\d{4}:\d\d:\d\d:(\d\d) [+-]\d{4}\])";
// "Error reading the file" is a sentence.
constexpr std::string_view kLeadingLevel =
    R"(^(?:(?:TRACE|DEBUG|INFO|NOTICE|WARN(?:ING)?|ERROR|FATAL|CRITICAL) +|)"
    R"((?i:(?:level=|lvl=|\[ *)(?:trace|debug|info|notice|warn(?:ing)?|error|fatal|critical) *\]?:? +|)"
    R"((?:trace|debug|info|notice|warn(?:ing)?|error|fatal|critical): +))(?:[-|] )?)";

bool erase_match(const query::Regex& regex, std::string_view seconds, std::string& text) {
  constexpr std::size_t kPrefixBytesMax = 120;
  std::array<std::string_view, 2> groups;
  if (!regex.find(std::string_view(text).substr(0, kPrefixBytesMax), groups) ||
      groups[1] != seconds || groups[0].size() == text.size())
    return false;
  text.erase(static_cast<std::size_t>(groups[0].data() - text.data()), groups[0].size());
  return true;
}

}  // namespace

std::string without_line_prefix(std::string_view line, std::string_view seconds, bool has_level) {
  static const auto kTime = query::Regex::compile(kLeadingTime, true);
  static const auto kAccess = query::Regex::compile(kAccessTime, true);
  static const auto kLevel = query::Regex::compile(kLeadingLevel, true);
  std::string text(line);
  if (!kTime || !kAccess || !kLevel) return text;
  const bool had_time = erase_match(**kTime, seconds, text);
  if (has_level) erase_match(**kLevel, "", text);
  if (!had_time && !erase_match(**kTime, seconds, text)) erase_match(**kAccess, seconds, text);
  return text;
}

}  // namespace lynxdb::cli
