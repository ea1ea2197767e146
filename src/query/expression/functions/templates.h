// template() of a whole column.
#pragma once

#include <memory>

#include "data/event/column.h"

namespace lynxdb::query {

// Remembers the templates of texts for those that differ only in digits. All queries share one, of
// at most 32 MB, which lives while any of them holds it.
class TemplateMemo;
std::shared_ptr<TemplateMemo> hold_template_memo();

// A dictionary. Null unless `texts` is a kString column.
event::ColumnPtr templates_of(const event::Column& texts);

}  // namespace lynxdb::query
