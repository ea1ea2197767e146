#include "query/spl2/expressions/level_scale.h"

#include <algorithm>
#include <cstdint>
#include <unordered_map>
#include <vector>

#include "platform/base/ascii.h"

namespace lynxdb::spl2 {
namespace {

const std::unordered_map<std::string_view, std::size_t>& level_words() {
  static const std::unordered_map<std::string_view, std::size_t> kWords = [] {
    const std::array<std::vector<std::string_view>, kLevelNames.size()> groups = {{
        {"trace", "trc", "trce", "trac", "t", "verbose", "vrb", "v", "finest", "silly"},
        {"debug", "dbg", "dbug", "debu", "d", "fine", "finer", "config", "debug1", "debug2",
         "debug3", "debug4", "debug5", "d1", "d2", "d3", "d4", "d5"},
        {"info", "inf", "i", "information", "informational", "notice", "noti", "note", "log",
         "system", "success", "http"},
        {"warn", "warning", "wrn", "w"},
        {"error", "err", "e", "eror", "erro", "severe", "fail", "failure", "dpanic"},
        {"fatal", "ftl", "f", "critical", "crit", "c", "alert", "emergency", "emerg", "panic",
         "pnc", "fata", "pani", "alrt", "emgc"},
    }};
    std::unordered_map<std::string_view, std::size_t> words;
    for (std::size_t place = 0; place < groups.size(); ++place)
      for (const std::string_view word : groups[place]) words.emplace(word, place);
    return words;
  }();
  return kWords;
}

}  // namespace

std::optional<std::size_t> level_place(std::string_view word) {
  std::array<char, 16> lower{};
  if (word.size() > lower.size()) return std::nullopt;
  std::ranges::transform(word, lower.begin(), base::to_lower);
  const auto known = level_words().find(std::string_view(lower.data(), word.size()));
  if (known == level_words().end()) return std::nullopt;
  return known->second;
}

event::ValueView level_order(event::ValueView value) {
  if (value.type() != event::Type::kString) return value;
  const std::optional<std::size_t> place = level_place(value.as_string());
  return place ? event::ValueView::integer(static_cast<std::int64_t>(*place)) : value;
}

}  // namespace lynxdb::spl2
