// Whether one view holds what another view, or a query, needs. It compares canonical texts, so it
// misses equivalent queries that are written differently.
#pragma once

#include <cstddef>
#include <optional>

#include "query/views/layout.h"

namespace lynxdb::views {

std::optional<std::size_t> find_state(const Layout& layout, const spl2::Aggregate& of_events);
const spl2::ByKey* find_key(const Layout& layout, const spl2::ByKey& key);

// Both count the same events, and the buckets of `before` add up to those of `layout`.
bool can_inherit(const Layout& before, const Layout& layout);
// Also, `view` has all keys and states of `wanted`.
bool covers_layout(const Layout& view, const Layout& wanted);
// Whether a new version loses nothing of the buckets that it inherits, and the refusal if it would.
bool keeps_history(const Layout& before, const Layout& layout);
Error history_would_be_lost(std::string_view view);
// Whether the view has all that the pipeline needs up to its first aggregation.
bool can_answer(const Layout& view, spl2::Pipeline pipeline);

}  // namespace lynxdb::views
