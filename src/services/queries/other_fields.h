// Completes a list of fields that was made from the newest events, without reading the older ones.
//
// Segments name their fields. Where the caller sees all of a segment's events, its description is
// the answer. Otherwise it only says what to look for, so nothing is revealed about hidden events.
// Only a selection that does more than filter has all its events read.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "data/event/value.h"
#include "services/queries/query_context.h"

namespace lynxdb::queries {

struct FieldSearch {
  std::string events;  // SPL2 that only selects events.
  TimeBounds bounds{};
  std::string prefix{};
  std::set<std::string> known{};
  std::size_t count_max = 10'000;
  const spl2::Query* selection = nullptr;  // In place of `events`. It may also make fields.
};

struct OtherFields {
  struct Field {
    event::Value example{};    // Has the field's type. A long text is cut.
    std::uint64_t events = 0;  // At least so many have it.
  };
  std::map<std::string, Field> fields{};
  bool is_complete = true;  // False at `count_max`, or after a quarter of the time that is left.
};

// Never finds built-in fields. Errors: those of a query.
Result<OtherFields> find_other_fields(QueryContext& context, FieldSearch search);

// Parses a text that the server wrote. With `before`, it has only commands, which follow those.
Result<std::shared_ptr<const spl2::Query>> own_query(QueryContext& context,
                                                     const spl2::Query* before,
                                                     const std::string& text);

// A `fields` command that keeps at least the fields with this prefix; "" if that may be all.
std::string fields_with_prefix(std::string_view prefix);

}  // namespace lynxdb::queries
