#include "services/auth/audience.h"

#include <set>
#include <vector>

#include "data/event/json_writer.h"
#include "services/auth/caller.h"

namespace lynxdb::auth {

std::string audience_of(const Caller* caller) {
  std::string text;
  if (caller == nullptr || !caller->is_bound()) return text;
  event::JsonWriter out(text);
  const auto write = [&out](std::string_view name, const std::vector<std::string>& patterns) {
    out.name(name).begin_array();
    for (const std::string& pattern : std::set(patterns.begin(), patterns.end()))
      out.string(pattern);
    out.end_array();
  };
  out.begin_object();
  write("indexes", caller->key()->indexes);
  write("sources", caller->key()->sources);
  out.end_object();
  return text;
}

Viewer viewer_of(const Caller* caller) {
  if (caller == nullptr) return {.sees_all = true};
  const metadata::ApiKey* key = caller->key();
  if (key == nullptr) return {};
  return {.sees_all = check_permission(*key, Permission::kAudit).has_value(), .key_id = key->id};
}

}  // namespace lynxdb::auth
