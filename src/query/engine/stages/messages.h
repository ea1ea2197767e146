// The messages of events and their templates, for patterns and spotlight.
#pragma once

#include <span>

#include "data/event/event_batch.h"
#include "platform/base/feature_level.h"
#include "query/engine/stages/stage.h"

namespace lynxdb::query {

// For each row, the first line of the first value that it has in `columns` (at least one).
event::ColumnPtr messages_of(std::span<const event::ColumnPtr> columns);
// Of what messages_of() gave.
event::ColumnPtr templates_of(const event::ColumnPtr& messages);
// `templates`, each with the root exception of the message in `columns`, if it has one.
event::ColumnPtr with_root_exceptions(const event::ColumnPtr& templates,
                                      std::span<const event::ColumnPtr> columns);

// The stage of patterns. From level 8 on it splits by root exception, and from 10 on it reads
// inner messages, as `_message` does. make_stage() does neither.
Result<StagePtr> make_patterns_stage(const spl2::PatternsCommand& command,
                                     const CompileContext& context, base::FeatureLevel level);
// The stage of facets and spotlight. From level 10 on, spotlight compares inner messages too.
Result<StagePtr> make_facets_stage(const spl2::FacetsCommand& command,
                                   const CompileContext& context, base::FeatureLevel level);

}  // namespace lynxdb::query
