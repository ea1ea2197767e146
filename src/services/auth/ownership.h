// Who stored a definition, saved search or lookup table, and with which rights. It is kept beside
// the thing itself from feature level 9 on (docs/formats/metadata-log.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/api_key.h"
#include "data/event/json_writer.h"

namespace lynxdb::auth {

struct Ownership {
  // Both are empty if it was stored without a key, or before level 9.
  std::string author_id{};  // Rights::identity().
  std::string author{};
  std::string rights{};  // Equal for authors who have the same scope, bindings and roles.
  std::int64_t saved_ns = 0;
  bool is_shared = false;  // Everyone may read it.
  bool is_paused = false;  // Of rules: their author's key was revoked, or they were signed out.
  // The roles that rules read with: these, or all of their team's.
  std::vector<std::string> roles{};
  bool uses_team_roles = false;
  std::string reads{};  // Of a table that a query filled. See reads.h.
  // If the author is a person: their key, which has memberships. Only those and a narrowed
  // token's limits are stored, so it is decoded as a personal token, for present_rights().
  std::optional<metadata::ApiKey> person{};

  friend bool operator==(const Ownership&, const Ownership&) = default;
};

// Whether a stored text may take part in a caller's write.
enum class Trust : std::uint8_t {
  kOther,    // Someone with other rights stored it.
  kUnknown,  // It has no author.
  kTrusted,  // The caller, someone with the same rights, or an unrestricted administrator.
};

std::string encode_ownership(const Ownership& ownership);
// Any bytes. Empty ones have no author; malformed ones are trusted by nobody and show no results.
Ownership decode_ownership(std::string_view bytes);

// The members `team` and `author`, where there is one.
void write_owner(event::JsonWriter& out, std::string_view audience, const Ownership& ownership);

}  // namespace lynxdb::auth
