// Two complete kinds for tests.
#pragma once

#include <array>

#include "services/catalog/kind.h"

namespace lynxdb::catalog::testing {

inline Result<> check_note(const Node& document, Warnings& warnings) {
  TRY(document.allow_keys({"note", "text"}));
  if (document.find("text") == nullptr) warnings.push_back({"the note is empty"});
  return {};
}

inline Result<> check_limit(const Node& document, Warnings& /*warnings*/) {
  return document.allow_keys({"limit"});
}

inline Result<Effects> preview_limits(const Proposal& proposal) {
  const std::string count = std::to_string(proposal.after.list("limit").size());
  return Effects{.notes = {count + " limits"},
                 .is_destructive = true,
                 .records = {{.record = {.kind = "_limits", .name = "count", .body = count}}}};
}

inline constexpr std::array kTestKinds = {
    Kind{.name = "note",
         .read = auth::Permission::kQuery,
         .write = auth::Permission::kQuery,
         .check = check_note},
    Kind{.name = "limit", .check = check_limit, .preview = preview_limits}};

}  // namespace lynxdb::catalog::testing
