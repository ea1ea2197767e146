// Random queries: valid text over the fields of event_generator.h.
#pragma once

#include <cstdint>
#include <string>

#include "tests/oracle/random.h"

namespace lynxdb::oracle {

std::string generate_query(Random& random);
// One that begins in a form for which the planner has a shortcut.
std::string generate_shortcut_query(Random& random);
// Of those, one for the shortcuts that only a store has and that few queries reach.
enum class StoreForm : std::uint8_t { kExtremes, kFewSeries, kMatchedText };
std::string generate_store_query(Random& random, StoreForm form);

}  // namespace lynxdb::oracle
