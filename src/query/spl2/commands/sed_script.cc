#include "query/spl2/commands/sed_script.h"

#include <fmt/format.h>

#include <optional>
#include <utility>

#include "platform/base/ascii.h"
#include "platform/base/utf8.h"
#include "query/spl2/expansion/rewriter.h"

namespace lynxdb::spl2 {
namespace {

Error invalid_sed(std::string_view problem) {
  return {ErrorCode::kInvalidArgument, fmt::format("invalid sed script: {}", problem),
          "s/regex/new/ with the flags g, i or a number, or y/abc/xyz/"};
}

using SedEscape = std::string (*)(std::string_view);

// Reads up to and including the delimiter. `escape` makes an escaped delimiter literal.
std::optional<std::string> take_sed_part(std::string_view& script, char delimiter,
                                         SedEscape escape) {
  std::string part;
  for (std::size_t i = 0; i < script.size(); ++i) {
    if (script[i] == delimiter) {
      script.remove_prefix(i + 1);
      return part;
    }
    if (script[i] != '\\' || i + 1 == script.size())
      part += script[i];
    else if (script[++i] != delimiter)
      part += script.substr(i - 1, 2);
    else
      part += escape({&delimiter, 1});
  }
  return std::nullopt;
}

std::vector<std::string> sed_characters(std::string_view text) {
  std::vector<std::string> characters;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\\' && i + 1 < text.size()) ++i;
    if (characters.empty() || !base::is_continuation(text[i])) characters.emplace_back();
    characters.back() += text[i];
  }
  return characters;
}

Result<SedStep> sed_translation(const std::string& from, const std::string& to) {
  const std::vector<std::string> old_ones = sed_characters(from);
  const std::vector<std::string> new_ones = sed_characters(to);
  if (old_ones.size() != new_ones.size())
    return invalid_sed("both sides of y need the same number of characters");
  SedStep step;
  for (std::size_t i = 0; i < old_ones.size(); ++i)
    step.characters.emplace_back(old_ones[i], new_ones[i]);
  return step;
}

Result<SedStep> sed_substitution(const std::string& regex, std::string replacement,
                                 std::string_view flags) {
  constexpr std::size_t kMatchNumberMax = 1'000'000;
  SedStep step{.replacement = std::move(replacement)};
  std::string modes;
  std::optional<std::size_t> number;
  for (const char flag : flags) {
    if (flag == 'g')
      step.is_global = true;
    else if (flag == 'i' || flag == 'I' || flag == 'm' || flag == 's')
      modes += flag == 'I' ? 'i' : flag;
    else if (base::is_digit(flag) && number.value_or(0) < kMatchNumberMax)
      number = number.value_or(0) * 10 + static_cast<std::size_t>(flag - '0');
    else
      return invalid_sed(fmt::format("unknown flags '{}'", flags));
  }
  if (number == 0U) return invalid_sed("matches are numbered from 1");
  step.first = number.value_or(1);
  step.regex = fmt::format("(?{}:{})", modes, regex);
  return step;
}

Result<SedStep> take_sed_step(std::string_view& script) {
  if (script.size() < 2 || (script[0] != 's' && script[0] != 'y'))
    return invalid_sed("expected s or y");
  const bool translates = script[0] == 'y';
  const char delimiter = script[1];
  script.remove_prefix(2);
  const auto from = take_sed_part(script, delimiter, regex_of_text);
  const auto to =
      take_sed_part(script, delimiter, translates ? regex_of_text : replacement_of_text);
  if (!from || !to) return invalid_sed(fmt::format("a closing {} is missing", delimiter));
  const std::string_view flags = script.substr(0, script.find_first_of(" \t\r\n;"));
  script.remove_prefix(flags.size());
  if (!translates) return sed_substitution(*from, *to, flags);
  if (!flags.empty() && flags != "g") return invalid_sed("y has no flags");
  return sed_translation(*from, *to);
}

}  // namespace

Result<std::vector<SedStep>> parse_sed_script(std::string_view script) {
  constexpr std::size_t kStepsMax = 100;
  std::vector<SedStep> steps;
  while (true) {
    script.remove_prefix(std::min(script.find_first_not_of(" \t\r\n;"), script.size()));
    if (script.empty() && !steps.empty()) return steps;
    if (steps.size() == kStepsMax)
      return invalid_sed(fmt::format("more than {} expressions", kStepsMax));
    steps.push_back(TRY(take_sed_step(script)));
  }
}

}  // namespace lynxdb::spl2
