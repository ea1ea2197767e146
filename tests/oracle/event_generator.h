// Random events: as the oracle's rows, and as NDJSON for the engine.
#pragma once

#include <string>

#include "tests/oracle/random.h"
#include "tests/oracle/row.h"

namespace lynxdb::oracle {

struct Events {
  Rows rows;
  std::string ndjson;
};

Events generate_events(Random& random, std::size_t count);
// With messages so alike that a segment stores them as templates.
Events generate_uniform_events(Random& random, std::size_t count);

}  // namespace lynxdb::oracle
