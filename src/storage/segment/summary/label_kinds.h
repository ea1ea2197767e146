// Any field with few values can be a label. Its kind says how hard the summary tries to keep it.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "storage/segment/summary/table.h"

namespace lynxdb::segment::summary {

using NameSet = std::set<std::string, std::less<>>;

// The last two are kept only if there is room beside the others.
enum class LabelKind : std::uint8_t { kLevel, kService, kInstance, kStatus, kOther };

// `stream_labels` are the fields that shippers sent as such.
LabelKind kind_of_label(std::string_view field, const NameSet& stream_labels);

// `_level` asks whether these fields exist, so their labels are `true` instead of the value. The
// list is part of the format.
bool records_only_presence(std::string_view field);

// What the values of the label event::kAttachedNames say.
struct ListedNames {
  explicit ListedNames(const Label* names);  // Null: there are none.

  NameSet attached;  // Includes the stream labels.
  NameSet stream_labels;
  bool has_pushed = false;  // Some events came through Loki's push API.
};

}  // namespace lynxdb::segment::summary
