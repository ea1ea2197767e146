// Lines of text to an EventBatch: the one parser behind every entry (files, stdin, HTTP, other
// nodes' clients). Formats and precedence: docs/guide/ingest.md.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "data/event/parse/input_traits.h"
#include "data/event/time/timestamp.h"
#include "platform/base/result.h"

namespace lynxdb::event {

enum class Format : std::uint8_t {
  // Per line, first that fits: JSON object, syslog with PRI, wrapped event, CLF, syslog without
  // PRI,
  // text.
  kAuto,
  kJson,    // A line, or an element of arrays, that is no JSON object is a LineError.
  kSyslog,  // A line that does not fit is kept as text, counted in ParseCounts::misfits.
  kClf,
  kRaw,  // `_raw` and `_time` only.
};

// "auto", "json", "syslog", "clf", "raw"; nullopt for other sourcetypes (labels that leave `auto`).
std::optional<Format> format_named(std::string_view name);

// Which fields the caller will read. Others may be left out of the batch; never the other way
// round.
struct Projection {
  bool all = true;
  std::vector<std::string>
      fields;  // Stored names (`_source`, not `source`; prefixes of paths included).
  bool wants(std::string_view name) const;
};

// Which column of event/attached_fields.h a batch gets if it has attached fields.
enum class AttachedColumn : std::uint8_t { kNone, kNames, kValues };

// Where a shipper's JSON document holds the application's line as text.
enum class ShippedLine : std::uint8_t {
  kNone,
  // The document may as well be the application's own: `log`, and `message` only beside Vector's
  // `source_type`.
  kLog,
  // `log`, `message` or `body.text`. The shipper's `@timestamp` outranks `timestamp`.
  kLogOrMessage,
};

struct ParserOptions {
  Format format = Format::kAuto;
  Projection projection;
  // `_time` of events that have none, unless InputTraits know better.
  std::int64_t receipt_ns = 0;
  TimeZone zone{};  // Of timestamps without a zone (ingest.default_timezone).
  // ingest.max_line_bytes. Lines are joined into one event up to this size.
  std::size_t line_bytes_max = 1U << 20U;
  std::size_t fields_max = 10'000;  // ingest.max_fields_per_event; a wider event is a LineError.
  // Batches of more rows times columns end early (ParsedChunk::rest). 0: all lines become one
  // batch, and an event whose names do not fit into memory is a LineError.
  std::size_t cells_max = 0;
  // In text whose events begin with a time (InputTraits).
  bool joins_lines = true;
  // Labels are limited in length, and chunks say what ingest needs to choose partitions.
  bool is_for_storage = false;
  bool returns_oversized = false;  // In ParsedChunk::oversized.
  ShippedLine shipped_line = ShippedLine::kNone;
  bool keeps_long_lines = true;  // See longest_line_bytes().
  // Every line is an envelope that a protocol made, so its names are not those of an event.
  bool has_records = false;
  // Labels of the request; they win over what events say (docs/guide/ingest.md, "Metadata").
  std::optional<std::string> source;
  std::optional<std::string> sourcetype;
  std::optional<std::string> index;
  std::optional<std::string> host;
  // Used when neither request nor event names one: the path, or "stdin".
  std::string default_source;
  // Fields that are an event's time before all others (ingest.time_fields).
  std::vector<std::string> time_fields;
  // A guessed time before this is not used, and becomes `_original_time`. kNoGuesses leaves out all
  // guesses, and the names that often mean another time, such as `created_at`.
  std::int64_t oldest_guess_ns = 0;
  std::int64_t oldest_ns = 0;  // Replaces it in an event that names its index.
  // Lines that do not contain all of these (ASCII case ignored) may be skipped unparsed: the caller
  // filters again. They still count as events.
  std::vector<std::string> raw_contains;
  AttachedColumn attached = AttachedColumn::kNone;

  // A longer line is a LineError.
  std::size_t longest_line_bytes() const {
    constexpr std::size_t kLongLineBytesMax = std::size_t{64} << 20U;
    return keeps_long_lines ? std::max(line_bytes_max, kLongLineBytesMax) : line_bytes_max;
  }
};

struct LineError {
  std::uint64_t line = 0;  // From 0, blank lines not counted, within this chunk.
  std::string code;        // PARSE_ERROR, EVENT_TOO_LARGE.
  std::string message;
};

struct ParseCounts {
  std::uint64_t events = 0;           // Lines that became events or were skipped by raw_contains.
  std::uint64_t misfits = 0;          // Kept as text although a format was asked for.
  std::uint64_t undecided_dates = 0;  // Read month first, although the day may be.
  std::uint64_t dateless_times = 0;   // With a time of day and no date.
  std::uint64_t unknown_zones = 0;    // Read in the default zone, as theirs is not known.
  std::uint64_t errors = 0;           // LineErrors, also those beyond the list's limit.
  std::uint64_t untimed = 0;          // Without a time of their own, where `_time` was wanted.
  std::uint64_t broken_json = 0;      // Lines that begin like an object, are none and became text.

  ParseCounts& operator+=(const ParseCounts& more) {
    events += more.events;
    misfits += more.misfits;
    undecided_dates += more.undecided_dates;
    dateless_times += more.dateless_times;
    unknown_zones += more.unknown_zones;
    errors += more.errors;
    untimed += more.untimed;
    broken_json += more.broken_json;
    return *this;
  }
};

// The rows of a batch in which release 0.11 found fewer fields when it placed them: exports of
// other log stores (export_names.h), very wide events, and records such as Windows' XML.
struct ExportRows {
  bool has_any = false;
  std::vector<std::uint32_t> with_host;  // Whose host is among those fields; ascending.
};

struct ParsedChunk {
  EventBatch batch;
  ParseCounts counts;
  std::vector<LineError> errors;             // At most 100.
  std::string_view rest;                     // Lines that were not looked at, to be parsed next.
  std::optional<std::int64_t> last_time_ns;  // Of the last event, for the next chunk.
  // With ParserOptions::is_for_storage, for ingest/core/placement.h. The batch shares its columns
  // with `batch`, and is absent if no field was edited (field_edits.h).
  std::optional<EventBatch> before_edits{};
  ExportRows exports{};
  // The events among `errors` that exceed a limit on fields, numbered as if they had kept their
  // rows; ascending.
  std::vector<std::uint32_t> unfit_rows{};
  // The text of every event that a higher limit on bytes or fields would let in.
  std::vector<std::string> oversized{};
};

// What is known of a chunk besides its lines.
struct ChunkPlace {
  // It is no beginning, so neither a byte order mark nor a JSON array begins here.
  bool is_rest = false;
  // Of its input; null: each line is an event.
  const InputTraits* traits = nullptr;
  std::optional<std::int64_t> time_before_ns{};  // Of the event before it.
};

// Belongs to one thread; keeps scratch memory and learned line layouts between chunks. Memory is
// proportional to the largest chunk.
class EventParser {
 public:
  explicit EventParser(ParserOptions options);
  ~EventParser();
  EventParser(EventParser&&) noexcept;
  EventParser& operator=(EventParser&&) noexcept;

  // Parses whole lines (the last may lack its LF). At least 64 readable bytes must follow the chunk
  // (kPaddingBytes). `owner` keeps the bytes alive: columns borrow strings from it. Never fails as
  // a whole: hostile bytes end up in `_raw` or in `errors`.
  ParsedChunk parse(std::string_view lines, const Column::Owner& owner,
                    const ChunkPlace& place = {});

  static constexpr std::size_t kPaddingBytes = 64;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace lynxdb::event
