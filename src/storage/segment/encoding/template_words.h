// Finds the places where texts have a word that differs from row to row, and is no number: article
// codes, user names, random letters. Each such word would make a template of its own.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

#include "storage/segment/encoding/siblings.h"
#include "storage/segment/encoding/template_rules.h"

namespace lynxdb::segment {

// Sets TokenRule::text for these places, as the rows of `sample` show them. False when it found
// none.
bool learn_varying_words(std::span<const std::string_view> values,
                         std::span<const std::size_t> sample, const Siblings& siblings,
                         TemplateRules& rules);

}  // namespace lynxdb::segment
