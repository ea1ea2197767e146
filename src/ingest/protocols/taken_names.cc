#include "ingest/protocols/taken_names.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "data/event/parse/host_names.h"

namespace lynxdb::protocols {
namespace {

bool may_have_taken_name(std::string_view members) {
  // Searching for the opening quote would stop at every name and every string.
  for (const std::string_view name : {"host\"", "source\"", "_"})
    for (std::size_t at = members.find(name, 1); at != std::string_view::npos;
         at = members.find(name, at + 1))
      if (members[at - 1] == '"') return true;
  return false;
}

bool is_taken(std::string_view name, TakenLabels taken) {
  if (name == "host") return taken.host;
  if (name == "source" || name == "_source") return taken.source;
  if (name == "_time" || name == "_timestamp") return taken.time;
  return name == "_raw" || name == "_index" || name == "_id" || name == "_sourcetype";
}

// Whether the member, or one below it, is the name of a Kubernetes node.
bool names_node(const std::string& name, std::string_view value) {
  if (!value.starts_with('{'))
    return event::node_rank_of(name) == event::kNodeRank && value != "null" && value != R"("")";
  bool found = false;
  if (event::may_hold_node(name))
    input::for_each_member(value, [&](std::string_view inner, std::string_view inner_value) {
      found = found || names_node(name + '.' + std::string(inner), inner_value);
    });
  return found;
}

}  // namespace

void append_with_free_names(std::string_view members, std::string_view prefix, bool has_host,
                            std::string& out) {
  // The walk drops spaces between members, so this test is part of how retries are recognised.
  const auto may_have = [members](std::string_view text) {
    return members.find(text) != std::string_view::npos;
  };
  if (!may_have("\"_") && !may_have("\"source\"") && !may_have("\"host\""))
    return input::append_members(members, out);
  const std::string object = '{' + std::string(members) + '}';
  input::for_each_member(object, [&](std::string_view name, std::string_view value) {
    if (is_taken(name, {.host = has_host, .source = true, .time = true}))
      append_member(std::string(prefix).append(name), value, out);
    else
      append_member(name, value, out);
  });
}

void rename_taken(std::string& members, std::string_view prefix, TakenLabels taken) {
  if (!may_have_taken_name(members)) return;
  const std::string object = '{' + std::exchange(members, {}) + '}';
  std::vector<std::string_view> hosts;
  input::for_each_member(object, [&](std::string_view name, std::string_view value) {
    taken.host = taken.host || names_node(std::string(name), value);
    const bool is_flattened = value.starts_with('{');  // `source.ip` and `host.name` are free.
    if (!is_flattened && name == "host")
      hosts.push_back(value);
    else if (!is_flattened && is_taken(name, taken))
      append_member(std::string(prefix).append(name), value, members);
    else
      append_member(name, value, members);
  });
  if (!hosts.empty() && !taken.host) {
    append_member("host", hosts.back(), members);
    hosts.pop_back();
  }
  if (hosts.empty()) return;
  append_member(
      std::string(prefix) + "host",
      hosts.size() == 1 ? std::string(hosts[0]) : fmt::format("[{}]", fmt::join(hosts, ",")),
      members);
}

void SharedMembers::assign(std::string_view members) {
  by_name_.clear();
  input::for_each_member(object_.assign("{").append(members) += '}',
                         [&](auto name, auto value) { by_name_.emplace_back(name, value); });
  std::ranges::stable_sort(by_name_, {}, [](auto m) { return m.first; });  // The last one counts.
}

void SharedMembers::copy_overridden(std::string_view later, std::string_view prefix, JsonRoom room,
                                    std::string& out, std::string_view kept) {
  if (by_name_.empty() || later.empty()) return;
  input::for_each_member(later_.assign("{").append(later) += '}', [&](auto name, auto value) {
    const auto same = std::ranges::equal_range(by_name_, name, {}, [](auto m) { return m.first; });
    if (same.empty() || same.back().second == value || room.is_used_up(out)) return;
    if (kept.empty() || !name.starts_with(kept))
      append_member(std::string(prefix).append(name), same.back().second, out);
  });
}

}  // namespace lynxdb::protocols
