// Which audiences (audience.h) a caller belongs to, and what it may see and change in each.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "services/auth/ownership.h"
#include "services/auth/rights.h"

namespace lynxdb::auth {

class Caller;

// The part of Access that reading needs. It can be sent to another node.
struct Visibility {
  bool sees_all = false;                 // It reads all events, and so every audience's things.
  std::vector<std::string> audiences{};  // Its own, in the order in which names are looked up.
  std::vector<Role> grants{};            // What it reads.
  bool takes_from_teams = true;          // It can use what other teams have shared.

  static Visibility unrestricted() { return {.sees_all = true, .audiences = {""}}; }

  bool belongs_to(std::string_view audience) const;
  bool sees(std::string_view audience) const { return sees_all || belongs_to(audience); }
  // Whether it may see what was computed with `reads` (reads.h).
  bool sees_results(std::string_view reads) const;
  // Of things with one name, the lowest rank is meant: its own, then what unrestricted callers have
  // shared, then what teams have. Nullopt: the name does not refer to that one.
  std::optional<std::size_t> rank(std::string_view audience, bool is_shared) const;

  // Empty if it sees all, and the audience for a bound key.
  std::string encode() const;
  // Any bytes.
  static Visibility decode(std::string_view text);
};

// An immutable value.
class Access : public Visibility {
 public:
  // Everything is allowed if `caller` is null, or while keys are only observed.
  explicit Access(const Caller* caller);
  explicit Access(Rights rights);

  // A role with a team gives its abilities in that team only, unless it is an unrestricted admin.
  bool may_change(std::string_view audience, Permission permission) const;
  bool manages_all_roles() const { return allows_all_ || rights_.may_manage(nullptr); }
  // Where a change goes that names no audience: the first of its own that it may change and for
  // which `has_it` holds, else the first that it may change. Errors: kForbidden.
  Result<std::string> place_for(Permission permission,
                                const std::function<bool(const std::string&)>& has_it = {}) const;

  // `before`, with this caller as its author. Rules then read with the caller's roles in that
  // audience; an administrator from outside leaves them their roles.
  Ownership sign(std::string_view audience, Ownership before, std::int64_t now_ns) const;
  Trust trust(const Ownership& ownership) const;
  // To store with the results of its queries. Empty if its one audience reads the same.
  std::string reads() const;

 private:
  void join_audiences();
  void join(std::string audience, std::vector<RolePtr> through);
  bool may_change_as_member(std::string_view audience, Permission permission) const;
  std::string rights_mark() const;

  Rights rights_;
  bool allows_all_ = false;
  std::vector<std::vector<RolePtr>> through_;  // For each audience, the grants that count in it.
};

}  // namespace lynxdb::auth
