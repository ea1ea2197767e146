// Fields beside a message are not in `_raw`: one whose name a built-in field takes would be lost.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ingest/protocols/json_room.h"
#include "ingest/protocols/json_values.h"

namespace lynxdb::protocols {

// Appends the members of a JSON object to `out`, those with such a name behind `prefix`. `host` is
// one only where the event has a host already.
void append_with_free_names(std::string_view members, std::string_view prefix, bool has_host,
                            std::string& out);

// What an event has from elsewhere. Where it lacks one, a field may still supply it.
struct TakenLabels {
  bool host = false;
  bool source = false;
  bool time = false;
};

// Puts `prefix` before the names of those members of a JSON object whose values would be lost. A
// `host` is also displaced by a later one and by a Kubernetes node; several make a list.
void rename_taken(std::string& members, std::string_view prefix, TakenLabels taken);

// Members that events share and may override. copied_names.h has the prefixes of their copies.
class SharedMembers {
 public:
  void assign(std::string_view members);
  // Appends behind `prefix` those that `later` changes, unless their names begin with `kept`.
  void copy_overridden(std::string_view later, std::string_view prefix, JsonRoom room,
                       std::string& out, std::string_view kept = {});

 private:
  std::string object_, later_;
  std::vector<std::pair<std::string_view, std::string_view>> by_name_;  // Views of `object_`.
};

}  // namespace lynxdb::protocols
