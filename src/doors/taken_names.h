// Fields beside a message are not in `_raw`: one whose name a built-in field takes would be lost.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "doors/json_values.h"

namespace lynxdb::doors {

// Appends the members of a JSON object to `out`, those with such a name behind `prefix`. `host` is
// one only where the event has a host already.
inline void append_with_free_names(std::string_view members, std::string_view prefix, bool has_host,
                                   std::string& out) {
  const auto may_have = [members](std::string_view text) {
    return members.find(text) != std::string_view::npos;
  };
  if (!may_have("\"_") && !may_have("\"source\"") && !may_have("\"host\""))
    return shape::append_members(members, out);
  constexpr std::array<std::string_view, 8> kTaken = {
      "source", "_source", "_time", "_raw", "_index", "_id", "_sourcetype", "_timestamp"};
  const std::string object = '{' + std::string(members) + '}';
  shape::for_each_member(object, [&](std::string_view name, std::string_view value) {
    if (std::ranges::find(kTaken, name) != kTaken.end() || (has_host && name == "host"))
      append_member(std::string(prefix).append(name), value, out);
    else
      append_member(name, value, out);
  });
}

}  // namespace lynxdb::doors
