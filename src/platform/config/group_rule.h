// An entry of auth.groups: who may do what.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::config {

struct GroupRule {
  std::string pattern;     // * stands for any text.
  bool is_person = false;  // The pattern is for a person's own name, not for their groups.
  std::string scope;       // ingest, query, admin or full.
  std::vector<std::string> indexes;  // Patterns. None: all.
};

// "ops=admin", "user:*@example.com=query", "shop=query:web-*:app". Errors: kInvalidArgument.
Result<GroupRule> parse_group_rule(std::string_view text);

}  // namespace lynxdb::config
