#include "data/event/parse/host_names.h"

#include <algorithm>
#include <cstddef>
#include <string>

#include "platform/base/ascii.h"
#include "platform/base/text.h"
#include "platform/base/wildcard.h"

namespace lynxdb::event {
namespace {

// In any letter case, with `_`, `-` and spaces or without.
constexpr std::array<std::string_view, 5> kOtherHostNames = {"host", "hostname", "computer",
                                                             "computername", "machinename"};
constexpr std::size_t kHostNameBytesMax = 16;

bool is_filler(char c) { return c == '_' || c == '-' || c == ' '; }

}  // namespace

std::uint8_t node_rank_of(std::string_view name) {
  if (name == kResourceHostName) return kResourceHostRank;
  return std::ranges::find(kNodeNames, name) == kNodeNames.end() ? 0 : kNodeRank;
}

bool may_hold_node(std::string_view name) {
  const auto holds = [name](std::string_view full) { return base::lies_below(full, name); };
  return holds(kResourceHostName) || std::ranges::any_of(kNodeNames, holds);
}

std::uint8_t host_rank_of(std::string_view name) {
  const auto* const exact = std::find(kHostNames.begin(), kHostNames.end(), name);
  if (exact != kHostNames.end()) return static_cast<std::uint8_t>(exact - kHostNames.begin() + 1);
  if (name.size() > kHostNameBytesMax) return 0;
  std::array<char, kHostNameBytesMax> letters{};
  std::size_t size = 0;
  for (const char c : name)
    if (!is_filler(c)) letters[size++] = base::to_lower(c);
  const std::string_view spelling(letters.data(), size);
  return std::ranges::contains(kOtherHostNames, spelling) ? kOtherHostRank : 0;
}

bool may_spell_host(std::string_view pattern, std::string_view prefix) {
  const auto letters_of = [](std::string_view text) {
    std::string letters = base::lower_case(text);
    std::erase_if(letters, is_filler);
    return letters;
  };
  return std::ranges::any_of(kOtherHostNames, [&](std::string_view name) {
    return base::matches_wildcards(letters_of(pattern), letters_of(prefix).append(name));
  });
}

}  // namespace lynxdb::event
