// Plain text to fields: key=value pairs, the time, the level. The formats with a header of their
// own (syslog, CLF) use it for what follows the header.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "data/event/parse/batch_assembler.h"
#include "data/event/parse/text_level.h"
#include "data/event/parse/time_fields.h"
#include "data/event/time/timestamp.h"

namespace lynxdb::event {

// What pairs may say about the event's built-in fields; the weakest source there is.
struct TextMeta {
  std::string_view host;                  // Null data() when absent.
  std::optional<TimeFields::Found> time;  // Of timestamp=, time=, ts= and the like.
};

// Which times pairs are asked for: names that the user chose are better than any other time.
enum class PairTimes : std::uint8_t { kAll, kChosen };

// Adds the pairs of `text` to the current row, as far as the row has no such field yet: what was
// set before is better known. `source`, `sourcetype`, `index` and names that start with `_` are not
// taken: text never moves an event.
TextMeta add_key_values(BatchAssembler& assembler, std::string_view text,
                        const TimestampDefaults& defaults, PairTimes times = PairTimes::kAll);

inline bool wants_level(const BatchAssembler& assembler) {
  return assembler.is_field(kSlotLevel) || assembler.is_field(kSlotErrorSeverity);
}
// Sets `level` to what level_of_text() gave, if anything. PostgreSQL's LOG goes to
// `error_severity`, as in its tables and its JSON.
void set_level(BatchAssembler& assembler, std::string_view word);

// Adds a text line to the row that was begun and may hold fields already. `head.raw` is set.
RowHead add_text(BatchAssembler& assembler, std::string_view line,
                 const TimestampDefaults& defaults);
// Begins a row with `_raw` and `_time` alone.
RowHead read_raw(BatchAssembler& assembler, std::string_view line,
                 const TimestampDefaults& defaults);

}  // namespace lynxdb::event
