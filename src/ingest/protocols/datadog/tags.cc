#include "ingest/protocols/datadog/tags.h"

#include <algorithm>
#include <set>

#include "data/event/value.h"
#include "platform/base/text.h"

namespace lynxdb::protocols::datadog {
namespace {

constexpr std::string_view kNameless = "tags";

bool is_label(std::string_view name) { return name == "host" || name == "source"; }

}  // namespace

void Tags::add(std::string_view list) {
  while (!list.empty()) {
    const std::string_view tag = base::trim(base::take_until(list, ','), " ");
    const std::size_t colon = tag.find(':');
    if (colon != std::string_view::npos && colon > 0)
      tags_.push_back({tag.substr(0, colon), tag.substr(colon + 1)});
    else if (!tag.empty())
      tags_.push_back({kNameless, tag});
  }
}

void Tags::add(const Tags& others) {
  tags_.insert(tags_.end(), others.tags_.begin(), others.tags_.end());
}

Tags Tags::distinct() const {
  Tags kept;
  std::set<Tag> seen;
  for (const Tag& tag : tags_)
    if (seen.insert(tag).second) kept.tags_.push_back(tag);
  return kept;
}

std::string_view Tags::find(std::string_view name) const {
  const auto found = std::ranges::find(tags_, name, &Tag::name);
  return found == tags_.end() ? std::string_view() : found->value;
}

void Tags::append_field(std::string_view name, std::span<const Tag> values, std::string& members) {
  const bool is_list = values.size() > 1;
  if (!members.empty()) members += ',';
  event::append_json_string(name, members);
  members += is_list ? ":[" : ":";
  for (const Tag& tag : values) {
    if (&tag != &values.front()) members += ',';
    event::append_json_string(tag.value, members);
  }
  if (is_list) members += ']';
}

void Tags::append_fields(std::string& members) const {
  std::vector<Tag> sorted = tags_;
  std::ranges::sort(sorted);
  sorted.erase(std::ranges::unique(sorted).begin(), sorted.end());
  for (auto first = sorted.begin(); first != sorted.end();) {
    const std::string_view name = first->name;
    const auto end =
        std::find_if(first, sorted.end(), [name](const Tag& tag) { return tag.name != name; });
    if (!is_label(name)) append_field(name, {first, end}, members);
    first = end;
  }
}

void Tags::append_others(std::string_view name, std::string_view kept, std::string_view copy,
                         std::string& members) const {
  Tags others;
  for (const Tag& tag : tags_)
    if (tag.name == name && tag.value != kept && !tag.value.empty()) others.tags_.push_back(tag);
  if (!others.tags_.empty()) append_field(copy, others.distinct().tags_, members);
}

}  // namespace lynxdb::protocols::datadog
