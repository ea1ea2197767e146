// A renamed rule keeps its state, silences and history.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "services/alerts/rule.h"
#include "services/catalog/kind.h"

namespace lynxdb::catalog {

// A rule counts as renamed if its group loses one name and gains another with the same query.
// Adds the changes that this takes to `effects`. `rules` are those of `group`, as proposed.
// Returns the new names of the rules whose state has moved.
std::set<std::string> follow_renames(const Proposal& proposal, const metadata::Record& group,
                                     const std::vector<alerts::Rule>& rules, Effects& effects);

// Forgets the former names of the rules in groups that the proposal deletes.
void forget_deleted_groups(const Proposal& proposal, Effects& effects);

// Adds the changes that forget the former names of one group's rules.
void forget_former_names(const metadata::Records& records, std::string_view group,
                         std::string_view audience, std::vector<metadata::RecordChange>& changes);

}  // namespace lynxdb::catalog
