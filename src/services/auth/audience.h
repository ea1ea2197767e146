// An audience owns definitions, saved searches and lookup tables, and has its own names for them.
// It is JSON, as the API shows it:
//
//   (empty)                            unrestricted callers
//   {"indexes":[...],"sources":[...]}  keys and people with these bindings
//   {"team":"NAME"}                    the holders of that team's roles
//   {"roles":[...]}                    the holders of exactly these roles without a team
//
// access.h says which ones a caller belongs to.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace lynxdb::auth {

class Caller;

std::string team_audience(std::string_view team);
// Empty unless the audience is a team. The result points into `audience`.
std::string_view team_of(std::string_view audience);
// The last two forms, whose members can differ in what they may read.
bool is_role_audience(std::string_view audience);
// Whether something that is restricted to `teams`, such as a receiver, is open to the audience.
// Without teams it is open to all, and it always is to unrestricted callers.
bool is_open_to_audience(std::span<const std::string> teams, std::string_view audience);

// Who asks about queries or shippers. A key sees its own; one that may read the audit log sees all.
struct Viewer {
  bool sees_all = false;
  std::string key_id{};

  bool sees(std::string_view owner_key_id) const { return sees_all || owner_key_id == key_id; }
};

// `caller` is null while keys are off.
Viewer viewer_of(const Caller* caller);

}  // namespace lynxdb::auth
